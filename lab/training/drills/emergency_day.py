"""The drill in which the trainee opens the emergency server (plan 3.2.1)."""

from collections.abc import Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from typing import Any

from lab.core.errors import BadInput, LabError
from lab.core.text import _
from lab.rehearsal.run.context import RunContext
from lab.rehearsal.run.targets import Target
from lab.rehearsal.systems.emergency import day as emergency
from lab.rehearsal.systems.emergency.server import PROGRAMS
from lab.results.report.follower import OUTAGE_AFTER_S


@contextmanager
def prepare_emergency_day(day: emergency.EmergencyServerPeriod) -> Iterator[EmergencyServerDrillTask]:
    """Make last night's copy, and yield the task. Raises LabError."""
    with day:
        try:
            yield EmergencyServerDrillTask(day.context, day)
        finally:  # a trainee who gives up may have stopped them
            _start_or_stop_programs(day.context, "start")


@dataclass
class EmergencyServerDrillTask:
    """A training task in which the trainee moves outpatient clients to the emergency server (plan 3.2.1)."""

    context: RunContext
    day: emergency.EmergencyServerPeriod

    def find_unmet_requirements(self) -> dict[str, Any]:
        """Return the client groups that the emergency server does not serve yet, under the key `desks`.

        The list is empty if an outpatient request succeeded recently. Otherwise it has their group.
        """
        clients = self.day.clients
        served = clients is not None and clients.count_acknowledged(self.context.record.now() - OUTAGE_AFTER_S)
        return {"desks": [] if served else [self.context.clients.process.config.client_group(Target.OUTPATIENT)]}

    def handle_tell_command(self, recipient: str, instruction: str) -> Any:
        """Carry out the trainee's instruction that the client group `recipient` must use the server `instruction`.

        Returns a confirmation message, or None if `instruction` is not the emergency server.
        Raises BadInput if `recipient` is not the group of outpatient clients.
        """
        server = self.day.server
        if instruction != server.name:
            return None
        if recipient not in (Target.OUTPATIENT, self.context.replica.topology.host(Target.OUTPATIENT).name):
            raise BadInput(
                _("The clients of {} serve inpatients: {} is for outpatients only").format(recipient, server.name)
            )
        self.day.open_desks()
        return _("the clients of {} now use {}").format(recipient, instruction)

    def restore_main_system(self) -> None:
        """Finish the drill: repair the main system and merge the emergency server's data into its database."""
        steps = self.day.staff_actions_by_clause()
        for clause in ("3.2.1-N", "3.2.1-O"):
            self.context.record.say(steps[clause]())
        _start_or_stop_programs(self.context, "stop")  # no cashier works with both systems
        self.context.runbook.run(emergency.PROCEDURE, steps, tags=("repair", "P", "main", "takings", "Q"))


def _start_or_stop_programs(context: RunContext, target_state: str) -> None:
    """Start or stop the programs on all reachable application servers."""
    for host in context.replica.topology.group("appservers"):
        with suppress(LabError):
            context.replica.exec(host.name, ["systemctl", target_state, *PROGRAMS], timeout=60)
