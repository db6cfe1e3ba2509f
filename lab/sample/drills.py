"""The sample's departments in drills in which the main system is lost for today (`lab.training.drills.fallback`)."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from lab.core.errors import BadInput, LabError
from lab.core.text import _
from lab.core.wait import wait_until
from lab.plan.paper.pack import read_serial_numbers
from lab.rehearsal.run.context import RunContext
from lab.rehearsal.run.runbook import Steps
from lab.rehearsal.run.targets import Target
from lab.rehearsal.systems.emergency import day as emergency
from lab.rehearsal.systems.emergency.server import PROGRAMS
from lab.rehearsal.systems.offline import ANNOUNCER
from lab.results.report.follower import OUTAGE_AFTER_S
from lab.sample.desktop_day import CashierPcSimulation
from lab.sample.emergency_day import OutpatientSimulation
from lab.sample.forms import FORMS
from lab.training.drills.fallback import PAPER_PROCEDURE, FallbackSystem

RESPONSE_TIMEOUT_S = 15.0  # how long the clients wait for the emergency server
PRICES = "prices"  # the instruction to a cashier to load the newest price list
PAPER_SUPPLY_HOURS = 6  # for which the paper must last


@contextmanager
def set_up_fallback_system_for_drill(procedure: str, context: RunContext) -> Iterator[FallbackSystem]:
    """Set up the substitute for the main system that a training drill will use during its outage.

    Depending on `procedure`, the substitute is the emergency server, offline cashier PCs or paper forms.
    Raises LabError if the setup fails.
    """
    if procedure == emergency.PROCEDURE:
        with OutpatientSimulation(context) as day:
            try:
                yield EmergencyServerDrillTask(context, day)
            finally:  # a trainee who gives up may have stopped them
                _start_or_stop_programs(context, "start")
    else:
        on_paper = CashierPcSimulation(context)
        on_paper.set_up_before_outage()
        yield PaperFormsDrillTask(on_paper) if procedure == PAPER_PROCEDURE else OfflineCashierPcDrillTask(on_paper)


@dataclass
class EmergencyServerDrillTask:
    """A training task in which the trainee moves outpatient clients to the emergency server (plan 3.2.1)."""

    context: RunContext
    day: OutpatientSimulation

    def find_unmet_requirements(self) -> dict[str, Any]:
        """Return the client groups that the emergency server does not serve yet, under the key `desks`.

        The list is empty if an outpatient request succeeded recently. Otherwise it is ["outpatient"].
        """
        clients = self.day.clients
        served = clients is not None and clients.count_acknowledged(self.context.record.now() - OUTAGE_AFTER_S)
        return {"desks": [] if served else ["outpatient"]}

    def handle_tell_command(self, recipient: str, instruction: str) -> Any:
        """Carry out the trainee's instruction that the client group `recipient` must use the server `instruction`.

        Returns a confirmation message, or None if `instruction` is not the emergency server.
        Raises BadInput if `recipient` is not the group of outpatient clients.
        """
        server = self.day.server
        if instruction != server.name:
            return None
        if recipient != Target.OUTPATIENT:
            raise BadInput(
                _("The clients of {} serve inpatients: {} is for outpatients only").format(recipient, server.name)
            )
        wait_until(
            server.is_application_working,
            RESPONSE_TIMEOUT_S,
            _("the clients to get a response from {}").format(server.url),
        )
        if self.day.clients is None:
            steps = self.day.staff_actions_by_clause()
            for clause in ("3.2.1-K", "3.2.1-L", "3.2.1-M"):
                self.context.record.say(steps[clause]())
        return _("the clients of {} now use {}").format(recipient, instruction)

    def restore_main_system(self) -> None:
        """Finish the drill: repair the main system and merge the emergency server's data into its database."""
        steps = self.day.staff_actions_by_clause()
        for clause in ("3.2.1-N", "3.2.1-O"):
            self.context.record.say(steps[clause]())
        _start_or_stop_programs(self.context, "stop")  # no cashier works with both systems
        self.context.runbook.run(emergency.PROCEDURE, steps, tags=("repair", "P", "main", "takings", "Q"))


@dataclass
class OfflineCashierPcDrillTask:
    """A training task in which the trainee enables offline charging on every cashier PC (plan 3.3.1).

    The task is complete when the newest price list is approved on each PC.
    """

    day: CashierPcSimulation

    def find_unmet_requirements(self) -> dict[str, Any]:
        """Report the PCs on which the newest price list is not approved."""
        missing = []
        for pc in self.day.centre.pcs:
            approved = pc.versions.get("approved", 0)
            if approved != self.day.centre.newest_export_version:
                version = approved or pc.versions["on the screen"]
                missing.append({"what": "newest" if approved else "approval", "name": pc.name, "version": version})
        return {"missing": missing}

    def handle_tell_command(self, recipient: str, instruction: str) -> Any:
        """Carry out the trainee's instruction on the cashier PC named `recipient`.

        `instruction` is "prices" to reload the price list, or else an approval code to enter. Returns the PC's
        status, or None if no PC has that name.
        """
        pcs = {pc.name: pc for pc in self.day.centre.pcs}
        if recipient not in pcs:
            return None
        if instruction == PRICES:
            pcs[recipient].reset_offline_charging_approval()
        else:
            pcs[recipient].enter_approval_code(instruction, ANNOUNCER)
        versions = pcs[recipient].versions
        shown = versions["on the screen"]
        return {"name": recipient, "version": shown, "approved": versions.get("approved") == shown}

    def restore_main_system(self) -> None:
        """Finish the drill: simulate work on offline PCs and paper, then enter that work in the main system."""
        _run_staff_actions(
            self.day,
            {clause: step for clause, step in self.day.staff_actions_by_clause().items() if clause != "3.3.1-A"},
        )


@dataclass
class PaperFormsDrillTask:
    """A training task in which the trainee prints blank paper forms for every department (plan 4.2)."""

    day: CashierPcSimulation

    def find_unmet_requirements(self) -> dict[str, Any]:
        """List the departments for which the trainee has not yet printed enough blank paper forms."""
        wanted = {
            "what": "pack",
            "folder": str(self.folder),
            "hours": PAPER_SUPPLY_HOURS,
            "used": self.day.paper.first - 1,
        }
        return {"missing": [{**wanted, "name": name} for name in FORMS if not self._has_enough_forms(name)]}

    def handle_tell_command(self, recipient: str, instruction: str) -> Any:
        """Ignore the trainee's `tell` command and return None, because the paper drill does not use it."""
        return None

    def restore_main_system(self) -> None:
        """Simulate work on the paper forms that the trainee printed, then enter its data in the main system."""
        for department in FORMS:
            given = self._read_form_serial_numbers(department).items()
            self.day.paper.packs |= {f"{prefix} {department}": iter(numbers) for prefix, numbers in given}
        _run_staff_actions(self.day, self.day.staff_actions_by_clause())

    @property
    def folder(self) -> Path:
        """The folder in which the trainee must put the PDF of blank forms for each department."""
        return self.day.centre.directory / "paper"

    def _has_enough_forms(self, department: str) -> bool:
        given, used = self._read_form_serial_numbers(department), self.day.paper.first - 1
        return (self.folder / f"{department}.pdf").exists() and all(
            len(numbers := given.get(form.prefix, [])) >= form.per_hour * PAPER_SUPPLY_HOURS
            and int(numbers[0][3:]) > used
            for form in FORMS[department]
        )

    def _read_form_serial_numbers(self, department: str) -> dict[str, list[str]]:
        path = self.folder / f"{department}.pdf"
        return read_serial_numbers(path.read_bytes()) if path.exists() else {}


def _start_or_stop_programs(context: RunContext, target_state: str) -> None:
    """Start or stop the programs on all reachable application servers."""
    for host in context.replica.topology.group("appservers"):
        with suppress(LabError):
            context.replica.exec(host.name, ["systemctl", target_state, *PROGRAMS], timeout=60)


def _run_staff_actions(simulation: CashierPcSimulation, steps: Steps) -> None:
    """Log on to each cashier PC, then run the simulated staff actions in `steps` in order.

    The logon is needed because the cashiers' earlier sessions may have expired.
    """
    for pc in simulation.centre.pcs:
        pc.log_on()
    for step in steps.values():
        simulation.context.record.say(step())
