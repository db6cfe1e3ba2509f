"""The dossier's messages that are chosen by a key. `|` separates the cells of a row."""

from lab.core.text import Text

WORDING = {
    "form.00": Text("Cover", "演练档案封面"),
    "form.01": Text("Annual exercise plan", "应急演练计划"),
    "form.02": Text("Exercise programme", "应急演练工作方案"),
    "form.03": Text("Support plan", "应急演练保障方案"),
    "form.04": Text("Evaluation scheme", "应急演练评估方案"),
    "form.05": Text("Exercise script", "应急演练脚本"),
    "form.06": Text("Sign-in sheet", "应急演练签到表"),
    "form.07": Text("Incident reports", "事件报告单"),
    "form.08": Text("Exercise record", "应急演练记录单"),
    "form.09": Text("Evaluation", "应急演练评估单"),
    "form.10": Text("Summary report", "应急演练总结报告"),
    "form.11": Text("Corrective actions", "问题整改台账"),
    "form.12": Text("Plan revisions", "应急预案修订记录"),
    "source": Text(
        "Adapted from GB/T 38645-2020, table {}. An exercise on a replica; this is not a certification.",
        "参照 GB/T 38645-2020 表 {} 编制，栏目有增减。演练在副本（仿真环境）中进行，本表不构成认证。",
    ),
    "zone.UTC+08:00": Text("UTC+08:00", "北京时间"),
    "zone.UTC": Text("UTC", "协调世界时"),
    "outcome.pass": Text("passed", "通过"),
    "outcome.fail": Text("failed", "未通过"),
    "outcome.not checked": Text("not checked", "未检查"),
    "outcome.unknown": Text("unknown", "无法判定"),
    "title.whole": Text(
        "Comprehensive emergency exercise of the hospital information system", "医院信息系统综合应急演练"
    ),
    "replica": Text(
        "On a replica of the hospital information system, not in production",
        "医院信息系统的副本（仿真环境），非生产系统",
    ),
    "by.trainee": Text(
        "{} handled the drill by hand; the departments were simulated.", "培训演练由{}实际操作处置，各科室由软件模拟。"
    ),
    "purpose": Text(
        "To test whether the emergency plan restores service in time and keeps every confirmed operation.",
        "检验按应急预案处置能否在时限内恢复业务，且不丢失已确认的业务数据。",
    ),
    "kind.whole": Text("Practical, internal, comprehensive exercise", "实操演练、组织内部、综合演练"),
    "kind.single": Text("Practical, internal, single-subject exercise", "实操演练、组织内部、专项演练"),
    "overview.fields": Text(
        "Time|Place|Purpose|Scenario|Type|Department in charge|Participating units",
        "演练时间|演练地点|演练目的|场景设置|演练形式|管理部门|参演机构",
    ),
    "engine.standin": Text("the lab's stand-in (not Oracle)", "替身数据库（非 Oracle 原厂产品）"),
    "engine.oracle-xe": Text("Oracle Database XE 21c", "Oracle XE 21c 数据库"),
    "engine.oracle-free": Text("Oracle Database Free 23", "Oracle Free 23 数据库"),
    "host.dbserver-a": Text("database server A", "数据库服务器 A"),
    "host.dbserver-b": Text("database server B", "数据库服务器 B"),
    "host.appserver-1": Text("outpatient application server", "门诊应用服务器"),
    "host.appserver-2": Text("inpatient application server", "住院应用服务器"),
    "host.appserver-3": Text("spare application server", "备用应用服务器"),
    "host.emergency-server": Text("emergency server", "门诊应急服务器"),
    "host.array-controller-1": Text("array controller 1", "阵列控制器 1"),
    "host.array-controller-2": Text("array controller 2", "阵列控制器 2"),
    "host.array-disk-1": Text("array disk 1", "阵列磁盘 1"),
    "host.array-disk-2": Text("array disk 2", "阵列磁盘 2"),
    "host.database": Text("database", "数据库"),
    "part.3.1-one-node": Text("one node", "（单节点）"),
    "part.3.1-both-nodes": Text("both nodes", "（双节点）"),
    "kind.trigger": Text("trigger", "触发条件"),
    "kind.automatic": Text("automatic", "自动处置"),
    "kind.duty": Text("duty", "职责"),
    "kind.limit": Text("condition", "限定条件"),
    "checker.completed": Text("Did the run reach its end?", "演练是否完整结束？"),
    "checker.assertions": Text("Were the servers as the script expects?", "服务器状态是否符合脚本预期？"),
    "power.On": Text("switch on", "开机"),
    "power.Off": Text("switch off", "关机"),
    "phase.detect": Text("notice", "发现"),
    "phase.decide": Text("decide", "决策"),
    "phase.declare": Text("declare", "宣告"),
    "phase.switch": Text("switch", "切换"),
    "phase.verify": Text("verify", "验证"),
    "phase.announce": Text("announce", "通告"),
    "phase.return": Text("return", "回切"),
    "group.management": Text("Management|Approves the programme", "管理部门|审批演练方案"),
    "group.command": Text("Command|Starts, directs and ends the exercise", "指挥组|宣布演练开始和结束，统一指挥"),
    "group.planning": Text("Planning|Prepares scenarios and script", "策划组|制定演练场景和脚本"),
    "group.supervision": Text("Supervision|Sees that the programme is followed", "督导组|督促、指导演练按方案进行"),
    "group.advisers": Text("Advisers|Give expert advice", "顾问组|提供专业咨询"),
    "group.execution": Text("Execution|Handles the incident by the plan", "实施组|按预案处置事件"),
    "group.support": Text("Support|Provides rooms, equipment and telephones", "保障组|保障场地、设备和通信"),
    "group.evaluation": Text("Evaluation|Records and evaluates", "评估组|记录并评估演练"),
    "group.technical": Text("Technical support|Runs and restores the replica", "技术支持组|搭建和恢复演练环境"),
    "group.observers": Text("Observers|Watch and witness", "观察组|观摩并见证演练"),
    "programme.fields": Text(
        "Guiding policy|Principles|Scenarios|Sequence|Other preparations|Rules|When to abort|Way back",
        "指导思想|工作原则|演练场景|演练流程|其他准备事项|工作要求|终止条件|回退方案",
    ),
    "programme.rules": Text(
        'Work on the replica only. Keep the plan\'s order of steps. Begin every message with "Exercise".',
        "只在副本上操作；按预案规定的顺序执行；所有通报均须注明“演练”。",
    ),
    "programme.abort": Text(
        "A real incident occurs, the replica is unhealthy before the fault, or a step cannot be completed.",
        "发生真实事件；注入故障前演练环境不正常；某一步骤无法完成。",
    ),
    "programme.back": Text(
        "However a run ends, the lab removes its faults from the replica.",
        "无论演练以何种方式结束，演练软件都会清除已注入的故障。",
    ),
    "script.note": Text(
        "Moments are as recorded, counted from the first fault. Commands are the runbook's examples for doing"
        " a step by hand; the servers that were really affected are in the record.",
        "“时刻”为实际记录值，自首个故障起算。“动作”栏是操作手册中的手工操作示例，实际涉及的服务器以记录单为准。",
    ),
    "script.columns": Text(
        "Clause|Moment|Who|Instruction or message|Action or command|Expected",
        "预案条款|时刻|角色|指令/报告/应答|动作|预期结果",
    ),
    "script.inject": Text("Inject the fault|The fault shows", "注入故障|出现故障"),
    "script.solve": Text("Find the cause and follow the plan", "查明原因，按预案处置"),
    "script.passes": Text("At least {} points", "不低于 {} 分"),
    "script.unaided": Text("Happens unaided", "自动完成"),
    "script.restorable": Text("The backup can be restored", "备份可恢复"),
    "script.in_turn": Text("Done in order", "按顺序完成"),
    "script.compare": Text("Compare the ledger with the database", "将业务台账与数据库核对"),
    "script.back": Text("Outage within {}; no loss", "中断不超过 {}，无丢失"),
    "sign_in.head": Text(
        "Exercise|Time|Place|Key fingerprint|Digest of the records",
        "演练名称|演练时间|演练地点|封存密钥指纹|记录摘要值",
    ),
    "record.ready": Text("The replica was checked and healthy.", "演练环境检查正常。"),
    "record.unready": Text("The replica was not found healthy.", "未能确认演练环境正常。"),
    "record.ended": Text("The run reached its end.", "演练正常结束。"),
    "record.broken_off": Text("The run ended before the incident was fully handled.", "处置未完成，演练终止。"),
    "record.well": Text("The replica was healthy again.", "经检查，演练环境已恢复正常。"),
    "record.unwell": Text("The replica was not found healthy again.", "未能确认演练环境已恢复。"),
    "step.ok": Text("step {} ({}, {})", "执行 {}（{}，{}）"),
    "step.failed": Text("FAILED: step {} ({}, {})", "未能完成 {}（{}，{}）"),
    "night.ok": Text("a nightly copy ran and succeeded", "执行夜间数据同步，成功"),
    "night.failed": Text("a nightly copy ran and failed", "执行夜间数据同步，失败"),
    "mark.detected": Text("the cluster detected the failure", "集群发现故障"),
    "mark.fenced": Text("fenced: {}", "已隔离{}"),
    "mark.takeover": Text("{} took over", "业务切换至{}"),
    "mark.address_change": Text("the desks of the {} were told to use the {}", "通知{}的窗口连接{}"),
    "decided.desktop": Text("decision to use the desktop emergency system", "决定启用桌面应急系统"),
    "decided.emergency": Text("decision to use the emergency server", "决定启用门诊应急服务器"),
    "mark.restore": Text("restoring the main database from its backup", "开始从备份恢复主数据库"),
    "mark.heal": Text("fault removed ({})", "故障已排除（{}）"),
    "item.1": Text(
        "Feasibility of the programme|It works and follows the plan", "演练方案可行性|方案可执行，且与预案相符"
    ),
    "item.2": Text("Monitoring and alerting|Alerts are prompt and correct", "监控告警能力|告警及时、准确"),
    "item.3": Text("Fault location|Cause and remedy are found", "故障定位能力|找准故障点，按预案提出办法"),
    "item.4": Text(
        "Command and coordination|Leadership and orders are clear", "现场指挥协调能力|指挥关系明确，指令正确"
    ),
    "item.5": Text("Participants' response|They act and report promptly", "参演人员处置能力|职责清楚，处置和反馈及时"),
    "item.6": Text(
        "Cooperation with other parties|Contacts are known and respond", "关联方应急联动能力|联系人明确，响应配合及时"
    ),
    "item.7": Text("Support|People, equipment and a way back are ready", "演练保障能力|人员物资到位，备有回退方案"),
    "item.8": Text(
        "Achievement of objectives|Targets are met, weaknesses found", "演练目标的实现情况|达到预期，找出待改进事项"
    ),
    "item.9": Text("Cost and benefit|It stays within the budget", "演练的成本效益分析|费用不超预算"),
    "missed": Text("Step left out: {}", "遗漏步骤：{}"),
    "early": Text("Step out of order: {}", "步骤顺序有误：{}"),
    "actions.note": Text(
        "A finding is closed by a later sealed run of the same scenario that passes under limits that are no wider.",
        "同一场景在不放宽限值的条件下再次演练通过并封存，方视为整改完成。",
    ),
    "actions.none": Text("The automatic checks found no problem.", "自动检查未发现问题。"),
    "revision.note": Text(
        "Changes from the version rehearsed before to this exercise's, and on to today's:",
        "上一演练版本、本次演练版本与现行版本之间的条文差异如下：",
    ),
    "revision.none": Text(
        "The sealed runs show no change in the wording of any clause.", "封存记录中未见预案条文变动。"
    ),
    "unit.s": Text("s", "秒"),
    "unit.operations": Text("operations", "笔"),
    "unit.yuan": Text("yuan", "元"),
    "met": Text("yes", "是"),
    "unmet": Text("no", "否"),
    "control.planning": Text(
        "Exercises are planned|8.1.10.13|A.1-A.4, A.6|8.1|(D)|8.5",
        "演练有计划|8.1.10.13 应急预案管理|A.1-A.4、A.6|8.1 灾难恢复预案制定及管理|(D)|8.5",
    ),
    "control.training": Text(
        "The right people take part|8.1.10.13|A.2, A.8|8.1|(D)|7.2, 8.5",
        "相关人员参加培训和演练|8.1.10.13 应急预案管理|A.2、A.8|8.1 灾难恢复预案制定及管理|(D)|7.2、8.5",
    ),
    "control.reports": Text(
        "Incidents are reported|8.1.10.12|A.7|8.3|—|8.4",
        "事件有报告|8.1.10.12 安全事件处置|A.7|8.3 应急事件响应及灾难接管|—|8.4",
    ),
    "control.results": Text(
        "Results are evaluated|8.1.10.13|A.9, A.10|8.5, 9|(D)|8.5, 8.6",
        "结果有评估|8.1.10.13 应急预案管理|A.9、A.10|8.5 灾难恢复审计、9 测试评价方法|(D)|8.5、8.6",
    ),
    "control.revision": Text(
        "Findings are corrected and the plan revised|8.1.10.13|A.10|8.1|(D)|8.6, 10",
        "问题有整改，预案有修订|8.1.10.13 应急预案管理|A.10|8.1 灾难恢复预案制定及管理|(D)|8.6、10",
    ),
    "control.backup": Text(
        "8.1.4.9, 8.1.10.11|A.6, A.8|8.2|(A), (D)|8.5",
        "8.1.4.9 数据备份恢复、8.1.10.11 备份与恢复管理|A.6、A.8|8.2 灾难恢复系统运行维护|(A)、(D)|8.5",
    ),
    "control.recovery": Text(
        "8.1.4.9, 8.1.10.13|A.6, A.8|8.3, 8.4|(B), (D)|8.4.5, 8.5",
        "8.1.4.9 数据备份恢复、8.1.10.13 应急预案管理|A.6、A.8|8.3 应急事件响应"
        "及灾难接管、8.4 重建和回退|(B)、(D)|8.4.5、8.5",
    ),
    "control.emergency": Text(
        "8.1.10.13|A.6, A.8|8.3|(C), (D)|8.4, 8.5",
        "8.1.10.13 应急预案管理|A.6、A.8|8.3 应急事件响应及灾难接管|(C)、(D)|8.4、8.5",
    ),
    "due.never": Text("never proved", "从未验证"),
    "due.old": Text("the last run is out of date", "上次演练不在有效期内"),
    "due.plan": Text("the plan has changed since", "演练后预案已变更"),
    "due.configuration": Text("the configuration has changed since", "演练后配置已变更"),
    "due.engine": Text("rehearsed on another engine", "演练用的是另一种数据库引擎"),
    "due.changed": Text("the run was changed after it was sealed", "记录封存后被改动"),
    "due.key": Text("sealed with another machine's key (see --trust)", "封存所用的不是本机密钥（见 --trust）"),
    "due.unsealed": Text("the run is not sealed", "记录未封存"),
    "due.fail": Text("the last run failed", "上次演练未通过"),
    "due.unknown": Text("the last run could not be judged", "上次演练无法判定"),
    "due.limits": Text("passed under wider limits than the plan's", "演练时放宽了限值"),
    "due.event": Text("Rehearsal due: {}", "应急演练到期：{}"),
    "due.some": Text("{} of {} clauses due", "{1} 项条款中 {0} 项待演练"),
    "due.fresh": Text("proved until {}", "有效期至{}"),
    "due.total": Text(
        "{} of {} clauses are overdue on {}. Run `lab rehearse`, with --all for what the default suite leaves open",
        "在 {2} 上，{1} 项条款中 {0} 项没有有效证据。请运行 `lab rehearse`；标准演练未覆盖的条款请加 --all",
    ),
    "due.nothing": Text("All {1} clauses are up to date on {2}.", "在 {2} 上，{1} 项条款均有有效证据。"),
    "verify.ok": Text(
        "VERIFIED: unchanged since it was sealed, and judged again with the same result.",
        "核验通过：封存后未被改动，重新评判的结论一致。",
    ),
    "verify.compare": Text(
        "INTACT, and judged again with the same result, but its ORIGIN IS NOT CONFIRMED: a forger can seal "
        "with a key of their own. Compare the digest with the hand-signed sign-in sheet, or pass it with "
        "--digest.",
        "内容完整，重新评判的结论一致，但来源尚未确认：伪造者也能用自己的密钥封存。请将摘要值与手写签名的签到"
        "表核对，或用 --digest 传入。",
    ),
    "seat.command": Text("command group", "指挥组"),
    "seat.instructor": Text("instructor", "导调员"),
    "seat.observer": Text("observer", "观察员"),
    "seat.screen": Text("big screen", "大屏"),
    "level.1": Text("level 1", "一级响应"),
    "level.2": Text("level 2", "二级响应"),
    "level.3": Text("level 3", "三级响应"),
    "level.end": Text("the end of the emergency", "应急响应结束"),
    "line.serve": Text("Serve each patient on the hospital's page.", "在医院系统页面上为每位患者办理业务。"),
    "line.report": Text(
        "If the system does not answer, try once more, report the fault, and explain the delay to the patient.",
        "系统没有应答时先重试一次，然后报告故障，并向患者做好解释。",
    ),
    "line.go-on": Text("Go on with the emergency system.", "改用应急系统继续办理业务。"),
    "line.enter": Text("Enter each paper form by its number, exactly once.", "按编号补录每张手工单，不漏录、不重录。"),
    "line.feedback": Text("Name one thing that went well and one that did not.", "写下一条做得好的和一条需要改进的。"),
    "line.listen": Text(
        "Collect the desks' reports and the information department's assessment.", "汇总各窗口的报告和信息中心的研判。"
    ),
    "line.declare-2": Text(
        "If the main system cannot be repaired soon, declare level 2, with your name and the reason.",
        "主系统短时间内无法修复时，署名宣布二级响应并说明依据。",
    ),
    "line.declare-1": Text(
        "If the desks cannot reach the emergency server either, declare level 1.",
        "窗口连应急服务器也无法访问时，宣布一级响应。",
    ),
    "line.declare-end": Text(
        "Declare the end once the desks are working again.", "各窗口恢复接诊后，宣布应急响应结束。"
    ),
    "line.diagnose": Text(
        "When a desk reports a fault, find the cause on the servers.", "接到窗口报告后，登录服务器查明原因。"
    ),
    "line.assess": Text(
        "Tell the command group what has failed, how long it will take, and which level you propose.",
        "向指挥组报告故障部位、预计修复时间和建议的响应级别。",
    ),
    "line.assess-1": Text(
        "If the network fails too and cannot be repaired soon, propose level 1.",
        "主干网络也中断且短时间内无法修复时，向指挥组建议一级响应。",
    ),
    "line.tell": Text("Tell the outpatient desks to use the emergency server.", "通知门诊各窗口改用应急服务器。"),
    "told.reported": Text("{0}: the system does not answer", "{0}报告系统无应答"),
    "told.proposed": Text("{0} assessed", "{0}研判"),
    "told.declared": Text("{0} declared {1}", "{0}宣布{1}"),
    "told.switched": Text("the desks switched ({1})", "各窗口完成切换（{1}）"),
}
