procedure: 3.1.1-array
difficulty: 3
course: 14
title: {en: "The night shift", zh: "夜间检修"}
ticket:
  en: "A lamp on the disk array is red. The vendor has the spare parts, and the agreed maintenance window begins now. Replace the part as the plan says."
  zh: 磁盘阵列亮着红灯。厂商已备好备件，商定的夜间检修时段现在开始。请按预案更换部件。
trouble: power-loss on array-disk
par: 20
standstill: 8
repair: leaves-off
hints:
  - en: "Back up first, on the active node. Then stop from the top down: applications, database servers, `lab drill power array off`."
    zh: "先在主节点上备份，再自上而下停：应用程序、数据库服务器、`lab drill power array off`。"
solution:
  - run: ansible-playbook -i .lab/hospital/inventory ansible/procedures/3.1.1-array.yml --tags C
  - {at: &both appserver-1 appserver-2, do: systemctl stop haproxy ce@00 ce@01}
  - {at: &pair dbserver-a dbserver-b, do: systemctl stop pacemaker}
  - power: dbserver-a dbserver-b off
  - power: array off
  - call: struck disk
  - power: array on
  - power: dbserver-a dbserver-b on
  - {at: dbserver-a, until: "crm_mon -1 | grep vip.*Started"}
  - {at: *both, do: systemctl start ce@00 ce@01 haproxy}
wrong:
  - power: struck on
steps:
  - {clause: 3.1.1-C, at: *pair, done: backed-up}
  - {clause: 3.1.1-D, at: *both, done: stopped}
  - {clause: 3.1.1-E, at: *pair, done: switched-off}
  - {clause: 3.1.1-F, at: &array array-controller-1 array-controller-2, done: switched-off}
  - {clause: 3.1.1-G, at: struck, done: repaired}
  - {clause: 3.1.1-H, at: *array, done: switched-on}
  - {clause: 3.1.1-I, at: *pair, done: switched-on}
  - {clause: 3.1.1-J, at: *both, done: started}
  - {clause: 3.1.1-K, done: solved}
on_oracle: [storage-fails]
lesson:
  cause:
    en: "One of the two mirrored disks failed."
    zh: "互为镜像的两块硬盘坏了一块。"
  signs:
    en: "No calls, and a red lamp on the disk."
    zh: "没有人来电，硬盘亮红灯。"
  principle: mirror
  clause: 3.1.1-C
  notice:
    en: "Beforehand: when the system will stop and for how long, and to use paper meanwhile. Afterwards: that it is back."
    zh: "事先通知停机的时间和时长，其间使用手工单；完成后通知已恢复。"
