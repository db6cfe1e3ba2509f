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
      - note:
          en: >-
            One export is enough; it needs free space, and today's `DATE`. For a pluggable database, log on as `system@<pdb>` instead, and name a
            `directory`.
          zh: 导出一次即可，须有足够空间；`DATE` 处填写当天日期。可插拔数据库请改用 `system@<pdb>` 登录，并指定 `directory`。
        page: servers
      - at: [dbservers]
        run: expdp 'userid="/ as sysdba"' full=y dumpfile=full-DATE.dmp flashback_time=systimestamp
        user: oracle
        only: active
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
        only: active
        page: replica
      - at: [dbservers]
        run: >-
          grep PASSWORD= /etc/lab-dump-source.par | impdp 'userid="/ as sysdba"' directory=DATA_PUMP_DIR dumpfile=his-backup.dmp
          table_exists_action=replace remap_schema={schema}:HIS_PROOF parfile=-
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
      - planned_stop: begin
      - {at: [appservers], run: systemctl stop haproxy ce@00 ce@01}
  - id: 3.1.1-E
    kind: step
    who: system-administrator
    en: Shut down DBServerA and DBServerB.
    zh: 将 DBServerA、DBServerB 关机。
    hand:
      - check:
          en: The backup is proved, and has a copy outside the array. No user is writing.
          zh: 备份已验证，并在阵列之外存有副本；已没有用户在写入。
      - note:
          en: >-
            On RAC (not rehearsed): disable fast-start failover if you use it, run `srvctl stop database -d <db>`, and then `crsctl
            stop crs` as root on each node.
          zh: 在 RAC 上（未经演练）：若启用了快速启动故障切换，先将其禁用；执行 `srvctl stop database -d <db>`，再以 root 在各节点执行 `crsctl stop crs`。
        page: servers
      - {at: [dbservers], run: systemctl stop pacemaker, only: passive}
      - {at: [dbservers], run: systemctl stop pacemaker, only: active}
      - check:
          en: The database and the cluster software have stopped on both servers. The next commands cut the power.
          zh: 两台服务器上的数据库和集群软件都已停止。下面的命令会直接断电。
      - {at: [dbservers], power: "Off"}
  - id: 3.1.1-F
    kind: step
    who: system-administrator
    en: Shut down the disk array and the fibre switches.
    zh: 关闭磁盘阵列和光纤交换机。
    hand:
      - check:
          en: Both servers are off, and no other system uses the array or the switches.
          zh: 两台服务器都已断电，且没有其他系统使用该阵列或交换机。
      - {at: [controllers, disks], power: "Off", page: replica}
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
      - {at: [dbservers], power: "On"}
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
      - note:
          en: "On RAC (not rehearsed): run `srvctl start database -d <db>`, and enable fast-start failover if step E disabled it."
          zh: 在 RAC 上（未经演练）：执行 `srvctl start database -d <db>`；若步骤E禁用了快速启动故障切换，将其重新启用。
        page: servers
      - {at: [dbservers], run: lab-engine probe, expect: any, added: true}
  - id: 3.1.1-J
    kind: step
    who: system-administrator
    en: Start the application servers.
    zh: 开启各应用服务器。
    hand:
      - check:
          en: One server commits. Otherwise go on with step L.
          zh: 有一台服务器能提交事务，否则执行步骤L。
      - {at: [appservers], run: systemctl start ce@00 ce@01 haproxy}
      - planned_stop: end
  - id: 3.1.1-K
    kind: step
    who: information-centre
    en: Confirm that everything works as usual.
    zh: 确认一切恢复正常。
    hand:
      - by_hand:
          en: Have the array rebuild a new disk, and wait until it reports no fault.
          zh: 让阵列重建新硬盘，等待其不再报告故障。
  - id: 3.1.1-L
    kind: step
    who: information-centre
    en: A repair that fails, or does not go as planned, moves outpatient work to the emergency server or to the cashiers' desktop system.
    zh: 维修没有成功或偏离计划时，门诊业务改走后备方式，在应急服务器和收费电脑单机运行之间选择一种。
