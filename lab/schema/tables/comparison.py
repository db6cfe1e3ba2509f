"""Compare a copy of a schema with its source, to which clients kept writing while the copy was made.

The source is read before and after. Each row of the copy must be the row from before, the row from after, or a state
that the clients' writes can have passed through. Results hold names and counts, never values.
"""

import re
from collections import Counter, defaultdict
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from itertools import chain, islice
from operator import itemgetter
from typing import Any

import oracledb

from lab.schema.tables.large_tables import read_group_sums
from lab.schema.tables.queries import fetch_dictionary_rows
from lab.schema.tables.snapshot import TABLES, list_table_columns, read_rows
from lab.schema.tables.table_snapshot import Values
from lab.services.emergency.row_hash import read_columns

Row = Mapping[str, Any]
MAX_ROWS = 200_000  # a larger table is kept in memory as one checksum for each of so many groups of rows
GROUPED = ("(checksum of a group of rows)",)
SUMMED = ("(number of rows)", "(checksum)")  # of each group, computed by the database
# rows of a table that clients may change and change back, beyond as many as they visibly changed
MAX_REVERTED_ROWS = 10
SEQUENCES = "(sequences)"
LAST_NUMBERS = """
SELECT sequence_name, last_number * SIGN(increment_by) FROM user_sequences
WHERE cycle_flag = 'N' AND sequence_name NOT LIKE 'ISEQ$$%'"""
PRIMARY_KEYS = "SELECT constraint_name FROM user_constraints WHERE constraint_type = 'P' AND status = 'ENABLED'"
KEY_COLUMNS = "SELECT constraint_name, table_name, column_name FROM user_cons_columns"
NOT_DROPPED = "table_name NOT LIKE 'BIN$%'"
# Without what an import under another owner rewrites: generated names, and the heading of stored code.
DEFINITIONS = {
    "(constraints)": f"SELECT table_name, constraint_type, status FROM user_constraints WHERE {NOT_DROPPED}",
    "(indexes)": f"SELECT table_name, uniqueness FROM user_indexes WHERE {NOT_DROPPED}",
    "(views)": "SELECT view_name, text FROM user_views",
    "(triggers)": "SELECT trigger_name, status, trigger_body FROM user_triggers WHERE trigger_name NOT LIKE 'BIN$%'",
    "(stored code)": "SELECT name, type, line, text FROM user_source WHERE type <> 'TRIGGER' AND line > 1",
}


@dataclass(frozen=True)
class KeyedRows:
    """The rows of a table, indexed by primary key.

    `columns` and `key` hold column names in lower case. If the table has no primary key, the whole row
    is used as the key.
    """

    columns: tuple[str, ...]
    key: tuple[str, ...]
    rows: Mapping[Any, Values]

    @classmethod
    def from_rows(cls, columns: Sequence[str], key_columns: Sequence[str], rows: Iterable[Values]) -> KeyedRows:
        """Build a table whose rows are indexed by `key_columns`.

        A counter is appended to each duplicate key, so that no row is lost.
        """
        places = [place for place, name in enumerate(columns) if name in key_columns]
        indexed: dict[Any, Values] = {}
        repeats: Counter[Values] = Counter()
        for row in rows:
            identity = tuple([row[place] for place in places]) or row
            if identity in indexed:
                repeats[identity] += 1
                identity = (*identity, repeats[identity])
            indexed[identity] = row
        return cls(tuple(columns), tuple(key_columns), indexed)

    def row(self, key: Any) -> Row:
        """Return the row with this key as a dict by column name, or an empty dict if there is no such row."""
        return dict(zip(self.columns, self.rows.get(key, ()), strict=False))

    def rows_as_dicts(self) -> Iterator[Row]:
        """Yield every row as column -> value."""
        return map(self.row, self.rows)


Contents = Mapping[str, KeyedRows]


@dataclass(frozen=True)
class PossibleRowChanges:
    """The updates and deletes that the clients can make to existing rows.

    Table and column names are in lower case.

    Attributes:
        updates: The columns that clients can update, by table name.
        deletes: The tables from which clients can delete rows.
        statements_known: False if the lab cannot see the clients' SQL statements.
        transaction_column: The name of a column that has the same value in all rows of one transaction.
    """

    updates: Mapping[str, Collection[str]] = field(default_factory=dict)
    deletes: Collection[str] = ()
    statements_known: bool = True
    transaction_column: str = ""

    def is_possible_interim_value(
        self, table: str, column: str, value: Any, old_row: Row, new_row: Row, source_after: Contents
    ) -> bool:
        """Return whether the column could have held `value` temporarily while the database was copied.

        `old_row` and `new_row` are the source row before and after the copy. An empty dict means a missing row.
        """
        if old_row and new_row and old_row[column] != new_row[column]:
            return True
        return old_row != new_row and column in self.updates.get(table, ())


@dataclass
class CopyComparison:
    """The result of comparing a copy with its source, which was read before and after copying.

    Attributes:
        compared: The number of rows, blocks or files that were compared.
        in_flux: The number of rows that differ from the source, but are accepted because clients may
            have changed them during copying.
        differences: One dict for each real difference, with the keys `part`, `problem`, `count` and
            `columns`. The checker `copy-contents` explains the values of `problem`.
    """

    compared: int = 0
    in_flux: int = 0
    differences: list[dict[str, Any]] = field(default_factory=list)

    def add_difference(self, part: str, problem: str, count: int = 1, columns: Iterable[str] = ()) -> CopyComparison:
        """Add one difference between the copy and its source to `differences`, and return `self`.

        `part` names the table or other object that differs. Nothing is added if `count` is zero.
        """
        if count:
            self.differences.append({"part": part, "problem": problem, "count": count, "columns": sorted(columns)})
        return self


def read_schema_contents(
    connection: oracledb.Connection,
    keys_from: Contents | None = None,
    summed: Mapping[str, int] | None = None,
    owner: str = "",
) -> Contents:
    """Read the connected user's sequences, object definitions, and a consistent snapshot of all tables.

    Args:
        keys_from: An earlier result. Its key columns and groups are reused, so that the two can be compared.
        summed: For a first reading, the result of `choose_summed_tables`.
        owner: The owner in the main database. In code, its name and the connected user's count as the same.

    Raises:
        oracledb.Error, QueryRejected: A query failed.
    """
    return begin_reading(connection, keys_from, summed, owner)()


def begin_reading(
    connection: oracledb.Connection,
    keys_from: Contents | None = None,
    summed: Mapping[str, int] | None = None,
    owner: str = "",
) -> Callable[[], Contents]:
    """Do the quick part of `read_schema_contents`, and return a function that reads the rows as they are now."""
    connection.rollback()
    cursor = connection.cursor()
    cursor.arraysize = cursor.prefetchrows = 2_000
    names = [name for (name,) in fetch_dictionary_rows(cursor, TABLES)]
    earlier = keys_from or {}
    keys = {name: table.key for name, table in earlier.items()} or _read_primary_keys(cursor)
    groups = {name.lower(): count for name, count in (summed or {}).items()}
    groups |= {name: len(table.rows) for name, table in earlier.items() if table.columns == SUMMED}
    contents = _read_definitions(cursor, {connection.username, owner or connection.username})
    cursor.execute("SET TRANSACTION READ ONLY")
    cursor.execute("SELECT 1 FROM dual").fetchall()  # the stand-in fixes the moment at the first query

    def finish() -> Contents:
        columns = read_columns(cursor) if groups else {}
        for table in names:
            name = table.lower()
            if name in groups:
                sums = read_group_sums(cursor, table, columns[table], groups[name])
                contents[name] = KeyedRows(SUMMED, (), sums)
            else:
                contents[name] = _read_rows(cursor, table, keys.get(name, ()), earlier.get(name))
        connection.rollback()
        return contents

    return finish


def _read_definitions(cursor: oracledb.Cursor, owners: Iterable[str]) -> dict[str, KeyedRows]:
    # The nightly copy puts its own name where code names the owner. The dot can be on the next line.
    owner = re.compile(rf'(?<![\w$#])"?({"|".join(map(re.escape, owners))})"?(?=\s*(\.|$))', re.IGNORECASE)
    numbers = fetch_dictionary_rows(cursor, LAST_NUMBERS)
    contents = {SEQUENCES: KeyedRows.from_rows(("name", "number"), ("name",), numbers)}
    for name, query in DEFINITIONS.items():
        texts = [tuple(str(value or "").strip() for value in row) for row in fetch_dictionary_rows(cursor, query)]
        rows = [((*row[:-1], owner.sub("(owner)", row[-1])),) for row in texts if row[-1]]
        contents[name] = KeyedRows.from_rows(("definition",), (), rows)
    return contents


def _read_primary_keys(cursor: oracledb.Cursor) -> dict[str, tuple[str, ...]]:
    primary = {name for (name,) in fetch_dictionary_rows(cursor, PRIMARY_KEYS)}
    keys: dict[str, tuple[str, ...]] = defaultdict(tuple)
    for constraint, table, column in fetch_dictionary_rows(cursor, KEY_COLUMNS):
        if constraint in primary:
            keys[table.lower()] += (column.lower(),)
    return keys


def _read_rows(
    cursor: oracledb.Cursor, name: str, key_columns: tuple[str, ...], keys_from: KeyedRows | None
) -> KeyedRows:
    columns = list_table_columns(cursor, name)
    names, rows = [column.name.lower() for column in columns], read_rows(cursor, name, columns, decimals=True)
    first = list(islice(rows, MAX_ROWS + 1))
    large = len(first) > MAX_ROWS
    every = chain(first, rows if large else ())
    if not (keys_from.columns == GROUPED if keys_from else large):
        return KeyedRows.from_rows(names, key_columns, every)
    places = [place for place, column in enumerate(names) if column in key_columns]
    sums: Counter[int] = Counter()
    for row in every:
        sums[hash(repr([row[place] for place in places] or row)) % MAX_ROWS] += hash(repr(row))
    return KeyedRows(GROUPED, key_columns, {group: (total,) for group, total in sums.items()})


def compare_copy(
    source_before: Contents,
    copy: Contents,
    source_after: Contents,
    allowed: PossibleRowChanges,
    skipped_tables: Collection[str] = (),
) -> CopyComparison:
    """Compare a copy of a schema with snapshots of the source taken before and after copying.

    Differences that the clients' `allowed` row changes can explain are accepted. `skipped_tables` are ignored.
    """
    result, tables = CopyComparison(), []
    allowed = allowed if allowed.statements_known else _guess_busy_tables(source_before, source_after)
    for name in sorted(copy.keys() - source_before.keys() - source_after.keys() - set(skipped_tables)):
        result.add_difference(name, "extra-table")
    for name in sorted((source_before.keys() & source_after.keys()) - set(skipped_tables)):
        old, new = source_before[name], source_after[name]
        if name not in copy:
            result.add_difference(name, "no-table")
        elif copy[name].columns not in (old.columns, new.columns):
            result.add_difference(name, "columns", columns=set(copy[name].columns) ^ set(old.columns))
        elif old.columns != new.columns:  # altered meanwhile
            result.in_flux += len(copy[name].rows)
        elif name == SEQUENCES:
            least = {key: min(row, new.rows[key]) for key, row in old.rows.items() if key in new.rows}
            behind = [row[0] for key, row in least.items() if copy[name].rows.get(key, ()) < row]
            result.add_difference(name, "behind", len(behind), behind)
        else:
            _compare_rows(result, name, old, copy[name], source_after, allowed)
            tables.append(name)
    arrived: dict[Any, set[bool]] = defaultdict(set)
    for name in (name for name in tables if allowed.transaction_column in source_after[name].columns):
        for key in source_after[name].rows.keys() - source_before[name].rows.keys():
            arrived[source_after[name].row(key)[allowed.transaction_column]].add(key in copy[name].rows)
    return result.add_difference(
        allowed.transaction_column, "torn", sum(len(parts) > 1 for key, parts in arrived.items() if key)
    )


def compare_second_site(
    at_start: Contents,
    second_site: Contents,
    after_return: Contents,
    allowed: PossibleRowChanges,
    old_primary: Contents,
) -> CopyComparison:
    """Compare the second site's data, read while it was the primary, with the main site's before and afterwards.

    Minutes pass between the readings, so any number of rows may come and go where clients can delete. Sequences are
    left out, because the clean shutdown in a switchover gives their cached numbers back.

    Args:
        old_primary: The main site's data after a failover; otherwise empty. A reinstatement copies the second site's
            damage to the main site, so only this reading shows which rows should have stayed.
    """
    copy, after, passing = dict(second_site), dict(after_return), 0
    for name, first in at_start.items():
        if name in old_primary:
            last = after.setdefault(name, first)
            kept_all = name not in allowed.deletes and first.rows.keys() <= old_primary[name].rows.keys()
            if kept_all and last.columns == first.columns:
                after[name] = replace(last, rows={**first.rows, **last.rows})
        vanishes = (
            not allowed.statements_known or name in allowed.deletes or (name in allowed.updates and not first.key)
        )
        if vanishes and name in copy and name in after and name not in (SEQUENCES, *DEFINITIONS):
            rows = {key: row for key, row in copy[name].rows.items() if key in first.rows or key in after[name].rows}
            passing += len(copy[name].rows) - len(rows)
            copy[name] = replace(copy[name], rows=rows)
    result = compare_copy(at_start, copy, after, allowed, [SEQUENCES])
    return replace(result, in_flux=result.in_flux + passing)


def count_unmerged_rows(
    copy_at_activation: Contents, copy: Contents, main: Contents, columns: Mapping[str, Collection[str]]
) -> CopyComparison:
    """Check that every row added to the emergency copy was merged into the main database.

    Args:
        copy_at_activation: The contents of the emergency copy when it was activated.
        copy: The contents of the emergency copy now.
        main: The contents of the main database after the merge.
        columns: For each table, the columns that a merge does not change. Only they are compared.
    """
    result = CopyComparison()
    for name in sorted(columns.keys() & copy_at_activation.keys() & copy.keys()):
        kept = [column for column in copy[name].columns if column in columns[name]]
        if name not in main:
            result.add_difference(name, "no-table")
        elif kept and copy[name] != copy_at_activation[name]:
            old, new, merged = (
                Counter(tuple(map(row.get, kept)) for row in side[name].rows_as_dicts())
                for side in (copy_at_activation, copy, main)
            )
            result.compared += (new - old).total()
            missing = (new - old) - (merged - old)
            altered = find_altered_columns(kept, missing, merged - new)
            altered = altered if 2 * len(altered) <= len(kept) else []  # or else these are other rows
            result.add_difference(name, "merged-differently" if altered else "not-merged", missing.total(), altered)
    return result


def find_altered_columns(columns: Sequence[str], missing: Counter[Values], unexpected: Counter[Values]) -> list[str]:
    """Return the columns without which the missing rows match the unexpected ones, as far as there are both.

    The rows cannot be paired by their keys, because a merge may give them new ones.
    """

    def are_found_by(positions: list[int]) -> bool:
        values = itemgetter(*positions)
        common = Counter(map(values, missing.elements())) & Counter(map(values, unexpected.elements()))
        return common.total() == min(missing.total(), unexpected.total())

    equal: list[int] = []
    for position in sorted(range(len(columns)), key=lambda place: -len({row[place] for row in missing})):
        if are_found_by([*equal, position]):
            equal.append(position)
    return [column for position, column in enumerate(columns) if position not in equal]


def _guess_busy_tables(source_before: Contents, source_after: Contents) -> PossibleRowChanges:
    """Guess from two snapshots in which tables the clients can update or delete rows.

    Every table that has changed is included. Empty tables are included too, because they may be queues.
    """
    tables = {
        name: table.columns
        for name, table in source_after.items()
        if table != source_before.get(name) or not table.rows
    }
    return PossibleRowChanges(tables, tables.keys())


def _compare_rows(
    result: CopyComparison,
    name: str,
    before: KeyedRows,
    copy: KeyedRows,
    source_after: Contents,
    allowed: PossibleRowChanges,
) -> None:
    new, updated = source_after[name], allowed.updates.get(name, ())
    result.compared += sum(row[0] for row in copy.rows.values()) if copy.columns == SUMMED else len(copy.rows)
    visible = sum(new.rows.get(key) != row for key, row in before.rows.items())
    vanishes = name in allowed.deletes or bool(updated and (not before.key or before.rows.keys() - new.rows.keys()))
    if before.columns == GROUPED:
        updated, allowed = GROUPED if updated or vanishes else (), PossibleRowChanges({name: GROUPED})
    elif name in allowed.deletes:  # a key may be deleted and used again
        updated, allowed = before.columns, replace(allowed, updates={name: before.columns})
    # Each suspect is a problem, its columns, and whether writes that cancel each other can be the cause.
    suspects = [("missing", set[str](), vanishes) for key in before.rows.keys() - copy.rows.keys() if key in new.rows]
    for key in (key for key, row in copy.rows.items() if row != before.rows.get(key) and row != new.rows.get(key)):
        states = before.row(key), new.row(key)
        if not any(states):
            suspects.append(("extra", set(), vanishes))
        elif wrong := {
            column
            for column, value in copy.row(key).items()
            if not any(state and state[column] == value for state in states)
            and not allowed.is_possible_interim_value(name, column, value, *states, source_after)
        }:
            suspects.append(("changed", wrong, wrong <= set(updated)))
        else:
            result.in_flux += 1
    if (doubtful := sum(possible for *_, possible in suspects)) <= visible + MAX_REVERTED_ROWS:
        result.in_flux += doubtful
        suspects = [suspect for suspect in suspects if not suspect[-1]]
    for problem, count in Counter(problem for problem, *_ in suspects).items():
        result.add_difference(
            name, problem, count, {column for kind, wrong, _ in suspects if kind == problem for column in wrong}
        )
