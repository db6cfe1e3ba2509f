"""A desk of the server that failed hears of the other one too late."""

from __future__ import annotations

from dataclasses import replace

from lab.results.run_data import Evidence
from tests.mutants.mutant import Mutant
from tests.mutants.mutations import last, with_records


def plant(run: Evidence) -> Evidence:
    notice = last(run.marks("address_change"))
    home = f"{notice.detail['desks_of']} "
    deaf = last([r.desk for r in run.history if r.desk.startswith(home) and r.time > notice.time])
    until = notice.time + run.limits.move_s + 1
    keys = {r.key for r in run.history if r.desk == deaf and notice.time < r.time < until}
    old = next(server for server in run.limits.servers if server != notice.detail["to"])
    return with_records(run, (replace(r, server=old) if r.key in keys else r for r in run.history))


MUTANT = Mutant("desks-moved", plant, "3.1.2-appservers")
