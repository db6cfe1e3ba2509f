# Plan 3.2.1, F to R.
id: 3.2.1-emergency-server
order: 6
title: {en: "The outpatient emergency server", zh: 启用门诊应急服务器}
first:
  en: >-
    If you have a standby, consider dr-failover first. From step F to step Q no nightly copy may run: it would overwrite the emergency's work.
  zh: 有备库时，先考虑 dr-failover。从步骤F到步骤Q期间严禁夜间同步，否则会覆盖应急期间的业务。
back_out:
  en: >-
    If the main system returns intact before the first opening, start its application (after work on PCs: 3.3.1-H), resume the nightly copy, and
    make a new copy. Otherwise finish with steps P and Q. If the emergency server fails, unplug its network, and use 3.3.1-desktop. Restore its
    disks or last export on a spare server without a nightly copy, do steps P and Q with that address, and enter the rest from paper.
  zh: >-
    首次开放之前主系统若完好恢复，启动其应用（用过收费电脑的，执行 3.3.1-H），恢复夜间同步并重做一份副本。其他情况都必须完成步骤P、Q。应急服务器故障时，拔掉其网线，执行
    3.3.1-desktop；在一台不做夜间同步的备用服务器上还原其硬盘或最近的导出文件，改用该机地址执行步骤P、Q，其余凭纸质单据补录。
limits:
  rto_s: 900
proofs:
  3.2.1-trigger: {hosts: [dbserver-a|array-disk-1, dbserver-b|array-disk-2]}
checks:
  3.2.1-trigger: [workload-ran, forgotten-faults, outage]
  3.2.1-F: [steps-in-order, emergency-opened]
  3.2.1-G: [steps-in-order, emergency-opened, emergency-marks]
  3.2.1-H: [steps-in-order, emergency-opened, emergency-marks]
  3.2.1-I: [steps-in-order, emergency-opened]
  3.2.1-J: [steps-in-order, emergency-marks]
  3.2.1-K: [steps-in-order, emergency-day, invoice-numbers]
  3.2.1-L: [steps-in-order, emergency-day]
  3.2.1-M: [steps-in-order, emergency-marks]
  3.2.1-N: [steps-in-order, emergency-day, emergency-marks]
  3.2.1-O: [steps-in-order, emergency-day]
  3.2.1-P: [steps-in-order, emergency-merged, emergency-marks, main-untouched, lost-operations, nothing-doubled, right-data, takings]
  3.2.1-Q: [steps-in-order, emergency-day, right-data]
  3.2.1-R: [emergency-day]
