procedure: 3.1-one-node
difficulty: 2
course: 10
title: {en: "The failover worked, but no desk does", zh: "切换成功，窗口却全停"}
ticket:
  en: "The whole hospital is down. One database server is dead. The DBA says that the database is open on the other one."
  zh: 全院窗口都停了。一台数据库服务器宕机，DBA 说数据库已在另一台上打开。
trouble: connect-string-one-node on appservers then power-loss on active
par: 10
hints:
  - en: "The database is open. Which address do the application servers connect to? `grep DSN /etc/his/ce.env`."
    zh: "数据库是好的。应用服务器连的是哪个地址？`grep DSN /etc/his/ce.env`。"
  - en: "Write `HOST=db-scan` on both application servers, and restart CE00 and CE01. Then call the engineer."
    zh: "两台应用服务器都改成 `HOST=db-scan`，重启 CE00 和 CE01，再请工程师。"
solution:
  - {at: appserver-1 appserver-2, do: "sed -i s/dbserver-.-vip/db-scan/ /etc/his/ce.env; systemctl restart ce@00 ce@01"}
  - call: struck2 power-supply
wrong:
  - {at: appserver-1 appserver-2, do: systemctl restart ce@00 ce@01}
on_oracle: [scan-and-services]
lesson:
  cause:
    en: "The active node's power supply failed, and the application's connect string named only that node's VIP."
    zh: "主节点电源损坏，而应用的连接串只写了这台的 VIP。"
  signs:
    en: "`crm_mon -1` shows the database and both VIPs on the other node, but the application's connections are refused."
    zh: "`crm_mon -1` 显示数据库和两个 VIP 都在另一台上，应用的连接却被拒绝。"
  answer:
    en: "The other node's VIP would also end this outage, but would fail at the next failover. It does not solve the drill."
    zh: "改成另一台的 VIP 也能恢复业务，但下次切换还会中断，所以不算完成。"
  principle: scan
  clause: 3.1-one-automatic
  notice:
    en: "The system is down; saved entries are safe. In ten minutes we will say whether to go to the emergency system."
    zh: "系统故障，正在抢修，已保存的数据不受影响。十分钟内通知是否启用应急系统。"
