---
- name: Write the settings
  ansible.builtin.template:
    src: emergency.json.j2
    dest: /etc/emergency/emergency.json
    owner: root
    group: root
    mode: "0600"

- name: Write the site's operations
  ansible.builtin.copy:
    src: "{{ emergency_server_own }}"
    dest: /etc/emergency/own.json
    owner: root
    group: root
    mode: "0600"
  when: emergency_server_own | length > 0

- name: Install the firewall script
  ansible.builtin.template:
    src: lab-emergency-firewall.j2
    dest: /usr/local/sbin/lab-emergency-firewall
    owner: root
    group: root
    mode: "0755"

- name: Write the secrets
  ansible.builtin.copy:
    content: "{{ item.content }}\n"
    dest: "/etc/emergency/{{ item.name }}"
    owner: root
    group: root
    mode: "0600"
  loop:
    - {name: password, content: "{{ emergency_server_password }}"}
    - {name: main-password, content: "{{ emergency_server_main_password }}"}
    - {name: source.key, content: "{{ emergency_server_key | trim }}"}
    - {name: known_hosts, content: "[{{ emergency_server_source_host }}]:{{ emergency_server_source_port }} {{ emergency_server_source_host_key | trim }}"}
  loop_control:
    label: "{{ item.name }}"
  no_log: true

- name: Write the encryption password file
  ansible.builtin.copy:
    content: |
      {{ 'ENCRYPTION_PASSWORD="%s"' % emergency_server_encryption_password if emergency_server_encryption_password else '' }}
    dest: /etc/lab-emergency.par
    owner: "{{ emergency_server_database_user }}"
    group: root
    mode: "0400"
  no_log: true

- name: Install the timers that make and check the nightly copy
  ansible.builtin.template:
    src: "{{ item }}.j2"
    dest: "/etc/systemd/system/{{ item }}"
    owner: root
    group: root
    mode: "0644"
  loop: [emergency-nightly.timer, emergency-watch.timer]
  register: __emergency_server_timers

- name: Start the timers at boot
  ansible.builtin.systemd_service:
    name: "{{ item.name }}"
    enabled: "{{ item.enabled }}"
    daemon_reload: "{{ __emergency_server_timers is changed }}"
  loop:
    - {name: emergency-nightly.timer, enabled: true}
    - {name: emergency-watch.timer, enabled: "{{ emergency_server_watched }}"}
  loop_control:
    label: "{{ item.name }}"

- name: Start the database at boot
  ansible.builtin.systemd_service:
    name: emergency-database.service
    enabled: true
    daemon_reload: true
