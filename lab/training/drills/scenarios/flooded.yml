procedure: dr-failover
difficulty: 3
course: 16
title: {en: "Water in the computer room", zh: "机房进水"}
ticket:
  en: >-
    The whole hospital is down. A pipe has burst above the main computer room, and the electrician confirms that all power there is off for days.
    Outpatients and wards must both work today. The cashiers will set their invoice numbers (step E) when you call them.
  zh: 全院窗口都停了。主机房楼上水管爆裂，电工确认机房已全部断电，几天内无法恢复。门诊和住院今天都必须开展业务。收费员接到通知后会自行重设发票号（步骤E）。
trouble: power-loss on main-room
par: 10
hints:
  - en: "On standby-server: `lab-standby failover --to dr --fenced`, `lab-failover raise-sequences`, and only then `lab-standby open`."
    zh: "在 standby-server 上：`lab-standby failover --to dr --fenced`、`lab-failover raise-sequences`，最后才是 `lab-standby open`。"
  - en: "Run `/opt/his/programs restart` on standby-appserver. Then `lab drill tell appserver-1 standby-appserver`, and the same for appserver-2."
    zh: "在 standby-appserver 上执行 `/opt/his/programs restart`，再通知各科室：`lab drill tell appserver-1 standby-appserver`，appserver-2 同样处理。"
solution:
  - {at: standby-server, do: lab-standby failover --to dr --fenced}
  - {at: standby-server, do: lab-failover raise-sequences}
  - {at: standby-server, do: lab-standby open}
  - {at: standby-appserver, do: /opt/his/programs restart}
  - tell: appserver-1 standby-appserver
  - tell: appserver-2 standby-appserver
wrong:
  - {at: standby-server, do: lab-standby switchover --to dr}
steps:
  - {clause: dr-failover-C, done: solved}
  - {clause: dr-failover-D, at: standby-server, there: "find /opt/oracle/oradata/failover-* -name sequences.json -newermt @$SINCE -printf '%T@ ' | grep ."}
  - {clause: dr-failover-F, at: standby-server, there: "journalctl -q -o short-unix -u lab-standby --since @$SINCE | grep ': unrestrict'"}
  - {clause: dr-failover-G, at: standby-appserver, done: told}
on_oracle: [failover]
lesson:
  cause:
    en: "The pair, the disk array and the application servers lost their power together."
    zh: "双机、磁盘阵列和应用服务器同时断电。"
  signs:
    en: "No light in the main computer room. `lab-standby status` gets no answer from it, and the lag grows."
    zh: "主机房的指示灯全灭；`lab-standby status` 得不到主站点的应答，延迟不断增大。"
  principle: one-primary
  clause: dr-failover-C
  notice:
    en: "All departments: use the disaster-recovery centre's address. Look up your last slips, and enter again what is missing. Take no money twice."
    zh: "各科室：请改用容灾中心的地址，核对最后几张单据，缺失的予以补录，不得重复收款。"
