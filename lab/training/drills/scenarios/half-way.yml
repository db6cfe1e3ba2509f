procedure: dr-switchover
difficulty: 3
course: 15
title: {en: "Half-way", zh: "切到一半"}
ticket:
  en: >-
    The whole hospital is down. A colleague was moving the database to the disaster-recovery centre when her laptop lost its connection.
    The electricians will soon switch off the main computer room, so the move must go ahead.
  zh: 全院窗口都停了。同事正把数据库切往容灾中心，她的笔记本突然断线。电工很快要给主机房停电，所以必须切过去。
trouble: switchover-interrupted on standby
par: 8
hints:
  - en: >-
      How far did she get? Read the alert logs of both sites: `tail /opt/oracle/diag/rdbms/*/*/trace/alert_*.log`.
      Which site is the primary now? On standby-server: `lab-standby status`.
    zh: >-
      她做到哪一步了？看两个站点的告警日志：`tail /opt/oracle/diag/rdbms/*/*/trace/alert_*.log`。
      现在哪边是主库？在 standby-server 上执行 `lab-standby status`。
  - en: "Both sites answer, so no failover is needed. Repeat her command: `lab-standby switchover --to dr`."
    zh: "两个站点都有应答，不需要故障切换。把她的命令再执行一遍：`lab-standby switchover --to dr`。"
  - en: "Run `/opt/his/programs restart` on standby-appserver. Then `lab drill tell appserver-1 standby-appserver`, and the same for appserver-2."
    zh: "在 standby-appserver 上执行 `/opt/his/programs restart`，再通知各科室：`lab drill tell appserver-1 standby-appserver`，appserver-2 同样处理。"
solution:
  - {at: standby-server, do: lab-standby switchover --to dr --no-follow}
  - {at: standby-appserver, do: /opt/his/programs restart}
  - tell: appserver-1 standby-appserver
  - tell: appserver-2 standby-appserver
  - {at: standby-server, do: lab-standby switchover --to dr}
wrong:
  - {at: active, do: lab-engine start}
steps:
  - {clause: dr-switchover-B, at: standby-server, there: "journalctl -q -o short-unix -u lab-standby --since @$SINCE | grep ': activate .* switchover'"}
  - {clause: dr-switchover-C, at: standby-appserver, done: told}
  - {clause: dr-switchover-D, done: solved}
on_oracle: [switchover]
lesson:
  cause:
    en: "The switchover stopped after it had closed the primary, and before it opened the standby."
    zh: "计划切换在关闭主库之后、打开备库之前中断了。"
  signs:
    en: "Every server runs, but `lab-standby status` shows no primary."
    zh: "服务器都在运行，`lab-standby status` 却显示没有主库。"
  principle: one-primary
  clause: dr-switchover-B
  notice:
    en: "All departments: use the disaster-recovery centre's address until we call again. No data were lost."
    zh: "各科室：请改用容灾中心的地址，恢复后另行通知。数据没有丢失。"
