section: "3.3.1"
procedure: 3.3.1-desktop
level: 1
clauses:
  - id: 3.3.1-trigger-storage
    kind: trigger
    who: automatic
    en: The database storage or another resource that exists only once has failed.
    zh: 数据库存储或其他单点资源损坏。
  - id: 3.3.1-trigger-room
    kind: trigger
    who: automatic
    en: The main computer room is lost.
    zh: 主机房整体瘫痪。
  - id: 3.3.1-trigger-network
    kind: trigger
    who: automatic
    en: The hospital's backbone network is down.
    zh: 全院主干网络中断。
  - id: 3.3.1-not-soon
    kind: limit
    who: information-centre
    en: It is clear that the failure will not be repaired soon.
    zh: 且判断短时间内无法修复。
    hand:
      - by_hand:
          en: Announce what has failed, since when, and why the repair will take long.
          zh: 宣布故障内容、发生时间，以及短时间内无法修复的原因。
      - note:
          en: >-
            If the network works, dr-failover or 3.2.1-emergency-server serves patients better. The commands below are those of the lab's desktop
            program; if you have another, use its means.
          zh: 网络正常时，dr-failover 或 3.2.1-emergency-server 更便于服务患者。以下命令属于本工具的桌面程序；若使用其他程序，请用其相应功能。
        page: servers
  - id: 3.3.1-before-export
    kind: automatic
    who: automatic
    en: Every night the server exports the base data that the desktop system uses.
    zh: 平时每晚由服务器导出桌面系统所需的基础数据。
  - id: 3.3.1-before-prices
    kind: automatic
    who: automatic
    en: Every day, at log-on, the charging program downloads the newest price list.
    zh: 平时每天收费程序登录时自动下载最新价表。
  - id: 3.3.1-A
    kind: step
    who: information-centre
    en: Confirm with the cashiers that the price list is the newest version, and allow its use.
    zh: 信息中心与收费处核对价表为最新版本后，批准启用。
    hand:
      - note:
          en: >-
            Each cashier starts the program, unless it runs, and reads out the PC's `NUMBER` and the price list's `VERSION`. If that
            is the newest, read out the code.
          zh: 各收费员启动程序（已运行则不必），报出本机编号 `NUMBER` 和价表版本 `VERSION`。确为最新版本后，告知批准码。
      - {run: python -m lab.sample.cashier serve --port 0}
      - {run: python -m lab.sample.cashier code --approval-file secret --pc NUMBER --version VERSION, where: centre}
      - note:
          en: >-
            A PC with an older price list gets the newest on a removable disk, or does not charge. Every evening, copy each PC's charges to such a
            disk.
          zh: 价表较旧的电脑，用移动存储更新到最新版，否则不得收费。每晚把各电脑的收费记录复制到移动存储。
        page: servers
      - by_hand:
          en: Stop the application of every other system. Each cashier enters the number of the next blank invoice.
          zh: 停止其他各系统的应用。每位收费员输入下一张空白发票的号码。
        page: servers
  - id: 3.3.1-B
    kind: step
    who: registration
    en: Register and issue cards by hand, write the slip with the card number, give the invoice.
    zh: 手工挂号、发卡，在挂号单上写明卡号并给发票。
  - id: 3.3.1-C
    kind: step
    who: doctor
    en: Stop using the workstations and handwrite every prescription.
    zh: 医生停用工作站，处方一律手写。
  - id: 3.3.1-D
    kind: step
    who: pharmacy
    en: Send pricing staff to the cashiers.
    zh: 药房派划价人员到收费处协助。
  - id: 3.3.1-E
    kind: step
    who: cashier
    en: With the pharmacy's guidance price and charge prescriptions and print invoices; note the card number of insured patients.
    zh: 在药房指导下划价收费，用应急系统打印发票；医保患者登记医保卡号。
  - id: 3.3.1-F
    kind: step
    who: pharmacy
    en: Dispense by hand and keep the paper prescriptions for checking after recovery.
    zh: 手工发药，纸质处方留存，恢复后核对。
  - id: 3.3.1-G
    kind: step
    who: departments
    en: Laboratory, imaging and function examination work from the handwritten request plus the stamped invoice.
    zh: 检验、影像、功能检查凭手写申请单和盖章发票开展工作。
  - id: 3.3.1-H
    kind: step
    who: information-centre
    en: After recovery collect the charges and import them.
    zh: 恢复后由信息中心收集各机收费数据并导入。
    hand:
      - check:
          en: The emergency server has no unmerged work, and no standby has become the primary.
          zh: 应急服务器没有未并库的业务，也没有备库成为主库。
        otherwise:
          en: do 3.2.1-P first, for such work. After dr-failover, leave the pair off, and import into the new primary.
          zh: 有未并库的业务，先执行 3.2.1-P。若已执行 dr-failover，双机保持关机，导入新主库。
        page: servers
      - by_hand:
          en: Repair what failed. Start the storage, the database and the application, in this order, and see that they are stable.
          zh: 排除故障，依次启动存储、数据库和应用，确认运行稳定。
      - by_hand:
          en: Before the desks use it, stop charging on the PCs, and set the main system's sequences and invoice numbers above those on paper.
          zh: 各窗口恢复使用之前，停止单机收费，把主系统的序列和发票号调到高于纸面上已用的号码。
        page: servers
      - by_hand:
          en: >-
            Enter the paper registrations and prescriptions. On each PC, close the shift and the batch, and stop the program. After
            the imports, enter what was dispensed by hand.
          zh: 补录纸质挂号单和处方。在每台电脑上结班、关闭批次并退出程序。导入完成后，再补录手工发药。
      - note:
          en: >-
            Each PC has its own `FILE`. `PRICES` is the file approved in step A, `PROOF` the code on the shift report, and `DSN` the
            main database. Its password is read from `HIS_PASSWORD`.
            Repeat `--invoice` with the number and check code of each invoice copy that the import asks for.
          zh: 每台电脑各用一个文件 `FILE`。`PRICES` 为步骤A批准的价表文件，`PROOF` 为结班报表上的校验码，`DSN` 为主库连接串，其密码取自 `HIS_PASSWORD`。导入程序要求核对的每张发票存根，各用一个 `--invoice` 给出号码和校验码。
      - {run: python -m lab.sample.cashier collect --user centre --out FILE}
      - run: python -m lab.sample.cashier import FILE --keys pcs.pub --centre-key centre.key.pub --prices PRICES --report PROOF --dsn DSN
          --invoice NUMBER CODE
        where: main
      - note:
          en: >-
            Settle conflicts by hand. Keep the PCs' data until each cashier's takings agree. If the emergency server was opened, finish 3.2.1-Q; if
            not, resume the nightly copy.
          zh: 有冲突时手工处理。每位收费员的款项核对一致之前，保留各电脑上的数据。若开放过应急服务器，完成 3.2.1-Q；否则恢复夜间同步。
        page: servers
