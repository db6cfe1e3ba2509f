"""After the last step a node is still out of service."""

from __future__ import annotations

from lab.results.run_data import Evidence
from tests.mutants.mutant import Mutant
from tests.mutants.mutations import changed_mark, last


def plant(run: Evidence) -> Evidence:
    after = last(mark for mark in run.marks("steady") if mark.detail["when"] == "after")
    return changed_mark(run, after, healthy=False, reasons=["dbserver-a is not in the cluster"])


MUTANT = Mutant("steady-state", plant)
