"""The runbook of one run: the procedures' playbooks, with simulated staff for the manual steps."""

from __future__ import annotations

import tempfile
from collections.abc import Callable, Mapping, Sequence
from contextlib import closing
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from lab.core.errors import StepFailed
from lab.core.text import _
from lab.plan.catalogue import read_emergency_plan
from lab.plan.clause import ManualStepSimulation
from lab.plan.commands import playbook_tags_of_non_excluded_steps
from lab.plan.procedure import Procedure
from lab.rehearsal.run.clients import Clients
from lab.rehearsal.run.faults import Faults
from lab.rehearsal.run.people import ManualStepResponder
from lab.rehearsal.run.record import RunRecord
from lab.rehearsal.run.steps import BackupHandler, PlaybookStepRecorder
from lab.replica.handle import Replica
from lab.replica.playbook import run_playbook

Step = Callable[[], str]
Steps = Mapping[str, Step]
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
            ManualStepResponder(Path(requests.name), work) as people,
            closing(PlaybookStepRecorder(self.record, definition, people, on_backup, repetition)) as watch,
        ):
            play_tags, name = tags or playbook_tags_of_non_excluded_steps(definition), f"{folder.name}-{definition.id}"
            run_playbook(self.replica.settings, definition.playbook, extra, watch, tags=play_tags, log_name=name)
        self.clients.mark_disturbed()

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
