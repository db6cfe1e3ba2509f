- name: Run pending handlers
  ansible.builtin.meta: flush_handlers

- name: Start the cluster
  ansible.builtin.systemd_service:
    name: "{{ item }}"
    state: started
  loop: [corosync.service, pacemaker.service, standby-check.timer]

- name: Apply the cluster configuration
  pacemaker_cib:
    content: "{{ lookup('ansible.builtin.template', 'configuration.xml.j2') }}"
  run_once: true
