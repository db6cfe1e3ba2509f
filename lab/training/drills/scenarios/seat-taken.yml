procedure: 3.1-one-node
difficulty: 3
title: {en: "The seat is taken", zh: "位子被占了"}
ticket:
  en: "The whole hospital is down. One database server is dead; the other one has tried to take over, and failed."
  zh: 全院窗口都停了。一台数据库服务器宕机，另一台接管失败。
trouble: port-taken on passive then power-loss on active
par: 8
hints:
  - en: "Another program has port 1521: `ss -ltnp`, `systemctl status report-server`. Stop it, then `crm_resource --cleanup`."
    zh: "1521 端口被别的程序占了：`ss -ltnp`、`systemctl status report-server`。停掉它，再 `crm_resource --cleanup`。"
solution:
  - {at: other, do: systemctl stop report-server; crm_resource --cleanup}
  - call: struck2 power-supply
wrong:
  - {at: other, do: crm_resource --cleanup}
on_oracle: [listener-unreachable]
lesson:
  cause:
    en: "The active node's power supply failed, and a report server held the database's port on the other one."
    zh: "主节点电源损坏，而备节点的数据库端口被报表程序占用。"
  signs:
    en: "`crm_mon -1` shows a failed start, and `ss -ltnp` another program on port 1521."
    zh: "`crm_mon -1` 显示启动失败，`ss -ltnp` 显示 1521 端口被别的程序占用。"
  principle: leftovers
  clause: 3.1-one-automatic
  notice:
    en: "The system is down and we are working on it. Ask patients to wait; in ten minutes we will say whether to go to the emergency system."
    zh: "系统故障，正在抢修。请安抚患者稍候，十分钟内通知是否启用应急系统。"
