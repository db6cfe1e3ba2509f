"""What was handed out is missing in the book of the stock."""

from __future__ import annotations

from lab.results.run_data import Evidence
from tests.mutants.mutant import Mutant
from tests.mutants.mutations import told_data, without_data


def plant(run: Evidence) -> Evidence:
    return without_data(run, "stock_movements", told_data(run, "stock_movements"))


MUTANT = Mutant("right-data", plant)
