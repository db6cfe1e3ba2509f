# Which rehearsals show what a change may do. Each is [procedure, trigger, target], and the most telling comes first.
# In `names`, `*` stands for any text. A name is that of the replica's snapshot (lab/replica/docker/facts.py),
# or a file and one of its keys (config_keys.py).

# For each group of servers: `usual` after any change there. An unknown setting also gets `ways`: one fault for each further way
# in which these servers can fail over. None ends on a fallback system, because no rollback could be compared after that.
groups:
  dbservers:
    usual:
      - [3.1-one-node, power-loss, active]  # a change of the schema or its rows gets only this one
      - [3.1-one-node, freeze, active]
      - [3.1-one-node, hang-database, active]
    ways:
      - [3.1-one-node, cut-lan, active]
      - [3.1-one-node, kill-database, active]
      - [3.1-one-node, power-supply, active]  # the BMC is dead too
      - [3.1-one-node, switchover, active]
      - [3.1-one-node, port-closed, active]
      - [3.1-one-node, split-brain, active]
      - [3.1-one-node, cut-interconnect, active]
      - [3.1-one-node, bmc-dead, active]
      - [3.1-one-node, address-conflict, emergency-server]
      - [3.1-one-node, "database, then its new node", active]
      - [3.1-both-nodes, power-loss, pair]
  controllers: &array
    usual:
      - [3.1.1-array, power-loss, array-owner]
      - [3.1.1-array, power-loss, array-disk]
      - [3.1-one-node, power-loss, active]
    ways: &array_ways
      - [3.1.1-array, freeze, array-owner]
      - [3.1.1-array, cut-fabric1, storage-switch]
      - [3.1.1-array, freeze, array-disk]
      - [3.1.1-array, array-split, array-owner]
      - [3.1.1-array, corrupt-disk, array-disk]
      - [3.1.1-array, power-loss, array-controllers]
      - [3.1-one-node, power-supply, active]  # the array locks the node out
  disks: *array
  appservers: &application
    usual:
      - [3.1.2-appservers, hang-ce00, appserver-2]
      - [3.1.2-appservers, kill-ce00, appserver-1]
      - [3.1-one-node, freeze, active]
    ways:
      - [3.1.2-appservers, error-ce00, appserver-1]
      - [3.1.2-appservers, slow-ce00, appserver-1]
      - [3.1.2-appservers, kill-httpserver, appserver-1]
      - [3.1.2-appservers, power-loss, appserver-1]
      - [3.1.2-appservers, power-loss, appservers]
  spares: *application
  plain_servers: &own {usual: [], ways: []}  # own_servers.py chooses for these
  image_servers: *own
  emergency:
    usual:
      - [3.2.1-nightly-copy, cut-lan, emergency-server]
      - [3.1-one-node, power-loss, active]  # it has the quorum device
    ways:
      - [3.1-one-node, split-brain, active]
  bmcs:
    usual:
      - [3.1-one-node, power-loss, active]
    ways:
      - [3.1-one-node, freeze, active]
      - [3.1-one-node, split-brain, active]
      - [3.1-one-node, bmc-dead, active]
  standby: &second_site
    usual: &both_sites
      - [dr-switchover, switchover and back]
      - [dr-failover, power-loss, main-room]
    ways:
      - [standby-incidents, the standby follows a failover, pair]
  standby_appservers: *second_site

# For a change of the schema, its rows or the release: the nightly copy, the opening, work and the merge; the cashiers' import.
fallbacks:
  - [3.2.1-emergency-server, power-loss, everything]
  - [3.3.1-desktop, power-loss, everything]

# What counts as a setting, besides Pacemaker's configuration and a running unit's own files and properties.
other_settings:
  - corosync *
  - haproxy *
  - /usr/lib/ocf/*
  - /usr/*/fence_*
  - /etc/scan[-.]*
  - /etc/lab-engine.env*
  - /etc/his/ce.env*
  - /etc/systemd/system/lab-array-host.*
  - /etc/systemd/system/lab-storage.*
  - /etc/lab-storage.*
  - /etc/array*
  - /etc/pacemaker/*
  - /usr/local/sbin/lab-*
  - /usr/local/sbin/bmc-*

# The known settings, each with the variables that set it. `rehearsals` come before the usual ones of its servers.
settings:
  - variables: [probe_interval, db_engine_probe_timeout, db_engine_probe_looks]
    names: [op database-monitor*, /etc/lab-engine.env PROBE_*]
    rehearsals:
      - [3.1-one-node, hang-database, active]
  - variables: [reach_interval, db_cluster_reach]
    names: [nvpair service-check*-delay, nvpair service-check*-reach, op service-check-monitor*, "* database-in-reach*"]
    rehearsals:
      - [3.1-one-node, cut-lan, active]
  - variables: [db_cluster_fence_by_storage]
    names: [fencing-level *, "* fence-storage", nvpair fence-storage-*, nvpair fence-*-pcmk_off_retries]
    rehearsals:
      - [3.1-one-node, power-supply, active]
  - variables: [db_engine_stop_timeout]
    names: [op database-stop*, /etc/lab-engine.env STOP_TIMEOUT]
    rehearsals:
      - [3.1-one-node, switchover, active]
  - variables: [app_server_memory]
    names: ["*ce@* MemoryMax"]
    rehearsals:
      - [3.1.2-appservers, leak-ce00]
  - names: [/etc/lab-standby/*, "*lab-standby.service*"]  # a db_standby_* variable gives the replica the second site
    rehearsals: *both_sites

  # A scheduled job is tried by running it while clients work, so that its hour does not matter. The usual ones run the nightly copy.
  - variables: [db_cluster_standby_check]
    names: ["*/standby-check.*"]
    rehearsals: [[3.1-one-node, daily check, pair]]
  - variables: [emergency_server_due]
    names: ["*/emergency-watch.*"]
    rehearsals: [[3.2.1-nightly-copy, failed copies, emergency-server]]

  # These stay unknown. Their names only tell which rehearsals are the likeliest, or belong to other servers.
  - names: ["*stickiness*", rsc_location *, rule *, expression *, "*service?check*"]
    rehearsals: [[3.1-one-node, cut-lan, active], [3.1-one-node, switchover, active]]
    is_hint: true
  - names: ["*fence*", "*stonith*", "*bmc-*"]
    rehearsals: [[3.1-one-node, freeze, active], [3.1-one-node, power-supply, active]]
    is_hint: true
  - names: ["*migration-threshold", "*on-fail*", "*/lab/database"]
    rehearsals: [[3.1-one-node, kill-database, active]]
    is_hint: true
  - names: ["*lab-array-host*", "*lab-storage*", /etc/array*, op storage-*, "*/lab/storage"]
    rehearsals: *array_ways
    is_hint: true

  # The usual rehearsals are enough for these.
  - variables: [token, consensus]
    names:
      - /etc/corosync/corosync.conf token
      - /etc/corosync/corosync.conf consensus
      - corosync *totem.token
      - corosync *totem.consensus
      - corosync runtime.*.token_retransmit  # Corosync derives these two from the token
      - corosync runtime.*.knet_ping_*
  - variables: [db_cluster_fencing]
    names: [nvpair *-stonith-enabled, nvpair *-priority-fencing-delay]
  - variables: [db_engine_start_timeout, db_engine_kill_timeout]
    names: [op database-start*, /etc/lab-engine.env START_TIMEOUT, /etc/lab-engine.env KILL_TIMEOUT]
  - variables: [app_server_check_interval, app_server_check_timeout, app_server_answer_timeout]
    names: ["*/haproxy.cfg check", "*/haproxy.cfg timeout check", "*/haproxy.cfg timeout server", haproxy * check_*]
  - variables:
      [app_server_pool_size, app_server_connect_timeout, app_server_call_timeout, app_server_request_timeout, app_server_reconnect_every]
    names: ["*/ce.env HIS_POOL_SIZE", "*/ce.env HIS_*_TIMEOUT", "*/ce.env HIS_RECONNECT_EVERY"]
  - names: [ce@*.service command, ce@*.service environment *]  # they follow from a release, or from a file
  - names: ["*.service DropInPaths"]  # the drop-in's own keys count
  - names: ["*/haproxy.cfg log*", "*/haproxy.cfg *option *log*"]
  - names: [PARAMETER *, SPFILE *, PROFILE *, DATABASE *, setting *, mount options]  # of the database

  # No comparison brings these into play, so the answer is CANNOT TELL until they are accepted.
  - {variables: [partner_patience], names: ["*/partner.conf TimeoutStartSec", "*/partner.conf ExecStartPre"], is_untested: true}
  - {variables: [dc_deadtime], names: [nvpair *-dc-deadtime], is_untested: true}
  - {variables: [failure_timeout], names: [nvpair *-failure-timeout], is_untested: true}
  - {variables: [fence_monitor], names: [op fence-*-monitor*], is_untested: true}
  - {variables: [app_server_names], names: ["*/haproxy.cfg acl its_name"], is_untested: true}
  - {variables: [app_server_enabled], names: ["*.wants/ce@*", "*.wants/haproxy.service"], is_untested: true}
  - {variables: [app_server_stands_by], names: [/opt/his/programs], is_untested: true}
