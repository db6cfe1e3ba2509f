"""What the emergency server and the merge have each done to a table. Only the rows that they touched are in memory."""

from collections import Counter
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from lab.schema.merge.readings import Columns, Reading, Row, Table, take

# The emergency database after its night, when it was opened, and when closed; the main one before and after the merge.
MOMENTS = ("night", "opened", "closed", "before", "after")


@dataclass
class OldRow:
    """A row that the main database had before the merge, at each moment. It is empty where it does not exist."""

    opened: Row
    closed: Row
    before: Row
    after: Row


class TableChanges:
    """The changes of a table, but for those of the `ignored` columns, which are written as `table.column`.

    Attributes:
        unique: The table's unique keys. Without one, a changed row counts as deleted and added.
        gained: The emergency server's new rows; `arrived` are those that the merge has added.
        work: The number of rows that the emergency server has added or changed, or else deleted.
    """

    def __init__(self, name: str, readings: Mapping[str, Reading], unique: list[Columns], ignored: list[str]) -> None:
        tables = [readings[moment].tables.get(name, Table()) for moment in MOMENTS]
        present = dict.fromkeys(column for table in tables for column in table.columns)
        self.name = name
        self.columns = [column for column in present if f"{name}.{column}" not in ignored]
        self.unique = [key for key in unique if present.keys() >= set(key)]
        deleted, self.gained = self._subtract(*tables[1:3])
        removed, self.arrived = self._subtract(*tables[3:])
        self.work = max(len(deleted), len(self.gained))
        if not self.unique and all([*map(len, table.batches.values())] == [1] for table in tables[1:]):
            self.unique = [()]  # a table with one row, such as a counter, needs no key
        if self.unique and (touched := [*deleted, *self.gained, *removed, *self.arrived]):
            indexes = {table: self._index(table, touched) for table in set(tables)}
            self.old = self._sort_rows(*(indexes[table] for table in tables))
        else:
            kept, lost = self._cancel(deleted, removed)
            self.old = [*(OldRow(row, {}, row, row) for row in kept), *(OldRow({}, {}, row, {}) for row in lost)]

    def _subtract(self, old: Table, new: Table) -> tuple[list[Row], list[Row]]:
        return ([], []) if old is new else self._cancel(list(old.subtract(new)), list(new.subtract(old)))

    def _cancel(self, first: Sequence[Row], second: Sequence[Row]) -> tuple[list[Row], list[Row]]:
        """Return both lists without the rows that are in the other one too."""
        in_first, in_second = (Counter(pick(row, self.columns) for row in rows) for rows in (first, second))
        only_first = [row for row in first if take(in_second, pick(row, self.columns))]
        return only_first, [row for row in second if take(in_first, pick(row, self.columns))]

    def _index(self, rows: Iterable[Row], touched: Sequence[Row]) -> dict[Any, Row]:
        """Return the rows that share a key with a touched row, by their first key. Rows that repeat it are numbered."""
        wanted = {key: {pick(row, key) for row in touched} for key in self.unique}
        indexed, repeats = {}, Counter[Any]()
        for row in (row for row in rows if any(pick(row, key) in values for key, values in wanted.items())):
            repeats[identity := pick(row, self.unique[0])] += 1
            indexed[identity, repeats[identity]] = row
        return indexed

    def _sort_rows(self, *indexes: dict[Any, Row]) -> list[OldRow]:
        """Keep only new rows in `gained` and `arrived`, and return the old ones."""
        night, opened, closed, before, after = indexes
        closed = {key: dict(row) for key, row in closed.items()}  # moments share rows, and these are edited later
        # A changed row that the main system has deleted need not return. One that the opening had added must arrive.
        due = {key for key in opened.keys() - before.keys() if key in after or key not in night}
        self.gained = [row for key, row in closed.items() if key not in opened or (key in due and row != opened[key])]
        self.arrived = [row for key, row in after.items() if key not in before]
        closed = {key: row for key, row in closed.items() if key in opened}  # a new row may have an old one's key
        return [OldRow(*(rows.get(key, {}) for rows in (opened, closed, before, after))) for key in before]


def pick(row: Row, columns: Iterable[str]) -> tuple[Any, ...]:
    """Return a row's values in these columns."""
    return tuple(map(row.get, columns))
