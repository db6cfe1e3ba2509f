# `server` runs corosync-qnetd; `node` is a cluster node and runs corosync-qdevice.
quorum_device_part: server
# PEM text: private key, certificate and CA certificate. Corosync requires the common name "Qnetd Server" for the server,
# and the cluster's name for the nodes. Needed by `configure`.
quorum_device_key: ""
