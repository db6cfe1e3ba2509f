"""After the fault some wait much longer."""

from __future__ import annotations

from dataclasses import replace

from lab.results.history import Phase
from lab.results.run_data import Evidence
from tests.mutants.mutant import Mutant
from tests.mutants.mutations import with_records


def plant(run: Evidence) -> Evidence:
    fault, more = run.faults[0].time, run.limits.added_latency_s + 1
    late = set([id(r) for r in run.history if r.phase is Phase.OK and fault < r.time < fault + 10][::10])
    return with_records(run, (replace(r, time=r.time + more) if id(r) in late else r for r in run.history))


MUTANT = Mutant("added-latency", plant, "3.1.2-appservers")
