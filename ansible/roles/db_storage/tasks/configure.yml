- name: Find the command
  ansible.builtin.stat:
    path: /usr/local/sbin/lab-storage
  register: __db_storage_command

- name: Check that the command was baked in
  ansible.builtin.assert:
    that: __db_storage_command.stat.executable | default(false)
    fail_msg: /usr/local/sbin/lab-storage is missing; run the role's `bake` tasks first
    quiet: true

# Also runs during an image build, so that a database can be loaded on a volume before any server is configured.
- name: Write the kind of storage
  ansible.builtin.copy:
    content: "{{ db_storage_kind }}\n"
    dest: /etc/lab-storage.kind
    owner: root
    group: root
    mode: "0644"
  tags: [bake]

- name: Write the settings
  ansible.builtin.template:
    src: "{{ item }}.j2"
    dest: "/etc/{{ item }}"
    owner: root
    group: root
    mode: "0644"
  loop: [lab-storage.json, array/host.json]
  tags: [bake]
