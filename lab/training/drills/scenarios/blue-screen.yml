procedure: 3.1-one-node
difficulty: 1
course: 4
title: {en: "The screen in the server room", zh: "机房里的屏幕"}
ticket:
  en: "The pharmacy calls: the programs hung for a moment. A server in the server room shows a blue screen."
  zh: 药房来电：程序卡了一下。机房里有块屏幕一片蓝。
trouble: freeze
par: 8
hints:
  - en: >-
      Who has the database now? In `sqlplus / as sysdba` on the database server that answers: `SELECT host_name, status FROM gv$instance;`
      `lab shell HOST crm_mon -1` shows both servers.
    zh: >-
      数据库现在在哪台上？在有应答的数据库服务器上用 `sqlplus / as sysdba` 查询 `SELECT host_name, status FROM gv$instance;`
      `lab shell 主机名 crm_mon -1` 可看到两台的状态。
  - en: "The other server has had it switched off, so that it can do no harm. It wants repair, and then power."
    zh: "另一台已把它强制断电，以免造成破坏。它需要维修，然后开机。"
solution:
  - call: struck mainboard
wrong:
  - power: struck on
on_oracle: [node-down]
lesson:
  cause:
    en: "A mainboard fault froze the active database server. Its partner switched it off and took over."
    zh: "主板故障导致数据库主节点死机，备节点把它断电后接管。"
  signs:
    en: "The desks wait for the failover, usually under ten seconds. Then one server is off with a red fault lamp, and the other one has the database."
    zh: "接管完成前各窗口都要等待，通常不到十秒；随后一台关机、故障灯亮红，数据库到了另一台上。"
  principle: fencing
  clause: 3.1-one-trigger-bluescreen
  notice:
    en: "The system paused briefly and works again. Check whether your last entry was saved before you repeat it."
    zh: "系统刚才短暂中断，现已恢复。重新录入前，请先确认上一笔是否已经保存。"
