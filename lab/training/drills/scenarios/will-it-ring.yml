procedure: 3.2.1-nightly-copy
difficulty: 2
title: {en: "Will it wake up tonight?", zh: "今晚它会醒吗"}
ticket:
  en: "No complaints. A colleague has worked on the emergency server, and is not sure whether it will get tonight's copy."
  zh: 没有人投诉。有位同事在应急服务器上做过维护，不确定今晚还会不会更新数据。
trouble: timer-off on emergency-server
par: 4
hints:
  - en: "What starts the nightly copy? `lab shell emergency-server systemctl list-timers --all`."
    zh: "夜间拷贝由什么启动？`lab shell emergency-server systemctl list-timers --all`。"
  - en: "A timer that is started, but not enabled, is gone after the next boot: `systemctl enable --now emergency-nightly.timer`."
    zh: "定时器只启动、不启用，重启后就没了：`systemctl enable --now emergency-nightly.timer`。"
solution:
  - {at: emergency-server, do: systemctl enable --now emergency-nightly.timer}
wrong:
  - {at: emergency-server, do: systemctl start emergency-nightly.timer}
lesson:
  cause:
    en: "The timer of the nightly copy was left disabled."
    zh: "夜间拷贝的定时器被禁用后没有恢复。"
  signs:
    en: "Nothing shows today, except that `systemctl list-timers` has no next run."
    zh: "当天毫无迹象，只是 `systemctl list-timers` 里没有下次运行时间。"
  principle: fresh-copy
  clause: 3.2.1-D
  notice:
    en: "Nothing: their work was not affected. Report it to the head of the information centre."
    zh: "业务未受影响，不必通知科室；向信息中心主任报告即可。"
