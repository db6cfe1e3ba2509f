"""The procedures' playbooks in a run, and their steps on the timeline: one play is one lettered step."""

import tempfile
from collections.abc import Callable, Mapping, Sequence
from contextlib import AbstractContextManager, closing, nullcontext
from dataclasses import dataclass, field
from datetime import UTC, datetime
from functools import partial
from pathlib import Path
from typing import Any

from lab.core.errors import RunDataIncomplete, StepFailed
from lab.core.text import Text, _
from lab.plan.catalogue import read_emergency_plan
from lab.plan.clause import CLAUSE_ID, ManualStepSimulation
from lab.plan.commands import playbook_tags_of_non_excluded_steps
from lab.plan.procedure import Procedure
from lab.provision.user_playbooks import production_surroundings
from lab.rehearsal.run.clients import Clients
from lab.rehearsal.run.faults import Faults
from lab.rehearsal.run.masking import describe_error
from lab.rehearsal.run.people import CodedReply, ManualStepResponder
from lab.rehearsal.run.record import RunRecord
from lab.replica.handle import Replica
from lab.replica.playbook import run_playbook
from lab.results.details import BackupFigures, PlannedStopDetail, ReplyCode, StepDetail
from lab.results.timeline import NO_DETAIL, Kind
from lab.site.ansible_project import AnsibleProject
from lab.site.playbook_inventory import PlaybookInventory

Step = Callable[[], str]
Steps = Mapping[str, Step]
BACKUP = "logical_backup_figures"
STOPPED = "lab_planned_stop"
ARGUMENTS = "validate_argument_spec"
TASK_RAN = ("runner_on_ok", "runner_on_failed", "runner_on_unreachable", "runner_retry")
BackupHandler = Callable[[str, BackupFigures], None]
BackupWatcher = Callable[[Procedure], BackupHandler | None]


@dataclass
class Runbook:
    """The runner of the procedures' playbooks.

    Attributes:
        variables: Extra variables for all playbooks of the run.
        asked: The instruction that the playbook gave to staff for each manual step, by clause id.
    """

    replica: Replica
    record: RunRecord
    clients: Clients
    faults: Faults
    variables: dict[str, str] = field(default_factory=dict)
    asked: dict[str, str] = field(default_factory=dict)
    _watcher: BackupWatcher = field(default=lambda _procedure: None)

    def set_variables(self, **variables: str) -> None:
        """Pass these variables to all further playbooks."""
        self.variables.update(variables)

    def watch_backups(self, watcher: BackupWatcher) -> None:
        """Call `watcher` before each procedure. What it returns is called when the procedure has taken a backup."""
        self._watcher = watcher

    def run(
        self,
        procedure: str,
        steps: Steps | None = None,
        tags: Sequence[str] = (),
        repetition: int = 0,
        variables: Mapping[str, str] | None = None,
    ) -> None:
        """Run a procedure's playbook, with simulated staff for its manual steps.

        Args:
            steps: Clause id -> a function that performs the step and returns a reply; overrides the plan's action.
            tags: The plays to run; by default, all steps of the plan.
            repetition: How often the test has run it before. Each repetition must have every step once.
            variables: Extra variables for this playbook alone.

        Raises:
            StepFailed: The playbook failed.
            AssertionError: An assertion in a manual step failed.
        """
        definition = read_emergency_plan().procedure(procedure)
        actions = self.list_staff_actions(definition, steps)
        folder = self.record.folder.path
        requests = tempfile.TemporaryDirectory(prefix="desk-")  # not in runs/, where Ansible would follow links

        def work(request: dict[str, Any]) -> str:
            clause = str(request["clause"])
            self.asked[clause] = str(request["what"])
            if clause not in actions:
                raise StepFailed(
                    _("No simulated person performs this step"), where=clause, todo=_("Give it a `person` in the plan")
                )
            return actions[clause]()

        on_backup = self._watcher(definition)
        self.clients.begin_disturbance()
        places = {"human_step_desk": requests.name, "evidence_directory": str(folder)}
        extra = {"failed_server": self.faults.find_failed_server(), **places, **self.variables, **(variables or {})}
        with (
            requests,
            self._prepare_own_playbook(definition, extra) as options,
            ManualStepResponder(Path(requests.name), work, partial(describe_error, self.replica)) as people,
            closing(PlaybookStepRecorder(self.record, definition, people, on_backup, repetition)) as watch,
        ):
            play_tags, name = tags or playbook_tags_of_non_excluded_steps(definition), f"{folder.name}-{definition.id}"
            run_playbook(
                self.replica.settings, definition.playbook, extra, watch, tags=play_tags, log_name=name, **options
            )
        self.clients.mark_disturbed()

    def _prepare_own_playbook(
        self, procedure: Procedure, variables: dict[str, str]
    ) -> AbstractContextManager[dict[str, Any]]:
        """Give a site's own playbook its roles and its inventory, and name the failed servers as that does."""
        if not procedure.has_own_playbook:
            return nullcontext({})
        site, topology = Path(self.replica.settings.site), self.replica.topology
        inventory = PlaybookInventory(topology, [*topology.hosts.values()])
        variables["failed_server"] = ",".join(map(inventory.name_of, variables["failed_server"].split(",")))
        return production_surroundings(
            self.replica, inventory, AnsibleProject(site, site, procedure.playbook.parent), gathers_facts=False
        )

    def list_staff_actions(self, procedure: Procedure, steps: Steps | None) -> Steps:
        """Return what simulated staff do for each manual step: the test's `steps`, or else the clause's `person`."""
        simulated: dict[ManualStepSimulation, Step] = {
            ManualStepSimulation.REPAIR: self.faults.heal,
            ManualStepSimulation.CONFIRM: lambda: "done",
        }
        of_plan = {clause.id: simulated[clause.person] for clause in procedure.clauses if clause.person}
        plan = read_emergency_plan()
        for clause in procedure.clauses:
            if clause.person is ManualStepSimulation.CONFIRM and plan.traits(clause.id).waits_for_backlog:
                of_plan[clause.id] = self.clients.wait_for_backlog
        return {**of_plan, **(steps or {})}


@dataclass
class PlaybookStepRecorder:
    """An ansible-runner event handler that records a playbook's steps and planned stops on the timeline.

    Each play is one step, with all batches of its `serial`. The step begins with its first task;
    argument validation does not count. If all its tasks were skipped, the step is recorded as skipped.
    So the log announces a step only when one of its tasks has run.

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
        if kind == "playbook_on_play_start" and "_" not in data.get("play_uuid", ""):  # a further batch gets `_2`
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
