"""Work without any server (plan 3.3.1): the steps that all of it shares, and a site's fallback to paper."""

from collections.abc import Iterator
from dataclasses import dataclass, field
from functools import partial
from random import Random
from typing import Any

from lab.core.errors import StepFailed
from lab.core.text import SEMICOLON, _
from lab.plan.paper.forms import generate_form_serial_numbers
from lab.provision.binds import make_alias
from lab.provision.database import SiteDatabase
from lab.rehearsal.run.context import RunContext
from lab.rehearsal.run.health import STEADY_SECONDS, wait_for_steady_state
from lab.rehearsal.run.people import NO_DEPARTMENTS
from lab.rehearsal.run.runbook import Steps
from lab.results.checkers.procedure import OFFLINE_DECISION
from lab.results.details import DecisionDetail
from lab.results.history import ClientRequestState
from lab.results.timeline import Kind
from lab.workload.outcome import RequestOutcome

PROCEDURE = "3.3.1-desktop"
ANNOUNCER = "Zhao of the information centre"
FORMS_PER_KIND = 5  # forms that are filled in of each kind
PAPER = "paper"
DEPARTMENT_STEPS = tuple(f"3.3.1-{letter}" for letter in "ACDEFG")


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


@dataclass
class PaperFormsSimulation(OfflineWorkSimulation):
    """A simulation of staff who use their hospital's own paper forms while the servers are down.

    The ledger counts an operation as acknowledged as soon as its form is filled in.

    Attributes:
        values: The values that staff can write on a form, by operation and then by bind variable.
        written: The operation, the idempotency key and the values of each completed form.
    """

    values: dict[str, dict[str, list[Any]]] = field(default_factory=dict)
    written: list[tuple[str, str, dict[str, Any]]] = field(default_factory=list)

    @property
    def site_database(self) -> SiteDatabase:
        """The database of the user's own hospital.

        Raises StepFailed if the lab runs the built-in sample hospital instead.
        """
        if not isinstance(database := self.context.replica.database, SiteDatabase):
            raise StepFailed(_("The sample hospital has forms of its own"))
        return database

    def set_up_before_outage(self) -> None:
        """Read valid values from the database, for the simulated staff to write on paper forms during the outage."""
        self.values = self.site_database.read_possible_bind_variable_values()

    def staff_actions_by_clause(self) -> Steps:
        """Return a dict that maps the id of each manual step of the plan to a function that simulates the step.

        Two steps are added to the base class's steps: fill in paper forms, and enter them into the database.
        """
        return {
            **dict.fromkeys(DEPARTMENT_STEPS, lambda: NO_DEPARTMENTS),
            **super().staff_actions_by_clause(),
            "3.3.1-B": self._fill_in_paper_forms,
            "3.3.1-H": self._enter_forms_into_database,
        }

    def _fill_in_paper_forms(self) -> str:
        random, run = Random(self.context.scenario.seed), self.context.record.new_key_prefix()
        for operation, number in self._list_forms():
            values = {name: random.choice(choices) for name, choices in self.values[operation].items()}
            key = f"{run}-{number}-{operation}"
            written = partial(RequestOutcome, ClientRequestState.OK, should_retry=False, response={})
            aliases = {name: make_alias(value) for name, value in values.items()}
            self.context.staff_ledger.retry_until_outcome_known(PAPER, operation, key, PAPER, aliases, written)
            self.written.append((operation, key, values))
        return _("{} forms filled in").format(len(self.written))

    def _list_forms(self) -> Iterator[tuple[str, str]]:
        """Yield the operation and the printed number of each form to fill in."""
        site = self.site_database.site
        for role, forms in site.paper_forms_by_role.items():
            for form in forms:
                numbers = generate_form_serial_numbers(form, role, 1, forms=site.paper_forms_by_role)
                for number in numbers[:FORMS_PER_KIND]:
                    yield site.operations_on_paper[form.prefix].name, number

    def _enter_forms_into_database(self) -> str:
        for operation, key, values in self.written:
            self.site_database.enter_paper_form(operation, key, values)
        return _("{} forms entered").format(len(self.written))
