"""After the fault the database is where it must not be: it stayed, or it moved."""

from __future__ import annotations

from dataclasses import replace

from lab.plan.limits import Takeover
from lab.results.run_data import Evidence
from tests.mutants.mutant import Mutant, NothingToBreak
from tests.mutants.mutations import last, with_samples


def plant(run: Evidence) -> Evidence:
    fault = run.faults[0].time
    if run.limits.takeover is Takeover.ALLOWED:
        raise NothingToBreak
    before = last(sample.open for sample in run.samples if sample.open and sample.time < fault)
    wrong = before if run.limits.takeover is Takeover.REQUIRED else ("dbserver-z",)
    return with_samples(run, lambda s: replace(s, open=wrong) if s.open and s.time >= fault else s)


MUTANT = Mutant("takeover", plant)
