"""Whether each group of clients was served again in time (RTO), and each planned stop ended in time."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import Any

from lab.core.terms import term
from lab.core.text import COMMA, Text, labelled
from lab.results.checkers.availability import ClientGroup, Period, ServiceClass, availability, planned_stops
from lab.results.checkers.checker import Checker
from lab.results.run_data import Evidence
from lab.results.verdict import Finding, Outcome

SECONDS = Text("{:.2f} s", "{:.2f} 秒")
NEVER = Text("never came back", "始终未恢复")
LEFT_BEHIND = Text(
    "{}: an operation waited {:.2f} s while the others were served, limit {:g} s",
    "{}：其他业务正常时，有一笔业务等待了 {:.2f} 秒，时限 {:g} 秒",
)


def check(evidence: Evidence) -> Finding:
    """Fail if an outage or a planned stop exceeds its limit, or a group is not served at the end.

    The figures are seconds, each for the group that fared worst: `outage_s` is the longest unplanned outage (None if
    a group never came back), `outage_limit_s` its limit, and `planned_s` the sum of the planned stops. `simulated`
    tells whether that outage includes lettered steps. Without a fault, the verdict is unknown.
    """
    first_fault, groups = evidence.faults[0], availability(evidence)
    problems = [*_late(evidence, groups), *_long_stops(evidence)]
    group = max(groups, key=lambda group: group.longest_outage.seconds)
    longest = group.longest_outage if group.longest_outage.seconds else Period(first_fault.time, first_fault.time)
    steps = [step for step in evidence.marks("step") if step.detail.get("status") != "skipped"]
    figures: dict[str, Any] = {
        "outage_s": round(longest.seconds, 3) if all(group.recovered for group in groups) else None,
        "outage_limit_s": _limit(evidence, groups, group, longest),
        "planned_s": round(max(group.seconds(ServiceClass.PLANNED) for group in groups), 3),
        "simulated": any(longest.start < edge < longest.end for step in steps for edge in (step.time, step.end)),
    }
    summary = Text(
        "longest outage {}, limit {:g} s; planned stops {}", "最长中断 {}，时限 {:g} 秒；计划停机 {}"
    ).format(
        NEVER if figures["outage_s"] is None else SECONDS.format(longest.seconds),
        figures["outage_limit_s"],
        SECONDS.format(figures["planned_s"]),
    )
    details = (*problems, *map(_totals, groups))
    return Finding("outage", Outcome.FAIL if problems else Outcome.PASS, summary, figures, details)


def _limit(evidence: Evidence, groups: Sequence[ClientGroup], group: ClientGroup, outage: Period) -> float:
    """Choose `wait_s` while only other groups have a fallback, `undisturbed_s` after a planned stop, else `rto_s`."""
    fallbacks = (period for other in groups for period in other.periods[ServiceClass.FALLBACK])
    if not group.periods[ServiceClass.FALLBACK] and any(
        outage.start < period.start < outage.end for period in fallbacks
    ):
        return evidence.limits.wait_s
    faults = [mark.time for mark in evidence.timeline if mark.kind in ("fault", "loss") and mark.time <= outage.end]
    after_a_stop = any(max(faults, default=0.0) < stop.end <= outage.start for stop in planned_stops(evidence))
    return evidence.limits.undisturbed_s if after_a_stop else evidence.limits.rto_s


def _late(evidence: Evidence, groups: Sequence[ClientGroup]) -> Iterator[Text]:
    late = Text(
        "{}: no service for {:.2f} s from second {:.1f}, limit {:g} s",
        "{0}：自第 {2:.1f} 秒起中断 {1:.2f} 秒，时限 {3:g} 秒",
    )
    for group in groups:
        if not group.recovered:
            yield labelled(term(group.name), NEVER)
        if group.left_behind_s > evidence.limits.rto_s:
            yield LEFT_BEHIND.format(term(group.name), group.left_behind_s, evidence.limits.rto_s)
        for outage in group.periods[ServiceClass.OUTAGE]:
            if outage.seconds > (limit := _limit(evidence, groups, group, outage)):
                yield late.format(term(group.name), outage.seconds, outage.start, limit)


def _long_stops(evidence: Evidence) -> Iterator[Text]:
    limit = evidence.limits.planned_stop_s
    for mark in evidence.marks("planned_stop"):
        if mark.until is None:
            yield Text("the planned stop at {:.1f} s never ended", "第 {:.1f} 秒开始的计划停机一直未结束").format(
                mark.time
            )
    for stop in planned_stops(evidence):
        if stop.seconds > limit:
            yield Text(
                "the planned stop at {:.1f} s took {:.1f} s, limit {:g} s",
                "第 {:.1f} 秒开始的计划停机用时 {:.1f} 秒，时限 {:g} 秒",
            ).format(stop.start, stop.seconds, limit)


def _totals(group: ClientGroup) -> Text:
    totals = (term(service) + " " + SECONDS.format(group.seconds(service)) for service in ServiceClass)
    return labelled(term(group.name), COMMA.join(totals))


CHECKER = Checker(check, Text("Did the service come back in time?", "业务是否按时恢复？"), timed=True)
