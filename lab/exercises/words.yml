# The wording of an exercise's pages, papers and commands, as in lab/dossier/words.yml.

# Patients
names.F: [Zhang Min|Wang Fang|Li Na|Liu Jing|Chen Yan|Zhao Li, 张敏|王芳|李娜|刘静|陈燕|赵丽]
names.M: [Zhang Wei|Wang Lei|Li Jun|Yang Yong|Huang Tao|Zhou Jie, 张伟|王磊|李军|杨勇|黄涛|周杰]
complaints: [fever|cough|headache|stomach ache|dizziness|back pain, 发热|咳嗽|头痛|腹痛|头晕|腰痛]

# Every page
page.title: ["Exercise: {}", "【演练】{}"]
state.gathering: ["Signing in; try out your page", 签到中，可先熟悉页面]
state.main: [Normal operation, 正常运行]
state.declared: ["Level 2: the emergency server is being opened", 二级响应：正在启用应急服务器]
state.emergency: ["Level 2: emergency server", 二级响应：使用应急服务器]
state.paper: ["Level 1: work on paper", 一级响应：手工作业]
state.returning: [The main system is being restored, 正在恢复主系统]
state.back: [The main system is back, 主系统已恢复]
no_card: [Please scan the code on your role card., 请扫描您岗位卡上的二维码。]
offline:
  - No connection to the exercise. Check the Wi-Fi; the page reconnects by itself unless the exercise is over.
  - 连不上演练服务器。请检查无线网络，页面会自动重连；若演练已结束，可关闭本页。
silent: [The system does not answer., 系统没有应答。]
send: [Send, 提交]
sign: ["Your name, for the sign-in sheet", 您的姓名（用于签到）]
sign.button: [Sign in, 签到]
feedback.title: [Your feedback, 演练反馈]
feedback.good: [One thing that went well, 一条做得好的]
feedback.bad: [One thing to improve, 一条需要改进的]
feedback.thanks: [Thank you. Your feedback is in the record., 谢谢，您的反馈已记录。]
reports: [Reports and decisions, 报告与决定]
reports.none: [None so far., 暂无。]
seat.absent: [not signed in, 未签到]
seat.present: [signed in, 已签到]
seat.untold: [notice not confirmed, 未确认通知]
seat.served: ["patients served: {}", "已接诊 {} 人"]

# A desk
frame: [Hospital information system, 医院信息系统]
line.of: ["Role card {}/{}", "岗位卡 {}/{}"]
line.say: ["If this page has no form for it, tell an observer what you would do.", 页面上无法操作的，请向观察员口述做法。]
line.next: [Next, 下一条]
patient: ["{}, {}, {}", "{}，{}，{}"]
patient.do: ["Fill in “{}” below:", "请在下方“{}”中填写："]
patient.form: ["Form {}: ", "补录 {}："]
patient.coming: [The patient is on the way to your desk., 患者正在前来。]
patient.stuck:
  - "The patient's papers cannot be found: the system does not answer. Report it with the red button, and ask the patient to wait."
  - 调不出患者的单据：系统没有应答。请按红色按钮报告，并请患者稍候。
patient.next: ["Patients served: {}. The next one is coming.", "已接诊 {} 人，下一位患者马上就到。"]
patient.no_more:
  - "Patients and forms done: {}. No more patients are waiting. Once you have entered any paper forms and given your feedback, you may close this page."
  - "已办理 {} 笔，没有患者在等候了。补录完手工单（如有）并提交反馈后，您的任务就完成了，可以关闭本页。"
patient.wait: [Ask the patients to wait until the main system is back., 请告知患者等待主系统恢复。]
dark: [No system is available at this desk now. You will get a notice., 本窗口目前没有可用的系统，请等候通知。]
report: [Report a fault, 向信息中心报告故障]
report.done: [Reported. Please wait for a notice., 已报告，请等候通知。]
notice: [Notice from the command group, 指挥组通知]
notice.emergency:
  - "Level 2. Your page now uses the emergency server. Serve the waiting patient again, with the new numbers."
  - 启动二级响应。您的页面已切换到应急服务器，请按新的单据号重新为当前患者办理。
notice.none:
  - "Level 2. The emergency server is for outpatients only; please wait for the main system."
  - 启动二级响应。应急服务器只供门诊使用，请等待主系统恢复。
notice.paper: ["Level 1. Stop using the system, and serve patients on paper.", 启动一级响应。停用系统，改为手工作业。]
notice.main:
  - The main system is back. Serve one more patient, enter any paper forms, and give your feedback at the foot of the page.
  - 主系统已恢复。请再接诊一位患者，补录手工单（如有），然后在页面底部填写反馈。
confirm: [Understood, 收到]
write: ["Fill in a paper form ({}), and type the number printed on it", "请填写一张纸质《{}》，再输入单据上印好的编号"]
write.button: [Written, 已填好]
write.without: [Done, 已处理]
no_form: [Explain the situation to the patient and keep order., 向患者做好解释，维持秩序。]
enter: [Number of the paper form to enter, 要补录的手工单编号]
enter.button: [Enter, 补录]

# The command group and the information department
declare: [Decision, 决策]
declare.who: [Decided by, 决策人]
declare.why: [Reason, 依据]
declare.2: [Declare level 2, 宣布二级响应]
declare.1: [Declare level 1, 宣布一级响应]
declare.3: [Declare the end, 宣布响应结束]
declare.done: [Declared., 已宣布。]
shells: [In a terminal of the lab's machine, 在演练主机的终端中操作]
assess.button: [Send to the command group, 报告指挥组]
assess.done: [Sent., 已报告。]
tell.title: ["Level 2 is declared: open the emergency server", 已宣布二级响应：请启用应急服务器]
tell: ["It is open: tell the desks", 已开放，通知各窗口]
tell.done: [The desks now use the emergency server., 各窗口已改用应急服务器。]

# Observers and the instructor
note: [Anything else that you saw, 其他观察意见]
note.done: [Noted., 已记录。]
step.gathering: [Start when every seat has signed in., 各岗位签到后即可开始。]
step.calm: [The desks are working normally., 各窗口正常办理业务。]
step.down: [A fault has struck. The room has not been told., 故障已注入，参演人员未获提示。]
step.declared: [The information department is opening the emergency server., 信息中心正在启用应急服务器。]
step.working: [The desks are working without the main system., 各窗口正按预案应急作业。]
step.returning: [The lab is repairing the main system and merging the data., 演练软件正在修复主系统并回并数据。]
step.back: [Close the exercise when forms and feedback are in., 补录和反馈完成后即可结束演练。]
due: ["The next fault strikes at {}.", "下一个故障将在 {} 注入。"]
begin: [Start the exercise, 开始演练]
hurry: [Strike now, 立即注入故障]
close: [Close the exercise, 结束演练]
close.sure: ["Close the exercise? Every page stops working.", 确定结束演练？所有页面都将关闭。]
close.done: ["Closed. `lab exercise close` shows the verdict.", 演练已结束。运行 lab exercise close 可查看结论。]
inject.title: [This just happened, 突发情况]
inject.answer: ["What do you say and do?", 您如何答复和处理？]
inject.to: [Your own inject goes to, 自拟突发情况，发给]
inject.own: [What happens, 情况描述]
inject.done: [Sent., 已发出。]
inject.angry:
  - Angry patient|A patient has queued for forty minutes, and shouts that he wants to see the director.|Apologise, say how
    long it will take, and call a supervisor.
  - 患者发火|一位患者排队四十分钟，大声吵闹，要求见院长。|道歉安抚，告知预计时间，请负责人到场。
inject.twice:
  - Paid twice|A patient shows two payments for one prescription on her phone, and wants the money back now.|Note her
    details and both payments, and refund after the accounts are compared.
  - 重复缴费|一位患者出示手机，同一张处方扣了两次款，要求立即退款。|登记患者信息和两笔流水，对账后退费。
inject.journalist:
  - Journalist|A journalist telephones, and asks whether the hospital was hacked and records were lost.|Refer to the
    spokesperson, and state only what is confirmed.
  - 记者来电|记者来电，询问医院是否遭到黑客攻击、病历是否丢失。|转由发言人统一答复，只说已核实的情况。

# Refusals
refused.role: [Your card does not allow this., 您的岗位不能执行此操作。]
refused.request: [The request is malformed or too long., 请求格式有误或内容过长。]
refused.empty: [Please fill in every field., 请填写完整。]
refused.flood: [This seat has sent too many entries., 本岗位提交的记录过多。]
refused.key: [This request was already sent in another form. Reload the page., 该请求此前已以其他内容或向另一系统提交，请刷新页面。]
refused.no_fault: [No fault is scheduled now., 当前没有待注入的故障。]
refused.over: [The end has already been declared., 已宣布应急响应结束。]
refused.declared: [This level has already been declared., 该级别已经宣布过。]
refused.level_2:
  - Level 2 is for a main system that cannot be repaired soon. Ask the information department.
  - 二级响应适用于主系统短时间内无法修复的情况，请向信息中心核实。
refused.level_1:
  - Level 1 is for when the emergency server cannot serve the desks either. Ask the information department.
  - 一级响应适用于应急服务器也无法使用的情况，请向信息中心核实。
refused.not_mended: [The incident is not over yet., 故障处置尚未完成，还不能宣布结束。]
refused.not_declared:
  - The desks move to the emergency server once, after the command group has declared level 2.
  - 须由指挥组宣布二级响应后才能通知窗口切换，且只需通知一次。
refused.not_back: [Forms are entered when the main system is back., 主系统恢复后才能补录。]
refused.form_unknown: ["Your department's forms are numbered {} to {}.", "本科室手工单的编号为 {} 至 {}。"]
refused.form_used: ["Form {} was used for another patient. Check the number.", "手工单 {} 已用于另一位患者，请核对编号。"]
refused.form_blank: ["Form {} was not used. Check the number.", "手工单 {} 没有使用过，请核对编号。"]
refused.drill:
  - This is an exercise. The command group declares its end, and `lab exercise close` closes it
  - 当前是全院演练：由指挥组宣布响应结束，用 `lab exercise close` 结束演练

# The papers
file.head:
  - "See docs/exercise.md. After a change, run `lab exercise print`."
  - 说明见 docs/exercise.zh.md。修改后请运行 `lab exercise print`。
file.cards: [role-cards, 岗位卡]
file.sheets: [observers-sheets, 观察记录表]
file.forms: [forms, 手工单]
scenario.3: [A server fails and is repaired (level 3)., 服务器故障，现场修复（三级响应）。]
scenario.2:
  - The main system is lost, and outpatients move to the emergency server (level 2).
  - 主系统瘫痪，门诊改用应急服务器（二级响应）。
scenario.1:
  - The main system is lost, and outpatients move to the emergency server (level 2). Then the network fails, and all
    departments work on paper (level 1).
  - 主系统瘫痪，门诊改用应急服务器（二级响应）；随后主干网络中断，各科室转入手工作业（一级响应）。
exercise.course:
  - Sign in; normal work; unannounced fault; report, assess, declare and switch; emergency work; recovery; entry of
    forms; results and feedback.
  - 扫码签到，正常接诊，不预告注入故障，报告、研判、宣布、切换，应急作业，恢复主系统，补录，讲评与反馈。
exercise.prepare:
  - "A phone or PC for each seat on the network of {}; a projector; printed role cards and paper forms; pens."
  - 每个岗位一部能访问 {} 的手机或电脑；投影；打印好的岗位卡和手工单；签字笔。
budgets: [Limits in minutes, 时限（分钟）]
budgets.columns: [First patient served|Notice|Decide|Declare|Switch|Tell, 恢复接诊|发现|决策|宣告|切换|通告]
script.secret: [For the instructor and the observers only., 本脚本仅供导调员和观察员使用，请勿发给参演人员。]
part.calm: [Normal work and the fault, 正常接诊与故障发生]
part.2: [Level 2, 二级响应]
part.1: [Level 1, 一级响应]
part.back: [Recovery, 恢复]
cue.calm:
  - "Start the exercise. The fault strikes {} to {} minutes later, or when you press the button. The situation: {}"
  - 宣布演练开始。故障在 {} 至 {} 分钟后自动注入，也可随时手动注入。故障情景：{}
cue.2: [Give the injects while the desks work., 各窗口应急作业期间，适时下达突发情况。]
cue.1:
  - "The backbone network fails {} to {} minutes after the switch, or when you press the button."
  - 主干网络在切换后 {} 至 {} 分钟自动中断，也可随时手动注入。
cue.back:
  - The lab repairs the main system and merges the data. Discuss the results on the big screen, then close the exercise.
  - 演练软件修复主系统并回并数据。对照大屏讲评后结束演练。
exercise.script: [Who|Clause|Action|Time, 角色|预案条款|动作|实际时刻]
exercise.injects: [To|Inject|Expected, 对象|突发情况|预期处置]
role.desk: [desk, 窗口岗位]
role.command: [commander, 总指挥]
role.centre: [technical response, 技术处置]
role.observer: [evaluation, 评估]
role.instructor: [direction, 导调]
card.title: ["Role card: {}", "岗位卡：{}"]
card.fields: [Sign in|Address|Browser warning|Your part, 签到|网址|浏览器提示|您的任务]
card.scan:
  - Join the room's network and scan the code with your phone's camera or browser, or type the address. If you close the
    page, scan again. Do not pass this card on.
  - 连接会场网络，用手机相机或浏览器扫描二维码，也可输入下方网址。页面关闭后重新扫码即可。本卡请勿转交他人。
card.warning:
  - "If the browser warns that the connection is not private, choose Advanced and go on. The certificate's SHA-256 is {}."
  - "若浏览器提示“连接不是私密连接”，请点“高级”后继续访问。证书的 SHA-256 指纹：{}。"
card.desk:
  - The blue box shows your patient, and what to type into the hospital's page below it. Use the red button to report a
    fault, and confirm each notice. If a line below needs something that is not in the room, such as a stamp or the
    cashier's PC, tell the observer what you would do. Never enter a real patient's data.
  - 页面蓝色框内是当前患者和要填写的内容，请在其下方的医院系统中办理。发现故障按红色按钮报告，收到通知请点“收到”。下列职责中现场不具备条件的（如印章、收费单机），请向观察员口述做法。切勿输入真实患者的信息。
card.command:
  - "Level 2: outpatients use the emergency server. Level 1: all departments work on paper. Decide on the reports."
  - 二级响应：门诊改用应急服务器。一级响应：各科室手工作业。请根据报告作出决定。
card.centre:
  - Your page shows the desks' reports. Work in a terminal of the lab's machine, with lab status and lab shell SERVER.
  - 页面显示各窗口的报告。请在演练主机的终端中用 lab status 和 lab shell 排查处置。
card.observer:
  - Tick each line that you can judge, on your phone. Only ticks on the phone reach the record.
  - 请在手机上逐项勾选，未观察到的留空。只有手机上的勾选会进入演练记录。
card.instructor:
  - Start the exercise, give the injects, and close it. Your page shows when the faults strike; keep it to yourself.
  - 开始演练、下达突发情况、结束演练。您的页面会显示故障注入时间，请勿让参演人员看到。
card.screen: [Open this on the projector's PC., 请在连接投影的电脑上打开。]
card.form: ["For each patient, fill in a paper form ({}), and type its number.", "每位患者填写一张《{}》，并在页面上输入其编号。"]
sheet.columns: [Clause|Expected|Yes / no|Remark, 预案条款|应做到|是 / 否|备注]

# The commands
progress.papers: [writing the papers, 正在生成演练材料]
progress.gathering: [the desks are open, 各窗口已开放]
progress.returning: [restoring the main system, 正在恢复主系统]
trial.said: [simulated in a trial, 试演时由软件模拟]
trial.served: [every desk to serve a patient, 各窗口接诊患者]
trial.reported: [a desk to report the fault, 窗口报告故障]
trial.back: [the desks to work with the main system again, 各窗口恢复使用主系统]
trial.entered: [every form to be entered, 手工单全部补录]
ask.hospital: [Hospital, 医院名称]
ask.date: [Date, 演练日期]
ask.place: [Place, 演练地点]
ask.level: ["Worst level (3 repair, 2 emergency server, 1 paper)", 演练到几级（3 现场修复，2 应急服务器，1 手工作业）]
ask.departments: ["Departments (numbers or names, by commas)", 参演科室（序号或名称，用逗号分隔）]
ask.desks: [Desks in each department, 每个科室的岗位数]
ask.commander: [Who commands, 总指挥]
ask.centre: [Who leads the information department, 信息中心负责人]
ask.observers: [Number of observers, 观察员人数]
ask.address: [This machine's IPv4 address in the room's network, 本机在会场网络中的 IPv4 地址]
default.place: [Conference room, 会议室]
default.commander: [Vice president, 分管副院长]
default.centre: [Head of IT, 信息中心主任]
papers.written:
  - "papers: {0}\nThe Word files can be edited; {1} has them all. The cards' codes open the seats, so keep them private."
  - "演练材料：{0}\nWord 文件可自行修改；{1} 为合订本。凭岗位卡上的二维码即可进入岗位，请妥善保管。"
papers.moved: ["The earlier papers are now in {}.", "原有材料已移至 {}。"]
papers.next:
  - "Next: `lab exercise try {0}`, and on the day `lab exercise open {0}`."
  - 下一步：`lab exercise try {0}`；演练当天运行 `lab exercise open {0}`。
loopback:
  - "Only this machine can reach {}. For phones, set `address` in {} and run `lab exercise print`."
  - 只有本机能访问 {}。如需手机接入，请修改 {} 中的 `address` 并运行 `lab exercise print`。
opened:
  - "The exercise is open at {}, for {} cards.\nCertificate (SHA-256): {}\nScan the instructor's card to start. `lab exercise
    close` ends it."
  - "演练已在 {} 开放，共 {} 张岗位卡。\n证书指纹（SHA-256）：{}\n请扫描导调员岗位卡开始演练；运行 `lab exercise close` 结束。"
status.none: ["No exercise is open. `lab exercise new` prepares one.", "当前没有演练。可用 `lab exercise new` 筹备。"]
status.open: ["The exercise in {} is open.", "{} 中的演练正在进行。"]
status.busy: [The exercise is being prepared or closed., 演练正在准备或收尾。]
status.closed: ["The last exercise is over. `lab exercise close` shows its result.", "上次演练已结束，`lab exercise close` 可查看结果。"]
closed: ["`lab evidence {}` writes the papers to sign.", "运行 `lab evidence {}` 生成供签字的档案。"]
tried.pass: [The trial broke no limit. Its people were simulated and quick., 试演未超出任何时限。试演人员为模拟，动作快于真人。]
tried.unknown: [The trial could not be judged; the reason is named above., 试演无法判定，原因见上。]
tried.fail: ["The trial broke the limits named above, although its simulated people are quick.", 试演未达到上列要求；模拟人员的动作已快于真人。]
