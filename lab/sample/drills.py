"""The sample's departments in drills in which the main system is lost for today (`lab.training.drills.fallback`)."""

from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from lab.plan.paper.pack import read_serial_numbers
from lab.rehearsal.run.context import RunContext
from lab.rehearsal.run.runbook import Steps
from lab.rehearsal.systems.offline import ANNOUNCER
from lab.sample.desktop_day import CashierPcSimulation
from lab.sample.forms import FORMS
from lab.training.drills.fallback import PAPER_PROCEDURE, FallbackSystem

PRICES = "prices"  # the instruction to a cashier to load the newest price list
PAPER_SUPPLY_HOURS = 6  # for which the paper must last


@contextmanager
def set_up_fallback_system_for_drill(procedure: str, context: RunContext) -> Iterator[FallbackSystem]:
    """Set up the substitute for the main system that a training drill will use during its outage.

    Depending on `procedure`, the substitute is offline cashier PCs or paper forms.
    Raises LabError if the setup fails.
    """
    on_paper = CashierPcSimulation(context)
    on_paper.set_up_before_outage()
    yield PaperFormsDrillTask(on_paper) if procedure == PAPER_PROCEDURE else OfflineCashierPcDrillTask(on_paper)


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


def _run_staff_actions(simulation: CashierPcSimulation, steps: Steps) -> None:
    """Log on to each cashier PC, then run the simulated staff actions in `steps` in order.

    The logon is needed because the cashiers' earlier sessions may have expired.
    """
    for pc in simulation.centre.pcs:
        pc.log_on()
    for step in steps.values():
        simulation.context.record.say(step())
