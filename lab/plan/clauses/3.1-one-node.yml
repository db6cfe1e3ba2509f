section: "3.1"
procedure: 3.1-one-node
level: 3
clauses:
  - id: 3.1-one-trigger-hardware
    kind: trigger
    who: automatic
    en: The hardware of one database server fails, on either DBServerA or DBServerB.
    zh: 两台数据库服务器中的一台（DBServerA 或 DBServerB）发生硬件故障。
  - id: 3.1-one-trigger-crash
    kind: trigger
    who: automatic
    en: The operating system of one database server goes down.
    zh: 其中一台数据库服务器的操作系统宕机。
  - id: 3.1-one-trigger-bluescreen
    kind: trigger
    who: automatic
    en: One database server stops at a blue screen, powered on but doing nothing.
    zh: 其中一台数据库服务器蓝屏，机器通电但不再响应。
  - id: 3.1-one-trigger-database
    kind: trigger
    who: automatic
    en: The Oracle instance of one database server can no longer serve.
    zh: 其中一台服务器上的 Oracle 实例无法继续对外服务。
  - id: 3.1-one-only
    kind: limit
    who: automatic
    en: Exactly one of the two nodes has failed; the other one is sound.
    zh: 只坏一台，另一台必须完好。
  - id: 3.1-one-automatic
    kind: automatic
    who: automatic
    en: The other node automatically takes over every service.
    zh: 无需人工干预，另一节点自行接管全部服务。
  - id: 3.1-one-A
    kind: step
    who: database-administrator
    en: Take a logical backup of the whole database.
    zh: 对整库做一次逻辑备份。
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
        only: survivor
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
        only: survivor
        page: replica
      - at: [dbservers]
        run: >-
          grep PASSWORD= /etc/lab-dump-source.par | impdp 'userid="/ as sysdba"' directory=DATA_PUMP_DIR dumpfile=his-backup.dmp
          table_exists_action=replace remap_schema={schema}:HIS_PROOF transform=oid:n parfile=-
        user: oracle
        only: survivor
        added: true
        page: replica
      - at: [dbservers]
        run: >-
          grep PASSWORD= /etc/lab-dump-source.par | lab-dumpcheck 'userid="/ as sysdba"' directory=DATA_PUMP_DIR
          dumpfile=his-backup.dmp remap_schema={schema}:HIS_PROOF parfile=-
        user: oracle
        only: survivor
        added: true
        page: replica
      - at: [dbservers]
        run: echo 'DROP USER HIS_PROOF CASCADE;' | sqlplus -s / as sysdba
        user: oracle
        only: survivor
        added: true
        page: replica
      - at: [dbservers]
        run: stat -c %s /opt/oracle/admin/dpdump/his-backup.dmp
        user: oracle
        only: survivor
        added: true
        page: replica
      - note:
          en: Drop `HIS_PROOF` even after an error. Then keep a second copy. For `BYTES`, write the size that `stat` has shown.
          zh: 即使出错，也要删除 `HIS_PROOF`。然后另存一份副本。`BYTES` 处填写 `stat` 显示的大小。
        page: replica
      - {at: [emergency], run: lab-emergency keep his-backup.dmp --size BYTES, added: true, page: replica}
  - id: 3.1-one-B
    kind: step
    who: system-administrator
    en: Stop the application servers.
    zh: 停掉各应用服务器。
    hand:
      - check:
          en: The failed server still does not serve. A RAC node often rejoins by itself.
          zh: 故障机仍不能提供服务。RAC 节点常会自行重新加入。
        otherwise:
          en: go to step H.
          zh: 转到步骤H。
      - planned_stop: begin
      - {at: [appservers], run: systemctl stop haproxy ce@00 ce@01}
  - id: 3.1-one-C
    kind: step
    who: system-administrator
    en: Power off the server that failed.
    zh: 将出故障的服务器断电关机。
    hand:
      - {at: [dbservers], run: lab-engine probe, only: survivor, added: true, page: replica}
      - {at: [dbservers], run: lab-engine probe, expect: any, added: true, page: servers}
      - check:
          en: The other server commits, and the failed one does not. A second person confirms which is which.
          zh: 另一台能提交事务，而故障机不能；由第二人确认哪一台是故障机。
        otherwise:
          en: switch nothing off. If both commit, do steps D and H. If neither does, use 3.1-both-nodes.
          zh: 不要断电。两台都能提交，执行步骤D和H；都不能提交，改用 3.1-both-nodes。
      - {at: [dbservers], power: "Off", only: failed}
  - id: 3.1-one-D
    kind: step
    who: system-administrator
    en: Start the application servers again.
    zh: 重新开启各应用服务器。
    hand:
      - {at: [appservers], run: systemctl start ce@00 ce@01 haproxy}
      - planned_stop: end
  - id: 3.1-one-E
    kind: step
    who: vendor-engineer
    person: repair
    en: Repair the failed server.
    zh: 维修故障服务器。
  - id: 3.1-one-F
    kind: step
    who: system-administrator
    person: confirm
    en: At night, switch the repaired server on.
    zh: 待夜间再将修好的服务器开机。
    hand:
      - by_hand:
          en: Wait until night, and until the repair is confirmed.
          zh: 等到夜间，并确认维修已完成。
      - {at: [dbservers], power: "On", only: failed}
  - id: 3.1-one-G
    kind: step
    who: system-administrator
    en: Restart the application servers.
    zh: 把各应用服务器重启一遍。
    hand:
      - planned_stop: begin
      - {at: [appservers], run: systemctl restart ce@00 ce@01 haproxy}
      - planned_stop: end
  - id: 3.1-one-H
    kind: step
    who: information-centre
    en: Confirm that the fault is cleared and both nodes are in service.
    zh: 确认故障已排除，两个节点都恢复在役。
    hand:
      - note:
          en: >-
            On RAC, nothing is stopped: see that both instances are open, and move the services back as in "One node is down" below. If one stays
            down, go back to step E.
          zh: 在 RAC 上无需停机：确认两个实例都已打开，再按下文“一个节点停止运行”迁回服务。仍有实例起不来时，回到步骤E。
        page: servers
      - at: ["dbservers[0]"]
        run: "crm_mon -1 | grep -E 'Online: . .+ .+ ]'"
        expect: retry
        added: true
      - {at: ["dbservers[0]"], run: crm_resource --cleanup, added: true}
      - {at: ["dbservers[0]"], run: crm_resource --wait --timeout 300s, added: true}
      - check:
          en: Both nodes are online and healthy.
          zh: 两个节点都在线且状态正常。
        otherwise:
          en: go back to step E.
          zh: 回到步骤E。
      - by_hand:
          en: >-
            Suspend the nightly copy, and let a running export finish: a move to the other node stops the database. RAC does not need this.
          zh: 停用夜间同步，并等正在进行的导出结束：切换到另一节点会使数据库停止。RAC 无需此项。
        page: servers
      - note:
          en: The next commands move the service to the repaired node, as a proof. Lift the ban with `--clear` even if the move fails.
          zh: 下面的命令把业务切换到修复的节点一次，作为验证。即使迁移失败，也要用 `--clear` 解除禁止约束。
        page: pacemaker
      - {planned_stop: begin, page: pacemaker}
      - at: [dbservers]
        run: crm_resource --ban -r g-db -N {host}
        only: survivor
        added: true
      - {at: [dbservers], run: crm_resource --wait --timeout 300s, only: survivor, added: true}
      - at: [dbservers]
        run: crm_resource --clear -r g-db -N {host}
        only: survivor
        added: true
      - {at: ["dbservers[0]"], run: crm_mon -1}
      - {planned_stop: end, page: pacemaker}
      - by_hand:
          en: >-
            If a fallback system has unmerged work, leave the nightly copy to 3.2.1-Q or 3.3.1-H. If not, resume the nightly copy, and make one
            now if a night was missed.
          zh: 应急系统还有未并库的业务时，夜间同步留到 3.2.1-Q 或 3.3.1-H 再恢复。否则现在恢复夜间同步；若错过了一晚，立即补做一次。
        page: servers
