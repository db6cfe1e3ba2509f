"""One lettered step began before the one ahead of it had ended."""

from __future__ import annotations

from dataclasses import replace

from lab.results.run_data import Evidence
from tests.mutants.mutant import Mutant
from tests.mutants.mutations import step, with_marks


def plant(run: Evidence) -> Evidence:
    early, first = step(run), run.owed.procedure[0]
    begin = next(mark.time for mark in run.marks("step") if mark.clause == first) - 1
    return with_marks(run, "step", lambda mark: replace(mark, time=begin) if mark is early else mark)


MUTANT = Mutant("steps-in-order", plant)
