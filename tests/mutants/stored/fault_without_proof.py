"""The fault's command returned, but nothing was observed on the server."""

from __future__ import annotations

from lab.results.run_data import Evidence
from lab.results.verdict import Outcome
from tests.mutants.mutant import Mutant
from tests.mutants.mutations import changed_mark, last


def plant(run: Evidence) -> Evidence:
    return changed_mark(run, last(run.marks("fault")), proof={})


MUTANT = Mutant("faults-proved", plant, says=Outcome.UNKNOWN)
