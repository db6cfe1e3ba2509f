section: "3.1.2"
procedure: 3.1.2-appservers
level: 3
clauses:
  - id: 3.1.2-trigger-program
    kind: trigger
    who: automatic
    en: The application program CE00 or CE01 fails on either application server.
    zh: 任一应用服务器上的 CE00 或 CE01 程序失效。
  - id: 3.1.2-automatic
    kind: automatic
    who: automatic
    en: Business is not affected; that server's HttpServer balances over the other program.
    zh: 业务不受影响，由本机 HttpServer 把请求分给另一个程序。
  - id: 3.1.2-trigger-server
    kind: trigger
    who: automatic
    en: A whole application server fails, or both do.
    zh: 某台应用服务器整机失效，或两台都失效。
  - id: 3.1.2-A
    kind: step
    who: system-administrator
    en: Shut down the failed application server.
    zh: 关闭失效的应用服务器。
    hand:
      - note:
          en: On the replica, look with `systemctl status ce@00 ce@01 haproxy`, and start them with `systemctl start ce@00 ce@01 haproxy`.
          zh: 在演练环境中，用 `systemctl status ce@00 ce@01 haproxy` 查看，用 `systemctl start ce@00 ce@01 haproxy` 启动。
        page: replica
      - check:
          en: The database commits, and this server still does not serve. If all servers fail at once, suspect the database or the network.
          zh: 数据库能提交事务，而这台服务器仍不能提供服务。所有应用服务器同时失效时，应先怀疑数据库或网络。
        otherwise:
          en: switch nothing off. If the database does not commit, use 3.1-both-nodes. If the network stays down, use 3.3.1-desktop.
          zh: 不要断电。数据库不能提交，改用 3.1-both-nodes；网络迟迟不能恢复，改用 3.3.1-desktop。
      - {at: [appservers], power: "Off", only: failed}
      - check:
          en: The server is off.
          zh: 该服务器已断电。
        otherwise:
          en: pull its power cables.
          zh: 拔掉它的电源线。
      - note:
          en: Its database sessions still hold row locks, so end them. `SERVER` is its host name.
          zh: 它的数据库会话仍持有行锁，需要终止。`SERVER` 为其主机名。
      - at: [dbservers]
        run: >-
          echo "SELECT 'ALTER SYSTEM KILL SESSION ''' || sid || ',' || serial# || ''' IMMEDIATE;' AS command FROM v\$session WHERE
          machine = 'SERVER';" | sqlplus -s / as sysdba | grep ^ALTER | sqlplus -s / as sysdba
        only: active
        added: true
        page: replica
        destructive: true
      - by_hand:
          en: >-
            List them with `SELECT sid, serial#, inst_id FROM gv$session WHERE type = 'USER' AND machine = 'SERVER';` (`MACHINE` may
            include the domain). End each with `ALTER SYSTEM KILL SESSION 'sid,serial#,@inst_id' IMMEDIATE;`. This form for RAC is not
            rehearsed.
          zh: >-
            用 `SELECT sid, serial#, inst_id FROM gv$session WHERE type = 'USER' AND machine = 'SERVER';` 列出会话（`MACHINE` 可能带域名），再逐个用
            `ALTER SYSTEM KILL SESSION 'sid,serial#,@inst_id' IMMEDIATE;` 终止。这种 RAC 写法未经演练。
        page: servers
  - id: 3.1.2-B
    kind: step
    who: departments
    en: Tell every unit that uses the failed server to change its address to the other one's (outpatient or inpatient).
    zh: 通知原先使用它的所有科室改用另一台服务器的地址（门诊改住院，住院改门诊）。
    hand:
      - by_hand:
          en: "Give them one of these that works: {servers}. Send them back after the repair."
          zh: 从以下服务器中选一台正常的通知各科室：{servers}。修复后再通知改回。
        at: [appservers]
  - id: 3.1.2-C
    kind: step
    who: information-centre
    en: If both failed, bring up the spare AppServer3 and tell every department to use address .103.
    zh: 两台都坏时，启用备用的 AppServer3，并通知各科室改用 .103 地址。
    hand:
      - {at: [spares], power: "On"}
      - {at: [spares], run: systemctl start ce@00 ce@01 haproxy, expect: retry}
      - by_hand:
          en: When the application works on {servers}, give that address to every department. Send them back after the repair.
          zh: "{servers} 上的应用可用后，把该地址通知各科室。修复后再通知改回。"
        at: [spares]
