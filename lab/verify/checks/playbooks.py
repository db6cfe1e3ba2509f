"""The first check of a change's playbooks. It needs no replica, and names all obstacles at once."""

from collections.abc import Callable, Iterator
from contextlib import suppress
from pathlib import Path

import jinja2
import jinja2.nodes

from lab.core.errors import StepFailed
from lab.core.settings import LabSettings
from lab.core.text import _
from lab.core.topology import Topology, read_topology
from lab.provision.packages import PackageLists
from lab.replica.guard import MISSING_ROLE
from lab.replica.playbook import inspect_playbook
from lab.replica.tasks import PlannedTask, find_impossible_tasks
from lab.verify.change.planned import PlannedProductionChange
from lab.verify.checks.tasks import (
    find_missing_programs,
    find_undeclared_packages,
    find_upgrades_without_effect,
    installs_packages,
)

PackageReader = Callable[[], PackageLists]
ANSIBLES_OWN_NAMES = {"groups", "lookup", "query"}


def check_playbooks(
    change: PlannedProductionChange, settings: LabSettings, read_packages: PackageReader | None
) -> tuple[list[PlannedTask], list[StepFailed]]:
    """Return the tasks of a change's playbook and of its rollback, and an error for each obstacle.

    `read_packages` needs Docker, so it is called only if packages matter. Without it, they are not checked.
    """
    topology = read_topology(settings)
    forward, obstacles = _read_playbook(change.playbook, change, topology)
    back, obstacles_of_rollback = _read_playbook(change.back_playbook, change, topology)
    tasks = forward + back
    impossible = list(find_impossible_tasks(tasks))
    obstacles += obstacles_of_rollback + impossible
    try:
        if change.project:
            change.project.require_read_or_declined(change.make_inventory(topology).names)
    except StepFailed as error:
        obstacles.append(error)
    blocked = {obstacle.where for obstacle in impossible}
    possible = [task for task in tasks if task.place not in blocked]  # declaring a kernel would not help
    application = settings.variables.get("appservers", {}).get("app_server_own", {})
    packages = PackageLists(installed=set(application.get("packages", ())))
    try:
        if read_packages and (change.packages or any(map(installs_packages, possible))):
            repository = read_packages()
            packages = repository._replace(installed=repository.installed | packages.installed)
            obstacles += find_undeclared_packages(possible, packages)
            obstacles += find_upgrades_without_effect(forward, packages)
        obstacles += find_missing_programs(possible, packages)
    except StepFailed as error:  # the mirror lacks a declared package
        obstacles.append(error)
    return tasks, obstacles


def _read_playbook(
    playbook: Path | None, change: PlannedProductionChange, topology: Topology
) -> tuple[list[PlannedTask], list[StepFailed]]:
    """Return a playbook's tasks, and the obstacles that concern the whole file or a play."""
    if not playbook:
        return [], []
    with change.make_inventory(topology).write() as inventory:
        tasks, unmatched, problem = inspect_playbook(playbook, inventory, change.ansible_environment)
    obstacles = []
    if problem and not any(
        ".win_" in f".{task.module}" for task in tasks
    ):  # the guard refuses some with a vaguer reason
        todo = _("Put it into roles/ beside the playbook, or name its folder as `roles_path` in your ansible.cfg")
        obstacles.append(StepFailed(problem, where=playbook.name, todo=todo if MISSING_ROLE.search(problem) else ""))
    return tasks, [*obstacles, *_explain_unmatched_hosts(unmatched, playbook, topology)]


def _explain_unmatched_hosts(patterns: list[str], playbook: Path, topology: Topology) -> Iterator[StepFailed]:
    groups = ", ".join(dict.fromkeys(host.groups[0] for host in topology.hosts_without_cold_spares))
    unknown = []
    for pattern in dict.fromkeys(patterns):
        if variables := _list_variables(pattern):
            what = _("`hosts: {}` needs the variable `{}`").format(pattern, ", ".join(variables))
            values = ", ".join(f"{name}: GROUP" for name in variables)
            line = f"- {{import_playbook: {playbook.name}, vars: {{{values}}}}}"
            todo = _("Name a new playbook in the change's file, with the one line `{}`. The replica's groups are {}")
            yield StepFailed(what, where=playbook.name, todo=todo.format(line, groups))
        else:
            unknown.append(pattern)
    if unknown:
        what = _("`hosts: {}` matches no running server").format(", ".join(unknown))
        todo = _("The replica's groups are {}. Map production's names with `groups` or `hosts` in the change's file")
        yield StepFailed(what, where=playbook.name, todo=todo.format(groups))


def _list_variables(template: str) -> list[str]:
    with suppress(jinja2.TemplateSyntaxError):
        nodes = jinja2.Environment().parse(template).find_all(jinja2.nodes.Name)
        return sorted({node.name for node in nodes} - ANSIBLES_OWN_NAMES)
    return []
