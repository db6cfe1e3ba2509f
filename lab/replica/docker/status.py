"""The state of a lab: its hosts, the active node, and whether it serves."""

import json
from collections.abc import Collection, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from dataclasses import dataclass, field
from http import HTTPStatus
from http.client import HTTPConnection, HTTPException
from itertools import compress
from urllib.parse import urlsplit

import docker

from lab.core.errors import LabError
from lab.core.problems import Code, Problem, Severity
from lab.core.site_servers import APPSERVERS, CLIENT_ADDRESS, PLAIN_CLASS
from lab.core.terms import translate_status_word
from lab.core.text import restored
from lab.core.topology import Host, Topology
from lab.replica.docker.array import ArrayStatus, array_status, read_controller_status
from lab.replica.docker.containers import MAX_PARALLEL, RUNNING, SWITCHED_OFF, find_container
from lab.replica.docker.execution import run_in_container
from lab.replica.docker.standby import (
    APPSERVER_GROUPS,
    choose_site_to_serve_clients,
    list_standby_problems,
    read_status_of_both_sites,
)
from lab.services.standby.state import MAIN, SiteStatus

CONNECT_SECONDS, ANSWER_SECONDS = 1.0, 3.0


@dataclass(frozen=True)
class HostStatus:
    """The state of one server's container.

    Attributes:
        state: One of running, paused, exited, created or missing.
        cold: Whether the server is a cold spare, which should be powered off.
    """

    name: str
    state: str
    cold: bool = False

    @property
    def is_in_expected_state(self) -> bool:
        """Whether the server is in its normal state: powered off for a cold spare, running for any other."""
        return self.state in SWITCHED_OFF if self.cold else self.state == RUNNING


@dataclass(frozen=True)
class LabStatus:
    """The current state of the lab's servers, disk array and application.

    Attributes:
        active: The database server that holds the service address; None if not found or not checked.
        serving: The application servers that can commit a transaction now.
        expected: The application servers that should be able to commit a transaction.
        checked: The problems that the health checks found, if the checks were run.
        sites: The role and lag of both sites, from `read_status_of_both_sites`. It is empty without a second site.
    """

    lab: str
    engine: str
    array: ArrayStatus
    hosts: tuple[HostStatus, ...]
    active: str | None
    serving: tuple[str, ...]
    expected: tuple[str, ...]
    checked: tuple[Problem, ...] = ()
    sites: dict[str, SiteStatus] = field(default_factory=dict)

    @property
    def has_containers(self) -> bool:
        """Whether at least one of the lab's Docker containers exists."""
        return any(host.state != "missing" for host in self.hosts)

    @property
    def is_switched_off(self) -> bool:
        """Whether no server is on, as after `make start` or a reboot of this machine."""
        return all(host.state in (*SWITCHED_OFF, "missing") for host in self.hosts)

    @property
    def problems(self) -> list[Problem]:
        """All errors and warnings about the lab's servers, disk array, standby and application."""
        power = [
            Code.SERVER_STATE(translate_status_word(host.state), host=host.name)
            for host in self.hosts
            if not host.is_in_expected_state
        ]
        idle = [Code.COMMIT_FAILS(host=name) for name in self.expected if name not in self.serving]
        checked = [problem for problem in self.checked if problem.severity is not Severity.NOT_CHECKED]
        return list(dict.fromkeys([*power, *self.array.problems, *checked, *list_standby_problems(self.sites), *idle]))

    @property
    def not_checked(self) -> list[Problem]:
        """The checks that could not be made."""
        return [problem for problem in dict.fromkeys(self.checked) if problem.severity is Severity.NOT_CHECKED]

    @property
    def errors(self) -> list[Problem]:
        """The problems that fail a rehearsal."""
        return [problem for problem in self.problems if problem.severity is Severity.ERROR]


@dataclass(frozen=True)
class EmergencyServerStatus:
    """The state of the emergency server.

    Attributes:
        age_s: The age of its database copy in seconds, or None if there is no copy.
        in_use: Whether the copy was activated and is not yet merged back into the main database.
    """

    age_s: float | None
    problems: tuple[Problem, ...]
    in_use: bool


def read_emergency_server_status(topology: Topology, *, verify: bool = False) -> EmergencyServerStatus | None:
    """Return the status that the emergency server reports, or None if it does not respond.

    With `verify`, the server also checks that its copy has not changed since the night.
    """
    host, command = topology.group("emergency")[0], ["lab-emergency", "status", *(["--verify"] if verify else [])]
    try:
        report = json.loads(run_in_container(host.container, command, check=False).stdout)
    except LabError, ValueError:
        return None
    texts = restored(report["concerns"], report["zh"]) if report["current"] or report["alarm"] else []
    stage = report["alarm"]["stage"] if report["alarm"] else "stored"
    problems = tuple(Code.NIGHTLY_COPY(stage, text, host=host.name) for text in texts)
    return EmergencyServerStatus(report["age_s"], problems, bool(report["opening"] and not report["opening"]["merged"]))


def read_lab_status(client: docker.DockerClient, topology: Topology, *, ask_servers: bool) -> LabStatus:
    """Read the current state of the lab's containers, disk array and application.

    A test transaction is tried on each application server of the primary site. If `ask_servers` is true, also
    find the active database node, read the state of the storage paths, and examine the standby.
    """
    hosts = tuple(_host_status(client, host) for host in topology.hosts.values())
    running = {host.name for host in hosts if host.state == RUNNING}
    with ThreadPoolExecutor(MAX_PARALLEL) as pool:
        array = pool.submit(array_status if ask_servers else read_controller_status, topology, running)
        active = pool.submit(_find_node_with_vip, topology, running if ask_servers else ())
        sites = read_status_of_both_sites(topology, examine=ask_servers) if running else {}
        expected = tuple(host.name for host in topology.group(APPSERVER_GROUPS[choose_site_to_serve_clients(sites)]))
        commits = pool.map(lambda name: name in running and can_appserver_commit_transaction(topology, name), expected)
        # Without a server that is on, a request might reach a machine outside the lab.
        is_used = running and topology.client_address and choose_site_to_serve_clients(sites) == MAIN
        is_closed = is_used and not can_appserver_commit_transaction(topology, CLIENT_ADDRESS)
        serving = tuple(compress(expected, commits))
    lab, problems = topology.settings, [Code.COMMIT_FAILS(host=CLIENT_ADDRESS)] if is_closed else []
    # With two owners, the loss of the one that the clients do not use would look like a failover.
    if len(owners := list(_iterate_servers_with_client_address(client, topology))) > 1:
        problems += [Code.ADDRESS_CONFLICT(host=name) for name in owners]
    return LabStatus(
        lab.name, lab.engine, array.result(), hosts, active.result(), serving, expected, tuple(problems), sites
    )


def active_node(client: docker.DockerClient, topology: Topology) -> str | None:
    """Return the database server that holds the service address."""
    pair = [_host_status(client, host) for host in topology.group("dbservers")]
    return _find_node_with_vip(topology, {host.name for host in pair if host.state == RUNNING})


def find_server_with_client_address(client: docker.DockerClient, topology: Topology) -> str | None:
    """Return the running server that has the address of a site's clients, or None."""
    return next(_iterate_servers_with_client_address(client, topology), None)


def _iterate_servers_with_client_address(client: docker.DockerClient, topology: Topology) -> Iterator[str]:
    for host in topology.hosts.values() if topology.client_address else ():
        may_have_it = host.server_class == PLAIN_CLASS or APPSERVERS in host.groups
        if may_have_it and _host_status(client, host).state == RUNNING and _has_address(host, topology.client_address):
            yield host.name


def can_appserver_commit_transaction(topology: Topology, appserver: str) -> bool:
    """Tell whether a test transaction through this application server, or through CLIENT_ADDRESS, succeeds."""
    return http_get(topology, appserver, "/health")[0] == HTTPStatus.OK


def http_get(topology: Topology, appserver: str, path: str, **headers: str) -> tuple[int, bytes]:
    """Send a GET to an application server; return the status (0 without a response) and the body."""
    with closing(HTTPConnection(urlsplit(topology.url_of(appserver)).netloc, timeout=CONNECT_SECONDS)) as connection:
        try:
            connection.connect()
            connection.sock.settimeout(ANSWER_SECONDS)
            connection.request("GET", path, headers=headers)
            response = connection.getresponse()
            return response.status, response.read()
        except OSError, HTTPException:
            return 0, b""


def _host_status(client: docker.DockerClient, host: Host) -> HostStatus:
    container = find_container(client, host.container)
    return HostStatus(host.name, container.status if container else "missing", cold=host.is_cold_spare)


def _find_node_with_vip(topology: Topology, running_hosts: Collection[str]) -> str | None:
    pair = (host for host in topology.group("dbservers") if host.name in running_hosts)
    return next((host.name for host in pair if _has_address(host, topology.service_addresses["db_vip"])), None)


def _has_address(host: Host, address: str) -> bool:
    """Tell whether a server has this address on a network. With direct routing, a balancer's servers have it on lo."""
    try:
        answer = run_in_container(host.container, ["ip", "-4", "-o", "addr", "show", "to", address], timeout=5)
    except LabError:
        return False
    return any(address in line and " lo " not in line for line in answer.stdout.splitlines())
