procedure: 3.2.1-nightly-copy
difficulty: 1
title: {en: "Just in case", zh: "以防万一"}
ticket:
  en: "No complaints. But the emergency server has not answered since this morning."
  zh: 没有人投诉。但听说应急服务器今早没有动静。
trouble: cut-lan on emergency-server
par: 4
hints:
  - en: "Without its network it gets no copy tonight. Its programs are sound, and a reboot does not help: it needs a new cable."
    zh: "没有网络，今晚就拷不到数据。它的程序没有问题，重启也无济于事：需要换网线。"
solution:
  - call: struck cable
wrong:
  - {at: active, do: crm_resource --cleanup}
lesson:
  cause:
    en: "The emergency server's network cable was broken."
    zh: "应急服务器的网线坏了。"
  signs:
    en: "No calls. The lamp of its network port is dark."
    zh: "没有人来电；它的网口灯不亮。"
  principle: fresh-copy
  clause: 3.2.1-B
  notice:
    en: "Nothing: their work was not affected. Report it to the head of the information centre."
    zh: "业务未受影响，不必通知科室；向信息中心主任报告即可。"
