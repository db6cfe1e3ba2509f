section: "3.1"
procedure: 3.1-both-nodes
level: 3
clauses:
  - id: 3.1-both-trigger
    kind: trigger
    who: automatic
    en: Both database servers have failed at the same time.
    zh: 两台数据库服务器同时失效。
  - id: 3.1-both-A
    kind: step
    who: system-administrator
    en: Stop the application servers.
    zh: 停掉各应用服务器。
    hand:
      - {at: [dbservers], run: lab-engine probe, only: reachable, expect: any, added: true}
      - check:
          en: The fault began more than {failover_s} seconds ago, and neither server commits, even at its own console.
          zh: 故障已超过 {failover_s} 秒，且两台服务器即使在本机控制台上也都不能提交事务。
        otherwise:
          en: >-
            wait that long. If one commits, restart the hanging application now: go to point (2) of "Service first" in 3.1-one-node. If both do,
            repair the network or the service, restart an application that still hangs, and use 3.3.1-desktop if that takes long.
          zh: 等满这段时间。一台能提交，立即重启卡住的应用：转到 3.1-one-node 中“先恢复业务”的第（2）点；两台都能提交，修复网络或服务，重启仍然卡住的应用，耗时较长则执行 3.3.1-desktop。
      - check:
          en: The alert logs and sessions show no full archive area and no blocking lock. A restart does not cure these.
          zh: 告警日志和会话中没有归档空间已满或锁阻塞的迹象；这些不能靠重启解决。
        otherwise:
          en: add or free space, or end the blocking session, and test again. If it commits, end with 3.1-one-H; if you cannot cure it, go to step I.
          zh: 扩充或释放空间，或终止造成阻塞的会话，再测试。能提交则以 3.1-one-H 收尾；无法排除则转到步骤I。
      - note:
          en: >-
            Archive area (ORA-00257): add disk space and raise `DB_RECOVERY_FILE_DEST_SIZE`, or let RMAN delete logs that are backed up and applied
            on the standby (if that is lost, resynchronise it later); never use `rm`. A lock or a hang: see `FINAL_BLOCKING_INSTANCE` and
            `FINAL_BLOCKING_SESSION` in `GV$SESSION`. One hung RAC instance can block both: abort only that one, and use 3.1-one-node if the other
            then commits.
          zh: >-
            归档空间（ORA-00257）：扩充磁盘并调大 `DB_RECOVERY_FILE_DEST_SIZE`，或用 RMAN 删除已备份且备库已应用的日志（备库已失效的，事后重新同步）；严禁使用 `rm`。锁或挂起：查看 `GV$SESSION` 的
            `FINAL_BLOCKING_INSTANCE` 和 `FINAL_BLOCKING_SESSION`。一个 RAC 实例挂起可能阻塞两个节点：只强制关闭该实例，另一个随后能提交，则改用 3.1-one-node。
        page: servers
        destructive: true
      - by_hand:
          en: >-
            Suspend the nightly copy, as in 3.2.1-F: a broken export must not replace the good copy.
          zh: 按 3.2.1-F 停用夜间同步，以免残缺的导出覆盖完好的副本。
        page: servers
      - {at: [appservers], run: systemctl stop haproxy ce@00 ce@01}
  - id: 3.1-both-B
    kind: step
    who: system-administrator
    en: Power off both failed database servers.
    zh: 将两台故障数据库服务器都断电关机。
    hand:
      - check:
          en: The database administrator confirms, from alert logs and consoles, that no instance is open, starting or recovering.
          zh: 数据库管理员根据告警日志和控制台，确认没有实例处于打开、启动或恢复状态。
        otherwise:
          en: while it makes progress, wait, and then go to step G. If it hangs, save its trace files, and go on.
          zh: 仍有进展就等待，然后转到步骤G。若已挂起，保存跟踪文件后继续。
      - {at: [dbservers], power: "Off"}
  - id: 3.1-both-C
    kind: step
    who: system-administrator
    en: Restart the disk array.
    zh: 重启磁盘阵列。
    hand:
      - check:
          en: Both servers are off. No other system uses the array, and it is not rebuilding a disk.
          zh: 两台服务器都已断电；没有其他系统使用该阵列，它也没有在重建硬盘。
        otherwise:
          en: do not restart the array; finish step B, and go to step D.
          zh: 不要重启阵列；完成步骤B后转到步骤D。
      - by_hand:
          en: Repair what failed. Restart the array by its vendor's procedure, and wait until it is healthy. If it does not come back, go to step I.
          zh: 排除故障，按厂商规程重启阵列，等待其状态正常。阵列无法恢复时，转到步骤I。
  - id: 3.1-both-D
    kind: step
    who: system-administrator
    en: Start DBServerA.
    zh: 先开 DBServerA。
    hand:
      - check:
          en: No standby has become the primary meanwhile.
          zh: 期间没有备库成为主库。
        otherwise:
          en: leave both servers off. Finish dr-failover from its step D, and then use dr-reinstate.
          zh: 两台服务器保持关机；从步骤D起完成 dr-failover，再执行 dr-reinstate。
      - {at: ["dbservers[0]"], power: "On"}
  - id: 3.1-both-E
    kind: step
    who: system-administrator
    en: Start DBServerB.
    zh: 再开 DBServerB。
    hand:
      - {at: ["dbservers[1:]"], power: "On"}
  - id: 3.1-both-F
    kind: step
    who: database-administrator
    en: Give the databases five minutes to synchronise.
    zh: 留出五分钟，让两边数据库完成同步。
    hand:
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
  - id: 3.1-both-G
    kind: step
    who: database-administrator
    en: Try to connect to the database.
    zh: 尝试连接数据库。
    hand:
      - {at: [dbservers], run: lab-engine probe, expect: any}
      - note:
          en: If one server commits, go on with step H; otherwise with step I.
          zh: 只要有一台能提交事务，就执行步骤H；否则执行步骤I。
  - id: 3.1-both-H
    kind: step
    who: system-administrator
    en: If the connection works, restart the application servers.
    zh: 能连上，就重启各应用服务器。
    hand:
      - check:
          en: No fallback system has taken work.
          zh: 没有任何应急系统办理过业务。
        otherwise:
          en: leave the application stopped, and go to 3.2.1-P (emergency server) or 3.3.1-H (PCs only).
          zh: 应用保持停止，转到 3.2.1-P（用过应急服务器）或 3.3.1-H（只用过收费电脑）。
        page: servers
      - {at: [appservers], run: systemctl start ce@00 ce@01 haproxy}
      - note:
          en: >-
            If the departments can work, resume the nightly copy: you are done. For a node that is still down, go to 3.1-one-E.
          zh: 各科室能办理业务后，恢复夜间同步，处置即告结束。仍有节点未恢复时，转到 3.1-one-E。
        page: servers
  - id: 3.1-both-I
    kind: step
    who: information-centre
    en: Without a working database at this point, outpatient work moves to a fallback, either the emergency server or the cashiers' desktop system.
    zh: 到这一步数据库仍不可用的，门诊业务改走后备方式，在应急服务器和收费电脑单机运行之间选择一种。
    hand:
      - note:
          en: >-
            If you have a standby and accept the loss of what it has not received, prefer dr-failover: it also serves inpatients. If not, use
            3.2.1-emergency-server; without that server or the network, 3.3.1-desktop. The head of the information centre decides.
          zh: 有备库且能接受其未收到的业务丢失时，优先执行 dr-failover，它也能办理住院业务。否则执行 3.2.1-emergency-server；应急服务器或网络不可用时，执行 3.3.1-desktop。由信息中心负责人决定。
