procedure: 3.2.1-nightly-copy
difficulty: 2
course: 8
title: {en: "Last week's patients", zh: "上周的患者"}
ticket:
  en: "No complaints. A colleague has tried out the emergency server, and did not find the patients of the last days on it."
  zh: 没有人投诉。有人试用了应急服务器，却查不到最近几天的患者。
trouble: stale-copy on emergency-server
par: 5
hints:
  - en: "If it were needed now, it would lack days. Do not wait for the night: `systemctl start emergency-nightly.service`."
    zh: "若现在就要启用它，会缺好几天的数据。不要等到夜里：`systemctl start emergency-nightly.service`。"
solution:
  - {at: emergency-server, do: systemctl start emergency-nightly.service}
wrong:
  - {at: emergency-server, do: systemctl restart emergency-database.service}
steps:
  - {clause: 3.2.1-A, done: solved}
  - {clause: 3.2.1-B, done: solved}
  - {clause: 3.2.1-C, done: solved}
lesson:
  cause:
    en: "The nightly copy had not run for three days."
    zh: "夜间拷贝已有三天没有运行。"
  signs:
    en: "No calls. `lab-emergency status` gives the age of the copy."
    zh: "没有人来电；`lab-emergency status` 显示拷贝已过期。"
  principle: fresh-copy
  clause: 3.2.1-E
  notice:
    en: "Nothing: their work was not affected. Report it to the head of the information centre."
    zh: "业务未受影响，不必通知科室；向信息中心主任报告即可。"
  answer:
    en: "The service does steps A to C by itself: export, copy and import."
    zh: "该服务会自动完成步骤 A 至 C：导出、传输、导入。"
