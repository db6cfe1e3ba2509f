# Times in seconds, except token and consensus (milliseconds, as Corosync counts).
#   token, consensus     silence after which a node is given up. In a pair, consensus may be less than token (corosync.conf(5)).
#   partner_patience     how long a starting node waits for the other one, which may still be on its way, before it fences it and
#                        starts the database alone. Only with a third vote; without one it waits for good.
#   dc_deadtime          how long a starting node waits to hear of others.
#   probe_interval       a committed write this often. How soon a hung database is told from a slow one is
#                        db_engine_probe_timeout and _looks.
#   failure_timeout      how long a node on which the database has failed is left out. It does not go back by itself afterwards;
#                        but should the other node be lost, this one is needed.
#   reach_interval       how often a node looks whether it reaches anybody of db_cluster_reach, and how long it must not, before the
#                        database moves.
#   fence_monitor        how often the BMCs are asked whether they would obey.
__db_cluster_timings:
  lab:
    token: 1000
    consensus: 300
    partner_patience: 30
    dc_deadtime: 1
    probe_interval: 1
    reach_interval: 1
    fence_monitor: 60
    failure_timeout: 10
  production:
    token: 2000
    consensus: 500
    partner_patience: 600
    dc_deadtime: 20
    probe_interval: 1
    reach_interval: 2
    fence_monitor: 60
    failure_timeout: 30

__db_cluster_packages: [corosync, curl, pacemaker, pacemaker-cli-utils, resource-agents, fence-agents, iputils-arping, iputils-ping, procps]

__db_cluster_timing: "{{ __db_cluster_timings[db_cluster_timing] | combine(db_cluster_timing_overrides) }}"
