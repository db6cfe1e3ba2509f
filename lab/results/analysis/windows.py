"""The period after each fault, in which the service must come back by itself."""

from dataclasses import dataclass

from lab.results.details import FaultDetail
from lab.results.run_data import RunData
from lab.results.timeline import Kind, TimelineEntry


@dataclass(frozen=True)
class PeriodAfterFault:
    """The time from a fault to the next fault, the next planned stop, or the end of the workload."""

    fault: TimelineEntry[FaultDetail]
    start: float
    end: float


def list_periods_after_faults(run_data: RunData) -> list[PeriodAfterFault]:
    """Return, for each fault, the period until the next fault, planned stop or end of the workload.

    Raises RunDataIncomplete if the run has no fault.
    """
    return [
        PeriodAfterFault(fault, fault.time, _end_time_of_period_after_fault(run_data, fault.time))
        for fault in run_data.faults
    ]


def _end_time_of_period_after_fault(run_data: RunData, since: float) -> float:
    """Return the time of the first fault or planned downtime after the time `since`.

    If the clients stopped sending requests before any such event, return the time when they stopped.
    """
    times = [mark.time for mark in (*run_data.faults, *run_data.timeline_entries(Kind.PLANNED_STOP))]
    return min([time for time in (*times, workload_end_time(run_data)) if time > since], default=run_data.end)


def workload_end_time(run_data: RunData) -> float:
    """Return when the clients stopped sending requests, in seconds since the run began.

    If the timeline does not record the end of the workload, use the time of the last request.
    """
    ends = [mark.until for mark in run_data.timeline_entries(Kind.WORKLOAD) if mark.until is not None]
    sent = [record.time for record in run_data.history if record.phase == "invoke"]
    return max(ends) if ends else max(sent, default=run_data.end)
