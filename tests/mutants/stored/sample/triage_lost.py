"""A triage that a nurse was told is stored is not in the database."""

from __future__ import annotations

from lab.results.run_data import Evidence
from tests.mutants.mutant import Mutant
from tests.mutants.mutations import told_row, without_row


def plant(run: Evidence) -> Evidence:
    return without_row(run, "triages", told_row(run, "triages"))


MUTANT = Mutant("lost-operations", plant)
