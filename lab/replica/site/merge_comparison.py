"""Whether a site's `merge.sql` has brought back each row that the SQL operations added on the emergency server.

A merge may give rows new ids and mark them, and the main system's clients add rows meanwhile. So a row is looked for
by its operation's key (`row_origins.py`). Rows without one are counted. Results hold names, counts and keys only.
"""

from __future__ import annotations

import json
from collections import Counter, defaultdict
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from decimal import Decimal
from itertools import chain, combinations
from typing import Any, NamedTuple

from lab.replica.comparison import GROUPED, SUMMED, Contents, CopyComparison, KeyedRows
from lab.replica.site.merge_rules import MergeRules
from lab.replica.site.operation import KEY, LEDGER
from lab.replica.site.row_origins import NewRow, choose_links, find_stored_keys, follow_link, list_new_rows
from lab.replica.table_snapshot import Values

MIN_REPEATS = 8  # operations with the values of an earlier one, to show that these values decide a column
MAX_ROW_RATES = 50_000  # combinations of rows per operation that are tried


class MergeReadings(NamedTuple):
    """The five readings that a merge is judged by.

    Attributes:
        night: The nightly copy, with which both databases began.
        opened: The emergency database when it was opened.
        closed: The emergency database at the end.
        before: The main database before the merge.
        after: The main database at the end.
    """

    night: Contents
    opened: Contents
    closed: Contents
    before: Contents
    after: Contents


class Operation(NamedTuple):
    """A committed operation: the name of its file, and the text of each bind's value."""

    kind: str
    binds: Mapping[str, str]


@dataclass
class MergeComparison(CopyComparison):
    """The result of `compare_merge`.

    Attributes:
        missing_keys: For each operation of which rows are missing or have other values, their tables.
        missing_rows: The most rows that one table lacks, and whose operations are not known.
        unclear_tables: The tables that cannot be compared, each with the reason: `large`, `deleted` or `no-key`.
        not_compared: The kinds of operation of which some or all rows cannot be compared.
    """

    missing_keys: dict[str, list[str]] = field(default_factory=dict)
    missing_rows: int = 0
    unclear_tables: dict[str, str] = field(default_factory=dict)
    not_compared: list[str] = field(default_factory=list)


def compare_merge(readings: MergeReadings, rules: MergeRules) -> MergeComparison:
    """Compare what the emergency database has gained with what has arrived in the main database."""
    if readings.closed[LEDGER].columns in (GROUPED, SUMMED):
        return MergeComparison(unclear_tables={LEDGER: "large"}, not_compared=sorted(rules.writers))
    return _Merge(readings, rules).compare()


class _Merge:
    """The operations and new rows of three periods.

    They are `gained` on the emergency server, `earlier` in the main database before the merge, and `arrived` there
    afterwards, by the merge or from its own clients.
    """

    def __init__(self, readings: MergeReadings, rules: MergeRules) -> None:
        self.readings = readings
        self.rules = rules
        self.result = MergeComparison()
        self.compared_kinds: set[str] = set()
        self.emergency = _read_operations(readings.opened, readings.closed)
        self.own_earlier = _read_operations(readings.night, readings.before)
        later = _read_operations(readings.before, readings.after)
        self.own_later = {key: operation for key, operation in later.items() if key not in self.emergency}
        self.operations = {**self.own_earlier, **self.own_later, **self.emergency}
        written = set[str]().union(*rules.tables.values())
        self.tables = sorted(name for name in written if all(name in reading for reading in readings))
        self.gained = self._list_new_rows(readings.opened, readings.closed)
        self.earlier = self._list_new_rows(readings.night, readings.before)
        self.arrived = self._list_new_rows(readings.before, readings.after)
        main = {name: [*rows, *self.arrived[name]] for name, rows in self.earlier.items()}
        find_stored_keys(chain(*self.gained.values(), *main.values()), self.operations)
        for link in choose_links(self.gained, rules.foreign_keys, self._can_write):
            follow_link(main, link, self._can_write)

    def compare(self) -> MergeComparison:
        result = self.result
        result.compared = len(self.emergency)
        for name in self.tables:
            if name in self.gained:
                self._compare_table(name)
            elif name in self.rules.inserts and self.readings.opened[name] != self.readings.closed[name]:
                result.unclear_tables[name] = "large"
        doubtful = set(self.rules.writers) - self.compared_kinds
        doubtful.update(*map(self._list_writers, result.unclear_tables))
        result.not_compared = sorted(doubtful & {operation.kind for operation in self.emergency.values()})
        return result

    def _list_new_rows(self, old: Contents, new: Contents) -> dict[str, list[NewRow]]:
        return {
            name: list_new_rows(old[name], new[name], self.rules.changes.updates.get(name, ()))
            for name in self.tables
            if not any(reading[name].columns in (GROUPED, SUMMED) for reading in self.readings)
        }

    def _can_write(self, key: str, table: str) -> bool:
        return table in self.rules.tables.get(self.operations[key].kind, ())

    def _list_writers(self, table: str) -> list[str]:
        return [kind for kind, tables in self.rules.tables.items() if table in tables]

    def _list_sure_inserters(self, table: str) -> list[str]:
        """List the operations that are known to add the table's rows. All callers of a package can write its tables."""
        writers = self._list_writers(table)
        return [kind for kind in writers if len(writers) == 1 or table in self.rules.direct_inserts[kind]]

    def _compare_table(self, name: str) -> None:
        readings, gained = self.readings, self.gained[name]
        updated = _list_updated_columns(readings.opened[name], readings.closed[name])
        updated |= _list_updated_columns(readings.night[name], readings.before[name])
        columns = [column for column in readings.closed[name].columns if column in readings.after[name].columns]
        columns = [column for column in columns if column not in updated]
        entered = set(self.rules.bound.get(name, ())).intersection(columns)
        self.result.compared += len(gained)
        if natural_key := self._find_natural_key(name):
            self._compare_natural_keys(name, natural_key)
        else:
            if any(row.keys for row in gained):
                entered |= self._compare_rows_with_keys(name, columns)
            if not all(row.keys for row in gained):
                entered |= self._compare_rows_without_keys(name, columns)
        if name not in self.rules.changes.deletes and not self._loses_rows(name):
            entered.update(readings.before[name].key)
            lasting = sorted(entered.difference(self.rules.changes.updates.get(name, ())))
            removed = _count_rows(readings.before[name], lasting) - _count_rows(readings.after[name], lasting)
            self.result.add_difference(name, "removed", removed.total())

    def _loses_rows(self, name: str) -> bool:
        """Return whether the clients seem to delete rows of the table, as from a queue."""
        changes, readings = self.rules.changes, self.readings
        if changes.statements_known and name not in changes.deletes:
            return False
        periods = ((readings.opened, readings.closed, self.gained), (readings.night, readings.before, self.earlier))
        has_lost = any(len(old[name].rows) + len(rows[name]) > len(new[name].rows) for old, new, rows in periods)
        fewest_runs = min(_count_kinds(self.emergency).values(), default=0)
        return has_lost or len(self.gained[name]) < fewest_runs

    def _report_missing(self, name: str, count: int, columns: Collection[str] = (), keys: Iterable[str] = ()) -> None:
        if count and self._loses_rows(name):
            self.result.unclear_tables[name] = "deleted"
        elif count:
            self.result.add_difference(name, "merged-differently" if columns else "not-merged", count, columns)
            for key in keys:
                self.result.missing_keys.setdefault(key, []).append(name)
            if not keys:
                self.result.missing_rows = max(self.result.missing_rows, count)

    # ---- rows that either database adds if it lacks them, such as a patient's

    def _find_natural_key(self, name: str) -> tuple[str, ...]:
        """Return a unique key whose values the clients have entered, or else no column."""
        entered = self._list_bind_values(name)
        for key in self.rules.unique_keys.get(name, ()):
            stored = [{_to_text(row.values.get(column)) for row in self.gained[name]} for column in key]
            if all(values and any(values <= bind for bind in entered) for values in stored):
                return key
        return ()

    def _compare_natural_keys(self, name: str, key: Sequence[str]) -> None:
        present = _count_rows(self.readings.after[name], key)
        missing = [row for row in self.gained[name] if row.pick(key) not in present]
        self._report_missing(name, len(missing), keys=set[str]().union(*(row.keys for row in missing)))
        self.compared_kinds.update(self._list_sure_inserters(name))
        self.compared_kinds.update(self.operations[key].kind for row in self.gained[name] for key in row.keys)

    def _list_bind_values(self, name: str) -> list[set[str]]:
        """List the values that each bind had on the emergency server, in the operations that can write the table."""
        values = defaultdict(set)
        for key, operation in self.emergency.items():
            for bind in operation.binds.keys() - {KEY} if self._can_write(key, name) else ():
                values[bind].add(operation.binds[bind])
        return list(values.values())

    # ---- rows whose operation is known

    def _compare_rows_with_keys(self, name: str, columns: Sequence[str]) -> set[str]:
        """Compare the rows of each operation. Return the columns that were compared for all of them."""
        expected = _group_by_key(self.gained[name], self.emergency)
        merged = _group_by_key([*self.earlier[name], *self.arrived[name]], self.emergency)
        kept = {}
        for kind in {self.emergency[key].kind for key in expected}:
            work = [(self.emergency[key], rows) for key, rows in expected.items() if self.emergency[key].kind == kind]
            bound = self.rules.bound.get(name, ())
            kept[kind] = [column for column in columns if column in bound or _follows_from_binds(column, work)]
        missing = Counter[str]()
        altered = set()
        for key, rows in expected.items():
            compared = kept[self.emergency[key].kind]
            if count := _count_lacking(rows, merged[key], compared):
                missing[key] = count
                if len(merged[key]) >= len(rows):
                    altered |= {column for column in compared if _count_lacking(rows, merged[key], [column])}
        self._report_missing(name, missing.total(), altered, missing)
        surplus = [len(merged[key]) - len(rows) for key, rows in expected.items() if len(merged[key]) > len(rows)]
        # Where operations add to the rows of earlier ones, the main system's clients continue the last merged ones.
        may_grow = any(row.is_linked for row in self.gained[name]) and len(set(map(len, expected.values()))) > 1
        if not (may_grow and 2 * len(surplus) < len(expected)):
            self.result.add_difference(name, "doubled", sum(surplus))
        self.compared_kinds.update(kept)
        return set(columns).intersection(*kept.values()) if kept else set()

    # ---- rows whose operation is not known

    def _compare_rows_without_keys(self, name: str, columns: Sequence[str]) -> set[str]:
        """Compare the rows by their number, or else with all their values. Return the columns that hold binds."""
        gained, earlier, arrived = (
            [row for row in period[name] if not row.keys] for period in (self.gained, self.earlier, self.arrived)
        )
        binds, bound = self._list_bind_values(name), self.rules.bound.get(name, ())
        entered = [
            column for column in columns if column in bound or {_to_text(row.values[column]) for row in gained} in binds
        ]
        lasting = [column for column in columns if column not in self.rules.changes.updates.get(name, ())]
        lasting += self.readings.closed[name].key
        rates = {} if self.rules.has_application else self._solve_row_rates(name, len(gained), len(earlier))
        own_rows = len(arrived) - len(gained)
        lacking = _count_lacking(gained, arrived if rates else [*earlier, *arrived], entered)
        if rates and own_rows > max(rates):
            self.result.add_difference(name, "doubled", own_rows - max(rates))
        elif missing := max(lacking, min(rates, default=own_rows) - own_rows):
            self._report_missing(name, missing)
        elif len(rates) != 1:
            are_distinct = len({row.pick(lasting) for row in gained}) == len(gained)
            are_unchanged = are_distinct and not _count_lacking(gained, [*earlier, *arrived], lasting)
            are_requests = self.rules.has_application and (bound or len(gained) < len(self.gained[name]))
            if not are_unchanged and not are_requests:  # those of an application are found by `kept`
                self.result.unclear_tables[name] = "no-key"
        self.compared_kinds.update(self._list_sure_inserters(name), *rates.values())
        return set(entered)

    def _solve_row_rates(self, name: str, gained: int, earlier: int) -> dict[int, set[str]]:
        """Work out how many rows the main system's own clients have added since the merge began.

        That is possible if each kind of operation always adds the same number of rows. These numbers must explain both
        the rows `gained` by the emergency server and the main system's `earlier` ones.

        Returns:
            Each possible number of rows, with the kinds of operation that must add rows then. Empty if there is none.
        """
        runs = [_count_kinds(period) for period in (self.emergency, self.own_earlier, self.own_later)]
        totals: dict[Values, set[str]] = {(0, 0, 0): set()}
        for kind in self._list_writers(name):
            further = dict(totals)
            for rows, kinds in totals.items():
                for rate in range(1, 1 + (gained - rows[0]) // runs[0][kind] if runs[0][kind] else 0):
                    total = tuple(count + rate * period[kind] for count, period in zip(rows, runs, strict=True))
                    if total[1] <= earlier:
                        further[total] = further.get(total, {*kinds, kind}) & {*kinds, kind}
                if len(further) > MAX_ROW_RATES:
                    return {}
            totals = further
        return {rows[2]: kinds for rows, kinds in totals.items() if rows[:2] == (gained, earlier)}


def _read_operations(old: Contents, new: Contents) -> dict[str, Operation]:
    """Return the operations that the lab's table has gained, by key."""
    operations = {}
    for row in list_new_rows(old[LEDGER], new[LEDGER], ()):
        values = json.loads(row.values.get("answer") or "{}").get("values", {})
        binds = {name: _to_text(value) for name, value in values.items()}
        operations[row.values["op_key"]] = Operation(row.values["kind"], binds)
    return operations


def _follows_from_binds(column: str, work: Sequence[tuple[Operation, Sequence[NewRow]]]) -> bool:
    """Return whether the operations' binds decide the column's values, as for an amount but not for an id or a time."""
    stored = [(item.binds, tuple(sorted(_to_text(row.values[column]) for row in rows))) for item, rows in work]
    binds = list(work[0][0].binds)
    if any(all(set(values) == {entered.get(bind)} for entered, values in stored) for bind in binds):
        return True
    if len({value for _entered, values in stored for value in values}) == 1:
        return False  # a merge may replace a constant with its mark
    for names in chain(*(combinations(binds, count) for count in (0, 1, 2, 3))):
        results = {(tuple(map(entered.get, names)), values) for entered, values in stored}
        if len(results) == len(dict(results)) <= len(stored) - MIN_REPEATS:
            return True
    return False


def _list_updated_columns(old: KeyedRows, new: KeyedRows) -> set[str]:
    columns = set()
    for key in old.rows.keys() & new.rows.keys():
        if old.rows[key] != new.rows[key]:
            earlier = old.row(key)
            columns |= {column for column, value in new.row(key).items() if earlier.get(column) != value}
    return columns


def _group_by_key(rows: Iterable[NewRow], keys: Collection[str]) -> dict[str, list[NewRow]]:
    groups = defaultdict(list)
    for row in rows:
        for key in filter(keys.__contains__, row.keys):
            groups[key].append(row)
    return groups


def _count_kinds(operations: Mapping[str, Operation]) -> Counter[str]:
    return Counter(operation.kind for operation in operations.values())


def _count_rows(table: KeyedRows, columns: Sequence[str]) -> Counter[Values]:
    return Counter(tuple(map(row.get, columns)) for row in table.rows_as_dicts())


def _count_lacking(wanted: Iterable[NewRow], present: Iterable[NewRow], columns: Sequence[str]) -> int:
    return (Counter(row.pick(columns) for row in wanted) - Counter(row.pick(columns) for row in present)).total()


def _to_text(value: Any) -> str:
    """Return one text for a bind's value and for the same value as a column holds it."""
    if isinstance(value, int | float | Decimal) and not isinstance(value, bool):
        return f"{Decimal(str(value)).normalize():f}"
    return "" if value is None else str(value).rstrip()
