"""What was restored from the backup is not what was exported."""

from __future__ import annotations

from lab.results.run_data import Evidence
from tests.mutants.mutant import Mutant
from tests.mutants.mutations import changed_mark, step


def plant(run: Evidence) -> Evidence:
    taken = step(run, lambda mark: "backup" in mark.detail)
    return changed_mark(run, taken, backup={**taken.detail["backup"], "checksums_equal": False})


MUTANT = Mutant("proved-backup", plant)
