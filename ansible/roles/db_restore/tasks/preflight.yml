---
- name: Look for the backup
  ansible.builtin.stat:
    path: "{{ db_restore_path }}/{{ db_restore_dumpfile }}"
  register: __db_restore_backup

- name: Check that the backup exists
  ansible.builtin.assert:
    that: __db_restore_backup.stat.exists and __db_restore_backup.stat.size > 0
    fail_msg: "{{ inventory_hostname }} has no {{ db_restore_path }}/{{ db_restore_dumpfile }}: bring the backup there first"
    quiet: true

- name: Query the cluster's status
  ansible.builtin.command: # a read-only query
    argv: [systemctl, is-active, pacemaker.service]
  register: __db_restore_cluster
  changed_when: false
  failed_when: false

- name: Check that the cluster is stopped
  ansible.builtin.assert:
    that: __db_restore_cluster.rc != 0
    fail_msg: "the cluster runs on {{ inventory_hostname }} and would start the database during the restore: stop pacemaker on both nodes first"
    quiet: true
