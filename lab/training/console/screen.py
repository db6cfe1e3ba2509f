"""The status screen's data model: headline, departments and server tiers."""

from collections.abc import Collection, Sequence
from dataclasses import dataclass, replace
from typing import Literal, NamedTuple

from lab.core.problems import Severity
from lab.core.site_servers import CLIENT_ADDRESS, PLAIN_CLASS
from lab.core.text import _
from lab.core.topology import Host, Topology
from lab.replica.docker.standby import choose_site_to_serve_clients, format_role_and_lag
from lab.replica.docker.status import EmergencyServerStatus, LabStatus
from lab.services.standby.broker import UNREACHABLE
from lab.services.standby.state import DR, Role
from lab.training.console.words import WORDS
from lab.training.drills.status_lights import server_display_name

Tone = Literal["well", "warn", "ill", "idle"]
TIER_SERVER_CLASSES = {
    "own": (PLAIN_CLASS,),
    "application": ("appserver",),
    "database": ("dbserver",),
    "array": ("controller", "disk"),
    "reserve": ("emergency",),
    "second_site": (),
}


class DepartmentStatus(NamedTuple):
    """The status of one hospital department, as shown on the status screen.

    Attributes:
        down_since: The Unix time at which the current outage began; 0 if there is no outage.
        series: The number of responses that the department's clients received in each recent second.
    """

    name: str
    down_since: float
    waiting: int
    served: int
    series: Sequence[int]


class DisplayedServer(NamedTuple):
    """A server as shown on the screen."""

    host: str
    name: str
    tone: Tone
    state: str


class DisplayedServerGroup(NamedTuple):
    """A group of servers on the status screen, such as all database servers.

    `broken` is true for the first failed group in the order: disk array, database, application.
    """

    key: str
    nodes: Sequence[DisplayedServer]
    broken: bool


@dataclass(frozen=True)
class StatusScreenContent:
    """The content of the status screen.

    Attributes:
        began: The drill's start, in Unix time.
        events: Pairs of (seconds since the start, description).
        problem: Why there is nothing to show.
        has_fault: Whether `lab status` has a problem to report, also on a server that is not in `path`.
        doubt: Why the system cannot be called healthy even without a fault; empty after a recent, complete check.
        instead_of_servers: The text that a drill shows in place of `path`.
    """

    title: str = WORDS["title"]
    began: float = 0.0
    areas: Sequence[DepartmentStatus] = ()
    path: Sequence[DisplayedServerGroup] = ()
    events: Sequence[tuple[float, str]] = ()
    problem: str = ""
    has_fault: bool = False
    doubt: str = WORDS["checking"]
    instead_of_servers: str = ""

    def without_servers(self, note: str) -> StatusScreenContent:
        """Return the content with a note in place of the servers, and without an error that could name one."""
        problem = self.problem and WORDS["no_status"]
        return replace(self, path=(), instead_of_servers=note, doubt=WORDS["not_shown"], problem=problem)

    @property
    def overall_status(self) -> tuple[Tone, str]:
        """The headline of the status screen, as a pair of (severity, sentence about the hospital's state).

        The severity selects the headline's colour.
        """
        down = [area.name for area in self.areas if area.down_since]
        if self.problem:
            return "idle", self.problem
        if down:
            some = WORDS["some_down"].format(_(", ", context="enumeration").join(down))
            return "ill", WORDS["all_down"] if len(down) == len(self.areas) else some
        if self.has_fault:
            return "warn", WORDS["at_risk" if self.areas else "faulty"]
        if self.doubt:
            return "idle", self.doubt
        return "well", WORDS["all_well" if self.areas else "ready"]


def group_server_states_by_tier(
    topology: Topology,
    status: LabStatus,
    hosts_with_open_db: Collection[str],
    emergency_status: EmergencyServerStatus | None,
    *,
    is_checked: bool,
) -> list[DisplayedServerGroup]:
    """Return the servers and their states for the status screen, grouped into tiers.

    The tiers are application, database, disk array, spare servers, and the second site if there is one.
    `hosts_with_open_db` lists the hosts that run the database. `is_checked` says whether `status` has the result of a
    recent run of all health checks. Without that, no server is shown as healthy.
    """
    states = {host.name: host.state for host in status.hosts}
    works = {
        "array": bool(status.array.owning_controller),
        "database": bool(status.serving) or any(states[name] == "running" for name in hosts_with_open_db),
        "application": set(status.expected) <= set(status.serving),
        "own": not any(problem.host == CLIENT_ADDRESS for problem in status.errors),
    }
    broken = next((key for key, healthy in works.items() if not healthy), "")
    if choose_site_to_serve_clients(status.sites) == DR:  # the clients do not depend on these tiers now
        broken = "" if status.serving else "second_site"
    site_on = {site["host"]: site for site in status.sites.values() if site["role"] != UNREACHABLE}

    def node(host: Host) -> DisplayedServer:
        name = server_display_name(host)
        if (site := site_on.get(host.name)) and (site["role"] != Role.PRIMARY or site["open"]):
            tone, _word = _apply_health_checks(host, status, "well", "works", is_checked=is_checked)
            return DisplayedServer(host.name, name, tone, format_role_and_lag(site))
        tone, word = _status_if_not_running(host, states[host.name]) or _status_of_running_host(
            host, status, hosts_with_open_db, emergency_status, broken
        )
        tone, word = _apply_health_checks(host, status, tone, word, is_checked=is_checked)
        return DisplayedServer(host.name, name, tone, WORDS[word])

    hosts = [topology.all_hosts[name] for name in states]
    tiers = {key: [node(host) for host in hosts if _get_tier_of_host(host) == key] for key in TIER_SERVER_CLASSES}
    return [DisplayedServerGroup(key, nodes, key == broken) for key, nodes in tiers.items() if nodes]


def _apply_health_checks(host: Host, status: LabStatus, tone: Tone, word: str, *, is_checked: bool) -> tuple[Tone, str]:
    """Correct the tone and the word of a server that looks healthy from outside, by what `lab status` says of it."""
    if tone in ("ill", "warn"):
        return tone, word
    names = (host.name, f"bmc-{host.name}")  # a BMC has no tile of its own
    severities = {problem.severity for problem in status.problems if problem.host in names}
    if severities and tone == "well":
        return "warn", word if word == "in_use" else "has_fault"
    if severities:
        return "ill" if Severity.ERROR in severities else "warn", "not_ready"
    if is_checked and not any(problem.host in names for problem in status.not_checked):
        return tone, word
    is_serving = word == "works" and host.server_class in ("appserver", "dbserver") and bool(status.serving)
    return "idle", "serving" if is_serving else word if word == "in_use" else "not_checked"


def _get_tier_of_host(host: Host) -> str:
    if host.is_in_second_site and host.server_class != "bmc":
        return "second_site"
    if host.is_cold_spare:
        return "reserve"
    return next((key for key, kinds in TIER_SERVER_CLASSES.items() if host.server_class in kinds), "")


def _status_if_not_running(host: Host, state: str) -> tuple[Tone, str] | None:
    if state == "paused":
        return "ill", "silent"
    if host.is_cold_spare:
        return ("well", "in_use") if state == "running" else ("idle", "unused")
    return None if state == "running" else ("ill", "off")


def _status_of_running_host(
    host: Host,
    status: LabStatus,
    hosts_with_open_db: Collection[str],
    emergency_status: EmergencyServerStatus | None,
    failed_tier: str,
) -> tuple[Tone, str]:
    match host.server_class:
        case "standby":  # its broker is silent, or it is a primary that is not open
            return "ill", "silent"
        case "appserver" if host.name not in status.expected:
            return "idle", "unused"
        case "appserver" if host.name not in status.serving:
            return ("ill", "not_serving") if failed_tier == "application" else ("warn", "no_database")
        case "dbserver" if host.name not in hosts_with_open_db:
            return ("ill", "not_serving") if failed_tier in ("database", "array") else ("idle", "standby")
        case "controller" if status.array.controllers.get(host.name) == "silent":
            return "ill", "silent"
        case "disk":
            state = next((disk.state for disk in status.array.disks if host.name.endswith(f"-{disk.slot + 1}")), "")
            return (
                ("well", "works")
                if state == "in sync"
                else ("warn", state)
                if state == "rebuilding"
                else ("ill", "failed")
            )
        case "emergency":
            return ("well", "in_use") if emergency_status and emergency_status.in_use else ("idle", "unused")
    return "well", "works"
