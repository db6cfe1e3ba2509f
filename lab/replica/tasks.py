"""The tasks of a user's playbook: what each runs and installs, and whether a container can do that."""

import re
import shlex
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from itertools import dropwhile, groupby
from pathlib import PurePath
from typing import Any, NamedTuple

from lab.core.errors import StepFailed
from lab.core.text import _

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
ORACLE_PROGRAMS = (
    _("`{}` cannot work here: of Oracle's programs, the replica's servers have only sqlplus, expdp and impdp"),
    ORACLE_SOFTWARE[1],
)
SSH_SERVER = (
    _("`{}` cannot start here: the replica's servers are not managed through SSH, and have no host keys"),
    CLOCK[1],
)
KERNEL = (
    _("`{}` changes the kernel, but the replica's servers share this machine's kernel"),
    _("Try that on a virtual machine, and verify the rest here, with ansible.builtin.reboot"),
)
BEYOND_CONTAINER = (KERNEL, CLOCK, SSH_SERVER)
KERNEL_PACKAGE = re.compile(r"linux-(image|modules|generic).*|kernel(-(core|uek|modules|\d).*)?(=.*)?|.*-dkms(=.*)?")
SSH_SERVICE = re.compile(r"sshd?(\.service)?")
ORACLE_TOOL = re.compile(
    r"(oracle_)?(opatch(auto)?|datapatch|asm(cmd|ca|dg|vol)|acfs(util)?|crs(ctl|_\w+))|srvctl|cluvfy|olsnodes|oifcfg|ocr(check|config|dump)"
    r"|dgmgrl|dbua|oracleasm|runInstaller|(gridSetup|rootcrs|roothas|runcluvfy)\.(sh|pl)"
)
ORACLE_PROGRAM = re.compile(
    r"lsnrctl|rman|tnsping|sqlldr|exp|imp|orapwd|orapki|mkstore|dbca|netca|dbshut|dbv|nid|adrci|tkprof|trcsess|emctl"
    r"|loadjava|dropjava|relink|cmctl|tfactl|ahfctl|orachk"
)
OTHER_PACKAGE_MANAGER = re.compile(r"(dnf5?|yum|zypper|rpm|rhsm|apk|pacman)([_-]\w+)*|redhat_subscription")
KERNEL_MODULES = ("modprobe", "kernel_blacklist", "sysctl", "selinux", "seboolean")
# Each server has its own net.* settings, but for those that the kernel has only once.
OWN_SETTING = re.compile(r"\{\{|net\.(?!core\.(?!somaxconn)|bridge\.|(netfilter\.)?nf_conntrack_(max|buckets))")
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


@dataclass(frozen=True)
class PlannedTask:
    """A task that a playbook may run. `place` has its file, line and name; known variables are filled in.

    `host` is where it runs, after `delegate_to`. It is empty or a template if that is known only when it runs.
    `is_optional` means that it has a condition, or that its failure may be tolerated.
    `registers` are the variables that get its result, and `conditions` is the text of its `when`.
    `path` is its file's whole path, with the line.
    """

    module: str
    arguments: Mapping[str, Any]
    place: str
    host: str = ""
    is_optional: bool = False
    registers: Sequence[str] = ()
    conditions: str = ""
    path: str = ""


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


def find_impossible_tasks(tasks: Sequence[PlannedTask]) -> Iterator[StepFailed]:
    """Yield an error for each task that needs another OS, kernel or clock, SSH, Oracle's tools or the internet."""
    makes_host_keys = any(re.search(r"ssh-keygen -A|ssh_host_", str(task.arguments)) for task in tasks)
    for task in tasks:
        for name, (what, todo) in find_obstacles(task):
            if not (makes_host_keys and (what, todo) == SSH_SERVER):
                yield StepFailed(what.format(name), where=task.place, todo=todo)


def list_settings_beyond_container(task: PlannedTask) -> list[str]:
    """Name the kernel settings and services that a task would change, and that a container cannot have.

    Their packages can be installed, so that their files can be written.
    """
    if any(list_requested_packages(task)):
        return []
    names = [name for name, obstacle in find_obstacles(task) if obstacle in BEYOND_CONTAINER]
    return [
        str(task.arguments.get("name")) if name == "sysctl" and "name" in task.arguments else name for name in names
    ]


def find_obstacles(task: PlannedTask) -> Iterator[tuple[str, tuple[str, str]]]:
    """Yield each module, program or service of a task that cannot work here, with the reason and the advice."""
    module, commands = task.module.rpartition(".")[2], list_commands(task)
    if module.startswith("win_") or task.module.startswith(("ansible.windows.", "community.windows.", "microsoft.")):
        yield task.module, WINDOWS
    programs = [words[0] for words in commands]
    yield from ((name, ORACLE_SOFTWARE) for name in (module, *programs) if ORACLE_TOOL.fullmatch(name))
    yield from ((name, ORACLE_PROGRAMS) for name in programs if ORACLE_PROGRAM.fullmatch(name))
    if not set(programs) & {*APT_PROGRAMS, "dpkg"}:  # a script that has both chooses between them
        names = (module, str(task.arguments.get("use")), *programs)
        yield from ((name, NOT_DEBIAN) for name in names if OTHER_PACKAGE_MANAGER.fullmatch(name))
    is_network_setting = module == "sysctl" and OWN_SETTING.match(str(task.arguments.get("name")))
    if module in KERNEL_MODULES and not is_network_setting:
        yield module, KERNEL
    yield from ((words[0], KERNEL) for words in commands if KERNEL_COMMAND.match(" ".join(words)))
    packages = [request.pattern for request in list_requested_packages(task)]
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
    for program, *words in list_commands(task):
        if program in ("systemctl", "service") and {"start", "restart", "reload"}.intersection(words):
            names += words
    return names


def list_requested_packages(task: PlannedTask) -> Iterator[PackageRequest]:
    """Yield each package that a task installs, except files and names that are only known when the playbook runs."""
    arguments = task.arguments
    requests = []
    if task.module in ("apt", "package") and arguments.get("state") not in ("absent", "removed"):
        names = _split_names(arguments.get("name") or arguments.get("pkg") or arguments.get("package") or [])
        is_latest = arguments.get("state") == "latest"
        requests += [PackageRequest(name, is_latest, is_latest or "=" in name) for name in names]
        if arguments.get("upgrade") in (True, "yes", "safe", "full", "dist"):
            requests.append(PackageRequest(ALL_PACKAGES, needs_repository=True, is_upgrade=True))
    for words in (words for words in list_commands(task) if words[0] in APT_PROGRAMS):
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


def list_commands(task: PlannedTask) -> list[list[str]]:
    """Return the words of each command that a `command`, `shell` or `raw` task runs."""
    return list(_split_script(get_script(task)))


def get_script(task: PlannedTask) -> str:
    """Return the command line of a `command`, `shell` or `raw` task; nothing for any other."""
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
