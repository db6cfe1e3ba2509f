procedure: 3.1.2-appservers
difficulty: 1
course: 3
title: {en: "A whole building without orders", zh: "整栋住院楼"}
ticket:
  en: "The inpatients' building: no ward can work, nothing answers. The outpatients are served."
  zh: 住院楼来电：所有病区都办不了，毫无反应。门诊正常。
trouble: power-loss on appserver-2
par: 8
hints:
  - en: "The wards can work before the server is repaired: with the outpatients' one."
    zh: "不必等修好，病区先用门诊那台就能工作。"
  - en: "`lab drill tell appserver-2 appserver-1` tells them. Then send the engineer, and tell them when it is back."
    zh: "用 `lab drill tell appserver-2 appserver-1` 通知他们。再请工程师，修好后再通知改回来。"
solution:
  - tell: appserver-2 appserver-1
  - call: struck power-supply
wrong:
  - tell: appserver-2 appserver-1
steps:
  - {clause: 3.1.2-B, at: appserver-1, done: told}
lesson:
  cause:
    en: "The power supply of the wards' application server failed."
    zh: "住院应用服务器的电源坏了。"
  signs:
    en: "Only the wards are down, and their server has no light."
    zh: "只有住院停办，其服务器指示灯全灭。"
  answer:
    en: "Once the server is repaired, move the wards back with `lab drill tell appserver-2 appserver-2`. The mark does not depend on it."
    zh: "修好之后，用 `lab drill tell appserver-2 appserver-2` 通知病区改回原地址。这一步不计分。"
  principle: service-first
  clause: 3.1.2-B
  notice:
    en: "Wards: use the outpatients' address, which ends in .101, until we call again. Saved orders are safe."
    zh: "各病区：请改用门诊服务器的地址（.101），恢复后另行通知。已保存的医嘱不受影响。"
