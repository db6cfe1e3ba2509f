# Plan 3.1, first part. `checks`: clause -> the checkers that say whether it held.
id: 3.1-one-node
order: 1
title: {en: One database node fails, zh: 单个数据库节点故障}
first:
  - en: >-
      Switch nothing off while the cluster reacts: RAC normally waits 30 seconds for a silent node, and then recovers. If service is not
      back within your limit of {failover_s} seconds, call the database administrator.
    zh: 集群正在处理时，不要关闭任何设备：节点无响应时，RAC 通常先等待 30 秒，然后才开始恢复。超过本院 {failover_s} 秒的时限仍未恢复，请呼叫数据库管理员。
  - en: >-
      **Service first: never keep the departments waiting for the backup or its proof.**
    zh: "**先恢复业务：切勿让各科室等待备份或备份验证。**"
  - en: >-
      (1) See which node commits, with the test at the start of step C; a dead node gives no answer, so press Ctrl-C. Do not cut the power
      yet. Only if neither commits, use 3.1-both-nodes.
    zh: （1）用步骤C开头的测试命令，查看哪个节点能提交事务；宕机的节点不会应答，按 Ctrl-C 即可。暂不断电。只有两个节点都不能提交，才改用 3.1-both-nodes。
  - en: >-
      (2) Try one transaction through each application server. Where it fails or hangs, restart that server's application now, with its
      command in step G. Then come back here, and try again.
    zh: （2）分别通过每台应用服务器试办一笔业务。失败或卡住的，立即用步骤G中该服务器的命令重启其应用，然后回到这里再试。
  - en: >-
      (3) If the desks still hang, and only one node commits, do steps B to D now: the failed node may still hold locks or an address.
    zh: （3）窗口仍然卡住，且只有一个节点能提交时，立即执行步骤B至D：故障节点可能仍占着锁或地址。
  - en: >-
      (4) If they still hang, check the database service, the network, and `FINAL_BLOCKING_SESSION` in `GV$SESSION`. If you find no quick
      cure, go straight to 3.1-both-I, which chooses a fallback; skip the steps before it.
    zh: （4）仍然卡住时，检查数据库服务、网络，以及 `GV$SESSION` 的 `FINAL_BLOCKING_SESSION`。不能很快排除的，直接转到 3.1-both-I 选择后备方式，不要执行它之前的步骤。
  - en: >-
      Begin step A when the departments can work on the main database. Skip steps B to D if you have done them.
    zh: 各科室能在主库上办理业务后，再从步骤A开始。步骤B至D已做过的，不必再做。
back_out:
  en: >-
    Never switch off a node that commits or is still recovering; start the application again if you have stopped it. Then correct the cause, and
    repeat the step. If neither node commits, use 3.1-both-nodes: its checks also cover a full archive area and a hang.
    If you give up in step H, resume the nightly copy.
  zh: 严禁关闭仍能提交事务或正在恢复的节点；若已停止应用，请重新启动应用。排除原因后重做该步骤。两个节点都不能提交时，改用 3.1-both-nodes，其中的检查也涵盖归档空间已满和实例挂起。在步骤H中止的，要恢复夜间同步。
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
