# The replica's hosts and addresses: the one place where they are written down.
#
# `numbers` gives a host's last octet on each network it is plugged into; lab/core/topology.py joins it with the lab's own
# subnet and writes the inventory that Ansible and testinfra read (.lab/<name>/inventory/hosts.yml).
# `server_class` names the image a host is started from (ansible/bake.yml has a play for each class).
all:
  vars:
    # Position of each network's /24 within the lab's subnet.
    lab_networks:
      lan: {position: 1, purpose: hospital LAN, the backbone}
      interconnect: {position: 2, purpose: cluster interconnect}
      fabric1: {position: 3, purpose: storage switch fabric-1}
      fabric2: {position: 4, purpose: storage switch fabric-2}
      management: {position: 5, purpose: BMCs}
      backplane: {position: 6, purpose: the disk array's inside}
    # What the array shows to the database servers as one disk, GiB by the lab's size. It takes the machine what is written.
    lab_lun_gib: {tiny: 2, small: 2, full: 24}
    # What an empty database of Oracle's takes besides.
    lab_empty_gib: {oracle-xe: 4, oracle-free: 4}
    # Dumps are plain on an engine that cannot encrypt them (lab/core/capabilities.py); `lab up` and `lab doctor` warn of that.
    lab_dump_password: "{{ dump_password if lab_encrypts_dumps else '' }}"
    # Each server's own BMC; what the procedures switch it with. `lab_host` is set where a playbook has a site's name for it.
    server_power_address: "{{ hostvars[bmc].lab_addresses.management }}"
    server_power_system: "{{ lab_host | default(inventory_hostname) }}"
    server_power_password: "{{ bmc_passwords[lab_host | default(inventory_hostname)] }}"
    # The named services of whichever database is the open primary. The application servers use the first.
    db_engine_services: [HIS]
    # The brokers of the standby database. The emergency server counts as a third location.
    db_standby_hosts: {main: db-vip, dr: standby-server, witness: emergency-server}
    # Addresses that move between hosts.
    lab_service_addresses:
      db_vip: {network: lan, number: 10} # follows the database, as in a Windows cluster
      dbserver_a_vip: {network: lan, number: 13}
      dbserver_b_vip: {network: lan, number: 14}
      db_scan_1: {network: lan, number: 15} # the name `db-scan` has all three
      db_scan_2: {network: lan, number: 16}
      db_scan_3: {network: lan, number: 17}
  children:
    dbservers:
      vars:
        server_class: dbserver
        db_cluster_timing: lab
        dump_source_encryption_password: "{{ lab_dump_password }}"
        dump_source_backup_logon: "system/{{ oracle_password }}@//127.0.0.1:1521/XEPDB1"
        logical_backup_keeper: "{{ groups['emergency'][0] }}"
        db_restore_encryption_password: "{{ lab_dump_password }}"
        db_cluster_nodes:
          - name: dbserver-a
            id: 1
            vip: "{{ dbserver_a_vip }}"
            rings:
              - "{{ hostvars['dbserver-a'].lab_addresses.interconnect }}"
              - "{{ hostvars['dbserver-a'].lab_addresses.management }}"
            bmc:
              address: "{{ hostvars['bmc-dbserver-a'].lab_addresses.management }}"
              system: dbserver-a
              password: "{{ bmc_passwords['dbserver-a'] }}"
          - name: dbserver-b
            id: 2
            vip: "{{ dbserver_b_vip }}"
            rings:
              - "{{ hostvars['dbserver-b'].lab_addresses.interconnect }}"
              - "{{ hostvars['dbserver-b'].lab_addresses.management }}"
            bmc:
              address: "{{ hostvars['bmc-dbserver-b'].lab_addresses.management }}"
              system: dbserver-b
              password: "{{ bmc_passwords['dbserver-b'] }}"
        db_storage_kind: array
        db_storage_controllers: # every controller through every switch
          - "{{ hostvars['array-controller-1'].lab_addresses.fabric1 }}"
          - "{{ hostvars['array-controller-2'].lab_addresses.fabric2 }}"
          - "{{ hostvars['array-controller-1'].lab_addresses.fabric2 }}"
          - "{{ hostvars['array-controller-2'].lab_addresses.fabric1 }}"
        db_cluster_vip: "{{ db_vip }}"
        db_engine_address: "{{ db_vip }}"
        db_cluster_scan_addresses: ["{{ db_scan_1 }}", "{{ db_scan_2 }}", "{{ db_scan_3 }}"]
        db_cluster_reach: "{{ (groups['appservers'] + groups['emergency']) | map('extract', hostvars, ['lab_addresses', 'lan']) | list }}"
        db_cluster_auth_key: "{{ corosync_authkey }}"
        db_cluster_witness: "{{ hostvars['emergency-server'].lab_addresses.lan }}"
        quorum_device_part: node
        quorum_device_key: "{{ quorum_keys.node }}"
        db_cluster_fence_by_storage: true
        db_cluster_bmc_authority: "{{ bmc_authority }}"
        db_standby_key: "{{ standby_keys.database }}"
        db_standby_administrators: &administrators # the LAN addresses of the database servers, and the lab's machine
          - "{{ hostvars['dbserver-a'].lab_addresses.lan }}"
          - "{{ hostvars['dbserver-b'].lab_addresses.lan }}"
          - "{{ lab_standby_address }}"
          - "{{ lab_networks.management.subnet | replace('.0/24', '.1') }}"
      hosts:
        dbserver-a: {numbers: {lan: 11, interconnect: 11, management: 11, fabric1: 11, fabric2: 11}, bmc: bmc-dbserver-a}
        dbserver-b: {numbers: {lan: 12, interconnect: 12, management: 12, fabric1: 12, fabric2: 12}, bmc: bmc-dbserver-b}
    controllers:
      vars:
        server_class: controller
        disk_array_part: controller
        disk_array_disks:
          - "{{ hostvars['array-disk-1'].lab_addresses.backplane }}"
          - "{{ hostvars['array-disk-2'].lab_addresses.backplane }}"
        disk_array_peers: "{{ hostvars[peer].lab_addresses.values() | list }}"
      hosts:
        array-controller-1: {numbers: {backplane: 21, fabric1: 21, fabric2: 21}, peer: array-controller-2, disk_array_preferred: true}
        array-controller-2: {numbers: {backplane: 22, fabric1: 22, fabric2: 22}, peer: array-controller-1}
    disks:
      vars:
        server_class: disk
        # They differ in name and address alone, so one image serves both.
        lab_one_image: true
        common_name: a disk
        disk_array_part: disk
      hosts:
        array-disk-1: {numbers: {backplane: 31}}
        array-disk-2: {numbers: {backplane: 32}}
    appservers:
      vars: &appserver
        server_class: appserver
        app_server_address: "{{ lab_addresses.lan }}"
        app_server_names: "{{ groups['appservers'] + groups['spares'] + groups['emergency'] }}" # a desk's name may lead to another one
        app_server_database_host: db-scan
        app_server_database_password: "{{ his_password }}"
        app_server_database_service: "{{ (hostvars['dbserver-a'].db_engine_services + ['XEPDB1']) | first }}"
        his_service_url: "http://{{ app_server_address }}/health"
      hosts:
        appserver-1: {numbers: {lan: 101, management: 101}, bmc: bmc-appserver-1, serves: outpatient}
        appserver-2: {numbers: {lan: 102, management: 102}, bmc: bmc-appserver-2, serves: inpatient}
    # A spare is built and off; the information centre brings it up.
    spares:
      vars: {<<: *appserver, cold: true}
      hosts:
        appserver-3: {numbers: {lan: 103, management: 103}, bmc: bmc-appserver-3}
    emergency:
      vars:
        server_class: emergency
        app_server_address: "{{ lab_addresses.lan }}"
        app_server_names: "{{ groups['appservers'] + groups['spares'] }}"
        his_service_url: "http://{{ app_server_address }}/health"
        app_server_database_host: 127.0.0.1
        app_server_database_password: "{{ copy_password }}"
        app_server_enabled: false
        emergency_server_source_host: db-vip
        # Every reset is a start, from an image that may have been made before the last night.
        emergency_server_catches_up: false
        # A replica is not always there at night, so the morning's check is off; a rehearsal runs it itself.
        emergency_server_watched: false
        quorum_device_key: "{{ quorum_keys.server }}"
        db_standby_site: witness
        db_standby_key: "{{ standby_keys.witness }}"
        emergency_server_password: "{{ copy_password }}"
        emergency_server_main_password: "{{ his_password }}"
        emergency_server_administrators: ["{{ lab_networks.management.subnet | replace('.0/24', '.1') }}"] # the lab's machine
        emergency_server_key: "{{ dump_source_client_key }}"
        emergency_server_encryption_password: "{{ lab_dump_password }}"
        # The copies are encrypted at rest if the kernel can (CONFIG_FS_ENCRYPTION). Run `lab down` before you change this.
        emergency_server_sealed: true
        emergency_server_rooms: "{{ [sealed_storage_path] + ([sealed_storage_place] if emergency_server_sealed else []) }}"
        sealed_storage_path: /opt/oracle/oradata
        sealed_storage_place: /opt/oracle/sealed
        sealed_storage_key: "{{ seal_key }}"
        sealed_storage_for: [emergency-database.service, lab-storage.service]
        emergency_server_source_host_key: "{{ dump_source_host_public_key }}"
      hosts:
        emergency-server: {numbers: {lan: 110, management: 110}, bmc: bmc-emergency-server, serves: outpatient}
    # The disaster-recovery centre. A host with `second_site` exists only while a rehearsal or a site asks for the standby.
    standby:
      vars:
        server_class: standby
        second_site: true
        db_engine_address: "{{ lab_standby_address }}"
        db_standby_site: dr
        db_standby_owner: "{{ hostvars['dbserver-a'].logical_backup_schema | default('HIS') }}"
        db_standby_owner_password: "{{ his_password }}"
        db_standby_key: "{{ standby_keys.database }}"
        db_standby_administrators: *administrators
      hosts:
        standby-server: {numbers: {lan: 120, management: 120}, bmc: bmc-standby-server}
    standby_appservers:
      vars:
        <<: *appserver
        second_site: true
        app_server_stands_by: true
        app_server_database_host: "{{ lab_standby_address }}"
        app_server_database_service: XEPDB1 # a standby that is open read-only offers no other
      hosts:
        standby-appserver: {numbers: {lan: 121, management: 121}, bmc: bmc-standby-appserver}
    bmcs:
      vars:
        server_class: bmc
        bmc_container: "{{ lab_name }}-{system}"
        bmc_password: "{{ bmc_passwords[powers] }}"
        bmc_tls_key: "{{ bmc_tls[powers].key }}"
        bmc_tls_certificate: "{{ bmc_tls[powers].certificate }}"
      hosts:
        bmc-dbserver-a: {numbers: {management: 211}, powers: dbserver-a}
        bmc-dbserver-b: {numbers: {management: 212}, powers: dbserver-b}
        bmc-emergency-server: {numbers: {management: 210}, powers: emergency-server}
        bmc-appserver-1: {numbers: {management: 201}, powers: appserver-1}
        bmc-appserver-3: {numbers: {management: 203}, powers: appserver-3}
        bmc-appserver-2: {numbers: {management: 202}, powers: appserver-2}
        bmc-standby-server: {numbers: {management: 220}, powers: standby-server, second_site: true}
        bmc-standby-appserver: {numbers: {management: 221}, powers: standby-appserver, second_site: true}
