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

- name: Check that there is enough free space
  ansible.builtin.assert:
    that: __free >= __needed
    fail_msg: "{{ logical_backup_path }} has {{ __free }} MiB free, but the data take {{ __needed }} MiB"
    quiet: true
  vars:
    __needed: "{{ __logical_backup_room.stdout_lines[1].split()[0] | int }}"
    __free: "{{ __logical_backup_room.stdout_lines[2].split()[1] | int }}"
  when: logical_backup_here
