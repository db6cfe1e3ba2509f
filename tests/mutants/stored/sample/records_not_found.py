"""After the failover, no patient's record is found."""

from __future__ import annotations

from dataclasses import replace

from lab.evidence import Evidence
from lab.history import Phase
from tests.mutants.mutant import Mutant
from tests.mutants.planting import last, with_answers


def plant(run: Evidence) -> Evidence:
    return with_answers(
        run,
        "record",
        lambda read: replace(read, phase=Phase.FAIL, response=None, error="404"),
        last(run.marks("fault")).end,
    )


MUTANT = Mutant("reads-answered", plant)
