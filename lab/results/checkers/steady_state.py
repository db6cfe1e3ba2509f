"""Everything in service before the fault, and again after the procedure."""

from __future__ import annotations

from lab.core.errors import CannotJudge
from lab.core.terms import term
from lab.core.text import Text
from lab.results.checkers.checker import (
    Checker,
)
from lab.results.run_data import Evidence
from lab.results.verdict import Finding, Outcome


def check(evidence: Evidence) -> Finding:
    """Fails where the replica was not healthy before (then nothing after it means anything) or after. Unknown where
    either look is missing."""
    looks = {mark.detail.get("when"): mark for mark in evidence.marks("steady")}
    missing = [when for when in ("before", "after") if when not in looks]
    wrong = [
        Text("{}: {}", "{}：{}").format(term(when), reason)
        for when, mark in looks.items()
        if mark.detail.get("healthy") is not True
        for reason in mark.detail.get("reasons") or [Text("not healthy, no reason given", "异常，原因未注明")]
    ]
    if missing and not wrong:
        raise CannotJudge(
            Text("The replica's health was not checked {}", "缺少副本的健康检查：{}").format(
                Text(" and ", " 和 ").join(map(term, missing))
            )
        )
    summary = Text("not healthy", "状态异常") if wrong else Text("healthy before and after", "演练前后均正常")
    return Finding("steady-state", Outcome.FAIL if wrong else Outcome.PASS, summary, {}, tuple(wrong))


CHECKER = Checker(check, Text("Was everything in service before and after?", "演练前后是否一切正常？"))
