procedure: 3.1.2-appservers
difficulty: 3
title: {en: "Quickly put right", zh: "顺手改了一下"}
ticket:
  en: "Now and then an outpatient's charge ends with an error, and works the second time. A colleague says that he made a small fix this morning."
  zh: 门诊收费偶尔报错，再点一次又好了。有位同事说今早顺手改了点东西。
trouble: error-ce00 on appserver-1
par: 10
without:
  tell:
    en: "The departments stay where they are today: appserver-2 is busy with the month's accounts."
    zh: 今天不能让科室换服务器：appserver-2 正忙于月末结账。
allowed_stops: [faulty-server-off]  # step A, for programs that stop again
hints:
  - en: "Which of the two programs reports the errors? `lab shell appserver-1 journalctl -u ce@00 -n 50`, and the same for ce@01."
    zh: "两个程序里哪个在报错？`lab shell appserver-1 journalctl -u ce@00 -n 50`，ce@01 同理。"
  - en: "How is it started? `systemctl cat ce@00` shows every file that has a say."
    zh: "它是怎么启动的？`systemctl cat ce@00` 会列出起作用的每个文件。"
  - en: "Remove the hotfix: its file in ce@00.service.d and its folder; then `systemctl daemon-reload` and restart ce@00."
    zh: "删掉那个热修复：ce@00.service.d 里的文件和它的目录；再 `systemctl daemon-reload` 并重启 ce@00。"
solution:
  - {at: appserver-1, do: "rm -r /etc/systemd/system/ce@00.service.d/hotfix.conf /opt/his-hotfix; systemctl daemon-reload; systemctl restart ce@00"}
wrong:
  - {at: appserver-1, do: systemctl restart ce@00}
lesson:
  cause:
    en: "An untested hotfix made CE00 answer with errors."
    zh: "未经测试的热修复导致 CE00 报错。"
  signs:
    en: "A second try works, because it reaches CE01. `systemctl cat ce@00` shows an extra file."
    zh: "再点一次就好，因为请求转到了 CE01；`systemctl cat ce@00` 多出一个文件。"
  principle: root-cause
  clause: 3.1.2-trigger-program
  notice:
    en: "Go on working. If a screen is slow or shows an error, check whether the entry was saved before you repeat it."
    zh: "请照常办理。遇到卡顿或报错，先确认是否已经保存，再决定是否重录。"
