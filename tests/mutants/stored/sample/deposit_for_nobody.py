"""Money lies there for a stay that does not exist."""

from __future__ import annotations

from lab.results.run_data import Evidence
from tests.mutants.mutant import Mutant
from tests.mutants.mutations import data, told_data, with_data


def plant(run: Evidence) -> Evidence:
    row = told_data(run, "deposits")
    stray = {**row, "id": row["id"] + 1_000_000, "op_key": "stray", "admission_id": 999_999_999}
    return with_data(run, "deposits", (*data(run, "deposits"), stray))


MUTANT = Mutant("right-data", plant)
