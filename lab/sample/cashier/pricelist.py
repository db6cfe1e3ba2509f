"""Finding an item by the first letters of its pinyin, its code, or a part of its name; 50,000 items in milliseconds."""

from __future__ import annotations

from bisect import bisect_left
from collections.abc import Iterable

from lab.sample.cashier.reference_data import PriceItem
from lab.sample.cashier.typed_numbers import to_half_width


class PriceList:
    """A price list that can be searched by pinyin prefix, by code prefix, or by any part of a name."""

    def __init__(self, items: Iterable[PriceItem]) -> None:
        self.items = {item.id: item for item in items}
        keys = [(key.lower(), item.id) for item in self.items.values() for key in {item.pinyin, item.code} if key]
        self._keys = sorted(keys)

    def search(self, text: str, limit: int = 9) -> list[PriceItem]:
        """Return up to `limit` items whose pinyin or code begins with `text`, exact matches first.

        If none matches, or `text` is not ASCII, search the item names. Empty text finds nothing.
        """
        query = to_half_width(text).lower()
        if not query:
            return []
        items = self._search_by_pinyin_or_code(query, limit) if query.isascii() else self._search_by_name(query, limit)
        return items or self._search_by_name(query, limit)

    def _search_by_pinyin_or_code(self, query: str, limit: int) -> list[PriceItem]:
        items: dict[int, PriceItem] = {}
        for position in range(bisect_left(self._keys, (query, 0)), len(self._keys)):
            key, identity = self._keys[position]
            if not key.startswith(query) or len(items) == limit:
                break
            items[identity] = self.items[identity]
        return list(items.values())

    def _search_by_name(self, query: str, limit: int) -> list[PriceItem]:
        items: list[PriceItem] = []
        for item in self.items.values():
            if query in item.name.lower():
                items.append(item)
                if len(items) == limit:
                    break
        return items
