# Plan 3.1.1. Step L is only reached where the database does not come back after the repair.
id: 3.1.1-array
order: 3
title: {en: "A part of the disk array fails", zh: 磁盘阵列部件故障}
first:
  en: These steps need a database that works. If the whole array is lost, use 3.1-both-nodes, which leads on to dr-failover.
  zh: 以下步骤以数据库正常运行为前提。整个阵列失效时，改用 3.1-both-nodes，再由它转入 dr-failover。
back_out:
  en: >-
    Before step G you can postpone the repair: start what you have stopped, with steps H to J. If the array does not own its disks after step H, or
    the database does not answer after step I, go on with step L. Never initialise the disks, or pull one during a rebuild.
  zh: 步骤G之前可以推迟维修：按步骤H至J启动已停止的部分。若步骤H后阵列不能启用硬盘，或步骤I后数据库无应答，执行步骤L。严禁初始化硬盘，重建期间严禁拔盘。
limits:
  takeover: forbidden
  failed_attempts: 0
  rto_s: 5
  rac_rto_s: 5 # no database node falls silent
proofs:
  3.1.1-trigger-disk: {hosts: [array-disk-.]}
  3.1.1-trigger-controller: {hosts: [array-controller-.]}
  3.1.1-L: {limits: {rto_s: 900, opening_s: 60, detect_s: 120, failed_attempts: null}}
checks:
  3.1.1-trigger-disk: [workload-ran, array-redundancy]
  3.1.1-trigger-controller: [workload-ran, array-redundancy]
  3.1.1-trigger-switch: [workload-ran, array-redundancy]
  3.1.1-automatic: [no-failures, outage, takeover, lost-operations, copies-equal]
  3.1.1-A: [steps-in-order]
  3.1.1-B: [steps-in-order]
  3.1.1-C: [steps-in-order, proved-backup]
  3.1.1-D: [steps-in-order]
  3.1.1-E: [steps-in-order]
  3.1.1-F: [steps-in-order]
  3.1.1-G: [steps-in-order, array-redundancy]
  3.1.1-H: [steps-in-order, array-redundancy]
  3.1.1-I: [steps-in-order, one-node-open]
  3.1.1-J: [steps-in-order]
  3.1.1-K: [steps-in-order, steady-state, array-redundancy, copies-equal]
  3.1.1-L: [steps-in-order, emergency-opened, emergency-day, emergency-marks]
