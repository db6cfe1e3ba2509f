"""The departments' rules for the day on paper (`lab.sample.paper_rules`)."""

from __future__ import annotations

from lab.core.errors import CannotJudge
from lab.core.text import COMMA, Text
from lab.results.checkers.checker import (
    Checker,
    works_offline,
)
from lab.results.history import acknowledged
from lab.results.run_data import Evidence
from lab.results.verdict import Finding, Outcome
from lab.sample.paper_rules import broken_rules
from lab.sample.sheets import PaperDay, read_day


def check(evidence: Evidence) -> Finding:
    """Fails where a rule was broken; nothing was written, dispensed or examined; or the system was used during the work
    on paper, before its repair. Unknown without a record of the paper."""
    rows = evidence.rows("paper")
    if not rows:
        raise CannotJudge(Text("The run has no record of the paper", "本次演练没有手工单据的记录"))
    day = read_day(rows[0])
    wrong = [*broken_rules(day), *_used(evidence, day)]
    papers = {
        Text("slips", "挂号单"): day.slips,
        Text("pharmacy visits", "药房取药"): day.visits,
        Text("examinations", "检查"): day.examinations,
    }
    wrong += [Text("there were no {}", "没有{}").format(name) for name, sheets in papers.items() if not sheets]
    wrong += [] if day.settlements else [Text("no inpatient asked to settle", "没有住院患者要求结算")]
    counts: dict[str, int] = {name: len(sheets) for name, sheets in papers.items()}
    counts |= {Text("record numbers", "病案号"): len(day.records)}
    return Finding(
        "paper-rules",
        Outcome.FAIL if wrong else Outcome.PASS,
        Text("{}, {} rules broken", "{}，违反 {} 条规定").format(
            COMMA.join((Text("{} {}", "{1} {0}").format(count, name) for name, count in counts.items())), len(wrong)
        ),
        {**counts, "minutes on paper": round((day.ended - day.began) / 60, 1)},
        tuple(wrong[:50]),
    )


def _used(evidence: Evidence, day: PaperDay) -> list[str]:
    """Wards stop using the system and wait (4.2.10-2), and so does everybody else."""
    until = min([day.ended, *(mark.time for mark in evidence.marks("heal") if mark.time >= day.began)])
    servers = evidence.limits.servers
    used = [r for r in acknowledged(evidence.history) if r.server in servers and day.began <= r.time < until]
    return [
        Text(
            "4.2.10-2 the system was used: {} at {:.1f} s on {}",
            "4.2.10-2 仍使用了系统：第 {1:.1f} 秒在 {2} 上办理 {0}",
        ).format(r.operation, r.time, r.server)
        for r in used
    ]


CHECKER = Checker(
    check, Text("Did the departments keep the rules for paper?", "各科室是否遵守手工作业的规定？"), "4.2", works_offline
)
