procedure: 3.1.1-array
difficulty: 1
course: 5
title: {en: "A red lamp", zh: "一盏红灯"}
ticket:
  en: "No complaints. The guard on his round saw a red lamp on the disk array."
  zh: 没有人投诉。保安巡查时看到磁盘阵列上亮了一盏红灯。
trouble: power-loss on array-disk
par: 8
hints:
  - en: "The other disk has the only copy now, so leave it on. The failed one can be replaced while the array runs; the mirror then rebuilds itself."
    zh: "现在只有另一块盘存有数据，不要关它。故障盘可以在阵列运行时更换，之后镜像会自行重建。"
solution:
  - call: struck disk
wrong:
  - {at: active, do: crm_resource --cleanup}
on_oracle: [storage-fails]
lesson:
  cause:
    en: "One of the two mirrored disks failed."
    zh: "互为镜像的两块硬盘坏了一块。"
  signs:
    en: "No calls, and a red lamp on the disk."
    zh: "没有人来电，硬盘亮红灯。"
  principle: mirror
  clause: 3.1.1-trigger-disk
  notice:
    en: "Nothing: their work was not affected. Report it to the head of the information centre."
    zh: "业务未受影响，不必通知科室；向信息中心主任报告即可。"
  answer:
    en: "Here the disk is swapped while the array runs. The plan does it at night, after a backup: the drill night-shift practises that."
    zh: "本题是在阵列运行时直接换盘。预案要求先备份、夜间停机更换，见演练 night-shift。"
