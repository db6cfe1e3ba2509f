"""Forms 00 to 05: the cover, and what an exercise is planned by (GB/T 38645-2020, tables A.1 to A.6)."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Sequence
from itertools import groupby
from math import inf
from typing import get_args

from lab.core.text import COLON, SEMICOLON, Text
from lab.plan.catalogue import read_catalogue
from lab.plan.clause import Kind, ManualCommand
from lab.plan.engine_note import NOTES
from lab.results.seal.runs import SEAL_DISCLAIMER
from lab.results.verdict import Outcome
from lab.training.dossier.details import Group
from lab.training.dossier.due import by_procedure, next_due_date
from lab.training.dossier.exercise import Exercise
from lab.training.dossier.exercise_results import describe_mark
from lab.training.dossier.figures import phases
from lab.training.dossier.form import Block, Form, FormTable, Heading, fields, overview, signatures, table
from lab.training.dossier.run_summary import RunSummary, fault_text, outcome_of
from lab.training.dossier.words import (
    LINES,
    NONE,
    format_clause_id,
    format_date,
    format_datetime,
    format_seconds,
    join_unique,
    question,
    servers,
    split_cells,
    without_ids,
    words,
)
from lab.training.drills.score import PASS_SCORE


def cover(exercise: Exercise) -> Iterator[Block]:
    """Yield the cover page: scope, result, contents and disclaimers."""
    details, others = exercise.details, exercise.omitted_runs
    hashes = join_unique(summary.run_data.run.get("plan_hash", "") for summary in exercise.summaries)
    red = sum(outcome_of(run) is not Outcome.PASS for run in others)
    where = (details.hospital, exercise.title, exercise.period, words("replica"), exercise.performers, exercise.engines)
    missing = (
        Text("Planned rehearsals that were not performed: {}.", "计划中另有 {} 场未执行。").format(
            len(exercise.missing)
        )
        if exercise.missing
        else ""
    )
    result = join_unique(
        [
            exercise.result,
            missing,
            Text(
                "Other runs on the same date that are not in this dossier: {}, of which {} did not pass or finish.",
                "当日另有 {} 场演练未收入本档案，其中 {} 场未通过或未完成。",
            ).format(len(others), red)
            if others
            else "",
        ],
        LINES,
    )
    yield fields(
        Text(
            "Hospital|Exercise|Time|Environment|Performed by|Database engine|Version of the plan|Hash of the "
            "plan|Result|Key fingerprint|Digest of the records",
            "单位名称|演练名称|演练时间|演练环境|执行方式|数据库引擎|预案版本|预案摘要值|演练结论|封存密"
            "钥指纹|记录摘要值",
        ),
        *where,
        details.plan_version,
        hashes,
        result,
        exercise.signer,
        exercise.digest,
    )
    yield SEAL_DISCLAIMER
    yield signatures(Text("Prepared by|Reviewed by|Approved by", "编制人|审核人|批准人（单位盖章）"))
    titles = [Form(f"{number:02}", ()).title for number in range(1, 13)]
    yield fields(
        Text("Contents|Also in the folder", "目录|电子附件"),
        LINES.join(titles),
        Text(
            "The figures, the mapping to the standards, the pseudonymised records and a signed manifest.",
            "指标表、标准对照表、去标识化的原始记录和带签名的文件清单。",
        ),
    )
    yield Text(
        "Generated from the sealed records on {}, after the exercise. Plans, marks and conclusions are "
        "proposals until signed. Empty fields are for people to fill in; a dash means not applicable or not "
        "measured.",
        "本档案于{} 根据封存记录事后生成。其中的计划、方案、评分和结论均为建议，签字后生效。空白栏由相关人"
        "员填写，“—”表示不适用或未测量。",
    ).format(format_datetime(exercise.made))
    yield Text(
        "Editions consulted: GB/T 38645-2020 (annex A, in a public transcript), GB/T 22239-2019 (level 3, "
        "excerpts), GB/T 20988-2025 (table of contents), ISO 22301:2019 (clause titles), HIPAA, 45 CFR "
        "164.308(a)(7) (excerpts). Compare with the official texts before filing. This dossier is not a "
        "certification or an assessment of conformity.",
        "参考版本：GB/T 38645-2020（附录 A 的公开转录文本）、GB/T 22239-2019"
        "（第三级要求摘录）、GB/T 20988-2025（目次）、ISO 22301:2019（条款标题）"
        "、美国 HIPAA 164.308(a)(7)（摘录）。归档前请与正式文本核对。本档案不构成认证，也"
        "不代替等级保护测评。",
    )


def yearly_plan(exercise: Exercise) -> Iterator[Block]:
    """Yield the annual plan (table A.1): every procedure with its due date."""
    plan, rows = read_catalogue(), []
    for number, (name, proofs) in enumerate(by_procedure(exercise.proofs).items(), 1):
        due = sum(bool(proof.why) for proof in proofs)
        when = (
            Text("Due now; clauses without proof: {}", "尽快安排（{} 项条款无有效证据）").format(due)
            if due
            else Text("By {}", "{}前").format(format_date(next_due_date(proofs, exercise.made.date())))
        )
        roles = join_unique(plan.roles[proof.clause.who] for proof in proofs if proof.clause.who != "automatic")
        purpose = Text("Test section {} ({} clauses)", "检验预案\n{}\n共 {} 项条款").format(
            proofs[0].clause.section, len(proofs)
        )
        rows.append(
            (
                number,
                plan.title(name),
                purpose,
                Text("Practical, internal", "实操演练\n单位内部"),
                when,
                roles,
                Text("Review, set up, perform, report, revise", "预案评审、环境部署、执行、总结、更新预案"),
            )
        )
    yield Text(
        "Proposed for the twelve months from {}. A proof lasts a year, unless the plan or the configuration changes.",
        "以下为{}起十二个月的建议安排。演练证据有效期一年，预案或配置变更后须重新演练。",
    ).format(format_date(exercise.made))
    yield table(
        Text(
            "No.|Exercise|Purpose|Type|Time|Departments|Arrangement|In the budget?",
            "序号|演练项目|目的/要求|演练方式|演练时间|参演机构或部门|演练过程安排|经费是否纳入预算",
        ),
        (6, 14, 13, 11, 15, 18, 14, 9),
        rows,
        blank=1,
    )
    yield signatures(Text("Prepared by|Approved by", "编制人|批准人"))


def programme(exercise: Exercise) -> Iterator[Block]:
    """Yield the exercise programme (table A.2)."""
    yield from overview(exercise)
    yield Heading(Text("Teams, roles and duties", "参演团队构成（单位、角色、职责分工）"))
    members = {
        group: join_unique(person.name for person in exercise.people if person.group == group)
        for group in get_args(Group)
    }
    yield table(
        Text("Group|Duty (proposed)|Names", "组别|职责（建议）|人员"),
        (24, 42, 34),
        [(*split_cells(words(f"group.{group}")), names) for group, names in members.items()],
    )
    yield Heading(Text("Content", "演练内容"))
    summaries = LINES.join(summary.heading for summary in exercise.summaries)
    back = [
        procedure.title + COLON + without_ids(procedure.back_out)
        for procedure in exercise.procedures
        if procedure.back_out
    ]
    rules = (
        Text(
            "Check the replica, open the desks, inject the fault, follow the plan, restore the replica, compare "
            "the data, seal the records.",
            "检查演练环境，开始模拟业务，注入故障，按预案处置，恢复环境，核对数据，封存记录。",
        ),
        "",
        words("programme.rules"),
        words("programme.abort"),
    )
    yield fields(words("programme.fields"), "", "", summaries, *rules, LINES.join([words("programme.back"), *back]))
    yield signatures(Text("Prepared by|Approved by", "编制人|批准人"))


def support_plan(exercise: Exercise) -> Iterator[Block]:
    """Yield the support plan (table A.3)."""
    details, runs = exercise.details, [summary.run_data.run for summary in exercise.summaries]
    yield fields(
        Text(
            "Subject|Scope|Needs|Purpose|Lead department|Supporting departments",
            "保障对象|保障范围|保障需求|保障目的|牵头单位/部门|配合单位/部门",
        ),
        exercise.title,
        words("replica"),
        "",
        "",
        details.department,
    )
    machines = join_unique(
        Text("A machine with {} processors and {} GiB of memory", "演练主机：{} 核处理器，{} GB 内存").format(*sizes)
        for run in runs
        if len(sizes := run.get("machine", "").split()[::2]) == 2
    )
    commits = join_unique(
        run.get("git", {}).get("commit", "")[:10]
        + (Text(", with local changes", "（含本地修改）") if run.get("git", {}).get("changed") else "")
        for run in runs
    )
    tools = Text("The lab, version {}; database: {}", "演练软件版本 {}；{}").format(commits or NONE, exercise.engines)
    checked = Text(
        'The machine checks of "lab doctor" are a precondition of starting the replica. The replica was '
        "healthy before {} of {} runs.",
        "主机自检通过后副本才能启动。共 {1} 场演练，其中 {0} 场开始前的环境检查正常。",
    ).format(sum(healthy(summary, "before") for summary in exercise.summaries), len(runs))
    people = join_unique(person.name for person in exercise.people if person.group in ("support", "technical"))
    yield fields(
        Text(
            "People|Funds|Rooms|Infrastructure|Communications|Technology|Safety|Checks",
            "人员保障|经费保障|场地保障|基础设施保障|通信保障|技术保障|安全保障|保障检查",
        ),
        people,
        "",
        details.place,
        machines,
        "",
        tools,
        Text(
            "The replica has private networks, and the lab refuses to change any other server. Patients' names "
            "are replaced in the attached records.",
            "副本使用独立网络，演练软件拒绝改动副本以外的服务器。所附记录中的患者姓名等已替换为代号。",
        ),
        checked,
    )
    yield from dict.fromkeys(NOTES[run["engine"]] for run in runs if run["engine"] in NOTES)
    yield signatures(Text("Prepared by|Approved by", "编制人|批准人"))


def evaluation_scheme(exercise: Exercise) -> Iterator[Block]:
    """Yield the evaluation scheme (table A.4), with the limits that each run stored before its first fault."""
    yield fields(
        Text("Time|Place|Subject|Method", "评估时间|评估地点|评估对象|评估形式"),
        "",
        "",
        exercise.title,
        Text(
            "The desks record every request and answer; afterwards this ledger is compared with the database. A "
            "run passes only if it meets every criterion. The evaluators then mark the nine items of form 09.",
            "各业务窗口逐笔记录请求和应答，演练后与数据库逐笔核对；全部指标达标方为通过。评估组再按《应急演练评估"
            "单》的九个项目评分。",
        ),
    )
    yield from evaluators(exercise)
    yield Heading(Text("Limits, fixed before each run", "限值（每场演练开始前确定）"))
    rows = [
        (
            summary.number,
            summary.title,
            format_seconds(summary.limit),
            0,
            join_unique(_further_limits(summary), SEMICOLON) or NONE,
        )
        for summary in exercise.summaries
    ]
    yield table(
        Text("Run|Scenario|Longest outage|Lost operations|Further limits", "场次|场景|中断时限|允许丢失笔数|其他限值"),
        (8, 42, 12, 10, 28),
        rows,
    )
    criteria = defaultdict(list)
    for summary in exercise.summaries:
        for finding in summary.verdict.findings:
            criteria[question(finding.checker)].append(str(summary.number))
    yield Heading(Text("Criteria", "评估指标"))
    where = {
        text: Text("all", "全部") if len(runs) == len(exercise.summaries) else join_unique(runs)
        for text, runs in criteria.items()
    }
    yield table(
        Text("No.|Criterion|Runs", "序号|评估指标|适用场次"),
        (8, 66, 26),
        [(number, *row) for number, row in enumerate(where.items(), 1)],
    )


def script(exercise: Exercise) -> Iterator[Block]:
    """Yield the script (table A.6): the steps of each run."""
    yield from overview(exercise)
    yield words("script.note")
    for summary in exercise.summaries:
        yield Heading(summary.heading)
        yield table(words("script.columns"), (14, 8, 13, 22, 31, 12), _script(summary))


def evaluators(exercise: Exercise) -> tuple[Heading, FormTable]:
    """Build the table of evaluators, with blank rows for more."""
    named = [(person.name, person.department) for person in exercise.people if person.group == "evaluation"]
    return Heading(Text("Evaluation team", "评估组成员")), table(
        Text("Name|Unit|Position|Expertise", "姓名|单位|职务|专长领域"),
        (24, 30, 20, 26),
        named,
        blank=max(1, 2 - len(named)),
    )


def healthy(summary: RunSummary, when: str) -> bool:
    """Return whether all health checks passed `before` or `after` the run."""
    return {mark.detail.get("healthy") for mark in summary.run_data.marks("steady") if mark.name == when} == {True}


def _further_limits(summary: RunSummary) -> Iterator[str]:
    if summary.stopped and not summary.record:
        yield (
            Text("stop during the procedure", "处置停机") + " " + format_seconds(summary.run_data.limits.planned_stop_s)
        )
    yield from (
        words(f"phase.{timing.phase}") + " " + format_seconds(timing.wanted)
        for timing in phases(summary)
        if timing.wanted
    )
    if summary.drill:
        yield Text("{} minutes allowed; pass mark {} of 100", "规定用时 {} 分钟；百分制，{} 分合格").format(
            f"{summary.drill.par:g}", PASS_SCORE
        )
    elif (plan := summary.run_data.run.get("plan_limits")) and summary.run_data.limits.rto_s != plan["rto_s"]:
        yield Text(
            "NOTE: not the plan's default limits (outage {})", "注意：与预案默认限值不同（默认中断时限 {}）"
        ).format(format_seconds(summary.run_data.run["plan_limits"]["rto_s"]))


def _script(summary: RunSummary) -> Iterator[Sequence[str]]:
    """Yield a run's script rows in time order. Steps without a time come last."""
    clauses, zero = read_catalogue().clauses, min((mark.time for mark in summary.faults), default=0.0)
    began, lab = {mark.clause: mark.time for mark in reversed(summary.steps)}, Text("the lab", "演练软件")
    automatic = [name for name in summary.clauses if name in clauses and clauses[name].kind is Kind.AUTOMATIC]
    rows = [
        (mark.time, True, [NONE, lab, fault_text(mark), *split_cells(words("script.inject"))])
        for mark in summary.faults
    ]
    if summary.drill:
        ticket = [
            NONE,
            summary.record["who"],
            summary.drill.ticket,
            words("script.solve"),
            words("script.passes", PASS_SCORE),
        ]
        rows.append((inf, False, ticket))
    for mark in summary.afternoon.of("declared") if summary.afternoon else ():
        rows.append(
            (mark.time, True, [NONE, words("seat.command"), describe_mark(mark), NONE, words("script.in_turn")])
        )
    for name in dict.fromkeys([*automatic, *summary.required_steps]):
        rows.append((began.get(name, zero if name in automatic else inf), name in began, _step(summary, name)))
    for time, recorded, (clause, *rest) in sorted(rows, key=lambda row: row[0]):
        yield clause, format_seconds(round(time - zero)) if recorded else NONE, *rest
    yield NONE, NONE, lab, words("script.compare"), NONE, words("script.back", format_seconds(summary.limit))


def _step(summary: RunSummary, name: str) -> list[str]:
    clause = read_catalogue().clauses.get(name)
    expected = (
        "restorable"
        if name == summary.run_data.required_steps.backup
        else "in_turn"
        if name in summary.required_steps
        else "unaided"
    )
    commands = LINES.join(_commands(clause.hand if clause else ()))
    return [
        format_clause_id(name),
        summary.who(name),
        summary.text(name),
        commands or NONE,
        words(f"script.{expected}"),
    ]


def _commands(commands: Sequence[ManualCommand]) -> Iterator[str]:
    for hosts, group in groupby(commands, lambda command: command.at):
        yield from [servers(hosts) + COLON] if hosts else []
        yield from (command.run or words(f"power.{command.power}") for command in group)
