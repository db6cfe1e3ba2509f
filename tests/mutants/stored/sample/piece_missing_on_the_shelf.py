"""One piece of a drug is missing on the shelf, and was never dispensed."""

from __future__ import annotations

from lab.results.run_data import Evidence
from tests.mutants.mutant import Mutant
from tests.mutants.mutations import changed_data, data, last


def plant(run: Evidence) -> Evidence:
    row = last(data(run, "stock"))
    return changed_data(run, "stock", row, on_hand=int(row["on_hand"]) - 1)


MUTANT = Mutant("right-data", plant)
