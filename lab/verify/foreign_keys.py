"""Detection of foreign keys without an index.

Oracle then locks the whole child table whenever a parent row is deleted or its key is changed (Database Concepts,
"Locks and Foreign Keys"). A test with few rows and users does not show this.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable

from lab.core.text import _
from lab.rehearsal.final_reads import connect_as_schema_owner
from lab.replica.provision import Lab

KEYS = """SELECT c.table_name || '.' || c.constraint_name, k.position, c.table_name, k.column_name
          FROM user_constraints c JOIN user_cons_columns k ON k.constraint_name = c.constraint_name
          WHERE c.constraint_type = 'R'"""
INDEXES = "SELECT index_name, column_position, table_name, column_name FROM user_ind_columns"
Row = tuple[str, int, str, str]  # key or index name, position, table, column
UNINDEXED_KEY = _("the foreign key {} has no index: Oracle locks the whole table")


def query_unindexed_foreign_keys(lab: Lab) -> set[str]:
    """Return the foreign keys without an index, as `TABLE.CONSTRAINT`. Raises LabError, oracledb.Error."""
    with connect_as_schema_owner(lab) as connection, connection.cursor() as cursor:
        keys: list[Row] = cursor.execute(KEYS).fetchall()
        indexes: list[Row] = cursor.execute(INDEXES).fetchall()
    return find_keys_without_index(keys, indexes)


def find_keys_without_index(key_columns: Iterable[Row], index_columns: Iterable[Row]) -> set[str]:
    """Return the names of the foreign keys that have no supporting index.

    An index supports a key if its leading columns are the key's columns, in any order.
    """
    indexed = [(table, columns) for table, columns in _group_columns_by_key_or_index(index_columns).values()]
    return {
        name
        for name, (table, columns) in _group_columns_by_key_or_index(key_columns).items()
        if not any(
            table == other and set(columns) == set(index_columns[: len(columns)]) for other, index_columns in indexed
        )
    }


def _group_columns_by_key_or_index(rows: Iterable[Row]) -> dict[str, tuple[str, list[str]]]:
    """Map each key or index name to its table and ordered columns."""
    columns: dict[str, dict[int, str]] = defaultdict(dict)
    tables = {}
    for name, position, table, column in rows:
        columns[name][position], tables[name] = column, table
    return {
        name: (tables[name], [by_position[position] for position in sorted(by_position)])
        for name, by_position in columns.items()
    }
