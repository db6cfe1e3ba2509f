"""A nurse saw a patient once, and the database has two triages."""

from __future__ import annotations

from lab.results.run_data import Evidence
from tests.mutants.mutant import Mutant
from tests.mutants.mutations import data, told_data, with_data


def plant(run: Evidence) -> Evidence:
    row = told_data(run, "triages")
    again = {**row, "id": row["id"] + 1_000_000, "op_key": "again"}
    return with_data(run, "triages", (*data(run, "triages"), again))


MUTANT = Mutant("right-data", plant)
