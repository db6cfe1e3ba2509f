"""The plan's level was changed, and no name is under it."""

from __future__ import annotations

from lab.results.run_data import Evidence
from tests.mutants.mutant import Mutant
from tests.mutants.mutations import changed_mark, last


def plant(run: Evidence) -> Evidence:
    return changed_mark(run, last(mark for mark in run.marks("phase") if mark.name == "decide"), who="")


MUTANT = Mutant("level-changes", plant, "3.1.1-array")
