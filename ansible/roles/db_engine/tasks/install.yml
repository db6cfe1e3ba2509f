- name: Install the command
  ansible.builtin.copy:
    src: lab-engine
    dest: /usr/local/sbin/lab-engine
    owner: root
    group: root
    mode: "0755"

- name: Install the command that counts a schema's rows
  ansible.builtin.copy:
    src: lab-schema-rows
    dest: /usr/local/bin/lab-schema-rows
    owner: root
    group: root
    mode: "0755"

- name: Write the command's settings
  ansible.builtin.template:
    src: engine.env.j2
    dest: /etc/lab-engine.env
    owner: root
    group: root
    mode: "0644"
    validate: /bin/bash -n %s
  tags: [configure] # again for each server, whose inventory may give it other timeouts
