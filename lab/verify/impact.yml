# Which rehearsals show what a change of these servers may do, the most telling first: [procedure, trigger, target].
# SQL gets those of dbservers; SQL alone only the first.
dbservers:
  - [3.1-one-node, power-loss, active]
  - [3.1-one-node, freeze, active]
  - [3.1-one-node, hang-database, active]
controllers: &array
  - [3.1.1-array, power-loss, array-owner]
  - [3.1.1-array, power-loss, array-disk]
  - [3.1-one-node, power-loss, active]
disks: *array
appservers: &application
  - [3.1.2-appservers, hang-ce00, appserver-2]
  - [3.1.2-appservers, kill-ce00, appserver-1]
  - [3.1-one-node, freeze, active]
spares: *application
emergency:
  - [3.2.1-nightly-copy, cut-lan, emergency-server]
  - [3.1-one-node, power-loss, active]  # it has the quorum device
bmcs:
  - [3.1-one-node, power-loss, active]
# Also for a db_standby_* variable of any group. The replica then gets the second site.
standby: &second_site
  - [dr-switchover, switchover and back]
  - [dr-failover, power-loss, main-room]
standby_appservers: *second_site

# For SQL, a migration or a release, before all others: the nightly copy, the opening, work and the merge; the cashiers' import.
fallbacks:
  - [3.2.1-emergency-server, power-loss, everything]
  - [3.3.1-desktop, power-loss, everything]

# Settings that only another rehearsal brings into play, which then comes first.
probe_interval: &hung
  - [3.1-one-node, hang-database, active]
db_engine_probe_timeout: *hung
db_engine_probe_looks: *hung
reach_interval: &unplugged
  - [3.1-one-node, cut-lan, active]
db_cluster_reach: *unplugged
db_cluster_fence_by_storage:
  - [3.1-one-node, power-supply, active]
db_engine_stop_timeout:
  - [3.1-one-node, switchover, active]
app_server_memory:
  - [3.1.2-appservers, leak-ce00]

# Settings that no comparison brings into play; the answer says so.
partner_patience: []
dc_deadtime: []
failure_timeout: []
fence_monitor: []
db_cluster_standby_check: []
app_server_names: []
app_server_enabled: []
app_server_stands_by: []
