"""An operation of your application was acknowledged, and is not in the database."""

from __future__ import annotations

from lab.results.run_data import Evidence
from tests.mutants.mutant import Mutant
from tests.mutants.mutations import told_row, without_row


def plant(run: Evidence) -> Evidence:
    return without_row(run, "operations", told_row(run, "operations"))


MUTANT = Mutant("lost-operations", plant, site=True)
