"""An invoice is a fen dearer in the database than on the receipt, and so is its first line."""

from __future__ import annotations

from decimal import Decimal

from lab.results.run_data import Evidence
from tests.mutants.mutant import Mutant
from tests.mutants.mutations import changed_data, data, last, told_data

FEN = Decimal("0.01")


def plant(run: Evidence) -> Evidence:
    row = told_data(run, "invoices")
    line = last(one for one in data(run, "charges") if one["invoice_id"] == row["id"])
    dearer = {name: str(Decimal(row[name]) + FEN) for name in ("total", "patient_share")}
    run = changed_data(run, "invoices", row, **dearer)
    return changed_data(run, "charges", line, amount=str(Decimal(line["amount"]) + FEN))


MUTANT = Mutant("right-data", plant)
