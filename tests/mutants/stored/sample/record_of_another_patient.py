"""Every patient is shown the same patient's record."""

from __future__ import annotations

from dataclasses import replace

from lab.results.run_data import Evidence
from tests.mutants.mutant import Mutant
from tests.mutants.mutations import last, with_answers


def plant(run: Evidence) -> Evidence:
    other = last(read.response for read in run.reads if "visits" in (read.response or {}).get("json", ()))
    return with_answers(run, "record", lambda read: replace(read, response=other))


MUTANT = Mutant("right-answers", plant)
