"""Which rehearsals a change can touch: `impact.yml` says it for each group of servers."""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import replace
from pathlib import Path

from lab.core.errors import BadInput
from lab.core.settings import LabSettings
from lab.core.text import _
from lab.core.timing import TimingProfile
from lab.core.yamlfile import read_and_validate_yaml
from lab.plan.catalogue import read_emergency_plan
from lab.rehearsal.suites.marks import Rehearsal
from lab.rehearsal.suites.session import collect_rehearsals, first_rehearsal_of_procedure
from lab.verify.change import PlannedProductionChange

TABLE = Path(__file__).with_name("impact.yml")
DATABASE, STANDBY = "dbservers", "standby"


def rehearsals_for_untested_procedures(rehearsals: Sequence[Rehearsal]) -> list[Rehearsal]:
    """Return one rehearsal for each emergency procedure that `rehearsals` does not already test.

    The procedure's first rehearsal is chosen. Where possible, its runbook steps are left out.
    """
    covered, first = {scenario.procedure for scenario in rehearsals}, dict[str, Rehearsal]()
    for candidate in collect_rehearsals():
        first.setdefault(candidate.procedure, candidate)
    return [candidate.copy_skipping_optional_runbook() for name, candidate in first.items() if name not in covered]


def select_rehearsals_for_change(
    change: PlannedProductionChange, procedures: Sequence[str] = (), trigger: str | None = None
) -> list[Rehearsal]:
    """Select the rehearsals that test a change, using the table in impact.yml.

    The selection depends on the changed settings and server groups. A playbook is assumed to affect the
    database and application servers, unless it runs on the application servers only.
    `procedures` and `trigger` filter the selection. If a requested
    procedure is not in the selection, its first rehearsal is added. Raise BadInput if nothing matches.
    """
    possible = collect_rehearsals()
    table = _read_rehearsals_by_changed_item()
    groups = _list_changed_groups(change)
    keys = [*(name for name in _changed_setting_names(change) if name in table), *groups]
    if change_affects_standby(change):
        keys.insert(0, STANDBY)
    labels = dict.fromkeys(tuple(entry) for key in keys for entry in table.get(key, table[DATABASE]))
    scenarios = [
        entry for procedure, *label in labels for entry in possible if entry.matches_filters([procedure], *label)
    ]
    if procedures:
        scenarios = [scenario for scenario in scenarios if scenario.procedure in procedures]
        others = set(procedures) - {scenario.procedure for scenario in scenarios}
        scenarios += [
            first_rehearsal_of_procedure(read_emergency_plan().procedure(name).id)
            for name in procedures
            if name in others
        ]
        if trigger and all(scenario.trigger != trigger for scenario in scenarios):
            scenarios += [entry for entry in possible if entry.matches_filters(procedures, trigger)][:1]
    chosen = [
        scenario.copy_skipping_optional_runbook() for scenario in scenarios if trigger in (None, scenario.trigger)
    ]
    if not chosen:
        triggers = ", ".join(dict.fromkeys(scenario.trigger for scenario in scenarios))
        what = _("No rehearsal affected by this change matches")
        todo = _("Use one of {}") if triggers else _("Name one with --rehearse")
        raise BadInput(what, where=trigger or "", todo=todo.format(triggers))
    return _drop_timing_profile_if_it_hides_change(change, chosen)


def _list_changed_groups(change: PlannedProductionChange) -> list[str]:
    groups = [
        *change.variables,
        *([DATABASE] if change.sql or change.migration else []),
        *(["appservers"] if change.release else []),
    ]
    if change.playbook and _runs_only_on_application_servers(change.playbook):
        return [*groups, "appservers"]
    return [DATABASE, "appservers", *groups] if change.playbook or not groups else groups


def _runs_only_on_application_servers(playbook: Path) -> bool:
    """Return whether every play names application servers, and nothing in the text can lead to another server."""
    text = playbook.read_text("utf-8", "replace")
    hosts = re.findall(r"\bhosts:(.*)", text)
    indirect = re.search(r"delegate_to|import_|include|roles:|sqlplus", text)
    return bool(hosts) and not indirect and all(re.fullmatch(r"appserver(s|-\d+)", name.strip()) for name in hosts)


def _drop_timing_profile_if_it_hides_change(
    change: PlannedProductionChange, rehearsals: list[Rehearsal]
) -> list[Rehearsal]:
    """Return the rehearsals with the default timing if the change may set the token, which a profile overrides."""
    names = [name for values in change.variables.values() for name in values]
    if change.playbook or any(name.startswith("db_cluster_timing") for name in names):
        return [replace(rehearsal, timing=TimingProfile.DEFAULT) for rehearsal in rehearsals]
    return rehearsals


def change_affects_standby(change: PlannedProductionChange) -> bool:
    """Return whether a change sets a `db_standby_*` variable, or names servers of the second site."""
    names = [name for group, values in change.variables.items() for name in (group, *values)]
    names += [*change.hosts.values(), *(name for members in change.groups.values() for name in members)]
    playbook = change.playbook.read_bytes() if change.playbook else b""
    names_its_hosts = re.search(rb"\bhosts:[^#:]*\bstandby", playbook)
    return bool(names_its_hosts) or any(name.startswith((STANDBY, "db_standby_")) for name in names)


def add_second_site_if_needed(
    settings: LabSettings, change: PlannedProductionChange, rehearsals: Sequence[Rehearsal]
) -> LabSettings:
    """Return the lab's settings, with the disaster-recovery site enabled if the change or a rehearsal needs it.

    The site must exist before the change is applied, because servers that are added later would not get the change.
    """
    needed = change_affects_standby(change) or any(scenario.standby for scenario in rehearsals)
    return replace(settings, standby=True, keep_standby=True) if needed else settings


def describe_untested_settings(change: PlannedProductionChange) -> list[str]:
    """Return a warning for each changed Ansible variable that no rehearsal tests, according to impact.yml."""
    message = _("no rehearsal here depends on {}; a site can add one in rehearsals/")
    return [
        message.format(name)
        for name in _changed_setting_names(change)
        if _read_rehearsals_by_changed_item().get(name) == []
    ]


def _changed_setting_names(change: PlannedProductionChange) -> list[str]:
    """Return the names of the variables that the change sets. For a dict variable, return its keys instead."""
    values = (item for group in change.variables.values() for item in group.items())
    return [key for name, value in values for key in (value if isinstance(value, dict) else [name])]


def _read_rehearsals_by_changed_item() -> dict[str, list[list[str]]]:
    return read_and_validate_yaml(TABLE, dict[str, list[list[str]]])
