section: "3.2.1"
procedure: 3.2.1-nightly-copy
level: 2
clauses:
  - id: 3.2.1-A
    kind: step
    who: automatic
    en: >-
      After the main database's nightly jobs, export by logical backup, without downtime, all that outpatients need
      (patients, departments, employees, schedules, drugs, stock, prices, insurance, finance and invoices, with tables,
      views, indexes, procedures, functions and sequences), or the whole database, into a dump file.
    zh: 主库夜间作业完成后，不停机地用逻辑备份导出门诊所需的全部数据（患者主索引、科室、职工、排班、药品字典、库存、价表、医保、财务与发票，含表、视图、索引、存储过程、函数和序列），也可导出整库，生成 DMP 文件。
    hand:
      - check:
          en: >-
            You need a copy now, after a night that failed. The emergency system is not in use, and holds no work that is still to be
            merged.
          zh: 夜间同步失败，需要立即补做；应急系统未在使用，且没有尚未并库的业务。
        otherwise:
          en: >-
            make no copy: it would overwrite that work. Keep the 01:00 job suspended until 3.2.1-Q.
          zh: 不要同步，否则会覆盖这些业务。01:00 的定时任务保持停用，直到 3.2.1-Q。
      - {at: [emergency], run: systemctl start --no-block emergency-nightly, destructive: true}
  - id: 3.2.1-A-time
    kind: limit
    who: automatic
    en: Exporting 40 GB takes one hour.
    zh: 导出 40 GB 数据用时一小时。
  - id: 3.2.1-B
    kind: step
    who: automatic
    en: Copy the dump file to the emergency server, or export straight onto it; the platforms may differ.
    zh: 把 DMP 文件拷到应急服务器，或直接导出到该机；两边平台可以不同。
    hand:
      - {at: [emergency], run: lab-emergency status, expect: any}
  - id: 3.2.1-B-time
    kind: limit
    who: automatic
    en: Copying 10 GB over gigabit Ethernet takes 15 minutes.
    zh: 10 GB 文件经千兆网传输用时 15 分钟。
  - id: 3.2.1-C
    kind: step
    who: automatic
    en: Import the dump file into the emergency server's database.
    zh: 将 DMP 文件导入应急服务器的数据库。
    hand:
      - {at: [emergency], run: systemctl is-active emergency-nightly | grep -v activating, expect: retry, added: true, page: replica}
      - {at: [emergency], run: lab-emergency status}
      - note:
          en: The copy is finished when this shows the new copy, verified and without an alarm.
          zh: 显示出新副本、已通过验证且没有告警，即为完成。
  - id: 3.2.1-C-time
    kind: limit
    who: automatic
    en: Importing 40 GB takes four hours at best.
    zh: 导入 40 GB 数据最快也要四小时。
  - id: 3.2.1-D
    kind: automatic
    letter: D
    who: automatic
    en: A script does all of this, unattended.
    zh: 以上全部由脚本完成，无人值守。
  - id: 3.2.1-E
    kind: limit
    letter: E
    who: automatic
    en: "The whole finishes within six hours: it starts at 01:00 and is ready at 07:00."
    zh: 全过程不超过六小时：凌晨一点开始，早上七点前就绪。
