"""Validate what a site says about the plan, drills and checkers."""

from collections import Counter, deque
from collections.abc import Iterator, Sequence
from contextlib import suppress
from pathlib import Path

from lab.core.errors import BadInput, suggest_names
from lab.core.site_servers import OWN_GROUPS
from lab.core.suffixes import list_by_suffix
from lab.core.text import COMMA, SEMICOLON, Text, _, labelled
from lab.core.topology import Host
from lab.plan.catalogue import EmergencyPlan, read_base_plan, read_emergency_plan
from lab.plan.letterhead import read_letterhead
from lab.plan.procedure import Procedure
from lab.plan.production import read_production_inventory
from lab.plan.servers import list_replica_servers, select_servers
from lab.provision.sequence_room import Obstacle
from lab.rehearsal.suites.coverage import coverage_claimed_by_tests
from lab.rehearsal.suites.marks import Rehearsal
from lab.results.checkers.judge import GENERAL_CHECKERS, find_checker
from lab.services.emergency.merge_script import MERGE_SCRIPT
from lab.site.counters import COUNTERS_SCRIPT
from lab.site.operation import read_client_operation_file
from lab.site.site import FEATURES, Site
from lab.training.drills.drill import SITE_DRILLS_FOLDER, load_drills_from_folder

SCRIPTS = {"merge": MERGE_SCRIPT, "counters": COUNTERS_SCRIPT}  # by the attribute of `Site`


def find_plan_drill_and_form_errors(folder: Path, site: Site | None = None) -> Iterator[str]:
    """Validate a hospital's emergency plan and related files, and yield a message for each error.

    `folder` is the hospital's configuration folder. The check covers the plan's procedures, the runbook
    letterhead, the production inventory, the training drills and the staff roles that are named for paper forms.
    """
    replica = list_replica_servers()
    try:
        plan = read_emergency_plan(site_plan=folder / "plan")
        for procedure in plan.procedures.values():
            for problem in _find_procedure_problems(procedure):
                yield _("plan/procedures/{}.yml: {}").format(procedure.id, problem)
        with suppress(BadInput):  # the inventory's errors are reported by the other site checks
            replica = [*site.topology.all_hosts.values()] if site else replica
        yield from _find_unknown_servers(plan, folder / "production", replica)
        read_letterhead(folder)
        deque(load_drills_from_folder(folder / SITE_DRILLS_FOLDER, plan), maxlen=0)
        for name, role in _read_paper_form_role_per_operation(folder / "operations"):
            if role not in plan.roles:
                yield _("operations/{}: paper: unknown role {!r}. Use one of {}").format(
                    name, role, ", ".join(plan.roles)
                )
    except BadInput as error:
        file, line = error.where.removeprefix(f"{folder}/"), BadInput(error.what, todo=error.todo).format_one_line()
        yield labelled(file, line) if file else line


def describe_servers(site: Site) -> Iterator[str]:
    """Yield a line for each of the lab's groups in which the site's inventory has servers. Raises BadInput."""
    names: dict[str, list[str]] = {}
    for name, host in site.servers.get("hosts", {}).items():
        own = site.topology.with_second_site.host(name).name
        title = _("your own servers") if host["groups"][0] in OWN_GROUPS else host["groups"][0]
        names.setdefault(title, []).append(name if own == name else _("{} (the lab's {})").format(name, own))
    if names:
        yield _("Servers:")
    for title, members in names.items():
        yield Text("  ", "  ") + labelled(title, COMMA.join(members))


def describe_procedures(site: Site, rehearsals: Sequence[Rehearsal], obstacles: Sequence[Obstacle]) -> Iterator[str]:
    """Yield a line for each of the plan's procedures: that it can be rehearsed, or all that it lacks."""
    plan = read_emergency_plan(site_plan=site.folder / "plan")
    checked = {item.clause.procedure for item in coverage_claimed_by_tests(plan, (), site.folder) if item.checked_by}
    yield _("Procedures:")
    for name in plan.procedures:
        own = [
            rehearsal
            for rehearsal in rehearsals
            if name in (rehearsal.procedure, *(plan.clause(clause).procedure for clause in rehearsal.clauses))
        ]
        state: str
        reasons = Counter(rehearsal.why_not_offered for rehearsal in own)
        if plan.traits(name).needs_standby and not site.standby:
            state = _("it needs {}").format(FEATURES["standby"])
        elif own and "" not in reasons:
            state = reasons.most_common(1)[0][0]
        elif lacks := [message for procedure, message in obstacles if procedure == name]:
            state = _("warning: {}").format(SEMICOLON.join(lacks))
        elif plan.procedures[name].is_excluded_by_site:
            state = _("your plan does not have this procedure")
        elif own and name not in checked and name in read_base_plan().procedures:
            state = _("it needs {}").format(FEATURES["departments"])  # only the sample has checkers for it
        else:
            state = _("can be rehearsed") if own else _("it needs {}").format(_("a test in rehearsals/"))
        for clause in plan.procedures[name].clauses if "" in reasons else ():
            script = plan.traits(clause.id).site_script
            if script in SCRIPTS and not getattr(site, script):
                state = _("{}; step {} will not be rehearsed without {}").format(state, clause.id, SCRIPTS[script])
        yield Text("  ", "  ") + labelled(name, state)


def find_unknown_accepted_checkers(names: Sequence[str]) -> Iterator[str]:
    """Yield a message for each name in `accept_unchecked` of site.yml that is no checker of a site."""
    known = list(GENERAL_CHECKERS)
    for name in names:
        if name not in known:
            error = BadInput(_("there is no checker {!r}").format(name), todo=suggest_names(name, known))
            yield labelled("site.yml: accept_unchecked", error.format_one_line())


def _find_unknown_servers(plan: EmergencyPlan, inventory: Path, replica: Sequence[Host]) -> Iterator[str]:
    """Yield a message for each `at` that selects no server, in the replica or in production. Raises BadInput."""
    production = read_production_inventory(inventory) if inventory.is_dir() else []
    for clause in plan.clauses.values():
        for entry in clause.hand:
            for pattern in entry.at:
                if not select_servers(pattern, replica) and not select_servers(pattern, production):
                    yield _("plan/clauses: {}: `at` has {!r}, which is in none of the plan's groups").format(
                        clause.id, pattern
                    )


def _read_paper_form_role_per_operation(operations_folder: Path) -> Iterator[tuple[str, str]]:
    """Yield (file name, staff role) for each file in the folder `operations_folder` that has a `paper` setting.

    Each file defines a business operation, such as registering a patient. The setting names the staff
    who write that operation on a paper form during an outage.
    """
    for path in list_by_suffix(operations_folder, ".sql"):
        with suppress(BadInput):  # reported by the other site checks
            if role := read_client_operation_file(path).paper:
                yield path.name, role


def _find_procedure_problems(procedure: Procedure) -> Iterator[str]:
    """Yield an error message for each mistake in the definition of a procedure.

    A mistake is a step that has no play in the Ansible playbook, or a checker name that does not exist.
    """
    for clause in sorted({step.id for step in procedure.steps} - procedure.playbook_clause_ids):
        yield _("{} has no step: begin the name of a play in plan/playbooks/{}.yml with it").format(
            clause, procedure.id
        )
    named = {name for names in procedure.checks.values() for name in names}
    for name in sorted(name for name in named if not find_checker(name)):
        yield _("there is no checker {!r}").format(name)
