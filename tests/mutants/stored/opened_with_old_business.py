"""The emergency system was opened with the main system's own registrations in it."""

from __future__ import annotations

from lab.results.run_data import Evidence
from tests.mutants.mutant import Mutant
from tests.mutants.mutations import changed_row, record_of


def plant(run: Evidence) -> Evidence:
    return changed_row(run, "emergency", record_of(run, "emergency", "opened copy"), business=3)


MUTANT = Mutant("emergency-opened", plant, "3.2.1-emergency-server")
