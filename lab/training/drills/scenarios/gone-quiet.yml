procedure: 3.1-one-node
difficulty: 2
title: {en: "A server has gone quiet", zh: "一台服务器没了动静"}
ticket:
  en: "The cashiers call: the system hung for a few seconds, and now works again. The guard says that a fan in the server room has stopped."
  zh: 收费处来电：刚才全部卡了几秒，现在又好了。值班保安说机房里有台机器风扇停了。
trouble: power-loss
par: 6
hints:
  - en: "The surviving server now has the only open database. Take the backup there, before the engineer touches anything."
    zh: "现在只有幸存的那台服务器开着数据库。请在工程师动手之前，先在那台上做备份。"
solution:
  - run: ansible-playbook -i .lab/hospital/inventory ansible/procedures/3.1-one-node.yml -e failed_server={struck} --tags A
  - call: struck power-supply
wrong:
  - {at: other, do: crm_resource --cleanup}
steps:
  - {clause: 3.1-one-A, at: other, done: backed-up}
  - {clause: 3.1-one-E, at: struck, done: repaired}
on_oracle: [node-down]
lesson:
  cause:
    en: "The active database server's power supply failed, and its partner took over."
    zh: "数据库主节点电源损坏，备节点已接管。"
  signs:
    en: "A pause of seconds, and one server without any light."
    zh: "窗口卡了几秒，一台服务器的指示灯全灭。"
  principle: redundancy
  clause: 3.1-one-A
  notice:
    en: "The system paused briefly and works again. Check whether your last entry was saved before you repeat it."
    zh: "系统刚才短暂中断，现已恢复。重新录入前，请先确认上一笔是否已经保存。"
