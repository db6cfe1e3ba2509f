"""A merged line of an invoice does not say that it comes from the emergency system."""

from __future__ import annotations

from lab.results.checkers.emergency_opened import MARK
from lab.results.run_data import Evidence
from tests.mutants.mutant import Mutant
from tests.mutants.mutations import changed_row, told_row


def plant(run: Evidence) -> Evidence:
    row = told_row(run, "charges", lambda one: one["source"] == MARK)
    return changed_row(run, "charges", row, source="MAIN")


MUTANT = Mutant("emergency-marks", plant, "3.2.1-emergency-server")
