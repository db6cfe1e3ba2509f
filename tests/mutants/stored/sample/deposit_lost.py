"""What an inpatient paid in advance is gone."""

from __future__ import annotations

from lab.results.run_data import Evidence
from tests.mutants.mutant import Mutant
from tests.mutants.mutations import data, told_data, without_data


def plant(run: Evidence) -> Evidence:
    settled = {row["admission_id"] for row in data(run, "settlements")}
    return without_data(run, "deposits", told_data(run, "deposits", lambda row: row["admission_id"] in settled))


MUTANT = Mutant("right-data", plant)
