"""A record number written on paper was never registered again."""

from __future__ import annotations

from lab.results.run_data import Evidence
from tests.mutants.mutant import Mutant
from tests.mutants.mutations import last, with_rows


def plant(run: Evidence) -> Evidence:
    day = last(run.rows("paper"))
    first, *others = day["records"]
    return with_rows(run, "paper", [{**day, "records": [{**first, "entered_at": None}, *others]}])


MUTANT = Mutant("paper-rules", plant, "3.3.1-desktop")
