procedure: 3.1-one-node
difficulty: 2
title: {en: "All lamps are green", zh: "指示灯全是绿的"}
ticket:
  en: "No calls. A colleague has updated the passive database server last night, and says that all went well."
  zh: 没有人来电。同事昨晚给备用数据库服务器打了补丁，说一切顺利。
trouble: cluster-stopped on passive
par: 5
hints:
  - en: "Is the cluster running there? `systemctl status corosync pacemaker`."
    zh: "那台上的集群在运行吗？`systemctl status corosync pacemaker`。"
solution:
  - {at: struck, do: systemctl start corosync pacemaker}
wrong:
  - {at: other, do: crm_resource --cleanup}
on_oracle: [node-down]
lesson:
  cause:
    en: "The cluster software was not started again after the passive node's update."
    zh: "备节点打完补丁后，没有再启动集群软件。"
  signs:
    en: "The server is on, but `crm_mon -1` on its partner calls it OFFLINE."
    zh: "服务器开着，但另一台上的 `crm_mon -1` 显示它 OFFLINE。"
  principle: redundancy
  clause: 3.1-one-only
  notice:
    en: "Nothing: their work was not affected. Report it to the head of the information centre."
    zh: "业务未受影响，不必通知科室；向信息中心主任报告即可。"
