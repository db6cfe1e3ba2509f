"""What `lab verify --against` must not call GO, with both versions of a schema loaded into the stand-in."""

from dataclasses import replace
from unittest.mock import Mock, patch

import pytest

from lab.verify.against.untried import find_untried_schema_changes
from lab.verify.checks.schema_versions import check_new_version, read_loaded_schema
from lab.verify.findings import Finding
from lab.verify.replica.usage import jobs

from .test_exports import MakeSite, make_site

__all__ = ["make_site"]
pytestmark = pytest.mark.thorough
PARENT = "CREATE TABLE wards (id NUMBER PRIMARY KEY); INSERT INTO wards VALUES (1);\n"
TABLE = "CREATE TABLE {0} (id NUMBER PRIMARY KEY, code VARCHAR2(8), ward NUMBER REFERENCES wards);\n"
ROW = "INSERT INTO {0} (id, code) VALUES (1, 'a');\n"
NOT_NULL = "ALTER TABLE {0} MODIFY code NOT NULL;\n"
FILL = "ALTER TABLE {0} ADD n VARCHAR2(8); UPDATE {0} SET n = code;\n"
NARROW = TABLE.replace("(8)", "(4)")
# The old script of one table, and the new one.
UNTRIED = [
    (TABLE, TABLE + NOT_NULL),
    (TABLE, TABLE + FILL),
    (TABLE, NARROW),
    (TABLE, TABLE + NOT_NULL + ROW),
    (TABLE + ROW, TABLE + NOT_NULL),
    (TABLE + ROW, TABLE + FILL + ROW),
    (TABLE + ROW, NARROW + ROW.replace("'a'", "'b'")),
    (TABLE, TABLE + "RENAME {0} TO {0}_new; ALTER TABLE {0}_new ADD UNIQUE (code);"),
    *(
        (TABLE + history, TABLE + history + NOT_NULL)
        for history in (
            ROW + "TRUNCATE TABLE {0};",
            "UPDATE {0} SET code = 'a';",
            "CREATE TABLE {0}_old (id NUMBER); INSERT INTO {0} (id) SELECT id FROM {0}_old;",
        )
    ),
]
SOUND = [
    (TABLE, TABLE),
    (TABLE, ""),
    ("", TABLE + NOT_NULL),
    (TABLE, TABLE + "ALTER TABLE {0} ADD n NUMBER DEFAULT 0 NOT NULL; CREATE INDEX {0}_ix ON {0} (code);"),
    (TABLE, TABLE.replace("(8)", "(20)")),
    (TABLE, TABLE + ROW + NOT_NULL),
    (TABLE + ROW, TABLE + ROW + FILL),
    (TABLE + ROW, TABLE + NOT_NULL + ROW),
    (TABLE + ROW, NARROW + ROW),
    (TABLE + ROW, TABLE + ROW + "RENAME {0} TO {0}_new; ALTER TABLE {0}_new ADD UNIQUE (code);"),
    *(
        (TABLE + rows, TABLE + rows + NOT_NULL)
        for rows in (
            "INSERT INTO {0} (id, code) SELECT id, 'a' FROM wards;",
            "BEGIN FOR n IN 1..3 LOOP INSERT INTO {0} (id, code) VALUES (n, 'a'); END LOOP; END;\n/\n",
        )
    ),
]


def compare(make_site: MakeSite, old: str, *versions: str, settings: str = "") -> list[list[Finding]]:
    """Return the findings of each version against `old`."""
    schemas, findings = [], []
    for text in (old, *versions):
        database = make_site({"V1.sql": text}, settings)
        database.ensure_schema(recreate_outdated=True)
        schemas.append(read_loaded_schema(database))
        assert not check_new_version(schemas[0], schemas[-1])[0]
        findings.append(find_untried_schema_changes(schemas[0], schemas[-1], database))
    assert not findings[0]
    return findings[1:]


def list_names(findings: list[Finding]) -> list[str]:
    return [finding.name.partition(" @")[0] for finding in findings]


@pytest.mark.parametrize("settings", ["", "rows: 3"])
def test_a_stricter_table_needs_rows_from_the_scripts(make_site: MakeSite, settings: str) -> None:
    cases = {f"T{number:02}": case for number, case in enumerate(UNTRIED + SOUND)}
    old, new = (PARENT + "".join(case[side].format(name) for name, case in cases.items()) for side in (0, 1))
    (findings,) = compare(make_site, old, new, settings=settings)
    assert [cases[name] for name in list_names(findings)] == UNTRIED
    assert "(COLUMN CODE); insert some in schema/" in findings[0].message


def test_rows_of_a_data_pump_file_count(make_site: MakeSite) -> None:
    database = make_site({"V1.sql": PARENT + (TABLE + ROW).format("t") + TABLE.format("u")}, "rows: 0")
    database.ensure_schema(recreate_outdated=True)
    with patch("lab.verify.checks.schema_versions.is_data_pump_file_name", return_value=True):
        old = replace(read_loaded_schema(database), statements=())
    with database.connect() as connection:
        for table in "tu":
            connection.cursor().execute(NOT_NULL.format(table).strip(";\n"))
    new = replace(read_loaded_schema(database), statements=())
    assert list_names(find_untried_schema_changes(old, new, database)) == ["U"]


def test_new_statements_that_take_something_away_are_named(make_site: MakeSite) -> None:
    old = PARENT + "DROP PUBLIC SYNONYM wards; DROP ROLE moved; CREATE USER lis IDENTIFIED BY a;\n"
    new = old.replace("DROP ROLE moved;", "").replace("BY a", "BY b")
    new += """DROP  ROLE\nmoved; DROP PUBLIC SYNONYM wards; ALTER USER lis ACCOUNT LOCK;
        REVOKE SELECT ON wards FROM pacs;
        CREATE ROLE clerk; GRANT SELECT ON wards TO clerk; REVOKE SELECT ON wards FROM clerk; DROP ROLE clerk;
        CREATE VIEW v AS SELECT id FROM wards; CREATE OR REPLACE PUBLIC SYNONYM v FOR v;
        BEGIN sys.dbms_logrep_imp.instantiate_schema(inst_scn=>'4712'); END;\n/\n"""
    (findings,) = compare(make_site, old, new)
    expected = ["DROP PUBLIC SYNONYM WARDS", "ALTER USER LIS ACCOUNT LOCK", "REVOKE SELECT ON WARDS FROM PACS"]
    assert list_names(findings) == expected


def test_a_name_outlasts_a_new_build_but_fits_no_other_change(make_site: MakeSite) -> None:
    old = PARENT + TABLE.format("t")
    new = old + "ALTER TABLE t ADD CHECK (code <> 'a'); CREATE OR REPLACE DIRECTORY d AS '/a';"
    first, again, other = compare(
        make_site, old, new, TABLE.format("u").replace("REFERENCES wards", "") + new, new.replace("a'", "b'")
    )
    assert [finding.name for finding in first] == [finding.name for finding in again]
    assert list_names(first) == list_names(other) == ["CREATE OR REPLACE DIRECTORY D AS", "T"]
    assert not {finding.name for finding in first} & {finding.name for finding in other}


def test_the_database_answers_both_queries_for_jobs(make_site: MakeSite) -> None:
    database = make_site({"V1.sql": PARENT})
    database.ensure_schema(recreate_outdated=True)
    replica = Mock(site=database.site)
    with patch.multiple(jobs, find_primary_database=Mock(), connect_as_system=lambda *_: database.connect("system")):
        assert jobs.read_database_jobs(replica) == {}
        assert jobs.find_idle_database_jobs(replica, 0) == set()
