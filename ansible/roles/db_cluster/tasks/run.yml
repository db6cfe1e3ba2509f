- name: Run pending handlers
  ansible.builtin.meta: flush_handlers

- name: Start the cluster
  ansible.builtin.systemd_service:
    name: "{{ item }}"
    state: started
  loop: [corosync.service, pacemaker.service, standby-check.timer]

# No module compares and replaces sections of Pacemaker's configuration on both families of systems.
- name: Bring the cluster's resources in line
  ansible.builtin.command:
    argv: [/usr/local/sbin/lab-cib, apply, /etc/pacemaker/configuration.xml]
  register: __db_cluster_cib
  changed_when: "'changed' in __db_cluster_cib.stdout_lines"
  run_once: true
