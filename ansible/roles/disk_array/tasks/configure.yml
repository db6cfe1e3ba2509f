- name: Create the data directory
  ansible.builtin.file:
    path: "{{ disk_array_folder }}"
    state: directory
    owner: root
    group: root
    mode: "0700"

- name: Write the settings
  ansible.builtin.template:
    src: "{{ disk_array_part }}.json.j2"
    dest: /etc/array/array.json
    owner: root
    group: root
    mode: "0644"
  notify: Restart disk-array

- name: Install the unit
  ansible.builtin.template:
    src: disk-array.service.j2
    dest: /etc/systemd/system/disk-array.service
    owner: root
    group: root
    mode: "0644"
  notify: Restart disk-array

- name: Enable the unit
  ansible.builtin.systemd_service:
    name: disk-array.service
    enabled: true
    daemon_reload: true
