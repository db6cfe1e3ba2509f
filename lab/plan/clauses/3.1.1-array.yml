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
    hand:
      - check:
          en: >-
            `DIR` is a directory object with room for the dump, on a disk without Oracle's programs, data or logs.
          zh: 目录对象 `DIR` 的空间放得下导出文件，且所在磁盘上没有 Oracle 的程序、数据和日志。
        otherwise:
          en: make one with `CREATE DIRECTORY`; a full disk could stop the database.
          zh: 用 `CREATE DIRECTORY` 另建一个；磁盘写满可能使数据库停止。
        page: servers
      - note:
          en: >-
            Export on one server only. `SERVICE` connects to that very server's database (the PDB, if any). `DATE` is the date and hour, and `SCN`
            the answer to `SELECT TO_CHAR(current_scn) FROM v$database;`.
          zh: 只在一台服务器上导出。`SERVICE` 为连到该服务器自身数据库（如有 PDB 则为 PDB）的连接名，`DATE` 为日期和钟点，`SCN` 为 `SELECT TO_CHAR(current_scn) FROM v$database;` 的结果。
        page: servers
      - at: [dbservers]
        run: expdp system@SERVICE full=y directory=DIR dumpfile=full-DATE.dmp flashback_scn=SCN cluster=n
        user: oracle
        only: active
        page: servers
      - by_hand:
          en: Copy the dump and its log to {servers}, and prove it there, with that server's `DIR` and `SERVICE`.
          zh: 把导出文件及其日志复制到 {servers}，用该服务器的 `DIR` 和 `SERVICE` 进行验证。
        at: [emergency]
        page: servers
      - check:
          en: >-
            That server is not in use or importing, has room for one more copy, and has `JOB_QUEUE_PROCESSES=0`. Imported jobs, links and triggers
            could write to live systems.
          zh: 该服务器未在使用、未在导入，空间够再放一份副本，且 `JOB_QUEUE_PROCESSES=0`。导入的作业、链接和触发器可能写入生产系统。
        otherwise:
          en: prove it on a test server without a network.
          zh: 改在断网的测试服务器上验证。
        page: servers
      - at: ["emergency[0]"]
        run: >-
          impdp system@SERVICE directory=DIR dumpfile=full-DATE.dmp schemas={schema} remap_schema={schema}:HIS_PROOF transform=oid:n
          exclude=job,procobj,db_link,trigger,materialized_view,refresh_group,ref_constraint
        user: oracle
        added: true
        page: servers
      - by_hand:
          en: >-
            Compare the rows of the schema's tables in both logs, and explain every ORA line. Then run `DROP USER HIS_PROOF CASCADE;` there. If
            rows differ, correct the cause, and repeat.
          zh: 核对两份日志中该模式各表的行数，查明每条 ORA 信息的原因，再在该服务器上执行 `DROP USER HIS_PROOF CASCADE;`。行数不一致时，排除原因后重做。
        page: servers
        destructive: true
      - at: [dbservers]
        run: >-
          expdp 'userid="/ as sysdba"' schemas={schema} directory=DATA_PUMP_DIR dumpfile=his-backup.dmp reuse_dumpfiles=y
          flashback_scn=$(echo 'SELECT TO_CHAR(current_scn) FROM v$database;' | sqlplus -s / as sysdba | grep -xE ' *[0-9]+ *' | xargs)
          parfile=/etc/lab-dump-source.par
        user: oracle
        only: active
        page: replica
      - at: [dbservers]
        run: >-
          grep PASSWORD= /etc/lab-dump-source.par | impdp 'userid="/ as sysdba"' directory=DATA_PUMP_DIR dumpfile=his-backup.dmp
          table_exists_action=replace remap_schema={schema}:HIS_PROOF transform=oid:n parfile=-
        user: oracle
        only: active
        added: true
        page: replica
      - at: [dbservers]
        run: >-
          grep PASSWORD= /etc/lab-dump-source.par | lab-dumpcheck 'userid="/ as sysdba"' directory=DATA_PUMP_DIR
          dumpfile=his-backup.dmp remap_schema={schema}:HIS_PROOF parfile=-
        user: oracle
        only: active
        added: true
        page: replica
      - at: [dbservers]
        run: echo 'DROP USER HIS_PROOF CASCADE;' | sqlplus -s / as sysdba
        user: oracle
        only: active
        added: true
        page: replica
      - {at: [dbservers], run: stat -c %s /opt/oracle/admin/dpdump/his-backup.dmp, user: oracle, only: active, added: true, page: replica}
      - note:
          en: Drop `HIS_PROOF` even after an error. Then keep a second copy. For `BYTES`, write the size that `stat` has shown.
          zh: 即使出错，也要删除 `HIS_PROOF`。然后另存一份副本。`BYTES` 处填写 `stat` 显示的大小。
        page: replica
      - {at: [emergency], run: lab-emergency keep his-backup.dmp --size BYTES, added: true, page: replica}
  - id: 3.1.1-D
    kind: step
    who: system-administrator
    en: Stop the application programs on the application servers.
    zh: 停止应用服务器上的应用程序。
    hand:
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
            The export lacks all work since it began. Repeat step C now; or, if you have an RMAN backup outside the array, archive the current logs
            and add all logs to it.
          zh: 导出文件不含导出开始之后的业务。现在重做步骤C；若阵列之外已有 RMAN 备份，也可归档当前日志，并把全部日志补入该备份。
        page: servers
  - id: 3.1.1-E
    kind: step
    who: system-administrator
    en: Shut down DBServerA and DBServerB.
    zh: 将 DBServerA、DBServerB 关机。
    hand:
      - check:
          en: The backup is proved, and has a copy outside the array. No user is writing.
          zh: 备份已验证，并在阵列之外存有副本；已没有用户在写入。
        otherwise:
          en: end those sessions and repeat step C, or postpone the repair and go to step J.
          zh: 终止这些会话并重做步骤C，或推迟维修并转到步骤J。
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
