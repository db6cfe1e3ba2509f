procedure: 3.2.1-emergency-server
difficulty: 3
course: 12
title: {en: "Not before tomorrow", zh: "最快也要明天"}
ticket:
  en: "The whole hospital is down. The disk array has lost its disks, and the vendor says: not before tomorrow. The outpatients' hall is full."
  zh: 全院窗口都停了。磁盘阵列找不到硬盘，厂商说最快明天才能修好。门诊大厅挤满了人。
trouble: storage-lost on pair
par: 10
hints:
  - en: "On emergency-server: `lab-emergency declare --by NAME`, `lab-emergency open`, and then `systemctl start ce@00 ce@01 haproxy`."
    zh: "在 emergency-server 上：`lab-emergency declare --by 姓名`、`lab-emergency open`，再 `systemctl start ce@00 ce@01 haproxy`。"
  - en: "The desks do not know of it yet: `lab drill tell appserver-1 emergency-server`."
    zh: "各窗口还不知道：`lab drill tell appserver-1 emergency-server`。"
solution:
  - {at: emergency-server, do: "lab-emergency declare --by NAME && lab-emergency open && systemctl start ce@00 ce@01 haproxy"}
  - tell: appserver-1 emergency-server
wrong:
  - call: dbserver-a disk
  - tell: appserver-1 appserver-2
steps:
  - {clause: 3.2.1-F, done: solved}
  - {clause: 3.2.1-G, done: solved}
  - {clause: 3.2.1-H, done: solved}
  - {clause: 3.2.1-I, at: emergency-server, done: started}
on_oracle: [storage-fails, failover]
lesson:
  cause:
    en: "The disk array no longer presented the database's disk to either server."
    zh: "磁盘阵列不再向两台服务器提供数据库所在的磁盘。"
  signs:
    en: "Every desk is down, and neither node can start the storage."
    zh: "全院停办，两台都挂不上存储。"
  principle: second-system
  clause: 3.2.1-F
  notice:
    en: "Outpatients: use the emergency server, register patients anew, and set the invoice number from the paper in hand. Wards: settlement is postponed."
    zh: "门诊：改用应急服务器，患者重新挂号，收费员按手中的发票重设发票号。住院：暂缓结算。"
  answer:
    en: >-
      `lab-emergency open` does steps G and H by itself: it empties the business tables and raises every sequence by 100,000. It also
      marks new rows for the merge.
    zh: "`lab-emergency open` 会自动完成步骤 G 和 H：清空业务表，把所有序列加 100000；它还会给新数据加上标记，供并库使用。"
