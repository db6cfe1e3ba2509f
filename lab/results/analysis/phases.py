"""The phases of a failover, from the fault to the first answer after it."""

from dataclasses import dataclass
from math import inf
from typing import Any

from lab.core.terms import translate_status_word
from lab.core.text import Text, _
from lab.results.analysis.attempts import attempts_from_ledger
from lab.results.analysis.availability import (
    AvailabilityState,
    ClientGroupAvailability,
    TimeInterval,
    compute_availability,
)
from lab.results.analysis.user_outages import HANGING_S
from lab.results.analysis.windows import list_periods_after_faults
from lab.results.run_data import RunData
from lab.results.timeline import Kind

EVENT_NAMES = {
    "detected": _("the cluster detected the failure"),
    "fenced": _("the failed node was fenced"),
    "takeover": _("the database moved"),
}

MILESTONES = "milestones"  # the verdict's figure with `list_first_recovery`
FIRST_COMMIT = _("first commit through an application server")


@dataclass(frozen=True)
class RecoveryMilestone:
    """An event during the recovery from a fault, such as the fencing of the failed node.

    Attributes:
        fault: The number of the fault in the run, starting at 1.
        since: The seconds since the fault.
        step: The seconds since the previous event.
    """

    fault: int
    name: str
    since: float
    step: float


def list_recovery_milestones(run_data: RunData) -> list[RecoveryMilestone]:
    """List the recovery events after each fault, with their times.

    The events are fault detection, fencing, failover and the end of each client group's longest outage. An outage
    belongs to the fault only if it began with the fault or the cluster's reaction, or if requests failed in it.
    """
    milestones, groups = [], compute_availability(run_data)
    failures = [attempt.ended for attempt in attempts_from_ledger(run_data.history) if attempt.is_service_failure]
    for number, window in enumerate(list_periods_after_faults(run_data), 1):
        events = [
            (mark.time, EVENT_NAMES[mark.kind])
            for mark in run_data.timeline
            if mark.kind in EVENT_NAMES and window.start <= mark.time <= window.end
        ]
        last_sign = max([window.fault.end, *(time for time, _name in events)])
        failed = [time for time in failures if time < window.end]
        for group in groups:
            outages = [
                gap
                for gap in group.periods[AvailabilityState.OUTAGE]
                if window.start < gap.end and gap.start < window.end
                if gap.start < last_sign + HANGING_S or any(gap.start <= time <= gap.end for time in failed)
            ]
            if outages:
                events += _list_returns_to_work(group, max(outages, key=lambda gap: gap.seconds))
        previous = window.start
        for time, name in sorted(events):
            milestones.append(RecoveryMilestone(number, name, time - window.start, time - previous))
            previous = time
    return milestones


def list_first_recovery(run_data: RunData) -> list[list[Any]]:
    """List the name of each recovery event after the first fault, with the seconds since that fault."""
    return [[phase.name, round(phase.since, 2)] for phase in list_recovery_milestones(run_data) if phase.fault == 1]


def _list_returns_to_work(group: ClientGroupAvailability, outage: TimeInterval) -> list[tuple[float, Text]]:
    """Return when the main system served the clients after an outage, and when they began to use a fallback in it."""
    name, served = translate_status_word(group.name), group.periods[AvailabilityState.SERVED]
    since = max((period.end for period in served if period.end <= outage.start), default=0.0)
    until = min((period.start for period in served if period.start >= outage.end), default=inf)
    fallbacks = [period.start for period in group.periods[AvailabilityState.FALLBACK] if since <= period.start < until]
    events = [(time, _("{} clients work on a fallback").format(name)) for time in fallbacks[:1]]
    return [*events, (until, _("{} clients served again").format(name))] if until < inf else events


def seconds_from_fault_to_each_event(run_data: RunData) -> dict[str, float]:
    """Map the name of each recovery event to the seconds from the fault to its first occurrence.

    Examples are fencing, failover and the first commit by a client after the outage. Raises RunDataIncomplete
    if no fault was injected.
    """
    events = [
        (FIRST_COMMIT if p.name.endswith("served again") else p.name, p.since)
        for p in list_recovery_milestones(run_data)
    ]
    fault = run_data.faults[0].time
    events += [
        (_("{} started").format(m.detail.resource), m.time - fault) for m in run_data.timeline_entries(Kind.STARTED)
    ]
    first: dict[str, float] = {}
    for name, since in sorted(events, key=lambda item: item[1]):
        first.setdefault(name, round(since, 3))
    return first
