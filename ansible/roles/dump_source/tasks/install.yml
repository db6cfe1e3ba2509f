---
- name: Install the SSH server
  ansible.builtin.package:
    name: "{{ dump_source_packages }}"

- name: Create the mount point for direct exports
  ansible.builtin.file:
    path: "{{ dump_source_mount }}"
    state: directory
    owner: "{{ dump_source_user }}"
    mode: "0755"

# On a real server udev does this. A container has no udev, and inherits the device's mode from the host.
- name: Allow all users to mount FUSE file systems
  ansible.builtin.copy:
    content: "z /dev/fuse 0666 - - -\n"
    dest: /etc/tmpfiles.d/fuse.conf
    owner: root
    group: root
    mode: "0644"

- name: Install the command
  ansible.builtin.copy:
    src: lab-dump-source
    dest: /usr/local/bin/lab-dump-source
    owner: root
    group: root
    mode: "0755"

# A dedicated SSH server and port leave the administrators' SSH unchanged.
- name: Write the SSH server's settings and units
  ansible.builtin.template:
    src: "{{ item | basename }}.j2"
    dest: "{{ item }}"
    owner: root
    group: root
    mode: "0644"
  loop:
    - /etc/ssh/dump_source_config
    - /etc/systemd/system/dump-source.socket
    - /etc/systemd/system/dump-source@.service
