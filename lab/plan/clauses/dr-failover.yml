section: dr
procedure: dr-failover
level: 2
added_by_lab: true
clauses:
  - id: dr-failover-trigger
    kind: trigger
    who: automatic
    en: The main computer room, the disk array or both database servers are lost, and will not be back soon.
    zh: 主机房、磁盘阵列或两台数据库服务器失效，短时间内无法恢复。
  - id: dr-failover-A
    kind: step
    who: information-centre
    en: Read the standby's lag, and decide on the failover. What the standby has not received is lost.
    zh: 查看备库延迟，决定是否故障切换。备库未收到的业务将丢失。
    hand:
      - {at: ["standby[0]"], run: lab-standby status, expect: any}
      - note:
          en: >-
            To undo a wrong change that a delayed standby has not applied, run `lab-standby edit --apply off` at once, and add
            `--until TIME` in step C.
          zh: 若要撤销延迟备库尚未应用的误操作，立即执行 `lab-standby edit --apply off`，并在步骤C加上 `--until TIME`。
        page: replica
      - note:
          en: >-
            Read "The primary is lost" below now: a primary that can be mounted may still send its last redo. To undo a wrong change,
            stop a delayed standby's apply at once; that needs a recovery to an earlier time, and not these commands.
          zh: 现在就请阅读下文“主库不可用”：主库若还能 MOUNT，或许仍可发出最后的重做数据。若要撤销误操作，应立即停止延迟备库的日志应用；那需要做时间点恢复，不能使用这里的命令。
        page: servers
      - by_hand:
          en: The head of the information centre decides, and records the time and the lag.
          zh: 由信息中心负责人作出决定，并记录时间和延迟。
  - id: dr-failover-B
    kind: step
    who: system-administrator
    en: Power off both database servers. If a BMC does not answer, pull the power cables and confirm it.
    zh: 将两台数据库服务器断电。BMC 无应答时，拔掉电源线并人工确认。
    hand:
      - check:
          en: >-
            The standby can be activated, its loss is accepted, and the departments cannot work on the main database. A cut link between the sites is
            no reason.
          zh: 备库可以激活，数据丢失可以接受，且各科室确实无法在主库上办理业务。仅站点间链路中断不是切换的理由。
        otherwise:
          en: switch nothing off. If both databases work, use dr-switchover. If neither can serve, use 3.2.1-emergency-server or 3.3.1-desktop.
          zh: 不要断电。两个数据库都正常，执行 dr-switchover；都不能提供服务，执行 3.2.1-emergency-server 或 3.3.1-desktop。
      - {at: [dbservers], power: "Off", expect: any}
      - by_hand:
          en: See that both servers are off, and cannot start when the power returns.
          zh: 确认两台服务器都已断电，且来电后不会自行启动。
      - by_hand:
          en: >-
            Suspend the nightly copy (the 01:00 job) on every running server that starts a part of it, so that a reboot does not resume it.
            A broken export must not replace the good copy.
          zh: 在发起夜间同步（01:00 定时任务）且仍在运行的每台服务器上将其停用，并确保重启后不会恢复，以免残缺的导出覆盖完好的副本。
        page: servers
  - id: dr-failover-C
    kind: step
    who: database-administrator
    en: Activate the standby, for administrators only.
    zh: 激活备库，只允许管理员连接。
    hand:
      - check:
          en: Both servers of the pair are off. This step cannot be undone.
          zh: 双机都已断电。本步骤无法撤销。
        otherwise:
          en: go back to step B. If you cannot reach them, cut the main room off from every network.
          zh: 回到步骤B。无法接近服务器时，切断主机房的所有网络连接。
      - check:
          en: >-
            Clients cannot log on to the standby. Data Guard opens it for all users at once, so keep them out beforehand, as "The
            primary is lost" shows below.
          zh: 客户端无法登录备库。Data Guard 切换后会立即向所有用户开放，须按下文“主库不可用”事先阻止客户端接入。
        otherwise:
          en: take those measures now, and try a client's logon again.
          zh: 现在就采取这些措施，再用客户端试登录一次。
        page: servers
      - {at: ["standby[0]"], run: lab-standby failover --to dr --fenced, destructive: true}
  - id: dr-failover-D
    kind: step
    who: database-administrator
    en: Raise every sequence, so that no card number is issued twice.
    zh: 调高所有序列，避免卡号重复发放。
    hand:
      - {at: ["standby[0]"], run: lab-failover raise-sequences}
      - note:
          en: Each must be above the highest number on paper. Raise by hand those that the command leaves out.
          zh: 每个序列都须高于纸面上出现过的最大号码。命令未处理的序列要手工调高。
  - id: dr-failover-E
    kind: step
    who: cashier
    en: Set each cashier's next invoice number from the paper in hand.
    zh: 按手中纸质发票重设每位收费员的下一个发票号。
    hand:
      - by_hand:
          en: First stop all charging on fallback systems.
          zh: 先停止各应急系统上的收费。
        page: servers
      - note:
          en: "Once for each cashier: `CASHIER` is the employee id, and `NUMBER` the number on the next blank invoice."
          zh: 每位收费员执行一次：`CASHIER` 为工号，`NUMBER` 为下一张空白发票的号码。
      - {at: ["standby[0]"], run: lab-failover invoice-numbers --next CASHIER NUMBER}
  - id: dr-failover-F
    kind: step
    who: database-administrator
    en: Open the database for clients, and start the application.
    zh: 向客户端开放数据库，并启动应用。
    hand:
      - check:
          en: The sequences and the invoice numbers are set.
          zh: 序列和发票号都已设置完毕。
        otherwise:
          en: go back to step D.
          zh: 回到步骤D。
      - check:
          en: The emergency server has no unmerged work.
          zh: 应急服务器没有未并库的业务。
        otherwise:
          en: first merge it into this database with 3.2.1-P, which leads back here.
          zh: 先按 3.2.1-P 把它并入本库，再回到这里。
        page: servers
      - note:
          en: >-
            On Data Guard, undo what keeps clients out: open the firewall, set `JOB_QUEUE_PROCESSES` back, and run `srvctl enable
            service` and `srvctl start service`.
          zh: 在 Data Guard 上，撤销阻止接入的措施：放通防火墙，恢复 `JOB_QUEUE_PROCESSES`，并执行 `srvctl enable service` 和 `srvctl start service`。
        page: servers
      - {at: ["standby[0]"], run: lab-standby open}
      - {at: [standby_appservers], run: /opt/his/programs restart}
  - id: dr-failover-G
    kind: step
    who: information-centre
    en: Redirect all clients to the disaster-recovery centre.
    zh: 将所有客户端改连到容灾中心。
    hand:
      - by_hand:
          en: Give them the address of {servers}.
          zh: 通知各客户端改用 {servers} 的地址。
        at: [standby_appservers]
  - id: dr-failover-H
    kind: step
    who: departments
    en: Enter the lost operations again from slips and invoices. Take no money twice.
    zh: 凭单据和发票补录丢失的业务，不得重复收款。
    hand:
      - by_hand:
          en: >-
            Back up the new primary, and make it the source of backups and of the nightly copy. Resume the nightly copy; if a fallback system
            was used, only by 3.2.1-Q or 3.3.1-H, after its work is merged. Start the pair only by dr-reinstate.
          zh: 备份新主库，并把日常备份和夜间同步改为以它为源。恢复夜间同步；若用过应急系统，只能在其业务并库之后按 3.2.1-Q 或 3.3.1-H 恢复。双机只能按 dr-reinstate 开机。
        page: servers
