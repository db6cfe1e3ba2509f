"""What the cluster tells: the times of a failover from its log, and its state and reasons if a run does not pass."""

import re
from collections.abc import Collection, Iterator
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from xml.etree.ElementTree import Element, ParseError, fromstring

from lab.core.errors import LabError
from lab.core.ownership import replace_file
from lab.core.privacy import list_secret_values, mask_log
from lab.core.problems import Code
from lab.core.text import SEMICOLON, _
from lab.health.checks.scan import find_wrong_redirects
from lab.health.needed import describe_resources_apart, find_nodes_running
from lab.rehearsal.run.record import RunRecord
from lab.replica.faults.processes import is_host_powered_off, is_running
from lab.replica.faults.switchover import GROUP
from lab.replica.handle import Replica
from lab.results.details import HostDetail, NodeFailoverDetail, ResourceDetail
from lab.results.records import Record
from lab.results.timeline import NO_DETAIL, EntryKind, Kind

STATUS = "crm_mon -1 --include=all --inactive --output-as=xml"
CONSTRAINTS = "cibadmin --query --scope constraints"  # other sections hold passwords
SCORES = "crm_simulate --live-check --run --show-scores"
WHY = f"crm_resource --why --resource {GROUP}"
JOURNAL = "journalctl --no-pager --output=short-precise --lines=2000"
TIMEOUT_S = 10
MAX_REASONS = 4
LINE = re.compile(r"^(?P<time>\d+\.\d+) \S+ (?P<program>[\w.-]+)(?:\[\d+\])?: (?P<text>.*)$")
DETECTED = re.compile(
    r"A processor failed|state is now lost|Result of monitor operation for (database|storage|vip) on \S+: "
    r"(?!ok)|will be fenced"
)
FENCED = re.compile(r"Operation 'off' .*?(?:targeting|\[\d+\]).*?(?P<host>dbserver-\w+).*(?:OK|complete)", re.I)
STARTED = re.compile(r"Result of start operation for (?P<resource>storage|database|vip) on (?P<host>\S+): (ok|0)")


def store_cluster_state(replica: Replica, folder: Path, moment: str, faulty: Collection[str] = ()) -> str:
    """Store the state and the log of each running node as `cluster-NODE-MOMENT.log`, masked.

    `faulty` are the servers that the rehearsal itself has broken.

    Returns:
        What keeps the cluster from running the database, such as a failed action; "" if no node names anything.
    """
    reasons: list[str] = []
    has_answered = False
    for node in replica.topology.group("dbservers"):
        with suppress(LabError, OSError):  # the run's own error is the one to report
            answers = _ask_node(replica, node.name) if is_running(replica, node.name) else {}
            text = "".join(f"===== {command}\n{answer}\n" for command, answer in answers.items())
            replace_file(folder / f"cluster-{node.name}-{moment}.log", (text or "It is off or frozen.\n").encode())
            with suppress(ParseError, KeyError):  # its cluster does not run
                status = fromstring(answers[STATUS])
                reasons += _list_reasons(status, fromstring(answers[CONSTRAINTS]), answers[WHY])
                has_answered = True
                if find_nodes_running(status, "database") == find_nodes_running(status, "vip") == {node.name}:
                    reasons += [problem.text for problem in find_wrong_redirects(replica, node.name)][:1]
    if not has_answered:
        return _explain_silence(replica, faulty)
    return SEMICOLON.join(list(dict.fromkeys(reasons))[:MAX_REASONS])


def _explain_silence(replica: Replica, faulty: Collection[str]) -> str:
    sound = [node.name for node in replica.topology.group("dbservers") if node.name not in faulty]
    with suppress(LabError, OSError):
        if len(sound) == 1 and is_host_powered_off(replica, sound[0]):
            return _("the surviving node {} was switched off: check the fence devices").format(sound[0])
    return _("no node's cluster answers")


def _ask_node(replica: Replica, node: str) -> dict[str, str]:
    secrets = list_secret_values(replica.secrets)
    answers = {}
    for command in (STATUS, CONSTRAINTS, SCORES, WHY, JOURNAL):
        result = replica.exec(node, command.split(), timeout=TIMEOUT_S, check=False)
        answers[command] = mask_log(result.stdout or result.stderr, secrets)
    return answers


def _list_reasons(status: Element, constraints: Element, why: str) -> Iterator[str]:
    """Yield the failed actions, and then the scheduler's reasons. The arguments answer STATUS, CONSTRAINTS and WHY."""
    unfenced = {node.get("name") for node in status.findall("nodes/node[@unclean='true']")}
    for event in status.findall("fence_history/fence_event[@status='failed']"):
        if event.get("target") in unfenced:
            yield _("the fencing of {} failed").format(event.get("target"))
    for failure in status.findall("failures/failure"):
        if failure.get("task") != "monitor" or failure.get("interval") == "0":  # a monitor only detects the fault
            cause = failure.get("exitreason") or f"{failure.get('exitstatus')}, {failure.get('status')}"
            yield _("the action {} failed on {}: {}").format(failure.get("op_key"), failure.get("node"), cause)
    if apart := describe_resources_apart(status, ("database", "storage", "vip")):
        yield Code.RESOURCES_APART(apart).text
    if status.find("summary/current_dc[@with_quorum='false']") is not None:
        yield _("a node has no quorum")
    for state in ("unclean", "standby", "maintenance"):
        for node in status.findall(f"nodes/node[@{state}='true']"):
            yield _("{} is in the state {}").format(node.get("name"), state)
    yield from filter(None, map(str.strip, why.splitlines()[1:]))  # the first line says whether it runs
    members = status.findall(f"resources/group[@id='{GROUP}']/resource")
    for resource in members:
        if resource.get("blocked") == resource.get("failed") == "true":  # that is why the others find no node
            yield _("{} has failed and is blocked: check its on-fail").format(resource.get("id"))
            return
    for resource in members:
        if action := resource.get("pending"):
            yield _("the cluster still waits for {} ({})").format(resource.get("id"), action)
            return
    stopped = [resource.attrib["id"] for resource in members if resource.get("role") == "Stopped"]
    if stopped and not unfenced:
        yield _("the scheduler finds no node for {}").format(stopped[0])
        names = {GROUP, *(resource.attrib["id"] for resource in members)}
        if suspects := list(_list_constraints_on(names, status, constraints)):
            yield _("check the constraint {}").format(", ".join(suspects))


def _list_constraints_on(resources: set[str], status: Element, constraints: Element) -> Iterator[str]:
    online = {node.get("name") for node in status.findall("nodes/node[@online='true']")}
    for ban in status.iter("ban"):
        if ban.get("resource") in resources and ban.get("node") in online:
            yield ban.attrib["id"]
    for constraint in constraints:
        if constraint.tag != "rsc_location" and resources & {constraint.get("rsc"), constraint.get("then")}:
            yield constraint.attrib["id"]


@dataclass(frozen=True)
class ClusterEvent:
    """An event in the cluster's log. `time` is in Unix seconds; `kind` is detected, fenced or started."""

    time: float
    kind: str
    host: str
    text: str
    resource: str = ""


def parse_cluster_log(lines: Iterator[str] | list[str]) -> list[ClusterEvent]:
    """Parse the cluster's events from the output of `journalctl -o short-unix`."""
    events = []
    for line in lines:
        head = LINE.match(line)
        if head and (event := _parse_event(float(head["time"]), head["text"])):
            events.append(event)
    return events


def _parse_event(time: float, text: str) -> ClusterEvent | None:
    if match := STARTED.search(text):
        return ClusterEvent(time, "started", match["host"], text, match["resource"])
    if match := FENCED.search(text):
        return ClusterEvent(time, "fenced", match["host"], text)
    if DETECTED.search(text):
        return ClusterEvent(time, "detected", "", text)
    return None


def record_cluster_events(
    replica: Replica, record: RunRecord, log_host: str, fault_time: float, old_active_node: str | None
) -> None:
    """Copy the failover events since `fault_time` from the cluster's log to the run's timeline.

    Args:
        log_host: The node whose Pacemaker and Corosync log is read.
        old_active_node: The node that was active before the fault.
    """
    command = ["journalctl", "--no-pager", "-o", "short-unix", "-u", "pacemaker", "-u", "corosync", "--since", "-5min"]
    try:
        text = replica.exec(log_host, command, timeout=20, check=False).stdout
    except LabError:
        return
    replace_file(record.folder.log_folder / f"cluster-{log_host}.log", text)
    recorded: set[str] = set()
    for event in parse_cluster_log(text.splitlines()):
        time, kind = record.from_unix_time(event.time), event.kind
        if kind == "started" and event.resource == "vip":
            kind = "takeover"
        key = event.resource if kind == "started" else kind
        if time < fault_time or key in recorded or (event.kind == "started" and event.host == old_active_node):
            continue
        recorded.add(key)
        name = event.text[:160]
        if kind == Kind.TAKEOVER:
            nodes = NodeFailoverDetail(from_=old_active_node, to=event.host)
            record.add_timeline_entry(Kind.TAKEOVER, time, nodes, name=name)
        elif kind == Kind.FENCED:
            record.add_timeline_entry(Kind.FENCED, time, HostDetail(host=event.host), name=name)
        elif kind == Kind.STARTED:
            resource = ResourceDetail(resource=event.resource, host=event.host)
            record.add_timeline_entry(Kind.STARTED, time, resource, name=name)
        else:
            record.add_timeline_entry(EntryKind(kind, Record), time, NO_DETAIL, name=name)
