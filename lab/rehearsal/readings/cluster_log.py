"""The times of detection, fencing and failover, read from the cluster's log."""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import dataclass

from lab.core.errors import LabError
from lab.core.ownership import replace_file
from lab.rehearsal.run.record import RunRecord
from lab.replica.site.hospital import SiteReplica
from lab.results.details import HostDetail, NodeFailoverDetail, ResourceDetail
from lab.results.records import Record
from lab.results.timeline import NO_DETAIL, EntryKind, Kind

LINE = re.compile(r"^(?P<time>\d+\.\d+) \S+ (?P<program>[\w.-]+)(?:\[\d+\])?: (?P<text>.*)$")
DETECTED = re.compile(
    r"A processor failed|state is now lost|Result of monitor operation for (database|storage|vip) on \S+: "
    r"(?!ok)|will be fenced"
)
FENCED = re.compile(r"Operation 'off' .*?(?:targeting|\[\d+\]).*?(?P<host>dbserver-\w+).*(?:OK|complete)", re.I)
STARTED = re.compile(r"Result of start operation for (?P<resource>storage|database|vip) on (?P<host>\S+): (ok|0)")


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
    replica: SiteReplica, record: RunRecord, log_host: str, fault_time: float, old_active_node: str | None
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
    replace_file(record.folder.log_folder / f"cluster-{log_host}.log", text.encode())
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
