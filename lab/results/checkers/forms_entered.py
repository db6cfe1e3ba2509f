"""In an exercise with people, every numbered form that was written is in the database once."""

from __future__ import annotations

from lab.core.errors import CannotJudge
from lab.core.text import Text
from lab.results.checkers.afternoon import TO_PAPER, Afternoon
from lab.results.checkers.checker import EXERCISE, Checker, purpose
from lab.results.run_data import Evidence
from lab.results.verdict import Finding, Outcome


def check(evidence: Evidence) -> Finding:
    """Fails where a form was not entered after the recovery, or more than once. Unknown without final reads, and where
    no desk worked on paper."""
    afternoon = Afternoon(evidence.timeline, evidence.run.get("exercise", {}))
    if not afternoon.of("served", TO_PAPER):
        raise CannotJudge(Text("No desk worked on paper", "没有窗口转入手工作业"))
    forms = afternoon.forms({row["op_key"] for row in evidence.rows("operations")})
    wrong = [Text("form {} was not entered", "手工单 {} 没有补录").format(one) for one in forms.missing]
    wrong += [Text("form {} was entered more than once", "手工单 {} 重复补录").format(one) for one in forms.twice]
    counts = {name: len(numbers) for name, numbers in forms._asdict().items()}
    return Finding(
        "forms-entered",
        Outcome.FAIL if wrong else Outcome.PASS,
        Text(
            "{written} forms written, {missing} missing, {twice} entered twice",
            "手工单共 {written} 张，漏录 {missing} 张，重录 {twice} 张",
        ).format(**counts),
        counts,
        tuple(wrong),
    )


CHECKER = Checker(
    check,
    Text("Was every paper form entered exactly once?", "手工单是否全部补录且没有重复？"),
    "4.2",
    lambda run: purpose(run) == EXERCISE and TO_PAPER in run.limits.level_changes,
    drills=True,
)
