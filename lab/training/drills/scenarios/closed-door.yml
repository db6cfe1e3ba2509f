procedure: 3.1.2-appservers
difficulty: 2
course: 6
title: {en: "A closed door", zh: "门关着"}
ticket:
  en: "The outpatients' cashiers call: all desks are down, the queue reaches the entrance. The wards have no trouble."
  zh: 收费处来电：窗口全部停了，队伍排到大厅门口。病区那边没有问题。
trouble: httpserver-dead on appserver-1
par: 6
hints:
  - en: "HAProxy's unit is masked: it may not be started, even after a reboot. `systemctl unmask haproxy`, then start it."
    zh: "HAProxy 的服务单元被屏蔽（masked），重启服务器也无法启动。先 `systemctl unmask haproxy`，再启动它。"
solution:
  - {at: appserver-1, do: systemctl unmask haproxy; systemctl start haproxy}
wrong:
  - {at: appserver-1, do: systemctl restart ce@00 ce@01}
lesson:
  cause:
    en: "The outpatients' HttpServer crashed, and was masked so that it could not restart."
    zh: "门诊的 HttpServer 崩溃，又被设为 masked，无法重启。"
  signs:
    en: "Only outpatients are down. CE00 and CE01 run, and `systemctl status haproxy` says masked."
    zh: "只有门诊停办；CE00、CE01 都在运行，`systemctl status haproxy` 显示 masked。"
  principle: front-door
  clause: 3.1.2-trigger-server
  notice:
    en: "Your server has a fault; saved entries are safe. If it is not back in a few minutes, we will give you the other server's address."
    zh: "你们使用的服务器有故障，已保存的数据不受影响。几分钟内不能恢复的话，会通知改用另一台的地址。"
