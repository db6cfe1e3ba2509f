procedure: 3.1-both-nodes
difficulty: 2
course: 7
title: {en: "Dark in the server room", zh: "机房一片漆黑"}
ticket:
  en: "A fuse blew and has been replaced. The system is still down, and the waiting hall is filling up."
  zh: 刚才跳闸，现已来电。所有窗口仍然停办，大厅里人越来越多。
trouble: power-loss on pair
par: 8
repair: not-needed
hints:
  - en: "A single server waits for the other one, so that they never both open the database."
    zh: "只开一台时它会等另一台，以免两边同时打开数据库。"
solution:
  - power: dbserver-a dbserver-b on
wrong:
  - power: dbserver-a on
steps:
  - {clause: 3.1-both-D, at: dbserver-a, done: switched-on}
  - {clause: 3.1-both-E, at: dbserver-b, done: switched-on}
on_oracle: [all-nodes-down]
lesson:
  cause:
    en: "Both database servers lost power, and stayed off when it came back."
    zh: "两台数据库服务器同时断电，来电后没有自动开机。"
  signs:
    en: "Every desk is down. Both servers are off, but their standby lamps are lit."
    zh: "全院停办；两台都关着，但待机灯亮。"
  principle: quorum
  clause: 3.1-both-trigger
  notice:
    en: "The system is down and we are working on it. Ask patients to wait; in ten minutes we will say whether to go to the emergency system."
    zh: "系统故障，正在抢修。请安抚患者稍候，十分钟内通知是否启用应急系统。"
