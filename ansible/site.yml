---
# Every server as it should be. The lab applies it with `--tags configure` to bake each host's image; applied as a whole
# to a running replica, it changes nothing the second time.
#
#   python -m lab.replica.images.payload >.lab/payload.json
#   ansible-playbook -i .lab/hospital/inventory -e @.lab/payload.json ansible/site.yml
- name: Configure the array
  hosts: controllers,disks
  gather_facts: false
  roles:
    - common
    - disk_array

- name: Configure the database servers
  hosts: dbservers
  gather_facts: false
  vars:
    db_engine_name: "{{ lab_engine }}"
  roles:
    - common
    - db_storage
    - db_engine
    - db_cluster
    - {role: quorum_device, when: quorum_device_key | default('') | length > 0}
    - dump_source
    - db_standby

- name: Configure the standby server
  hosts: standby
  gather_facts: false
  vars:
    db_engine_name: "{{ lab_engine }}"
  roles:
    - common
    - db_storage
    - db_engine
    - db_standby

- name: Configure the application servers
  hosts: appservers,spares,standby_appservers
  gather_facts: false
  roles:
    - common
    - app_server

- name: Configure the emergency server
  hosts: emergency
  gather_facts: false
  vars:
    db_engine_name: "{{ lab_engine }}"
  roles:
    - common
    - {role: sealed_storage, when: emergency_server_sealed | default(true)}
    - db_storage
    - db_engine
    - app_server
    - emergency_server
    - db_standby
    - {role: quorum_device, when: quorum_device_key | default('') | length > 0} # the pair's third vote, on a machine that is there anyway

- name: Configure the BMCs
  hosts: bmcs
  gather_facts: false
  roles:
    - common
    - bmc

- name: Configure a site's own servers, before its playbook does
  hosts: plain_servers
  gather_facts: false
  roles:
    - common
