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
          en: >-
            The fault began more than {failover_s} seconds ago, and neither server commits, even at its own console. If one does, do
            not use this runbook: use 3.1-one-node, or look at the network.
          zh: 故障已超过 {failover_s} 秒，且两台服务器即使在本机控制台上也都不能提交事务。只要有一台能提交，就不要使用本手册：改用 3.1-one-node，或检查网络。
      - check:
          en: The alert logs show no other cause, such as a full archive area or a blocking lock. A restart does not cure these.
          zh: 告警日志中没有其他原因，如归档空间已满或锁阻塞；这些不能靠重启解决。
      - {at: [appservers], run: systemctl stop haproxy ce@00 ce@01}
  - id: 3.1-both-B
    kind: step
    who: system-administrator
    en: Power off both failed database servers.
    zh: 将两台故障数据库服务器都断电关机。
    hand:
      - check:
          en: >-
            The database administrator confirms, from alert logs and consoles, that no instance is open, starting or recovering.
            Otherwise wait, and go to step G.
          zh: 数据库管理员根据告警日志和控制台，确认没有实例处于打开、启动或恢复状态；否则等待，然后转到步骤G。
      - {at: [dbservers], power: "Off"}
  - id: 3.1-both-C
    kind: step
    who: system-administrator
    en: Restart the disk array.
    zh: 重启磁盘阵列。
    hand:
      - check:
          en: "Both servers are off. If other systems use the array, or it is rebuilding a disk, do not restart it: go to step D."
          zh: 两台服务器都已断电。若有其他系统使用该阵列，或它正在重建硬盘，不要重启，直接转到步骤D。
      - by_hand:
          en: Repair what failed. Restart the array by its vendor's procedure, and wait until it is healthy.
          zh: 排除故障，按厂商规程重启阵列，等待其状态正常。
  - id: 3.1-both-D
    kind: step
    who: system-administrator
    en: Start DBServerA.
    zh: 先开 DBServerA。
    hand:
      - check:
          en: No standby has become the primary meanwhile. If one has, use dr-reinstate.
          zh: 期间没有备库成为主库，否则应执行 dr-reinstate。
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
          en: >-
            Go on as soon as the database is open. If one server does not start, stop repeating, and type the rest on the other. Never
            interrupt a recovery that makes progress.
          zh: 数据库一旦打开即可继续。若有一台服务器起不来，不必再重复，其余命令在另一台上执行。恢复仍有进展时，切勿中断。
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
      - {at: [appservers], run: systemctl start ce@00 ce@01 haproxy}
  - id: 3.1-both-I
    kind: step
    who: information-centre
    en: Without a working database at this point, outpatient work moves to a fallback, either the emergency server or the cashiers' desktop system.
    zh: 到这一步数据库仍不可用的，门诊业务改走后备方式，在应急服务器和收费电脑单机运行之间选择一种。
