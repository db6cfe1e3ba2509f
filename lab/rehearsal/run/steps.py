"""The procedure's playbook on the timeline: one play is one lettered step."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass, field
from datetime import UTC, datetime
from typing import Any

from lab.core.errors import RunDataIncomplete
from lab.core.text import Text, _
from lab.plan.clause import CLAUSE_ID
from lab.plan.procedure import Procedure
from lab.rehearsal.run.people import CodedReply, ManualStepResponder
from lab.rehearsal.run.record import RunRecord
from lab.results.details import BackupFigures, PlannedStopDetail, ReplyCode, StepDetail
from lab.results.timeline import NO_DETAIL, Kind

BACKUP = "logical_backup_figures"
STOPPED = "lab_planned_stop"
ARGUMENTS = "validate_argument_spec"
TASK_RAN = ("runner_on_ok", "runner_on_failed", "runner_on_unreachable", "runner_retry")
BackupHandler = Callable[[str, BackupFigures], None]


@dataclass
class PlaybookStepRecorder:
    """An ansible-runner event handler that records a playbook's steps and planned stops on the timeline.

    Each play is one step. The step begins with its first task; argument validation does not count.
    If all its tasks were skipped, the step is recorded as skipped. So the log announces a step only when
    one of its tasks has run.

    A task reports a backup by setting the Ansible fact `logical_backup_figures`. Then
    `on_backup` is called with the server's name and the figures. A task reports a server's planned downtime by
    setting the fact `lab_planned_stop` to `begin` or `end`.

    `repetition` counts the earlier times that the test has run this procedure on purpose.
    """

    record: RunRecord
    procedure: Procedure
    people: ManualStepResponder
    on_backup: BackupHandler | None = None
    repetition: int = 0
    _play: str = ""
    _clause: str = ""
    _name: str = ""
    _announcement: str = ""
    _begin: float = 0.0
    _status: str = "ok"
    _done_something: bool = False
    _backup: BackupFigures | None = None
    _stop_begin: float = 0.0
    _stopped: set[str] = field(default_factory=set)
    _started: set[str] = field(default_factory=set)

    def __call__(self, event: dict[str, Any]) -> None:
        """Handle one event of ansible-runner."""
        data = event.get("event_data") or {}
        kind = event.get("event", "")
        time = self._time_of(event)
        if kind in TASK_RAN and self._announcement:
            self.record.say(self._announcement)
            self._announcement = ""
        if kind == "playbook_on_play_start":
            self._record_finished_step(time)
            self._play = str(data.get("play", ""))
        elif kind == "playbook_on_task_start":
            if self._play and not str(data.get("task_action")).endswith(ARGUMENTS):
                self._begin_step(self._play, time)
                self._play = ""
        elif kind in ("runner_on_failed", "runner_on_unreachable") and not data.get("ignore_errors"):
            self._status = "failed"
        elif kind == "runner_on_ok":
            self._done_something = True
            self._record_facts((data.get("res") or {}).get("ansible_facts") or {}, str(data.get("host", "")), time)
        elif kind == "playbook_on_stats":
            self._record_finished_step(time)
            self.record.add_timeline_entry(Kind.RUNBOOK_END, time, NO_DETAIL, name=self.procedure.id)

    def close(self) -> None:
        """Record the end time of the unfinished playbook step, and of any planned downtime, on the timeline.

        The caller must call this method after the playbook ends, even if the playbook failed.
        """
        self._record_finished_step(self.record.now())
        if self._stopped:
            self._record_planned_downtime(self.record.now())

    def _begin_step(self, play: str, time: float) -> None:
        match = CLAUSE_ID.match(play)
        if match is None:
            return
        self._clause, self._name, self._begin, self._status = match.group(), play[match.end() :].strip(), time, "ok"
        self._backup = None
        self._done_something = False
        chinese = (f"{clause.id} {clause.text.zh}" for clause in self.procedure.clauses if clause.id == self._clause)
        self._announcement = _("step {}").format(Text(play, next(chinese, play)))

    def _record_finished_step(self, time: float) -> None:
        if not self._clause:
            return
        clause = next((c for c in self.procedure.clauses if c.id == self._clause), None)
        answer = self.people.answers.get(self._clause)
        status = "skipped" if self._status == "ok" and not self._done_something else self._status
        reply = answer["said"] if answer else None  # a site's own function may return anything
        detail = StepDetail(
            status=status,
            who=clause.who if clause else "",
            human=answer is not None,
            answered_by=answer["answered_by"] if answer else None,
            said=None if reply is None else str(reply),
            reply_code=reply.code if isinstance(reply, CodedReply) else ReplyCode.DONE,
            backup=self._backup,
            repetition=self.repetition,
        )
        self.record.add_timeline_entry(Kind.STEP, self._begin, detail, name=self._name, clause=self._clause, until=time)
        if status == "skipped":
            self.record.say(_("skipped {}: none of its tasks ran").format(self._clause))
        self._clause = ""
        self._announcement = ""

    def _record_facts(self, facts: dict[str, Any], host: str, time: float) -> None:
        if BACKUP in facts:
            try:
                self._backup = BackupFigures.from_json(facts[BACKUP], BACKUP)
            except RunDataIncomplete as error:  # without figures, the checker `proved-backup` says "unknown"
                self._backup = None
                self.record.say(error.format_one_line())
            if self._backup and self._backup.not_proved:
                # Ansible's events do not tell that the proof's server was allowed to be unreachable.
                self._status = "ok"
                self.record.say(_("The backup is not proved: {}").format(self._backup.not_proved))
            if self._backup and self.on_backup:
                self.on_backup(host, self._backup)
        stop = facts.get(STOPPED)
        if stop == "begin":
            self._stop_begin = self._stop_begin if self._stopped else time
            self._stopped.add(host)
            self._record_planned_downtime(None)
        elif stop == "end" and self._stopped:
            self._started.add(host)
            if self._started >= self._stopped:
                self._record_planned_downtime(time)
                self._stopped, self._started = set(), set()

    def _record_planned_downtime(self, until: float | None) -> None:
        """Record a period of planned downtime on the run's timeline.

        The period begins when the first server stops. `until` is the time when all servers were running again,
        or None if the downtime has not ended yet.
        """
        detail = PlannedStopDetail(servers=sorted(self._stopped))
        self.record.add_timeline_entry(Kind.PLANNED_STOP, self._stop_begin, detail, until=until)

    def _time_of(self, event: dict[str, Any]) -> float:
        created = event.get("created")
        if not created:
            return self.record.now()
        return self.record.from_unix_time(datetime.fromisoformat(str(created)).replace(tzinfo=UTC).timestamp())
