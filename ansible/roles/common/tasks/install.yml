---
- name: Find the package manager, once for all roles
  ansible.builtin.setup:
    gather_subset: [min]

- name: Install the administrators' tools
  ansible.builtin.apt:
    name: "{{ common_tools }}"
    install_recommends: false
  when: common_tools | length > 0

- name: Set the time zone
  ansible.builtin.file:
    src: /usr/share/zoneinfo/{{ common_timezone }}
    dest: /etc/localtime
    state: link
    force: true
  tags: [settings]

- name: Remove the old time zone file, which would contradict /etc/localtime
  ansible.builtin.file:
    path: /etc/timezone
    state: absent

- name: Set the locale
  ansible.builtin.copy:
    dest: /etc/locale.conf
    content: "LANG={{ common_locale }}\n"
    mode: "0644"
  tags: [settings]

- name: Make the drop-in directory of the journal
  ansible.builtin.file:
    path: /etc/systemd/journald.conf.d
    state: directory
    mode: "0755"

- name: Keep the journal in memory and small
  ansible.builtin.template:
    src: journald.conf.j2
    dest: /etc/systemd/journald.conf.d/50-common.conf
    mode: "0644"
  tags: [settings]

# One command for all of them: systemd_service would take a call for each.
- name: Mask the units that this kind of server does not need
  ansible.builtin.command:
    argv: "{{ ['systemctl', 'mask'] + __common_masked_units }}"
  register: __common_mask
  changed_when: "'Created symlink' in __common_mask.stderr"

- name: Start the login manager only on demand, which is for a scheduled shutdown
  ansible.builtin.file:
    path: /lib/systemd/system/multi-user.target.wants/systemd-logind.service
    state: absent

- name: Install the unit that ends all sessions at a shutdown
  ansible.builtin.copy:
    src: end-sessions.service
    dest: /etc/systemd/system/
    mode: "0644"

- name: Enable that unit
  ansible.builtin.systemd_service:
    name: end-sessions.service
    enabled: true

- name: Make uptime count from the start of the container
  ansible.builtin.copy:
    src: uptime
    dest: /usr/local/bin/uptime
    mode: "0755"

- name: Boot to the multi-user target
  ansible.builtin.file:
    src: /lib/systemd/system/multi-user.target
    dest: /etc/systemd/system/default.target
    state: link
    force: true
