procedure: 3.1-one-node
difficulty: 2
title: {en: "The cleaner was in the server room", zh: "保洁员刚去过机房"}
ticket:
  en: "All departments call: the system hung for some seconds, and now works again. Every lamp in the server room is green."
  zh: 各窗口同时来电：刚才全停了几秒，现在又好了。机房里所有指示灯都是绿的。
trouble: cut-lan
par: 5
hints:
  - en: "The cluster moved the database because its server lost the hospital's network. Only the cable is broken; do not move the database back."
    zh: "原来那台服务器与医院网络断开，所以集群迁走了数据库。坏的只是网线，不必把数据库迁回。"
solution:
  - call: struck cable
wrong:
  - {at: struck, do: crm_resource --cleanup}
on_oracle: [listener-unreachable]
lesson:
  cause:
    en: "The active node lost its cable to the hospital's network, and the database moved."
    zh: "主节点连接医院网络的网线断了，数据库切到了另一台。"
  signs:
    en: "A pause of seconds, and a dark lamp on one network port."
    zh: "窗口卡了几秒，有一个网口灯不亮。"
  principle: redundancy
  clause: 3.1-one-trigger-hardware
  notice:
    en: "The system paused briefly and works again. Check whether your last entry was saved before you repeat it."
    zh: "系统刚才短暂中断，现已恢复。重新录入前，请先确认上一笔是否已经保存。"
