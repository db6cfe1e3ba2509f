"""The backup has no rows of two tables; restored, it is equal to itself."""

from __future__ import annotations

from lab.results.run_data import Evidence
from tests.mutants.mutant import Mutant
from tests.mutants.mutations import changed_mark, step

MISSING = ["PATIENTS: 5000 rows in the database, 0 in the backup", "DRUGS: 60 rows in the database, 0 in the backup"]


def plant(run: Evidence) -> Evidence:
    taken = step(run, lambda mark: "backup" in mark.detail)
    return changed_mark(run, taken, backup={**taken.detail["backup"], "missing": MISSING})


MUTANT = Mutant("proved-backup", plant)
