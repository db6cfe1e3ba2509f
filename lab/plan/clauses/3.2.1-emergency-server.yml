section: "3.2.1"
procedure: 3.2.1-emergency-server
level: 2
clauses:
  - id: 3.2.1-trigger
    kind: trigger
    who: information-centre
    en: The main system is down.
    zh: 主系统停止运行。
  - id: 3.2.1-F
    kind: step
    who: information-centre
    en: Start the emergency server at once, so that registration, charging and pharmacy go on.
    zh: 马上启用应急服务器，保证挂号、收费、药房继续工作。
    hand:
      - {at: [emergency], power: "On"}
      - by_hand:
          en: >-
            Suspend the nightly copy (the 01:00 job) on every server that starts a part of it, so that a reboot does not resume it. Keep the last
            dump that is complete in a second place: it may be the only backup. Let only its import finish; after a broken one, import it again,
            and use 3.3.1-desktop meanwhile. Set `JOB_QUEUE_PROCESSES=0` on the emergency server, and cut its database links to live systems.
          zh: >-
            在发起夜间同步（01:00 定时任务）的每台服务器上将其停用，并确保重启后不会恢复。把最近一份完整的导出文件另存一处，它可能是唯一的备份。只有该文件的导入才可做完；导入残缺时用它重新导入，其间执行 3.3.1-desktop。在应急服务器上设置
            `JOB_QUEUE_PROCESSES=0`，并切断其通往生产系统的数据库链接。
        page: servers
      - {at: [emergency], run: systemctl is-active emergency-database, expect: retry, added: true, page: replica}
      - {at: [emergency], run: lab-emergency status, expect: any, added: true}
      - check:
          en: The main system does not serve, and last night's copy is complete.
          zh: 主系统已不能提供服务，且昨晚的副本完整。
        otherwise:
          en: >-
            if it serves, see Back-out. An older copy needs the approval of the head of the information centre. Without a complete one, use
            3.3.1-desktop.
          zh: 主系统能提供服务时，见“回退”。使用更早的副本须经信息中心负责人批准；没有完整的副本，则执行 3.3.1-desktop。
      - by_hand:
          en: Announce what has failed, since when, and that the emergency system is used. `NAME` is the person who decides this.
          zh: 宣布故障内容、发生时间以及启用应急系统。`NAME` 为作出决定的人。
      - {at: [emergency], run: lab-emergency declare --by 'NAME', added: true}
      - note:
          en: The main application stays stopped until the merge in step P, so that only one system takes work.
          zh: 在步骤P并库完成之前，主系统的应用保持停止，确保只有一套系统办理业务。
      - {at: [appservers], run: systemctl stop haproxy ce@00 ce@01, only: reachable, added: true}
      - by_hand:
          en: Shut these servers down, the silent ones too, and see that they stay off when the power returns.
          zh: 将这些服务器关机（包括没有应答的），并确保来电后不会自行启动。
        page: servers
  - id: 3.2.1-G
    kind: step
    who: database-administrator
    en: Before it opens, empty the business-transaction tables (charges, dispensing, registrations and all that records the day).
    zh: 开放之前，清空业务流水表（收费明细、发药、挂号等当日业务记录）。
    hand:
      - check:
          en: >-
            This is the emergency server's database, not the main one, and it holds no work that is still to be merged. Never repeat
            this step after step I.
          zh: 连接的是应急服务器的数据库而不是主库，且其中没有尚未并库的业务。步骤I之后严禁重复本步骤。
        otherwise:
          en: empty nothing. Connect to the right database; if it has unmerged work, go to step I.
          zh: 不要清空。改连正确的数据库；其中若有未并库的业务，直接转到步骤I。
      - {at: [emergency], run: lab-emergency empty, destructive: true}
  - id: 3.2.1-H
    kind: step
    who: database-administrator
    en: Before it opens, raise every sequence by 100,000.
    zh: 开放之前，把所有序列的值加 100000。
    hand:
      - {at: [emergency], run: lab-emergency raise-sequences}
  - id: 3.2.1-I
    kind: step
    who: information-centre
    en: Open the emergency system.
    zh: 开放应急系统。
    hand:
      - check:
          en: The nightly copy is suspended.
          zh: 夜间同步已停用。
        otherwise:
          en: suspend it now, as in step F.
          zh: 立即按步骤F停用。
        page: servers
      - note:
          en: >-
            Stop charging on the PCs; no cashier may charge before step K. If you open again after a merge, first raise the sequences by hand above
            the main database's.
          zh: 停止单机收费；完成步骤K之前不得收费。并库之后再次开放时，先手工把序列调到高于主库的序列。
        page: servers
      - {at: [emergency], run: lab-emergency open}
      - {at: [emergency], run: systemctl start ce@00 ce@01 haproxy}
      - note:
          en: When the application works on {servers}, give that address to the outpatients' desks.
          zh: "{servers} 上的应用可用后，把该地址通知门诊各窗口。"
        at: [emergency]
      - by_hand:
          en: >-
            Every evening, export the emergency database to another machine, and see that the nightly copy is still suspended. On the next day,
            just go on: never repeat steps G and H.
          zh: 每晚把应急数据库导出到另一台机器，并确认夜间同步仍处于停用状态。次日直接继续办理，严禁重做步骤G、H。
        page: servers
  - id: 3.2.1-J
    kind: step
    who: registration
    en: Issue cards and register patients anew.
    zh: 挂号处重新发卡、重新挂号。
  - id: 3.2.1-K
    kind: step
    who: cashier
    en: Set the day's invoice number again from the paper invoices in hand when the emergency system starts.
    zh: 应急系统启用时，每位收费员按手中纸质发票重设当日发票号。
    hand:
      - note:
          en: "Once for each cashier: `CASHIER` is the employee id, and `NUMBER` the number on the next blank invoice."
          zh: 每位收费员执行一次：`CASHIER` 为工号，`NUMBER` 为下一张空白发票的号码。
      - {at: [emergency], run: lab-emergency invoice-number --cashier CASHIER --number NUMBER}
  - id: 3.2.1-L
    kind: step
    who: nurse
    en: Queue patients by the time on the registration slip, not by queue number, and keep order.
    zh: 之前的挂号信息已看不到，护士按挂号单上的时间（不按序号）安排候诊并维持秩序。
  - id: 3.2.1-M
    kind: step
    who: doctor
    en: Prescribe by hand for patients whom the system does not know, by computer for those it knows.
    zh: 系统里没有的患者开手写处方，系统里有的用电脑开。
  - id: 3.2.1-N
    kind: step
    who: cashier
    en: For earlier printed or handwritten prescriptions, add a free registration with the right card number and enter the prescription.
    zh: 对故障前打印或故障后手写的处方，免费补一个挂号，核准卡号后手工录入处方。
  - id: 3.2.1-O
    kind: step
    who: pharmacy
    en: For prescriptions stamped as paid but unknown to the system, keep the original, mark it, dispense by hand, settle later.
    zh: 已盖章缴费但系统查不到的处方，留下原件做标记，手工发药，恢复后再核销。
  - id: 3.2.1-P
    kind: step
    who: database-administrator
    en: When the main database is back, carry the day's charges into it by script, every row marked as recovered.
    zh: 主库恢复后，用事先备好的脚本把当日收费数据并入主库，每条都打上应急恢复标记。
    hand:
      - note:
          en: >-
            After dr-failover, leave the pair off: the main database is the new primary. Otherwise, if the pair is off, repair the array, do only
            3.1-both-D and E, and return here. Before a restore, copy the surviving redo logs and control files; afterwards, note up to when it is
            complete.
          zh: 若已执行 dr-failover，双机保持关机，主库即指新主库。否则，双机若处于关机状态，修复阵列，只执行 3.1-both-D 和 E，再回到这里。还原之前先复制尚存的重做日志和控制文件，还原之后记下数据完整到哪个时刻。
        page: servers
        destructive: true
      - by_hand:
          en: Repair or restore the main database, and start it. Leave the main application servers off. Then tell the desks to stop.
          zh: 修复或还原主库并启动，主应用服务器保持关闭。然后通知各窗口暂停业务。
      - check:
          en: The main database commits, and no user works on either system.
          zh: 主库能提交事务，且两套系统上都没有用户在办理业务。
        otherwise:
          en: end those sessions. If it does not commit, let the desks go on with the emergency system.
          zh: 终止这些会话。主库不能提交时，让各窗口继续使用应急系统。
      - {at: [emergency], run: systemctl stop haproxy ce@00 ce@01, added: true}
      - {at: [emergency], run: lab-emergency close, added: true}
      - check:
          en: The closed emergency database is exported to another machine, and the main one has a backup or a restore point.
          zh: 已停止业务的应急数据库已导出到另一台机器，且主库已有备份或还原点。
        otherwise:
          en: make them now.
          zh: 现在就做。
        page: servers
      - {at: [emergency], run: lab-emergency merge --batch emergency, destructive: true}
      - note:
          en: >-
            Settle conflicts by hand, and merge again with `--settled`. If the main system fails again first, run `lab-emergency
            reopen`, and start the application as in step I.
          zh: 有冲突时手工处理，再加 `--settled` 重新并库。若主系统在此之前再次故障，执行 `lab-emergency reopen`，并按步骤I启动应用。
        page: replica
      - note:
          en: >-
            Settle conflicts by hand. Repeat the script only if it enters nothing twice. If the main system fails again before step Q's copy, stop
            its application and go back to step I, never to G. After another restore or a failover, merge all work again.
          zh: 有冲突时手工处理。只有脚本不会重复录入，才可再次执行。若主系统在步骤Q的同步之前再次故障，停止其应用并回到步骤I，切勿回到步骤G。再次还原或故障切换之后，须把全部业务重新并库。
        page: servers
      - by_hand:
          en: >-
            Raise every sequence of the main database above the emergency server's, and above the highest number on paper. Set each cashier's next
            invoice number there from the paper in hand.
          zh: 把主库的每个序列调到高于应急服务器的对应序列，也高于纸面上的最大号码；并按手中纸质发票，在主库重设每位收费员的下一个发票号。
        page: servers
      - check:
          en: The merge is complete, every conflict is settled, and the main system will issue no number twice.
          zh: 并库已完成，所有冲突都已处理，主系统不会重复发号。
        otherwise:
          en: leave the main application stopped, and call its vendor. If the desks cannot wait, open the emergency system again, without steps G and H.
          zh: 主系统的应用保持停止，联系其厂商。窗口不能再等时，重新开放应急系统，但不要执行步骤G、H。
      - note:
          en: After dr-failover, do dr-failover-F to H in place of the rest of this step.
          zh: 若已执行 dr-failover，本步骤其余部分改为执行 dr-failover-F 至 H。
        page: servers
      - {at: [appservers], power: "On", added: true}
      - {at: [appservers], run: systemctl start ce@00 ce@01 haproxy, expect: retry, added: true}
      - note:
          en: When the application works on {servers}, send all clients back to their usual address.
          zh: "{servers} 上的应用可用后，通知所有客户端改回平时的地址。"
        at: [appservers]
  - id: 3.2.1-Q
    kind: step
    who: pharmacy
    en: Drugs that were handed out without the system are booked last, once the pharmacy agrees with the amounts.
    zh: 未经系统发出的药品最后入账，入账前须由药房确认数目无误。
    hand:
      - {at: [emergency], run: lab-emergency takings, added: true}
      - by_hand:
          en: Enter in the main system what was dispensed on the kept originals. Compare it with the pharmacy's list, and have that signed.
          zh: 按留存的处方原件，在主系统中补录手工发药，与药房的清单核对后签字。
      - note:
          en: "`FILE` is that list on the server, with lines of `prescription,drug,pieces`. `NAME` signs it."
          zh: "`FILE` 为服务器上的该清单，每行为 `prescription,drug,pieces`；`NAME` 为签字人。"
        page: replica
      - {at: [emergency], run: lab-emergency reconcile --signed-by 'NAME' <FILE, page: replica}
      - by_hand:
          en: >-
            Enter from paper what a restore or failover has lost, and the wards' work; take no money twice. If charges on PCs are not imported yet,
            do 3.3.1-H. Repair or rebuild the standby; after dr-failover, only by dr-reinstate.
          zh: 凭纸质单据补录还原或故障切换丢失的业务以及病区的业务，不得重复收款。收费电脑上仍有未导入的收费时，执行 3.3.1-H。修复或重建备库；若已执行 dr-failover，只能按 dr-reinstate 进行。
        page: servers
      - check:
          en: The takings agree, the export of step P is kept, and the main database has a new backup.
          zh: 收款核对一致，步骤P的导出文件已留存，主库已有新的备份。
        otherwise:
          en: keep the nightly copy suspended until this is so.
          zh: 在此之前，夜间同步保持停用。
        page: servers
      - by_hand:
          en: Resume the nightly copy, from the present primary. Make one now, with 3.2.1-nightly-copy.
          zh: 恢复夜间同步，以当前主库为源，并立即按 3.2.1-nightly-copy 做一次。
        page: servers
        destructive: true
  - id: 3.2.1-R
    kind: limit
    letter: R
    who: inpatient
    en: This system serves outpatients only; inpatient business waits for the recovery.
    zh: 本系统只管门诊，住院业务等主系统恢复。
