procedure: 3.1.2-appservers
difficulty: 2
title: {en: "One of two", zh: "两台只剩一台"}
ticket:
  en: "A nurse calls: her screen hung for some seconds, and then worked again. Nobody else has noticed anything."
  zh: 一位护士来电：屏幕卡了几秒，又好了。其他人没有感觉。
trouble: hang-ce01 on appserver-2
par: 5
hints:
  - en: "Two programs serve the wards. Does each answer? `lab shell appserver-2 curl -m 3 127.0.0.1:8000/health`, and 8001."
    zh: "病区由两个程序服务。都应答吗？`lab shell appserver-2 curl -m 3 127.0.0.1:8000/health`，再试 8001。"
  - en: "Restart the one that is silent: `systemctl restart ce@01`."
    zh: "重启不应答的那个：`systemctl restart ce@01`。"
solution:
  - {at: appserver-2, do: "systemctl kill -s KILL ce@01; sleep 3; systemctl start ce@01"}
wrong:
  - {at: appserver-2, do: systemctl restart ce@00}
lesson:
  cause:
    en: "CE01 hung on the wards' server, and CE00 did all the work."
    zh: "住院应用服务器的 CE01 卡死，业务全靠 CE00。"
  signs:
    en: "The process exists, but port 8001 does not answer."
    zh: "进程还在，8001 端口却不应答。"
  principle: front-door
  clause: 3.1.2-automatic
  notice:
    en: "Go on working. If a screen is slow or shows an error, check whether the entry was saved before you repeat it."
    zh: "请照常办理。遇到卡顿或报错，先确认是否已经保存，再决定是否重录。"
