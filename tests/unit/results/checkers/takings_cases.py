"""Defects in the takings, pharmacy list and main system's rows of the hand-written emergency run."""

from dataclasses import replace
from decimal import Decimal
from typing import Any

from lab.results.checkers.data.operations import MAIN_BEFORE_MERGE
from lab.results.run_data import RunData
from lab.results.verdict import Outcome
from tests.unit.results.checkers.emergency_run import FAIL, UNKNOWN, Spoil, day, foreign_mark, without_record


def reckoned(period: str, by: str) -> Spoil:
    """Change one cashier's takings for a period."""

    def spoil(run: RunData) -> RunData:
        (takings,) = (row for row in run.final_rows("emergency") if row["record"] == "takings")
        name, own = next(iter(takings["cashiers"].items()))
        return day("takings", cashiers={**takings["cashiers"], name: {**own, period: by}})(run)

    return spoil


def late_invoice(run: RunData) -> RunData:
    """Redate an invoice from before the outage to after it, in both the rows and the totals."""
    first, *others = run.final_rows("invoices")
    moved = {**first, "taken_at": "2026-11-23 09:45:00.000000"}
    spoiled = replace(run, final={**(run.final or {}), "invoices": (moved, *others)})
    name, share = str(first["cashier"]), first["patient_share"]
    (takings,) = (row for row in run.final_rows("emergency") if row["record"] == "takings")
    own = takings["cashiers"][name]
    moved_to = {"before": Decimal(own["before"]) - Decimal(share), "after": Decimal(own["after"]) + Decimal(share)}
    sums = {**own, **{period: f"{yuan:.2f}" for period, yuan in moved_to.items()}}
    return day("takings", cashiers={**takings["cashiers"], name: sums})(spoiled)


def main_row(table: str, **changed: Any) -> Spoil:
    """Change the first final row of a table of the main system; `gone` removes it."""

    def spoil(run: RunData) -> RunData:
        first, *others = run.final_rows(table)
        rows = tuple(others) if "gone" in changed else ({**first, **changed}, *others)
        return replace(run, final={**(run.final or {}), table: rows})

    return spoil


def nobody_looked(run: RunData) -> RunData:
    """The main database was not read before the merge."""
    return replace(run, final={name: rows for name, rows in (run.final or {}).items() if name != MAIN_BEFORE_MERGE})


TAKINGS_CASES: list[tuple[str, Outcome, str, Spoil]] = [
    ("emergency-day", FAIL, "nobody signed the list", day("reconciliation", signed="")),
    ("emergency-day", FAIL, "the list was never open", day("reconciliation", open_before=0)),
    ("emergency-day", FAIL, "a drug is not on the list", day("reconciliation", drugs={})),
    (
        "emergency-day",
        FAIL,
        "a piece is not on the list",
        day("reconciliation", drugs={"1": {"by_hand": 1, "in_system": 1}}),
    ),
    ("emergency-day", UNKNOWN, "no list", without_record("reconciliation")),
    ("emergency-day", FAIL, "no page was looked at", day("banner", pages={})),
    ("emergency-day", FAIL, "a page without the banner", day("banner", pages={"/": ""})),
    ("emergency-day", FAIL, "a page with another copy's age", day("banner", pages={"/": "2026-11-20T01:00:00+00:00"})),
    ("emergency-day", UNKNOWN, "nobody looked at the pages", without_record("banner")),
    ("emergency-opened", FAIL, "no declarer put down", day("opening", who="")),
    ("emergency-opened", FAIL, "no start put down", day("opening", opened="")),
    ("main-untouched", FAIL, "a row of the main system's is gone", main_row("dispensings", gone=True)),
    ("main-untouched", FAIL, "a row of the main system's is otherwise", main_row("invoices", total="0.01")),
    ("main-untouched", FAIL, "a foreign mark", foreign_mark),
    ("emergency-merged", FAIL, "merged twice", day("merged again", new=1)),
    ("emergency-merged", UNKNOWN, "the merge did not end", without_record("merged again")),
    ("main-untouched", UNKNOWN, "nobody looked", nobody_looked),
    ("takings", FAIL, "something of the emergency system's is missing", reckoned("during", "0.00")),
    ("takings", FAIL, "something is in another period", reckoned("after", "1.00")),
    ("takings", FAIL, "the sum is another", reckoned("total", "0.01")),
    ("takings", FAIL, "it did not all arrive", day("takings", differences=["cashier 7 took 1.00"])),
    ("takings", FAIL, "taken before the outage and kept after it", late_invoice),
    ("takings", UNKNOWN, "nobody reckoned", without_record("takings")),
]
