- name: Install the packages
  ansible.builtin.package:
    name: "{{ __quorum_device_packages }}"

- name: Install lab-nssdb
  ansible.builtin.copy:
    src: lab-nssdb
    dest: /usr/local/sbin/lab-nssdb
    owner: root
    group: root
    mode: "0755"
