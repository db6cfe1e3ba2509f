- name: Write Corosync's authentication key
  ansible.builtin.copy:
    content: "{{ db_cluster_auth_key }}"
    dest: /etc/corosync/authkey
    owner: root
    group: root
    mode: "0400"
  no_log: true
  notify: Restart the cluster

- name: Configure Corosync
  ansible.builtin.template:
    src: corosync.conf.j2
    dest: /etc/corosync/corosync.conf
    owner: root
    group: root
    mode: "0644"
  notify: Reload Corosync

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

- name: Write the CA certificate for the BMCs
  ansible.builtin.copy:
    content: "{{ db_cluster_bmc_authority }}"
    dest: /etc/pacemaker/bmc-authority.pem
    owner: root
    group: root
    mode: "0644"
  when: db_cluster_bmc_authority | length > 0

- name: Create Pacemaker's drop-in directory
  ansible.builtin.file:
    path: /etc/systemd/system/pacemaker.service.d
    state: directory
    owner: root
    group: root
    mode: "0755"

# The fence agent has no option for a CA file, but it uses Python's requests, which reads this variable.
- name: Configure the fence agent to trust the CA
  ansible.builtin.copy:
    content: "{{ '[Service]\nEnvironment=REQUESTS_CA_BUNDLE=/etc/pacemaker/bmc-authority.pem\n' if db_cluster_bmc_authority else '' }}"
    dest: /etc/systemd/system/pacemaker.service.d/bmc-authority.conf
    owner: root
    group: root
    mode: "0644"
  notify: Restart the cluster

- name: Configure Pacemaker to wait for the peer and to rejoin after fencing
  ansible.builtin.template:
    src: partner.conf.j2
    dest: /etc/systemd/system/pacemaker.service.d/partner.conf
    owner: root
    group: root
    mode: "0644"
  register: __db_cluster_partner

- name: Configure the SCAN listener
  ansible.builtin.template:
    src: "{{ item | basename }}.j2"
    dest: "{{ item }}"
    owner: root
    group: root
    mode: "0644"
  loop: [/etc/scan-listener.json, /etc/scan.nft]
  when: db_cluster_scan_addresses | length > 0

# This also runs during an image build, without a cluster. The node then starts its resources at its first boot.
- name: Initialize the configuration of a new node
  pacemaker_cib:
    content: "{{ lookup('ansible.builtin.template', 'configuration.xml.j2') }}"
    state: initialized
  vars:
    __db_cluster_first_boot: true

- name: Install the daily failover readiness check
  ansible.builtin.template:
    src: "{{ item }}.j2"
    dest: "/etc/systemd/system/{{ item }}"
    owner: root
    group: root
    mode: "0644"
  loop: [standby-check.service, standby-check.timer]
  register: __db_cluster_check

- name: Enable the cluster services
  ansible.builtin.systemd_service:
    name: "{{ item }}"
    enabled: true
    daemon_reload: "{{ __db_cluster_partner is changed or __db_cluster_check is changed }}"
  loop: [corosync.service, pacemaker.service, standby-check.timer]
