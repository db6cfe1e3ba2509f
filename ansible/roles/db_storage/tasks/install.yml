- name: Ask whether the storage is mounted
  ansible.builtin.command: # stat does not tell
    argv: [mountpoint, --quiet, "{{ db_storage_path }}"]
  register: __db_storage_mounted
  changed_when: false
  failed_when: false
  check_mode: false

- name: Create the mount point, and leave the storage that is mounted there alone
  ansible.builtin.file:
    path: "{{ db_storage_path }}"
    state: directory
    owner: "{{ db_storage_uid }}"
    group: "{{ db_storage_gid }}"
    mode: "0750"
  when: __db_storage_mounted.rc != 0

- name: Install the packages needed to attach a LUN
  ansible.builtin.package:
    name: "{{ db_storage_packages }}"

- name: Create the directories
  ansible.builtin.file:
    path: "{{ item }}"
    state: directory
    owner: root
    group: root
    mode: "0755"
  loop: [/opt/array, /etc/array, /usr/local/lib/lab-storage]

- name: Unpack the array's programs
  ansible.builtin.unarchive:
    src: "{{ db_storage_payload }}"
    dest: /opt/array
    owner: root
    group: root

- name: Install the commands
  ansible.builtin.copy:
    src: "{{ item.from }}"
    dest: "{{ item.to }}"
    owner: root
    group: root
    mode: "0755"
  loop:
    - {from: lab-storage, to: /usr/local/sbin/lab-storage}
    - {from: lab-storage-volume, to: /usr/local/lib/lab-storage/volume}
    - {from: lab-storage-array, to: /usr/local/lib/lab-storage/array}
  loop_control:
    label: "{{ item.to }}"

- name: Install the units
  ansible.builtin.template:
    src: "{{ item }}.j2"
    dest: "/etc/systemd/system/{{ item }}"
    owner: root
    group: root
    mode: "0644"
  loop: [lab-storage.service, lab-array-host.service]
  register: __db_storage_unit
  tags: [configure] # again for each server, because the time-out depends on its kind of storage

- name: Reload systemd  # noqa: no-handler
  ansible.builtin.systemd_service:
    daemon_reload: true
  when: __db_storage_unit is changed
  tags: [configure]
