"""A hand-written run of a custom site: the passing run's ledger, as two operations at the service address."""

from collections.abc import Callable
from dataclasses import replace
from datetime import datetime
from functools import cache

from lab.results.history import first_success_per_operation
from lab.results.run_data import Row, RunData
from lab.results.run_state import RunState
from lab.results.verdict import Outcome
from lab.site.site import DATABASE
from tests.mutants.mutations import with_state
from tests.unit.results.checkers.sound_run import END, RUN, sound_run

FAIL, UNKNOWN = Outcome.FAIL, Outcome.UNKNOWN
OPERATIONS = {"register": "hire", "prescribe": "transfer"}
Spoil = Callable[[RunData], RunData]


@cache
def sound_own_run() -> RunData:
    """Build a passing run of a custom site."""
    run = sound_run()
    history = tuple(
        replace(record, operation=OPERATIONS[record.operation], server=DATABASE, response=record.response and {})
        for record in run.history
        if record.operation in OPERATIONS and record.server == "appserver-1"
    )
    limits = replace(run.limits, servers=(DATABASE,), operations=tuple(OPERATIONS.values()))
    operations = tuple(
        {"op_key": record.key, "kind": record.operation} for record in first_success_per_operation(history)
    )
    questions = ({"check": "half-done.sql", "rows": 0, "first": ""},)
    effects = ({"operation": "hire", "runs": 108, "wrote": True},)
    known = replace(run.run, site="clinic", limits=limits.as_dict())
    final = {"operations": operations, "questions": questions, "effects": effects}
    state = {
        "run": RUN,
        "time": END,
        "unix": datetime.fromisoformat(known.started).timestamp() + END,
        "tables": {"employees": {"rows": 200, "gone": 0, "new": 108, "explain": ["new"]}},
        "servers": {when: {"dbserver-a": {"time zone": "+0800"}, "dbserver-b": {}} for when in ("before", "after")},
    }
    return replace(
        run,
        state=RunState.from_json(state),
        run=known,
        limits=limits,
        history=history,
        final=final,
        written=len(history),
    )


def table(name: str, change: Callable[[tuple[Row, ...]], tuple[Row, ...]]) -> Spoil:
    """Replace a table's final rows."""
    return lambda run: replace(run, final={**(run.final or {}), name: change(run.final_rows(name))})


# checker, what it says, why, how the run is spoilt, what the first detail names
OWN_CASES: list[tuple[str, Outcome, str, Spoil, str]] = [
    ("lost-operations", FAIL, "an acknowledged operation is gone", table("operations", lambda rows: rows[1:]), "hire "),
    (
        "nothing-doubled",
        FAIL,
        "an operation is there twice",
        table("operations", lambda rows: (*rows, rows[0])),
        "story-register-",  # the key, which has the operation's name in a real run
    ),
    (
        "own-checks",
        FAIL,
        "a statement returned a row",
        table("questions", lambda rows: ({**rows[0], "rows": 2, "first": "file_no 1a-database-7-hire"},)),
        "half-done.sql returned file_no 1a-database-7-hire, and 1 more",
    ),
    (
        "data-kept",
        FAIL,
        "rows are gone",
        lambda run: with_state(run, ("tables", "employees", "gone"), 9),
        "employees: 9",
    ),
    ("data-kept", UNKNOWN, "only counted", lambda run: with_state(run, ("tables", "employees", "altered"), True), ""),
    ("data-kept", UNKNOWN, "not compared", lambda run: replace(run, state=None), ""),
    ("operations-wrote", FAIL, "no row", table("effects", lambda rows: ({**rows[0], "wrote": False},)), "`hire`"),
    (
        "operations-wrote",
        UNKNOWN,
        "few runs",
        table("effects", lambda rows: ({**rows[0], "wrote": False, "runs": 2},)),
        "",
    ),
    ("own-checks", UNKNOWN, "nobody asked", lambda run: replace(run, final=None), ""),
]
