procedure: 3.1.2-appservers
difficulty: 2
title: {en: "No room left", zh: "空间满了"}
ticket:
  en: "The outpatient department is served, but the programs no longer write their logs, and a colleague suspects the network."
  zh: 门诊还能办业务，但程序不再写日志，有同事怀疑是网络问题。
trouble: disk-full on appserver-1
par: 5
hints:
  - en: "Which file is so large? `du -xah /tmp /var/log | sort -h | tail`. It is a crashed program's memory, and can go."
    zh: "哪个文件这么大？`du -xah /tmp /var/log | sort -h | tail`。那是崩溃程序的内存转储，可以删除。"
solution:
  - {at: appserver-1, do: "find / -xdev -name 'core.*' -size +1M -delete; find /tmp /var/log /var/tmp -name 'core.*' -size +1M -delete"}
wrong:
  - {at: appserver-1, do: systemctl restart haproxy}
lesson:
  cause:
    en: "A crash dump filled a disk of the outpatients' server."
    zh: "崩溃转储文件占满了门诊应用服务器的磁盘。"
  signs:
    en: "The logs stop, and `df -h` shows 100 %."
    zh: "日志不再更新，`df -h` 显示 100%。"
  principle: root-cause
  clause: 3.1.2-trigger-program
  notice:
    en: "Nothing: their work was not affected. Report it to the head of the information centre."
    zh: "业务未受影响，不必通知科室；向信息中心主任报告即可。"
