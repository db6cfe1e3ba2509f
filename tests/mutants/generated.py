"""Random mutants: a stored record is changed, removed, duplicated or moved.

They are applied after loading, because the digests would detect any change of a file.
"""

import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, is_dataclass, replace
from enum import Enum
from random import Random
from typing import Any

from lab.core.errors import BadInput
from lab.results.checkers.judge import compute_run_verdict
from lab.results.records import Record
from lab.results.run_data import RunData
from lab.results.run_state import TableRows
from lab.results.timeline import NO_DETAIL
from lab.results.verdict import Outcome

NOTICED_SHARE = 0.95
Place = tuple[Any, ...]  # names and indexes, from the evidence down


@dataclass(frozen=True)
class Change:
    """A random change: its description (`what`), and whether the run stopped passing (`noticed`)."""

    what: str
    noticed: bool


def random_changes(run: RunData, count: int, seed: int) -> Iterator[Change]:
    """Judge `count` changes of uniformly chosen records, one at a time. Raises BadInput unless the run passes."""
    if compute_run_verdict(run).verdict is not Outcome.PASS:
        raise BadInput("The run does not pass as it is", todo="Name one that `lab report --check` passes")
    rng = Random(seed)
    records = [(place, index) for place in _lists(run) for index in range(len(_value_at(run, place)))]
    for place, index in rng.choices(records, k=count):
        what, changed = _mutate_record(list(_value_at(run, place)), index, rng)
        verdict = compute_run_verdict(_replace_at(run, place, tuple(changed))).verdict
        yield Change(f"{'.'.join(place)}[{index}] {what}", verdict is not Outcome.PASS)


def _lists(run: RunData) -> Iterator[Place]:
    yield from (("history",), ("timeline",), ("samples",), *(("final", table) for table in run.final or ()))
    for table, sides in run.state.tables.items() if run.state else ():
        if isinstance(sides, TableRows):
            yield from (("state", "tables", table, side) for side in ("before", "after"))


def _mutate_record(records: list[Any], index: int, rng: Random) -> tuple[str, list[Any]]:
    """Mutate one record; return a description and the new list. A move takes another record's time or key."""
    record, how = records[index], rng.choice(("changed", "changed", "changed", "removed", "doubled", "moved"))
    if how in ("removed", "doubled"):
        return how, [*records[:index], *([record] * 2 if how == "doubled" else []), *records[index + 1 :]]
    field = rng.choice(list(_fields(record)))
    value = _different_value(_value_at(record, field), rng)
    for name in ("time", "op_key") if how == "moved" else ():
        current, others = _parts(record).get(name), _parts(rng.choice(records)).get(name)
        field, value = ((name,), others) if current and current != others else (field, value)
    what = f"{'.'.join(map(str, field))}: {_value_at(record, field)!r:.40} to {value!r:.40}"
    return what, _replace_at(records, (index, *field), value)


def _different_value(value: Any, rng: Random) -> Any:
    if isinstance(value, Enum):
        return rng.choice([member for member in type(value) if member is not value])
    if isinstance(value, bool):
        return not value
    if isinstance(value, int | float):
        return value + rng.choice((-100, -10, -1, 1, 10, 100))
    if isinstance(value, str) and (digits := [digit.start() for digit in re.finditer(r"\d", value)]):
        at = rng.choice(digits)
        return f"{value[:at]}{(int(value[at]) + 1) % 10}{value[at + 1 :]}"
    return f"{value or ''}x"


def _parts(value: Any) -> Mapping[Any, Any]:
    if isinstance(value, Record):  # only what is stored can be changed
        stored = value.to_json()
        return {name: part for name, part in vars(value).items() if part or name in stored}
    if is_dataclass(value):
        return vars(value)
    return value if isinstance(value, Mapping) else dict(enumerate(value)) if isinstance(value, list | tuple) else {}


def _fields(value: Any) -> Iterator[Place]:
    for name, part in _parts(value).items():
        if part != NO_DETAIL:
            yield from ((name, *below) for below in list(_fields(part)) or [()])


def _value_at(value: Any, place: Place) -> Any:
    return _value_at(_parts(value)[place[0]], place[1:]) if place else value


def _replace_at(value: Any, place: Place, new: Any) -> Any:
    if not place:
        return new
    part = {place[0]: _replace_at(_value_at(value, place[:1]), place[1:], new)}
    if isinstance(value, list | tuple):
        return type(value)({**_parts(value), **part}.values())
    return {**value, **part} if isinstance(value, Mapping) else replace(value, **part)
