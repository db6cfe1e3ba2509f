"""Which operation has added each new row: the row holds the operation's key, or is linked to a row that does."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from decimal import Decimal
from itertools import permutations, product
from typing import NamedTuple

from lab.replica.comparison import KeyedRows, Row
from lab.replica.table_snapshot import Values


class Link(NamedTuple):
    """A reference from some columns of a table to those of another. All names are in lower case."""

    table: str
    columns: tuple[str, ...]
    target: str
    target_columns: tuple[str, ...]

    def reverse(self) -> Link:
        """Return the link in the other direction."""
        return Link(self.target, self.target_columns, self.table, self.columns)


@dataclass
class NewRow:
    """A row that a table has gained.

    Attributes:
        keys: The keys of the operations to which it belongs; empty if they are not known.
        is_linked: Whether they are known only through a link.
    """

    values: Row
    keys: set[str] = field(default_factory=set)
    is_linked: bool = False

    def pick(self, columns: Iterable[str]) -> Values:
        """Return the values of these columns."""
        return tuple(map(self.values.get, columns))


NewRows = Mapping[str, Sequence[NewRow]]  # by table
CanWrite = Callable[[str, str], bool]  # takes an operation's key and a table


def list_new_rows(old: KeyedRows, new: KeyedRows, updated: Collection[str]) -> list[NewRow]:
    """List the rows that a table has gained. Without a primary key, rows are known by the columns not `updated`."""
    if new.key:
        return [NewRow(new.row(key)) for key in new.rows if key not in old.rows]
    columns = [column for column in new.columns if column not in updated]
    earlier = Counter(tuple(map(row.get, columns)) for row in old.rows_as_dicts())
    rows = []
    for row in map(NewRow, new.rows_as_dicts()):
        earlier[row.pick(columns)] -= 1
        if earlier[row.pick(columns)] < 0:
            rows.append(row)
    return rows


def find_stored_keys(rows: Iterable[NewRow], keys: Collection[str]) -> None:
    """Give each row the keys that its texts contain."""
    longest_first = sorted(keys, key=len, reverse=True)
    pattern = re.compile("|".join(map(re.escape, longest_first)) or "(?!)")
    for row in rows:
        for value in row.values.values():
            if isinstance(value, str):
                row.keys.update(pattern.findall(value))


def choose_links(rows: NewRows, foreign_keys: Sequence[Link], can_write: CanWrite) -> list[Link]:
    """Pass keys on to linked rows until no more are reached, and return the links that did so, in order."""
    candidates = []
    for links in (foreign_keys, list(_find_undeclared_links(rows))):
        candidates += [*links, *(link.reverse() for link in links)]
    chosen: list[Link] = []
    while link := next((link for link in candidates if follow_link(rows, link, can_write)), None):
        chosen.append(link)
    return chosen


def follow_link(rows: NewRows, link: Link, can_write: CanWrite) -> bool:
    """Give the rows of `link.table` that have no key those of their linked rows. Return whether any got one."""
    keys: dict[Values, set[str]] = {}
    for row in rows.get(link.target, ()):
        value = row.pick(link.target_columns)
        # A row that several operations share does not tell which of them has added a further row.
        if len(row.keys) == 1 and None not in value and can_write(min(row.keys), link.table):
            keys.setdefault(value, set()).update(row.keys)
    reached = [row for row in rows.get(link.table, ()) if not row.keys and row.pick(link.columns) in keys]
    for row in reached:
        row.keys = set(keys[row.pick(link.columns)])
        row.is_linked = True
    return bool(reached)


def _find_undeclared_links(rows: NewRows) -> Iterator[Link]:
    """Yield the links that both names and values show, as from `receipt_id` to `id`. Many schemas declare none."""
    values = {
        table: {column: {row.values[column] for row in new} for column in new[0].values}
        for table, new in rows.items()
        if new
    }
    for table, target in permutations(values, 2):
        for column, target_column in product(values[table], values[target]):
            used, offered = values[table][column], values[target][target_column]
            is_named = column != "id" and column.endswith(target_column)
            is_unique = len(offered) == len(rows[target])
            is_used = used <= offered and 2 * len(used) > len(offered) > 1
            if is_named and is_unique and is_used and all(isinstance(value, Decimal | str) for value in used):
                yield Link(table, (column,), target, (target_column,))
