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
            Export on one server only. `SERVICE` connects to that very server's database (the PDB, if any). `DATE` is the date and time, and `SCN`
            the answer to `SELECT TO_CHAR(current_scn) FROM v$database;`.
          zh: 只在一台服务器上导出。`SERVICE` 为连到该服务器自身数据库（如有 PDB 则为 PDB）的连接名，`DATE` 为日期和时间，`SCN` 为 `SELECT TO_CHAR(current_scn) FROM v$database;` 的结果。
        page: servers
      - at: [dbservers]
        run: expdp system@SERVICE full=y directory=DIR dumpfile=full-DATE.dmp logfile=full-DATE.log flashback_scn=SCN cluster=n
        user: oracle
        only: active
        page: servers
      - note:
          en: For `DATE`, write the date and time, such as `20270102-1530`. The parameter file logs on as SYSTEM.
          zh: "`DATE` 处填写日期和时间，如 `20270102-1530`。参数文件以 SYSTEM 登录。"
        page: replica
      - at: [dbservers]
        run: >-
          scn=$(lab-dump-source count backup-DATE.dmp) &&
          expdp schemas={schema} directory=DATA_PUMP_DIR dumpfile=backup-DATE.dmp logfile=backup-DATE.log flashback_scn=$scn cluster=n
          parfile=/etc/lab-backup.par
        user: oracle
        only: active
        page: replica
      - check:
          en: The export has completed, with no error about a table or its rows. Write down other errors.
          zh: 导出已完成，且没有涉及表及其数据行的错误。其他错误记录下来。
        otherwise:
          en: this dump is no backup. Correct the cause, and export again with a new name.
          zh: 该导出文件不能作为备份。排除原因后，换一个文件名重新导出。
      - by_hand:
          en: Copy the dump and its log to {servers}, and prove it there, with that server's `DIR` and `SERVICE`.
          zh: 把导出文件及其日志复制到 {servers}，用该服务器的 `DIR` 和 `SERVICE` 进行验证。
        at: [emergency]
        page: servers
      - check:
          en: >-
            That server is up, is not in use or importing, has room for one more copy, and has `JOB_QUEUE_PROCESSES=0`. Imported jobs, links and triggers
            could write to live systems.
          zh: 该服务器正常运行，未在使用、未在导入，空间够再放一份副本，且 `JOB_QUEUE_PROCESSES=0`。导入的作业、链接和触发器可能写入生产系统。
        otherwise:
          en: keep the dump, write down "not proved", and go to the next step. Prove it later, or on a test server without a network.
          zh: 保留导出文件，记下“未经验证”，转到下一步骤。稍后再验证，或改在断网的测试服务器上验证。
        page: servers
      - at: ["emergency[0]"]
        run: >-
          impdp system@SERVICE directory=DIR dumpfile=full-DATE.dmp schemas={schema} remap_schema={schema}:HIS_PROOF transform=oid:n
          exclude=job,procobj,db_link,trigger,materialized_view,refresh_group,ref_constraint
        user: oracle
        added: true
        page: servers
      - note:
          en: If Oracle refuses a type that the dump lacks (ORA-39168), remove only that type from `exclude`, and repeat the import.
          zh: 若 Oracle 因导出文件中没有某类对象而报错（ORA-39168），只从 `exclude` 中去掉该类型，再重新导入。
        page: servers
      - by_hand:
          en: >-
            Compare the rows of the schema's tables in both logs, and its objects with the main database, except the excluded types. Then run
            `DROP USER HIS_PROOF CASCADE;` on the proof's server. After a difference, an unfinished job, or an error about a table or its rows,
            correct the cause, and repeat. Write down other errors. Delete older dumps only after this one is proved, and keep the previous proved one.
          zh: >-
            核对两份日志中该模式各表的行数，并与主库核对其对象（已排除的类型除外），再在验证服务器上执行 `DROP USER HIS_PROOF CASCADE;`。
            有差异、作业未完成或有涉及表及其数据行的错误时，排除原因后重做；其他错误记录下来。本次备份通过验证后，才可删除旧的导出文件，但须保留上一份通过验证的。
        page: servers
        destructive: true
      - note:
          en: >-
            The next command copies the dump, imports and compares it, and drops `HIS_PROOF`. After ORA-39168 it removes only that type from
            `exclude`. After a proof it deletes older dumps, except the previous proved one.
            If its server is down, busy or full, the dump is "not proved": keep it, and go on.
          zh: >-
            下一条命令复制导出文件，导入并核对，再删除 `HIS_PROOF`。遇到 ORA-39168 时，它只从 `exclude` 中去掉该类型；验证通过后，删除旧的导出文件，但保留上一份通过验证的。
            若该服务器停机、繁忙或空间不足，备份即为“未经验证”（not proved）：保留导出文件，继续执行。
        page: replica
      - at: ["emergency[0]"]
        run: >-
          lab-emergency prove impdp directory=DATA_PUMP_DIR dumpfile=backup-DATE.dmp schemas={schema} remap_schema={schema}:HIS_PROOF
          transform=oid:n exclude=job,procobj,db_link,trigger,materialized_view,refresh_group,ref_constraint
        added: true
        page: replica
      - note:
          en: Write down the dump's name, and whether it is proved. A restore takes that name.
          zh: 记下导出文件名及其是否通过验证。恢复时使用该文件名。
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
