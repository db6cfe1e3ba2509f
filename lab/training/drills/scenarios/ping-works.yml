procedure: 3.1.2-appservers
difficulty: 3
title: {en: "Ping works, the logon does not", zh: "ping 得通，连不上"}
ticket:
  en: "All desks paused for a few seconds. The outpatients are served again, but the wards are not. The network team says that their server can ping db-scan."
  zh: 全院窗口卡了几秒。门诊已经恢复，病区仍然办不了。网络组说住院应用服务器能 ping 通 db-scan。
trouble: vip-blocked on appserver-2 then power-loss on active
par: 10
hints:
  - en: "The database has failed over. SCAN only redirects a client to the active node's VIP. Does appserver-2 reach dbserver-a-vip and dbserver-b-vip?"
    zh: "数据库已经切换。SCAN 只负责把客户端转到主节点的 VIP。appserver-2 能连通 dbserver-a-vip 和 dbserver-b-vip 吗？"
  - en: "Compare `nft list ruleset` on the two application servers, and delete the table that drops the VIP. Then call the engineer for the dead node."
    zh: "对比两台应用服务器的 `nft list ruleset`，删掉拦截 VIP 的那张表，再请工程师修宕机的节点。"
solution:
  - {at: appserver-2, do: nft delete table inet whitelist}
  - call: struck2 power-supply
wrong:
  - {at: appserver-2, do: systemctl restart ce@00 ce@01}
on_oracle: [scan-and-services]
lesson:
  cause:
    en: "The active node's power supply failed. A firewall on the wards' server blocked the other node's VIP, which was not needed until then."
    zh: "主节点电源损坏。住院应用服务器的防火墙拦截了另一台的 VIP，此前一直用不到这个地址。"
  signs:
    en: "After a failover only one application server is down. It reaches the SCAN addresses, but not the active node's VIP."
    zh: "切换后只有一台应用服务器停办；它能连通 SCAN 地址，却连不通现在主节点的 VIP。"
  answer:
    en: "While you search, the wards can use the other server: `lab drill tell appserver-2 appserver-1`."
    zh: "排查期间，可让病区先用另一台：`lab drill tell appserver-2 appserver-1`。"
  principle: scan
  clause: 3.1.2-B
  notice:
    en: "Wards: use the outpatients' address, which ends in .101, until we call again. Saved orders are safe."
    zh: "各病区：请改用门诊服务器的地址（.101），恢复后另行通知。已保存的医嘱不受影响。"
