"""A visit was moved to another patient."""

from __future__ import annotations

from lab.results.run_data import Evidence
from tests.mutants.mutant import Mutant
from tests.mutants.mutations import changed_data, told_data


def plant(run: Evidence) -> Evidence:
    row = told_data(run, "registrations")
    return changed_data(run, "registrations", row, patient_id=row["patient_id"] + 1)


MUTANT = Mutant("right-data", plant)
