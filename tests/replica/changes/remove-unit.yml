- hosts: dbservers
  gather_facts: false
  tasks:
    - ansible.builtin.systemd_service: {name: hardening, enabled: false}
    - ansible.builtin.file: {path: /etc/systemd/system/hardening.service, state: absent}
    - ansible.builtin.systemd_service: {daemon_reload: true}
