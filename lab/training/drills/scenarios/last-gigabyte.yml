procedure: 3.1-one-node
difficulty: 3
title: {en: "The last gigabyte", zh: "最后一个 G"}
ticket:
  en: "The whole hospital is down. Both database servers run, and neither keeps the database open."
  zh: 全院窗口都停了。两台数据库服务器都开着机，数据库在哪一台上都打不开。
trouble: storage-full on active
par: 8
allowed_stops: [any]  # the fault itself stops the database again and again
hints:
  - en: "It fails on both, so look at what they share: `df -h /opt/oracle/oradata` on the server that has the storage."
    zh: "两台上都失败，就查它们共用的东西：在挂着存储的那台上执行 `df -h /opt/oracle/oradata`。"
  - en: "An old export lies beside the database: `ls -lh /opt/oracle/oradata`. It can go; the cluster then tries again."
    zh: "数据库旁边有一个旧的导出文件：`ls -lh /opt/oracle/oradata`。可以删除，集群随后会重试。"
solution:
  - {at: struck, do: "timeout 15 sh -c 'until mountpoint -q /opt/oracle/oradata; do sleep 1; done'; rm -f /opt/oracle/oradata/export.old"}
  - {at: other, do: "timeout 15 sh -c 'until mountpoint -q /opt/oracle/oradata; do sleep 1; done'; rm -f /opt/oracle/oradata/export.old"}
  - {at: other, do: crm_resource --cleanup}
wrong:
  - {at: other, do: crm_resource --cleanup}
on_oracle: [storage-full]
lesson:
  cause:
    en: "An old export filled the shared disk."
    zh: "旧的导出文件占满了共享磁盘。"
  signs:
    en: "The database fails on both nodes, and `df -h` shows 100 %."
    zh: "数据库在两台上都起不来，`df -h` 显示 100%。"
  principle: shared-data
  clause: 3.1-one-trigger-database
  notice:
    en: "The system is down and we are working on it. Ask patients to wait; in ten minutes we will say whether to go to the emergency system."
    zh: "系统故障，正在抢修。请安抚患者稍候，十分钟内通知是否启用应急系统。"
