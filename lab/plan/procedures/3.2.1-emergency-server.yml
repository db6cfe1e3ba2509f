# Plan 3.2.1, F to R.
id: 3.2.1-emergency-server
order: 6
title: {en: "The outpatient emergency server", zh: 启用门诊应急服务器}
back_out:
  en: >-
    Until step I nothing has been done on the emergency system: stop, and start the main application again. From the first registration
    on, finish with the merge (steps P and Q), however short the day was.
  zh: 步骤I之前应急系统尚未办理任何业务，可直接放弃，重新启动主系统的应用；一旦已挂号，无论时间多短，都必须完成并库（步骤P、Q）。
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
