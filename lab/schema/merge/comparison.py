"""The rule by which a site's `merge.sql` is judged.

What the emergency server gained, changed or deleted after it was opened is in the main database after the merge, once;
and the merge changes nothing else there. If a balance of 100 became 130 there and 150 here, it must end as 180.
Results hold names and counts, never values.
"""

from collections import Counter, defaultdict
from collections.abc import Iterator, Mapping, Sequence
from datetime import datetime, timedelta
from decimal import Decimal
from difflib import get_close_matches
from itertools import product
from typing import Any

from lab.schema.merge.changes import OldRow, TableChanges, pick
from lab.schema.merge.header import MergeHeader
from lab.schema.merge.readings import Keys, Link, Reading, Row
from lab.schema.tables.comparison import find_altered_columns

Tables = Mapping[str, TableChanges]


def compare_merge(readings: Mapping[str, Reading], keys: Keys, header: MergeHeader) -> dict[str, Any]:
    """Compare the readings of all `MOMENTS`, and return the record for the checker `emergency-merged`.

    It has the number of the emergency server's rows that were `compared`, the `differences`, the header's lines that
    are `declared`, and its `unknown` names.
    """
    columns = {name: table.columns for reading in readings.values() for name, table in reading.tables.items()}
    tables = {name: TableChanges(name, readings, keys.unique[name], header.may_differ) for name in sorted(columns)}
    links = [link for link in keys.foreign if link.table in tables and link.parent in tables]
    links += _find_undeclared_links(tables, keys)
    while any(_pair_rows_added_on_both_sides(table, tables, links) for table in tables.values()):
        pass  # a paired row may complete the key of its children
    gained = _NewRows({name: table.gained for name, table in tables.items()}, links)
    arrived = _NewRows({name: table.arrived for name, table in tables.items()}, links)
    tables = {name: table for name, table in tables.items() if name not in header.may_differ}
    rules = [_TableRule(table, readings, header, gained, arrived) for table in tables.values()]
    differences = [item for rule in rules for item in rule.compare_new_rows(keys.primary.get(rule.table.name))]
    links = [link for link in links if link.parent in tables and link.table in tables]
    links = [link for link in links if set(link.columns) <= set(tables[link.table].columns)]
    differences = differences or _compare_links(gained, arrived, links)
    gained.is_labelled = arrived.is_labelled = not differences
    known = {*columns, *(f"{name}.{column}" for name in columns for column in columns[name])}
    return {
        "compared": sum(table.work for table in tables.values()),
        "differences": [*differences, *(item for rule in rules for item in rule.compare_old_rows())],
        "declared": header.list_exceptions(),
        "unknown": [name for name in header.list_names() if name not in known],
    }


def _describe(table: str, problem: str, rows: int, columns: Sequence[str] = (), key: str = "may_differ") -> Row:
    """Return a difference. `key` is that of the header's line that would allow it."""
    return {"table": table, "problem": problem, "rows": rows, "columns": list(columns), "declaration": key}


class _NewRows:
    """One database's new `rows`. They may get new keys, so `labels` has a hash of all else for the `id` of each."""

    def __init__(self, rows: Mapping[str, Sequence[Row]], links: Sequence[Link]) -> None:
        self.rows = rows
        self.labels = Counter[int]()
        self.is_labelled = False  # whether the labels are complete, and equal to those of the other database
        self.parents: dict[str, dict[Link, dict[Any, Row]]] = defaultdict(dict)
        for link in links:
            parents = {pick(row, link.parent_columns): row for row in rows[link.parent]}
            self.parents[link.table][link] = {key: row for key, row in parents.items() if None not in key}

    def find_parent(self, link: Link, row: Row) -> Row | None:
        return self.parents[link.table][link].get(pick(row, link.columns))

    def replace_new_keys(self, table: str, row: Row) -> Row:
        """Return the row with the label of each new row to which it refers, in place of that row's key."""
        labels: Row = {}
        for link in self.parents[table]:
            if parent := self.find_parent(link, row):
                labels |= dict.fromkeys(link.columns, ("new row", self.is_labelled and self.labels[id(parent)]))
        return row | labels


def _compare_links(gained: _NewRows, arrived: _NewRows, links: Sequence[Link]) -> list[Row]:
    """Find a foreign key that joins other new rows than before. Each round adds a row's relatives to its label."""
    links = [link for link in links if gained.rows[link.table] and gained.rows[link.parent]]
    for _round, link in product(range(len(links) + 1), links):
        joins = []
        for side in (gained, arrived):
            ids = [(id(row), id(parent)) for row in side.rows[link.table] if (parent := side.find_parent(link, row))]
            joins.append([(side.labels[child], side.labels[parent]) for child, parent in ids])
            for (child_id, parent_id), (child_label, parent_label) in zip(ids, joins[-1], strict=True):
                side.labels[child_id] += hash(f"{link} parent {parent_label}")
                side.labels[parent_id] += hash(f"{link} child {child_label}")
        if count := (Counter(joins[0]) - Counter(joins[1])).total():
            return [_describe(link.table, "other-values", count, link.columns)]
    return []


def _find_undeclared_links(tables: Tables, keys: Keys) -> Iterator[Link]:
    """Yield each column that holds most of a key's new values and no other, and is named after it or was rewritten.

    Many schemas have no foreign keys. A merge that renumbers `bills.id` but not `items.bill_id` must fail there too.
    """
    known = {(link.table, column) for link in keys.foreign for column in link.columns}
    offered = {
        (name, key): {pick(row, key) for row in tables[name].gained}
        for name, key in keys.primary.items()
        if name in tables
    }
    for name, column in ((name, column) for name, table in tables.items() if table.gained for column in table.columns):
        used, merged = (
            {pick(row, [column]) for row in rows} - {(None,)} for rows in (tables[name].gained, tables[name].arrived)
        )
        links = {
            title: Link(name, (column,), parent, key)
            for (parent, key), values in offered.items()
            if parent != name and used <= values and 2 * len(used) > len(values)
            for title in (key[0], f"{parent}_{key[0]}")
        }
        if links and (name, column) not in known and (column,) != keys.primary.get(name):
            yield from map(links.__getitem__, get_close_matches(column, links, 1, 0.6 if used == merged else 0))


def _pair_rows_added_on_both_sides(table: TableChanges, tables: Tables, links: Sequence[Link]) -> bool:
    """Return whether the merge skipped just the rows whose key the main database had. They then count as changes."""
    for key in reversed(table.unique):
        existing = {values: old for old in table.old if None not in (values := pick(old.before, key))}
        pairs = {
            id(row): (row, old) for row in table.gained if (old := existing.get(pick(row, key))) and not old.closed
        }
        if pairs and len(pairs) == len(table.gained) - len(table.arrived):
            break
    else:
        return False
    table.gained = [row for row in table.gained if id(row) not in pairs]
    for link in (link for link in links if link.parent == table.name):
        moved = {pick(row, link.parent_columns): pick(old.before, link.parent_columns) for row, old in pairs.values()}
        for child in (*tables[link.table].gained, *(old.closed for old in tables[link.table].old)):
            if None not in (values := pick(child, link.columns)):
                child.update(zip(link.columns, moved.get(values, values), strict=True))
    for row, old in pairs.values():
        old.closed = row | {column: old.before[column] for column in table.unique[0]}
    return True


class _TableRule:
    """The rule for one table."""

    def __init__(self, table: TableChanges, readings: Mapping[str, Reading], header: MergeHeader, *sides: _NewRows):
        self.table, self.readings, self.header, self.sides = table, readings, header, sides
        self.references = {column for link in sides[0].parents[table.name] for column in link.columns}
        self.written = set[str]()  # the columns into which the emergency server wrote
        self.entered = set[str]()  # those in which that was not always its clock's time, as for a date of birth
        rows = [*((Row(), row) for row in table.gained), *((old.opened, old.closed) for old in table.old if old.closed)]
        for (opened, closed), column in product(rows, table.columns):
            if (value := closed.get(column)) != opened.get(column):
                self.written.add(column)
                self.entered.update([] if value is None or self._is_between("opened", "closed", value) else [column])

    def _is_between(self, first: str, last: str, value: Any) -> bool:
        start, end = self.readings[first].time, self.readings[last].time + timedelta(seconds=1)
        return isinstance(value, datetime) and start <= value <= end

    def _is_new_time(self, column: str, value: Any) -> bool:
        return column not in self.entered and self._is_between("before", "after", value)

    def compare_new_rows(self, primary_key: Sequence[str] | None) -> Iterator[Row]:
        """Compare the rows that were added, without new keys and new times, and give each its label."""
        name, columns, counts = self.table.name, [], []
        for column in self.table.columns:
            theirs, merged = ({row.get(column) for row in side.rows[name]} for side in self.sides)
            new_times = {value for value in merged if self._is_new_time(column, value)}
            is_new_key = primary_key == (column,) and column not in self.references
            columns += [] if is_new_key or (new_times and merged - new_times <= theirs) else [column]
        for side in self.sides:
            values = {id(row): pick(side.replace_new_keys(name, row), columns) for row in side.rows[name]}
            side.labels.update({row: hash(repr(picked)) for row, picked in values.items()})
            counts.append(Counter(values.values()))
        missing, extra = counts[0] - counts[1], counts[1] - counts[0]
        if surplus := extra.total() - missing.total():
            yield _describe(name, "extra" if surplus > 0 else "missing", abs(surplus))
        elif missing:
            yield _describe(name, "other-values", missing.total(), find_altered_columns(columns, missing, extra))

    def compare_old_rows(self) -> Iterator[Row]:
        """Compare the rows that the main database had before the merge."""
        cures = defaultdict(list)
        for problem, columns, winners in (item for old in self.table.old for item in self._find_problems(old)):
            cures[problem, columns].append(winners)
        usual = "may_differ" if self.table.unique else "primary_keys"  # without a key, an update looks like a deletion
        for (problem, columns), rows in sorted(cures.items()):
            yield _describe(self.table.name, problem, len(rows), columns, max(set.intersection(*rows), default=usual))

    def _find_problems(self, old: OldRow) -> Iterator[tuple[str, tuple[str, ...], set[str]]]:
        """Yield each problem of a row, its column, and the declarations of a winner that would allow it."""
        name, columns, is_deleted = self.table.name, self.table.columns, bool(old.opened and not old.closed)
        if not old.after or (is_deleted and pick(old.before, columns) == pick(old.opened, columns)):
            yield from [("not-deleted" if is_deleted else "removed", (), set[str]())] * (is_deleted == bool(old.after))
            return
        closed = self.sides[0].replace_new_keys(name, old.closed or old.opened)
        after = self.sides[1].replace_new_keys(name, old.after)
        changed = [closed.get(column) for column in columns if closed.get(column) != old.opened.get(column)]
        for column in columns:
            base, theirs, ours, merged = (pick(row, [column])[0] for row in (old.opened, closed, old.before, after))
            problem, allowed = _apply_rule(base, theirs, ours, column in self.references, bool(old.opened))
            alone = allowed if base in (theirs, ours) else []
            are_ordered = isinstance(ours, Decimal | datetime) and type(ours) is type(theirs)  # as texts, "9" > "10"
            winners = {
                "greatest_wins": [*alone, *([max(ours, theirs)] if are_ordered else {ours, theirs} - {None})],
                "latest_wins": [*alone, *[theirs] * bool(changed)],  # the main system's work ended before it failed
            }
            is_latest = f"{name}.{column}" in self.header.latest_wins
            if f"{name}.{column}" in self.header.greatest_wins:
                allowed = winners["greatest_wins"]
            elif name in self.header.latest_wins or (is_latest and not alone):
                allowed = winners["latest_wins"]
            is_amount = isinstance(ours, Decimal) and column not in self.references and not is_latest
            if merged not in allowed and (is_amount or not self._is_due_to_time(column, theirs, ours, merged, changed)):
                yield problem, (column,), {key for key, values in winners.items() if merged in values}

    def _is_due_to_time(self, column: str, theirs: Any, ours: Any, merged: Any, changed: Sequence[Any]) -> bool:
        """Return whether a cell has a new time, or only its row's time shows that it got its old value again."""
        if self._is_new_time(column, merged):
            return column in self.written or bool(changed)
        if column not in self.written or merged != theirs:
            return False
        if column not in self.entered and isinstance(ours, datetime) and theirs:
            return bool(theirs > ours)
        return bool(changed) and all(isinstance(value, datetime) for value in changed)


def _apply_rule(base: Any, theirs: Any, ours: Any, is_reference: bool, is_old: bool) -> tuple[str, list[Any]]:
    """Return the problem of a cell with any other value, and the values that it may have after the merge.

    It was `base` when the emergency server was opened, and became `theirs` there and `ours` in the main database.
    Unless the row `is_old`, each side has added it.
    """
    if base in (theirs, ours):
        return ("overwritten", [ours]) if theirs == base else ("not-updated", [theirs])
    if isinstance(ours, Decimal) and isinstance(theirs, Decimal) and not is_reference:
        return "not-added-up", [ours + (theirs - (base or 0)), *([ours] if base is None and ours == theirs else [])]
    if is_old or ours == theirs or isinstance(ours, datetime):
        return "not-updated", [ours, theirs]
    return "same-key", []  # a counter on each side may have given the same key to two different rows
