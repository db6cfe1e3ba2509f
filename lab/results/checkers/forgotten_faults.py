"""No fault is left behind on the replica."""

from __future__ import annotations

from lab.core.errors import CannotJudge
from lab.core.text import Text
from lab.results.checkers.checker import (
    Checker,
)
from lab.results.run_data import Evidence
from lab.results.verdict import Finding, Outcome


def check(evidence: Evidence) -> Finding:
    """Fails where the search after the last heal found a fault, or where a fault was neither healed nor followed by
    such a search. Unknown without the search."""
    sweeps = evidence.marks("sweep")
    if not sweeps:
        raise CannotJudge(Text("The run did not look for leftover faults", "没有检查是否有残留故障"))
    last = sweeps[-1]
    left = [str(item) for item in last.detail.get("left", [])]
    if last.time < evidence.faults[-1].time:
        raise CannotJudge(
            Text("The search for leftover faults came before the last fault", "残留故障的检查早于最后一次故障")
        )
    return Finding(
        "forgotten-faults",
        Outcome.FAIL if left else Outcome.PASS,
        Text("{} injected, {} left behind", "注入 {} 个，残留 {} 个").format(len(evidence.faults), len(left)),
        {"injected": len(evidence.faults), "left": len(left)},
        tuple(left),
    )


CHECKER = Checker(check, Text("Was every fault removed?", "所有故障是否都已清除？"))
