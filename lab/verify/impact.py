"""Which rehearsals a change can touch: `impact.yml` says it for each group of servers."""

from __future__ import annotations

from collections.abc import Sequence
from pathlib import Path

from lab.core.errors import BadInput
from lab.core.text import Text
from lab.core.yamlfile import read_yaml
from lab.plan.catalogue import read_catalogue
from lab.rehearsal.suites.marks import Rehearsal
from lab.rehearsal.suites.session import rehearsal, rehearsals
from lab.verify.change import Change

TABLE = Path(__file__).with_name("impact.yml")
DATABASE = "dbservers"


def of_the_other_procedures(scenarios: Sequence[Rehearsal]) -> list[Rehearsal]:
    """The first rehearsal of each procedure that none of the scenarios is of, without the lettered steps."""
    had, first = {scenario.procedure for scenario in scenarios}, dict[str, Rehearsal]()
    for one in rehearsals():
        first.setdefault(one.procedure, one)
    return [one.without_steps() for name, one in first.items() if name not in had]


def scenarios_for(change: Change, procedures: Sequence[str] = (), trigger: str | None = None) -> list[Rehearsal]:
    """Those of the groups that the change names; a playbook may touch everything.
    procedures: only these, and of one that the table does not have for the change, the first rehearsal.
    trigger: only rehearsals with this fault. Raises BadInput where none is left."""
    possible = rehearsals()
    table = _table()
    groups = [*change.variables, *([DATABASE] if change.sql else []), *(["appservers"] if change.release else [])]
    if change.playbook or not groups:
        groups = [DATABASE, "appservers"]
    keys = [*(name for name in _settings(change) if name in table), *groups]
    wanted = dict.fromkeys(tuple(one) for key in keys for one in table.get(key, table[DATABASE]))
    scenarios = [one for procedure, *label in wanted for one in possible if one.matches([procedure], *label)]
    if procedures:
        scenarios = [scenario for scenario in scenarios if scenario.procedure in procedures]
        others = set(procedures) - {scenario.procedure for scenario in scenarios}
        scenarios += [rehearsal(read_catalogue().procedure(name).id) for name in procedures if name in others]
    chosen = [scenario.without_steps() for scenario in scenarios if trigger in (None, scenario.trigger)]
    if not chosen:
        known = ", ".join(dict.fromkeys(scenario.trigger for scenario in scenarios))
        what = Text("No rehearsal that this change can touch fits", "此变更涉及的演练中没有符合条件的")
        todo = Text("Use one of {}", "可选：{}") if known else Text("Name one with --rehearse", "请用 --rehearse 指定")
        raise BadInput(what, where=trigger or "", todo=todo.format(known))
    return chosen


def unrehearsed_settings(change: Change) -> list[str]:
    """A line for each of its variables that none of a comparison's rehearsals brings into play."""
    words = Text(
        "no rehearsal here depends on {}; a site can add one in rehearsals/",
        "本次演练都用不到 {}；可在本院的 rehearsals/ 中添加演练",
    )
    return [words.format(name) for name in _settings(change) if _table().get(name) == []]


def _settings(change: Change) -> list[str]:
    """The names of its variables, or of their keys if they are mappings."""
    values = (item for own in change.variables.values() for item in own.items())
    return [one for name, value in values for one in (value if isinstance(value, dict) else [name])]


def _table() -> dict[str, list[list[str]]]:
    return read_yaml(TABLE, dict[str, list[list[str]]])
