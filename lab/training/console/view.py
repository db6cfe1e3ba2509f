"""Collect the status screen's data, without revealing a drill's fault."""

import json
import threading
import time
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Any

from lab.core.errors import BadInput, LabError
from lab.core.ownership import read_file
from lab.core.site_servers import CLIENT_ADDRESS
from lab.core.text import COLON
from lab.plan.catalogue import read_emergency_plan
from lab.provision.connections import find_nodes_running_database
from lab.provision.hospital import SiteReplica
from lab.replica.docker.lock import find_lock_holder
from lab.replica.docker.status import LabStatus
from lab.replica.faults.catalogue import fault_title
from lab.replica.faults.registry import read_unhealed_faults_file
from lab.results.details import FaultDetail, StepDetail
from lab.results.metadata import RunMetadata
from lab.results.records import require
from lab.results.report.follower import ClientGroupStats, LiveClientRequestStats, find_folder_of_run_in_progress
from lab.results.timeline import Kind, TimelineEntry, parse_entry
from lab.training.console.monitor import HealthMonitor, HealthReport
from lab.training.console.screen import DepartmentStatus, StatusScreenContent, group_server_states_by_tier
from lab.training.console.words import WORDS
from lab.training.drills import words
from lab.training.drills.drill import get_drill_by_name
from lab.training.drills.state import DrillState

# events of a drill
PUBLIC_EVENT_KINDS = ("idle", "served", "engineer", "repaired", "wasted", "told", "power-on", "power-off")


@dataclass
class TimedCache[T]:
    """A thread-safe cache that calls `ask` at most once every `seconds`."""

    ask: Callable[[], T]
    seconds: float
    _value: T = field(init=False)
    _refreshed_at: float = -1e9
    _lock: threading.Lock = field(default_factory=threading.Lock)

    def __call__(self) -> T:
        """Return the value, refreshing it if it has expired."""
        with self._lock:
            if time.monotonic() - self._refreshed_at > self.seconds:
                self._value, self._refreshed_at = self.ask(), time.monotonic()
            return self._value


class CachedLabStatusView:
    """The source of the data for one lab's status screen.

    `look()` returns the states of the servers and departments. The result is cached for one second.
    """

    def __init__(self, replica: SiteReplica) -> None:
        self.replica, self.drill_state = replica, DrillState.for_lab(replica.settings)
        self.look, self._emergency = (
            TimedCache(self._build_status_screen_content, 1),
            TimedCache(replica.emergency_status, 30),
        )
        self._status = TimedCache(self._read_lab_status, 2)
        self.monitor = HealthMonitor(replica)
        self._follower: LiveClientRequestStats | None = None

    def _read_lab_status(self) -> LabStatus:
        self.replica.reload_standby_setting()
        return self.replica.status(ask_servers=False)

    def is_switched_off(self) -> bool:
        """Return whether none of the lab's servers is on. False if Docker cannot tell."""
        try:
            return self._status().is_switched_off
        except LabError:
            return False

    def _build_status_screen_content(self) -> StatusScreenContent:
        content = self._build_content_with_servers()
        if self.drill_state.is_fault_location_hidden():
            return content.without_servers(WORDS["hidden" if self._has_drill_hints() else "hidden_to_end"])
        return content

    def _has_drill_hints(self) -> bool:
        try:
            drill = get_drill_by_name(self.drill_state.read_drill_json().get("drill", ""))
        except BadInput:  # the drill's file was removed or changed since
            return False
        return bool(drill.hints) and "hint" not in drill.without

    def _may_run_checks(self, lock_holder: int | None, run: Path | None) -> bool:
        """Return whether the checks would disturb nothing. Their load would spoil the times of a rehearsal."""
        if self.drill_state.is_attempt_in_progress():
            return not self.drill_state.is_fault_location_hidden()
        return not lock_holder and not run

    def _build_content_with_servers(self) -> StatusScreenContent:
        try:
            status = self._status()
            lock_holder = find_lock_holder(self.replica.settings.state)
            if status.is_switched_off:
                return StatusScreenContent(problem=WORDS["locked" if lock_holder else "down"])
            run = find_folder_of_run_in_progress(self.replica.settings.name)
            nodes = find_nodes_running_database(self.replica)
            report = None
            doubt: str = WORDS["paused"]
            if self._may_run_checks(lock_holder, run):
                # A change of any of these is seen at once, and makes the last check worthless.
                problems = frozenset((problem.code, problem.host) for problem in status.problems)
                faults = tuple(read_unhealed_faults_file(self.replica))
                report = self.monitor.get_report((tuple(status.hosts), problems, tuple(nodes), faults, lock_holder))
                doubt = _find_doubt(report)
            status = replace(status, checked=report.findings if report else status.checked)
            return StatusScreenContent(
                path=group_server_states_by_tier(
                    self.replica.topology, status, nodes, self._emergency(), is_checked=not doubt
                ),
                has_fault=bool(status.problems),
                doubt=doubt or (WORDS["partly_checked"] if status.not_checked else ""),
                areas=self._build_department_statuses(run) if run else [],
                **self._build_screen_title_and_events(run),
            )
        except LabError as error:
            return StatusScreenContent(problem=error.format_one_line())

    def _build_screen_title_and_events(self, run_folder: Path | None) -> dict[str, Any]:
        facts = self.drill_state.read_drill_json()
        if self.drill_state.is_attempt_in_progress():
            events = [
                (event.at - facts["began"], words.describe_event(event))
                for event in self.drill_state.events()
                if event.kind in PUBLIC_EVENT_KINDS
            ]
            name = get_drill_by_name(facts["drill"]).title if facts["announced"] else WORDS["unannounced"]
            return {"title": WORDS["practises"].format(facts["who"], name), "began": facts["began"], "events": events}
        # a drill's folder and marks would give it away
        if run_folder is None or run_folder.parent.parent.name == "drills":
            return {}
        return {
            "title": read_emergency_plan().title(run_folder.parent.name),
            "events": _read_timeline_events(run_folder),
        }

    def _build_department_statuses(self, run_folder: Path) -> list[DepartmentStatus]:
        if self._follower is None or self._follower.run != run_folder:
            self._follower = LiveClientRequestStats(run_folder)
        groups = self._follower.refresh_from_ledger()
        run = RunMetadata.from_json(json.loads(read_file(run_folder / "run.json")))
        parameters = require(run.parameters, "run.json: parameters")
        if not parameters.groups:
            site_groups = {
                name: group
                for name, group in groups.items()
                if name in ("database", CLIENT_ADDRESS, *self.replica.topology.hosts)
            }
            return [
                _build_department_status(words.AREAS["own"] + f" ({name})", group, 0)
                for name, group in sorted(site_groups.items())
            ]
        rate = parameters.pace["visits_per_second"]
        return [
            _build_department_status(name, group, rate)
            for area, name in words.AREAS.items()
            if (group := self._stats_of_latest_active_clients(area, groups))
        ]

    def _stats_of_latest_active_clients(
        self, area: str, groups: Mapping[str, ClientGroupStats]
    ) -> ClientGroupStats | None:
        """Return the statistics of the department's client group that most recently received a response.

        Clients are grouped by the server that they use. A department (`area`) has two groups if it also uses
        the emergency server. Return None if the department has no clients.
        """
        hosts = [host.name for host in self.replica.topology.hosts.values() if host.vars.get("serves") == area]
        return max(
            (groups[name] for name in hosts if name in groups),
            key=lambda candidate: candidate.answers_per_second[::-1],
            default=None,
        )


def _find_doubt(report: HealthReport | None) -> str:
    """Return why a report does not show the servers' health now, or an empty string if it does."""
    if report is None or not report.is_recent:
        return WORDS["checking"]
    return WORDS["no_status"] if report.has_failed else ""


def _build_department_status(name: str, group: ClientGroupStats, patients_per_second: float) -> DepartmentStatus:
    """Build a hospital department's entry on the status screen from the statistics of its clients.

    `patients_per_second` is the number of patients who arrive per second. It is used to estimate how many are waiting.
    """
    since = time.time() - group.current_outage_s if group.current_outage_s else 0.0
    return DepartmentStatus(
        name,
        since,
        group.unanswered_count_in_current_outage + round(patients_per_second * group.current_outage_s),
        group.served,
        group.answers_per_second,
    )


def _read_timeline_events(run_folder: Path) -> list[tuple[float, str]]:
    try:
        marks = [parse_entry(values) for values in json.loads(read_file(run_folder / "timeline.json"))]
    except OSError, ValueError:
        return []
    return [
        (mark.time, _describe_timeline_entry(mark))
        for mark in marks
        if mark.kind in (Kind.FAULT, Kind.LOSS, Kind.HEAL)
        or (isinstance(mark.detail, StepDetail) and mark.detail.status != "skipped")
    ]


def _describe_timeline_entry(entry: TimelineEntry) -> str:
    if clause := read_emergency_plan().clauses.get(entry.clause):
        return clause.text
    what = WORDS["repaired"] if entry.kind == "heal" else fault_title(entry.name)
    host = entry.detail.host if isinstance(entry.detail, FaultDetail) else None
    return COLON.join(filter(None, [host, what]))
