procedure: 3.1-one-node
difficulty: 2
course: 9
title: {en: "Ready for anything", zh: "随时待命"}
ticket:
  en: "All desks call at once. One database server has lost its power, and the other one, they say, is standing by."
  zh: 各科室同时来电。一台数据库服务器断了电，另一台据说正在“待命”。
trouble: node-standby on passive then power-loss on active
par: 7
hints:
  - en: "Standby means: start nothing here. `crm_attribute --node HOST --name standby --delete` ends it."
    zh: "standby 的意思是：这里什么都不启动。`crm_attribute --node 主机名 --name standby --delete` 可解除。"
solution:
  - {at: other, do: "crm_attribute --node {other} --name standby --delete"}
  - call: struck2 power-supply
wrong:
  - {at: other, do: crm_resource --cleanup}
on_oracle: [left-disabled]
lesson:
  cause:
    en: "The active node's power supply failed, and the other one had been left in standby mode, in which it may run nothing."
    zh: "主节点电源损坏，而另一台被留在 standby 模式，不允许运行任何资源。"
  signs:
    en: "`crm_mon -1` calls the sound node standby, and every resource stopped."
    zh: "`crm_mon -1` 显示好的那台为 standby，资源全部停止。"
  principle: leftovers
  clause: 3.1-one-automatic
  notice:
    en: "The system is down and we are working on it. Ask patients to wait; in ten minutes we will say whether to go to the emergency system."
    zh: "系统故障，正在抢修。请安抚患者稍候，十分钟内通知是否启用应急系统。"
