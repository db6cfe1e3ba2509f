section: "3.1.1"
procedure: 3.1.1-array
level: 3
clauses:
  - id: 3.1.1-trigger-disk
    kind: trigger
    who: automatic
    en: One disk of the array fails, and only one.
    zh: 阵列中有一块硬盘损坏，且仅此一块。
  - id: 3.1.1-trigger-controller
    kind: trigger
    who: automatic
    en: One controller of the array fails, and only one.
    zh: 阵列的一个控制器损坏，且仅此一个。
  - id: 3.1.1-trigger-switch
    kind: trigger
    who: automatic
    en: One fibre switch fails, and only one.
    zh: 一台光纤交换机损坏，且仅此一台。
  - id: 3.1.1-automatic
    kind: automatic
    who: automatic
    en: The applications notice nothing.
    zh: 应用程序毫无察觉，业务照常。
  - id: 3.1.1-A
    kind: step
    who: vendor-engineer
    en: Get the spare part from the vendor.
    zh: 向厂商调取备件。
  - id: 3.1.1-B
    kind: step
    who: information-centre
    en: Agree a maintenance window at night.
    zh: 商定夜间检修时段。
  - id: 3.1.1-C
    kind: step
    who: database-administrator
    en: Take a full database backup.
    zh: 做一次数据库全备份。
    same_hand_as: 3.1-one-A
  - id: 3.1.1-D
    kind: step
    who: system-administrator
    en: Stop the application programs on the application servers.
    zh: 停止应用服务器上的应用程序。
    hand:
      - check:
          en: Step C's backup is proved.
          zh: 步骤C的备份已通过验证。
        otherwise:
          en: the head of the information centre decides whether to go on without the proof, or to postpone the repair.
          zh: 由信息中心负责人决定：不经验证继续，还是推迟维修。
      - by_hand:
          en: >-
            Suspend the nightly copy (the 01:00 job) on every running server that starts a part of it, so that a reboot does not resume it.
            Let a running export finish: a broken one must not replace the good copy.
          zh: 在发起夜间同步（01:00 定时任务）且仍在运行的每台服务器上将其停用，并确保重启后不会恢复。等正在进行的导出结束，以免残缺的导出覆盖完好的副本。
        page: servers
      - planned_stop: begin
      - {at: [appservers], run: systemctl stop haproxy ce@00 ce@01}
      - by_hand:
          en: >-
            The export lacks all work since it began. Repeat only step C's export, with a new `DATE` and `SCN`, and copy it; do not wait for
            a proof, and keep the first dump. Or, if you have an RMAN backup outside the array, archive the current logs and add all logs to it.
          zh: 导出文件不含导出开始之后的业务。用新的 `DATE` 和 `SCN` 只重做步骤C的导出并复制；不必等待验证，并保留第一份导出文件。若阵列之外已有 RMAN 备份，也可归档当前日志，并把全部日志补入该备份。
        page: servers
  - id: 3.1.1-E
    kind: step
    who: system-administrator
    en: Shut down DBServerA and DBServerB.
    zh: 将 DBServerA、DBServerB 关机。
    hand:
      - check:
          en: The last backup has completed with no error about a table or its rows, and has a copy outside the array. No user is writing.
          zh: 最后一份备份已完成，没有涉及表及其数据行的错误，且在阵列之外存有副本；已没有用户在写入。
        otherwise:
          en: end those sessions and repeat step C's export and copy, or postpone the repair and go to step J.
          zh: 终止这些会话并重做步骤C的导出和复制，或推迟维修并转到步骤J。
      - note:
          en: >-
            On RAC (not rehearsed): disable fast-start failover if you use it, run `srvctl stop database -d <db>`, and then `crsctl
            stop crs` as root on each node.
          zh: 在 RAC 上（未经演练）：若启用了快速启动故障切换，先将其禁用；执行 `srvctl stop database -d <db>`，再以 root 在各节点执行 `crsctl stop crs`。
        page: servers
      - {at: [dbservers], run: systemctl stop pacemaker, only: passive}
      - {at: [dbservers], run: systemctl stop pacemaker, only: active}
      - check:
          en: The database and the cluster software have stopped on both servers.
          zh: 两台服务器上的数据库和集群软件都已停止。
        otherwise:
          en: read the alert log, and wait; do not cut the power. To postpone the repair, go to step I.
          zh: 查看告警日志并等待，不要直接断电。若推迟维修，转到步骤I。
      - {at: [dbservers], power: "Off", graceful: true}
  - id: 3.1.1-F
    kind: step
    who: system-administrator
    en: Shut down the disk array and the fibre switches.
    zh: 关闭磁盘阵列和光纤交换机。
    hand:
      - check:
          en: Both servers are off, and no other system uses the array or the switches.
          zh: 两台服务器都已断电，且没有其他系统使用该阵列或交换机。
        otherwise:
          en: shut them down at their consoles, or postpone the repair and go to step I.
          zh: 在各自的控制台上将其关机，或推迟维修并转到步骤I。
      - {at: [controllers, disks], power: "Off", page: replica, graceful: true}
      - by_hand:
          en: "Use the vendor's shutdown, which writes out the cache: first the array, then the switches."
          zh: 按厂商的关机规程操作（会写回缓存）：先关阵列，再关交换机。
        page: servers
  - id: 3.1.1-G
    kind: step
    who: vendor-engineer
    en: Replace the failed part.
    zh: 换下损坏的部件。
    hand:
      - check:
          en: The part's slot and serial number are those in the array's alarm.
          zh: 部件的槽位和序列号与阵列告警中的一致。
        otherwise:
          en: pull nothing. Ask the vendor, or go on with step H without the repair.
          zh: 不要拔出任何部件；询问厂商，或不做维修直接执行步骤H。
        destructive: true
  - id: 3.1.1-H
    kind: step
    who: system-administrator
    en: Start the disk array and the fibre switches.
    zh: 开启磁盘阵列和光纤交换机。
    hand:
      - {at: [disks, controllers], power: "On", page: replica}
      - note:
          en: The switches come first. Wait until the array is ready.
          zh: 先开交换机，再开阵列，并等待阵列就绪。
        page: servers
  - id: 3.1.1-I
    kind: step
    who: system-administrator
    en: Start DBServerA and DBServerB.
    zh: 将 DBServerA、DBServerB 开机。
    hand:
      - check:
          en: No standby has become the primary meanwhile.
          zh: 期间没有备库成为主库。
        otherwise:
          en: leave both servers off. Finish dr-failover from its step D, and then use dr-reinstate.
          zh: 两台服务器保持关机；从步骤D起完成 dr-failover，再执行 dr-reinstate。
        page: servers
      - {at: [dbservers], power: "On"}
      - note:
          en: >-
            On RAC (not rehearsed): run `crsctl start crs` where it is stopped, `srvctl start database -d <db>` and `srvctl start service -d <db>`.
            Enable fast-start failover if step E disabled it.
          zh: 在 RAC 上（未经演练）：在集群软件未运行的节点执行 `crsctl start crs`，再执行 `srvctl start database -d <db>` 和 `srvctl start service -d <db>`。若步骤E禁用了快速启动故障切换，将其重新启用。
        page: servers
      - note:
          en: Go on as soon as the database is open, even on one server. Never interrupt a recovery that makes progress.
          zh: 数据库一旦打开即可继续，即使只有一台。恢复仍有进展时，切勿中断。
      - note:
          en: If one server does not start, stop repeating, and type the rest on the other.
          zh: 若有一台服务器起不来，不必再重复，其余命令在另一台上执行。
        page: pacemaker
      - at: ["dbservers[0]"]
        run: "crm_mon -1 | grep -E 'Online: . .+ .+ ]'"
        expect: retry
        added: true
      - {at: ["dbservers[0]"], run: crm_resource --cleanup, added: true}
      - {at: ["dbservers[0]"], run: crm_resource --wait --timeout 300s, expect: any, added: true}
      - {at: [dbservers], run: lab-engine probe, expect: any, added: true}
  - id: 3.1.1-J
    kind: step
    who: system-administrator
    en: Start the application servers.
    zh: 开启各应用服务器。
    hand:
      - check:
          en: One server commits.
          zh: 有一台服务器能提交事务。
        otherwise:
          en: go to step L.
          zh: 转到步骤L。
      - check:
          en: No fallback system has taken work.
          zh: 没有任何应急系统办理过业务。
        otherwise:
          en: leave the application stopped, and go to 3.2.1-P (emergency server) or 3.3.1-H (PCs only).
          zh: 应用保持停止，转到 3.2.1-P（用过应急服务器）或 3.3.1-H（只用过收费电脑）。
        page: servers
      - {at: [appservers], run: systemctl start ce@00 ce@01 haproxy}
      - planned_stop: end
      - by_hand:
          en: >-
            If a fallback system has unmerged work, leave the nightly copy to 3.2.1-Q or 3.3.1-H. If not, resume the nightly copy, and make one
            now if a night was missed.
          zh: 应急系统还有未并库的业务时，夜间同步留到 3.2.1-Q 或 3.3.1-H 再恢复。否则现在恢复夜间同步；若错过了一晚，立即补做一次。
        page: servers
  - id: 3.1.1-K
    kind: step
    who: information-centre
    en: Confirm that everything works as usual.
    zh: 确认一切恢复正常。
    hand:
      - by_hand:
          en: Have the array rebuild a new disk, and wait until it reports no fault. Then you are done.
          zh: 让阵列重建新硬盘，等待其不再报告故障，处置即告结束。
  - id: 3.1.1-L
    kind: step
    who: information-centre
    en: A repair that fails, or does not go as planned, moves outpatient work to the emergency server or to the cashiers' desktop system.
    zh: 维修没有成功或偏离计划时，门诊业务改走后备方式，在应急服务器和收费电脑单机运行之间选择一种。
    hand:
      - note:
          en: >-
            If you have a standby and accept the loss of what it has not received, prefer dr-failover: it also serves inpatients. If not, use
            3.2.1-emergency-server; without that server or the network, 3.3.1-desktop. The head of the information centre decides.
          zh: 有备库且能接受其未收到的业务丢失时，优先执行 dr-failover，它也能办理住院业务。否则执行 3.2.1-emergency-server；应急服务器或网络不可用时，执行 3.3.1-desktop。由信息中心负责人决定。
