"""The emergency system let itself be opened a second time."""

from __future__ import annotations

from lab.results.run_data import Evidence
from tests.mutants.mutant import Mutant
from tests.mutants.mutations import changed_mark, last


def plant(run: Evidence) -> Evidence:
    refused = last(mark for mark in run.marks("attempt") if mark.detail["wanted"] == "refused")
    return changed_mark(run, refused, status=0)


MUTANT = Mutant("mishaps", plant, "3.2.1-emergency-server")
