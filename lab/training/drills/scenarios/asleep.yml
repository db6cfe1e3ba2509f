procedure: 3.1-one-node
difficulty: 3
title: {en: "The cluster looks on", zh: "集群在旁观"}
ticket:
  en: "The whole hospital is down. Both database servers are on, and neither has the database."
  zh: 所有窗口都停了。两台数据库服务器都开着，数据库却哪台上都没有。
trouble: maintenance-mode then kill-database
par: 6
without:
  call:
    en: "The vendor's engineer is at another hospital until this evening."
    zh: 厂商工程师在另一家医院，今晚才能过来。
hints:
  - en: >-
      The alert log shows no attempt to start the instance again: `tail /opt/oracle/diag/rdbms/*/*/trace/alert_*.log`.
      The cluster would do that in seconds. Ask it why it does not: `crm_mon -1`.
    zh: >-
      告警日志里没有重新启动实例的记录：`tail /opt/oracle/diag/rdbms/*/*/trace/alert_*.log`。
      这种故障集群几秒就能恢复。问问它为什么不动：`crm_mon -1`。
  - en: "A colleague has forgotten to end the maintenance mode."
    zh: "有人忘了退出维护模式。"
  - en: "`crm_attribute --type crm_config --name maintenance-mode --delete`, and then `crm_resource --refresh`: look again."
    zh: "`crm_attribute --type crm_config --name maintenance-mode --delete`，然后用 `crm_resource --refresh` 让集群重新检查。"
solution:
  - {at: other, do: crm_attribute --type crm_config --name maintenance-mode --delete}
  - {at: other, do: crm_resource --refresh}
wrong:
  - {at: struck, do: crm_resource --cleanup}
on_oracle: [left-disabled]
lesson:
  cause:
    en: "The database crashed while the cluster was still in maintenance mode."
    zh: "数据库崩溃时，集群还处在维护模式。"
  signs:
    en: "Both servers are on, and `crm_mon -1` says that resource management is disabled."
    zh: "两台都开着，`crm_mon -1` 显示资源管理已停用。"
  principle: leftovers
  clause: 3.1-one-automatic
  notice:
    en: "The system is down and we are working on it. Ask patients to wait; in ten minutes we will say whether to go to the emergency system."
    zh: "系统故障，正在抢修。请安抚患者稍候，十分钟内通知是否启用应急系统。"
