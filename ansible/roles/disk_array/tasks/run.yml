- name: Run pending handlers
  ansible.builtin.meta: flush_handlers

- name: Start the unit
  ansible.builtin.systemd_service:
    name: disk-array.service
    state: started
