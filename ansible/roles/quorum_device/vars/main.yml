__quorum_device_ends:
  server:
    unit: corosync-qnetd.service
    database: /etc/corosync/qnetd/nssdb
    owner: coroqnetd
    nickname: QNetd Cert
    # It refuses clients without a certificate.
    options: COROSYNC_QNETD_OPTIONS="-s req"
  node:
    unit: corosync-qdevice.service
    database: /etc/corosync/qdevice/net/nssdb
    owner: root
    nickname: Cluster Cert
    # A failover waits for the heuristics' result (is the database open here?), which is polled whenever a timer fires.
    # This is the only timer that can be shortened; the value is its minimum, in milliseconds.
    options: COROSYNC_QDEVICE_OPTIONS="-S heuristics_kill_list_interval=250"
__quorum_device_end: "{{ __quorum_device_ends[quorum_device_part] }}"
__quorum_device_packages: ["{{ 'corosync-qnetd' if quorum_device_part == 'server' else 'corosync-qdevice' }}", openssl]
