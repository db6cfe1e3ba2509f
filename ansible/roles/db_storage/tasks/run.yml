# A read-only query for which there is no module. Only the cluster attaches and detaches the storage.
- name: Query the storage's status
  ansible.builtin.command:
    argv: [/usr/local/sbin/lab-storage, status]
  register: __db_storage_status
  changed_when: false
  failed_when: __db_storage_status.rc not in [0, 1]
