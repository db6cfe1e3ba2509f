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
    en: Without anybody's help the other node starts the database and takes over every service.
    zh: 无需人工干预，另一节点自行启动数据库并接管全部服务。
  - id: 3.1-one-A
    kind: step
    who: database-administrator
    en: Take a logical backup of the whole database.
    zh: 对整库做一次逻辑备份。
    hand:
      - note:
          en: >-
            One export is enough; it needs free space, and today's `DATE`. For a pluggable database, log on as `system@<pdb>` instead, and name a
            `directory`.
          zh: 导出一次即可，须有足够空间；`DATE` 处填写当天日期。可插拔数据库请改用 `system@<pdb>` 登录，并指定 `directory`。
        page: servers
      - at: [dbservers]
        run: expdp 'userid="/ as sysdba"' full=y dumpfile=full-DATE.dmp flashback_time=systimestamp
        user: oracle
        only: survivor
        page: servers
      - by_hand:
          en: >-
            Copy the dump to {servers}. Prove it there: import the application's schema into a spare one, compare the rows, and drop
            that. Never import into a schema in use.
          zh: 把导出文件复制到 {servers}，在那里验证：将应用模式导入一个临时模式，核对数据行后删除该临时模式。严禁导入正在使用的模式。
        at: [emergency]
        page: servers
      - at: [dbservers]
        run: >-
          expdp 'userid="/ as sysdba"' schemas={schema} directory=DATA_PUMP_DIR dumpfile=his-backup.dmp reuse_dumpfiles=y
          flashback_time=systimestamp parfile=/etc/lab-dump-source.par
        user: oracle
        only: survivor
        page: replica
      - at: [dbservers]
        run: >-
          grep PASSWORD= /etc/lab-dump-source.par | impdp 'userid="/ as sysdba"' directory=DATA_PUMP_DIR dumpfile=his-backup.dmp
          table_exists_action=replace remap_schema={schema}:HIS_PROOF parfile=-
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
          en: The failed server still does not serve. A RAC node often rejoins by itself; then go to step H.
          zh: 故障机仍不能提供服务。RAC 节点常会自行重新加入，此时直接转到步骤H。
      - planned_stop: begin
      - {at: [appservers], run: systemctl stop haproxy ce@00 ce@01}
  - id: 3.1-one-C
    kind: step
    who: system-administrator
    en: Power off the server that failed.
    zh: 将出故障的服务器断电关机。
    hand:
      - {at: [dbservers], run: lab-engine probe, only: survivor, added: true}
      - check:
          en: The other server commits, and the failed one does not. A second person confirms which is which.
          zh: 另一台能提交事务，而故障机不能；由第二人确认哪一台是故障机。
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
          en: "On RAC, nothing is stopped: see that both instances are open, and move the services back as shown below."
          zh: 在 RAC 上无需停机：确认两个实例都已打开，再按下文迁回服务。
        page: servers
      - at: ["dbservers[0]"]
        run: "crm_mon -1 | grep -E 'Online: . .+ .+ ]'"
        expect: retry
        added: true
      - {at: ["dbservers[0]"], run: crm_resource --cleanup, added: true}
      - {at: ["dbservers[0]"], run: crm_resource --wait --timeout 300s, added: true}
      - check:
          en: Both nodes are online and show no failure. The next commands move the service to the repaired one, as a proof.
          zh: 两个节点都在线且没有故障记录。下面的命令把业务切换到修复的服务器一次，作为验证。
      - planned_stop: begin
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
      - planned_stop: end
