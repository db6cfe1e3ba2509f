"""The doctors' work lists are empty."""

from __future__ import annotations

from dataclasses import replace

from lab.results.run_data import Evidence
from tests.mutants.mutant import Mutant
from tests.mutants.mutations import with_answers


def plant(run: Evidence) -> Evidence:
    return with_answers(run, "worklist", lambda read: replace(read, response={"json": []}))


MUTANT = Mutant("right-answers", plant)
