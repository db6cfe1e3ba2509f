"""The tables that record the day's business: those with an OP_KEY, parents before children."""

from __future__ import annotations

from graphlib import TopologicalSorter

import oracledb

from lab.core.plugins import load_plugin
from lab.services.emergency.business import EmergencyPlugin

TABLES_WITH_OP_KEY = "SELECT table_name FROM user_tab_columns WHERE column_name = 'OP_KEY'"
PARENTS = """
SELECT c.table_name, p.table_name FROM user_constraints c
JOIN user_constraints p ON p.constraint_name = c.r_constraint_name
WHERE c.constraint_type = 'R'"""


def list_transaction_tables(connection: oracledb.Connection, package: str) -> list[str]:
    """Return the names of the tables that store the hospital's transactions, such as payments.

    These tables have an OP_KEY column. In the list, a table comes after the tables that its foreign keys
    reference. `package` has the site's plug-ins. Raise oracledb.Error if a query fails.
    """
    with connection.cursor() as cursor:
        cursor.execute(TABLES_WITH_OP_KEY)
        tables = {name for (name,) in cursor} - set(load_plugin(EmergencyPlugin, package).bookkeeping)
        cursor.execute(PARENTS)
        parents = [(child, parent) for child, parent in cursor if {child, parent} <= tables and child != parent]
    order: TopologicalSorter[str] = TopologicalSorter({name: set() for name in sorted(tables)})
    for child, parent in parents:
        order.add(child, parent)
    return list(order.static_order())


def read_column_names(connection: oracledb.Connection, table: str) -> list[str]:
    """Return a table's column names in order, in lower case."""
    with connection.cursor() as cursor:
        cursor.execute(
            "SELECT LOWER(column_name) FROM user_tab_columns WHERE table_name = :name ORDER BY column_id", name=table
        )
        return [name for (name,) in cursor]
