procedure: 3.3.1-desktop
difficulty: 3
course: 13
title: {en: "Eight digits", zh: "八位数字"}
ticket:
  en: >-
    No desk reaches any server: the backbone is down, and the electricians need the whole day. The cashiers have begun their
    emergency programs, which do not let them charge. You are the information centre; its files are in .lab/hospital/desktop.
  zh: 所有窗口都连不上服务器：骨干网断了，抢修要一整天。收费员打开了桌面应急程序，却不能收费。你在信息中心，资料在 .lab/hospital/desktop。
trouble: cut-lan on everything
par: 8
hints:
  - en: "The PCs do not all have the same price list. `lab drill tell PC… prices` has a PC load the newest one."
    zh: "各台电脑的价表并不相同。`lab drill tell PC… prices` 可让一台电脑载入最新价表。"
  - en: "`python -m lab.sample.cashier code --approval-file .lab/hospital/desktop/secret
      --pc … --version …` makes the code; `lab drill tell PC… CODE` reads it out."
    zh: "`python -m lab.sample.cashier code --approval-file .lab/hospital/desktop/secret --pc … --version …` 算出批准码，`lab drill tell PC… 批准码` 念给收费员。"
solution:
  - run: for pc in $(lab drill check | grep -o 'PC[0-9]*'); do lab drill tell $pc prices; done
  - run: &approve |
      lab drill check | sed -nE 's/.*PC([0-9]+):.*price list ([0-9]+).*/\1 \2/p' | while read pc version; do
        code=$(python -m lab.sample.cashier code --approval-file .lab/hospital/desktop/secret --pc $pc --version $version)
        lab drill tell PC$pc $code
      done
wrong:
  - run: *approve  # whatever is on the screen
steps:
  - {clause: 3.3.1-A, done: solved}
on_oracle: [listener-unreachable]
lesson:
  cause:
    en: "The backbone was down, and not every cashier's PC had the newest price list."
    zh: "骨干网中断，而且有的收费电脑价表不是最新版。"
  signs:
    en: "No desk reaches a server, and the PCs show different versions of the price list."
    zh: "所有窗口都连不上服务器；各台电脑显示的价表版本不一致。"
  principle: offline
  clause: 3.3.1-A
  notice:
    en: "Cashiers: charge with the desktop system and keep these takings apart. Doctors: prescribe by hand. Pharmacy: send staff to price."
    zh: "收费处：用桌面应急系统收费，款项分开保管。医生：手写处方。药房：派人协助划价。"
  answer:
    en: >-
      For each PC: `lab drill tell PC… prices`; `python -m lab.sample.cashier code --approval-file .lab/hospital/desktop/secret --pc …
      --version …`; `lab drill tell PC… CODE`.
    zh: "逐台：`lab drill tell PC… prices`；`python -m lab.sample.cashier code --approval-file .lab/hospital/desktop/secret
      --pc … --version …`；`lab drill tell PC… 批准码`。"
