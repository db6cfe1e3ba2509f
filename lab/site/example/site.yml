# yaml-language-server: $schema=../../../docs/schemas/site.json
# Your hospital for the failover lab. `lab site check` says what is missing or wrong here.

# The lab's name; its servers are called after it.
name: staff-office
# Your hospital's name, in any language, for papers and reports; without it they bear the lab's name.
# title: 市第一人民医院
# The account that owns your schema in the database.
owner: STAFF
# standin, oracle-xe or oracle-free.
engine: standin
# Your database's NLS_CHARACTERSET: AL32UTF8, or on the stand-in also ZHS16GBK, in which a Chinese character has two bytes instead of three.
# character_set: ZHS16GBK
# The encoding of those of your files that are not in UTF-8 or UTF-16. ZHS16GBK implies GBK.
# encoding: Windows-1252
# A private network of /20 or larger. The hospital's LAN is the second /24 of it.
subnet: 10.229.0.0/20

# Last numbers of addresses on the LAN, where yours are others. db_vip is what clients connect to, whichever server has the database.
addresses:
  db_vip: 10
  dbserver-a: 11
  dbserver-b: 12

# Time-outs of the cluster, by the names in ansible/roles/db_cluster/vars/main.yml: after how many milliseconds a silent server is given up.
cluster:
  token: 1000

# What your plan allows, by the names in lab/plan/limits.py: how many seconds the service may be away in an automatic
# failover, and how many seconds of work a failover to the standby may lose. `lab site check` shows each procedure's limits.
limits:
  rto_s: 10
  # rac_rto_s: 40
  # rpo_s: 60

# The limits of one procedure or clause, such as the time for a recovery by people.
# procedure_limits:
#   3.1-both-nodes: {rto_s: 600}

# If your pair is a RAC: in rehearsals, a silent server is given up after 30 seconds, and rac_rto_s is the limit.
# timing: rac

# If you have a standby database in another data centre: the replica gets one too, and your plan gets the dr- procedures.
# standby: true

# The connect string of your clients, as it is in production: a JDBC URL, host:port/service, a descriptor, or an alias of tnsnames.ora.
# `hosts` says what each of its names and addresses is; any other host is refused. `lab site check` reviews it (docs/how-to/application.md).
# connect:
#   string: STAFF
#   hosts:
#     db-scan: [rac-scan.example.org]
#     dbserver-a-vip: [rac1-vip.example.org, 192.0.2.13]
#     dbserver-b-vip: [rac2-vip.example.org, 192.0.2.14]

# If inventory/ has your own servers (docs/how-to/own-servers.md): the playbook that configures them, the Debian packages
# that it installs, and production's address for clients.
# playbook: playbooks/site.yml
# packages: [haproxy, keepalived]
# client_address: 192.0.2.100

# If locustfile.py describes the users of your application (docs/how-to/application.md): how many each server has, production's
# names in that file, and a SELECT of the requests' keys. Without `kept`, a verdict is "unknown".
# workload:
#   users: 3
#   hosts: [his.example.org]
#   kept: SELECT note FROM payments

# What could not be checked makes a verdict "unknown", which says what to add. If you cannot add it, accept that for the checker.
# accept_unchecked: [emergency-merged]

# Rows to be made in each table that is empty when schema/ is done: for a schema that comes without its data.
rows: 0
