"""The period after each fault, in which the service must come back by itself."""

from __future__ import annotations

from dataclasses import dataclass

from lab.results.run_data import Evidence, Mark


@dataclass(frozen=True)
class Window:
    """From a fault to the next fault, the next planned stop, or the end of the workload."""

    fault: Mark
    start: float
    end: float


def windows(evidence: Evidence) -> list[Window]:
    """One window per fault. Raises CannotJudge where there was no fault."""
    return [Window(fault, fault.time, _next(evidence, fault.time)) for fault in evidence.faults]


def _next(evidence: Evidence, since: float) -> float:
    """The end of a window: when something disturbs the service again, or the desks stop."""
    times = [mark.time for mark in (*evidence.faults, *evidence.marks("planned_stop"))]
    return min([time for time in (*times, workload_end(evidence)) if time > since], default=evidence.end)


def workload_end(evidence: Evidence) -> float:
    """When the desks stopped sending: the workload mark's end, or the last request sent."""
    ends = [mark.until for mark in evidence.marks("workload") if mark.until is not None]
    sent = [record.time for record in evidence.history if record.phase == "invoke"]
    return max(ends) if ends else max(sent, default=evidence.end)
