"""What accompanies a change under load: staff who move the clients, and a measurement of the redundancy."""

import re
import threading
import time
import xml.etree.ElementTree as ET
from collections.abc import Callable, Iterator, Mapping
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from functools import partial
from http import HTTPStatus
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any

from lab.core.errors import LabError, StepFailed
from lab.core.text import _
from lab.rehearsal.run.context import RunContext
from lab.rehearsal.run.people import ManualStepResponder
from lab.replica.docker.array import read_controller_status
from lab.replica.docker.status import http_get
from lab.replica.handle import Replica

SAMPLE_PERIOD_S = 1.0
CLIENT_STEP = re.compile(r"(drain|resume)-(.+)")


@contextmanager
def simulate_staff(context: RunContext, renamed: Mapping[str, str]) -> Iterator[dict[str, str]]:
    """Perform a playbook's manual steps `drain-SERVER` and `resume-SERVER`. Yield the variables for that playbook.

    `renamed` maps the playbook's own names for servers to the replica's.
    """
    with (
        TemporaryDirectory(prefix="desk-") as folder,
        ManualStepResponder(Path(folder), partial(_move_clients, context, renamed)),
    ):
        yield {"human_step_desk": folder}


def _move_clients(context: RunContext, renamed: Mapping[str, str], request: dict[str, Any]) -> str:
    servers = [host.name for host in context.replica.topology.group("appservers")]
    step = CLIENT_STEP.fullmatch(request["clause"])
    aliases = context.replica.topology.aliases
    server = renamed.get(step[2], step[2]) if step else ""
    if not step or (server := server if server in servers else aliases.get(server, server)) not in servers:
        raise StepFailed(_("No simulated person performs this step"), where=request["clause"])
    action = step[1]
    for home, current in list(context.clients.process.used.items()):
        if action == "drain" and current == server:
            if not (others := [other for other in servers if other != server]):
                raise StepFailed(_("No other application server can take the clients"), where=request["clause"])
            context.clients.redirect(home, others[0])
        elif action == "resume" and home == server != current:
            context.clients.redirect(home, server)
    return "done"


@contextmanager
def measure_time_without_redundancy(replica: Replica, seconds_by_group: dict[str, float]) -> Iterator[None]:
    """Store in `seconds_by_group` how long each group could not have survived a failure while the block ran."""
    probes = {
        _("database pair"): _is_pair_redundant,
        _("application servers"): _are_appservers_redundant,
        _("disk array"): _is_array_redundant,
    }
    stop = threading.Event()

    def measure(is_redundant: Callable[[Replica], bool]) -> float:
        seconds, previous = 0.0, time.monotonic()
        while not stop.wait(SAMPLE_PERIOD_S):
            redundant, now = is_redundant(replica), time.monotonic()
            seconds, previous = seconds + (0 if redundant else now - previous), now
        return round(seconds, 1)

    with ThreadPoolExecutor(len(probes)) as pool:
        results = pool.map(measure, probes.values())
        try:
            yield
        finally:
            stop.set()
        seconds_by_group.update(zip(probes, results, strict=True))


def can_cluster_fail_over(status_xml: str) -> bool:
    """Tell from the XML output of `crm_mon` whether two nodes may run the database, and Pacemaker may move it."""
    status = ET.fromstring(status_xml)
    ready = "nodes/node[@online='true'][@standby='false'][@maintenance='false'][@shutdown='false'][@pending='false']"
    obstacles = ("bans/ban[@resource='g-db']", ".//group[@id='g-db']/resource[@managed='false']")
    return len(status.findall(ready)) > 1 and not any(map(status.findall, obstacles))


def _is_pair_redundant(replica: Replica) -> bool:
    try:
        node = replica.topology.group("dbservers")[0].name
        return can_cluster_fail_over(replica.exec(node, ["crm_mon", "--output-as=xml"], timeout=5).stdout)
    except LabError, ET.ParseError:
        return False


def _are_appservers_redundant(replica: Replica) -> bool:
    statuses = (http_get(replica.topology, host.name, "/alive")[0] for host in replica.topology.group("appservers"))
    return all(0 < status < HTTPStatus.BAD_GATEWAY for status in statuses)  # a site's application may answer 404


def _is_array_redundant(replica: Replica) -> bool:
    status = read_controller_status(replica.topology)
    return status.health == "healthy" and "silent" not in status.controllers.values()
