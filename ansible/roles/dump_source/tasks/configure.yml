---
- name: Write the command's settings
  ansible.builtin.template:
    src: dump-source.env.j2
    dest: /etc/lab-dump-source.env
    owner: root
    group: root
    mode: "0644"
    validate: /bin/bash -n %s

- name: Write the server's key
  ansible.builtin.copy:
    content: "{{ item.content }}\n"
    dest: "/etc/ssh/{{ item.name }}"
    owner: root
    group: root
    mode: "{{ item.mode }}"
  loop:
    - {name: dump_source_host_key, content: "{{ dump_source_host_key | trim }}", mode: "0600"}
    - {name: dump_source_host_key.pub, content: "{{ dump_source_host_public_key | trim }}", mode: "0644"}
  loop_control:
    label: "{{ item.name }}"
  no_log: true

- name: Authorize the emergency server's key for one command
  ansible.builtin.template:
    src: authorized_keys.j2
    dest: /etc/ssh/dump_source_keys
    owner: root
    group: root
    mode: "0644"

- name: Write Data Pump's parameter files, which keep the passwords off the command line
  ansible.builtin.copy:
    content: "{{ item.logon }}{{ __dump_source_encryption if dump_source_encryption_password else '' }}\n"
    dest: "{{ item.path }}"
    owner: "{{ dump_source_user }}"
    group: root
    mode: "0400"
  loop:
    - {path: /etc/lab-dump-source.par, logon: ""}
    - {path: /etc/lab-backup.par, logon: "USERID={{ dump_source_backup_logon }}\n"}
  vars:
    __dump_source_encryption: |-
      ENCRYPTION=ALL
      ENCRYPTION_MODE=PASSWORD
      ENCRYPTION_PASSWORD="{{ dump_source_encryption_password }}"
  no_log: true

- name: Start the SSH server on demand
  ansible.builtin.systemd_service:
    name: dump-source.socket
    enabled: true
    daemon_reload: true
