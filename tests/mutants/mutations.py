"""Changing one thing in a run's evidence: a row, a record of the ledger, a mark of the timeline, a sample."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from dataclasses import replace
from typing import Any, TypeVar

from lab.results.history import Phase, Record, acknowledged
from lab.results.run_data import Evidence, Mark, Row, Sample
from tests.mutants.mutant import NothingToBreak

Thing = TypeVar("Thing")


def with_rows(run: Evidence, table: str, rows: Iterable[Row]) -> Evidence:
    """The table has these rows instead."""
    return replace(run, final={**(run.final or {}), table: tuple(rows)})


def told_row(run: Evidence, table: str, which: Callable[[Row], Any] = bool) -> Row:
    """The last row of which a desk was told that it is there."""
    keys = {record.key for record in acknowledged(run.history)}
    rows = (run.final or {}).get(table, ())
    return last(row for row in rows if row["op_key"] in keys and which(row))


def changed_row(run: Evidence, table: str, row: Row, **values: Any) -> Evidence:
    """This row has other values; a row and its like, where it is there twice."""
    return with_rows(run, table, ({**one, **values} if one == row else one for one in run.rows(table)))


def without_row(run: Evidence, table: str, row: Row) -> Evidence:
    """This row is gone."""
    return with_rows(run, table, (one for one in run.rows(table) if one != row))


def data(run: Evidence, table: str, side: str = "after") -> list[Row]:
    """The rows of one of the sample's tables in state.json, with all columns."""
    return list(run.states["tables"][table][side])


def told_data(run: Evidence, table: str, which: Callable[[Row], Any] = bool) -> Row:
    """The last of those rows of which a desk was told."""
    keys = {record.key for record in acknowledged(run.history)}
    return last(row for row in data(run, table) if row["op_key"] in keys and which(row))


def with_data(run: Evidence, table: str, rows: Iterable[Row], side: str = "after") -> Evidence:
    """The table has these rows instead."""
    return with_state(run, ("tables", table, side), list(rows))


def changed_data(run: Evidence, table: str, row: Row, **values: Any) -> Evidence:
    """This row has other values at the end."""
    return with_data(run, table, ({**one, **values} if one == row else one for one in data(run, table)))


def without_data(run: Evidence, table: str, row: Row) -> Evidence:
    """This row is gone at the end."""
    return with_data(run, table, (one for one in data(run, table) if one != row))


def with_state(run: Evidence, place: Sequence[str], value: Any) -> Evidence:
    """state.json has another value at this place; None: none."""

    def changed(within: Row, name: str, *below: str) -> Row:
        values = {**within, name: changed(within[name], *below) if below else value}
        return {key: one for key, one in values.items() if one is not None}

    if (state := changed(run.states, *place)) == run.states:
        raise NothingToBreak
    return replace(run, state=state)


def with_records(run: Evidence, records: Iterable[Record]) -> Evidence:
    """The ledger has these records instead, and nothing looks cut off."""
    history = tuple(sorted(records, key=lambda record: record.time))
    return replace(run, history=history, written=len(history) + len(run.probes) + len(run.reads))


def with_answers(run: Evidence, view: str | None, change: Callable[[Record], Record], since: float = 0.0) -> Evidence:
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


def answers_lost(run: Evidence, start: float, end: float, server: str) -> Evidence:
    """No desk hears an answer of this server between these moments (seconds since the run began)."""
    lost = [r for r in run.history if r.server == server and r.phase is Phase.OK and start < r.time < end]
    if not lost:
        raise NothingToBreak
    silent = {id(record) for record in lost}
    return with_records(run, (r for r in run.history if id(r) not in silent))


def with_marks(run: Evidence, kind: str, change: Callable[[Mark], Mark | None]) -> Evidence:
    """Each mark of this kind is another, or gone."""
    marks = [change(mark) if mark.kind == kind else mark for mark in run.timeline]
    if marks == list(run.timeline):
        raise NothingToBreak
    return replace(run, timeline=tuple(mark for mark in marks if mark))


def changed_mark(run: Evidence, mark: Mark, **detail: Any) -> Evidence:
    """This mark's detail is another."""
    return with_marks(run, mark.kind, lambda one: replace(one, detail={**one.detail, **detail}) if one is mark else one)


def without_mark(run: Evidence, mark: Mark) -> Evidence:
    """This mark is gone."""
    return with_marks(run, mark.kind, lambda one: None if one is mark else one)


def with_samples(run: Evidence, change: Callable[[Sample], Sample]) -> Evidence:
    """Each look at the nodes saw something else."""
    return replace(run, samples=tuple(map(change, run.samples)))


def step(run: Evidence, which: Callable[[Mark], Any] = bool) -> Mark:
    """One of the lettered steps of the run's own procedure, from the middle."""
    steps = [mark for mark in run.marks("step") if mark.clause in run.owed.procedure and which(mark)]
    return middle(steps)


def record_of(run: Evidence, table: str, record: str) -> Row:
    """A row of what was written down under this heading (`record`) in a table of the final reads."""
    return last(row for row in (run.final or {}).get(table, ()) if row.get("record") == record)


def last(things: Iterable[Thing]) -> Thing:
    """Raises NothingToBreak where there is none."""
    items = list(things)
    if not items:
        raise NothingToBreak
    return items[-1]


def middle(things: Sequence[Thing]) -> Thing:
    """Raises NothingToBreak where there is none."""
    if not things:
        raise NothingToBreak
    return things[len(things) // 2]
