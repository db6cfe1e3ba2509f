"""A number of a roll of printed invoices was never used: an empty invoice took the one after it."""

from __future__ import annotations

from lab.results.run_data import Evidence
from tests.mutants.mutant import Mutant
from tests.mutants.mutations import with_rows

FREE = {"total": "0.00", "insurance_share": "0.00", "patient_share": "0.00", "status": "PAID"}


def plant(run: Evidence) -> Evidence:
    row = max(run.rows("invoices"), key=lambda one: str(one["invoice_no"]))
    skipped = {"op_key": "skipped", "invoice_no": _second_after(row["invoice_no"])}
    return with_rows(run, "invoices", (*run.rows("invoices"), {**row, **FREE, **skipped}))


def _second_after(number: int | str) -> int | str:
    return number + 2 if isinstance(number, int) else f"{number[:1]}{int(number[1:]) + 2:0{len(number) - 1}}"


MUTANT = Mutant("invoice-numbers", plant)
