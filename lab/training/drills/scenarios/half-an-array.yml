procedure: 3.1.1-array
difficulty: 1
title: {en: "A hiccup", zh: "卡了一下"}
ticket:
  en: "Some desks report a short pause, others nothing at all. The database never stopped."
  zh: 有的窗口说停顿了一下，有的毫无感觉。数据库一直没停。
trouble: power-loss on array-owner
par: 5
hints:
  - en: "The other controller has taken over, and serves alone. Leave it on: the failed one can be replaced while the array runs."
    zh: "另一个控制器已接管，正独自工作。不要关它：故障的控制器可以在阵列运行时更换。"
solution:
  - call: struck controller
wrong:
  - {at: active, do: crm_resource --cleanup}
on_oracle: [storage-fails]
lesson:
  cause:
    en: "The array's active controller failed, and the other one took over the disks."
    zh: "阵列的主控制器损坏，另一个控制器接管了硬盘。"
  signs:
    en: "A short pause, and a red lamp on one controller."
    zh: "短暂停顿，一个控制器亮红灯。"
  principle: mirror
  clause: 3.1.1-trigger-controller
  notice:
    en: "The system paused briefly and works again. Check whether your last entry was saved before you repeat it."
    zh: "系统刚才短暂中断，现已恢复。重新录入前，请先确认上一笔是否已经保存。"
