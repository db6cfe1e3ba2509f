"""Money was given back, and the invoice still counts as paid."""

from __future__ import annotations

from lab.results.run_data import Evidence
from tests.mutants.mutant import Mutant
from tests.mutants.mutations import changed_data, told_data


def plant(run: Evidence) -> Evidence:
    row = told_data(run, "invoices", lambda one: one["status"] == "REFUNDED")
    return changed_data(run, "invoices", row, status="PAID")


MUTANT = Mutant("right-data", plant)
