"""Find the tasks of a change that cannot work on the replica, before anything is built."""

import re
import shlex
from collections.abc import Iterable, Iterator, Sequence
from contextlib import suppress
from fnmatch import fnmatchcase
from itertools import dropwhile, groupby
from pathlib import PurePath
from typing import Any, NamedTuple

from lab.core.errors import StepFailed
from lab.core.text import COMMA, SEMICOLON, _
from lab.replica.playbook import PlannedTask
from lab.verify.change.packages import KERNEL, KERNEL_PACKAGE, PackageLists

# Each is what is wrong, and what to do instead.
NOT_DEBIAN = (
    _("`{}` cannot work here, because the replica's servers run Debian"),
    _("Use ansible.builtin.package, and name Debian's package under `packages`"),
)
WINDOWS = (
    _("`{}` is for Windows, but the replica's servers run Debian"),
    _("Use the module for Linux, such as ansible.builtin.service or ansible.builtin.reboot"),
)
CLOCK = (
    _("`{}` is a time service, which cannot be tried here: the replica's servers share this machine's clock"),
    _("Try that on a virtual machine, and verify the rest here"),
)
DOWNLOAD = (
    _("`{}` needs a server outside the replica, which has no route out"),
    _("Download the file first. Name a .deb file under `packages`; copy others with ansible.builtin.copy"),
)
ORACLE_SOFTWARE = (
    _("`{}` cannot work here: the replica has no Clusterware, ASM or Data Guard, and takes none of Oracle's patches"),
    _("Try that on a test system with Oracle's own software, and verify the rest here"),
)
SSH_SERVER = (
    _("`{}` cannot start here: the replica's servers are not managed through SSH, and have no host keys"),
    CLOCK[1],
)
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
SSH_SERVICE = re.compile(r"sshd?(\.service)?")
ORACLE_TOOL = re.compile(
    r"(oracle_)?(opatch(auto)?|datapatch|asm(cmd|ca|dg|vol)|acfs(util)?|crs(ctl|_\w+))|srvctl|cluvfy|olsnodes|oifcfg|ocr(check|config|dump)"
    r"|dgmgrl|dbua|oracleasm|runInstaller|(gridSetup|rootcrs|roothas|runcluvfy)\.(sh|pl)"
)
OTHER_PACKAGE_MANAGER = re.compile(r"(dnf5?|yum|zypper|rpm|rhsm|apk|pacman)([_-]\w+)*|redhat_subscription")
KERNEL_MODULES = ("modprobe", "kernel_blacklist", "sysctl", "selinux", "seboolean")
KERNEL_COMMAND = re.compile(
    r"(modprobe|insmod|rmmod|kexec|grubby|grub2?-\w+|update-grub2?|update-initramfs|dracut|setenforce)( |$)"
    r"|sysctl .*--system|sysctl (.* )?(?!net[./])\w+[./]\S+="  # each server has its own net.* settings
)
TIME_SERVICE = re.compile(r"(ntpd?|ntpsec|openntpd|chronyd?|systemd-timesyncd)(\.service|=.*)?")
REPOSITORY_MODULES = ("apt_repository", "deb822_repository", "snap")
OUTSIDE_URL = re.compile(r"(https?|ftp|git|ssh)://([^/@]*@)?[\w.-]+\.[a-zA-Z]{2,}([:/]|$)")
BEFORE_PROGRAM = re.compile(
    r"\w+=.*|-.*|\d+|sudo|runuser|nohup|time|env|nice|timeout|exec|if|then|else|do|until|while|!|\{"
)
COMMENT_OR_HERE_DOCUMENT = re.compile(r"(?<!\S)#[^\n]*|<<-? *['\"]?(\w+).*?\n\s*\1\b", re.DOTALL)
SEPARATORS = "();|&\n"
APT_PROGRAMS, UPGRADES = ("apt", "apt-get", "aptitude"), ("upgrade", "dist-upgrade", "full-upgrade", "safe-upgrade")
ALL_PACKAGES = "*"
MAX_PLACES_SHOWN = 3  # of one obstacle


class PackageRequest(NamedTuple):
    """A package that a task installs.

    Attributes:
        pattern: `name` or `name=version`, as a shell pattern.
        needs_repository: Whether an installed package is not enough.
        is_upgrade: Whether it would replace an older version.
    """

    pattern: str
    needs_repository: bool
    is_upgrade: bool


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


def find_impossible_tasks(tasks: Sequence[PlannedTask]) -> Iterator[StepFailed]:
    """Yield an error for each task that needs another OS, kernel or clock, SSH, Oracle's tools or the internet."""
    makes_host_keys = any(re.search(r"ssh-keygen -A|ssh_host_", str(task.arguments)) for task in tasks)
    for task in tasks:
        for name, (what, todo) in _find_obstacles(task):
            if not (makes_host_keys and (what, todo) == SSH_SERVER):
                yield StepFailed(what.format(name), where=task.place, todo=todo)


def installs_packages(task: PlannedTask) -> bool:
    """Tell whether a task asks apt for a package whose name is known before it runs."""
    return any(_list_requested_packages(task))


def find_undeclared_packages(tasks: Iterable[PlannedTask], packages: PackageLists) -> Iterator[StepFailed]:
    """Yield an error for each package that a task needs, and that the change does not declare."""
    for task in tasks:
        for pattern, needs_repository, _is_upgrade in _list_requested_packages(task):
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
        if task.is_optional or SHELL_CONDITION.search(_get_script(task)):
            continue
        for program, *_arguments in _list_commands(task):
            package = MISSING_PROGRAMS.get(program)
            if package and package not in available and program not in copied:
                todo = _("Use another program, or add `packages: [{}]` and a task that installs it").format(package)
                yield StepFailed(MISSING_PROGRAM.format(program), where=task.place, todo=todo)


def find_upgrades_without_effect(tasks: Iterable[PlannedTask], packages: PackageLists) -> Iterator[StepFailed]:
    """Yield an error for each task that upgrades declared packages, but finds nothing newer. It would look safe."""
    patterns_by_place: dict[str, set[str]] = {}
    for task in tasks:
        patterns = {request.pattern for request in _list_requested_packages(task) if request.is_upgrade}
        is_pinned = any("=" in pattern and not _select(packages.installed, pattern) for pattern in patterns)
        if is_pinned or task.arguments.get("deb") or ".deb" in _get_script(task):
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


def _find_obstacles(task: PlannedTask) -> Iterator[tuple[str, tuple[str, str]]]:
    module, commands = task.module.rpartition(".")[2], _list_commands(task)
    if module.startswith("win_") or task.module.startswith(("ansible.windows.", "community.windows.", "microsoft.")):
        yield task.module, WINDOWS
    programs = [words[0] for words in commands]
    yield from ((name, ORACLE_SOFTWARE) for name in (module, *programs) if ORACLE_TOOL.fullmatch(name))
    if not set(programs) & {*APT_PROGRAMS, "dpkg"}:  # a script that has both chooses between them
        names = (module, str(task.arguments.get("use")), *programs)
        yield from ((name, NOT_DEBIAN) for name in names if OTHER_PACKAGE_MANAGER.fullmatch(name))
    is_network_setting = module == "sysctl" and str(task.arguments.get("name")).startswith(("net.", "{{"))
    if module in KERNEL_MODULES and not is_network_setting:
        yield module, KERNEL
    yield from ((words[0], KERNEL) for words in commands if KERNEL_COMMAND.match(" ".join(words)))
    packages = [request.pattern for request in _list_requested_packages(task)]
    services = _list_started_services(task)
    yield from ((name, KERNEL) for name in packages if KERNEL_PACKAGE.fullmatch(name))
    yield from ((name, CLOCK) for name in (*packages, *services) if TIME_SERVICE.fullmatch(name))
    yield from ((name, SSH_SERVER) for name in services if SSH_SERVICE.fullmatch(name))
    urls = [str(task.arguments.get(name)) for name in ("url", "deb", "src", "repo") if module != "set_fact"]
    urls += [word for words in commands if words[0] in ("curl", "wget", "git") for word in words]
    if module in REPOSITORY_MODULES or any(map(OUTSIDE_URL.match, urls)):
        yield module, DOWNLOAD


def _list_started_services(task: PlannedTask) -> list[str]:
    """Return the names of the services that a task starts, restarts or reloads."""
    if task.module in ("service", "systemd", "systemd_service"):
        is_started = task.arguments.get("state") in ("started", "restarted", "reloaded")
        return [str(task.arguments.get("name"))] if is_started else []
    names = []
    for program, *words in _list_commands(task):
        if program in ("systemctl", "service") and {"start", "restart", "reload"}.intersection(words):
            names += words
    return names


def _list_requested_packages(task: PlannedTask) -> Iterator[PackageRequest]:
    """Yield each package that a task installs, except files and names that are only known when the playbook runs."""
    arguments = task.arguments
    requests = []
    if task.module in ("apt", "package") and arguments.get("state") not in ("absent", "removed"):
        names = _split_names(arguments.get("name") or arguments.get("pkg") or arguments.get("package") or [])
        is_latest = arguments.get("state") == "latest"
        requests += [PackageRequest(name, is_latest, is_latest or "=" in name) for name in names]
        if arguments.get("upgrade") in (True, "yes", "safe", "full", "dist"):
            requests.append(PackageRequest(ALL_PACKAGES, needs_repository=True, is_upgrade=True))
    for words in (words for words in _list_commands(task) if words[0] in APT_PROGRAMS):
        operands = re.sub(r" (-[otc]|--option|--target-release|\d?[<>]+) \S+| (-|\d?[<>])\S*", "", " ".join(words))
        action, *names = operands.split()[1:] or [""]
        is_upgrade = {"reinstall", "--reinstall"}.isdisjoint(words)
        needs_repository = action != "install" or bool({"--only-upgrade", "--reinstall"} & set(words))
        if action in ("install", "reinstall", *UPGRADES) and not {"-s", "--simulate", "--dry-run"} & set(words):
            for name in names or [ALL_PACKAGES] * (action in UPGRADES):
                requests.append(PackageRequest(name, needs_repository, is_upgrade))
    for name, needs_repository, is_upgrade in requests:
        if match := re.fullmatch(r"([\w*][\w*+.-]*(?<!-))(?::\w+)?(?:(=[\w*.+~:-]+)|>=\S+|/[a-z-]+)?", name):
            yield PackageRequest(match[1] + (match[2] or ""), needs_repository, is_upgrade)


def _split_names(names: Any) -> list[str]:
    if isinstance(names, list):
        return [name for part in names for name in _split_names(part)]
    return [] if "{" in str(names) else [name.strip() for name in str(names).split(",")]


def _list_commands(task: PlannedTask) -> list[list[str]]:
    """Return the words of each command that a `command`, `shell` or `raw` task runs."""
    return list(_split_script(_get_script(task)))


def _get_script(task: PlannedTask) -> str:
    if task.module not in ("command", "shell", "raw"):
        return ""
    script = task.arguments.get("cmd") or task.arguments.get("_raw_params") or task.arguments.get("argv")
    return shlex.join(map(str, script)) if isinstance(script, list) else str(script)


def _split_script(script: str) -> Iterator[list[str]]:
    script = re.sub(r"{{.*?}}|{%.*?%}|`.*?`", "$unknown", COMMENT_OR_HERE_DOCUMENT.sub("", script))
    script = re.sub(r"\b(sudo|runuser)( +-\w+)*? +-\w*u +\S+", r"\1", script)  # the account is not the program
    lexer = shlex.shlex(script.replace("\\\n", " "), posix=True, punctuation_chars=SEPARATORS)
    lexer.whitespace, lexer.whitespace_split, lexer.commenters = " \t", True, ""
    with suppress(ValueError):  # the server's shell reports an unclosed quotation
        for is_separator, tokens in groupby(lexer, lambda token: bool(token) and not token.strip(SEPARATORS)):
            if not is_separator and (words := list(dropwhile(BEFORE_PROGRAM.fullmatch, tokens))):
                program = PurePath(words[0]).name
                if program in ("sh", "bash", "su") and len(words) > 2:
                    yield from _split_script(words[-1])
                else:
                    yield [program, *words[1:]]
