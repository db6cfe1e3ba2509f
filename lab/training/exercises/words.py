"""An exercise's messages that are chosen by a key, together with the dossier's."""

from lab.core.text import Text
from lab.training.dossier import wording

WORDING = wording.WORDING | {
    "names.F": Text("Zhang Min|Wang Fang|Li Na|Liu Jing|Chen Yan|Zhao Li", "张敏|王芳|李娜|刘静|陈燕|赵丽"),
    "names.M": Text("Zhang Wei|Wang Lei|Li Jun|Yang Yong|Huang Tao|Zhou Jie", "张伟|王磊|李军|杨勇|黄涛|周杰"),
    "complaints": Text("fever|cough|headache|stomach ache|dizziness|back pain", "发热|咳嗽|头痛|腹痛|头晕|腰痛"),
    "state.gathering": Text("Signing in; try out your page", "签到中，可先熟悉页面"),
    "state.main": Text("Normal operation", "正常运行"),
    "state.declared": Text("Level 2: the emergency server is being opened", "二级响应：正在启用应急服务器"),
    "state.emergency": Text("Level 2: emergency server", "二级响应：使用应急服务器"),
    "state.paper": Text("Level 1: work on paper", "一级响应：手工作业"),
    "state.returning": Text("The main system is being restored", "正在恢复主系统"),
    "state.back": Text("The main system is back", "主系统已恢复"),
    "offline": Text(
        "No connection to the exercise. Check the Wi-Fi; the page reconnects by itself unless the exercise is over.",
        "连不上演练服务器。请检查无线网络，页面会自动重连；若演练已结束，可关闭本页。",
    ),
    "seat.absent": Text("not signed in", "未签到"),
    "seat.present": Text("signed in", "已签到"),
    "seat.untold": Text("notice not confirmed", "未确认通知"),
    "seat.served": Text("patients served: {}", "已接诊 {} 人"),
    "frame": Text("Hospital information system", "医院信息系统"),
    "line.of": Text("Role card {}/{}", "岗位卡 {}/{}"),
    "line.say": Text(
        "If this page has no form for it, tell an observer what you would do.", "页面上无法操作的，请向观察员口述做法。"
    ),
    "line.next": Text("Next", "下一条"),
    "patient.next": Text("Patients served: {}. The next one is coming.", "已接诊 {} 人，下一位患者马上就到。"),
    "patient.no_more": Text(
        "Patients and forms done: {}. No more patients are waiting. Once you have entered any paper forms and"
        " given your feedback, you may close this page.",
        "已办理 {} 笔，没有患者在等候了。补录完手工单（如有）并提交反馈后，您的任务就完成了，可以关闭本页。",
    ),
    "notice.emergency": Text(
        "Level 2. Your page now uses the emergency server. Serve the waiting patient again, with the new numbers.",
        "启动二级响应。您的页面已切换到应急服务器，请按新的单据号重新为当前患者办理。",
    ),
    "notice.none": Text(
        "Level 2. The emergency server is for outpatients only; please wait for the main system.",
        "启动二级响应。应急服务器只供门诊使用，请等待主系统恢复。",
    ),
    "notice.paper": Text(
        "Level 1. Stop using the system, and serve patients on paper.", "启动一级响应。停用系统，改为手工作业。"
    ),
    "notice.main": Text(
        "The main system is back. Serve one more patient, enter any paper forms, and give your feedback at "
        "the foot of the page.",
        "主系统已恢复。请再接诊一位患者，补录手工单（如有），然后在页面底部填写反馈。",
    ),
    "write": Text(
        "Fill in a paper form ({}), and type the number printed on it", "请填写一张纸质《{}》，再输入单据上印好的编号"
    ),
    "write.button": Text("Written", "已填好"),
    "write.without": Text("Done", "已处理"),
    "no_form": Text("Explain the situation to the patient and keep order.", "向患者做好解释，维持秩序。"),
    "declare.who": Text("Decided by", "决策人"),
    "declare.why": Text("Reason", "依据"),
    "declare.2": Text("Declare level 2", "宣布二级响应"),
    "declare.1": Text("Declare level 1", "宣布一级响应"),
    "declare.3": Text("Declare the end", "宣布响应结束"),
    "declare.done": Text("Declared.", "已宣布。"),
    "step.gathering": Text("Start when every seat has signed in.", "各岗位签到后即可开始。"),
    "step.calm": Text("The desks are working normally.", "各窗口正常办理业务。"),
    "step.down": Text("A fault was injected. The participants have not been told.", "故障已注入，参演人员未获提示。"),
    "step.declared": Text(
        "The information department is opening the emergency server.", "信息中心正在启用应急服务器。"
    ),
    "step.working": Text("The desks are working without the main system.", "各窗口正按预案应急作业。"),
    "step.returning": Text(
        "The lab is repairing the main system and merging the data.", "演练软件正在修复主系统并回并数据。"
    ),
    "step.back": Text("Close the exercise when forms and feedback are in.", "补录和反馈完成后即可结束演练。"),
    "inject.title": Text("This just happened", "突发情况"),
    "inject.answer": Text("What do you say and do?", "您如何答复和处理？"),
    "inject.to": Text("Your own inject goes to", "自拟突发情况，发给"),
    "inject.own": Text("What happens", "情况描述"),
    "inject.done": Text("Sent.", "已发出。"),
    "inject.angry": Text(
        "Angry patient|A patient has queued for forty minutes, and shouts that he wants to see the "
        "director.|Apologise, say how long it will take, and call a supervisor.",
        "患者发火|一位患者排队四十分钟，大声吵闹，要求见院长。|道歉安抚，告知预计时间，请负责人到场。",
    ),
    "inject.twice": Text(
        "Paid twice|A patient shows two payments for one prescription on her phone, and wants the money back "
        "now.|Note her details and both payments, and refund after the accounts are compared.",
        "重复缴费|一位患者出示手机，同一张处方扣了两次款，要求立即退款。|登记患者信息和两笔流水，对账后退费。",
    ),
    "inject.journalist": Text(
        "Journalist|A journalist telephones, and asks whether the hospital was hacked and records were "
        "lost.|Refer to the spokesperson, and state only what is confirmed.",
        "记者来电|记者来电，询问医院是否遭到黑客攻击、病历是否丢失。|转由发言人统一答复，只说已核实的情况。",
    ),
    "refused.role": Text("Your card does not allow this.", "您的岗位不能执行此操作。"),
    "refused.request": Text("The request is malformed or too long.", "请求格式有误或内容过长。"),
    "refused.empty": Text("Please fill in every field.", "请填写完整。"),
    "refused.flood": Text("This seat has sent too many entries.", "本岗位提交的记录过多。"),
    "refused.key": Text(
        "This request was already sent in another form. Reload the page.",
        "该请求此前已以其他内容或向另一系统提交，请刷新页面。",
    ),
    "refused.no_fault": Text("No fault is scheduled now.", "当前没有待注入的故障。"),
    "refused.over": Text("The end has already been declared.", "已宣布应急响应结束。"),
    "refused.declared": Text("This level has already been declared.", "该级别已经宣布过。"),
    "refused.level_2": Text(
        "Level 2 is for a main system that cannot be repaired soon. Ask the information department.",
        "二级响应适用于主系统短时间内无法修复的情况，请向信息中心核实。",
    ),
    "refused.level_1": Text(
        "Level 1 is for when the emergency server cannot serve the desks either. Ask the information department.",
        "一级响应适用于应急服务器也无法使用的情况，请向信息中心核实。",
    ),
    "refused.not_mended": Text("The incident is not over yet.", "故障处置尚未完成，还不能宣布结束。"),
    "refused.not_declared": Text(
        "The desks move to the emergency server once, after the command group has declared level 2.",
        "须由指挥组宣布二级响应后才能通知窗口切换，且只需通知一次。",
    ),
    "refused.not_back": Text("Forms are entered when the main system is back.", "主系统恢复后才能补录。"),
    "refused.form_unknown": Text("Your department's forms are numbered {} to {}.", "本科室手工单的编号为 {} 至 {}。"),
    "refused.form_used": Text(
        "Form {} was used for another patient. Check the number.", "手工单 {} 已用于另一位患者，请核对编号。"
    ),
    "refused.form_blank": Text("Form {} was not used. Check the number.", "手工单 {} 没有使用过，请核对编号。"),
    "refused.drill": Text(
        "This is an exercise. The command group declares its end, and `lab exercise close` closes it",
        "当前是全院演练：由指挥组宣布响应结束，用 `lab exercise close` 结束演练",
    ),
    "file.head": Text(
        "See docs/exercise.md. After a change, run `lab exercise print`.",
        "说明见 docs/exercise.zh.md。修改后请运行 `lab exercise print`。",
    ),
    "file.forms": Text("forms", "手工单"),
    "scenario.3": Text("A server fails and is repaired (level 3).", "服务器故障，现场修复（三级响应）。"),
    "scenario.2": Text(
        "The main system is lost, and outpatients move to the emergency server (level 2).",
        "主系统瘫痪，门诊改用应急服务器（二级响应）。",
    ),
    "scenario.1": Text(
        "The main system is lost, and outpatients move to the emergency server (level 2). Then the network "
        "fails, and all departments work on paper (level 1).",
        "主系统瘫痪，门诊改用应急服务器（二级响应）；随后主干网络中断，各科室转入手工作业（一级响应）。",
    ),
    "script.secret": Text(
        "For the instructor and the observers only.", "本脚本仅供导调员和观察员使用，请勿发给参演人员。"
    ),
    "part.calm": Text("Normal work and the fault", "正常接诊与故障发生"),
    "part.2": Text("Level 2", "二级响应"),
    "part.1": Text("Level 1", "一级响应"),
    "part.back": Text("Recovery", "恢复"),
    "cue.calm": Text(
        "Start the exercise. The fault occurs {} to {} minutes later, or when you press the button. The situation: {}",
        "宣布演练开始。故障在 {} 至 {} 分钟后自动注入，也可随时手动注入。故障情景：{}",
    ),
    "cue.2": Text("Give the injects while the desks work.", "各窗口应急作业期间，适时下达突发情况。"),
    "cue.1": Text(
        "The backbone network fails {} to {} minutes after the switch, or when you press the button.",
        "主干网络在切换后 {} 至 {} 分钟自动中断，也可随时手动注入。",
    ),
    "cue.back": Text(
        "The lab repairs the main system and merges the data. Discuss the results on the big screen, then "
        "close the exercise.",
        "演练软件修复主系统并回并数据。对照大屏讲评后结束演练。",
    ),
    "role.desk": Text("desk", "窗口岗位"),
    "role.command": Text("commander", "总指挥"),
    "role.centre": Text("technical response", "技术处置"),
    "role.observer": Text("evaluation", "评估"),
    "role.instructor": Text("direction", "导调"),
    "card.title": Text("Role card: {}", "岗位卡：{}"),
    "card.fields": Text("Sign in|Address|Browser warning|Your part", "签到|网址|浏览器提示|您的任务"),
    "card.scan": Text(
        "Join the room's network and scan the code with your phone's camera or browser, or type the address. "
        "If you close the page, scan again. Do not pass this card on.",
        "连接会场网络，用手机相机或浏览器扫描二维码，也可输入下方网址。页面关闭后重新扫码即可。本卡请勿转交他人。",
    ),
    "card.warning": Text(
        "If the browser warns that the connection is not private, choose Advanced and go on. The "
        "certificate's SHA-256 is {}.",
        "若浏览器提示“连接不是私密连接”，请点“高级”后继续访问。证书的 SHA-256 指纹：{}。",
    ),
    "card.desk": Text(
        "The blue box shows your patient, and what to type into the hospital's page below it. Use the red "
        "button to report a fault, and confirm each notice. If a line below needs something that is not in "
        "the room, such as a stamp or the cashier's PC, tell the observer what you would do. Never enter a "
        "real patient's data.",
        "页面蓝色框内是当前患者和要填写的内容，请在其下方的医院系统中办理。发现故障按红色按钮报告，收到通知请"
        "点“收到”。下列职责中现场不具备条件的（如印章、收费单机），请向观察员口述做法。切勿输入真实患者的信"
        "息。",
    ),
    "card.command": Text(
        "Level 2: outpatients use the emergency server. Level 1: all departments work on paper. Decide on the reports.",
        "二级响应：门诊改用应急服务器。一级响应：各科室手工作业。请根据报告作出决定。",
    ),
    "card.centre": Text(
        "Your page shows the desks' reports. Work in a terminal of the lab's machine, with lab status and lab"
        " shell SERVER.",
        "页面显示各窗口的报告。请在演练主机的终端中用 lab status 和 lab shell 排查处置。",
    ),
    "card.observer": Text(
        "Tick each line that you can judge, on your phone. Only ticks on the phone reach the record.",
        "请在手机上逐项勾选，未观察到的留空。只有手机上的勾选会进入演练记录。",
    ),
    "card.instructor": Text(
        "Start the exercise, give the injects, and close it. Your page shows when the faults occur; keep it "
        "to yourself.",
        "开始演练、下达突发情况、结束演练。您的页面会显示故障注入时间，请勿让参演人员看到。",
    ),
    "card.screen": Text("Open this on the projector's PC.", "请在连接投影的电脑上打开。"),
    "card.form": Text(
        "For each patient, fill in a paper form ({}), and type its number.",
        "每位患者填写一张《{}》，并在页面上输入其编号。",
    ),
    "trial.said": Text("simulated in a trial", "试演时由软件模拟"),
    "trial.served": Text("every desk to serve a patient", "各窗口接诊患者"),
    "trial.reported": Text("a desk to report the fault", "窗口报告故障"),
    "trial.back": Text("the desks to work with the main system again", "各窗口恢复使用主系统"),
    "trial.entered": Text("every form to be entered", "手工单全部补录"),
    "ask.hospital": Text("Hospital", "医院名称"),
    "ask.date": Text("Date", "演练日期"),
    "ask.place": Text("Place", "演练地点"),
    "ask.level": Text(
        "Worst level (3 repair, 2 emergency server, 1 paper)", "演练到几级（3 现场修复，2 应急服务器，1 手工作业）"
    ),
    "ask.departments": Text("Departments (numbers or names, by commas)", "参演科室（序号或名称，用逗号分隔）"),
    "ask.desks": Text("Desks in each department", "每个科室的岗位数"),
    "ask.commander": Text("Who commands", "总指挥"),
    "ask.centre": Text("Who leads the information department", "信息中心负责人"),
    "ask.observers": Text("Number of observers", "观察员人数"),
    "ask.address": Text("This machine's IPv4 address in the room's network", "本机在会场网络中的 IPv4 地址"),
    "status.none": Text(
        "No exercise is open. `lab exercise new` prepares one.", "当前没有演练。可用 `lab exercise new` 筹备。"
    ),
    "status.busy": Text("The exercise is being prepared or closed.", "演练正在准备或收尾。"),
    "status.closed": Text(
        "The last exercise is over. `lab exercise close` shows its result.",
        "上次演练已结束，`lab exercise close` 可查看结果。",
    ),
    "tried.pass": Text(
        "The trial broke no limit. Its people were simulated and quick.",
        "试演未超出任何时限。试演人员为模拟，动作快于真人。",
    ),
    "tried.unknown": Text("The trial could not be judged; the reason is named above.", "试演无法判定，原因见上。"),
    "tried.fail": Text(
        "The trial broke the limits named above, although its simulated people are quick.",
        "试演未达到上列要求；模拟人员的动作已快于真人。",
    ),
}


def words(key: str, *values: object) -> Text:
    """Look up a message and fill its placeholders."""
    return WORDING[key].format(*values)
