"""The doctor's page has no forms."""

from __future__ import annotations

from dataclasses import replace

from lab.results.run_data import Evidence
from tests.mutants.mutant import Mutant
from tests.mutants.mutations import with_answers


def plant(run: Evidence) -> Evidence:
    return with_answers(
        run, "/desks/doctor", lambda read: replace(read, response={**(read.response or {}), "forms": []})
    )


MUTANT = Mutant("right-answers", plant)
