"""Whether the database moved to the other node if it had to, and stayed if it had to."""

from __future__ import annotations

from lab.core.errors import CannotJudge
from lab.core.terms import term
from lab.core.text import Text
from lab.plan.limits import Takeover
from lab.results.checkers.checker import (
    Checker,
    escalates,
)
from lab.results.checkers.windows import Window, windows
from lab.results.run_data import Evidence
from lab.results.verdict import Finding, Outcome

STAYED = Text("after {} the database stayed on {}", "{} 之后数据库仍在 {} 上")
MOVED = Text("after {} the database moved from {} to {}", "{} 之后数据库从 {} 切换到了 {}")


def check(evidence: Evidence) -> Finding:
    """Judges by the samples of who has the database open, not by what the cluster says of itself: required fails
    where no other node opened it after a fault, forbidden fails where one did. Unknown without samples on both sides
    of a fault."""
    wanted = evidence.limits.takeover
    if wanted is Takeover.ALLOWED:
        return Finding(
            "takeover", Outcome.NOT_CHECKED, Text("the database may move or stay", "数据库可以切换，也可以不切换")
        )
    moves = [(span.fault, *_before_and_after(evidence, span)) for span in windows(evidence)]
    bad = [move for move in moves if _wrong(wanted, move[1], move[2])]
    moved = [f"{fault.name or fault.detail.get('fault')}: {old} -> {new}" for fault, old, new in moves]
    details = tuple((STAYED if old == new else MOVED).format(fault.name, old, new) for fault, old, new in bad)
    return Finding(
        "takeover",
        Outcome.FAIL if bad else Outcome.PASS,
        Text("takeover {}: {}", "{}接管：{}").format(term(wanted.value), "; ".join(moved)),
        {"moved": sum(old != new for _, old, new in moves)},
        details,
    )


def _wrong(wanted: Takeover, old: str, new: str) -> bool:
    return (wanted is Takeover.REQUIRED and old == new) or (wanted is Takeover.FORBIDDEN and old != new)


def _before_and_after(evidence: Evidence, span: Window) -> tuple[str, str]:
    steps = [mark.time for mark in evidence.marks("step") if mark.time > span.start]
    end = min([span.end, *steps])
    before = [sample.open for sample in evidence.samples if sample.time < span.start and sample.open]
    after = [sample.open for sample in evidence.samples if span.start <= sample.time <= end and sample.open]
    if not before or not after:
        raise CannotJudge(
            Text(
                "No sample shows who had the database open before and after the fault",
                "采样未显示故障前后数据库在哪个节点上",
            )
        )
    others = [host for hosts in after for host in hosts if host not in before[-1]]
    return before[-1][0], others[-1] if others else before[-1][0]


CHECKER = Checker(
    check,
    Text("Did the database move exactly when it had to?", "数据库是否该切换时切换、不该切换时不动？"),
    "3.1-one-automatic",
    lambda run: not escalates(run),
)
