# How the lab treats procedures and clauses differently (see traits.py). A key is an id, or a pattern with `*`.
# For each trait, the last match wins. No Data Pump job runs in a planned stop: the backups come before it.
3.1-one-node: # the database starts in the failover, and in step H
  cluster_reacts: true
  slow_failovers: {hang-database: 15, cut-lan: 15} # timers take half of their outage, and the plan names no time
3.1-one-F: {waits_for_backlog: true}  # in place of the night
3.1-both-nodes: {cluster_reacts: true, starts_in_planned_stop: 0, planned_stops: [application]}
3.1.1-array: {planned_stops: [application, shutdown]}
3.1.2-*: {application_fails: true}
3.1.2-appservers:
  {starts_in_outage: 0, starts_in_planned_stop: 0, planned_stops: [], own_limits: [move_s, added_latency_s]}
3.2.1-*: {engine_steps: [export, import], own_limits: [night_s, export_s, copy_s, import_s]}
3.2.1-nightly-copy:
  {starts_in_outage: 0, starts_in_planned_stop: 0, planned_stops: [], uses_folder: ansible/roles/dump_source}
3.2.1-emergency-server:
  starts_in_planned_stop: 0
  own_limits: [opening_s, wait_s, night_s, export_s, copy_s, import_s]
  uses_folder: ansible/roles/emergency_server
3.2.1-A-time: {states_limit: export_s}
3.2.1-B-time: {states_limit: copy_s}
3.2.1-C-time: {states_limit: import_s}
3.2.1-E: {states_limit: night_s}
3.2.1-G: {site_script: opening}
3.2.1-P: {site_script: merge}
3.2.1-R: {inpatients_wait: emergency}
3.3.1-*: {own_limits: [wait_s]}
3.3.1-desktop:
  starts_in_planned_stop: 0
  drill_needs: departments
  uses_folder: forms
  addressed_as: {laboratory: departments, imaging: departments, function-examination: departments}
4.2-departments: {drill_needs: departments}
4.2.10-2: {inpatients_wait: offline}
# A switchover mounts the standby with the primary's control files, and then starts it. A failover ends with a switchover.
dr-*: {engine_steps: [standby switchover], planned_stops: []}
dr-failover*: {engine_steps: [standby switchover, standby failover]}
dr-failover-E: {site_script: counters}
dr-reinstate*: {engine_steps: [standby switchover, standby reinstate]}
dr-switchover: {needs_standby: true, drill_needs: standby, starts_in_outage: 2, starts_in_planned_stop: 2, planned_stops: [site-switchover]}
dr-failover: {needs_standby: true, drill_needs: standby, starts_in_planned_stop: 2, uses_folder: standby}
dr-reinstate: {needs_standby: true, drill_needs: standby}
