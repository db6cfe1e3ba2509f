# Plan 3.2.1, A to E. The times that the plan gives its 40 GB are limits here; a replica's data are small.
id: 3.2.1-nightly-copy
order: 5
title: {en: "The nightly copy to the emergency server", zh: 应急服务器夜间数据同步}
back_out:
  en: >-
    A night that fails leaves the copy of the night before in use. Repair what the alarm names and make the copy by hand with
    these steps; while there is no fresh copy, an opening needs its name.
  zh: 失败的夜间同步不影响前一晚的拷贝。按告警排除故障后按以上步骤手工补做；在没有新副本期间，启用时必须指明旧副本名称。
limits:
  failed_attempts: 0
  takeover: forbidden
checks:
  3.2.1-A: [steps-in-order, nightly-copy, no-failures]
  3.2.1-A-time: [nightly-copy]
  3.2.1-B: [steps-in-order, nightly-copy]
  3.2.1-B-time: [nightly-copy]
  3.2.1-C: [steps-in-order, nightly-copy]
  3.2.1-C-time: [nightly-copy]
  3.2.1-D: [nightly-copy]
  3.2.1-E: [nightly-copy]
