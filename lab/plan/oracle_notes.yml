# "On RAC / Data Guard": the lab's faults on Oracle's own products, from Oracle's manuals and in our words. Nothing here was run.
# A drill names its notes under `on_oracle`. oracle_notes.py describes the keys.
node-down:
  title: {en: One node is down, zh: 一个节点停止运行}
  runbooks: [3.1-one-node]
  signs:
    en: The node's sessions end. The other instance recovers from that node's redo; committed work is kept, and the rest is rolled back.
    zh: 该节点上的会话中断。另一个实例用它的重做日志完成实例恢复：已提交的保留，未提交的回滚。
  find: [crsctl check cluster -all, srvctl status database -db <db> -verbose]
  repair:
    en: >-
      An evicted node usually restarts and rejoins by itself; do not power it off while it serves. If Clusterware does not run after
      the repair, start it as root. When its instance is open, move back each service that has stayed on the other one.
    zh: 被逐出的节点通常会自行重启并重新加入；它正在提供服务时不要断电。修复后若 Clusterware 未运行，以 root 身份启动。其实例打开后，再把留在另一个实例上的服务迁回。
  commands:
    - crsctl start crs
    - srvctl relocate service -db <db> -service <service> -oldinst <other> -newinst <repaired>
  differs:
    en: RAC has no passive node. Both instances are open, so either node can have users, and no instance must start for a failover.
    zh: RAC 没有备节点。两个实例同时打开，任一节点上都可能有用户，切换时也无需启动实例。
  sources:
    &rac RAC Administration and Deployment Guide 12.1: [Single Node Failure in Oracle RAC, srvctl status database, srvctl relocate service]
    &crs Clusterware Administration and Deployment Guide 12.1: [crsctl check cluster, crsctl start crs]

all-nodes-down:
  title: {en: Both nodes are down, zh: 两个节点都停止运行}
  runbooks: [3.1-both-nodes]
  signs:
    en: No instance runs. The first instance that opens the database recovers for both.
    zh: 没有实例在运行。最先打开数据库的实例会替两个实例完成恢复。
  find:
    - crsctl check cluster -all
    - srvctl status database -db <db> -verbose
    - crsctl query css votedisk
  repair:
    en: >-
      First make sure that the standby has not become the primary; if it has, use dr-reinstate. Switch on the storage, then the nodes.
      Start Clusterware (as root) and the database, if they do not start by themselves.
    zh: 先确认备库没有成为主库，否则应执行 dr-reinstate。先开存储，再开节点。Clusterware 和数据库若未自动启动，则手工启动（前者需 root 身份）。
  commands:
    - crsctl start crs
    - srvctl start database -db <db>
  differs:
    en: >-
      The replica's lone node first waits for the other one. A lone RAC node needs more than half of the voting files on the shared storage, not the other node.
      Its resources wait if an autostart delay or server count is set.
    zh: 演练环境中，单独启动的节点会先等待另一节点。RAC 节点单独启动时，需要的是共享存储上过半数的表决文件，而不是另一节点；若设置了自动启动延时或服务器数量，资源会按此等待。
  sources:
    *rac : [Multiple-Node Failures in Oracle RAC, srvctl start database]
    *crs : [crsctl check cluster, crsctl query css votedisk, crsctl set crs autostart, crsctl start crs]
    &two-day 2 Day + Real Application Clusters Guide 12.2: [Administering Oracle Clusterware Components]

left-disabled:
  title: {en: An instance is still disabled after maintenance, zh: 维护后实例仍被禁用}
  signs:
    en: Clusterware does not start or restart a disabled instance, and `srvctl start` refuses it. The same holds for a database or a service.
    zh: Clusterware 不会启动或重启被禁用的实例，`srvctl start` 也会被拒绝。数据库和服务同理。
  find: [srvctl status database -db <db> -force -verbose, srvctl status service -db <db> -force]
  repair:
    en: Make sure that the maintenance is over. Enable the instance, and start it.
    zh: 确认维护已经结束，再启用并启动实例。
  commands: [srvctl enable instance -db <db> -instance <instance>, srvctl start instance -db <db> -instance <instance>]
  differs:
    en: Bans, a node's standby mode and maintenance mode are Pacemaker's. The nearest thing on RAC is a forgotten `srvctl disable`.
    zh: 禁止约束、节点待机模式和维护模式都是 Pacemaker 的概念。RAC 上最接近的情形是执行 `srvctl disable` 后忘记恢复。
  sources:
    *rac : [disable, srvctl enable instance, srvctl status database, srvctl status service, srvctl start instance]

instance-hangs:
  title: {en: An instance hangs, zh: 实例挂起}
  destructive: true
  signs:
    en: Sessions wait, although the node is up. Look in each instance's alert log for ORA-32701 (a hang was found) or ORA-29771 (a blocked cluster process).
    zh: 节点正常，会话却一直等待。在各实例的告警日志中查找 ORA-32701（发现挂起）或 ORA-29771（集群进程被阻塞）。
  find: ["SQL> SELECT * FROM v$hang_info;"]
  repair:
    en: >-
      Rule out a full archive area, slow storage and a blocking session. Keep the trace files for Oracle Support. Abort the hung
      instance only as a last resort, and only if the other one is open and can take its users. Then start it again.
    zh: 先排除归档空间已满、存储过慢和会话阻塞。保留跟踪文件，供 Oracle 支持人员分析。只有别无办法，且另一实例已打开并能承接其用户时，才强制关闭挂起的实例，再重新启动。
  commands:
    - srvctl stop instance -db <db> -instance <instance> -stopoption ABORT -force -failover
    - srvctl start instance -db <db> -instance <instance>
  differs:
    en: The replica moves the database when a test commit fails. On RAC a hang can span both nodes, and Hang Manager may end the blocking session itself.
    zh: 演练环境在测试提交失败时迁移数据库。RAC 上的挂起可能涉及两个节点，Hang Manager 可能自行终止造成阻塞的会话。
  sources:
    Autonomous Health Framework User's Guide 12.2: [Introduction to Hang Manager]
    &reference Database Reference: [V$HANG_INFO]
    &errors Database Error Messages: [ORA-29771, ORA-32701]
    *rac : [srvctl stop instance, srvctl start instance]
    High Availability Overview and Best Practices 19: [Server-Side Planned Maintenance Command Examples]

listener-unreachable:
  title: {en: A node's listener cannot be reached, zh: 节点的监听器无法访问}
  signs:
    en: A logon goes through the listener on a node's VIP. Without that listener or the public network, the node gets no new sessions.
    zh: 登录要经过节点 VIP 上的监听器。监听器未运行或公共网络不通时，该节点就没有新会话。
  find: [srvctl status nodeapps, srvctl status listener -node <node>, srvctl status service -db <db>]
  repair:
    en: Repair the network, or find out which program holds the port, and stop it unless it is a listener. Then start the listener, if it does not run.
    zh: 修复网络，或查明占用端口的程序，确认它不是监听器后再停掉。监听器若未运行，再将其启动。
  commands: [srvctl start listener -node <node>]
  differs:
    en: Each RAC node runs its listener all the time, so the fault shows before a failover. If the clients reach neither node, RAC does not help.
    zh: RAC 每个节点的监听器始终运行，所以不必等到切换就能发现故障。若客户端两个节点都连不上，RAC 也无能为力。
  sources:
    *rac : [srvctl status nodeapps, srvctl status listener, srvctl start listener]
    &install RAC Installation Guide 12.2: [Connection Failover for Oracle RAC Databases]

scan-and-services:
  title: {en: Clients do not reach their service through SCAN, zh: 客户端未能经 SCAN 连到服务}
  runbooks: [3.1-both-nodes] # to the clients, this looks like the loss of both nodes
  signs:
    en: The database is open, but logons fail. A client that names one VIP fails with that node. A client that names SCAN is redirected to a node's VIP.
    zh: 数据库已打开，登录却失败。只写一个 VIP 的客户端随该节点一起中断；写 SCAN 的客户端会被重定向到某个节点的 VIP。
  find: [srvctl config scan, srvctl status scan_listener, srvctl status service -db <db>]
  repair:
    en: >-
      Name SCAN and a service in the connect string, with time-outs and retries.
      Let clients reach all SCAN addresses and VIPs. Start a stopped service, unless it is meant to keep them out.
    zh: 连接串写 SCAN 和服务名，并设置超时和重试。防火墙放通全部 SCAN 地址和 VIP。服务若已停止，且并非有意阻止接入，将其启动。
  commands: [srvctl start service -db <db> -service <service>]
  differs:
    en: A RAC service can run on both nodes, and SCAN chooses the less loaded one. So a blocked VIP can make some logons fail before any failover.
    zh: RAC 的服务可同时在两个节点上运行，SCAN 选择负载较轻的一个。因此某个 VIP 不通时，即使没有切换，也可能有部分登录失败。
  sources:
    *install : [About Connecting to an Oracle RAC Database Using SCANs]
    *rac : [srvctl config scan, srvctl status scan_listener, srvctl status service, srvctl start service]

account-locked:
  title: {en: The application's account is locked, zh: 应用账户被锁定}
  signs:
    en: New logons fail with ORA-28000. The status `LOCKED(TIMED)` means too many wrong passwords.
    zh: 新的登录报 ORA-28000。状态为 `LOCKED(TIMED)` 表示密码错误次数过多。
  find: ["SQL> SELECT username, account_status FROM dba_users;"]
  repair:
    en: Find out who locked it, or which program sends a wrong password. Then unlock it.
    zh: 先查明是谁锁定的，或哪个程序在用错误的密码，再解锁。
  commands: ["SQL> ALTER USER <user> ACCOUNT UNLOCK;"]
  differs:
    en: Only the failed node's sessions must log on again, so some desks can still work. The lock itself holds on both instances.
    zh: 只有故障节点上的会话需要重新登录，所以部分窗口可能仍能工作。锁定本身对两个实例都有效。
  sources:
    *errors : [ORA-28000]

storage-fails:
  title: {en: The shared storage fails in part or as a whole, zh: 共享存储部分或全部故障}
  runbooks: [3.1-both-nodes] # the array's own runbook has no room left on its two pages
  signs:
    en: With external redundancy, ASM relies on the array's mirror, so look at the array too. A write error that reaches ASM dismounts that disk group.
    zh: 采用外部冗余时，ASM 依靠阵列自身的镜像，所以还要查看阵列。写错误一旦到达 ASM，该磁盘组即被卸载。
  find: [asmcmd lsdg, asmcmd iostat, crsctl query css votedisk]
  repair:
    en: Repair the array; never initialise its disks or create the disk group again. If that was dismounted, start it and the database.
    zh: 修复阵列，严禁初始化硬盘或重建磁盘组。若磁盘组已被卸载，启动磁盘组和数据库。
  commands: [srvctl start diskgroup -diskgroup <group>, srvctl start database -db <db>]
  differs:
    en: Both RAC nodes use the storage at once. It also holds the voting files, and a node is evicted unless it reaches more than half of them.
    zh: RAC 的两个节点同时使用存储。表决文件也在存储上，访问不到过半数表决文件的节点会被逐出集群。
  sources:
    &asm ASM Administrator's Guide 12.1: ["Mirroring, Redundancy, and Failure Group Options", ASMCMD Disk Group Management Commands]
    *rac : [srvctl start diskgroup, srvctl start database]
    *two-day : [Administering Oracle Clusterware Components]

storage-full:
  title: {en: The storage is full, zh: 存储空间已满}
  destructive: true
  signs:
    en: A disk group has no free space, or the recovery area is at its limit (ORA-19809). The alert log warns when the recovery area is nearly full.
    zh: 磁盘组没有剩余空间，或恢复区达到上限（ORA-19809）。恢复区将满时，告警日志中会有警告。
  find:
    - asmcmd lsdg
    - "SQL> SELECT space_limit, space_used, space_reclaimable FROM v$recovery_file_dest;"
    - "RMAN> SHOW RETENTION POLICY;"
    - "RMAN> REPORT OBSOLETE;"
    - "DGMGRL> SHOW DATABASE <standby>;"
  repair:
    en: >-
      If the disks have or get free space, raise `DB_RECOVERY_FILE_DEST_SIZE`. Before you delete anything, read the retention policy: the default
      keeps only the newest backup. `DELETE OBSOLETE` also deletes archived logs, and does not consider their deletion policy. Use it
      only if the retention policy is the hospital's, the remaining backup validates, and the standby has applied every listed log of
      every thread. Never delete logs with `rm`.
    zh: >-
      磁盘尚有空间或扩容之后，调大 `DB_RECOVERY_FILE_DEST_SIZE`。删除之前必须查看保留策略：默认只保留最新一份备份。`DELETE OBSOLETE` 还会删除归档日志，且不考虑归档删除策略。只有保留策略符合本院要求、余下的备份通过校验、备库已应用所列各线程的全部日志，才可执行。严禁用
      `rm` 删除日志。
  commands:
    - "RMAN> RESTORE DATABASE VALIDATE;"
    - "RMAN> DELETE OBSOLETE;"
  differs:
    en: The replica has a file system; for ASM, use `asmcmd` in place of `df`. The recovery area has its own limit, and can be full on a disk with free space.
    zh: 演练环境用的是文件系统；对 ASM 要用 `asmcmd` 而不是 `df`。恢复区另有上限，磁盘尚有空间时也可能已满。
  sources:
    *asm : [lsdg]
    *reference : [V$RECOVERY_FILE_DEST]
    *errors : [ORA-19809]
    Backup and Recovery Advanced User's Guide 10.2: [Backup Retention Policies]

switchover:
  title: {en: "A switchover, and one that stops half-way", zh: 计划切换及其中断}
  runbooks: [dr-switchover]
  signs:
    en: The broker writes why a switchover failed to the alert log, or to `drc<SID>.log` in the same folder.
    zh: 计划切换失败时，Broker 把原因写入告警日志，或同一目录下的 `drc<SID>.log`。
  find:
    - "DGMGRL> SHOW CONFIGURATION;"
    - "DGMGRL> VALIDATE DATABASE <standby>;"
    - "SQL> SELECT database_role, open_mode, switchover_status FROM v$database;"
  repair:
    en: >-
      Switch over only if the standby is reported as ready for it. Connect with a password, not with `/`, so that the broker can
      restart the old primary. After a failure, read the role of each database first. If neither is the primary, follow the manual's
      troubleshooting, or call Oracle Support.
    zh: 只有报告显示备库已可切换，才执行切换。连接时使用密码而不是 `/`，Broker 才能重启原主库。切换失败后，先查看各数据库的角色；两边都不是主库时，按手册排查，或联系 Oracle 支持。
  commands:
    - "DGMGRL> SWITCHOVER TO <standby>;"
  differs:
    en: "The replica continues an interrupted switchover. Do not count on that with the broker: it first checks that transport and apply are on."
    zh: "演练环境会接着完成中断的切换。不能指望 Broker 也如此：它会先检查日志传输和应用是否都已开启。"
  sources:
    &broker Data Guard Broker 26ai: [SWITCHOVER, VALIDATE DATABASE, Troubleshooting Problems During a Switchover Operation, Sources of Diagnostic Information]

standby-lags:
  title: {en: The standby falls behind, zh: 备库落后}
  runbooks: [dr-switchover]
  signs:
    en: On the standby, a transport lag means that redo has not arrived. An apply lag alone means that it has arrived, but is not applied.
    zh: 在备库上，传输延迟表示重做数据尚未到达；只有应用延迟，表示已到达但尚未应用。
  find: ["SQL> SELECT name, value, datum_time FROM v$dataguard_stats;", "DGMGRL> SHOW DATABASE VERBOSE <standby>;"]
  repair:
    en: Remove the cause, such as a firewall rule. Ask why transport or apply is off before you switch it on; it may be holding back a wrong change.
    zh: 排除原因，例如防火墙规则。若传输或应用被关闭，先问明原因再开启：这可能是为了挡住一次误操作。
  commands: ["DGMGRL> EDIT DATABASE <primary> SET STATE='TRANSPORT-ON';", "DGMGRL> EDIT DATABASE <standby> SET STATE='APPLY-ON';"]
  differs:
    en: Data Guard computes both lags from what the primary last sent. Ask twice; if `DATUM_TIME` stays the same, nothing arrives, however small the lag looks.
    zh: Data Guard 按主库最近发来的数据计算这两种延迟。请查询两次：若 `DATUM_TIME` 不变，即使延迟看起来很小，也说明没有数据到达。
  sources:
    *reference : [V$DATAGUARD_STATS]
    *broker : [EDIT DATABASE (State), "Scenario 9: Performing a Switchover Operation"]

failover:
  title: {en: The primary is lost, zh: 主库不可用}
  runbooks: [dr-failover]
  destructive: true
  signs:
    en: The primary does not answer. On the standby, `DATUM_TIME` no longer changes.
    zh: 主库没有应答。备库上的 `DATUM_TIME` 不再变化。
  find: ["SQL> SELECT name, value, datum_time FROM v$dataguard_stats;", "DGMGRL> VALIDATE DATABASE <standby>;"]
  repair:
    en: >-
      If the primary can still be mounted (11.2 or later), `ALTER SYSTEM FLUSH REDO TO <standby>` there may avoid the loss. Then make sure that it is
      off. Keep clients out before the failover: stop the application servers of both sites, and close the standby's listener port in
      the firewall to all but administrators. With Clusterware or Oracle Restart, also stop and disable the application's services, which the
      broker would start. On the standby, end users' sessions, note `JOB_QUEUE_PROCESSES` and set it to 0. See that a client's logon
      fails. Then fail over, without `IMMEDIATE`, which skips unapplied redo. Undo these measures only when sequences and invoice
      numbers are set, and take a backup.
    zh: >-
      主库若还能 MOUNT（11.2 及以上），在其上执行 `ALTER SYSTEM FLUSH REDO TO <standby>` 或可避免丢失。然后确认主库已关闭。切换之前先阻止客户端接入：停止两个站点的应用服务器，并在防火墙上只向管理员开放备库的监听端口。
      若有 Clusterware 或 Oracle Restart，还要停止并禁用应用的服务，否则 Broker 会启动它们。在备库上终止用户会话，记下 `JOB_QUEUE_PROCESSES` 的值并设为 0。
      确认客户端登录失败后再切换，不要加 `IMMEDIATE`，它会跳过尚未应用的重做数据。序列和发票号设置完毕后，才撤销上述措施，并做一次备份。
  commands:
    - srvctl disable service -db <standby> -service <service>
    - "SQL> ALTER SYSTEM SET job_queue_processes=0;"
    - "DGMGRL> FAILOVER TO <standby>;"
  differs:
    en: >-
      The loss depends on the protection mode, and fast-start failover can act without a person. `FAILOVER` applies all redo that has arrived,
      so it does not undo a wrong change, even on a delayed standby.
    zh: 是否丢数据取决于保护模式；启用快速启动故障切换后，无需人工即可切换。`FAILOVER` 会应用已收到的全部重做数据，因此即使是延迟备库，也不能用它撤销误操作。
  sources:
    *broker : [FAILOVER, VALIDATE DATABASE]
    *rac : [srvctl disable service]
    *reference : [V$DATAGUARD_STATS, JOB_QUEUE_PROCESSES]
    &guard Data Guard Concepts and Administration 11.2: [Role Transitions]

reinstate:
  title: {en: The old primary returns after a failover, zh: 故障切换后原主库重新上线}
  runbooks: [dr-reinstate]
  destructive: true
  signs:
    en: >-
      If the old primary detects the failover, it refuses to open (ORA-16649); otherwise it can open.
      The broker reports that it must be reinstated (ORA-16661).
    zh: 原主库若检测到已发生故障切换，会拒绝打开（ORA-16649）；否则可能照常打开。Broker 报告它需要恢复为备库（ORA-16661）。
  find:
    - "DGMGRL> SHOW CONFIGURATION;"
    - "SQL> SELECT TO_CHAR(standby_became_primary_scn) FROM v$database;"
  repair:
    en: >-
      `REINSTATE` erases what only the old primary has. So first, while it is down, take a storage snapshot or a copy of all its data
      files, control files and redo logs. The online logs hold the last transactions, and an RMAN backup does not include them. Open
      that copy on a server without a network, with `DG_BROKER_START=FALSE` and `JOB_QUEUE_PROCESSES=0`, and export the application's
      schemas with `expdp`. The lost work is what was committed there after the new primary's `STANDBY_BECAME_PRIMARY_SCN`. Only when
      it is compared, mount the old primary, connect to the new one, and reinstate.
    zh: >-
      `REINSTATE` 会抹去仅原主库才有的数据。因此先在其关闭时，对全部数据文件、控制文件和重做日志做存储快照或复制：最后的事务在联机日志中，而 RMAN 备份不含联机日志。
      在断网的服务器上，以 `DG_BROKER_START=FALSE` 和 `JOB_QUEUE_PROCESSES=0` 打开该副本，用 `expdp` 导出应用的模式。
      其中在新主库的 `STANDBY_BECAME_PRIMARY_SCN` 之后提交的即为丢失的业务。核对完毕，才把原主库启动到 MOUNT 状态，连接新主库执行 `REINSTATE`。
  commands:
    - srvctl start database -db <old_primary> -startoption MOUNT
    - "DGMGRL> REINSTATE DATABASE <old_primary>;"
  differs:
    en: >-
      The replica always makes a full copy. The broker uses Flashback Database, if that was on before the failover; otherwise rebuild the standby with RMAN.
      After a fast-start failover, the observer can reinstate before you have saved anything (`FastStartFailoverAutoReinstate`).
    zh: 演练环境总是完整复制。Broker 则使用闪回数据库，前提是故障切换前已开启；否则要用 RMAN 重建备库。快速启动故障切换之后，观察器可能在您保存数据前就自动恢复（`FastStartFailoverAutoReinstate`）。
  sources:
    *broker : ["Scenario 11: Reinstating a Failed Primary Database", REINSTATE DATABASE]
    *guard : [Converting a Failed Primary into a Standby Database Using RMAN Backups]
    *errors : [ORA-16661]
