- name: Write the key of the cluster's traffic
  ansible.builtin.copy:
    content: "{{ db_cluster_auth_key }}"
    dest: /etc/corosync/authkey
    owner: root
    group: root
    mode: "0400"
  no_log: true
  notify: Restart the cluster

- name: Write the cluster's membership and timings
  ansible.builtin.template:
    src: corosync.conf.j2
    dest: /etc/corosync/corosync.conf
    owner: root
    group: root
    mode: "0644"
  notify: Reload the cluster's membership and timings

- name: Write the password of each BMC
  ansible.builtin.copy:
    content: "{{ item.bmc.password }}\n"
    dest: "/etc/pacemaker/bmc-password-{{ item.name }}"
    owner: root
    group: root
    mode: "0600"
  loop: "{{ db_cluster_nodes }}"
  loop_control:
    label: "{{ item.name }}"
  no_log: true

- name: Write the certificate of the BMCs' authority
  ansible.builtin.copy:
    content: "{{ db_cluster_bmc_authority }}"
    dest: /etc/pacemaker/bmc-authority.pem
    owner: root
    group: root
    mode: "0644"
  when: db_cluster_bmc_authority | length > 0

- name: Create the directory of the cluster's environment
  ansible.builtin.file:
    path: /etc/systemd/system/pacemaker.service.d
    state: directory
    owner: root
    group: root
    mode: "0755"

# The fence agent has no option for it; it asks the BMCs by Python's requests.
- name: Have the fence agent trust that authority
  ansible.builtin.copy:
    content: "{{ '[Service]\nEnvironment=REQUESTS_CA_BUNDLE=/etc/pacemaker/bmc-authority.pem\n' if db_cluster_bmc_authority else '' }}"
    dest: /etc/systemd/system/pacemaker.service.d/bmc-authority.conf
    owner: root
    group: root
    mode: "0644"
  notify: Restart the cluster

- name: Have a starting node wait for the other one, and a fenced one rejoin
  ansible.builtin.template:
    src: partner.conf.j2
    dest: /etc/systemd/system/pacemaker.service.d/partner.conf
    owner: root
    group: root
    mode: "0644"
  register: __db_cluster_partner

- name: Write the resources that the cluster shall manage
  ansible.builtin.template:
    src: configuration.xml.j2
    dest: /etc/pacemaker/configuration.xml
    owner: root
    group: haclient
    mode: "0640"

# A node that never ran has no configuration yet; with this one it starts right away. No module knows Pacemaker's files.
- name: Give a new node its first configuration
  ansible.builtin.command:
    argv: [/usr/local/sbin/lab-cib, seed, /etc/pacemaker/configuration.xml]
    creates: /var/lib/pacemaker/cib/cib.xml

- name: Write what looks every day whether this node could take over
  ansible.builtin.template:
    src: "{{ item }}.j2"
    dest: "/etc/systemd/system/{{ item }}"
    owner: root
    group: root
    mode: "0644"
  loop: [standby-check.service, standby-check.timer]
  register: __db_cluster_check

- name: Start the cluster with the server
  ansible.builtin.systemd_service:
    name: "{{ item }}"
    enabled: true
    daemon_reload: "{{ __db_cluster_partner is changed or __db_cluster_check is changed }}"
  loop: [corosync.service, pacemaker.service, standby-check.timer]
