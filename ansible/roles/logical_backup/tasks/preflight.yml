---
# Before a procedure's first step: the database is open on one of these servers, and that one has room for the dump. The fact
# logical_backup_here says which one it is. Changes nothing.
- name: Query the storage's status
  ansible.builtin.command: # lab-storage has no module (role db_storage)
    argv: [lab-storage, status]
  register: __logical_backup_storage
  changed_when: false
  failed_when: __logical_backup_storage.rc not in [0, 1]

- name: Record whether this is the active node
  ansible.builtin.set_fact:
    logical_backup_here: "{{ __logical_backup_storage.rc == 0 }}"

- name: Check that a node is active
  ansible.builtin.assert:
    that: __where | length == 1
    fail_msg: "The database is not open on {{ __asked | map(attribute='inventory_hostname') | join(' or ') }}"
    quiet: true
  vars:
    __asked: "{{ ansible_play_hosts | map('extract', hostvars) | selectattr('logical_backup_here', 'defined') }}"
    __where: "{{ __asked | selectattr('logical_backup_here') }}"

- name: Run a test transaction through the listener
  ansible.builtin.command: # lab-engine has no module (role db_engine)
    argv: [lab-engine, probe]
  changed_when: false
  when: logical_backup_here

- name: Measure the data and the free space
  ansible.builtin.command: # no module measures both
    argv: [df, --output=used, --output=avail, --block-size=1M, "{{ logical_backup_data }}", "{{ logical_backup_path }}"]
  register: __logical_backup_room
  changed_when: false
  when: logical_backup_here

- name: Measure the previous dump, which will be replaced
  ansible.builtin.stat:
    path: "{{ logical_backup_path }}/{{ logical_backup_dumpfile }}"
    get_checksum: false
  register: __logical_backup_before
  when: logical_backup_here

- name: Check that there is enough free space
  ansible.builtin.assert:
    that: __free >= __needed
    fail_msg: "{{ logical_backup_path }} has {{ __free }} MiB free, but the data take {{ __needed }} MiB"
    quiet: true
  vars:
    __needed: "{{ __logical_backup_room.stdout_lines[1].split()[0] | int }}"
    __free: "{{ __logical_backup_room.stdout_lines[2].split()[1] | int + (__logical_backup_before.stat.size | default(0)) // 1048576 }}"
  when: logical_backup_here

- name: Look for lab-emergency on the second server
  ansible.builtin.command: # a read-only query
    argv: [lab-emergency, keep, --help]
  changed_when: false
  delegate_to: "{{ logical_backup_keeper or inventory_hostname }}" # a skipped task needs a name too
  register: __logical_backup_keeps
  ignore_unreachable: true
  failed_when: false
  when: logical_backup_here and logical_backup_keeper | length > 0

- name: Check that the second server can store the dump
  ansible.builtin.assert:
    that: __logical_backup_keeps is skipped or __logical_backup_keeps.rc | default(1) == 0
    fail_msg: >-
      {{ logical_backup_keeper }} cannot keep the backup: repair it, or skip the second copy with -e logical_backup_keeper=
    quiet: true
