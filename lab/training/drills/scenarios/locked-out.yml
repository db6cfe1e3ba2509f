procedure: 3.1-one-node
difficulty: 3
title: {en: "Locked out", zh: "被锁在门外"}
ticket:
  en: "One database server died, the other one has taken over, and still no desk in the hospital can work."
  zh: 一台数据库服务器死机，另一台已经接管，可全院窗口还是办不了业务。
trouble: account-locked then power-loss on active
par: 8
hints:
  - en: "The application servers say why they cannot log on: `lab shell appserver-1 journalctl -u ce@00 -n 20`."
    zh: "应用服务器会说明为什么登录不上：`lab shell appserver-1 journalctl -u ce@00 -n 20`。"
  - en: "ORA-28000: the account is locked. On the server that has the database: `runuser -u oracle -- sqlplus / as sysdba`."
    zh: "ORA-28000：账号被锁。在打开数据库的那台上执行 `runuser -u oracle -- sqlplus / as sysdba`。"
  - en: "`ALTER SESSION SET CONTAINER = XEPDB1;`, then `ALTER USER his ACCOUNT UNLOCK;`."
    zh: "先 `ALTER SESSION SET CONTAINER = XEPDB1;`，再 `ALTER USER his ACCOUNT UNLOCK;`。"
solution:
  - at: other
    do: >-
      printf 'ALTER SESSION SET CONTAINER = XEPDB1;\nALTER USER his ACCOUNT UNLOCK;\nEXIT\n' |
      runuser -u oracle -- sqlplus -s / as sysdba
  - call: struck2 power-supply
wrong:
  - {at: appserver-1, do: systemctl restart ce@00 ce@01}
on_oracle: [account-locked]
lesson:
  cause:
    en: "The application's account was locked. That mattered only when a failover forced new logons."
    zh: "应用的数据库账号早被锁定，直到接管后需要重新登录才暴露。"
  signs:
    en: "The database is open, and the applications log ORA-28000."
    zh: "数据库已打开，应用日志里却是 ORA-28000。"
  principle: shared-data
  clause: 3.1-one-trigger-database
  notice:
    en: "The system is down and we are working on it. Ask patients to wait; in ten minutes we will say whether to go to the emergency system."
    zh: "系统故障，正在抢修。请安抚患者稍候，十分钟内通知是否启用应急系统。"
