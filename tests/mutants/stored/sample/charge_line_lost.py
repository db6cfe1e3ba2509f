"""An invoice has lost one of its lines."""

from __future__ import annotations

from lab.results.run_data import Evidence
from tests.mutants.mutant import Mutant
from tests.mutants.mutations import told_data, without_data


def plant(run: Evidence) -> Evidence:
    return without_data(run, "charges", told_data(run, "charges"))


MUTANT = Mutant("right-data", plant)
