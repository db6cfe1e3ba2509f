"""Which SQL of a change must be accepted, because the replica passed it over or had no rows for it."""

from __future__ import annotations

from contextlib import nullcontext
from unittest.mock import Mock, patch

import pytest

from lab.verify.change import migrations
from lab.verify.change.planned import read_planned_change_file
from lab.verify.checks.empty_tables import find_untried_alters, read_tables
from lab.verify.deployment import apply_change, roll_back

from .test_change_sql import load
from .test_exports import make_site

__all__ = ["make_site"]
WORK = "UPDATE wards SET id = id;"
# The change, its rollback, and the names that must be accepted.
SCRIPTS = [
    ("UPDATE wards SET id = 2 WHERE id = 9; SELECT 1 FROM dual; COMMIT;", "COMMIT;", ["change.sql"]),
    ("ALTER SESSION SET ddl_lock_timeout = 5; DELETE wards WHERE id = 9;", "COMMIT;", ["change.sql"]),
    ("GRANT SELECT ON wards TO lis;", "REVOKE SELECT ON wards FROM lis;", ["change.sql"]),
    ("BEGIN NULL; END;\n/", "SELECT 1 FROM dual;", []),
    (f"SET ECHO ON\n{WORK} GRANT ALL ON his.wards TO lis, pacs;", 'REVOKE UPDATE ON "WARDS" FROM pacs;', []),
    (f"{WORK} GRANT SELECT ON wards TO lis;", "REVOKE ALL ON wards FROM lis;", ["REVOKE ALL ON WARDS FROM LIS"]),
    (
        f"{WORK} REVOKE DELETE ON wards FROM lis;",
        "GRANT DELETE ON wards TO lis;",
        ["REVOKE DELETE ON WARDS FROM LIS"],
    ),
    (
        "CREATE OR REPLACE VIEW v AS SELECT id FROM wards; CREATE OR REPLACE PUBLIC SYNONYM v FOR his.v;",
        "REVOKE ALL ON v FROM lis; DROP PUBLIC SYNONYM v; DROP VIEW v;",
        [],
    ),
    (
        "CREATE VIEW v AS SELECT id FROM wards; CREATE OR REPLACE PUBLIC SYNONYM wards FOR v;",
        "DROP VIEW v; DROP PUBLIC SYNONYM wards;",
        ["CREATE OR REPLACE PUBLIC SYNONYM WARDS FOR V", "DROP PUBLIC SYNONYM WARDS"],
    ),
]
EMPTY = """CREATE TABLE {0} (id NUMBER(9) PRIMARY KEY, code VARCHAR2(8 CHAR) NOT NULL,
  op_key VARCHAR2(40), fee NUMBER(6,2), CONSTRAINT {0}_c CHECK (code <> 'x'), CONSTRAINT {0}_off CHECK (fee > 0));
  ALTER TABLE {0} DISABLE CONSTRAINT {0}_off;"""
COULD_BE_REFUSED = [
    "ALTER TABLE {0} ADD n NUMBER NOT NULL",
    "ALTER TABLE {0} MODIFY fee DEFAULT 0 NOT NULL",
    "ALTER TABLE {0} MODIFY op_key VARCHAR2(20)",
    "ALTER TABLE {0} MODIFY code VARCHAR2(8 BYTE)",
    "ALTER TABLE {0} MODIFY fee NUMBER(6,3)",
    "ALTER TABLE {0} MODIFY op_key NUMBER",
    "ALTER TABLE {0} ENABLE CONSTRAINT {0}_off",
    "ALTER TABLE {0} DROP CONSTRAINT {0}_c; ALTER TABLE {0} ADD CONSTRAINT {0}_c CHECK (code <> 'y')",
    "ALTER TABLE {0} ADD FOREIGN KEY (fee) REFERENCES {0}",
    "ALTER TABLE {0} ADD n NUMBER DEFAULT 1 UNIQUE",
    "ALTER TABLE {0} ADD n NUMBER CHECK (n IS NOT NULL)",
    "CREATE UNIQUE INDEX {0}_ix ON {0} (UPPER(code))",
    "ALTER TABLE {0} RENAME TO {0}_new; ALTER TABLE {0}_new ADD UNIQUE (code)",
]
SOUND = [
    "ALTER TABLE {0} ADD (a NUMBER UNIQUE, b NUMBER REFERENCES {0}, c NUMBER CHECK (c > 0))",
    "ALTER TABLE {0} ADD flag CHAR(1) DEFAULT 'N' NOT NULL CHECK (flag IN ('Y', 'N'))",
    "ALTER TABLE {0} MODIFY (code VARCHAR2(20 CHAR) NULL, op_key VARCHAR2(40 CHAR), fee NUMBER(9,3))",
    "CREATE INDEX {0}_ix ON {0} (code); CREATE UNIQUE INDEX {0}_ux ON {0} (code, id)",
    "ALTER TABLE {0} ADD CONSTRAINT {0}_n CHECK (fee < 9) ENABLE NOVALIDATE",
    "ALTER TABLE {0} RENAME COLUMN code TO sign; ALTER TABLE {0} RENAME CONSTRAINT {0}_c TO {0}_d",
    "ALTER TABLE {0} DROP COLUMN op_key; ALTER TABLE {0} DROP PRIMARY KEY",
    "DROP TABLE {0}; CREATE TABLE {0}_new (n NUMBER); ALTER TABLE {0}_new MODIFY n NOT NULL",
]


def list_names(database, sql, back):
    folder = database.site.folder / "changes"
    folder.mkdir(exist_ok=True)
    files = {"change.sql": sql, "back.sql": back, "change.yml": "{sql: change.sql, back: {sql: back.sql}}"}
    for name, text in files.items():
        (folder / name).write_text(text)
    change = read_planned_change_file(folder / "change.yml", database.site)
    replica = Mock(database=database, site=database.site)
    return [item.name for item in apply_change(replica, change) + roll_back(replica, change, {}) if item.name]


@pytest.mark.thorough
def test_what_did_not_run_needs_acceptance_unless_it_is_the_changes_own(make_site):
    database = load(make_site, "", "exported: HIS")
    assert [list_names(database, sql, back) for sql, back, _names in SCRIPTS] == [names for *_sql, names in SCRIPTS]


@pytest.mark.thorough
def test_only_an_alter_that_rows_could_refuse_needs_rows(make_site):
    scripts = {f"T{number:02}": sql for number, sql in enumerate(COULD_BE_REFUSED + SOUND)}
    database = load(make_site, "\n".join(map(EMPTY.format, scripts)))
    with database.connect() as connection:
        before = read_tables(connection)
        for table, script in {**scripts, "WARDS": "ALTER TABLE {0} MODIFY id NOT NULL"}.items():
            for sql in script.format(table).split(";"):
                connection.cursor().execute(sql)
        findings = list(find_untried_alters({table: before[table] for table in scripts}, read_tables(connection)))
    assert [scripts[finding.name] for finding in findings] == COULD_BE_REFUSED
    assert "(COLUMN N); get some with `rows:`" in findings[0].message


@pytest.mark.thorough
def test_a_tools_revoke_from_a_missing_account_counts_only_if_it_ran(make_site, tmp_path):
    database = load(make_site, "CREATE TABLE databasechangelog (orderexecuted NUMBER, exectype VARCHAR2(9));")
    replica = Mock(database=database, site=database.site, secrets={"oracle_password": database.administrator})
    old = ["GRANT SELECT, DELETE ON wards TO lis", "REVOKE DELETE ON wards FROM lis"]
    new = ["REVOKE SELECT ON wards FROM lis", "INSERT INTO databasechangelog VALUES (1, 'EXECUTED')", "COMMIT"]
    (folder := tmp_path / "db").mkdir()
    (folder / "log.sql").write_text(";\n".join(old + new))

    def run_new_changesets(*_arguments):
        with database.connect() as connection:
            for sql in new:
                connection.cursor().execute(sql)

    with patch.multiple(migrations, _run_tool=run_new_changesets, temporary_tool_container=lambda *_: nullcontext()):
        findings = migrations.apply_migration(replica, migrations.Migration(tmp_path, folder, "log.sql"))
    assert [finding.name for finding in findings] == ["REVOKE SELECT ON WARDS FROM LIS", ""]
