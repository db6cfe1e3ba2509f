- name: Create the NSS certificate database
  ansible.builtin.command:
    argv: [/usr/local/sbin/lab-nssdb, "{{ __quorum_device_end.database }}", "{{ __quorum_device_end.owner }}", "{{ __quorum_device_end.nickname }}"]
    stdin: "{{ quorum_device_key }}"
    stdin_add_newline: false
    creates: "{{ __quorum_device_end.database }}/made-from-{{ quorum_device_key | hash('sha256') }}"
  no_log: true
  notify: Restart the quorum device

- name: Write the service's options
  ansible.builtin.copy:
    content: "{{ __quorum_device_end.options }}\n"
    dest: "/etc/default/{{ __quorum_device_end.unit | splitext | first }}"
    owner: root
    group: root
    mode: "0644"
  notify: Restart the quorum device

# Pacemaker stops itself and Corosync when its node has been fenced. The vendor's unit would then restart Corosync alone,
# and the healthy node would wait for this member without Pacemaker before it starts any resource.
- name: Read the vendor's unit
  ansible.builtin.slurp:
    src: "/lib/systemd/system/{{ __quorum_device_end.unit }}"
  register: __quorum_device_unit
  when: quorum_device_part == 'node'

- name: Prevent the unit from starting Corosync
  ansible.builtin.copy:
    content: "{{ __quorum_device_unit.content | b64decode | replace('Requires=corosync.service', 'Requisite=corosync.service') }}"
    dest: "/etc/systemd/system/{{ __quorum_device_end.unit }}"
    owner: root
    group: root
    mode: "0644"
  when: quorum_device_part == 'node'
  notify: Restart the quorum device

- name: Create the directory of the unit's overrides
  ansible.builtin.file:
    path: "/etc/systemd/system/{{ __quorum_device_end.unit }}.d"
    state: directory
    owner: root
    group: root
    mode: "0755"
  when: quorum_device_part == 'node'

# While Corosync stops, the service fails five times in a second. systemd would then refuse to start it with Corosync.
- name: Keep restarting the service
  ansible.builtin.copy:
    content: |
      [Unit]
      StartLimitIntervalSec=0

      [Service]
      RestartSec=1
    dest: "/etc/systemd/system/{{ __quorum_device_end.unit }}.d/restart.conf"
    owner: root
    group: root
    mode: "0644"
  when: quorum_device_part == 'node'

- name: Enable the service
  ansible.builtin.systemd_service:
    name: "{{ __quorum_device_end.unit }}"
    enabled: true
    daemon_reload: true

- name: Create the directory of Corosync's dependencies
  ansible.builtin.file:
    path: /etc/systemd/system/corosync.service.wants
    state: directory
    owner: root
    group: root
    mode: "0755"
  when: quorum_device_part == 'node'

# Stopping Corosync also stops the quorum device, which is easily forgotten when Corosync is started again.
- name: Start the service together with Corosync
  ansible.builtin.file:
    src: "/lib/systemd/system/{{ __quorum_device_end.unit }}"
    path: "/etc/systemd/system/corosync.service.wants/{{ __quorum_device_end.unit }}"
    state: link
    force: true
  when: quorum_device_part == 'node'
