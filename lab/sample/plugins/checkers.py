"""The checkers that know the sample hospital's tables."""

from collections.abc import Mapping
from decimal import Decimal
from typing import Any

import lab.sample.checkers
from lab.results.checkers.plugin import CheckersPlugin, collect_checkers
from lab.sample.operations import OPERATION_TABLES


def _unsigned_money_in_response(answer: Mapping[str, Any]) -> Decimal:
    """Return the yuan that changed hands: an invoice or refund, a deposit, a registration fee or a final bill."""
    fields = ("total",) if "invoice_no" in answer else ("amount", "fee", "due")
    return abs(Decimal(next((answer[name] for name in fields if name in answer), 0)))


PLUGIN = CheckersPlugin(
    collect_checkers(lab.sample.checkers),
    tables=OPERATION_TABLES,
    identity=("id", "invoice_no"),
    money=_unsigned_money_in_response,
    replaces=("data-kept", "own-checks"),
    copies={"merge": "3.2.1-P", "base-data": "3.3.1-A"},
    checks_counters=True,
    wrote_plan=True,
)
