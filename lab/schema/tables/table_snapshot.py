"""The contents of tables at one moment. The checkers use these types, and need no database driver."""

from collections import Counter
from collections.abc import Iterable
from dataclasses import dataclass
from datetime import datetime
from typing import Any

Values = tuple[Any, ...]


@dataclass(frozen=True)
class TableSnapshot:
    """The contents of one database table at one moment.

    Attributes:
        scales: The number of decimal places of each column, by lower-case column name.
        rows: Each distinct row, and how many times it occurs in the table.
    """

    scales: dict[str, int]
    rows: Counter[Values]

    def to_json_rows(self, rows: Iterable[Values], column_names: Iterable[str] | None = None) -> list[dict[str, Any]]:
        """Convert row tuples to dictionaries (column name to value) that can be written as JSON.

        Decimals and timestamps become strings. If `column_names` is given, only those columns are included.
        """
        wanted = set(column_names or self.scales)
        columns = [(place, name, scale) for place, (name, scale) in enumerate(self.scales.items()) if name in wanted]
        return [{name: _to_json_value(row[place], scale) for place, name, scale in columns} for row in rows]


Snapshot = dict[str, TableSnapshot]
NO_TABLE = TableSnapshot({}, Counter())


def _to_json_value(value: Any, scale: int) -> Any:
    if value is None or isinstance(value, str):
        return value
    if isinstance(value, datetime):
        return value.isoformat(" ", "microseconds")
    if isinstance(value, bytes):
        return value.hex()
    return f"{value:.{scale}f}" if scale else int(value) if value == int(value) else str(value)
