"""Pricing by one version of the base data: on the PC when a sale is made, and again at its import."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from decimal import Decimal

from lab.core.text import Text
from lab.sample.cashier.basedata import BaseData, PriceItem
from lab.sample.cashier.money import Price, price
from lab.sample.cashier.refusal import Refusal

MAX_LINES, MAX_QUANTITY = 20, 9_999


class Pricing:
    """A price calculator for one version of the base data. `items` has its price list by id."""

    def __init__(self, data: BaseData, items: Mapping[int, PriceItem]) -> None:
        self._data, self._items = data, items

    def price(self, lines: Sequence[tuple[int, int]], insurance_type: str) -> Price:
        """Price lines of (item id, quantity). Raises Refusal for an unknown item or insurance, or a bad quantity."""
        if not 1 <= len(lines) <= MAX_LINES:
            raise Refusal("lines", Text(f"A prescription has 1 to {MAX_LINES} lines", f"处方明细须为1至{MAX_LINES}行"))
        if any(not 1 <= quantity <= MAX_QUANTITY for _, quantity in lines):
            raise Refusal("quantity", Text(f"A quantity is 1 to {MAX_QUANTITY}", f"数量须为1至{MAX_QUANTITY}"))
        return price([(self._item(identity), quantity) for identity, quantity in lines], self._rates(insurance_type))

    def _item(self, identity: int) -> PriceItem:
        item = self._items.get(identity)
        if item is None:
            raise Refusal(
                "unknown_item", Text(f"Item {identity} is not on the price list", f"价表中没有项目{identity}")
            )
        return item

    def _rates(self, insurance_type: str) -> dict[str, Decimal]:
        rates = {rule.insurance_class: rule.rate for rule in self._data.rates if rule.type_code == insurance_type}
        if insurance_type and not rates:
            raise Refusal("unknown_insurance", Text(f"There is no insurance {insurance_type}", "没有该医保类型"))
        return rates
