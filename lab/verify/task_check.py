"""Find the tasks of a change that cannot work on the replica, before anything is built."""

from __future__ import annotations

import re
import shlex
from collections.abc import Collection, Iterable, Iterator
from contextlib import suppress
from fnmatch import fnmatchcase
from itertools import dropwhile, groupby
from pathlib import PurePath
from typing import Any

from lab.core.errors import StepFailed
from lab.core.text import _
from lab.replica.playbook import PlannedTask

# Each is what is wrong, and what to do instead.
NOT_DEBIAN = (
    _("`{}` cannot work here, because the replica's servers run Debian"),
    _("Use ansible.builtin.package, and name Debian's package under `packages`"),
)
WINDOWS = (
    _("`{}` is for Windows, but the replica's servers run Debian"),
    _("Use the module for Linux, such as ansible.builtin.service or ansible.builtin.reboot"),
)
KERNEL = (
    _("`{}` changes the kernel, but the replica's servers share this machine's kernel"),
    _("Try that on a virtual machine, and verify the rest here, with ansible.builtin.reboot"),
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
KERNEL_PACKAGE = re.compile(r"linux-(image|modules|generic).*|kernel(-(core|uek|modules|\d).*)?(=.*)?|.*-dkms(=.*)?")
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


def require_tasks_can_work(tasks: Iterable[PlannedTask]) -> None:
    """Raise StepFailed for the first task that needs another OS, kernel or clock, Oracle's tools or the internet."""
    for task in tasks:
        for name, (what, todo) in _find_obstacles(task):
            raise StepFailed(what.format(name), where=task.place, todo=todo)


def require_packages_available(
    tasks: Iterable[PlannedTask], offered: Collection[str], installed: Collection[str]
) -> None:
    """Raise StepFailed for the first task that needs a package which the change does not declare.

    `offered` has the packages of the lab's repository and `installed` those of the servers, each as `name` and as
    `name=version`. An upgrade needs the repository; without it, it would do nothing and seem to be safe.
    """
    for task in tasks:
        for package, is_upgrade in _list_requested_packages(task):
            if any(fnmatchcase(name, package) for name in (*offered, *(() if is_upgrade else installed))):
                continue
            if package == ALL_PACKAGES:
                todo = _("Name the packages to upgrade under `packages` in the change's file")
                raise StepFailed(_("The upgrade would find no package"), where=task.place, todo=todo)
            todo = _("Add `packages: [{}]` to the change's file").format(package)
            raise StepFailed(_("The package {} is not declared").format(package), where=task.place, todo=todo)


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
    yield from ((name, KERNEL) for name in dict(_list_requested_packages(task)) if KERNEL_PACKAGE.fullmatch(name))
    wanted = [*dict(_list_requested_packages(task)), _get_started_service(task)]
    yield from ((name, CLOCK) for name in wanted if TIME_SERVICE.fullmatch(name))
    urls = [str(task.arguments.get(name)) for name in ("url", "deb", "src", "repo") if module != "set_fact"]
    urls += [word for words in commands if words[0] in ("curl", "wget", "git") for word in words]
    if module in REPOSITORY_MODULES or any(map(OUTSIDE_URL.match, urls)):
        yield module, DOWNLOAD


def _get_started_service(task: PlannedTask) -> str:
    """Return the name of the service that a task starts, or ""."""
    is_service = task.module in ("service", "systemd", "systemd_service")
    return str(task.arguments.get("name")) if is_service and task.arguments.get("state") == "started" else ""


def _list_requested_packages(task: PlannedTask) -> Iterator[tuple[str, bool]]:
    """Yield each package that a task installs, and whether it asks for the newest version.

    Files and names that are only known when the playbook runs are left out.
    """
    arguments, requests = task.arguments, list[tuple[str, bool]]()
    if task.module in ("apt", "package") and arguments.get("state") not in ("absent", "removed"):
        names = _split_names(arguments.get("name") or arguments.get("pkg") or arguments.get("package") or [])
        requests += [(name, arguments.get("state") == "latest") for name in names]
        if arguments.get("upgrade") in (True, "yes", "safe", "full", "dist"):
            requests.append((ALL_PACKAGES, True))
    for words in (words for words in _list_commands(task) if words[0] in APT_PROGRAMS):
        operands = re.sub(r" (-[otc]|--option|--target-release|\d?[<>]+) \S+| (-|\d?[<>])\S*", "", " ".join(words))
        action, *names = operands.split()[1:] or [""]
        is_upgrade = action != "install" or bool({"--only-upgrade", "--reinstall"} & set(words))
        if action in ("install", "reinstall", *UPGRADES) and not {"-s", "--simulate", "--dry-run"} & set(words):
            requests += [(name, is_upgrade) for name in names or [ALL_PACKAGES] * (action in UPGRADES)]
    for name, is_upgrade in requests:
        if match := re.fullmatch(r"([\w*][\w*+.-]*(?<!-))(?::\w+)?(?:(=[\w*.+~:-]+)|>=\S+|/[a-z-]+)?", name):
            yield match[1] + (match[2] or ""), is_upgrade


def _split_names(names: Any) -> list[str]:
    if isinstance(names, list):
        return [name for part in names for name in _split_names(part)]
    return [] if "{" in str(names) else [name.strip() for name in str(names).split(",")]


def _list_commands(task: PlannedTask) -> list[list[str]]:
    """Return the words of each command that a `command`, `shell` or `raw` task runs."""
    if task.module not in ("command", "shell", "raw"):
        return []
    script = task.arguments.get("cmd") or task.arguments.get("_raw_params") or task.arguments.get("argv")
    return list(_split_script(shlex.join(map(str, script)) if isinstance(script, list) else str(script)))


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
