"""An operation of your application was done twice."""

from __future__ import annotations

from lab.results.run_data import Evidence
from tests.mutants.mutant import Mutant
from tests.mutants.mutations import told_row, with_rows


def plant(run: Evidence) -> Evidence:
    return with_rows(run, "operations", (*run.rows("operations"), told_row(run, "operations")))


MUTANT = Mutant("nothing-doubled", plant, site=True)
