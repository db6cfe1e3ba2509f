"""What a cashier took before the outage is reckoned among the takings after it."""

from __future__ import annotations

from decimal import Decimal

from lab.results.run_data import Evidence
from tests.mutants.mutant import Mutant
from tests.mutants.mutations import last, record_of, with_rows


def plant(run: Evidence) -> Evidence:
    report = record_of(run, "emergency", "takings")
    name, own = last((name, own) for name, own in report["cashiers"].items() if Decimal(own["before"]))
    moved = {**own, "before": "0.00", "after": str(Decimal(own["after"]) + Decimal(own["before"]))}
    changed = {**report, "cashiers": {**report["cashiers"], name: moved}}
    return with_rows(run, "emergency", (changed if row is report else row for row in run.rows("emergency")))


MUTANT = Mutant("takings", plant, "3.2.1-emergency-server")
