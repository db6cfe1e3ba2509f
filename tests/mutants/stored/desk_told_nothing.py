"""A desk of the server that failed hears of the other one too late."""

from __future__ import annotations

from lab.evidence import Evidence
from lab.history import Phase
from tests.mutants.mutant import Mutant
from tests.mutants.planting import last, with_records


def plant(run: Evidence) -> Evidence:
    notice = last(run.marks("address_change"))
    home = f"{notice.detail['desks_of']} "
    deaf = last([r.desk for r in run.history if r.desk.startswith(home) and r.time > notice.time])
    until = notice.time + run.limits.move_s + 1
    unanswered = (r.desk == deaf and notice.time < r.time < until and r.phase is Phase.OK for r in run.history)
    return with_records(run, (r for r, gone in zip(run.history, unanswered, strict=True) if not gone))


MUTANT = Mutant("desks-moved", plant, "3.1.2-appservers")
