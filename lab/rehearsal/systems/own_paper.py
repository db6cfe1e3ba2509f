"""A site's fallback to paper: operations are written on forms, and entered when the system is back.

The ledger counts an operation as acknowledged as soon as its form is filled in.
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass, field
from random import Random
from typing import Any

from lab.core.errors import StepFailed
from lab.core.text import _
from lab.plan.paper.forms import generate_form_serial_numbers
from lab.rehearsal.run.runbook import Steps
from lab.rehearsal.systems.offline import OfflineWorkSimulation
from lab.replica.site.database import SiteDatabase
from lab.replica.workload.outcome import RequestOutcome
from lab.results.history import ClientRequestState

FORMS_PER_KIND = 5  # forms that are filled in of each kind
PAPER = "paper"


@dataclass
class PaperFormsSimulation(OfflineWorkSimulation):
    """A simulation of staff who use their hospital's own paper forms while the servers are down.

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
            **super().staff_actions_by_clause(),
            "3.3.1-B": self._fill_in_paper_forms,
            "3.3.1-H": self._enter_forms_into_database,
        }

    def _fill_in_paper_forms(self) -> str:
        random, run = Random(self.context.scenario.seed), self.context.record.new_key_prefix()
        for operation, number in self._list_forms():
            values = {name: random.choice(choices) for name, choices in self.values[operation].items()}
            key = f"{run}-{number}-{operation}"
            self.context.staff_ledger.retry_until_outcome_known(
                PAPER,
                operation,
                key,
                PAPER,
                values,
                lambda: RequestOutcome(ClientRequestState.OK, should_retry=False, response={}),
            )
            self.written.append((operation, key, values))
        return _("{} forms filled in").format(len(self.written))

    def _list_forms(self) -> Iterator[tuple[str, str]]:
        """Yield the operation and the printed number of each form to fill in."""
        site = self.site_database.site
        for role, forms in site.paper_forms_by_role.items():
            for form in forms:
                for number in generate_form_serial_numbers(form, role, 1, forms=site.paper_forms_by_role)[
                    :FORMS_PER_KIND
                ]:
                    yield form.title.en, number

    def _enter_forms_into_database(self) -> str:
        for operation, key, values in self.written:
            self.site_database.enter_paper_form(operation, key, values)
        return _("{} forms entered").format(len(self.written))
