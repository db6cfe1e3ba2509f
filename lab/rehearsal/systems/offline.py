"""The steps that all offline work (plan 3.3.1) shares: the decision to go offline, and the repair."""

from __future__ import annotations

from dataclasses import dataclass

from lab.core.errors import StepFailed
from lab.core.text import SEMICOLON, _
from lab.rehearsal.run.context import RunContext
from lab.rehearsal.run.runbook import Steps
from lab.rehearsal.run.steady_state import STEADY_SECONDS, wait_for_steady_state
from lab.results.checkers.procedure import OFFLINE_DECISION
from lab.results.details import DecisionDetail
from lab.results.timeline import Kind

PROCEDURE = "3.3.1-desktop"
ANNOUNCER = "Zhao of the information centre"


@dataclass
class OfflineWorkSimulation:
    """The base class for simulations of how hospital staff work while all servers are down."""

    context: RunContext

    def set_up_before_outage(self) -> None:
        """Prepare what staff will need to work offline, while the servers are still running.

        The default does nothing. A subclass raises StepFailed if its preparation fails.
        """

    def staff_actions_by_clause(self) -> Steps:
        """Return a dict that maps the id of each manual step of the plan to a function that simulates the step."""
        return {"3.3.1-not-soon": self._record_decision, "repair": self.repair_main_system}

    def run_procedure(self, replaced_steps: Steps | None = None) -> str:
        """Run the procedure for working without servers (plan section 3.3.1), and return a message.

        `replaced_steps` maps clause ids to functions that replace the default actions of the simulated staff.
        """
        self.context.runbook.run(PROCEDURE, {**self.staff_actions_by_clause(), **(replaced_steps or {})})
        return _("the hospital worked with the cashiers' PCs and on paper until the system was back")

    def _record_decision(self) -> str:
        record, silence = self.context.record, self.context.clients.seconds_since_last_success()
        detail = DecisionDetail(who=ANNOUNCER, silent_s=round(silence, 1))
        record.add_timeline_entry(Kind.DECISION, record.now(), detail, name=OFFLINE_DECISION)
        return _("no client has had an answer for {:.1f} s, and the repair will take long").format(silence)

    def repair_main_system(self) -> str:
        """Remove the injected faults, power on the servers, and wait until they are healthy.

        Return a message that confirms the repair. Raises StepFailed if the servers do not become healthy.
        """
        self.context.faults.heal(power_on=True)
        if reasons := wait_for_steady_state(self.context.replica, STEADY_SECONDS, power_on=True):
            raise StepFailed(_("The system does not come back"), where=SEMICOLON.join(reasons[:3]))
        return _("repaired, started and steady")
