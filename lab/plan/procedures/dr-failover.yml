# The hospital's plan names the disaster-recovery centre, and has no steps for it. These are the lab's own.
id: dr-failover
order: 102
title:
  en: Failover to the disaster-recovery centre (added by the lab)
  zh: 故障切换到容灾中心（本工具补充）
first:
  en: >-
    The hospital's plan has no such steps; approve them before use. If you confirm in step B that the pair is off, and it is not, two
    primaries can take work at the same time.
  zh: 医院预案中没有这些步骤，使用前须经审批。若在步骤B中确认双机已断电而实际没有，两个主库可能同时办理业务。
back_out:
  en: >-
    Read the standby's role before you repeat a step that was interrupted. Switch the pair on again only if step C has not begun.
    After that, the way back is dr-reinstate and dr-switchover. If the standby does not open, use 3.2.1 or 3.3.1.
    If the pair serves again without a failover, resume the nightly copy once any fallback work is merged.
  zh: 步骤中断后，先查看备库的角色，再重新执行。只有步骤C尚未开始，才可重新开启双机；之后只能经 dr-reinstate 和 dr-switchover 回切。备库无法打开时，执行 3.2.1 或 3.3.1。未做切换而双机恢复服务的，待应急业务全部并库后恢复夜间同步。
limits:
  rto_s: 300
  rpo_s: 60
proofs:
  dr-failover-trigger: {faults: [power-loss], hosts: [dbserver-a, dbserver-b, array-controller-1, array-controller-2]}
checks:
  dr-failover-trigger: [workload-ran, forgotten-faults]
  dr-failover-A: [steps-in-order]
  dr-failover-B: [steps-in-order, one-primary]
  dr-failover-C: [steps-in-order, lost-operations, copy-contents]
  dr-failover-D: [steps-in-order, numbers-unique, new-primary]
  dr-failover-E: [steps-in-order, invoice-numbers, numbers-unique]
  dr-failover-F: [steps-in-order, new-primary]
  dr-failover-G: [steps-in-order, outage, new-primary]
  dr-failover-H: [steps-in-order, failover-losses, nothing-doubled]
