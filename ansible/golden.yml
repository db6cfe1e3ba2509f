---
# The hospital's schema and data in a database that runs in a container by itself (lab/replica/images/golden.py): made once, then
# kept as an image that every new lab's storage is filled from.
- name: Make the hospital's data
  hosts: dbservers
  gather_facts: false
  vars:
    his_schema_database_host: 127.0.0.1
    his_schema_password: "{{ his_password }}"
    his_schema_admin_password: "{{ oracle_password }}"
    his_schema_size: "{{ lab_size }}"
  roles:
    - his_schema
