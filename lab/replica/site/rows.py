"""Rows for the empty tables of a schema that comes without its data, so that a lab needs no patient data.

They are right by their types and keys; for CHECK constraints the database is the judge: values are drawn from what
their conditions name, until it takes a row.
"""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import datetime, timedelta
from random import Random
from typing import Any

import oracledb

from lab.core.errors import StepFailed
from lab.core.text import Text

TRIES = 50  # rows that the database refuses, one after the other, until no more are made of a table
KNOWN = 1000  # rows of another table that are referred to
NAMED = 0.9  # share of the values that a condition names, where one names some
DIGITS = 9  # of a number that has no precision
COLUMNS = """SELECT table_name, column_name, data_type, char_length, data_precision, data_scale, nullable, data_default,
  identity_column FROM user_tab_cols WHERE hidden_column = 'NO' AND virtual_column = 'NO'
  AND table_name IN (SELECT table_name FROM user_tables) ORDER BY table_name, column_id"""
CONSTRAINTS = """SELECT constraint_name, table_name, constraint_type, r_constraint_name, search_condition_vc
  FROM user_constraints WHERE constraint_type IN ('P', 'U', 'R', 'C')"""
OF_CONSTRAINTS = "SELECT constraint_name, column_name FROM user_cons_columns ORDER BY constraint_name, position"
TEXT, NUMBER = re.compile(r"'((?:[^']|'')*)'"), re.compile(r"(?<![\w.])\d+(?:\.\d+)?")


@dataclass(frozen=True)
class SiteColumn:
    """length: characters; digits: before the point."""

    name: str
    kind: str
    length: int
    digits: int
    scale: int
    nullable: bool


@dataclass
class TableDefinition:
    """columns: those that the database does not fill by itself. unique: those that a key has. refers: its columns,
    another table and the columns meant there. named: column -> values that conditions name."""

    name: str
    columns: list[SiteColumn] = field(default_factory=list)
    unique: set[str] = field(default_factory=set)
    refers: list[tuple[Sequence[str], str, Sequence[str]]] = field(default_factory=list)
    named: dict[str, list[Any]] = field(default_factory=lambda: defaultdict(list))


def fill(connection: oracledb.Connection, wanted: int) -> int:
    """Make so many rows of each empty table of this account, or as many as its keys allow; how many that were. Raises
    StepFailed for a table of which not one can be made."""
    with connection.cursor() as cursor:
        tables = [table for table in _parents_first(_read(cursor)) if table.columns]
        empty = [table for table in tables if not _rows(cursor, table.name, [], 1)]
        made = sum(_fill(cursor, table, wanted) for table in empty)
    connection.commit()
    return made


def _fill(cursor: oracledb.Cursor, table: TableDefinition, wanted: int) -> int:
    random, made, refused, number = Random(table.name), 0, 0, 0
    known = [_rows(cursor, refers, columns, KNOWN) for _, refers, columns in table.refers]
    names = [column.name for column in table.columns]
    binds = ", ".join(f":{place}" for place in range(1, len(names) + 1))
    insert = f"INSERT INTO {_quoted([table.name])} ({_quoted(names)}) VALUES ({binds})"
    why: oracledb.DatabaseError | None = None
    while made < wanted and refused < TRIES:
        row = _row(table, number, known, random)
        number += 1
        try:
            cursor.execute(insert, [row[name] for name in names])
            made, refused = made + 1, 0
        except oracledb.DatabaseError as error:
            why, refused = error, refused + 1
    if not made and why:
        todo = Text("Write its rows into a file of schema/", "请把它的数据写入 schema/ 下的文件")
        raise StepFailed(
            Text("No row can be made for {}", "无法为 {} 生成数据").format(table.name),
            where=str(why).splitlines()[0],
            todo=todo,
        )
    return made


def _row(table: TableDefinition, number: int, known: Sequence[Sequence[Any]], random: Random) -> dict[str, Any]:
    """known: for each thing that the table refers to, the keys that are there."""
    row = {column.name: _value(column, number, table, random) for column in table.columns}
    for (own, refers, columns), keys in zip(table.refers, known, strict=True):
        if keys:
            row |= dict(zip(own, random.choice(keys), strict=True))
        elif refers == table.name and not all(column.nullable for column in table.columns if column.name in own):
            row |= dict(zip(own, (row[name] for name in columns), strict=True))  # the first one refers to itself
        else:
            row |= dict.fromkeys(own)
    return row


def _value(column: SiteColumn, number: int, table: TableDefinition, random: Random) -> Any:
    """number: of the row, which makes it unlike any other."""
    named, unique = table.named[column.name], column.name in table.unique
    if named and not unique and random.random() < NAMED:
        return random.choice(named)
    if column.kind in ("NUMBER", "FLOAT", "BINARY_FLOAT", "BINARY_DOUBLE"):
        if unique:  # far from where a sequence begins
            return int(10 ** (column.digits - 1)) + number
        value = random.randrange(10 ** min(column.digits + column.scale, 4))
        return value / 10**column.scale if column.scale else value
    if column.kind == "DATE" or column.kind.startswith("TIMESTAMP"):
        return datetime.now() - timedelta(days=random.randrange(365), seconds=number)
    if column.kind in ("RAW", "BLOB"):
        return number.to_bytes(4, "big")
    if column.kind in ("CHAR", "NCHAR", "VARCHAR2", "NVARCHAR2", "CLOB", "NCLOB"):
        text = f"{number}" if unique else f"{column.name.lower()} {number}"
        return text[: column.length or None]
    return None


def _read(cursor: oracledb.Cursor) -> dict[str, TableDefinition]:
    """The tables of this account by name."""
    tables: dict[str, TableDefinition] = {}
    for name, column, kind, length, precision, scale, nullable, default, identity in cursor.execute(COLUMNS):
        table = tables.setdefault(name, TableDefinition(name))
        if default is None and identity == "NO":
            digits = max(1, (precision or DIGITS) - max(0, scale or 0))
            table.columns.append(SiteColumn(column, kind, length or 0, digits, max(0, scale or 0), nullable == "Y"))
    columns: dict[str, list[str]] = defaultdict(list)
    for constraint, column in cursor.execute(OF_CONSTRAINTS):
        columns[constraint].append(column)
    constraints = cursor.execute(CONSTRAINTS).fetchall()
    of = {constraint: name for constraint, name, *_ in constraints}
    for constraint, name, kind, refers, condition in constraints:
        if name not in tables:
            continue
        table, own = tables[name], columns[constraint]
        if kind == "R" and refers in of:
            table.refers.append((own, of[refers], columns[refers]))
        elif kind in ("P", "U"):
            table.unique |= set(own)
        elif kind == "C":
            _note(table, own, condition or "")
    return tables


def _note(table: TableDefinition, own: Sequence[str], condition: str) -> None:
    """What the condition names are values for its columns: texts, and numbers with those beside them."""
    numbers = [float(one) if "." in one else int(one) for one in NUMBER.findall(TEXT.sub("", condition))]
    texts = [one.replace("''", "'") for one in TEXT.findall(condition)]
    for column in (one for one in table.columns if one.name in own):
        near = [number + by for number in numbers for by in (-1, 0, 1)]
        table.named[column.name] += near if column.kind in ("NUMBER", "FLOAT") else texts


def _parents_first(tables: Mapping[str, TableDefinition]) -> Iterable[TableDefinition]:
    """Where tables refer to one another in a circle, one of them begins."""
    left = dict(tables)
    while left:
        free = (name for name, one in left.items() if not any(r != name and r in left for _, r, _ in one.refers))
        yield left.pop(next(free, next(iter(left))))


def _rows(cursor: oracledb.Cursor, table: str, columns: Sequence[str], most: int) -> list[tuple[Any, ...]]:
    return list(cursor.execute(f"SELECT {_quoted(columns) or 1} FROM {_quoted([table])} FETCH FIRST {most} ROWS ONLY"))


def _quoted(names: Iterable[str]) -> str:
    return ", ".join(f'"{name}"' for name in names)
