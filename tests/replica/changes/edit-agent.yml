- hosts: dbservers
  gather_facts: false
  tasks:
    - ansible.builtin.lineinfile: {path: /usr/lib/ocf/resource.d/heartbeat/IPaddr2, line: "exit 0"}
