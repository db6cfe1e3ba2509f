"""A cashier's PC charged by the price list of before."""

from __future__ import annotations

from lab.results.run_data import Evidence
from tests.mutants.mutant import Mutant
from tests.mutants.mutations import changed_row, record_of


def plant(run: Evidence) -> Evidence:
    pc = record_of(run, "desktop", "pc")
    return changed_row(run, "desktop", pc, versions={**pc["versions"], "approved": pc["exported"][0] - 1})


MUTANT = Mutant("desktop-charging", plant, "3.3.1-desktop")
