- hosts: dbservers
  gather_facts: false
  tasks:
    - ansible.builtin.ping:
