"""Find the packages and programs that a change needs and lacks, before anything is built."""

import re
from collections.abc import Iterable, Iterator, Sequence
from fnmatch import fnmatchcase
from pathlib import PurePath

from lab.core.errors import StepFailed
from lab.core.text import COMMA, SEMICOLON, _
from lab.provision.packages import PackageLists
from lab.replica.tasks import ALL_PACKAGES, PlannedTask, get_script, list_commands, list_requested_packages

MISSING_PROGRAM = _("the replica's servers lack the program `{}`")
# Usual programs, with Debian's package. Any other is missed only when its task runs, because a role may install it.
MISSING_PROGRAMS = {
    **{name: name for name in ("pcs", "git", "wget", "rsync", "unzip", "lsof", "jq", "iptables", "ufw")},
    "crm": "crmsh",
    "crontab": "cron",
    "firewall-cmd": "firewalld",
    "ifconfig": "net-tools",
    "netstat": "net-tools",
    "nmcli": "network-manager",
    "multipath": "multipath-tools",
}
SHELL_CONDITION = re.compile(r"\|\||\b(if|case|which|command -v)\s")
MAX_PLACES_SHOWN = 3  # of one obstacle


def require_no_obstacles(obstacles: Iterable[StepFailed], tasks: Iterable[PlannedTask]) -> None:
    """Raise one StepFailed that names all obstacles, if there are any, and counts the tasks that have none."""
    places_by_message: dict[tuple[str, str], list[str]] = {}
    for obstacle in obstacles:
        places = places_by_message.setdefault((obstacle.what, obstacle.todo), [])
        if obstacle.where not in places:  # a task is listed for each of its hosts
            places.append(obstacle.where)
    errors = []
    for (what, todo), places in places_by_message.items():
        shown = places[:MAX_PLACES_SHOWN]
        if hidden := places[MAX_PLACES_SHOWN:]:
            shown.append(_("and {} more").format(len(hidden)))
        errors.append(StepFailed(what, where=COMMA.join(shown), todo=todo))
    if not errors:
        return
    if len(errors) == 1:
        raise errors[0]
    listing = SEMICOLON.join(f"({number}) " + error.format_one_line() for number, error in enumerate(errors, 1))
    task_places = {task.place for task in tasks}
    blocked = set[str]().union(*places_by_message.values())
    if not blocked <= task_places:  # an obstacle of a whole play or file leaves the count unknown
        raise StepFailed(_("{} obstacles: {}").format(len(errors), listing))
    message = _("{} obstacles, and {} of {} tasks can be tried: {}")
    raise StepFailed(message.format(len(errors), len(task_places - blocked), len(task_places), listing))


def installs_packages(task: PlannedTask) -> bool:
    """Tell whether a task asks apt for a package whose name is known before it runs."""
    return any(list_requested_packages(task))


def find_undeclared_packages(tasks: Iterable[PlannedTask], packages: PackageLists) -> Iterator[StepFailed]:
    """Yield an error for each package that a task needs, and that the change does not declare."""
    for task in tasks:
        for pattern, needs_repository, _is_upgrade in list_requested_packages(task):
            if _select(packages.offered, pattern) or (not needs_repository and _select(packages.installed, pattern)):
                continue
            if pattern == ALL_PACKAGES:
                todo = _("Name the packages to upgrade under `packages` in the change's file")
                yield StepFailed(_("The upgrade would find no package"), where=task.place, todo=todo)
            else:
                todo = _("Add `packages: [{}]` to the change's file").format(pattern)
                yield StepFailed(_("The package {} is not declared").format(pattern), where=task.place, todo=todo)


def find_missing_programs(tasks: Sequence[PlannedTask], packages: PackageLists) -> Iterator[StepFailed]:
    """Yield an error for each of MISSING_PROGRAMS that a task certainly needs, and that the change does not bring."""
    copied = {PurePath(str(task.arguments.get(key))).name for task in tasks for key in ("src", "dest")}
    available = packages.offered | packages.installed
    for task in tasks:
        if task.is_optional or SHELL_CONDITION.search(get_script(task)):
            continue
        for program, *_arguments in list_commands(task):
            package = MISSING_PROGRAMS.get(program)
            if package and package not in available and program not in copied:
                todo = _("Use another program, or add `packages: [{}]` and a task that installs it").format(package)
                yield StepFailed(MISSING_PROGRAM.format(program), where=task.place, todo=todo)


def find_upgrades_without_effect(tasks: Iterable[PlannedTask], packages: PackageLists) -> Iterator[StepFailed]:
    """Yield an error for each task that upgrades declared packages, but finds nothing newer. It would look safe."""
    patterns_by_place: dict[str, set[str]] = {}
    for task in tasks:
        patterns = {request.pattern for request in list_requested_packages(task) if request.is_upgrade}
        is_pinned = any("=" in pattern and not _select(packages.installed, pattern) for pattern in patterns)
        if is_pinned or task.arguments.get("deb") or ".deb" in get_script(task):
            patterns_by_place.pop(task.place, None)
            break  # this may install an old version, which a later task upgrades
        patterns_by_place.setdefault(task.place, set()).update(patterns)
    for place, patterns in patterns_by_place.items():
        names = set[str]()
        for pattern in patterns:
            names.update(name.partition("=")[0] for name in _select(packages.offered, pattern))
        installs_new_package = ALL_PACKAGES not in patterns and not names <= packages.installed
        if not names or names & packages.newer or installs_new_package:
            continue
        versions = [version for name in sorted(names) for version in _select(packages.installed, f"{name}=*")]
        what = _("The upgrade finds nothing newer: a new replica has {}")
        todo = _("Name a newer .deb file under `packages`, or leave the upgrade out and verify the rest")
        yield StepFailed(what.format(COMMA.join(versions) or _("none of these packages")), where=place, todo=todo)


def _select(packages: Iterable[str], pattern: str) -> list[str]:
    return [package for package in packages if fnmatchcase(package, pattern)]
