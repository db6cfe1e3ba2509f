procedure: 3.1.2-appservers
difficulty: 3
title: {en: "Both at once", zh: "祸不单行"}
ticket:
  en: "Outpatients and wards call together: no page loads. Get them working, have the damage repaired, and then put everything back as it was."
  zh: 门诊和住院同时来电：页面都打不开。请先恢复业务，再安排维修，最后一切恢复原样。
trouble: freeze on appservers
par: 15
hints:
  - en: "Switch the failed servers off and the spare on: `lab drill power appserver-3 on`. Then tell both departments."
    zh: "关掉故障服务器，开启备用机：`lab drill power appserver-3 on`，再通知门诊和住院。"
  - en: "After the repair, `lab drill tell appserver-1 appserver-1` sends the outpatients back. Switch the spare off last."
    zh: "修好后用 `lab drill tell appserver-1 appserver-1` 通知门诊改回来，最后关闭备用机。"
solution:
  - power: appserver-1 appserver-2 off
  - power: appserver-3 on
  - {at: appserver-3, until: systemctl start ce@00 ce@01 haproxy}
  - tell: appserver-1 appserver-3
  - tell: appserver-2 appserver-3
  - call: appserver-1 mainboard
  - call: appserver-2 mainboard
  - {at: &both appserver-1 appserver-2, until: systemctl is-active haproxy}
  - tell: appserver-1 appserver-1
  - tell: appserver-2 appserver-2
  - power: appserver-3 off
wrong:
  - tell: appserver-1 appserver-2
steps:
  - {clause: 3.1.2-A, at: *both, done: switched-off}
  - {clause: 3.1.2-C, at: appserver-3, done: told}
lesson:
  cause:
    en: "Mainboard faults froze both application servers."
    zh: "两台应用服务器都因主板故障死机。"
  signs:
    en: "Every desk is down although the database is well."
    zh: "数据库正常，窗口却全部停办。"
  principle: service-first
  clause: 3.1.2-C
  notice:
    en: "All departments: use the address that ends in .103 until we call again."
    zh: "各科室：请改用 .103 地址，恢复后另行通知。"
