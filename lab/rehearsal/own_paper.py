"""Your hospital without any computer: operations are written on its forms, and entered when the system is back.

Who has a form in hand was told that the thing is done, so the ledger has it as acknowledged from then on.
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass, field
from random import Random
from typing import Any

from lab.core.errors import StepFailed
from lab.core.text import Text
from lab.plan.paper.forms import numbers
from lab.rehearsal.context import Steps
from lab.rehearsal.offline import OfflineDay
from lab.replica.site.database import SiteDatabase
from lab.replica.workload.outcome import RequestOutcome
from lab.results.history import Phase

EACH = 5  # forms that are filled in of each kind
PAPER = "paper"


@dataclass
class OwnPaperDay(OfflineDay):
    """values: operation -> bind -> what people know by heart. written: operation, key and values of each form."""

    values: dict[str, dict[str, list[Any]]] = field(default_factory=dict)
    written: list[tuple[str, str, dict[str, Any]]] = field(default_factory=list)

    @property
    def hospital(self) -> SiteDatabase:
        """Your hospital. Raises StepFailed for the sample."""
        if not isinstance(own := self.stage.lab.hospital, SiteDatabase):
            raise StepFailed(Text("The sample hospital has forms of its own", "示例医院使用自带的单据"))
        return own

    def prepare(self) -> None:
        """See whom and what there is to write down."""
        self.values = self.hospital.values()

    def steps(self) -> Steps:
        """Beside the decision and the repair: writing, and entering."""
        return {**super().steps(), "3.3.1-B": self._write, "3.3.1-H": self._enter}

    def _write(self) -> str:
        random, run = Random(self.stage.scenario.seed), self.stage.further_keys()
        for operation, number in self._forms():
            values = {name: random.choice(known) for name, known in self.values[operation].items()}
            key = f"{run}-{number}-{operation}"
            self.stage.ledger.carry_out(
                PAPER, operation, key, PAPER, values, lambda: RequestOutcome(Phase.OK, again=False, response={})
            )
            self.written.append((operation, key, values))
        return Text("{} forms filled in", "已填写 {} 张单据").format(len(self.written))

    def _forms(self) -> Iterator[tuple[str, str]]:
        """Operation and number of each, as the packs have them."""
        site = self.hospital.site
        for role, forms in site.forms.items():
            for form in forms:
                for number in numbers(form, role, 1, forms=site.forms)[:EACH]:
                    yield form.title.en, number

    def _enter(self) -> str:
        for operation, key, values in self.written:
            self.hospital.enter(operation, key, values)
        return Text("{} forms entered", "已补录 {} 张单据").format(len(self.written))
