# Installs a unit that first runs at the next boot.
- hosts: "{{ servers }}"
  gather_facts: false
  tasks:
    - ansible.builtin.copy:
        dest: /etc/systemd/system/hardening.service
        mode: "644"
        content: |
          [Service]
          Type=oneshot
          RemainAfterExit=yes
          ExecStart={{ command }}
          [Install]
          WantedBy=multi-user.target
    - ansible.builtin.systemd_service: {name: hardening, enabled: true, daemon_reload: true}
