procedure: dr-switchover
difficulty: 2
course: 11
title: {en: "Before the move", zh: "切换之前"}
ticket:
  en: >-
    No calls. The database is to move to the disaster-recovery centre tonight, and a colleague has just finished some maintenance there.
    Make sure that the standby is ready. Do not switch over yet.
  zh: 没有人来电。今晚要把数据库切换到容灾中心，同事刚在那边做完维护。请确认备库已具备条件，现在先不要切换。
trouble: standby-apply-stopped on standby
par: 6
allowed_stops: []  # the switchover is for tonight
hints:
  - en: >-
      How far behind is it? In `sqlplus / as sysdba` on standby-server: `SELECT name, value FROM v$dataguard_stats;`
      On the primary: `SELECT status, recovery_mode FROM v$archive_dest_status WHERE dest_id = 2;`
      Oracle XE and Free have no Data Guard: use `lab-standby status` there.
    zh: >-
      备库落后多少？在 standby-server 上用 `sqlplus / as sysdba` 查询 `SELECT name, value FROM v$dataguard_stats;`
      在主库上查询 `SELECT status, recovery_mode FROM v$archive_dest_status WHERE dest_id = 2;`
      Oracle XE 和 Free 没有 Data Guard，请改用 `lab-standby status`。
  - en: "Redo arrives, but is not applied. Since when? See the alert log on standby-server: `tail /opt/oracle/diag/rdbms/*/*/trace/alert_*.log`."
    zh: "重做日志收到了，却没有应用。从什么时候开始的？看 standby-server 上的告警日志：`tail /opt/oracle/diag/rdbms/*/*/trace/alert_*.log`。"
  - en: "Start redo apply with `lab-standby edit --apply on`. When the lag is gone, run `lab-standby validate`."
    zh: "用 `lab-standby edit --apply on` 启动日志应用。延迟消除后执行 `lab-standby validate`。"
solution:
  - {at: standby-server, do: lab-standby edit --apply on}
  - {at: standby-server, until: lab-standby validate}
wrong:
  - {at: standby-server, do: lab-standby switchover --to dr}
on_oracle: [standby-lags]
lesson:
  cause:
    en: "Redo apply was stopped for the maintenance, and not started again."
    zh: "维护时停止了日志应用，事后没有重新启动。"
  signs:
    en: "No calls, and no error on the primary. The apply lag grows, although redo still arrives."
    zh: "没有人来电，主库也不报错；重做日志照常到达，应用延迟却不断增大。"
  principle: one-primary
  clause: dr-switchover-A
  notice:
    en: "Nothing: their work was not affected. Report it to the head of the information centre."
    zh: "业务未受影响，不必通知科室；向信息中心主任报告即可。"
