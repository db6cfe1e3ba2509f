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
      - {at: [emergency], run: systemctl is-active emergency-database, expect: retry, added: true, page: replica}
      - {at: [emergency], run: lab-emergency status, expect: any, added: true}
      - check:
          en: >-
            The main system does not serve, and last night's copy is complete. An older copy needs the approval of the head of the
            information centre.
          zh: 主系统已不能提供服务，且昨晚的副本完整。使用更早的副本须经信息中心负责人批准。
      - by_hand:
          en: Announce what has failed, since when, and that the emergency system is used. `NAME` is the person who decides this.
          zh: 宣布故障内容、发生时间以及启用应急系统。`NAME` 为作出决定的人。
      - {at: [emergency], run: lab-emergency declare --by 'NAME', added: true}
      - note:
          en: The main application servers stay stopped or off until the merge in step P, so that only one system takes work.
          zh: 在步骤P并库完成之前，主应用服务器保持停止或关机，确保只有一套系统办理业务。
      - {at: [appservers], run: systemctl stop haproxy ce@00 ce@01, only: reachable, added: true}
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
      - {at: [emergency], run: lab-emergency empty}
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
      - {at: [emergency], run: lab-emergency open}
      - {at: [emergency], run: systemctl start ce@00 ce@01 haproxy}
      - note:
          en: When the application works on {servers}, give that address to the outpatients' desks.
          zh: "{servers} 上的应用可用后，把该地址通知门诊各窗口。"
        at: [emergency]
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
      - by_hand:
          en: Repair or restore the main database, and start it. Leave the main application servers off. Then tell the desks to stop.
          zh: 修复或还原主库并启动，主应用服务器保持关闭。然后通知各窗口暂停业务。
      - check:
          en: The main database commits, and no user works on either system.
          zh: 主库能提交事务，且两套系统上都没有用户在办理业务。
      - {at: [emergency], run: systemctl stop haproxy ce@00 ce@01, added: true}
      - {at: [emergency], run: lab-emergency close, added: true}
      - {at: [emergency], run: lab-emergency merge --batch emergency}
      - note:
          en: >-
            Settle conflicts by hand, and merge again with `--settled`. If the main system fails again first, run `lab-emergency
            reopen`, and start the application as in step I.
          zh: 有冲突时手工处理，再加 `--settled` 重新并库。若主系统在此之前再次故障，执行 `lab-emergency reopen`，并按步骤I启动应用。
        page: replica
      - note:
          en: >-
            Settle conflicts by hand. Repeat the script only if it enters nothing twice. If the main system fails again first, go back
            to step I, never to G.
          zh: 有冲突时手工处理。只有脚本不会重复录入，才可再次执行。若主系统在此之前再次故障，回到步骤I，切勿回到步骤G。
        page: servers
      - check:
          en: The merge is complete, and every conflict is settled.
          zh: 并库已完成，所有冲突都已处理。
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
  - id: 3.2.1-R
    kind: limit
    letter: R
    who: inpatient
    en: This system serves outpatients only; inpatient business waits for the recovery.
    zh: 本系统只管门诊，住院业务等主系统恢复。
