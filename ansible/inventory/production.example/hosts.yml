# A description of your own servers: it is read, never applied (docs/how-to/real-servers.md). Copy this folder to ansible/inventory/production,
# or to production/ in your site's folder. Keep the names of the groups; your own groups can be their `children`. Hosts have your names,
# and a group has as many as you have. Ansible reads this, so a value may stand under `all`, a group or a host, or in group_vars/ and
# host_vars/. Files on this machine are relative to this folder; password files have mode 0600.
all:
  vars:
    ansible_user: readiness # the SSH account of `lab ready`; also ansible_port, ansible_ssh_private_key_file, ansible_ssh_common_args
    ssh: true # false for a Windows server: only its database and its BMC are asked
    sudo: true # for the few questions that only root may ask
    accounts: {root: root, oracle: oracle} # who types the runbooks' commands; another account in root's place uses sudo
    bmc_user: admin
    bmc_password_file: bmc.password
    bmc_authority: bmc-authority.pem # leave it out to trust this machine's authorities
    commands: # how a command of the replica begins: your whole command instead, or "" for none. {host} is the server's name
      # The runbooks say what each must guarantee.
      systemctl stop haproxy: systemctl stop nginx his
      systemctl start ce@00: systemctl start his nginx
      systemctl restart ce@00: systemctl restart his nginx
      systemctl start --no-block emergency-nightly: systemctl start --no-block nightly-copy
      crm_resource --ban: crm_resource --ban -r database -N {host}
      crm_resource --clear: crm_resource --clear -r database -N {host}
      lab-engine probe: /usr/local/sbin/test-commit
      lab-emergency status: /usr/local/sbin/copy-status
      lab-emergency declare: /usr/local/sbin/declare-emergency NAME
      lab-emergency empty: /usr/local/sbin/empty-business-tables
      lab-emergency raise-sequences: /usr/local/sbin/raise-sequences
      lab-emergency open: /usr/local/sbin/admit-clients
      lab-emergency invoice-number: /usr/local/sbin/set-invoice-number CASHIER NUMBER
      lab-emergency close: /usr/local/sbin/refuse-clients
      lab-emergency merge: /usr/local/sbin/merge-charges
      lab-emergency takings: /usr/local/sbin/print-takings
      /opt/his/programs check: systemctl cat his nginx
      /opt/his/programs restart: systemctl restart his nginx
      /opt/his/programs stand-by: systemctl stop nginx his
      lab-standby status: /usr/local/sbin/standby-status # your scripts around dgmgrl; see the runbooks' "On RAC / Data Guard"
      lab-standby status --prove: /usr/local/sbin/standby-validate
      lab-standby validate: /usr/local/sbin/standby-validate
      lab-standby switchover --to dr: /usr/local/sbin/switch-over HISDR
      lab-standby switchover --to main: /usr/local/sbin/switch-over HIS
      lab-standby failover: /usr/local/sbin/fail-over HISDR
      lab-standby open: /usr/local/sbin/admit-clients
      lab-standby reinstate: /usr/local/sbin/reinstate HIS
      lab-failover raise-sequences: /usr/local/sbin/raise-sequences
      lab-failover invoice-numbers: /usr/local/sbin/set-invoice-number CASHIER NUMBER
      lab-failover save-extra-rows: /usr/local/sbin/save-lost-rows
  children:
    dbservers:
      vars:
        db_vip: 192.0.2.10
        cluster_resources: [database, storage, vip] # Pacemaker's ids, the database first; [] without Pacemaker
        fence_test: /usr/local/sbin/test-fencing # your script: it runs the fence agent with the action `status` for the other node
        units: [pacemaker, corosync-qdevice] # systemd units that must run and start at boot; wildcards are allowed, but name each instance of a template
        db_cluster_timing_overrides: {token: 2000} # any time-out of the roles, by its name there
        db_engine_probe_timeout: 4
        versions: {pacemaker: "2.1.5", corosync: "3.1", database: "19"} # of packages, and of the database; also lab_engine: oracle-xe
        path: [/u01/app/oracle/product/19/bin] # where programs are, besides the usual places
        data: /u01/oradata # a backup needs as much room as this file system uses
        backup: {files: /backup/*.dmp, log: /backup/*.log, success: successfully completed, hours: 30} # without a log, a job is not checked
        base_data: {files: /backup/desktop/*.data, log: /backup/desktop/*.log} # the nightly export for the cashiers' PCs
        database: {dsn: 192.0.2.10/HISPDB, user: readiness, password_file: database.password, accounts: [HIS]}
        # For a RAC, in place of cluster_resources, fence_test, units and Pacemaker's versions (docs/how-to/real-servers.md); not yet tried on a real one:
        # rac: {scan: his-scan.hospital.example, port: 1521, scan_addresses: 3, instances: 2, services: {HIS: [], REPORTS: [his1, his2]}}
      hosts:
        dbserver-a: {ansible_host: 192.0.2.11, bmc: "https://203.0.113.211/redfish/v1/Systems/1"}
        dbserver-b: {ansible_host: 192.0.2.12, bmc: "https://203.0.113.212/redfish/v1/Systems/1"}
    appservers:
      vars:
        certificates: [/etc/ssl/certs/his.pem]
        same_files: [/etc/his/password] # files and folders that must be equal within the group; Corosync's are compared anyway
      hosts:
        appserver-1: {ansible_host: 192.0.2.101, bmc: "https://203.0.113.201/redfish/v1/Systems/1"}
        appserver-2: {ansible_host: 192.0.2.102, bmc: "https://203.0.113.202/redfish/v1/Systems/1"}
    spares: # switched off: only the BMC is asked
      hosts:
        appserver-3: {ansible_host: 192.0.2.103, bmc: "https://203.0.113.203/redfish/v1/Systems/1"}
    emergency:
      vars:
        path: [/u01/app/oracle/product/19/bin]
        nightly_copy: {files: /backup/*.dmp, log: /var/log/nightly-copy.log}
      hosts:
        emergency-server: {ansible_host: 192.0.2.110, bmc: "https://203.0.113.210/redfish/v1/Systems/1"}
    standby: # the disaster-recovery centre; without this group, its procedures are not checked
      vars:
        # Role, lag and gaps, by SQL; not yet tried on a real standby. A mounted one needs `sysdg: true`. Times are in seconds.
        data_guard: {dsn: 192.0.2.120/HISDR, user: "c##readiness", password_file: standby.password, max_lag: 60, delay: 0}
      hosts:
        standby-server: {ansible_host: 192.0.2.120, bmc: "https://203.0.113.220/redfish/v1/Systems/1"}
    standby_appservers: # without this group, the runbooks have no command that starts the application there
      hosts:
        standby-appserver: {ansible_host: 192.0.2.121, bmc: "https://203.0.113.221/redfish/v1/Systems/1"}
