"""Row times and totals per period for the takings of the hand-written emergency run."""

from decimal import Decimal
from typing import Any

from lab.results.checkers.procedure import EMERGENCY_SOURCE
from lab.sample.checkers.procedure import PERIODS

SINCE = "2026-11-23 09:00:00.000000"


def taken(row: Any, late: set[str]) -> dict[str, Any]:
    """Add the time from the clients' ledger."""
    hour = "09:30" if row["source"] == EMERGENCY_SOURCE else "09:45" if row["op_key"] in late else "08:30"
    return {"cashier": 7, "patient_share": "1.00", **row, "taken_at": f"2026-11-23 {hour}:00.000000"}


def reckoned_takings(final: dict[str, Any]) -> dict[str, Any]:
    sums: dict[str, dict[str, Decimal]] = {}
    for table, sign in (("invoices", 1), ("refunds", -1)):
        for row in final[table]:
            own = sums.setdefault(str(row["cashier"]), dict.fromkeys(PERIODS, Decimal("0.00")))
            main = "before" if row["taken_at"] < SINCE else "after"
            own["during" if row["source"] == EMERGENCY_SOURCE else main] += sign * Decimal(row["patient_share"])
    takings = {
        name: {**{period: f"{yuan:.2f}" for period, yuan in own.items()}, "total": f"{sum(own.values()):.2f}"}
        for name, own in sums.items()
    }
    return {"record": "takings", "since": SINCE, "cashiers": takings, "differences": []}
