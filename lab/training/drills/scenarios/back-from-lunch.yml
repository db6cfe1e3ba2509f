procedure: 3.1.2-appservers
difficulty: 1
course: 1
title: {en: "A colleague had already begun", zh: "同事已经动手了"}
ticket:
  en: "The wards cannot enter orders. A colleague started work on their server, and has gone to lunch."
  zh: 病区录不了医嘱。有位同事在他们的服务器上做了一半，去吃饭了。
trouble: programs-stopped on appserver-2
par: 20
standstill: 10
guide:
  - en: "A desk asks an application server, which asks the database, which keeps its data on the disk array. Find the part that has failed: `lab status`."
    zh: "窗口访问应用服务器，应用服务器访问数据库，数据存放在磁盘阵列上。先看断在哪一环：`lab status`。"
  - en: >-
      The wards' server needs three programs: the load balancer haproxy, and two copies of the application. Ask it: `lab shell appserver-2
      systemctl is-active haproxy ce@00 ce@01`.
    zh: "住院应用服务器上应有三个程序：入口 haproxy 和两份应用程序。查一查：`lab shell appserver-2 systemctl is-active haproxy ce@00 ce@01`。"
  - en: "Start whatever is not `active`: `lab shell appserver-2 systemctl start ce@00 ce@01 haproxy`. No output means that it worked."
    zh: "不是 `active` 就是没在运行，把它们启动：`lab shell appserver-2 systemctl start ce@00 ce@01 haproxy`。没有输出就表示成功。"
  - en: "Wait a few seconds, and ask whether the wards can work: `lab drill check`."
    zh: "等几秒，确认病区已能办理业务：`lab drill check`。"
  - en: "Get your score and the explanation: `lab drill done`."
    zh: "查看得分和讲解：`lab drill done`。"
hints: []  # the guide says it all
solution:
  - {at: appserver-2, do: systemctl start ce@00 ce@01 haproxy}
wrong:
  - {at: appserver-2, do: systemctl start ce@00 ce@01}
lesson:
  cause:
    en: "A colleague stopped the three programs on the wards' server and did not start them again."
    zh: "同事停掉了住院应用服务器上的三个程序，没有再启动。"
  signs:
    en: "Only the wards are down. Their server is on, and `systemctl` calls its programs inactive."
    zh: "只有住院停办；服务器开着，`systemctl` 显示程序为 inactive。"
  principle: front-door
  clause: 3.1.2-trigger-server
  notice:
    en: "Your server has a fault; saved entries are safe. If it is not back in a few minutes, we will give you the other server's address."
    zh: "你们使用的服务器有故障，已保存的数据不受影响。几分钟内不能恢复的话，会通知改用另一台的地址。"
