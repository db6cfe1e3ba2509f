"""Attempts that failed after a fault that must have no effect, or only a limited one."""

from __future__ import annotations

from math import inf

from lab.core.privacy import error_code
from lab.core.text import Text
from lab.results.checkers.attempts import Attempt, attempts
from lab.results.checkers.checker import (
    Checker,
)
from lab.results.checkers.windows import windows
from lab.results.run_data import Evidence
from lab.results.verdict import Finding, Outcome


def check(evidence: Evidence) -> Finding:
    """Fails where more than `failed_attempts` of the attempts between a fault and the next planned stop failed."""
    limit, hit = evidence.limits.failed_attempts, _failed(evidence)
    figures = {"failed_attempts": len(hit)}
    details = tuple(
        f"{a.invoked:.3f} s {a.server} {a.operation} {a.key}: {error_code(a.error) or 'no answer'}" for a in hit[:20]
    )
    if limit is None:
        return Finding(
            "no-failures",
            Outcome.NOT_CHECKED,
            Text(
                f"{len(hit)} attempts failed after the fault, no limit is set",
                f"故障后有 {len(hit)} 次请求失败，未设上限",
            ),
            figures,
        )
    outcome = Outcome.PASS if len(hit) <= limit else Outcome.FAIL
    return Finding(
        "no-failures",
        outcome,
        Text(
            f"{len(hit)} attempts failed after the fault, limit {limit}",
            f"故障后有 {len(hit)} 次请求失败，上限 {limit} 次",
        ),
        figures,
        details,
    )


def given_up_early(evidence: Evidence, patience: float) -> int:
    """How many of the failed attempts were merely slow: their request was served within `patience` times the time
    after which they were given up. An error that came at once is never one of them."""
    served = {one.key: one.ended for one in reversed(attempts(evidence.history)) if not one.bad}
    return sum(
        one.key in served and served[one.key] - one.invoked <= patience * one.seconds < inf for one in _failed(evidence)
    )


def _failed(evidence: Evidence) -> list[Attempt]:
    spans = windows(evidence)
    return [
        attempt
        for attempt in attempts(evidence.history)
        if attempt.bad and any(span.start <= attempt.ended and attempt.invoked < span.end for span in spans)
    ]


CHECKER = Checker(check, Text("Did no more requests fail than allowed?", "失败的请求是否未超过限额？"), timed=True)
