"""Forms 06 to 08: who was there and what happened (GB/T 38645-2020, tables A.7 and A.8)."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from datetime import datetime

from lab.core.text import COLON, SEMICOLON, Text
from lab.plan.engine_note import SIMULATED
from lab.results.checkers.attempts import attempts
from lab.results.checkers.procedure import OFFLINE_DECISION
from lab.results.run_data import Mark
from lab.results.seal.runs import SEAL_DISCLAIMER
from lab.training.dossier import exercise_results
from lab.training.dossier.exercise import Exercise
from lab.training.dossier.figures import format_level_change, lost_money
from lab.training.dossier.form import Block, Heading, fields, overview, signatures, table
from lab.training.dossier.plan_forms import healthy
from lab.training.dossier.run_summary import RunSummary, fault_text
from lab.training.dossier.words import (
    LINES,
    NONE,
    display_name,
    format_clause_id,
    format_datetime,
    format_seconds,
    join_unique,
    servers,
    split_cells,
    with_servers,
    words,
)
from lab.training.drills.words import describe_event

SIGN_IN_LINES = 14
MAX_COMMAND_CHARS = 300  # of a typed command; shell.txt has all of it


def sign_in(exercise: Exercise) -> Iterator[Block]:
    """Yield the sign-in sheet, whose signatures confirm the key's fingerprint and the records' digest."""
    yield fields(
        words("sign_in.head"), exercise.title, exercise.period, exercise.details.place, exercise.signer, exercise.digest
    )
    yield Text(
        "By signing, I confirm that I attended, and that the fingerprint and digest above are those shown on "
        "the screen. {}",
        "签名即确认本人到场，且上述指纹和摘要值与屏幕显示一致。{}",
    ).format(SEAL_DISCLAIMER)
    rows = [
        (person.name, person.department, split_cells(words(f"group.{person.group}"))[0]) for person in exercise.people
    ]
    yield table(
        Text("Name|Department|Role|In|Out|Signature", "姓名|科室|角色|签到时间|签退时间|签名"),
        (16, 20, 18, 12, 12, 22),
        rows,
        blank=max(2, SIGN_IN_LINES - len(rows)),
    )


def incidents(exercise: Exercise) -> Iterator[Block]:
    """Yield an incident report (table A.7) for each run."""
    yield Text(
        "EXERCISE. These incidents were staged; no real patient was affected.",
        "【演练】以下均为模拟事件，未影响真实患者。",
    )
    yield fields(
        Text(
            "Organisation|Telephone, fax|Issued by|Contact (with mobile)",
            "机构名称|联系电话、传真|签发人|联系方式（含手机）",
        ),
        exercise.details.hospital,
    )
    for summary in exercise.summaries:
        yield Heading(summary.heading)
        when = (
            Text("{}, on the replica", "{}，副本（仿真环境）").format(
                format_datetime(summary.at(summary.faults[0].time))
            )
            if summary.faults
            else NONE
        )
        story = _log(summary, steps=False) or [NONE]
        cause = Text("Injected for the exercise: {}", "演练注入的故障：{}").format(
            join_unique(map(fault_text, summary.faults), SEMICOLON) or NONE
        )
        yield fields(
            Text(
                "Reported at, by|Time and place|What happened|Who was affected, how badly, and the loss|Cause and "
                "nature|Measures and their effect|Help needed from others",
                "报告时间、报告人|事件发生时间、地点|事件简要经过|事件影响范围、影响程度、影响人数、经济损失情况|"
                "事件导致的后果、发生原因和事件性质判断|已采取的措施及效果|需要有关部门和单位协助处置的有关事宜",
            ),
            "",
            when,
            LINES.join(story),
            _impact(summary),
            cause,
            _measures(summary),
        )


def record(exercise: Exercise) -> Iterator[Block]:
    """Yield the exercise record (table A.8): each run in the standard's four phases."""
    yield from overview(exercise)
    yield Text("Means of recording: text, logged automatically. {}", "记录手段：文字（软件自动记录）。{}").format(
        exercise.performers
    )
    for summary in exercise.summaries:
        yield Heading(summary.heading)
        yield table(
            Text(
                "Phase|From, to|Course of the exercise|Participants' performance|Deviations and their handling",
                "演练阶段|起止时间|演练过程控制情况|参演人员表现|意外情况及其处置",
            ),
            (12, 10, 48, 14, 16),
            _phases(summary),
        )
        yield from exercise_results.observations(summary.afternoon) if summary.afternoon else ()
    yield signatures(Text("Recorded by", "记录人"))


def _impact(summary: RunSummary) -> str:
    failed, figures, money = (
        [attempt for attempt in attempts(summary.run_data.history) if attempt.bad],
        summary.verdict.figures,
        lost_money(summary),
    )
    whom = Text("Desks using: {}; operations held up: {}", "使用{}的窗口共 {} 笔业务受阻").format(
        servers(sorted(attempt.server for attempt in failed)), len({attempt.key for attempt in failed})
    )
    lines = [
        whom if failed else Text("No request failed at any desk", "各窗口均无请求失败"),
        Text("no recovery was measured", "未测得业务恢复")
        if summary.outage is None
        else Text("longest outage {}", "最长中断 {}").format(format_seconds(summary.outage)),
    ]
    lines += (
        [
            Text("main system stopped for a further {} during the procedure", "处置期间主系统另停机 {}").format(
                format_seconds(summary.stopped)
            )
        ]
        if summary.stopped
        else []
    )
    lines += [SIMULATED] if summary.stopped or figures.get("simulated") else []
    lines += (
        []
        if figures["lost"] is None
        else [
            Text("{} operations confirmed, {} lost", "已确认业务 {} 笔，丢失 {} 笔").format(
                figures["operations"], figures["lost"]
            )
        ]
    )
    return SEMICOLON.join(
        lines if money is None else [*lines, Text("money lost {} yuan", "丢失金额 {} 元").format(f"{money:.2f}")]
    )


def _measures(summary: RunSummary) -> str:
    done = join_unique(format_clause_id(mark.clause) for mark in summary.steps if mark.detail.get("status") == "ok")
    by = (
        Text("Steps performed: {}.", "已执行预案步骤：{}。").format(done)
        if done
        else Text("No manual step of the plan was performed.", "未执行人工处置步骤。")
    )
    if summary.afternoon:
        declared = map(exercise_results.describe_mark, summary.afternoon.of("declared"))
        by = Text("{}.", "{}。").format(join_unique(declared, SEMICOLON) or NONE)
    return Text("{} Result: {}.", "{}结论：{}。").format(
        words("by.trainee", summary.record["who"]) if summary.record else by, words(f"outcome.{summary.outcome}")
    )


def _phases(summary: RunSummary) -> Iterator[Sequence[str]]:
    run_data, names = (
        summary.run_data,
        split_cells(Text("Preparation|Execution|End|Recovery", "系统准备及启动|演练执行|演练结束与终止|系统恢复")),
    )
    acts = [mark for mark in run_data.timeline if _describe_mark(summary, mark) or mark.kind in ("entered", "feedback")]
    begin = min((mark.time for mark in acts), default=run_data.end)
    end = max([begin, *(mark.end for mark in acts), summary.record.get("at", 0) - summary.at(0).timestamp()])
    broken_off = bool(summary.verdict.finding("completed") or summary.verdict.finding("assertions"))
    ending = "record.broken_off" if broken_off or (summary.record and not summary.record["solved"]) else "record.ended"
    mark = (
        Text("{}: {} points; hints: {}", "{}：{} 分，提示 {} 次").format(
            summary.record["who"], summary.record["points"], summary.record["hints"]
        )
        if summary.record
        else ""
    )
    yield names[0], _span(summary, 0, begin), words("record.ready" if healthy(summary, "before") else "record.unready")
    yield (
        names[1],
        _span(summary, begin, end),
        LINES.join(_log(summary, steps=True)),
        mark,
        LINES.join(text for text, _ in summary.findings),
    )
    yield names[2], f"{summary.at(end):%H:%M:%S}", words(ending)
    yield (
        names[3],
        _span(summary, end, run_data.end),
        words("record.well" if healthy(summary, "after") else "record.unwell"),
    )


def _span(summary: RunSummary, begin: float, end: float) -> str:
    return f"{summary.at(begin):%H:%M:%S}\n{summary.at(end):%H:%M:%S}"


def _log(summary: RunSummary, *, steps: bool) -> list[str]:
    """Return a run's events as timestamped lines; with `steps`, also every step and command."""
    marks = [mark for mark in summary.run_data.timeline if mark.kind != "step" or (steps and mark in summary.steps)]
    marks = [mark for mark in marks if steps or mark.kind not in ("typed", "reported")]
    lines = [(summary.at(mark.time), _describe_mark(summary, mark)) for mark in marks]
    for event in summary.events:
        if event.kind != "fault" and (steps or event.kind not in ("typed", "hint", "looked")):
            typed = Text("typed on {}: {}", "在{}上执行：{}").format(
                display_name("host", event.where), event.what[:MAX_COMMAND_CHARS]
            )
            lines.append(
                (
                    datetime.fromtimestamp(event.at, summary.zone),
                    typed if event.kind == "typed" else with_servers(describe_event(event)),
                )
            )
    return [f"{at:%H:%M:%S} " + text for at, text in sorted(lines, key=lambda line: line[0]) if text]


def _describe_mark(summary: RunSummary, mark: Mark) -> str:
    if mark.kind in ("fault", "loss"):
        return fault_text(mark)
    if mark.kind == "step":
        how = "step.ok" if mark.detail.get("status") == "ok" else "step.failed"
        return words(
            how, format_clause_id(mark.clause), summary.who(mark.clause), format_seconds(round(mark.end - mark.time, 1))
        )
    if mark.kind == "typed":
        return Text("typed on {}: {}", "在{}上执行：{}").format(
            display_name("host", mark.detail["host"]), mark.detail["said"][:MAX_COMMAND_CHARS]
        )
    if summary.afternoon and "change" in mark.detail:
        return exercise_results.describe_mark(mark)
    if mark.kind == "phase" and mark.name in ("declare", "return"):
        return format_level_change(mark.detail["change"]) + COLON + words(f"phase.{mark.name}")
    if mark.kind == "decision":
        return words("decided.desktop" if mark.name == OFFLINE_DECISION else "decided.emergency")
    if mark.kind == "address_change":
        return words("mark.address_change", servers([mark.detail["desks_of"]]), servers([mark.detail["to"]]))
    if mark.kind == "night":
        return words("night.failed" if mark.detail.get("failed") else "night.ok")
    if mark.kind in ("detected", "fenced", "takeover", "restore") or (mark.kind == "heal" and not summary.record):
        return words(f"mark.{mark.kind}", servers(str(mark.detail.get("to") or mark.detail.get("host")).split(", ")))
    return ""
