"""Step P of plan 3.2.1 with the site's own SQL script.

The script runs in the main database, and reads the emergency server's tables as `table@link`. No database link is
created, so no link can lead out of the replica. Each such table is copied into a staging table instead.
"""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterator, Sequence
from contextlib import contextmanager

import oracledb

from lab.services.dbclient.script import COMMENT_OR_STRING, NAME, normalize_name
from lab.services.emergency.business import MergeResult, UnresolvedMergeConflict
from lab.services.emergency.own import HospitalEmergencySql

MERGE_SCRIPT = "emergency/merge.sql"
STAGING = "LAB_STAGING_"
LINKED_TABLE = re.compile(rf"{COMMENT_OR_STRING}|(?:{NAME}\.)?(?P<table>{NAME})\s*@\s*{NAME}(?:\.{NAME})*|{NAME}")
# A staging table cannot stand in for these: a write, a sequence, and a link in dynamic SQL.
UNSUPPORTED_LINK = re.compile(
    rf"(?i)\b(?:INTO|UPDATE|DELETE(?:\s+FROM)?)\s+(?:{NAME}\.)?{NAME}\s*@"
    r"|\.(?:NEXT|CURR)VAL\s*@|IMMEDIATE\s*(?:q'[^;]*|'[^']*)@"
)
# The script does not know the lab's own table, in which the SQL operations have their keys.
MERGE_LEDGER = "INSERT INTO {0} SELECT * FROM {1} e WHERE e.op_key NOT IN (SELECT op_key FROM {0})"


def replace_links_with_staging_tables(statements: Sequence[str]) -> tuple[list[str], dict[str, str]]:
    """Return the statements without `table@link`, and the name of the staging table for each such table."""
    staging: dict[str, str] = {}

    def replace(match: re.Match[str]) -> str:
        return staging.setdefault(_quote(match["table"]), f"{STAGING}{len(staging)}") if match["table"] else match[0]

    return [LINKED_TABLE.sub(replace, statement) for statement in statements], staging


def run_merge_script(
    emergency_db: oracledb.Connection, main_db: oracledb.Connection, hospital_sql: HospitalEmergencySql, batch_name: str
) -> MergeResult:
    """Run the site's script in the main database, and commit. `new` counts the rows added to the tables that it names.

    If a database refuses a statement, what is not committed is rolled back, and the error is returned as a conflict.
    Raises oracledb.Error if a database fails.
    """
    script = [*hospital_sql.merge, MERGE_LEDGER.format(hospital_sql.ledger, f"{hospital_sql.ledger}@emergency")]
    statements, staging = replace_links_with_staging_tables(script)
    place, conflicts = "", list[UnresolvedMergeConflict]()
    with main_db.cursor() as cursor, _drop_staging_tables_before_and_after(main_db):
        rows_before = _count_rows_of_named_tables(cursor, script)
        try:
            for table, target in staging.items():
                place = f"{table} (both databases must have it)"
                _copy_table(emergency_db, main_db, table, target)
            for number, statement in enumerate(statements, 1):
                place = f"statement {number}"
                cursor.execute(statement)
            main_db.commit()
        except oracledb.DatabaseError as error:
            if not (main_db.is_healthy() and emergency_db.is_healthy()):
                raise
            main_db.rollback()
            conflicts.append(UnresolvedMergeConflict(MERGE_SCRIPT, f"{place}: {str(error).splitlines()[0]}"))
        added = (_count_rows_of_named_tables(cursor, script) - rows_before).total()
    return MergeResult(batch_name, new=added, conflicts=tuple(conflicts))


def _count_rows_of_named_tables(cursor: oracledb.Cursor, script: Sequence[str]) -> Counter[str]:
    tables = {f'"{name}"' for (name,) in cursor.execute("SELECT table_name FROM user_tables").fetchall()}
    named = tables.intersection(map(_quote, re.findall(NAME, " ".join(script))))
    return Counter({table: cursor.execute(f"SELECT COUNT(*) FROM {table}").fetchone()[0] for table in named})


def _quote(name: str) -> str:
    return f'"{normalize_name(name)}"'


@contextmanager
def _drop_staging_tables_before_and_after(main_db: oracledb.Connection) -> Iterator[None]:
    """Drop the staging tables of a merge that was killed, and those of the block if it raises no error."""

    def drop() -> None:
        with main_db.cursor() as cursor:
            for (name,) in cursor.execute("SELECT table_name FROM user_tables").fetchall():
                if re.fullmatch(rf"{STAGING}\d+", name):
                    cursor.execute(f"DROP TABLE {name} PURGE")

    drop()
    yield
    drop()


def _copy_table(emergency_db: oracledb.Connection, main_db: oracledb.Connection, table: str, staging: str) -> None:
    with emergency_db.cursor() as source, main_db.cursor() as target:
        target.execute(f"CREATE TABLE {staging} AS SELECT * FROM {table} WHERE 1 = 0")
        source.execute(f"SELECT * FROM {table}", fetch_lobs=False, fetch_decimals=True)
        columns = source.description or []
        names = ", ".join(f'"{column.name}"' for column in columns)
        binds = ", ".join(f":{number}" for number in range(1, len(columns) + 1))
        while rows := source.fetchmany(500):
            target.setinputsizes(*(column.type for column in columns))  # else a timestamp would lose its fraction
            target.executemany(f"INSERT INTO {staging} ({names}) VALUES ({binds})", rows)
    main_db.commit()
