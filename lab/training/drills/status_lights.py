"""The servers' status lights, which show where a problem is but not its cause."""

from collections.abc import Collection
from typing import TypedDict

from lab.core.problems import Code
from lab.core.site_servers import APPSERVER_NAMES, SPARE_NAME
from lab.core.text import Text, _
from lab.core.topology import Host
from lab.replica.docker.containers import SWITCHED_OFF
from lab.replica.docker.status import HostStatus, LabStatus
from lab.training.drills.spare_parts import PARTS

GREEN = _("green")
AMBER = _("amber: on, but not healthy")
SPARE = _("off, as a spare should be")
OFF = _("switched off, standby lamp lit")
ROLES = {
    "dbserver": _("Database {}"),
    "controller": _("Controller {}"),
    "disk": _("Disk {}"),
    "emergency": _("Emergency server"),
    "bmc": _("Remote power switch"),
    "outpatient": _("Outpatient app"),
    "inpatient": _("Ward app"),
    "appserver": _("Spare app"),
    "standby": _("Standby server"),
}
# The first diagnostic commands for each class of server.
DIAGNOSTIC_COMMANDS = {
    "dbserver": ("crm_mon -1", "lab-engine ready"),
    "appserver": ("systemctl status haproxy ce@00 ce@01", "df -h"),
    "emergency": ("lab-emergency status",),
    "standby": ("lab-standby status",),
}


class ServerStatusLight(TypedDict):
    """The simulated status light of one server, as shown to the trainee.

    Attributes:
        lamp: A description of the light, such as "green".
        well: Whether the light shows a normal state.
        look: Commands that help the trainee to diagnose the server.
    """

    host: str
    role: str
    lamp: str
    well: bool
    look: list[str]


def server_display_name(host: Host) -> str:
    """Return a server's display name, such as `Database A`."""
    if "standby_appservers" in host.groups:
        return _("Standby's app")
    if host.server_class == "appserver" and host.name not in (*APPSERVER_NAMES[:2], SPARE_NAME):
        return host.name  # a site's own
    key = host.vars.get("serves", "appserver") if host.server_class == "appserver" else host.server_class
    return ROLES.get(key, host.name).format(host.name.rpartition("-")[2].upper())


def status_light_of(
    host: Host, status: LabStatus, failed_parts: Collection[str], *, alarmed: bool = False
) -> ServerStatusLight:
    """Return the simulated status light that shows the trainee whether a server is healthy.

    `failed_parts` names the server's failed hardware parts. If `alarmed` is true, a server that is otherwise
    healthy gets an amber warning light.
    """
    host_status = next(candidate for candidate in status.hosts if candidate.name == host.name)
    lamp = (
        PARTS[max(failed_parts)].lamp
        if failed_parts
        else _status_light_for_power_state(host_status)
        or _status_light_for_running_server(host_status, status, alarmed)
    )
    look = list(DIAGNOSTIC_COMMANDS.get(host.server_class, ())) if lamp is AMBER else []
    if look and status.sites and host.server_class == "dbserver":
        look += DIAGNOSTIC_COMMANDS["standby"]
    return ServerStatusLight(
        host=host.name, role=server_display_name(host), lamp=lamp, well=lamp in (GREEN, SPARE), look=look
    )


def _status_light_for_power_state(host_status: HostStatus) -> Text | None:
    if host_status.state in SWITCHED_OFF:
        return SPARE if host_status.cold else OFF
    if host_status.state != "running":
        return _("on, but does not answer")
    return _("on; switch the spare off after use") if host_status.cold else None


def _status_light_for_running_server(host_status: HostStatus, status: LabStatus, alarmed: bool) -> Text:
    disk = next(
        (member.state for member in status.array.disks if host_status.name == f"array-disk-{member.slot + 1}"),
        "in sync",
    )
    if disk == "rebuilding":
        return _("blinking: the mirror is being rebuilt")
    codes = {error.code for error in status.errors if error.host == host_status.name}
    if host_status.name == status.active and status.serving and _is_any_db_node_off(status):
        codes -= {Code.RESOURCE_STOPPED, Code.RESOURCE_FAILED}  # these are the other node's
    return AMBER if alarmed or codes else GREEN


def _is_any_db_node_off(status: LabStatus) -> bool:
    return any(host.name.startswith("dbserver") and host.state in SWITCHED_OFF for host in status.hosts)
