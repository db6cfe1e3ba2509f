"""A prescription costs a hundred yuan more than the doctor was told."""

from __future__ import annotations

from decimal import Decimal

from lab.results.run_data import Evidence
from tests.mutants.mutant import Mutant
from tests.mutants.mutations import changed_data, told_data


def plant(run: Evidence) -> Evidence:
    row = told_data(run, "prescriptions")
    return changed_data(run, "prescriptions", row, total=str(Decimal(row["total"]) + 100))


MUTANT = Mutant("right-data", plant)
