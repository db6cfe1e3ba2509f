procedure: 3.1.2-appservers
difficulty: 3
title: {en: "Every few minutes", zh: "每隔几分钟"}
ticket:
  en: "The outpatients' programs keep hanging for a moment. The server's memory chart has a sawtooth pattern."
  zh: 门诊程序隔一会儿卡一下又恢复。服务器的内存曲线像锯齿。
trouble: leak-ce01 on appserver-1
par: 10
allowed_stops: [faulty-server-off]  # step A, for programs that stop again
hints:
  - en: "Which program restarts again and again? `systemctl show -p NRestarts ce@00 ce@01`."
    zh: "哪个程序反复重启？`systemctl show -p NRestarts ce@00 ce@01`。"
  - en: "`systemctl cat ce@01`: a colleague has changed how it is started."
    zh: "`systemctl cat ce@01`：有人改过它的启动方式。"
solution:
  - {at: appserver-1, do: "rm -r /etc/systemd/system/ce@01.service.d/hotfix.conf /opt/his-hotfix; systemctl daemon-reload; systemctl restart ce@01"}
wrong:
  - {at: appserver-1, do: systemctl restart ce@01}
lesson:
  cause:
    en: "A hotfix made CE01 leak memory until it was killed, again and again."
    zh: "热修复导致 CE01 内存泄漏，反复被终止。"
  signs:
    en: "Its memory rises and drops, and its count of restarts grows."
    zh: "内存涨了又落，重启次数不断增加。"
  principle: root-cause
  clause: 3.1.2-trigger-program
  notice:
    en: "Go on working. If a screen is slow or shows an error, check whether the entry was saved before you repeat it."
    zh: "请照常办理。遇到卡顿或报错，先确认是否已经保存，再决定是否重录。"
