"""How long each application server was out of service: after each fault (RTO), and after each planned stop."""

from __future__ import annotations

from bisect import bisect_left, bisect_right
from collections.abc import Sequence

from lab.checkers.attempts import Attempt, attempts
from lab.checkers.checker import (
    Checker,
)
from lab.checkers.windows import Window, undisturbed, windows
from lab.evidence import Evidence
from lab.limits import Limits
from lab.text import Text
from lab.verdict import Finding, Outcome


def check(evidence: Evidence) -> Finding:
    """Fails where a server's outage after a fault is longer than `rto_s`, or it did not come back before the window's
    end; where it is longer than `undisturbed_s` after a planned stop; and where such a stop took longer than
    `planned_stop_s`. Its figure `after_fault_s` is the longest outage without the lull between the last answer and the
    fault, which depends on when patients happen to come."""
    limits = evidence.limits
    everything = attempts(evidence.history)
    own = {server: [a for a in everything if a.server == server] for server in limits.servers}
    spans = windows(evidence)
    measured = {
        (index, server): _until_the_next(tries, window, spans[-1], limits.sustained_s)
        for index, window in enumerate(spans, 1)
        for server, tries in own.items()
    }
    bad = {where: outage for where, outage in measured.items() if outage is None or outage > limits.rto_s}
    afterwards = [*_too_long(evidence), *_disturbed(evidence, own)]
    worst_first = sorted(measured, key=lambda where: where not in bad)
    known = [outage for outage in measured.values() if outage is not None]
    longest = round(max(known), 3) if known and len(known) == len(measured) else None
    since = [
        longest_outage(own[server], spans[i - 1], limits.sustained_s, spans[i - 1].start) for i, server in measured
    ]
    figures = {"outage_s": longest, "after_fault_s": longest and _rounded(max(filter(None, since), default=None))}
    return Finding(
        "outage",
        Outcome.FAIL if bad or afterwards or not measured else Outcome.PASS,
        Text("longest outage {}, limit {:g} s", "最长中断 {}，时限 {:g} 秒").format(_words(longest), limits.rto_s),
        {**figures, **{f"fault {i}, {server}": _rounded(v) for (i, server), v in measured.items()}},
        (
            *afterwards,
            *(
                Text("fault {}: {} {}", "故障 {}：{} {}").format(i, server, _words(measured[i, server]))
                for i, server in worst_first
            ),
        ),
    )


def _too_long(evidence: Evidence) -> list[Text]:
    limit = evidence.limits.planned_stop_s
    stops = evidence.marks("planned_stop")
    return [
        Text(f"the planned stop at {stop.time:.1f} s never ended", f"第 {stop.time:.1f} 秒开始的计划停机一直未结束")
        for stop in stops
        if stop.until is None
    ] + [
        Text(
            "the planned stop at {:.1f} s took {:.1f} s, limit {:g} s",
            "第 {:.1f} 秒开始的计划停机用时 {:.1f} 秒，时限 {:g} 秒",
        ).format(stop.time, stop.end - stop.time, limit)
        for stop in stops
        if stop.end - stop.time > limit
    ]


def _disturbed(evidence: Evidence, own: dict[str, list[Attempt]]) -> list[Text]:
    limits, spans = evidence.limits, undisturbed(evidence)
    return [
        Text(
            "{} {} after the planned stop that ended at {:.1f} s, limit {:g} s",
            "计划停机于第 {2:.1f} 秒结束后，{0} 中断 {1}，时限 {3:g} 秒",
        ).format(server, _words(outage), window.start, limits.undisturbed_s)
        for window in spans
        for server, tries in own.items()
        for outage in [longest_outage(tries, window, limits.sustained_s, window.start)]
        if _exceeds(outage, window, spans[-1], limits)
    ]


def _exceeds(outage: float | None, window: Window, last: Window, limits: Limits) -> bool:
    """Where the next planned stop came before the limit, a server that was not yet back may have come back in time."""
    if outage is None:
        return window is last or window.end - window.start > limits.undisturbed_s
    return outage > limits.undisturbed_s


def _until_the_next(own: Sequence[Attempt], window: Window, last: Window, sustained_s: float) -> float | None:
    """The longest outage; where the next fault came so soon that too few had asked, and none in vain, the time until
    then. If it goes on, it counts there, too."""
    outage = longest_outage(own, window, sustained_s)
    in_vain = any(a.bad and a.ended >= window.start and a.invoked <= window.end for a in own)
    served = [a.ended for a in own if not a.bad and a.ended < window.start]
    return window.end - max(served) if outage is None and served and not in_vain and window is not last else outage


def longest_outage(
    own: Sequence[Attempt], window: Window, sustained_s: float, served_until: float | None = None
) -> float | None:
    """The longest time between two moments of sustained service, starting with the last acknowledgement before the
    fault, or `served_until`; None where the server never came back. Service is sustained at an acknowledgement after
    which another comes, and no request sent goes bad, for `sustained_s` seconds."""
    good = [a.ended for a in own if not a.bad and a.ended <= window.end]
    bad = sorted(a.invoked for a in own if a.bad)
    before = bisect_left(good, window.start)
    if served_until is None and not before:
        return None
    served = [time for time in good[before:] if _sustained(time, good, bad, window.end, sustained_s)]
    if not served:
        return None
    moments = [good[before - 1] if served_until is None else served_until, *served]
    gaps = [later - earlier for earlier, later in zip(moments, moments[1:], strict=False)]
    return max([*gaps, window.end - served[-1] - sustained_s])


def _sustained(time: float, good: Sequence[float], bad: Sequence[float], end: float, sustained_s: float) -> bool:
    until = min(time + sustained_s, end)
    if bisect_right(bad, until) > bisect_left(bad, time):
        return False
    return bisect_right(good, until) - bisect_right(good, time) > 0


def _rounded(outage: float | None) -> float | None:
    return None if outage is None else round(outage, 3)


def _words(outage: float | None) -> str:
    return Text("never came back", "始终未恢复") if outage is None else Text(f"{outage:.2f} s", f"{outage:.2f} 秒")


CHECKER = Checker(check, Text("Did the service come back in time?", "业务是否按时恢复？"), timed=True)
