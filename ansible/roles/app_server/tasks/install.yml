---
- name: Install the packages
  ansible.builtin.package:
    name: "{{ app_server_packages }}"

- name: Install the packages for the site's application
  ansible.builtin.apt:
    name: "{{ app_server_own_packages }}"
    install_recommends: false
    update_cache: true
  when: app_server_own_packages | length > 0

- name: Install the programs
  ansible.builtin.import_tasks: program.yml

- name: Install the unit
  ansible.builtin.template:
    src: ce@.service.j2
    dest: /etc/systemd/system/ce@.service
    owner: root
    group: root
    mode: "0644"
  tags: [settings]
  notify: Restart the programs

- name: Create the directory for the HttpServer's unit settings
  ansible.builtin.file:
    path: /etc/systemd/system/haproxy.service.d
    state: directory
    owner: root
    group: root
    mode: "0755"

- name: Install the HttpServer's unit settings
  ansible.builtin.template:
    src: haproxy.conf.j2
    dest: /etc/systemd/system/haproxy.service.d/his.conf
    owner: root
    group: root
    mode: "0644"
  notify: Restart the HttpServer
