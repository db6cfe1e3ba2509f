procedure: 3.1.1-array
difficulty: 2
title: {en: "Everything takes a little longer", zh: "什么都慢半拍"}
ticket:
  en: "From all departments: the programs have become slow. No server is busy."
  zh: 各科室反映：程序变慢了。可哪台服务器都不忙。
trouble: slow-disk on array-disk
par: 5
hints:
  - en: "Every write waits for both disks of the mirror, so one worn-out disk slows all servers. No restart helps: it must be replaced."
    zh: "每次写入都要等镜像的两块盘，所以一块老化的盘会拖慢所有服务器。重启无济于事，必须更换。"
solution:
  - call: struck disk
wrong:
  - {at: active, do: crm_resource --cleanup}
on_oracle: [storage-fails]
lesson:
  cause:
    en: "A worn-out disk answered late, and every write waited for it."
    zh: "一块硬盘老化、应答迟缓，每次写入都要等它。"
  signs:
    en: "Every department is slow, and no processor is busy."
    zh: "各科室都慢，处理器却都不忙。"
  principle: mirror
  clause: 3.1.1-trigger-disk
  notice:
    en: "Go on working. If a screen is slow or shows an error, check whether the entry was saved before you repeat it."
    zh: "请照常办理。遇到卡顿或报错，先确认是否已经保存，再决定是否重录。"
