procedure: 3.1-one-node
difficulty: 3
title: {en: "By the book", zh: "照章办事"}
ticket:
  en: "The desks paused for a few seconds, and one database server is off. The head of the centre wants the whole procedure done; treat it as night."
  zh: 窗口卡了几秒，一台数据库服务器关机了。主任要求完整执行处置流程；现在按夜间对待。
trouble: power-loss
par: 20
repair: leaves-off
hints:
  - en: "The backup comes first, on the server that has the database now. The runbook's commands assume that dbserver-a has failed."
    zh: "先在现在运行数据库的那台上做备份。手册中的命令以 dbserver-a 故障为例。"
  - en: "Step H moves the database to the repaired server with a ban. Do not forget to clear the ban."
    zh: "步骤 H 用禁令把数据库切到修好的那台上，别忘了随后解除禁令。"
solution:
  - run: ansible-playbook -i .lab/hospital/inventory ansible/procedures/3.1-one-node.yml -e failed_server={struck} --tags A
  - {at: &both appserver-1 appserver-2, do: systemctl stop haproxy ce@00 ce@01}
  - power: struck off
  - {at: *both, do: systemctl start ce@00 ce@01 haproxy}
  - call: struck power-supply
  - power: struck on
  - {at: *both, do: systemctl restart ce@00 ce@01 haproxy}
  - {at: other, until: "crm_mon -1 | grep Online.*{struck}"}
  - {at: other, do: "crm_resource --cleanup; crm_resource --ban -r g-db -N {other}"}
  - {at: struck, until: lab-engine probe}
  - {at: other, do: "crm_resource --clear -r g-db -N {other}"}
wrong:
  - power: struck on
steps:
  - {clause: 3.1-one-A, at: other, done: backed-up}
  - {clause: 3.1-one-B, at: *both, done: stopped}
  - {clause: 3.1-one-D, at: *both, done: started}
  - {clause: 3.1-one-E, at: struck, done: repaired}
  - {clause: 3.1-one-F, at: struck, done: switched-on}
  - {clause: 3.1-one-G, at: *both, done: started}
  - {clause: 3.1-one-H, at: struck, there: mountpoint -q /opt/oracle/oradata}
on_oracle: [node-down]
lesson:
  cause:
    en: "The active database server's power supply failed, and its partner took over."
    zh: "数据库主节点电源损坏，备节点已接管。"
  signs:
    en: "A pause of seconds, and one server without any light."
    zh: "窗口卡了几秒，一台服务器的指示灯全灭。"
  principle: redundancy
  clause: 3.1-one-H
  notice:
    en: "Beforehand: when the system will stop and for how long, and to use paper meanwhile. Afterwards: that it is back."
    zh: "事先通知停机的时间和时长，其间使用手工单；完成后通知已恢复。"
