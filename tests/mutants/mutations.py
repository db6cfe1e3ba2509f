"""Helpers that return a copy of a run with one change: in a row, a ledger record, a timeline mark or a sample."""

from collections.abc import Callable, Iterable, Sequence
from dataclasses import replace
from typing import Any

from lab.results.details import StepDetail
from lab.results.history import ClientRequestState, LedgerRecord, first_success_per_operation
from lab.results.run_data import NodeStateSample, Row, RunData
from lab.results.run_state import RunState, TableRows
from lab.results.timeline import Kind, TimelineEntry
from tests.mutants.mutant import NothingToBreak
from tests.stored_values import with_detail


def with_rows(run: RunData, table: str, rows: Iterable[Row]) -> RunData:
    """Replace the rows of a table in the final reads."""
    return replace(run, final={**(run.final or {}), table: tuple(rows)})


def acknowledged_row(run: RunData, table: str, which: Callable[[Row], Any] = bool) -> Row:
    """Return the last matching row of an acknowledged operation in the final reads."""
    keys = {record.key for record in first_success_per_operation(run.history)}
    rows = (run.final or {}).get(table, ())
    return last(row for row in rows if row["op_key"] in keys and which(row))


def changed_row(run: RunData, table: str, row: Row, **values: Any) -> RunData:
    """Change a row, and any duplicate of it, in the final reads."""
    return with_rows(run, table, ({**other, **values} if other == row else other for other in run.final_rows(table)))


def without_row(run: RunData, table: str, row: Row) -> RunData:
    """Remove a row from the final reads."""
    return with_rows(run, table, (other for other in run.final_rows(table) if other != row))


def data(run: RunData, table: str, side: str = "after") -> list[Row]:
    """Return the rows of a sample table in state.json, with all columns."""
    return list(getattr(run.states_before_and_after.tables_as(TableRows)[table], side))


def acknowledged_state_row(run: RunData, table: str, which: Callable[[Row], Any] = bool) -> Row:
    """Return the last matching row of an acknowledged operation in state.json."""
    keys = {record.key for record in first_success_per_operation(run.history)}
    return last(row for row in data(run, table) if row["op_key"] in keys and which(row))


def with_data(run: RunData, table: str, rows: Iterable[Row], side: str = "after") -> RunData:
    """Replace the rows of a table in state.json."""
    return with_state(run, ("tables", table, side), list(rows))


def changed_data(run: RunData, table: str, row: Row, **values: Any) -> RunData:
    """Change a row of the final state in state.json."""
    return with_data(run, table, ({**other, **values} if other == row else other for other in data(run, table)))


def without_data(run: RunData, table: str, row: Row) -> RunData:
    """Remove a row from the final state in state.json."""
    return with_data(run, table, (other for other in data(run, table) if other != row))


def with_state(run: RunData, place: Sequence[str], value: Any) -> RunData:
    """Set the value at a path in state.json; None deletes it."""

    def changed(within: Row, name: str, *below: str) -> Row:
        values = {**within, name: changed(within[name], *below) if below else value}
        return {key: item for key, item in values.items() if item is not None}

    state = RunState.from_json(changed(run.states_before_and_after.to_json(), *place))
    if state == run.states_before_and_after:
        raise NothingToBreak
    return replace(run, state=state)


def with_records(run: RunData, records: Iterable[LedgerRecord]) -> RunData:
    """Replace the ledger's records, and adjust its record count to match."""
    history = tuple(sorted(records, key=lambda record: record.time))
    return replace(run, history=history, written=len(history) + len(run.probes) + len(run.reads))


def with_answers(
    run: RunData, view: str | None, change: Callable[[LedgerRecord], LedgerRecord], since: float = 0.0
) -> RunData:
    """Change every answer to this kind of lookup (None: to all), from a moment of the run on."""
    keys = {
        record.key
        for record in run.reads
        if record.request and view in (None, record.request["view"]) and record.time >= since
    }
    reads = tuple(change(record) if record.key in keys and record.response else record for record in run.reads)
    if reads == run.reads:
        raise NothingToBreak
    return replace(run, reads=reads)


def answers_lost(run: RunData, start: float, end: float, server: str) -> RunData:
    """Remove a server's acknowledgements between two times, in seconds since the run began."""
    lost = [r for r in run.history if r.server == server and r.phase is ClientRequestState.OK and start < r.time < end]
    if not lost:
        raise NothingToBreak
    silent = {id(record) for record in lost}
    return with_records(run, (r for r in run.history if id(r) not in silent))


def with_marks(run: RunData, kind: str, change: Callable[[TimelineEntry], TimelineEntry | None]) -> RunData:
    """Apply `change` to each mark of one kind; a result of None removes the mark."""
    marks = [change(mark) if mark.kind == kind else mark for mark in run.timeline]
    if marks == list(run.timeline):
        raise NothingToBreak
    return replace(run, timeline=tuple(mark for mark in marks if mark))


def changed_mark(run: RunData, mark: TimelineEntry, **detail: Any) -> RunData:
    """Update the detail of a timeline mark."""
    return with_marks(run, mark.kind, lambda other: with_detail(other, **detail) if other is mark else other)


def without_mark(run: RunData, mark: TimelineEntry) -> RunData:
    """Remove a mark from the timeline."""
    return with_marks(run, mark.kind, lambda other: None if other is mark else other)


def with_samples(run: RunData, change: Callable[[NodeStateSample], NodeStateSample]) -> RunData:
    """Apply `change` to each sample of the database nodes."""
    return replace(run, samples=tuple(map(change, run.samples)))


def step(run: RunData, which: Callable[[TimelineEntry[StepDetail]], Any] = bool) -> TimelineEntry:
    """Return the middle one of the matching lettered steps of the run's procedure."""
    steps = [
        mark for mark in run.timeline_entries(Kind.STEP) if mark.clause in run.required_steps.procedure and which(mark)
    ]
    return middle(steps)


def record_of(run: RunData, table: str, record: str) -> Row:
    """Return the last row with this value of `record` in a table of the final reads."""
    return last(row for row in (run.final or {}).get(table, ()) if row.get("record") == record)


def last[Thing](things: Iterable[Thing]) -> Thing:
    """Return the last item. Raises NothingToBreak if there is none."""
    items = list(things)
    if not items:
        raise NothingToBreak
    return items[-1]


def middle[Thing](things: Sequence[Thing]) -> Thing:
    """Return the middle item. Raises NothingToBreak if there is none."""
    if not things:
        raise NothingToBreak
    return things[len(things) // 2]
