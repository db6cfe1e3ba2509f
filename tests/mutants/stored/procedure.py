"""Defects in a stored run for the checkers under "procedure"."""

from dataclasses import replace
from decimal import Decimal

from lab.results.run_data import RunData
from lab.results.timeline import Kind
from tests.mutants.mutant import mutant
from tests.mutants.mutations import (
    changed_mark,
    changed_row,
    last,
    record_of,
    step,
    with_marks,
    with_rows,
    without_mark,
)


@mutant("emergency-day", "3.2.1-emergency-server")
def called_out_of_turn(run: RunData) -> RunData:
    """On the emergency system patients are called in another order than by the time on their slips."""
    queue = record_of(run, "emergency", "queue")
    slips, calls = zip(*queue["called"], strict=True)
    return changed_row(run, "emergency", queue, called=[list(pair) for pair in zip(slips[::-1], calls, strict=True)])


@mutant("level-changes", "3.1.1-array")
def level_changed_in_nobodys_name(run: RunData) -> RunData:
    """A level change does not record who decided it."""
    return changed_mark(run, last(mark for mark in run.timeline_entries(Kind.PHASE) if mark.name == "decide"), who="")


@mutant("steps-in-order")
def nobody_answered(run: RunData) -> RunData:
    """A manual step was not confirmed."""
    return changed_mark(run, step(run, lambda mark: mark.detail.human), answered_by="")


@mutant("declared", "3.3.1-desktop")
def nobody_declared(run: RunData) -> RunData:
    """Cashiers charge on their PCs without a declaration."""
    return without_mark(run, last(run.timeline_entries(Kind.DECISION)))


@mutant("mishaps", "3.2.1-emergency-server")
def opened_twice(run: RunData) -> RunData:
    """The emergency system let itself be opened a second time."""
    refused = last(mark for mark in run.timeline_entries(Kind.ATTEMPT) if mark.detail.wanted == "refused")
    return changed_mark(run, refused, status=0)


@mutant("emergency-opened", "3.2.1-emergency-server")
def opened_with_old_business(run: RunData) -> RunData:
    """The emergency system was opened with the main system's own registrations in it."""
    return changed_row(run, "emergency", record_of(run, "emergency", "opened copy"), business=3)


@mutant("paper-rules", "3.3.1-desktop")
def paper_never_entered(run: RunData) -> RunData:
    """A record number written on paper was never registered again."""
    day = last(run.final_rows("paper"))
    first, *others = day["records"]
    return with_rows(run, "paper", [{**day, "records": [{**first, "entered_at": None}, *others]}])


@mutant("steps-in-order")
def step_done_twice(run: RunData) -> RunData:
    """One lettered step was also done before all the others."""
    return replace(run, timeline=(replace(step(run), time=0.0, until=0.1), *run.timeline))


@mutant("steps-in-order")
def step_failed(run: RunData) -> RunData:
    """One lettered step failed, and the next one began."""
    return changed_mark(run, step(run), status="failed")


@mutant("steps-in-order")
def step_left_out(run: RunData) -> RunData:
    """One lettered step was not performed."""
    return without_mark(run, step(run, lambda mark: mark.detail.backup is None))


@mutant("steps-in-order")
def step_too_early(run: RunData) -> RunData:
    """One lettered step began before the one ahead of it had ended."""
    early, first = step(run), run.required_steps.procedure[0]
    begin = next(mark.time for mark in run.timeline_entries(Kind.STEP) if mark.clause == first) - 1
    return with_marks(run, "step", lambda mark: replace(mark, time=begin) if mark is early else mark)


@mutant("takings", "3.2.1-emergency-server")
def takings_of_another_period(run: RunData) -> RunData:
    """What a cashier took before the outage is counted among the takings after it."""
    report = record_of(run, "emergency", "takings")
    name, takings = last((name, takings) for name, takings in report["cashiers"].items() if Decimal(takings["before"]))
    moved = {**takings, "before": "0.00", "after": str(Decimal(takings["after"]) + Decimal(takings["before"]))}
    changed = {**report, "cashiers": {**report["cashiers"], name: moved}}
    return with_rows(run, "emergency", (changed if row is report else row for row in run.final_rows("emergency")))
