"""Operations that waited for the locks of a hung application program: finding 17 of docs/findings.md.

A program that hangs in a transaction keeps its locks, so the retry at the other program waits until it runs again.
No balancer can prevent that. The wait is named, and the limits judge all other operations.
"""

from collections.abc import Iterator
from dataclasses import dataclass, replace

from lab.core.text import COMMA, Text, _
from lab.results.analysis.attempts import attempts_from_ledger
from lab.results.details import FaultDetail
from lab.results.history import first_success_per_operation
from lab.results.run_data import RunData
from lab.results.timeline import Kind, TimelineEntry

LOCKED_OUT = _(
    "one operation ({}) waited {:.1f} s, until the hung program ran again: it kept its locks on {}. "
    "The plan has no step for that (finding 17), so this wait is not judged"
)


@dataclass(frozen=True)
class LockedOut:
    """An operation that was under way when its program hung. `seconds` is its whole wait."""

    key: str
    operation: str
    seconds: float
    tables: tuple[str, ...]

    def describe(self) -> Text:
        """Return the sentence for the verdict."""
        return LOCKED_OUT.format(self.operation, self.seconds, COMMA.join(self.tables))


def find_locked_out(run_data: RunData) -> Iterator[LockedOut]:
    """Yield the operations that a hung program had begun, and that succeeded only when it ran again.

    Nothing is yielded unless the lab has seen that program's locks in the database.
    """
    for heal in run_data.timeline_entries(Kind.HEAL):
        hangs = [
            fault
            for fault in run_data.timeline_entries(Kind.FAULT)
            if (fault.name, fault.detail.host) == (heal.name, heal.detail.host) and fault.time < heal.time
        ]
        if heal.detail.locked_tables and hangs:
            yield from _find_waits(run_data, hangs[-1], heal)


def _find_waits(
    run_data: RunData, hang: TimelineEntry[FaultDetail], heal: TimelineEntry[FaultDetail]
) -> Iterator[LockedOut]:
    served = {record.key: record.time for record in first_success_per_operation(run_data.history)}
    hosts = (hang.detail.host or "").split(", ")
    latest = heal.end + run_data.limits.added_latency_s
    for attempt in attempts_from_ledger(record for record in run_data.history if record.attempt == 1):
        was_under_way = attempt.server in hosts and attempt.invoked <= hang.end < attempt.ended
        if was_under_way and attempt.is_service_failure and heal.time <= served.get(attempt.key, 0) <= latest:
            seconds = served[attempt.key] - attempt.invoked
            yield LockedOut(attempt.key, attempt.operation, seconds, tuple(heal.detail.locked_tables))


def without_lock_waits(run_data: RunData) -> RunData:
    """Return the run without the retries of these operations. Their first attempts still count."""
    keys = {wait.key for wait in find_locked_out(run_data)}
    if not keys:
        return run_data
    history = (record for record in run_data.history if record.key not in keys or record.attempt == 1)
    return replace(run_data, history=tuple(history))
