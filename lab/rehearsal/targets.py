"""Fault targets, such as `active`, and the servers that they refer to."""

from __future__ import annotations

from enum import StrEnum
from typing import NamedTuple, Self

from lab.core.errors import BadInput, StepFailed
from lab.core.text import NEWLINE, Text
from lab.core.topology import Topology
from lab.replica.docker.array import array_status, console_status


class Target(StrEnum):
    """A role or group of servers into which a fault is injected. `meaning` describes it for help texts."""

    ACTIVE = "active", Text("the database server that has the database open", "当前打开数据库的服务器")
    PASSIVE = "passive", Text("the other database server", "另一台数据库服务器")
    PAIR = "pair", Text("both database servers", "两台数据库服务器")
    OUTPATIENT = "appserver-1", Text("the outpatients' application server", "门诊应用服务器")
    INPATIENT = "appserver-2", Text("the inpatients' application server", "住院应用服务器")
    SPARE = "appserver-3", Text("the spare application server", "备用应用服务器")
    APPSERVERS = "appservers", Text("both application servers, without the spare", "两台应用服务器，不含备用机")
    EVERYTHING = (
        "everything",
        Text("both database servers and both application servers", "两台数据库服务器和两台应用服务器"),
    )
    EMERGENCY = "emergency-server", Text("the outpatient emergency server", "门诊应急服务器")
    DISK = "array-disk", Text("the first disk of the array", "阵列的第一块磁盘")
    MIRROR = "array-mirror", Text("the disk that mirrors it", "它的镜像盘")
    OWNER = "array-owner", Text("the array controller that owns the disks", "当前掌管磁盘的阵列控制器")
    STANDBY = "array-standby", Text("the other array controller", "另一个阵列控制器")
    CONTROLLERS = "array-controllers", Text("both array controllers", "两个阵列控制器")
    ARRAY = "array", Text("the whole disk array: both controllers and both disks", "整个磁盘阵列：两个控制器和两块磁盘")
    SWITCH = (
        "storage-switch",
        Text("every server connected to the first storage switch", "连接第一台存储交换机的所有服务器"),
    )
    PATH = "storage-path", Text("the server that uses the disk array", "正在使用磁盘阵列的服务器")

    meaning: str

    def __new__(cls, name: str, meaning: str = "") -> Self:
        """Create a member from its name and description."""
        target = str.__new__(cls, name)
        target._value_, target.meaning = name, meaning
        return target

    @classmethod
    def help_text(cls) -> str:
        """Return every target with its meaning, a line each."""
        return NEWLINE.join([Text("Targets:", "目标："), *(f"  {target:<18} " + target.meaning for target in cls)])


class Injection(NamedTuple):
    """A fault, and the target or server to inject it into."""

    fault: str
    target: str


SWITCHES = ("fabric1", "fabric2")
CLASSES = {
    Target.PAIR: ("dbserver",),
    Target.APPSERVERS: ("appserver",),
    Target.EVERYTHING: ("appserver", "dbserver"),
}


def resolve_target(topology: Topology, target: str, active: str = "") -> list[str]:
    """Resolve a target or host name to host names, given the `active` database node. Raises BadInput."""
    if target in topology.hosts:
        return [str(target)]
    if target not in set(Target):
        choices = ", ".join(dict.fromkeys([*Target, *topology.hosts]))
        raise BadInput(
            Text(f"Unknown target {target!r}", f"没有目标 {target!r}"),
            todo=Text("Use one of {}", "可选：{}").format(choices),
        )
    target = Target(target)
    if target in CLASSES:
        return [host.name for host in topology.started_hosts if host.server_class in CLASSES[target]]
    if target in (Target.ACTIVE, Target.PASSIVE):
        pair = [host.name for host in topology.group("dbservers")]
        return [name for name in pair if (name == active) == (target is Target.ACTIVE)]
    return _storage_hosts(topology, target)


def switch_in_use(topology: Topology) -> str:
    """Return the storage switch of the active path to the LUN. Raises StepFailed if there is none."""
    status = array_status(topology)
    paths = (status.paths or {}).get(status.reserved_by, {})
    active = next((path for path, state in paths.items() if state == "active"), "")
    if not active:
        raise StepFailed(
            Text("No server uses the disk array", "没有服务器在使用磁盘阵列"),
            where=Text("reserved by {}", "占用者：{}").format(status.reserved_by or "-"),
        )
    return active.rsplit(" ", 1)[-1]


def hosts_on_network(topology: Topology, network: str) -> list[str]:
    """Return the servers that are connected to a network."""
    return [host.name for host in topology.started_hosts if network in host.addresses]


def _storage_hosts(topology: Topology, target: Target) -> list[str]:
    """Resolve a storage target to host names; a switch stands for all servers connected to it."""
    status = console_status(topology)
    disks, controllers = ([host.name for host in topology.group(name)] for name in ("disks", "controllers"))
    return {
        Target.DISK: disks[:1],
        Target.MIRROR: disks[1:],
        Target.OWNER: [status.owner],
        Target.STANDBY: [name for name in controllers if name != status.owner],
        Target.CONTROLLERS: controllers,
        Target.ARRAY: controllers + disks,
        Target.SWITCH: hosts_on_network(topology, SWITCHES[0]),
        Target.PATH: [status.reserved_by],
    }[target]
