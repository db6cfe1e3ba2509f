procedure: dr-reinstate
difficulty: 3
title: {en: "The power is back", zh: "来电之后"}
ticket:
  en: >-
    No calls. Both database servers lost their power, and the night shift failed over to the disaster-recovery centre. The power is back now.
    Leave the clients where they are, and give the hospital a standby again.
  zh: 没有人来电。两台数据库服务器断电后，夜班同事已故障切换到容灾中心。现在供电已恢复。请不要改动客户端，为医院重新建好备库。
trouble: power-loss on pair
par: 12
repair: not-needed
hints:
  - en: "The old primary must stay closed. To read it, run `lab-standby edit --read-only on` on standby-server, once both servers have booted."
    zh: "原主库必须保持关闭。要读取它，请等两台服务器启动后，在 standby-server 上执行 `lab-standby edit --read-only on`。"
  - en: "It may hold payments that the standby never got. Save them before you copy over it: `lab-failover save-extra-rows`."
    zh: "它可能存有备库没收到的收费。覆盖之前先保存：`lab-failover save-extra-rows`。"
solution:
  - power: dbserver-a dbserver-b on
  - {at: standby-server, until: lab-standby edit --read-only on}
  - {at: standby-server, do: lab-failover save-extra-rows}
  - {at: standby-server, do: lab-standby reinstate --discard}
wrong:
  - {at: standby-server, do: lab-standby switchover --to main}
steps:
  - {clause: dr-reinstate-A, at: dbserver-a dbserver-b, done: switched-on}
  - {clause: dr-reinstate-B, at: standby-server, there: "find /opt/oracle/oradata/failover-* -name extra-rows.jsonl -newermt @$SINCE -printf '%T@ ' | grep ."}
  - {clause: dr-reinstate-D, done: solved}
on_oracle: [reinstate]
lesson:
  cause:
    en: "After a failover the two databases differ, so the old primary cannot follow the new one without a full copy."
    zh: "故障切换后两个数据库已不一致，原主库必须重新完整拷贝才能与新主库同步。"
  signs:
    en: "No calls. `lab-standby status` shows the main site as disabled."
    zh: "没有人来电；`lab-standby status` 显示主站点已停用。"
  principle: one-primary
  clause: dr-reinstate-B
  notice:
    en: "Nothing yet. Agree on a time for the switchover back to the main computer room."
    zh: "暂时不必通知；另行商定回切主机房的时间。"
