# The wording of the dossier: key -> [English, Chinese]. `|` separates the cells of a row; {} is filled in.
# Chinese labels follow annex A of GB/T 38645-2020 where it has them.

# Shared
dossier: [Exercise dossier, 应急演练档案]
form.00: [Cover, 演练档案封面]
form.01: [Annual exercise plan, 应急演练计划]
form.02: [Exercise programme, 应急演练工作方案]
form.03: [Support plan, 应急演练保障方案]
form.04: [Evaluation scheme, 应急演练评估方案]
form.05: [Exercise script, 应急演练脚本]
form.06: [Sign-in sheet, 应急演练签到表]
form.07: [Incident reports, 事件报告单]
form.08: [Exercise record, 应急演练记录单]
form.09: [Evaluation, 应急演练评估单]
form.10: [Summary report, 应急演练总结报告]
form.11: [Corrective actions, 问题整改台账]
form.12: [Plan revisions, 应急预案修订记录]
source:
  - Adapted from GB/T 38645-2020, table {}. An exercise on a replica; this is not a certification.
  - 参照 GB/T 38645-2020 表 {} 编制，栏目有增减。演练在副本（仿真环境）中进行，本表不构成认证。
seconds: ["{} s", "{} 秒"]
bracketed: ["{} ({})", "{}（{}）"]
scene: ["Run {}. {}", "第 {} 场　{}"]
escalating: [", then escalation", ，随后事件升级]
period: ["{} to {} ({})", "{} 至 {}（{}）"]
zone.UTC+08:00: [UTC+08:00, 北京时间]
zone.UTC: [UTC, 协调世界时]
continued: ["{} (continued)", "{}（续）"]
all: [all, 全部]
software: [the lab, 演练软件]
outcome.pass: [passed, 通过]
outcome.fail: [failed, 未通过]
outcome.not checked: [not checked, 未检查]
outcome.unknown: [unknown, 无法判定]
result:
  - "Overall result: {}. Runs: {}; passed {}, failed {}, unknown {}. Database: {}."
  - 总体结论：{}。共 {} 场，通过 {} 场，未通过 {} 场，无法判定 {} 场。所用数据库：{}。
title.whole: [Comprehensive emergency exercise of the hospital information system, 医院信息系统综合应急演练]
title.single: ["Emergency exercise: {}", "医院信息系统专项应急演练：{}"]
replica:
  - On a replica of the hospital information system, not in production
  - 医院信息系统的副本（仿真环境），非生产系统
by.software:
  - The lab performed the rehearsals automatically and simulated the staff and the patients.
  - 自动演练由演练软件执行，各岗位人员和患者均由软件模拟。
by.trainee:
  - "{} handled the drill by hand; the departments were simulated."
  - 培训演练由{}实际操作处置，各科室由软件模拟。
purpose:
  - To test whether the emergency plan restores service in time and keeps every confirmed operation.
  - 检验按应急预案处置能否在时限内恢复业务，且不丢失已确认的业务数据。
scenarios: ["{} runs: {}", "共 {} 场，涉及：{}"]
kind.whole: ["Practical, internal, comprehensive exercise", 实操演练、组织内部、综合演练]
kind.single: ["Practical, internal, single-subject exercise", 实操演练、组织内部、专项演练]
overview: [Overview, 演练概要]
overview.fields:
  - Time|Place|Purpose|Scenario|Type|Department in charge|Participating units
  - 演练时间|演练地点|演练目的|场景设置|演练形式|管理部门|参演机构
signatures: [Role|Name|Signature|Date, 签署栏|姓名|签名|日期]
cover.signers: [Prepared by|Reviewed by|Approved by, 编制人|审核人|批准人（单位盖章）]
plan.signers: [Prepared by|Approved by, 编制人|批准人]

# The lab's names
engine.standin: [the lab's stand-in (not Oracle), 替身数据库（非 Oracle 原厂产品）]
engine.oracle-xe: [Oracle Database XE 21c, Oracle XE 21c 数据库]
engine.oracle-free: [Oracle Database Free 23, Oracle Free 23 数据库]
host.dbserver-a: [database server A, 数据库服务器 A]
host.dbserver-b: [database server B, 数据库服务器 B]
host.appserver-1: [outpatient application server, 门诊应用服务器]
host.appserver-2: [inpatient application server, 住院应用服务器]
host.appserver-3: [spare application server, 备用应用服务器]
host.emergency-server: [emergency server, 门诊应急服务器]
host.array-controller-1: [array controller 1, 阵列控制器 1]
host.array-controller-2: [array controller 2, 阵列控制器 2]
host.array-disk-1: [array disk 1, 阵列磁盘 1]
host.array-disk-2: [array disk 2, 阵列磁盘 2]
host.database: [database, 数据库]
part.3.1-one-node: [one node, （单节点）]
part.3.1-both-nodes: [both nodes, （双节点）]
kind.trigger: [trigger, 触发条件]
kind.automatic: [automatic, 自动处置]
kind.duty: [duty, 职责]
kind.limit: [condition, 限定条件]
checker.completed: ["Did the run reach its end?", 演练是否完整结束？]
checker.assertions: ["Were the servers as the script expects?", 服务器状态是否符合脚本预期？]
power.On: [switch on, 开机]
power.Off: [switch off, 关机]
change: ["level {} to {}", "由 {} 级转为 {} 级"]
phase.detect: [notice, 发现]
phase.decide: [decide, 决策]
phase.declare: [declare, 宣告]
phase.switch: [switch, 切换]
phase.verify: [verify, 验证]
phase.announce: [announce, 通告]
phase.return: [return, 回切]

# 00
cover.fields:
  - Hospital|Exercise|Time|Environment|Performed by|Database engine|Version of the plan|Hash of the plan|Result|Key
    fingerprint|Digest of the records
  - 单位名称|演练名称|演练时间|演练环境|执行方式|数据库引擎|预案版本|预案摘要值|演练结论|封存密钥指纹|记录摘要值
left_out:
  - "Other runs on the same date that are not in this dossier: {}, of which {} did not pass or finish."
  - 当日另有 {} 场演练未收入本档案，其中 {} 场未通过或未完成。
missing: ["Planned rehearsals that were not performed: {}.", "计划中另有 {} 场未执行。"]
contents: [Contents|Also in the folder, 目录|电子附件]
attachments:
  - The figures, the mapping to the standards, the pseudonymised records and a signed manifest.
  - 指标表、标准对照表、去标识化的原始记录和带签名的文件清单。
made:
  - Generated from the sealed records on {}, after the exercise. Plans, marks and conclusions are proposals until
    signed. Empty fields are for people to fill in; a dash means not applicable or not measured.
  - 本档案于{} 根据封存记录事后生成。其中的计划、方案、评分和结论均为建议，签字后生效。空白栏由相关人员填写，“—”表示不适用或未测量。
editions:
  - "Editions consulted: GB/T 38645-2020 (annex A, in a public transcript), GB/T 22239-2019 (level 3, excerpts), GB/T
    20988-2025 (table of contents), ISO 22301:2019 (clause titles), HIPAA, 45 CFR 164.308(a)(7) (excerpts). Compare
    with the official texts before filing. This dossier is not a certification or an assessment of conformity."
  - 参考版本：GB/T 38645-2020（附录 A 的公开转录文本）、GB/T 22239-2019（第三级要求摘录）、GB/T 20988-2025（目次）、ISO 22301:2019（条款标题）、美国 HIPAA
    164.308(a)(7)（摘录）。归档前请与正式文本核对。本档案不构成认证，也不代替等级保护测评。

# 01 to 03
year.note:
  - Proposed for the twelve months from {}. A proof lasts a year, unless the plan or the configuration changes.
  - 以下为{}起十二个月的建议安排。演练证据有效期一年，预案或配置变更后须重新演练。
year.columns:
  - No.|Exercise|Purpose|Type|Time|Departments|Arrangement|In the budget?
  - 序号|演练项目|目的/要求|演练方式|演练时间|参演机构或部门|演练过程安排|经费是否纳入预算
year.purpose: ["Test section {} ({} clauses)", "检验预案\n{}\n共 {} 项条款"]
year.kind: ["Practical, internal", "实操演练\n单位内部"]
year.course: ["Review, set up, perform, report, revise", 预案评审、环境部署、执行、总结、更新预案]
year.now: ["Due now; clauses without proof: {}", "尽快安排（{} 项条款无有效证据）"]
year.by: ["By {}", "{}前"]
teams: ["Teams, roles and duties", 参演团队构成（单位、角色、职责分工）]
teams.columns: [Group|Duty (proposed)|Names, 组别|职责（建议）|人员]
group.management: [Management|Approves the programme, 管理部门|审批演练方案]
group.command: ["Command|Starts, directs and ends the exercise", 指挥组|宣布演练开始和结束，统一指挥]
group.planning: [Planning|Prepares scenarios and script, 策划组|制定演练场景和脚本]
group.supervision: [Supervision|Sees that the programme is followed, 督导组|督促、指导演练按方案进行]
group.advisers: [Advisers|Give expert advice, 顾问组|提供专业咨询]
group.execution: [Execution|Handles the incident by the plan, 实施组|按预案处置事件]
group.support: ["Support|Provides rooms, equipment and telephones", 保障组|保障场地、设备和通信]
group.evaluation: [Evaluation|Records and evaluates, 评估组|记录并评估演练]
group.technical: [Technical support|Runs and restores the replica, 技术支持组|搭建和恢复演练环境]
group.observers: [Observers|Watch and witness, 观察组|观摩并见证演练]
programme.content: [Content, 演练内容]
programme.fields:
  - Guiding policy|Principles|Scenarios|Sequence|Other preparations|Rules|When to abort|Way back
  - 指导思想|工作原则|演练场景|演练流程|其他准备事项|工作要求|终止条件|回退方案
programme.course:
  - Check the replica, open the desks, inject the fault, follow the plan, restore the replica, compare the data, seal
    the records.
  - 检查演练环境，开始模拟业务，注入故障，按预案处置，恢复环境，核对数据，封存记录。
programme.rules:
  - Work on the replica only. Keep the plan's order of steps. Begin every message with "Exercise".
  - 只在副本上操作；按预案规定的顺序执行；所有通报均须注明“演练”。
programme.abort:
  - A real incident occurs, the replica is unhealthy before the fault, or a step cannot be completed.
  - 发生真实事件；注入故障前演练环境不正常；某一步骤无法完成。
programme.back:
  - However a run ends, the lab removes its faults from the replica.
  - 无论演练以何种方式结束，演练软件都会清除已注入的故障。
support.head:
  - Subject|Scope|Needs|Purpose|Lead department|Supporting departments
  - 保障对象|保障范围|保障需求|保障目的|牵头单位/部门|配合单位/部门
support.fields:
  - People|Funds|Rooms|Infrastructure|Communications|Technology|Safety|Checks
  - 人员保障|经费保障|场地保障|基础设施保障|通信保障|技术保障|安全保障|保障检查
machine: ["A machine with {} processors and {} GiB of memory", "演练主机：{} 核处理器，{} GB 内存"]
modified: [", with local changes", （含本地修改）]
support.tools: ["The lab, version {}; database: {}", "演练软件版本 {}；{}"]
support.safety:
  - The replica has private networks, and the lab refuses to change any other server. Patients' names are replaced in
    the attached records.
  - 副本使用独立网络，演练软件拒绝改动副本以外的服务器。所附记录中的患者姓名等已替换为代号。
support.checked:
  - The machine checks of "lab doctor" are a precondition of starting the replica. The replica was healthy before {}
    of {} runs.
  - 主机自检通过后副本才能启动。共 {1} 场演练，其中 {0} 场开始前的环境检查正常。

# 04 and 05
scheme.head: [Time|Place|Subject|Method, 评估时间|评估地点|评估对象|评估形式]
scheme.method:
  - The desks record every request and answer; afterwards this ledger is compared with the database. A run passes only
    if it meets every criterion. The evaluators then mark the nine items of form 09.
  - 各业务窗口逐笔记录请求和应答，演练后与数据库逐笔核对；全部指标达标方为通过。评估组再按《应急演练评估单》的九个项目评分。
evaluators: [Evaluation team, 评估组成员]
evaluators.columns: [Name|Unit|Position|Expertise, 姓名|单位|职务|专长领域]
scheme.limits: ["Limits, fixed before each run", 限值（每场演练开始前确定）]
scheme.columns:
  - Run|Scenario|Longest outage|Lost operations|Further limits
  - 场次|场景|中断时限|允许丢失笔数|其他限值
scheme.drill: ["{} minutes allowed; pass mark {} of 100", "规定用时 {} 分钟；百分制，{} 分合格"]
scheme.other: ["NOTE: not the plan's default limits (outage {})", "注意：与预案默认限值不同（默认中断时限 {}）"]
scheme.criteria: [Criteria, 评估指标]
criteria.columns: [No.|Criterion|Runs, 序号|评估指标|适用场次]
script.note:
  - Moments are as recorded, counted from the first fault. Commands are the runbook's examples for doing a step by
    hand; the servers that were really struck are in the record.
  - “时刻”为实际记录值，自首个故障起算。“动作”栏是操作手册中的手工操作示例，实际涉及的服务器以记录单为准。
script.columns:
  - Clause|Moment|Who|Instruction or message|Action or command|Expected
  - 预案条款|时刻|角色|指令/报告/应答|动作|预期结果
script.inject: [Inject the fault|The fault shows, 注入故障|出现故障]
script.solve: [Find the cause and follow the plan, 查明原因，按预案处置]
script.passes: ["At least {} points", "不低于 {} 分"]
script.unaided: [Happens unaided, 自动完成]
script.restorable: [The backup can be restored, 备份可恢复]
script.in_turn: [Done in turn, 按顺序完成]
script.compare: [Compare the ledger with the database, 将业务台账与数据库核对]
script.back: ["Outage within {}; no loss", "中断不超过 {}，无丢失"]

# 06 to 08
sign_in.head:
  - Exercise|Time|Place|Key fingerprint|Digest of the records
  - 演练名称|演练时间|演练地点|封存密钥指纹|记录摘要值
sign_in.note:
  - By signing, I confirm that I attended, and that the fingerprint and digest above are those shown on the screen. {}
  - 签名即确认本人到场，且上述指纹和摘要值与屏幕显示一致。{}
sign_in.columns: [Name|Department|Role|In|Out|Signature, 姓名|科室|角色|签到时间|签退时间|签名]
incident.note:
  - EXERCISE. These incidents were staged; no real patient was affected.
  - 【演练】以下均为模拟事件，未影响真实患者。
incident.head:
  - Organisation|Telephone, fax|Issued by|Contact (with mobile)
  - 机构名称|联系电话、传真|签发人|联系方式（含手机）
incident.fields:
  - Reported at, by|Time and place|What happened|Who was affected, how badly, and the loss|Cause and nature|Measures
    and their effect|Help needed from others
  - 报告时间、报告人|事件发生时间、地点|事件简要经过|事件影响范围、影响程度、影响人数、经济损失情况|事件导致的后果、发生原因和事件性质判断|已采取的措施及效果|需要有关部门和单位协助处置的有关事宜
incident.when: ["{}, on the replica", "{}，副本（仿真环境）"]
incident.cause: ["Injected for the exercise: {}", "演练注入的故障：{}"]
impact.hit: ["Desks using: {}; operations held up: {}", "使用{}的窗口共 {} 笔业务受阻"]
impact.none: [No request failed at any desk, 各窗口均无请求失败]
impact.outage: ["longest outage {}", "最长中断 {}"]
impact.unmeasured: [no recovery was measured, 未测得业务恢复]
impact.stopped: ["main system stopped for a further {} during the procedure", "处置期间主系统另停机 {}"]
impact.lost: ["{} operations confirmed, {} lost", "已确认业务 {} 笔，丢失 {} 笔"]
impact.money: ["money lost {} yuan", "丢失金额 {} 元"]
measures: ["{} Result: {}.", "{}结论：{}。"]
measures.steps: ["Steps performed: {}.", "已执行预案步骤：{}。"]
measures.none: [No manual step of the plan was performed., 未执行人工处置步骤。]
record.note: ["Means of recording: text, logged automatically. {}", "记录手段：文字（软件自动记录）。{}"]
record.columns:
  - Phase|From, to|Course of the exercise|Participants' performance|Deviations and their handling
  - 演练阶段|起止时间|演练过程控制情况|参演人员表现|意外情况及其处置
record.phases: [Preparation|Execution|End|Recovery, 系统准备及启动|演练执行|演练结束与终止|系统恢复]
record.signers: [Recorded by, 记录人]
record.ready: [The replica was checked and healthy., 演练环境检查正常。]
record.unready: [The replica was not found healthy., 未能确认演练环境正常。]
record.ended: [The run reached its end., 演练正常结束。]
record.broken_off: [The run ended before the incident was fully handled., 处置未完成，演练终止。]
record.well: [The replica was healthy again., 经检查，演练环境已恢复正常。]
record.unwell: [The replica was not found healthy again., 未能确认演练环境已恢复。]
record.mark: ["{}: {} points; hints: {}", "{}：{} 分，提示 {} 次"]
typed: ["typed on {}: {}", "在{}上执行：{}"]
step.ok: ["step {} ({}, {})", "执行 {}（{}，{}）"]
step.failed: ["FAILED: step {} ({}, {})", "未能完成 {}（{}，{}）"]
night.ok: [a nightly copy ran and succeeded, 执行夜间数据同步，成功]
night.failed: [a nightly copy ran and failed, 执行夜间数据同步，失败]
mark.detected: [the cluster detected the failure, 集群发现故障]
mark.fenced: ["fenced: {}", "已隔离{}"]
mark.takeover: ["{} took over", "业务切换至{}"]
mark.address_change: ["the desks of the {} were told to use the {}", "通知{}的窗口连接{}"]
decided.desktop: [decision to use the desktop emergency system, 决定启用桌面应急系统]
decided.emergency: [decision to use the emergency server, 决定启用门诊应急服务器]
mark.restore: [restoring the main database from its backup, 开始从备份恢复主数据库]
mark.heal: ["fault removed ({})", "故障已排除（{}）"]

# 09 to 12
evaluation: [Evaluation, 演练评估]
evaluation.columns:
  - No.|Item|Criterion|Measured|Proposed mark|Mark|Advice
  - 序号|评估项目|评估指标|实测数据|建议评分|评估结论|改进建议
evaluation.note:
  - "Marks: 1 poor, 3 adequate, 5 excellent. The lab proposes 3 where a target was met and 1 where it was missed."
  - 评估结论：1—差、3—合格、5—优秀。实测达标的建议 3 分，未达标的建议 1 分，其余由评估组评定。
evaluation.signers: [Head of evaluation, 评估组组长]
item.1: [Feasibility of the programme|It works and follows the plan, 演练方案可行性|方案可执行，且与预案相符]
item.2: [Monitoring and alerting|Alerts are prompt and correct, 监控告警能力|告警及时、准确]
item.3: [Fault location|Cause and remedy are found, 故障定位能力|找准故障点，按预案提出办法]
item.4: [Command and coordination|Leadership and orders are clear, 现场指挥协调能力|指挥关系明确，指令正确]
item.5: [Participants' response|They act and report promptly, 参演人员处置能力|职责清楚，处置和反馈及时]
item.6: [Cooperation with other parties|Contacts are known and respond, 关联方应急联动能力|联系人明确，响应配合及时]
item.7: ["Support|People, equipment and a way back are ready", 演练保障能力|人员物资到位，备有回退方案]
item.8: ["Achievement of objectives|Targets are met, weaknesses found", 演练目标的实现情况|达到预期，找出待改进事项]
item.9: [Cost and benefit|It stays within the budget, 演练的成本效益分析|费用不超预算]
measured.steps: ["{} of {} steps completed", "应执行 {1} 步，完成 {0} 步"]
measured.noticed: ["Longest measured time to notice a fault: {}", "已测得的故障发现用时最长 {}"]
measured.healthy: ["Replica healthy before and after {} of {} runs", "{1} 场中 {0} 场演练前后环境正常"]
measured.passed: ["{} of {} runs passed; operations lost: {}", "{1} 场中 {0} 场通过，丢失业务 {2} 笔"]
measured.minutes: ["{} minutes in all", "合计用时 {} 分钟"]
measured.solved: ["{} of {} drills solved; hints: {}", "{1} 场中 {0} 场排除故障，提示 {2} 次"]
summary.figures: ["Results, compared with last time", 演练结果及与上次的对比]
summary.columns:
  - Run|Scenario|Result|Outage|Limit|Stop|Lost / confirmed|Last time
  - 场次|场景|结论|中断时长|时限|处置停机|丢失/确认笔数|上次结论及中断时长
summary.note:
  - "Outage: the longest wait at the desks after a fault. Stop: how long the main system was stopped during the
    procedure; it is not part of the outage. Times on a replica are not those of production."
  - 中断时长指故障后窗口无法办理业务的最长时间；处置停机指按预案处置期间主系统的停机时间，不计入中断时长。副本上测得的时间不等于生产系统的时间。
summary.conclusion: [Conclusion and improvements, 演练总结及改进思路]
summary.fields:
  - Time of evaluation|Place of evaluation|Evaluators|Conclusion (proposed)|What went well|Problems|Improvements
  - 演练评估时间|演练评估地点|评估专家组成员|评估结论（建议）|演练总结|存在问题|改进思路
summary.problems: ["Findings: {}; see form 11.", "发现问题 {} 项，详见《问题整改台账》。"]
well.in_time: ["Service was back in time in {} of {} runs.", "{1} 场中 {0} 场在时限内恢复业务。"]
well.kept: ["All {} confirmed operations were kept.", "已确认的 {} 笔业务无一丢失。"]
well.checks: ["{} of {} automatic checks passed.", "{1} 项自动检查中 {0} 项通过。"]
finding: ["{} Result: {} ({})", "{}{}（{}）"]
missed: ["Step left out: {}", "遗漏步骤：{}"]
early: ["Step out of turn: {}", "步骤顺序有误：{}"]
drill.failed: ["{} did not pass ({} points)", "{}考核未通过（{} 分）"]
drill.slow: ["The desks were down for {}; allowed: {}", "窗口中断 {}，超过时限 {}"]
actions.columns:
  - Number|Finding|Clause|Action|Who|By when|Proof
  - 问题编号|发现的问题|预案条款|整改措施|责任人|完成期限|复测验证
actions.note:
  - A finding is closed by a later sealed run of the same scenario that passes under limits that are no wider.
  - 同一场景在不放宽限值的条件下再次演练通过并封存，方视为整改完成。
actions.none: [The automatic checks found no problem., 自动检查未发现问题。]
actions.open: [open, 待复测]
actions.mended: ["passed in the run of {}", "{} 复测通过"]
actions.earlier:
  - Run {} passed a scenario that had not passed on {}.
  - 第 {} 场的场景曾于{} 未能通过，本次通过。
revision.head: [Version of the plan|Hash when exercised|Hash today, 预案版本|演练时的预案摘要值|现行预案摘要值]
revision.columns: [Clause|Before|After|First recorded|Reason, 预案条款|修订前|修订后|首次记录日期|修订原因]
revision.note:
  - "Changes from the version rehearsed before to this exercise's, and on to today's:"
  - 上一演练版本、本次演练版本与现行版本之间的条文差异如下：
revision.none: [The sealed runs show no change in the wording of any clause., 封存记录中未见预案条文变动。]

# figures.csv and controls.csv
figures.columns:
  - run|scenario|engine|figure|wanted (at most)|reached|unit|met
  - 场次|场景|数据库引擎|指标|目标值（上限）|实测值|单位|是否达标
figure.outage: ["RTO: longest outage", RTO：最长中断]
figure.phase: ["RTO: {}", "RTO：{}"]
figure.stopped: [stop during the procedure, 处置停机]
figure.lost: ["RPO: operations lost", RPO：丢失业务]
figure.money: ["RPO: money lost", RPO：丢失金额]
figure.age: ["RPO: age of the emergency copy", RPO：应急数据滞后时间]
unit.s: [s, 秒]
unit.operations: [operations, 笔]
unit.yuan: [yuan, 元]
met: ["yes", 是]
unmet: ["no", 否]
not_exercised: [not exercised, 本次未演练]
controls.columns:
  - clause|text|GB/T 22239-2019|GB/T 38645-2020|GB/T 20988-2025|HIPAA 164.308(a)(7)(ii)|ISO 22301:2019|result of the
    runs|files
  - 预案条款|内容|GB/T 22239-2019|GB/T 38645-2020|GB/T 20988-2025|HIPAA 164.308(a)(7)(ii)|ISO 22301:2019|所在场次结论|文件
control.planning:
  - Exercises are planned|8.1.10.13|A.1-A.4, A.6|8.1|(D)|8.5
  - 演练有计划|8.1.10.13 应急预案管理|A.1-A.4、A.6|8.1 灾难恢复预案制定及管理|(D)|8.5
control.training:
  - The right people take part|8.1.10.13|A.2, A.8|8.1|(D)|7.2, 8.5
  - 相关人员参加培训和演练|8.1.10.13 应急预案管理|A.2、A.8|8.1 灾难恢复预案制定及管理|(D)|7.2、8.5
control.reports:
  - Incidents are reported|8.1.10.12|A.7|8.3|—|8.4
  - 事件有报告|8.1.10.12 安全事件处置|A.7|8.3 应急事件响应及灾难接管|—|8.4
control.results:
  - Results are evaluated|8.1.10.13|A.9, A.10|8.5, 9|(D)|8.5, 8.6
  - 结果有评估|8.1.10.13 应急预案管理|A.9、A.10|8.5 灾难恢复审计、9 测试评价方法|(D)|8.5、8.6
control.revision:
  - Findings are corrected and the plan revised|8.1.10.13|A.10|8.1|(D)|8.6, 10
  - 问题有整改，预案有修订|8.1.10.13 应急预案管理|A.10|8.1 灾难恢复预案制定及管理|(D)|8.6、10
control.backup:
  - 8.1.4.9, 8.1.10.11|A.6, A.8|8.2|(A), (D)|8.5
  - 8.1.4.9 数据备份恢复、8.1.10.11 备份与恢复管理|A.6、A.8|8.2 灾难恢复系统运行维护|(A)、(D)|8.5
control.recovery:
  - 8.1.4.9, 8.1.10.13|A.6, A.8|8.3, 8.4|(B), (D)|8.4.5, 8.5
  - 8.1.4.9 数据备份恢复、8.1.10.13 应急预案管理|A.6、A.8|8.3 应急事件响应及灾难接管、8.4 重建和回退|(B)、(D)|8.4.5、8.5
control.emergency:
  - 8.1.10.13|A.6, A.8|8.3|(C), (D)|8.4, 8.5
  - 8.1.10.13 应急预案管理|A.6、A.8|8.3 应急事件响应及灾难接管|(C)、(D)|8.4、8.5

# lab due
due.never: [never proved, 从未验证]
due.old: [the last run is out of date, 上次演练不在有效期内]
due.plan: [the plan has changed since, 演练后预案已变更]
due.configuration: [the configuration has changed since, 演练后配置已变更]
due.engine: [rehearsed on another engine, 演练用的是另一种数据库引擎]
due.changed: [the run was changed after it was sealed, 记录封存后被改动]
due.key: [sealed with another machine's key (see --trust), 封存所用的不是本机密钥（见 --trust）]
due.unsealed: [the run is not sealed, 记录未封存]
due.fail: [the last run failed, 上次演练未通过]
due.unknown: [the last run could not be judged, 上次演练无法判定]
due.limits: [passed under wider limits than the plan's, 演练时放宽了限值]
due.event: ["Rehearsal due: {}", "应急演练到期：{}"]
due.some: ["{} of {} clauses due", "{1} 项条款中 {0} 项待演练"]
due.fresh: ["proved until {}", "有效期至{}"]
due.total:
  - "{} of {} clauses have no fresh proof on {}. Run `lab rehearse`, with --all for what the standard day leaves open"
  - 在 {2} 上，{1} 项条款中 {0} 项没有有效证据。请运行 `lab rehearse`；标准演练未覆盖的条款请加 --all
due.nothing: ["All {1} clauses have a fresh proof on {2}.", "在 {2} 上，{1} 项条款均有有效证据。"]

# The commands
witness: ["key fingerprint: {}\ndigest of the records: {}", "封存密钥指纹：{}\n记录摘要值：{}"]
written: ["folder: {}\nto print and sign: {}", "档案目录：{}\n请打印并签字：{}"]
verify.failed: ["NOT VERIFIED: this is not what was sealed.", 核验未通过：内容与封存时不符。]
verify.ok:
  - "VERIFIED: unchanged since it was sealed, and judged again with the same result."
  - 核验通过：封存后未被改动，重新评判的结论一致。
verify.compare:
  - "INTACT, and judged again with the same result, but its ORIGIN IS NOT CONFIRMED: a forger can seal with a key of
    their own. Compare the digest with the hand-signed sign-in sheet, or pass it with --digest."
  - 内容完整，重新评判的结论一致，但来源尚未确认：伪造者也能用自己的密钥封存。请将摘要值与手写签名的签到表核对，或用 --digest 传入。
verify.first: ["runs were first sealed with another key: {}", "有记录最初由另一把密钥封存：{}"]
verify.drill:
  - "The table judges the data only. The drill of {}: {} points, {}"
  - 上表只评判数据。{}的培训演练：{} 分，{}
help.evidence:
  - "Write the papers of an exercise to sign and file, or verify them.\n\n`lab evidence [RUN]... [--day]` is short for
    `lab evidence write`. See docs/evidence.md."
  - "生成供签字归档的演练档案，或核验档案。\n\n`lab evidence [RUN]... [--day]` 即 `lab evidence write`。详见 docs/evidence.md。"
help.write:
  - "Write Word forms, one PDF and the sealed records.\n\nRUN is as for `lab report`. Default: the newest rehearsal or
    drill. Exit status: 0 written, whatever the verdicts; 2 bad input, or a run is not sealed or was changed."
  - "生成 Word 表格、一份 PDF 和封存的记录。\n\nRUN 的写法同 `lab report`；默认取最近一次演练。退出码：0 已生成（无论结论如何）；2 输入有误，或记录未封存、被改动。"
help.verify:
  - "Check the seals and judge the runs again, offline.\n\nFOLDER is a dossier or a single run. Exit status: 0 intact,
    whatever the verdicts; 1 changed or not sealed; 2 bad input."
  - "离线核验封存并重新评判。\n\nFOLDER 为演练档案或单次演练的目录。退出码：0 内容完整（无论结论如何）；1 被改动或未封存；2 输入有误。"
help.init:
  - "Make a letterhead and a file of details for you to edit.\n\nFOLDER is forms in your site's folder or the
    checkout, unless you name another."
  - "生成可编辑的信头模板和医院信息文件。\n\nFOLDER 默认为贵院目录或项目目录下的 forms。"
help.witnessed:
  - The key's fingerprint or the records' digest, from the hand-signed sign-in sheet.
  - 手写签名的签到表上的密钥指纹或记录摘要值。
help.trust:
  - "Also accept runs sealed with this key, such as your CI's. [default: $LAB_TRUST]"
  - 同时认可用该密钥（如 CI 的密钥）封存的记录。[默认：$LAB_TRUST]
help.due:
  - "List the clauses that have no fresh proof.\n\nA proof is a sealed rehearsal that passed within the last year,
    with this plan and this configuration. Exit status: 0 nothing is due, 1 something is, 2 bad input."
  - "列出没有有效证据的预案条款。\n\n有效证据指一年内按现行预案和配置通过并封存的演练。退出码：0 均有效，1 有条款待演练，2 输入有误。"
help.days: [For how many days a proof counts., 证据的有效天数。]
help.calendar: [Also write the due dates to this iCalendar file., 同时把到期日写入该日历文件。]
