# Plan 3.1.2. The spare server of step C is built and off.
id: 3.1.2-appservers
order: 4
title: {en: "An application program or server fails", zh: 应用程序或应用服务器故障}
first:
  en: >-
    Look at the server before you shut it down. If its application programs or its HttpServer have only stopped, start them. If the
    departments can then work, no step is needed. If the server does not answer, or its programs stop again, begin with step A.
  zh: 先查看，再关机。如果只是应用程序或 HttpServer 停了，将其启动；各科室能正常办理业务，就不必执行以下步骤。服务器没有应答，或程序再次停止，则从步骤 A 开始。
back_out:
  en: >-
    If only some operations hang, the failed server's sessions still hold row locks: end them as in step A. If the desks cannot work
    through any other server either, check the database and the network. Only if these work, repeat step A for those servers, and go
    on with step C. If the spare fails too, use 3.2.1-emergency-server.
  zh: 若只有部分业务卡住，说明故障服务器的会话仍持有行锁，按步骤 A 将其终止。若改用其他服务器后仍无法使用，先检查数据库和网络；两者都正常，才对这些服务器重复步骤 A，再执行步骤 C。备用服务器也失效时，执行 3.2.1-emergency-server。
limits:
  takeover: forbidden
  rac_rto_s: 10 # no database node falls silent
proofs:
  3.1.2-trigger-server: {hosts: [appserver-.]}
  3.1.2-automatic: {limits: {failed_attempts: 12}} # requests in flight at the failed program; they are repeated
  3.1.2-B: {limits: {rto_s: 30}}
  3.1.2-C: {limits: {rto_s: 300}}
checks:
  3.1.2-trigger-program: [workload-ran, forgotten-faults]
  3.1.2-automatic: [no-failures, added-latency, lost-operations, nothing-doubled]
  3.1.2-trigger-server: [workload-ran, forgotten-faults, outage]
  3.1.2-A: [steps-in-order]
  3.1.2-B: [steps-in-order, desks-moved, lost-operations, nothing-doubled]
  3.1.2-C: [steps-in-order, desks-moved, lost-operations, nothing-doubled]
