"""A site's check, which must return no row, returns the row of an operation."""

from __future__ import annotations

from lab.results.run_data import Evidence
from tests.mutants.mutant import Mutant
from tests.mutants.mutations import changed_row, last, told_row


def plant(run: Evidence) -> Evidence:
    asked = last(run.rows("questions"))
    return changed_row(run, "questions", asked, rows=1, first=f"file_no {told_row(run, 'operations')['op_key']}")


MUTANT = Mutant("own-checks", plant, site=True)
