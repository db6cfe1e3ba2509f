- name: Write the encryption settings
  ansible.builtin.template:
    src: "{{ item }}.j2"
    dest: "/etc/{{ item }}"
    owner: root
    group: root
    mode: "0644"
  loop: [fscrypt.conf, lab-seal.env]

- name: Write the key
  ansible.builtin.copy:
    content: "{{ sealed_storage_key }}"
    dest: /etc/lab-seal.key
    owner: root
    group: root
    mode: "0400"
  no_log: true

- name: Install the unit
  ansible.builtin.template:
    src: lab-seal.service.j2
    dest: /etc/systemd/system/lab-seal.service
    owner: root
    group: root
    mode: "0644"
  register: __sealed_storage_unit

- name: Enable the unit
  ansible.builtin.systemd_service:
    name: lab-seal.service
    enabled: true
    daemon_reload: "{{ __sealed_storage_unit is changed }}"
