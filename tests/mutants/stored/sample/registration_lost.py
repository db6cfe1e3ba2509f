"""A registration is gone, and the visit that rests on it is not."""

from __future__ import annotations

from lab.results.run_data import Evidence
from tests.mutants.mutant import Mutant
from tests.mutants.mutations import told_row, without_row


def plant(run: Evidence) -> Evidence:
    return without_row(run, "registrations", told_row(run, "registrations"))


MUTANT = Mutant("lost-operations", plant)
