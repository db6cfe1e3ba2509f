# The hospital's plan names the disaster-recovery centre, and has no steps for it. These are the lab's own.
id: dr-switchover
order: 101
title:
  en: Planned switchover between the sites (added by the lab)
  zh: 主机房与容灾中心计划内切换（本工具补充）
occasion:
  en: >-
    Planned work in the main computer room, a test of the disaster-recovery centre, or the return from there. Both sites
    must be running. No data are lost.
  zh: 主机房计划内施工、检验容灾中心，或从容灾中心回切。两个站点都须正常运行，不丢失数据。
first:
  en: The hospital's plan has no such steps; approve them before use. The nightly copy does not follow the primary to the other site by itself.
  zh: 医院预案中没有这些步骤，使用前须经审批。夜间拷贝不会自动随主库转到另一站点。
back_out:
  en: >-
    Read the roles of both databases before you repeat a step. If one is the primary, start that site's application, and send the
    clients there. If neither is, Data Guard needs its manual's troubleshooting; on the replica, do steps B to E towards the old
    primary's site. Never force a database open, and do not fail over to finish a switchover.
    When a primary serves again, resume the nightly copy from it, once any fallback work is merged.
  zh: 重新执行任何步骤之前，先查看两个数据库的角色。哪边是主库，就启动该站点的应用，并让客户端连到那里。两边都不是时，Data Guard 须按手册排查；演练环境中则朝原主库所在站点执行步骤 B 至 E。严禁强行打开数据库，也不要用故障切换来完成计划切换。主库恢复服务且应急业务全部并库后，以它为源恢复夜间同步。
checks:
  dr-switchover-A: [steps-in-order, lost-operations]
  dr-switchover-B: [steps-in-order, lost-operations, one-primary, copy-contents]
  dr-switchover-C: [steps-in-order, outage, new-primary]
  dr-switchover-D: [steps-in-order, steady-state]
  dr-switchover-E: [steps-in-order, steady-state]
