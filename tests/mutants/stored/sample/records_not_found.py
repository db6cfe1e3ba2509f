"""After the failover, no patient's record is found."""

from __future__ import annotations

from dataclasses import replace

from lab.results.history import Phase
from lab.results.run_data import Evidence
from tests.mutants.mutant import Mutant
from tests.mutants.mutations import last, with_answers


def plant(run: Evidence) -> Evidence:
    return with_answers(
        run,
        "record",
        lambda read: replace(read, phase=Phase.FAIL, response=None, error="404"),
        last(run.marks("fault")).end,
    )


MUTANT = Mutant("reads-answered", plant)
