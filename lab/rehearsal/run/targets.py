"""Fault targets, such as `active`, and the servers that they refer to."""

from enum import StrEnum
from typing import NamedTuple, Self

from lab.core.errors import BadInput, suggest_names
from lab.core.site_servers import CLIENT_ADDRESS
from lab.core.text import NEWLINE, _
from lab.core.topology import Topology
from lab.replica.docker.array import read_controller_status


class Target(StrEnum):
    """A role or group of servers into which a fault is injected. `meaning` describes it for help texts."""

    ACTIVE = "active", _("the database server that has the database open")
    PASSIVE = "passive", _("the other database server")
    PAIR = "pair", _("both database servers")
    OUTPATIENT = "appserver-1", _("the outpatients' application server")
    INPATIENT = "appserver-2", _("the inpatients' application server")
    SPARE = "appserver-3", _("the spare application server")
    APPSERVERS = "appservers", _("all application servers, without the spare")
    EVERYTHING = ("everything", _("both database servers and all application servers"))
    CLIENT_ADDRESS = CLIENT_ADDRESS, _("the server that has a site's `client_address`")
    EMERGENCY = "emergency-server", _("the outpatient emergency server")
    STANDBY = "standby", _("the server of the standby database")
    MAIN_ROOM = "main-room", _("the main computer room: its servers, their BMCs and the disk array")
    DISK = "array-disk", _("the first disk of the array")
    MIRROR = "array-mirror", _("the disk that mirrors it")
    OWNER = "array-owner", _("the array controller that owns the disks")
    OTHER_CONTROLLER = "array-standby", _("the other array controller")
    CONTROLLERS = "array-controllers", _("both array controllers")
    ARRAY = "array", _("the whole disk array: both controllers and both disks")
    SWITCH = ("storage-switch", _("every server connected to the first storage switch"))
    PATH = "storage-path", _("the server that uses the disk array")

    meaning: str

    def __new__(cls, name: str, meaning: str = "") -> Self:
        """Create a member from its name and description."""
        target = str.__new__(cls, name)
        target._value_, target.meaning = name, meaning
        return target

    @classmethod
    def help_text(cls) -> str:
        """Return every target with its meaning, a line each."""
        return NEWLINE.join([_("Targets:"), *(f"  {target:<18} " + target.meaning for target in cls)])


class FaultAndTarget(NamedTuple):
    """A fault, and the target or server to inject it into."""

    fault: str
    target: str


# A test that names one of these declares that its fault is meant for a part without clients.
IDLE_TARGETS = (Target.PASSIVE, Target.OTHER_CONTROLLER, Target.STANDBY, Target.EMERGENCY)
SWITCHES = ("fabric1", "fabric2")
CLASSES = {
    Target.PAIR: ("dbserver",),
    Target.APPSERVERS: ("appserver",),
    Target.EVERYTHING: ("appserver", "dbserver"),
}


def resolve_target(topology: Topology, target: str, active: str = "") -> list[str]:
    """Return the host names of the servers that `target` selects.

    `target` is a host name, or a role or group such as `passive` or `appservers`. `active` is the host name
    of the active database node, or of the server with the client address. Raises BadInput if `target` is unknown.
    """
    if target in topology.all_hosts or target in topology.aliases or target == Target.INPATIENT:
        return [topology.host(target).name]
    if target not in set(Target):
        if members := [host.name for host in topology.hosts.values() if target in host.groups]:
            return members
        raise BadInput(_("Unknown target {!r}").format(target), todo=suggest_names(target, [*Target, *topology.hosts]))
    target = Target(target)
    if target is Target.CLIENT_ADDRESS:
        if not active:
            raise BadInput(_("No server has the client address"), todo=_("See `client_address` in site.yml"))
        return [active]
    main_room = [host for host in topology.main_room_hosts if not host.is_cold_spare]
    if target in CLASSES:
        return [host.name for host in main_room if host.server_class in CLASSES[target]]
    if target is Target.MAIN_ROOM:
        return [host.name for host in main_room]
    if target is Target.STANDBY:
        topology.require_second_site(str(target))
        return [host.name for host in topology.group("standby")]
    if target in (Target.ACTIVE, Target.PASSIVE):
        pair = [host.name for host in topology.group("dbservers")]
        return [name for name in pair if (name == active) == (target is Target.ACTIVE)]
    return _resolve_storage_target(topology, target)


def hosts_on_network(topology: Topology, network: str) -> list[str]:
    """Return the servers that are connected to a network."""
    return [host.name for host in topology.hosts_without_cold_spares if network in host.addresses]


def _resolve_storage_target(topology: Topology, target: Target) -> list[str]:
    """Return the host names for a storage role, such as `array-disk` or `array-controllers`.

    For `storage-switch`, return all servers that are connected to the first storage switch.
    """
    status = read_controller_status(topology)
    disks, controllers = ([host.name for host in topology.group(name)] for name in ("disks", "controllers"))
    return {
        Target.DISK: disks[:1],
        Target.MIRROR: disks[1:],
        Target.OWNER: [status.owning_controller],
        Target.OTHER_CONTROLLER: [name for name in controllers if name != status.owning_controller],
        Target.CONTROLLERS: controllers,
        Target.ARRAY: controllers + disks,
        Target.SWITCH: hosts_on_network(topology, SWITCHES[0]),
        Target.PATH: [status.reserved_by],
    }[target]
