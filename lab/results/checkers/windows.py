"""The period after each fault, in which the service must come back by itself."""

from __future__ import annotations

from dataclasses import dataclass

from lab.results.run_data import Evidence, Mark


@dataclass(frozen=True)
class Window:
    """The time from a fault to the next fault, the next planned stop, or the end of the workload."""

    fault: Mark
    start: float
    end: float


def windows(evidence: Evidence) -> list[Window]:
    """Return one window per fault. Raises CannotJudge if the run has no fault."""
    return [Window(fault, fault.time, _window_end(evidence, fault.time)) for fault in evidence.faults]


def _window_end(evidence: Evidence, since: float) -> float:
    """Return the time of the next fault or planned stop, or else the end of the workload."""
    times = [mark.time for mark in (*evidence.faults, *evidence.marks("planned_stop"))]
    return min([time for time in (*times, workload_end(evidence)) if time > since], default=evidence.end)


def workload_end(evidence: Evidence) -> float:
    """Return when the clients stopped sending: the end of the workload mark, or else the last request."""
    ends = [mark.until for mark in evidence.marks("workload") if mark.until is not None]
    sent = [record.time for record in evidence.history if record.phase == "invoke"]
    return max(ends) if ends else max(sent, default=evidence.end)
