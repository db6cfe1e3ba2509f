---
- name: Start the SSH socket
  ansible.builtin.systemd_service:
    name: dump-source.socket
    state: started
