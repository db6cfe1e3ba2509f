"""The state of a lab: its hosts, the active node, and whether it serves."""

from __future__ import annotations

import json
import re
import time
from collections.abc import Collection
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, suppress
from dataclasses import dataclass, replace
from http import HTTPStatus
from http.client import HTTPConnection, HTTPException

import docker

from lab.errors import LabError
from lab.machine.array import ArrayStatus, array_status, console_status
from lab.machine.cluster import ALL_STOPPED, PAIR, STOPPED, cluster_concerns
from lab.machine.containers import RUNNING, SWITCHED_OFF, find
from lab.machine.execution import run_in_container
from lab.terms import term
from lab.text import COMMA, Language, Text, labelled, local, restored
from lab.topology import Host, Topology

CONNECT_SECONDS, ANSWER_SECONDS = 1.0, 3.0
CLOCKS_APART = 5.0  # seconds
# Its clock; the application's release in use and the latest one, if any; its failed units; what is nearly full of the
# disks that are its own.
LOOK = """date +%s
basename "$(readlink -f /opt/his/lib 2>/dev/null)"
if [ -e /opt/his/releases/.latest ]; then cat /opt/his/releases/.latest; fi | xargs echo
systemctl list-units --failed --plain --no-legend | cut -d' ' -f1
machine=$(df --output=source /etc/hosts | tail -n 1)
df --output=source,pcent,target -x overlay -x devtmpfs |
  awk -v machine="$machine" 'NR > 1 && $1 != machine && $2 + 0 >= 90 { print $3, $2 }'"""


@dataclass(frozen=True)
class HostStatus:
    """One server. state: running, paused, exited, created or missing; concerns: failed units and other problems, a few
    words each; cold: a spare that should be off."""

    name: str
    state: str
    concerns: tuple[str, ...] = ()
    cold: bool = False

    @property
    def healthy(self) -> bool:
        """Whether it runs without any problem; for a cold spare, whether it exists and is off."""
        return self.state in SWITCHED_OFF if self.cold else self.state == RUNNING and not self.concerns


@dataclass(frozen=True)
class LabStatus:
    """The whole lab. active: the database server that holds the service address, if the servers were asked; serving:
    application servers that can commit to the database right now; cluster: the problems that the database servers'
    cluster reports; logons: what keeps the application servers from logging on anew; both if the servers were asked."""

    lab: str
    engine: str
    array: ArrayStatus
    hosts: tuple[HostStatus, ...]
    active: str | None
    serving: tuple[str, ...]
    expected: tuple[str, ...]
    cluster: tuple[str, ...] = ()
    logons: tuple[str, ...] = ()
    business: tuple[str, ...] = ()  # see lab/diagnosis.py

    @property
    def up(self) -> bool:
        """Whether at least one of its containers exists."""
        return any(host.state != "missing" for host in self.hosts)

    @property
    def healthy(self) -> bool:
        """Whether there is no problem; if the servers were not asked, none that is visible from outside."""
        return not self.concerns

    @property
    def concerns(self) -> list[str]:
        """All problems, a few words each."""
        own = [
            Text("{} is {}", "{} {}").format(one.name, COMMA.join((term(one.state), *one.concerns)))
            for one in self.hosts
            if not one.healthy
        ]
        return [*own, *self.seen_from_outside]

    @property
    def seen_from_outside(self) -> list[str]:
        """The problems that no server has told of itself."""
        idle = [
            Text("{} does not commit", "{} 无法办理业务").format(name)
            for name in self.expected
            if name not in self.serving
        ]
        return [*self.business, *idle, *self.logons, *self.array.concerns, *self.cluster]

    def concerns_of(self, host: HostStatus) -> list[str]:
        """What is wrong with one server: what it says itself, and what others say of it."""
        names = "|".join(one.name for one in self.hosts)
        concerns = list(host.concerns)
        for text in self.seen_from_outside:
            teller, what = re.fullmatch(rf"(?:({names}): )?(.*)", text, re.DOTALL).groups()  # type: ignore[union-attr]
            concerned = re.search(rf"\b({names})\b", what)
            if (concerned[0] if concerned else teller) == host.name:
                chinese = local(text, Language.ZH).removeprefix(f"{teller}：")
                concerns.append(Text(*(one.removeprefix(f"{host.name} ") for one in (what, chinese))))
        return list(dict.fromkeys(concerns))


@dataclass(frozen=True)
class EmergencyStatus:
    """The emergency server's readiness. age_s: seconds of business that its copy lacks, None without a copy; alarmed: a
    nightly copy failed or the copy is stale; concerns: what needs attention; in_use: opened and not merged
    yet."""

    age_s: float | None
    concerns: tuple[str, ...]
    alarmed: bool
    in_use: bool


def emergency_status(topology: Topology, *, verify: bool = False) -> EmergencyStatus | None:
    """What its own command reports; None where it does not answer. verify: it also reads its whole copy."""
    command = ["lab-emergency", "status", *(["--verify"] if verify else [])]
    for host in topology.hosts.values():
        if host.server_class == "emergency":
            try:
                said = json.loads(run_in_container(host.container, command, check=False).stdout)
            except (LabError, ValueError):
                return None
            said = restored(said, said.get("zh", {}))
            opening, copy = said["opening"], said["current"]
            in_use = opening is not None and not opening["merged"]
            return EmergencyStatus(
                said["age_s"], tuple(said["concerns"]), bool(said["concerns"] and (copy or said["alarm"])), in_use
            )
    return None


def status(
    client: docker.DockerClient, topology: Topology, expected: tuple[str, ...], *, ask_servers: bool = True
) -> LabStatus:
    """The state of all hosts, asked in parallel. expected: the application servers that should commit. ask_servers:
    whether to run commands on them; without, failed units, the servers' paths and the active node stay unknown, but it
    takes a tenth of the time."""
    hosts = tuple(_outside(client, host) for host in topology.hosts.values())
    running = {host.name for host in hosts if host.state == RUNNING}
    with ThreadPoolExecutor(max_workers=8) as pool:
        if ask_servers:
            hosts = tuple(pool.map(lambda host: _inside(topology, host), hosts))
        answers = pool.map(lambda name: name in running and commits(topology, name), expected)
        serving = tuple(name for name, well in zip(expected, answers, strict=True) if well)
        pair = [host for host in topology.group("dbservers") if ask_servers and host.name in running]
        asked = serving if ask_servers else ()
        refused = zip(asked, pool.map(lambda name: _refused_logon(topology, name), asked), strict=True)
        logons = tuple(labelled(name, why) for name, why in refused if why)
        cluster = tuple(concern for concerns in pool.map(cluster_concerns, pair) for concern in concerns)
        cluster = (ALL_STOPPED,) if sum(text.endswith(STOPPED) for text in cluster) == PAIR else cluster
    array = (array_status if ask_servers else console_status)(topology, running)
    settings, active = topology.settings, _holder(topology, running) if ask_servers else None
    return LabStatus(settings.name, settings.engine, array, hosts, active, serving, expected, cluster, logons)


def active_node(client: docker.DockerClient, topology: Topology) -> str | None:
    """The database server that holds the service address now."""
    pair = [_outside(client, host) for host in topology.group("dbservers")]
    return _holder(topology, {host.name for host in pair if host.state == RUNNING})


def commits(topology: Topology, appserver: str) -> bool:
    """Whether a commit through this application server and the service address succeeds now."""
    return _answer(topology, appserver, "/health")[0] == HTTPStatus.OK


def quickest_answer(topology: Topology, appserver: str, program: str) -> float | None:
    """Seconds that the quickest of a program's latest operations took; None where it is idle or away, or does not say,
    as your application."""
    _, answer = _answer(topology, appserver, "/health/business", Cookie=f"HIS_CE={program.lower()}")
    with suppress(ValueError, LookupError, TypeError):
        said = json.loads(answer)
        return float(said["quickest_s"]) if said["instance"] == program else None
    return None


def _refused_logon(topology: Topology, appserver: str) -> str:
    """Why it could not log on to the database anew; empty where it could, or does not say, as your application."""
    status, answer = _answer(topology, appserver, "/health/logon")
    with suppress(ValueError, LookupError, TypeError):
        if status == HTTPStatus.SERVICE_UNAVAILABLE:
            message = str(json.loads(answer)["error"]["message"])
            return Text(message, f"无法登录数据库：{message.split(': ', 1)[-1]}")
    return ""


def _answer(topology: Topology, appserver: str, path: str, **headers: str) -> tuple[int, bytes]:
    """HTTP status and text; 0 where there was no answer."""
    with closing(HTTPConnection(topology.host(appserver).addresses["lan"], timeout=CONNECT_SECONDS)) as connection:
        try:
            connection.connect()
            connection.sock.settimeout(ANSWER_SECONDS)
            connection.request("GET", path, headers=headers)
            response = connection.getresponse()
            return response.status, response.read()
        except (OSError, HTTPException):
            return 0, b""


def _outside(client: docker.DockerClient, host: Host) -> HostStatus:
    container = find(client, host.container)
    return HostStatus(host.name, container.status if container else "missing", cold=host.cold)


def _inside(topology: Topology, host: HostStatus) -> HostStatus:
    return replace(host, concerns=_concerns(topology.host(host.name))) if host.state == RUNNING else host


def _concerns(host: Host) -> tuple[str, ...]:
    asked = time.time()
    try:
        said = run_in_container(host.container, ["sh", "-c", LOOK], timeout=10).stdout.splitlines()
    except LabError:
        return (Text("no answer", "没有应答"),)
    clock, release, latest, *failed = said
    slow, fast = asked - float(clock), float(clock) - time.time()  # a late answer is neither
    concerns = [
        Text("its clock is {:.0f} s {}", "时钟{1}了 {0:.0f} 秒").format(by, term(how))
        for by, how in ((slow, "slow"), (fast, "fast"))
        if by > CLOCKS_APART
    ]
    concerns += (
        [Text("runs release {} instead of {}", "运行的版本是 {}，应为 {}").format(release, latest)]
        if release != latest
        else []
    )
    return (*map(_failed_or_full, failed), *concerns)


def _failed_or_full(line: str) -> str:
    """A line of LOOK: a failed unit, or a mount point and how full it is."""
    return Text("{} is {} full", "{} 已用 {}").format(*line.rsplit(" ", 1)) if line.endswith("%") else line


def _holder(topology: Topology, running: Collection[str]) -> str | None:
    pair = (host for host in topology.group("dbservers") if host.name in running)
    return next((host.name for host in pair if _holds_vip(topology, host)), None)


def _holds_vip(topology: Topology, host: Host) -> bool:
    address = topology.service_addresses["db_vip"]
    try:
        answer = run_in_container(host.container, ["ip", "-4", "-o", "addr", "show", "to", address], timeout=5)
    except LabError:
        return False
    return address in answer.stdout
