# Plan 3.3.1. Its rehearsals perform the departments' duties of 4.2 too; what checks those is in 4.2-departments.yml.
id: 3.3.1-desktop
order: 7
title: {en: "The outpatient desktop emergency system", zh: 启用门诊桌面应急系统}
back_out:
  en: >-
    If the system comes back while the desktop system is still being approved, nothing has been charged on it: close the
    batches on the PCs and go on with the main system. Once an invoice is printed, finish with step H.
  zh: 若批准过程中系统已恢复且尚未打印任何发票，关闭各机批次，继续使用主系统；一旦打印过发票，必须完成步骤H。
limits:
  rto_s: 900
proofs:
  3.3.1-trigger-room: {hosts: [dbserver-a, dbserver-b, appserver-1, appserver-2]}
  3.3.1-trigger-network: {hosts: [appserver-1, appserver-2]}
checks:
  3.3.1-trigger-storage: [workload-ran, forgotten-faults, steady-state]
  3.3.1-trigger-room: [workload-ran, forgotten-faults, steady-state]
  3.3.1-trigger-network: [workload-ran, forgotten-faults, steady-state]
  3.3.1-not-soon: [declared, steps-in-order]
  3.3.1-before-export: [desktop-charging]
  3.3.1-before-prices: [desktop-charging]
  3.3.1-A: [steps-in-order, desktop-charging, declared]
  3.3.1-B: [steps-in-order, paper-rules]
  3.3.1-C: [steps-in-order, paper-rules]
  3.3.1-D: [steps-in-order, desktop-charging]
  3.3.1-E: [steps-in-order, desktop-charging, invoice-numbers]
  3.3.1-F: [steps-in-order, paper-rules, right-data]
  3.3.1-G: [steps-in-order, paper-rules]
  3.3.1-H: [steps-in-order, desktop-charging, lost-operations, nothing-doubled, right-data]
