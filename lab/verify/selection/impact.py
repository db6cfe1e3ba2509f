"""The rehearsals that a change's text predicts, which must be known before the replica is built.

Only the first one is certain to run. `steps/choose.py` replaces the others when it is known what has changed.
"""

from collections.abc import Sequence
from dataclasses import replace

from lab.core.errors import BadInput, suggest_names
from lab.core.settings import LabSettings, selected_site_folder
from lab.core.text import _
from lab.core.timing import TimingProfile
from lab.core.topology import read_topology
from lab.plan.catalogue import read_emergency_plan
from lab.rehearsal.suites.marks import Rehearsal
from lab.rehearsal.suites.session import collect_rehearsals, first_rehearsal_of_procedure
from lab.replica.playbook import inspect_playbook
from lab.site.loader import read_site
from lab.site.site import Site
from lab.verify.change.planned import PlannedProductionChange
from lab.verify.selection.impact_table import DATABASE, STANDBY, KnownSetting, find_rehearsals, read_impact_table
from lab.verify.selection.own_servers import list_offered_rehearsals
from lab.verify.selection.programme import RehearsalPlan

USUAL_GROUPS = (DATABASE, "appservers")  # if it is not known which servers a change reaches


def plan_rehearsals(
    change: PlannedProductionChange,
    procedures: Sequence[str] = (),
    trigger: str | None = None,
    *,
    standby: bool = False,
) -> RehearsalPlan:
    """Plan the rehearsals of the fallback systems, and those that are compared.

    The filters and the errors are those of `select_rehearsals_for_change`.
    """
    offered = list_offered_rehearsals(change.site or read_site(selected_site_folder()))
    labels = read_impact_table().fallbacks if change.can_break_fallbacks else []
    fallbacks = [item for item in find_rehearsals(labels, offered) if item.matches_filters(procedures, trigger)]
    covered = {rehearsal.procedure for rehearsal in fallbacks}
    selected = select_rehearsals_for_change(change, procedures, trigger, standby=standby)
    scenarios = [rehearsal for rehearsal in selected if rehearsal.procedure not in covered]
    if change.is_only_sql and not procedures:
        scenarios = scenarios[:1]
    return RehearsalPlan(scenarios, fallbacks=fallbacks, offered=offered, procedures=procedures, trigger=trigger)


def describe_missing_fallbacks(change: PlannedProductionChange, site: Site) -> list[str]:
    """Return a message for each fallback that the change could break, but that the site does not offer."""
    return describe_fallback_gaps(collect_rehearsals(), site) if change.can_break_fallbacks else []


def describe_fallback_gaps(offered: Sequence[Rehearsal], site: Site) -> list[str]:
    """Return a message for each part of the fallback systems that cannot be rehearsed for this site."""
    missing = [label[0] for label in read_impact_table().fallbacks if not find_rehearsals([label], offered)]
    messages: list[str] = [_("your site does not offer {}").format(procedure) for procedure in missing]
    if not site.has_script("opening"):
        messages.append(_("your own scripts for opening the emergency server are not in emergency/"))
    if not site.has_script("merge"):
        messages.append(_("your own script for the merge is not in emergency/merge.sql"))
    if "departments" not in site.features:
        messages.append(_("the import from your own cashiers' PCs cannot be rehearsed"))
    return messages


def rehearsals_for_untested_procedures(rehearsals: Sequence[Rehearsal]) -> list[Rehearsal]:
    """Return one rehearsal for each emergency procedure that `rehearsals` does not already test.

    The procedure's first rehearsal is chosen. Where possible, its runbook steps are left out.
    """
    covered, first = {scenario.procedure for scenario in rehearsals}, dict[str, Rehearsal]()
    for candidate in collect_rehearsals():
        first.setdefault(candidate.procedure, candidate)
    return [candidate.without_optional_runbook() for name, candidate in first.items() if name not in covered]


def select_rehearsals_for_change(
    change: PlannedProductionChange,
    procedures: Sequence[str] = (),
    trigger: str | None = None,
    *,
    standby: bool = False,
) -> list[Rehearsal]:
    """Select the rehearsals that test a change, using the table in impact.yml.

    The selection depends on the changed settings, and on the servers that the change reaches.
    `standby` says that the replica has the second site anyway, so that `hosts: all` reaches it.
    `procedures` and `trigger` filter the selection. If a requested
    procedure is not in the selection, its first rehearsal is added. Raise BadInput if nothing matches.
    """
    possible = collect_rehearsals()
    groups = read_impact_table().groups
    labels = [*groups[STANDBY].usual] if change_affects_standby(change) else []
    labels += [label for setting in _find_known_settings(change) for label in setting.rehearsals]
    for group in _list_changed_groups(change, standby):
        labels += groups.get(group, groups[DATABASE]).usual
    scenarios = find_rehearsals(labels, possible)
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
    chosen = [scenario.without_optional_runbook() for scenario in scenarios if trigger in (None, scenario.trigger)]
    if not chosen:
        triggers = [scenario.trigger for scenario in scenarios]
        what = _("No rehearsal affected by this change matches")
        todo = suggest_names(trigger, triggers) if triggers else _("Name one with --rehearse")
        raise BadInput(what, where=trigger or "", todo=todo)
    return choose_timing(change, chosen)


def _list_changed_groups(change: PlannedProductionChange, standby: bool) -> list[str]:
    groups = [
        *change.variables,
        *([DATABASE] if change.sql or change.migration else []),
        *(["appservers"] if change.release else []),
        *_list_reached_groups(change, standby),
    ]
    return groups or list(USUAL_GROUPS)


def _list_reached_groups(change: PlannedProductionChange, standby: bool) -> list[str]:
    """Ask Ansible on which servers the playbook and its rollback may run, and return their groups.

    If a playbook names servers that the main site lacks, ask again with the second site. Its errors are reported later.
    """
    topology = read_topology(replace(change.site.topology.settings if change.site else LabSettings(), standby=standby))
    names: set[str] = set()
    for playbook in filter(None, (change.playbook, change.back_playbook)):
        with (inventory := change.make_inventory(topology)).write() as file:
            tasks, unmatched, _problem = inspect_playbook(playbook, file, change.ansible_environment)
        names.update(inventory.server_by_name.get(task.host, task.host) for task in tasks)
        is_elsewhere = unmatched or names & (topology.all_hosts.keys() - topology.hosts.keys())
        if is_elsewhere and not standby:
            return _list_reached_groups(change, standby=True)
    groups = [host.groups[0] for host in topology.hosts.values() if host.name in names]
    if any(not name or "{" in name for name in names):
        groups += USUAL_GROUPS
    return groups


def choose_timing(change: PlannedProductionChange, rehearsals: list[Rehearsal]) -> list[Rehearsal]:
    """Return the rehearsals with the default timing if the change may set the token, which a profile overrides."""
    names = [name for values in change.variables.values() for name in values]
    if change.playbook or any(name.startswith("db_cluster_timing") for name in names):
        return [replace(rehearsal, timing=TimingProfile.DEFAULT) for rehearsal in rehearsals]
    return rehearsals


def change_affects_standby(change: PlannedProductionChange) -> bool:
    """Return whether a change's file sets a `db_standby_*` variable, or names servers of the second site."""
    names = [name for group, values in change.variables.items() for name in (group, *values)]
    names += [*change.hosts.values(), *(name for members in change.groups.values() for name in members)]
    return any(name.startswith((STANDBY, "db_standby_")) for name in names)


def with_needed_standby(
    settings: LabSettings, change: PlannedProductionChange, rehearsals: Sequence[Rehearsal]
) -> LabSettings:
    """Return the lab's settings, with the disaster-recovery site enabled if the change or a rehearsal needs it.

    The site must exist before the change is applied, because servers that are added later would not get the change.
    """
    needed = change_affects_standby(change) or any(scenario.standby for scenario in rehearsals)
    if not needed:  # the options may have left out the standby's rehearsals
        needed = any(group.startswith(STANDBY) for group in _list_reached_groups(change, standby=False))
    return replace(settings, standby=True, keep_standby=True) if needed else settings


def _find_known_settings(change: PlannedProductionChange) -> list[KnownSetting]:
    """Return the table's entries for the variables that the change sets, or for the keys of a dict variable."""
    values = (item for group in change.variables.values() for item in group.items())
    names = [key for name, value in values for key in (value if isinstance(value, dict) else [name])]
    return [setting for name in names for setting in read_impact_table().settings if name in setting.variables]
