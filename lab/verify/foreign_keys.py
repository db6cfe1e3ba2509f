"""Foreign keys without an index: Oracle then locks the whole child table whenever a parent row is deleted or its key is
changed (Database Concepts, "Locks and Foreign Keys"), which no test with few rows and few users shows."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable

from lab.rehearsal.final_reads import connect
from lab.replica.provision import Lab

KEYS = """SELECT c.table_name || '.' || c.constraint_name, k.position, c.table_name, k.column_name
          FROM user_constraints c JOIN user_cons_columns k ON k.constraint_name = c.constraint_name
          WHERE c.constraint_type = 'R'"""
INDEXES = "SELECT index_name, column_position, table_name, column_name FROM user_ind_columns"
Row = tuple[str, int, str, str]  # whose column; its place there; table; column


def unindexed_keys(lab: Lab) -> set[str]:
    """As `CHARGES.CHARGES_INVOICE_FK`. Raises LabError, oracledb.Error."""
    with connect(lab) as connection, connection.cursor() as cursor:
        keys: list[Row] = cursor.execute(KEYS).fetchall()
        indexes: list[Row] = cursor.execute(INDEXES).fetchall()
    return without_index(keys, indexes)


def without_index(keys: Iterable[Row], indexes: Iterable[Row]) -> set[str]:
    """The keys whose columns no index begins with, in whatever order."""
    led = [(table, columns) for table, columns in _columns(indexes).values()]
    return {
        name
        for name, (table, columns) in _columns(keys).items()
        if not any(table == other and set(columns) == set(own[: len(columns)]) for other, own in led)
    }


def _columns(rows: Iterable[Row]) -> dict[str, tuple[str, list[str]]]:
    """Name -> its table and columns, in order."""
    columns: dict[str, dict[int, str]] = defaultdict(dict)
    tables = {}
    for name, place, table, column in rows:
        columns[name][place], tables[name] = column, table
    return {name: (tables[name], [own[place] for place in sorted(own)]) for name, own in columns.items()}
