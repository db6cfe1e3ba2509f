"""An inpatient has settled, and still has the bed."""

from __future__ import annotations

from lab.results.run_data import Evidence
from tests.mutants.mutant import Mutant
from tests.mutants.mutations import changed_data, told_data


def plant(run: Evidence) -> Evidence:
    row = told_data(run, "admissions", lambda row: row["status"] == "DISCHARGED")
    return changed_data(run, "admissions", row, status="ADMITTED")


MUTANT = Mutant("right-data", plant)
