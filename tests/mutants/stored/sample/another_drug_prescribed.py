"""A prescription has another drug than the doctor wrote."""

from __future__ import annotations

from lab.results.run_data import Evidence
from tests.mutants.mutant import Mutant
from tests.mutants.mutations import changed_data, told_data


def plant(run: Evidence) -> Evidence:
    row = told_data(run, "prescription_lines")
    return changed_data(run, "prescription_lines", row, drug_id=row["drug_id"] + 1)


MUTANT = Mutant("right-data", plant)
