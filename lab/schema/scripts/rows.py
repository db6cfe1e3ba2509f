"""Generated rows for a schema's empty tables, so that a lab needs no patient data.

Values respect types and keys. For CHECK constraints, their literals are tried until the database accepts a row.
"""

import re
from collections import defaultdict
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import datetime, timedelta
from random import Random
from typing import Any

import oracledb

from lab.core.privacy import mask_data_in_error
from lab.schema.scripts.export_runner import NO_SPACE
from lab.schema.scripts.left_out import LeftOut

MAX_REJECTED_ROWS = 50  # consecutive rejected rows after which a table is given up
MAX_PARENT_KEYS = 1000  # parent keys read for each foreign key
CHECK_LITERAL_SHARE = 0.9  # share of values taken from a CHECK constraint's literals
DIGITS = 9  # of a number that has no precision
COLUMNS = """SELECT table_name, column_name, data_type, char_length, data_precision, data_scale, nullable, data_default,
  identity_column FROM user_tab_cols WHERE hidden_column = 'NO' AND virtual_column = 'NO'
  AND table_name IN (SELECT table_name FROM user_tables) ORDER BY table_name, column_id"""
CONSTRAINTS = """SELECT constraint_name, table_name, constraint_type, r_constraint_name, search_condition_vc
  FROM user_constraints WHERE constraint_type IN ('P', 'U', 'R', 'C')"""
OF_CONSTRAINTS = "SELECT constraint_name, column_name FROM user_cons_columns ORDER BY constraint_name, position"
TEXT, NUMBER = re.compile(r"'((?:[^']|'')*)'"), re.compile(r"(?<![\w.])\d+(?:\.\d+)?")


@dataclass(frozen=True)
class TableColumnDefinition:
    """The definition of a table column.

    Attributes:
        length: The maximum number of characters or bytes in a text column.
        digits: The number of digits before the decimal point in a numeric column.
    """

    name: str
    kind: str
    length: int
    digits: int
    scale: int
    nullable: bool


@dataclass
class TableDefinition:
    """A table's columns and constraints, as needed to generate test rows.

    Attributes:
        columns: The columns that have no default value and are not identity columns.
        unique: The names of the columns that are part of a primary or unique key.
        foreign_keys: The foreign keys, each as (columns, parent table, parent columns).
        values_to_try: For each column, the values to try, taken from its CHECK constraints.
    """

    name: str
    first_column: str = ""
    columns: list[TableColumnDefinition] = field(default_factory=list)
    unique: set[str] = field(default_factory=set)
    foreign_keys: list[tuple[Sequence[str], str, Sequence[str]]] = field(default_factory=list)
    values_to_try: dict[str, list[Any]] = field(default_factory=lambda: defaultdict(list))


def fill_empty_tables(connection: oracledb.Connection, rows_per_table: int) -> tuple[int, list[LeftOut]]:
    """Insert up to `rows_per_table` generated rows into each empty table.

    Return the total number inserted, and an item for each table that stays empty. Raises oracledb.Error.
    """
    inserted = 0
    left_out = []
    with connection.cursor() as cursor:
        tables = _sort_parent_tables_first(_read_table_definitions(cursor))
        for table in [table for table in tables if not _select_rows(cursor, table.name, [], 1)]:
            try:
                inserted += _insert_generated_rows(cursor, table, rows_per_table)
            except oracledb.DatabaseError as error:
                if not connection.is_healthy() or error.args[0].code in NO_SPACE:
                    raise
                reason = mask_data_in_error(str(error).splitlines()[0])
                left_out.append(LeftOut("INSERT", table.name, "site.yml:rows", reason, tables=[table.name]))
    connection.commit()
    return inserted, left_out


def _insert_generated_rows(cursor: oracledb.Cursor, table: TableDefinition, rows_per_table: int) -> int:
    random, inserted, refused, number = Random(table.name), 0, 0, 0
    parent_keys = [_select_rows(cursor, refers, columns, MAX_PARENT_KEYS) for _, refers, columns in table.foreign_keys]
    names = [column.name for column in table.columns]
    binds = ", ".join(f":{place}" for place in range(1, len(names) + 1))
    insert = f"INSERT INTO {_join_quoted_names([table.name])} "
    insert += f"({_join_quoted_names(names or [table.first_column])}) VALUES ({binds or 'DEFAULT'})"
    last_error: oracledb.DatabaseError | None = None
    while inserted < rows_per_table and refused < MAX_REJECTED_ROWS:
        row = _generate_row(table, number, parent_keys, random)
        number += 1
        try:
            cursor.execute(insert, [row[name] for name in names])
            inserted, refused = inserted + 1, 0
        except oracledb.DatabaseError as error:
            last_error, refused = error, refused + 1
    if not inserted and last_error:
        raise last_error
    return inserted


def _generate_row(
    table: TableDefinition, row_number: int, parent_keys: Sequence[Sequence[Any]], random: Random
) -> dict[str, Any]:
    """Generate a row. `parent_keys` holds the existing values for each foreign key."""
    row = {column.name: _generate_column_value(column, row_number, table, random) for column in table.columns}
    for (constrained, refers, columns), keys in zip(table.foreign_keys, parent_keys, strict=True):
        if keys:
            row |= dict(zip(constrained, random.choice(keys), strict=True))
        elif refers == table.name and not all(
            column.nullable for column in table.columns if column.name in constrained
        ):
            row |= dict(zip(constrained, map(row.get, columns), strict=True))  # the first one refers to itself
        else:
            row |= dict.fromkeys(constrained)
    return row


def _generate_column_value(
    column: TableColumnDefinition, row_number: int, table: TableDefinition, random: Random
) -> Any:
    """Generate a test value that fits the column's data type.

    For a column in a primary or unique key, the value is derived from `row_number`.
    """
    named, unique = table.values_to_try[column.name], column.name in table.unique
    if named and not unique and random.random() < CHECK_LITERAL_SHARE:
        return random.choice(named)
    if column.kind in ("NUMBER", "FLOAT", "BINARY_FLOAT", "BINARY_DOUBLE"):
        if unique:  # far from where a sequence begins
            return int(10 ** (column.digits - 1)) + row_number
        value = random.randrange(10 ** min(column.digits + column.scale, 4))
        return value / 10**column.scale if column.scale else value
    if column.kind == "DATE" or column.kind.startswith("TIMESTAMP"):
        return datetime.now() - timedelta(days=random.randrange(365), seconds=row_number)
    if column.kind in ("RAW", "BLOB"):
        return row_number.to_bytes(4, "big")
    if column.kind in ("CHAR", "NCHAR", "VARCHAR2", "NVARCHAR2", "CLOB", "NCLOB"):
        text = f"{row_number}" if unique else f"{column.name.lower()} {row_number}"
        # The length may be in bytes, and the column's name may be Chinese. No character set needs more than UTF-8.
        return text.encode()[: column.length or None].decode(errors="ignore") or str(row_number)[: column.length]
    return None


def _read_table_definitions(cursor: oracledb.Cursor) -> dict[str, TableDefinition]:
    """Read the connected user's table definitions, by name."""
    tables: dict[str, TableDefinition] = {}
    for name, column, kind, length, precision, scale, nullable, default, identity in cursor.execute(COLUMNS):
        table = tables.setdefault(name, TableDefinition(name, column))
        if default is None and identity == "NO":
            digits = max(1, (precision or DIGITS) - max(0, scale or 0))
            table.columns.append(
                TableColumnDefinition(column, kind, length or 0, digits, max(0, scale or 0), nullable == "Y")
            )
    columns: dict[str, list[str]] = defaultdict(list)
    for constraint, column in cursor.execute(OF_CONSTRAINTS):
        columns[constraint].append(column)
    constraints = cursor.execute(CONSTRAINTS).fetchall()
    table_of = {constraint: name for constraint, name, *_ in constraints}
    for constraint, name, kind, refers, condition in constraints:
        if name not in tables:
            continue
        table, constrained = tables[name], columns[constraint]
        if kind == "R" and refers in table_of:
            table.foreign_keys.append((constrained, table_of[refers], columns[refers]))
        elif kind in ("P", "U"):
            table.unique |= set(constrained)
        elif kind == "C":
            _add_test_values_from_check_clause(table, constrained, condition or "")
    return tables


def _add_test_values_from_check_clause(table: TableDefinition, column_names: Sequence[str], condition: str) -> None:
    """Add the literals in a CHECK condition to the values that are tried when test rows are generated.

    For each number n, also add n - 1 and n + 1.
    """
    numbers = [
        float(literal) if "." in literal else int(literal) for literal in NUMBER.findall(TEXT.sub("", condition))
    ]
    texts = [literal.replace("''", "'") for literal in TEXT.findall(condition)]
    for column in (candidate for candidate in table.columns if candidate.name in column_names):
        near = [number + by for number in numbers for by in (-1, 0, 1)]
        table.values_to_try[column.name] += near if column.kind in ("NUMBER", "FLOAT") else texts


def _sort_parent_tables_first(tables: Mapping[str, TableDefinition]) -> Iterable[TableDefinition]:
    """Yield each table after the tables that its foreign keys reference.

    If the foreign keys form a cycle, an arbitrary table is yielded next.
    """
    remaining = dict(tables)
    while remaining:
        ready = (
            name
            for name, table in remaining.items()
            if not any(r != name and r in remaining for _, r, _ in table.foreign_keys)
        )
        yield remaining.pop(next(ready, next(iter(remaining))))


def _select_rows(cursor: oracledb.Cursor, table: str, columns: Sequence[str], limit: int) -> list[tuple[Any, ...]]:
    return list(
        cursor.execute(
            f"SELECT {_join_quoted_names(columns) or 1} FROM {_join_quoted_names([table])} FETCH FIRST "
            f"{limit} ROWS ONLY"
        )
    )


def _join_quoted_names(names: Iterable[str]) -> str:
    return ", ".join(f'"{name}"' for name in names)
