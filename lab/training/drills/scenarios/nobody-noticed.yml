procedure: 3.1-one-node
difficulty: 1
course: 2
title: {en: "Nobody has noticed", zh: "谁也没发现"}
ticket:
  en: "No calls. But the monitoring has been warning about the database servers for some minutes."
  zh: 没有人来电。但监控系统对数据库服务器的告警已持续几分钟。
trouble: power-loss on passive
par: 8
hints:
  - en: "Leave the working server alone: it has no partner now. The dark one needs a new power supply, and then rejoins by itself."
    zh: "不要动正在工作的那台：它现在没有后备。熄灯的那台需要换电源，之后会自行加入集群。"
solution:
  - call: struck power-supply
wrong:
  - {at: other, do: crm_resource --cleanup}
on_oracle: [node-down]
lesson:
  cause:
    en: "The passive database server's power supply failed."
    zh: "数据库备节点的电源坏了。"
  signs:
    en: "No calls, and one server without any light."
    zh: "没有人来电，一台服务器的指示灯全灭。"
  principle: redundancy
  clause: 3.1-one-E
  notice:
    en: "Nothing: their work was not affected. Report it to the head of the information centre."
    zh: "业务未受影响，不必通知科室；向信息中心主任报告即可。"
