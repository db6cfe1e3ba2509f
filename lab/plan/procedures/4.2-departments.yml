# Performed by the rehearsals of 3.3.1.
id: 4.2-departments
order: 8
title: {en: "The departments' duties on paper", zh: 各科室应急职责}
first:
  en: >-
    Every department needs its pack: a role card, and forms with unused numbers. `lab plan paper --hours 8` makes
    them all as PDF files to print, with forms for eight busy hours. Where earlier packs have been used, say with `--first` at which
    number the new ones begin.
  zh: >-
    各科室都要领到手工单：岗位说明卡，加上编号未用过的表单。`lab plan paper --hours 8` 为全部科室生成可打印的
    PDF，表单够忙时用 8 小时。以前的手工单已用过一部分时，用 `--first` 指定从几号开始。
checks:
  4.2.1-1: [paper-rules]
  4.2.1-2: [paper-rules]
  4.2.1-3: [paper-rules]
  4.2.2-1: [paper-rules]
  4.2.2-2: [paper-rules]
  4.2.2-3: [paper-rules]
  4.2.3-1: [paper-rules]
  4.2.3-2: [desktop-charging]
  4.2.3-3: [desktop-charging, invoice-numbers]
  4.2.3-4: [desktop-charging]
  4.2.3-5: [desktop-charging]
  4.2.3-6: [desktop-charging]
  4.2.3-7: [desktop-charging]
  4.2.4-1: [paper-rules]
  4.2.4-2: [paper-rules]
  4.2.5-1: [paper-rules]
  4.2.6-1: [paper-rules]
  4.2.6-2: [paper-rules]
  4.2.6-3: [paper-rules]
  4.2.6-4: [paper-rules]
  4.2.7-1: [paper-rules]
  4.2.7-2: [paper-rules]
  4.2.8-1: [paper-rules]
  4.2.8-2: [paper-rules]
  4.2.9-1: [paper-rules]
  4.2.10-1: [paper-rules]
  4.2.10-2: [paper-rules]
