"""The tables and keys by which a merge is judged. Rows wait in a temporary file, so a table may have any size."""

import pickle
from array import array
from collections import Counter, defaultdict
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import datetime
from decimal import Decimal
from itertools import chain, compress
from math import isfinite
from typing import IO, Any, NamedTuple

import oracledb

from lab.schema.merge.header import MergeHeader
from lab.schema.tables.comparison import KEY_COLUMNS
from lab.schema.tables.large_tables import read_group_sums
from lab.schema.tables.queries import COLUMNS, LEDGER
from lab.schema.tables.snapshot import TABLES, hash_column_value
from lab.services.emergency.row_hash import read_columns

Row = dict[str, Any]
Columns = tuple[str, ...]
CONSTRAINTS = "SELECT constraint_name, constraint_type, r_constraint_name FROM user_constraints ORDER BY 2, 1"
UNIQUE_INDEXES = """
SELECT 'index ' || index_name, table_name, column_name FROM user_ind_columns
WHERE index_name IN (SELECT index_name FROM user_indexes WHERE uniqueness = 'UNIQUE') ORDER BY 1, column_position"""


@dataclass(frozen=True, eq=False)
class Table:
    """A table's rows. `batches` has the offset of each batch of them in the `file`, and a hash of each row in it."""

    columns: Columns = ()
    batches: Mapping[tuple[IO[bytes], int], Sequence[int]] = field(default_factory=dict)

    def __iter__(self) -> Iterator[Row]:
        return chain.from_iterable(self._read(*place) for place in self.batches)

    def subtract(self, other: Table) -> Iterator[Row]:
        """Yield the rows that `other` lacks. Only their batches are read."""
        counts = Counter(chain.from_iterable(other.batches.values()))
        for place, hashes in self.batches.items():
            if any(is_new := [take(counts, digest) for digest in hashes]):
                yield from compress(self._read(*place), is_new)

    def _read(self, file: IO[bytes], offset: int) -> list[Row]:
        file.seek(offset)
        return [dict(zip(self.columns, row, strict=True)) for row in pickle.load(file)]


class Reading(NamedTuple):
    """A schema's tables at one moment, and the database's time then, in whole seconds."""

    time: datetime
    tables: Mapping[str, Table]


class Link(NamedTuple):
    """A foreign key. All names here are in lower case."""

    table: str
    columns: Columns
    parent: str
    parent_columns: Columns


class Keys(NamedTuple):
    """A schema's keys. A table's `unique` ones begin with its `primary` one."""

    primary: dict[str, Columns]
    unique: dict[str, list[Columns]]
    foreign: list[Link]


@dataclass
class TableReader:
    """A reader of both databases. Readings share a table until its checksum changes. Methods raise oracledb.Error."""

    file: IO[bytes]
    summed: Collection[str] = ()  # large tables that nothing is meant to write; their checksum stands for their rows
    _known: dict[object, Table] = field(default_factory=dict)

    def begin(self, connection: oracledb.Connection) -> Callable[[], Reading]:
        """Fix the moment of a reading, and return a function that reads the tables as they are now."""
        cursor = connection.cursor()
        cursor.arraysize = cursor.prefetchrows = 2_000
        cursor.execute("SET TRANSACTION READ ONLY")
        ((time,),) = cursor.execute("SELECT SYSDATE FROM dual").fetchall()
        return lambda: Reading(time, dict(self._read_tables(cursor)))

    def _read_tables(self, cursor: oracledb.Cursor) -> Iterator[tuple[str, Table]]:
        virtual = {(table, name) for table, name, is_virtual in cursor.execute(COLUMNS) if is_virtual == "YES"}
        all_columns = read_columns(cursor)
        for table in {name for (name,) in cursor.execute(TABLES)} - {LEDGER.upper()}:
            columns = [column for column in all_columns[table] if (table, column.name) not in virtual]
            names, checksum = [column.name for column in columns], read_group_sums(cursor, table, columns, 1)[0]
            if (identity := (table, *names, checksum)) not in self._known and table in self.summed:
                self._known[identity] = Table(("*",), dict([self._write([[str(checksum)]])]))
            elif identity not in self._known:
                cursor.execute(f'SELECT "{'", "'.join(names)}" FROM "{table}"', fetch_lobs=False, fetch_decimals=True)
                batches = dict(map(self._write, iter(cursor.fetchmany, [])))
                self._known[identity] = Table(tuple(map(str.lower, names)), batches)
            yield table.lower(), self._known[identity]
        cursor.connection.rollback()

    def _write(self, rows: Sequence[Sequence[Any]]) -> tuple[tuple[IO[bytes], int], Sequence[int]]:
        offset = self.file.seek(0, 2)
        pickle.dump(rows := [tuple(map(_simplify, row)) for row in rows], self.file)
        return (self.file, offset), array("q", (hash(repr(row)) for row in rows))


def read_keys(connection: oracledb.Connection, header: MergeHeader) -> Keys:
    """Return the keys that the site declares, and those in the data dictionary. Raises oracledb.Error."""
    cursor, keys = connection.cursor(), Keys({}, defaultdict(list), [])
    for table, column in (name.split(".") for name in header.primary_keys):
        keys.primary[table] = (*keys.primary.get(table, ()), column)
    for table, column, parent, key in (".".join(pair).split(".") for pair in header.foreign_keys.items()):
        keys.foreign.append(Link(table, (column,), parent, (key,)))
    tables, columns = {}, defaultdict[str, Columns](tuple)
    for name, table, column in [*cursor.execute(f"{KEY_COLUMNS} ORDER BY position"), *cursor.execute(UNIQUE_INDEXES)]:
        tables[name] = table.lower()
        columns[name] += (column.lower(),)
    for name, kind, parent in [*cursor.execute(CONSTRAINTS), *((name, "U", "") for name in tables if "index " in name)]:
        if kind == "P":
            keys.primary.setdefault(tables[name], columns[name])
        elif kind == "U":
            keys.unique[tables[name]].append(columns[name])
        elif parent in tables:
            keys.foreign.append(Link(tables[name], columns[name], tables[parent], columns[parent]))
    for table, primary in keys.primary.items():
        keys.unique[table].insert(0, primary)
    return keys


def take(counts: Counter[Any], item: Any) -> bool:
    """Take one item from `counts`, and return whether it was lacking."""
    counts[item] -= 1
    return counts[item] < 0


def _simplify(value: Any) -> Any:
    if isinstance(value, float) and isfinite(value):
        return Decimal(f"{value:.12g}")  # so that a sum does not depend on its order
    return value if isinstance(value, (Decimal, str, datetime)) else hash_column_value(value)
