"""The merge gave a movement of the main system's own stock another number."""

from __future__ import annotations

from lab.results.checkers.emergency_opened import MARK
from lab.results.run_data import Evidence
from tests.mutants.mutant import Mutant
from tests.mutants.mutations import changed_row, last


def plant(run: Evidence) -> Evidence:
    known = {(row["table"], row["id"]) for row in run.rows("main_before_merge") if "id" in row}
    own = (row for row in run.rows("stock_movements") if ("stock_movements", row["id"]) in known)
    row = last(one for one in own if one["source"] != MARK)
    return changed_row(run, "stock_movements", row, id=row["id"] + 1_000_000_000)


MUTANT = Mutant("main-untouched", plant, "3.2.1-emergency-server")
