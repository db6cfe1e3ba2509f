"""The checkers that know the sample hospital's tables."""

from collections.abc import Mapping
from decimal import Decimal
from typing import Any

import lab.sample.checkers
from lab.results.checkers.plugin import CheckersPlugin, checkers_in
from lab.sample.operations import OPERATION_TABLES


def _money(answer: Mapping[str, Any]) -> Decimal:
    return abs(Decimal(answer.get("total" if "invoice_no" in answer else "amount", 0)))


PLUGIN = CheckersPlugin(
    checkers_in(lab.sample.checkers), tables=OPERATION_TABLES, identity=("id", "invoice_no"), money=_money
)
