# A read-only query for which there is no module. Only the cluster starts and stops the instance.
- name: Query the instance's status
  ansible.builtin.command:
    argv: [/usr/local/sbin/lab-engine, status]
  register: __db_engine_status
  changed_when: false
  failed_when: __db_engine_status.rc not in [0, 7]
