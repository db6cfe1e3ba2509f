"""Which changes take an index away from a small table, and which sequences are short, on the stand-in."""

from unittest.mock import Mock

import pytest

from lab.schema.scripts.export_runner import run_statements_strictly
from lab.verify.change.sql import read_change_script
from lab.verify.checks import indexes
from lab.verify.checks.empty_tables import read_tables
from lab.verify.checks.indexes import find_untried_index_losses, without_invisible_indexes
from lab.verify.checks.sequences import read_short_sequences, select_inherited, widen_sequences

from .test_exports import MakeSite, make_site
from .test_untried_versions import compare, list_names

__all__ = ["make_site"]
TABLE = """CREATE TABLE {0} (id NUMBER CONSTRAINT {0}_pk PRIMARY KEY,
  a NUMBER, b NUMBER, c VARCHAR2(8), d NUMBER UNIQUE);
INSERT INTO {0} VALUES (1, 1, 1, 'a', 1);
CREATE INDEX {0}_ab ON {0} (a, b); CREATE INDEX {0}_a ON {0} (a); CREATE INDEX {0}_c ON {0} (UPPER(c));
CREATE INDEX {0}_hidden ON {0} (b) INVISIBLE;
"""
REPLACE = "DROP INDEX {0}_ab; CREATE INDEX {0}_new ON {0} "
# Each change, and the columns that lose their index.
CHANGES = {
    "DROP INDEX {0}_ab;": "A, B",
    "DROP INDEX {0}_c; CREATE INDEX {0}_c ON {0} (c);": "UPPER(C)",
    "ALTER TABLE {0} DROP CONSTRAINT {0}_pk;": "ID",
    "ALTER TABLE {0} DISABLE CONSTRAINT {0}_pk;": "ID",
    "ALTER TABLE {0} DROP UNIQUE (d);": "D",
    REPLACE + "(b, a);": "A, B",
    REPLACE + "(a, c);": "A, B",
    REPLACE + "(a, b) INVISIBLE;": "A, B",
    "RENAME {0} TO {0}_new; DROP INDEX {0}_ab;": "A, B",
    "": "",
    "CREATE INDEX {0}_new ON {0} (c);": "",
    "DROP INDEX {0}_a;": "",
    "DROP INDEX {0}_hidden;": "",
    "ALTER INDEX {0}_ab REBUILD;": "",
    "ALTER INDEX {0}_ab RENAME TO {0}_new;": "",
    REPLACE + "(a, b);": "",
    REPLACE + "(a, b, c);": "",
    "ALTER TABLE {0} DROP UNIQUE (d); CREATE INDEX {0}_new ON {0} (d);": "",
    "ALTER TABLE {0} RENAME COLUMN a TO e; ALTER TABLE {0} RENAME COLUMN c TO f;": "",
    "RENAME {0} TO {0}_new;": "",
    "ALTER TABLE {0} DROP COLUMN b;": "",
    "DROP TABLE {0};": "",
}
SCHEMA = "".join(TABLE.format(f"t{number:02}") for number in range(len(CHANGES)))
SCRIPT = "\n".join(change.format(f"t{number:02}") for number, change in enumerate(CHANGES))
LOST = [f"INDEX ON T{number:02} ({columns})" for number, columns in enumerate(CHANGES.values()) if columns]


def list_losses(make_site: MakeSite, schema: str, script: str) -> list[str]:
    database = make_site({"V1.sql": schema})
    database.ensure_schema(recreate_outdated=True)
    (path := database.site.folder / "change.sql").write_text(script)
    old, new = database.site.schema_statements, read_change_script(path, database.site).statements
    with database.connect() as connection:
        before = without_invisible_indexes(read_tables(connection), old)
        run_statements_strictly(connection, new)
        after = without_invisible_indexes(read_tables(connection), (*old, *new))
        return [finding.name for finding in find_untried_index_losses(connection, before, after)]


@pytest.mark.thorough
def test_a_change_must_leave_an_index_that_begins_with_the_same_columns(make_site: MakeSite) -> None:
    assert list_losses(make_site, SCHEMA, SCRIPT) == LOST


@pytest.mark.thorough
def test_a_commit_must_too(make_site: MakeSite) -> None:
    edited = SCHEMA.replace("CREATE INDEX t00_ab ON t00 (a, b);", "")
    appended, deleted = compare(make_site, SCHEMA, SCHEMA + SCRIPT, edited)
    assert (list_names(appended), list_names(deleted)) == (LOST, LOST[:1])
    assert appended[0].name == deleted[0].name


def test_only_a_table_with_enough_rows_may_lose_an_index(make_site: MakeSite, monkeypatch) -> None:
    monkeypatch.setattr(indexes, "ENOUGH_ROWS", 2)
    schema = TABLE.format("few") + TABLE.format("many") + "INSERT INTO many (id) VALUES (2);"
    script = "DROP INDEX few_a; ALTER TABLE few DROP COLUMN b; DROP INDEX many_c;"
    assert list_losses(make_site, schema, script) == ["INDEX ON FEW (A)", "INDEX ON FEW (A, B)"]


def test_only_a_sequence_that_was_as_short_before_is_widened(make_site: MakeSite) -> None:
    schema = """CREATE SEQUENCE up MAXVALUE 9999; CREATE SEQUENCE down INCREMENT BY -1 MINVALUE -9999;
        CREATE SEQUENCE narrowed MAXVALUE 9999; CREATE SEQUENCE spoiled; CREATE SEQUENCE ring MAXVALUE 99 CYCLE;"""
    database = make_site({"V1.sql": schema})
    database.ensure_schema(recreate_outdated=True)
    replica = Mock(site=database.site, database=database)
    before = read_short_sequences(replica)
    with database.connect() as connection:
        connection.cursor().execute("SELECT up.NEXTVAL FROM dual").fetchall()
        for name in ("narrowed", "spoiled"):
            connection.cursor().execute(f"ALTER SEQUENCE {name} MAXVALUE 999")
    widen_sequences(replica, select_inherited(before, read_short_sequences(replica)))
    assert sorted(read_short_sequences(replica)) == ["NARROWED", "SPOILED"]
