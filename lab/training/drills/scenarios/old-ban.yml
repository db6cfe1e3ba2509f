procedure: 3.1-one-node
difficulty: 3
title: {en: "Last month's maintenance", zh: "上个月的检修"}
ticket:
  en: "The whole hospital is down. One database server is dead; the other one is healthy, but does not take over."
  zh: 全院窗口都停了。一台数据库服务器宕机，另一台一切正常，却没有接管。
trouble: switchover then power-loss on active
par: 8
hints:
  - en: "Repairing the dead server takes long. Why does the sound one not start the database?"
    zh: "修好死机那台要很久。好的那台为什么不启动数据库？"
  - en: "Look at the cluster's constraints: `crm_mon -1 -n` and `cibadmin --query --scope constraints`."
    zh: "看看集群的约束：`crm_mon -1 -n`、`cibadmin --query --scope constraints`。"
  - en: "A ban of last month's maintenance: `crm_resource --clear -r g-db -N HOST` takes it back."
    zh: "上月检修留下的禁令：用 `crm_resource --clear -r g-db -N 主机名` 解除。"
solution:
  - {at: other, do: "crm_resource --clear -r g-db -N {other}"}
  - call: struck2 power-supply
wrong:
  - {at: other, do: crm_resource --cleanup}
on_oracle: [left-disabled]
lesson:
  cause:
    en: "The active node's power supply failed, and a ban from earlier maintenance kept the database off the other one."
    zh: "主节点电源损坏，而上次检修留下的禁令不许数据库在另一台上运行。"
  signs:
    en: "The sound node is online and starts nothing. The constraints contain a cli-ban."
    zh: "好的那台在线却不启动资源；约束里有一条 cli-ban。"
  principle: leftovers
  clause: 3.1-one-H
  notice:
    en: "The system is down and we are working on it. Ask patients to wait; in ten minutes we will say whether to go to the emergency system."
    zh: "系统故障，正在抢修。请安抚患者稍候，十分钟内通知是否启用应急系统。"
