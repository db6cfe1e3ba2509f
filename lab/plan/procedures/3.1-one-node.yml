# Plan 3.1, first part. `checks`: clause -> the checkers that say whether it held.
id: 3.1-one-node
order: 1
title: {en: One database node fails, zh: 单个数据库节点故障}
first:
  en: >-
    Switch nothing off while the cluster reacts: RAC normally waits 30 seconds for a silent node, and then recovers. If service is not
    back within your limit of {failover_s} seconds, call the database administrator, and use 3.1-both-nodes.
    Begin the steps here when the other node serves.
  zh: 集群正在处理时，不要关闭任何设备：节点无响应时，RAC 通常先等待 30 秒，然后才开始恢复。超过本院 {failover_s} 秒的时限仍未恢复，请呼叫数据库管理员，并改用 3.1-both-nodes。另一节点提供服务后，再执行以下步骤。
back_out:
  en: >-
    Never switch off a node that commits or is still recovering; start the application again if you have stopped it. Then correct the cause, and
    repeat the step. If neither node commits, use 3.1-both-nodes: its checks also cover a full archive area and a hang.
  zh: 严禁关闭仍能提交事务或正在恢复的节点；若已停止应用，请重新启动应用。排除原因后重做该步骤。两个节点都不能提交时，改用 3.1-both-nodes，其中的检查也涵盖归档空间已满和实例挂起。
limits:
  rto_s: 10
  rac_rto_s: 40 # under the timing profile `rac`: 30 seconds of misscount, and the same ten
proofs:
  3.1-one-trigger-hardware: {hosts: [dbserver-.]}
  3.1-one-trigger-crash: {hosts: [dbserver-.]}
  3.1-one-trigger-bluescreen: {hosts: [dbserver-.]}
  3.1-one-automatic: {limits: {takeover: required}}
checks:
  3.1-one-trigger-hardware: [workload-ran, forgotten-faults]
  3.1-one-trigger-crash: [workload-ran, forgotten-faults]
  3.1-one-trigger-bluescreen: [workload-ran, forgotten-faults]
  3.1-one-trigger-database: [workload-ran, forgotten-faults]
  3.1-one-only: [steady-state, one-node-open]
  3.1-one-automatic: [takeover, outage, lost-operations, one-node-open, storage-lock]
  3.1-one-A: [steps-in-order, proved-backup]
  3.1-one-B: [steps-in-order]
  3.1-one-C: [steps-in-order]
  3.1-one-D: [steps-in-order]
  3.1-one-E: [steps-in-order]
  3.1-one-F: [steps-in-order]
  3.1-one-G: [steps-in-order]
  3.1-one-H: [steps-in-order, steady-state]
