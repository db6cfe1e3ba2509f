"""Random breakages of which no checker was told: a field of any stored record is changed, or a record is removed,
doubled or moved. They are planted behind the digests, which notice every change of a stored file."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, is_dataclass, replace
from enum import Enum
from random import Random
from typing import Any

from lab.core.errors import BadInput
from lab.results.checkers.judge import judge
from lab.results.run_data import Evidence
from lab.results.verdict import Outcome

NOTICED_SHARE = 0.95
Place = tuple[Any, ...]  # names and indexes, from the evidence down


@dataclass(frozen=True)
class Change:
    """what: the place, and what was done there. noticed: the run no longer passes."""

    what: str
    noticed: bool


def random_changes(run: Evidence, count: int, seed: int) -> Iterator[Change]:
    """So many changes of a passed run, each judged alone. Every record is as likely as any other. Raises BadInput
    for a run that does not pass."""
    if judge(run).verdict is not Outcome.PASS:
        raise BadInput("The run does not pass as it is", todo="Name one that `lab report --check` passes")
    chance = Random(seed)
    records = [(place, index) for place in _lists(run) for index in range(len(_at(run, place)))]
    for place, index in chance.choices(records, k=count):
        what, changed = _broken(list(_at(run, place)), index, chance)
        verdict = judge(_with(run, place, tuple(changed))).verdict
        yield Change(f"{'.'.join(place)}[{index}] {what}", verdict is not Outcome.PASS)


def _lists(run: Evidence) -> Iterator[Place]:
    yield from (("history",), ("timeline",), ("samples",), *(("final", table) for table in run.final or ()))
    for table, sides in (run.state or {}).get("tables", {}).items():
        yield from (("state", "tables", table, side) for side in ("before", "after") if side in sides)


def _broken(records: list[Any], index: int, chance: Random) -> tuple[str, list[Any]]:
    """Rows have no order, so to move a record is to give it the time or the operation of another one."""
    record, how = records[index], chance.choice(("changed", "changed", "changed", "removed", "doubled", "moved"))
    if how in ("removed", "doubled"):
        return how, [*records[:index], *([record] * 2 if how == "doubled" else []), *records[index + 1 :]]
    field = chance.choice(list(_fields(record)))
    value = _other(_at(record, field), chance)
    for name in ("time", "op_key") if how == "moved" else ():
        own, others = _parts(record).get(name), _parts(chance.choice(records)).get(name)
        field, value = ((name,), others) if own and own != others else (field, value)
    what = f"{'.'.join(map(str, field))}: {_at(record, field)!r:.40} to {value!r:.40}"
    return what, _with(records, (index, *field), value)


def _other(value: Any, chance: Random) -> Any:
    if isinstance(value, Enum):
        return chance.choice([one for one in type(value) if one is not value])
    if isinstance(value, bool):
        return not value
    if isinstance(value, int | float):
        return value + chance.choice((-100, -10, -1, 1, 10, 100))
    if isinstance(value, str) and (digits := [found.start() for found in re.finditer(r"\d", value)]):
        at = chance.choice(digits)
        return f"{value[:at]}{(int(value[at]) + 1) % 10}{value[at + 1 :]}"
    return f"{value or ''}x"


def _parts(value: Any) -> Mapping[Any, Any]:
    if is_dataclass(value):
        return vars(value)
    return value if isinstance(value, Mapping) else dict(enumerate(value)) if isinstance(value, list | tuple) else {}


def _fields(value: Any) -> Iterator[Place]:
    for name, part in _parts(value).items():
        yield from ((name, *below) for below in list(_fields(part)) or [()])


def _at(value: Any, place: Place) -> Any:
    return _at(_parts(value)[place[0]], place[1:]) if place else value


def _with(value: Any, place: Place, new: Any) -> Any:
    if not place:
        return new
    part = {place[0]: _with(_at(value, place[:1]), place[1:], new)}
    if isinstance(value, list | tuple):
        return type(value)({**_parts(value), **part}.values())
    return {**value, **part} if isinstance(value, Mapping) else replace(value, **part)
