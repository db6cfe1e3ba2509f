# Plan 3.2.1, A to E. The times that the plan gives its 40 GB are limits here; a replica's data are small.
id: 3.2.1-nightly-copy
order: 5
title: {en: "The nightly copy to the emergency server", zh: 应急服务器夜间数据同步}
back_out:
  en: >-
    Repair what the alarm names, and repeat these steps. Until then, keep the previous copy and its dump, and tell the head of the information
    centre how old they are. Without a complete copy, the emergency server cannot be used.
  zh: 按告警排除故障后重做以上步骤。在此之前保留上一份副本及其导出文件，并向信息中心负责人报告其日期。没有完整的副本，应急服务器就不能启用。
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
