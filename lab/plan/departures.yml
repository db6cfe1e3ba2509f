# Where a rehearsal does not follow the plan's text (see departures.py). Reports and the dossier show these entries.
# A key is the id of a step or of a procedure. Keep this file in step with ansible/procedures/.
3.1-one-node:
  - kind: omitted
    en: The steps after the failure (backup, restarts and repair) were not performed.
    zh: 未执行故障后的各步骤（备份、重启和维修）。
  - kind: added
    if_recorded: fenced
    en: The cluster fenced the failed server by itself, before any step for staff.
    zh: 集群在任何人工步骤之前自动隔离了故障服务器。
3.1-one-A: &backup
  - kind: changed
    en: The lab exports only the application's schema, not the whole database.
    zh: 演练只导出应用所属用户的数据，而不是整个数据库。
  - kind: added
    en: The backup is copied to a second server, and restored there as a test.
    zh: 把备份复制到另一台服务器，并在那里试恢复。
3.1-one-C:
  - kind: added
    en: A test record is committed on the other server, before and after the failed one is switched off.
    zh: 关闭故障服务器前后，各在另一台服务器上提交一条测试记录。
3.1-one-E:
  - kind: wait
    en: The test removes the fault at once. No time passes for the vendor's repair.
    zh: 测试程序立即撤除故障，没有等待厂商维修。
3.1-one-F: &night
  - kind: wait
    en: The lab does not wait for the night.
    zh: 演练没有等到夜间。
3.1-one-H:
  - kind: added
    en: The cluster's failures are cleared, and the database is moved to the repaired server. This costs one more planned stop.
    zh: 清除集群的故障记录，并把数据库切换到修复的服务器，因此多一次计划停机。

3.1-both-nodes:
  - kind: omitted
    en: The steps that restart the array and both servers were not performed.
    zh: 未执行重启磁盘阵列和两台服务器的各步骤。
3.1-both-F:
  - kind: wait
    wait_s: 300
    en: The lab watches the cluster instead of waiting for a fixed time.
    zh: 演练以观察集群状态代替固定时间的等待。
  - kind: added
    en: The cluster's failures are cleared, so that it tries to start the database again.
    zh: 清除集群的故障记录，使其再次尝试启动数据库。
3.1-both-G:
  - kind: added
    en: The connection counts only if a test record can be committed.
    zh: 能提交一条测试记录，才算连接成功。

3.1.1-array:
  - kind: omitted
    en: The part was repaired without the backup and the shutdown at night.
    zh: 修复部件时没有做备份，也没有夜间停机。
3.1.1-A:
  - kind: wait
    en: The lab does not wait for the spare part.
    zh: 演练没有等待备件。
3.1.1-B: *night
3.1.1-C: *backup
3.1.1-D:
  - kind: changed
    if_recorded: clients_stopped
    en: The users were stopped before the backup, not after it. Otherwise a restore loses the work done in between.
    zh: 在备份之前而不是之后停止用户操作；否则恢复时会丢失其间的业务。
3.1.1-F:
  - kind: changed
    en: Only the controllers and disks are switched off. The replica's fibre switches stay on.
    zh: 只关闭控制器和硬盘，演练环境的光纤交换机保持开启。
3.1.1-I:
  - kind: added
    en: The cluster's failures are cleared, and the lab tries to commit a test record.
    zh: 清除集群的故障记录，并尝试提交一条测试记录。
3.1.1-K:
  - kind: added
    en: The lab waits until the array is rebuilt and healthy.
    zh: 等待磁盘阵列重建完成并恢复正常。

3.1.2-appservers:
  - kind: added
    if_recorded: address_change
    en: The clients' return to their usual server is left to the test. The plan has no such step.
    zh: 客户端改回原服务器由测试程序负责，预案中没有这一步。
3.1.2-A:
  - kind: added
    en: The failed server's database sessions are ended, which releases their locks.
    zh: 终止故障服务器的数据库会话，以释放其持有的锁。

3.2.1-A:
  - kind: changed
    en: The test starts the copy at once, not at night. Its times are those of the replica's data, not of 40 GB.
    zh: 测试程序立即开始拷贝，而不是在夜间；所用时间对应演练环境的数据量，而不是 40 GB。
3.2.1-C:
  - kind: added
    en: The new copy is verified. If it fails, the previous one stays in use, and an alarm is raised.
    zh: 校验新拷贝；如果失败，继续使用上一份拷贝并告警。
3.2.1-emergency-server:
  - kind: added
    if_recorded: restore
    en: The main database was restored from its backup.
    zh: 从备份恢复了主数据库。
3.2.1-F:
  - kind: changed
    en: The copy was made just before the fault, not in the night before.
    zh: 所用拷贝是故障前刚做的，而不是前一夜的。
  - kind: added
    en: The copy is checked, and a named person declares its use.
    zh: 先检查拷贝，再由具名人员宣布启用。
3.2.1-P:
  - &repair
    kind: wait
    en: The test repairs the main system after a short time on the fallback.
    zh: 应急方式只运行很短时间，测试程序就修复了主系统。
  - kind: added
    en: >-
      The emergency system is closed first. The main application servers stay off until the merge has ended;
      then they are started, and the clients return.
    zh: 先关闭应急系统；主应用服务器在合并结束后才启动，随后客户端改回主系统。
  - kind: added
    sample_only: true
    en: All work is carried back, not only the charges. Each cashier's takings are then compared.
    zh: 导回全部业务而不只是收费，随后核对每位收费员的款项。

3.3.1-H:
  - *repair
  - kind: added
    sample_only: true
    en: The paper records are entered too, not only the charges.
    zh: 除收费外，还补录纸质记录。

dr-switchover: &not_in_the_plan
  - kind: added
    en: All steps of this procedure are the lab's own. They need the hospital's approval.
    zh: 本流程的全部步骤均由本工具补充，须经医院审批。
dr-failover: *not_in_the_plan
dr-reinstate: *not_in_the_plan
