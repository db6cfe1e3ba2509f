"""After the fault every answer is much slower, and stays so."""

from __future__ import annotations

from dataclasses import replace

from lab.results.history import Phase
from lab.results.run_data import Evidence
from tests.mutants.mutant import Mutant
from tests.mutants.mutations import (
    with_records,
)


def plant(run: Evidence) -> Evidence:
    fault, more = run.faults[0].time, run.limits.added_latency_s * 2 + 1
    return with_records(
        run, (replace(r, time=r.time + more) if r.phase is Phase.OK and r.time > fault else r for r in run.history)
    )


MUTANT = Mutant("speed-restored", plant)
