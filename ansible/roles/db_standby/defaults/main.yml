# main: a node of the pair. dr: the standby server. witness: a server in a third location, which remembers each failover.
db_standby_site: main
# Host name or address of main (the service address), dr and witness.
db_standby_hosts: {}
# Private key, certificate and CA certificate, as PEM. The certificate names `database`, or `witness`.
db_standby_key: ""
# Hosts that can connect while a database is restricted: after a failover, until its numbers are reset.
db_standby_administrators: [127.0.0.1]
# Seconds that a new standby waits before it applies a transaction. `lab-standby edit --delay` changes an existing one.
db_standby_delay: 0
# Seconds of lag above which the standby is reported and a switchover is refused. The delay, and the time that the
# engine takes to ship its logs, are added.
db_standby_max_lag: 8
# For `lab-failover` on the standby server: the database service, the schema's owner, and the owner's password.
db_standby_service: XEPDB1
db_standby_owner: HIS
db_standby_owner_password: ""
# TCP ports besides 1521 on which clients reach the standby's listener.
db_standby_other_client_ports: []
