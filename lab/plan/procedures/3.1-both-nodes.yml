# Plan 3.1, second part. Step I only happens where the database does not come back, and is then the whole of 3.2.1 or 3.3.1.
id: 3.1-both-nodes
order: 2
title: {en: Both database nodes fail, zh: 两个数据库节点都故障}
back_out:
  en: >-
    If a BMC does not answer, use the server's power button. Skip an application server that is down. If the array or the database does not
    come back, or the application does not commit after step H, go on with step I.
  zh: BMC 无应答时，使用服务器的电源按钮。已宕机的应用服务器可跳过。阵列或数据库无法恢复，或步骤H后应用不能提交，执行步骤I。
limits:
  rto_s: 300
proofs:
  3.1-both-trigger: {hosts: [dbserver-a, dbserver-b]}
  3.1-both-I: {limits: {rto_s: 900, opening_s: 60}}
checks:
  3.1-both-trigger: [workload-ran, forgotten-faults]
  3.1-both-A: [steps-in-order]
  3.1-both-B: [steps-in-order]
  3.1-both-C: [steps-in-order, steady-state]
  3.1-both-D: [steps-in-order, one-node-open]
  3.1-both-E: [steps-in-order, one-node-open]
  3.1-both-F: [steps-in-order, steady-state]
  3.1-both-G: [steps-in-order]
  3.1-both-H: [steps-in-order, outage, lost-operations, steady-state]
  3.1-both-I: [steps-in-order, outage, lost-operations]
