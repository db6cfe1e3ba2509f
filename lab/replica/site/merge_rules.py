"""What the statements and the data dictionary say about the rows that a site's `merge.sql` must bring back."""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass

import oracledb

from lab.replica.comparison import PossibleRowChanges
from lab.replica.site.operation import LEDGER
from lab.replica.site.reach import (
    TARGET,
    find_insert_only_columns,
    find_writable_tables_and_columns,
    read_allowed_row_changes,
    read_plsql_source,
    read_programs,
)
from lab.replica.site.references import SchemaReferences
from lab.replica.site.row_origins import Link
from lab.replica.site.site import Site
from lab.replica.snapshot import TABLES

CONSTRAINTS = "SELECT constraint_name, r_constraint_name FROM user_constraints WHERE constraint_type IN ('P', 'U', 'R')"
CONSTRAINT_COLUMNS = "SELECT constraint_name, table_name, column_name FROM user_cons_columns ORDER BY position"


@dataclass(frozen=True)
class MergeRules:
    """The facts about a site's SQL operations and tables. All table and column names are in lower case.

    Attributes:
        tables: For each operation, the tables that it can write, also through programs and triggers.
        direct_inserts: For each operation, the tables into which its own statements insert.
        writers: The operations that are meant to change a row.
        inserts: The tables into which rows can be inserted.
        bound: For each table, the columns that are always inserted from a bind variable.
        changes: The updates and deletes that the operations can make.
        unique_keys: For each table, the columns of each primary or unique key.
        has_application: Whether an application writes too, with statements that the lab does not know.
    """

    tables: Mapping[str, Collection[str]]
    direct_inserts: Mapping[str, Collection[str]]
    writers: Collection[str]
    inserts: Collection[str]
    bound: Mapping[str, Collection[str]]
    changes: PossibleRowChanges
    unique_keys: Mapping[str, Sequence[tuple[str, ...]]]
    foreign_keys: Sequence[Link]
    has_application: bool


def read_merge_rules(connection: oracledb.Connection, site: Site) -> MergeRules:
    """Read the rules in the main database. Raises oracledb.Error."""
    operations = site.sql_operations
    has_application = site.all_writers != operations
    with connection.cursor() as cursor:
        existing = {name.lower() for (name,) in cursor.execute(TABLES)} - {LEDGER}
        schema = SchemaReferences([*site.schema_statements, *read_programs(cursor)], is_complete=True)
        unique_keys, foreign_keys = _read_constraints(cursor)
    tables = {}
    direct = {}
    writers = set()
    for operation in operations:
        sql = "\n;".join(text for text, _binds in operation.statements)
        direct[operation.name] = set(re.findall(rf"\binto{TARGET}", sql.lower().replace('"', "")))
        reached = schema.follow(sql)
        written = existing.intersection(map(str.lower, reached.written))
        # Dynamic SQL can write anywhere, but its rows cannot be told from those of an application.
        tables[operation.name] = written if reached.is_complete or has_application else existing
        if operation.writes and (written or not reached.is_complete):
            writers.add(operation.name)
    writable = find_writable_tables_and_columns(connection, operations)
    inserts = set(map(str.lower, writable.inserts)) if writable else existing
    changes = read_allowed_row_changes(connection, operations)
    bound = find_insert_only_columns(operations, changes, read_plsql_source(connection))
    return MergeRules(tables, direct, writers, inserts, bound, changes, unique_keys, foreign_keys, has_application)


def _read_constraints(cursor: oracledb.Cursor) -> tuple[dict[str, list[tuple[str, ...]]], list[Link]]:
    tables = {}
    columns: dict[str, tuple[str, ...]] = defaultdict(tuple)
    for name, table, column in cursor.execute(CONSTRAINT_COLUMNS):
        tables[name] = table.lower()
        columns[name] += (column.lower(),)
    unique_keys = defaultdict(list)
    foreign_keys = []
    for name, parent in sorted(cursor.execute(CONSTRAINTS)):
        if not parent:
            unique_keys[tables[name]].append(columns[name])
        elif parent in tables:
            foreign_keys.append(Link(tables[name], columns[name], tables[parent], columns[parent]))
    return unique_keys, foreign_keys
