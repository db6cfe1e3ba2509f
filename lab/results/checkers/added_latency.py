"""How much longer people wait for an answer after a fault that should not affect them."""

from __future__ import annotations

from statistics import quantiles

from lab.core.errors import CannotJudge
from lab.core.text import Text
from lab.results.checkers.attempts import since_first
from lab.results.checkers.checker import (
    Checker,
    follows,
)
from lab.results.checkers.windows import windows
from lab.results.run_data import Evidence
from lab.results.verdict import Finding, Outcome

LEAST = 20  # answers on either side; fewer have no 99th percentile
SECONDS = 10.0  # after the fault


def check(evidence: Evidence) -> Finding:
    """Fails where the 99th percentile of an operation's time, from its first attempt to its acknowledgement, grew by
    more than `added_latency_s` in the SECONDS after a fault. Unknown with fewer than LEAST operations on a side."""
    limit = evidence.limits.added_latency_s
    took = [(begun, attempt.ended - begun) for begun, attempt in since_first(evidence.history) if not attempt.bad]
    spans = windows(evidence)
    before = _p99([seconds for begun, seconds in took if begun + seconds < spans[0].start])
    after = [_p99([s for begun, s in took if _within(begun, begun + s, w.start, w.start + SECONDS)]) for w in spans]
    added = round(max(after) - before, 3)
    summary = Text(
        "99 % of answers within {:.2f} s after the fault, {:.2f} s before, limit {:g} s more",
        "99% 的应答用时：故障后 {:.2f} 秒以内，故障前 {:.2f} 秒以内，最多允许增加 {:g} 秒",
    ).format(max(after), before, limit)
    figures = {"before_p99_s": round(before, 3), "after_p99_s": round(max(after), 3), "added_s": added}
    details = (
        (
            Text(
                "99 % waited up to {:.2f} s after the fault, {:.2f} s before",
                "99% 的请求在故障后最多等待 {:.2f} 秒，故障前为 {:.2f} 秒",
            ).format(max(after), before),
        )
        if added > limit
        else ()
    )
    return Finding("added-latency", Outcome.FAIL if added > limit else Outcome.PASS, summary, figures, details)


def _within(begun: float, ended: float, start: float, end: float) -> bool:
    return ended >= start and begun < end


def _p99(values: list[float]) -> float:
    """Never more than the longest, beyond which `quantiles` estimates."""
    if len(values) < LEAST:
        raise CannotJudge(
            Text(
                f"{len(values)} answers are too few for a 99th percentile",
                f"只有 {len(values)} 次应答，不足以计算第 99 百分位数",
            ),
            todo=Text("At least {}", "至少需要 {} 次").format(LEAST),
        )
    return min(quantiles(values, n=100)[98], max(values))


CHECKER = Checker(
    check,
    Text("Did answers stay fast after the fault?", "故障后应答是否依然及时？"),
    "3.1.2-automatic",
    lambda run: follows(run, "3.1.2-") and not run.owed.procedure,
    timed=True,
)
