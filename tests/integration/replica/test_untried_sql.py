"""Which SQL of a change must be accepted, because the replica passed it over or had no rows for it."""

from contextlib import nullcontext
from unittest.mock import Mock, patch

import pytest

from lab.services.dbclient.script import split_statements
from lab.verify.change import migrations
from lab.verify.change.planned import PlannedProductionChange, read_planned_change_file
from lab.verify.change.sql import read_change_script
from lab.verify.checks.empty_tables import find_untried_alters, read_tables
from lab.verify.replica.deployment import apply_change, roll_back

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
    "ALTER TABLE {0} ADD n VARCHAR2(4); UPDATE {0} SET n = code",
    "ALTER TABLE {0} ADD n NUMBER; UPDATE staff.{0} t SET t.n = fee; CREATE UNIQUE INDEX {0}_ix ON {0} (n)",
    "ALTER TABLE {0} ADD n NUMBER CHECK (n > 0); BEGIN EXECUTE IMMEDIATE 'update {0} set n = fee'; END;",
    "ALTER TABLE {0} ADD n NUMBER REFERENCES {0};"
    " MERGE INTO {0} t USING wards w ON (t.id = w.id) WHEN MATCHED THEN UPDATE SET n = w.id",
    "ALTER TABLE {0} ADD n NUMBER; ALTER TABLE {0} MODIFY n NOT NULL",
    "ALTER TABLE {0} ADD n NUMBER; ALTER TABLE {0} MODIFY (n NUMBER(6,2) DEFAULT 0 NOT NULL)",
    "ALTER TABLE {0} ADD n NUMBER DEFAULT 0 CHECK (n > 0)",
    "ALTER TABLE {0} ADD n NUMBER CHECK (NVL(n, 0) > 0)",
    "ALTER TABLE {0} ADD n NUMBER; CREATE UNIQUE INDEX {0}_ix ON {0} (NVL(n, 0))",
    "ALTER TABLE {0} ADD n NUMBER; CREATE PROCEDURE {0}_p AS BEGIN UPDATE {0} SET n = fee; END;\n/\n"
    "BEGIN NULL; staff.{0}_p; END;\n/\nDROP PROCEDURE {0}_p",
    "ALTER TABLE {0} ADD n NUMBER; CREATE PROCEDURE {0}_p AS BEGIN UPDATE {0} SET n = fee; END;\n/\n"
    "CREATE PROCEDURE {0}_q AS BEGIN {0}_p; END;\n/\nCALL {0}_q()",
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
    "ALTER TABLE {0} ADD n NUMBER; CREATE INDEX {0}_ix ON {0} (n); UPDATE {0} SET fee = 1; COMMENT ON TABLE {0} IS 'n'",
    "ALTER TABLE {0} ADD n NUMBER; ALTER TABLE {0} MODIFY n DEFAULT 1; ALTER TABLE {0} ADD UNIQUE (n)",
    "ALTER TABLE {0} ADD n NUMBER DEFAULT 1; ALTER TABLE {0} MODIFY n NOT NULL",
    "ALTER TABLE {0} ADD n VARCHAR2(4) DEFAULT 'new' CHECK (n IN ('new', 'old') AND n NOT IN ('a', 'b'))",
    "ALTER TABLE {0} ADD n NUMBER(1) DEFAULT 0 NOT NULL CHECK (n IN (0, 1) AND n BETWEEN 0 AND 9)",
    "ALTER TABLE {0} ADD n VARCHAR2(40) CHECK (n LIKE '%@%' AND LENGTH(n) > 3)",
    "ALTER TABLE {0} ADD (a DATE, b CHAR(1)); ALTER TABLE {0} ADD CHECK (b <> 'Y' OR a IS NOT NULL)",
    "ALTER TABLE {0} ADD n NUMBER /* UPDATE {0} SET n = 1 */;"
    " CREATE PROCEDURE {0}_p AS BEGIN UPDATE {0} SET n = 1; END;",
    "ALTER TABLE {0} ADD n NUMBER; CREATE PROCEDURE {0}_p AS BEGIN UPDATE {0} SET n = 1; END;\n/\n"
    "CREATE PROCEDURE {0}_q AS BEGIN {0}_p; END;\n/\nGRANT EXECUTE ON {0}_p TO PUBLIC; DROP PROCEDURE {0}_q",
]

HISTORY = """CREATE TABLE databasechangelog (orderexecuted NUMBER, exectype VARCHAR2(9), filename VARCHAR2(99),
  author VARCHAR2(9), id VARCHAR2(9), deployment_id NUMBER);
CREATE TABLE "flyway_schema_history" ("installed_rank" NUMBER, "version" VARCHAR2(9), "type" VARCHAR2(9),
  "script" VARCHAR2(99));"""
CHANGESET = "INSERT INTO databasechangelog VALUES (1, 'EXECUTED', '{}', 'dba', '{}', 1)"
MIGRATION = """INSERT INTO "flyway_schema_history" VALUES ({}, '{}', 'SQL', '{}')"""
OLD, NEW = "GRANT SELECT ON wards TO lis", "GRANT UPDATE ON wards TO lis"
REVOKES = ["REVOKE SELECT ON wards FROM lis", "REVOKE UPDATE ON wards FROM lis"]
XML = '<changeSet id="{}" author="dba">{}</changeSet>'
# The files, and the entries that the tool adds to its history table.
FOLDERS = [
    (
        {"V1__a.sql": OLD, "R__b.sql": OLD, "U2__c.sql": OLD, "V2__c.sql": NEW},
        [MIGRATION.format(2, 2, "V2__c.sql"), MIGRATION.format(3, "", "R__b.sql")],
    ),
    ({"log.sql": f"--changeset dba:12\n{OLD};\n--changeset dba:1\n{NEW};"}, [CHANGESET.format("log.sql", 1)]),
    (
        {
            "log.yml": f"databaseChangeLog:\n- changeSet: {{id: 1, author: dba, changes: [sql: {OLD}]}}\n"
            f"- changeSet:\n    id: '2'\n    author: dba\n    changes: [sql: {NEW}]"
        },
        [CHANGESET.format("log.yml", 2)],
    ),
    (
        {
            "log.xml": "<databaseChangeLog>" + XML.format(1, '<sqlFile path="new.sql"/>'),
            "old.xml": "<databaseChangeLog>" + XML.format(1, f"<sql>{OLD}</sql>"),
            "new.sql": NEW,
        },
        [CHANGESET.format("log.xml", 1)],
    ),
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
        texts = [*(script.format(table) for table, script in scripts.items()), "ALTER TABLE wards MODIFY id NOT NULL"]
        for text in texts:
            for sql in split_statements(text):
                connection.cursor().execute(sql)
        findings = list(find_untried_alters(connection, {table: before[table] for table in scripts}, texts))
    assert [scripts[finding.name] for finding in findings] == COULD_BE_REFUSED
    assert "(COLUMN N); get some with `rows:`" in findings[0].message


def tool_that_runs(database, statements):
    def run(*_arguments):
        with database.connect() as connection:
            for sql in statements:
                connection.cursor().execute(sql)

    return patch.multiple(migrations, _run_tool=run, temporary_tool_container=lambda *_: nullcontext())


@pytest.mark.thorough
def test_a_changelog_that_fills_a_new_column_needs_rows(make_site):
    with load(make_site, EMPTY.format("t")).connect() as connection:
        before = {"T": read_tables(connection)["T"]}
        connection.cursor().execute("ALTER TABLE t ADD n NUMBER")
        add = XML.format(2, '<addColumn tableName="t"><column name="n"/></addColumn>')
        old, fill = (XML.format(1, f'<update tableName="t"><column name="{name}"/></update>') for name in ("fee", "n"))
        assert not list(find_untried_alters(connection, before, [old + add]))
        assert list(find_untried_alters(connection, before, [add + fill]))


@pytest.mark.thorough
@pytest.mark.parametrize(("files", "entries"), FOLDERS)
def test_a_rollback_may_revoke_only_what_a_new_migration_granted(make_site, tmp_path, files, entries):
    database = load(make_site, HISTORY + MIGRATION.format(1, 1, "V1__a.sql") + ";")
    replica = Mock(database=database, site=database.site, secrets={"oracle_password": database.administrator})
    (folder := tmp_path / "db").mkdir()
    for name, text in {**files, "back.sql": ";".join([*REVOKES, ""])}.items():
        (folder / name).write_text(text)
    migration = migrations.Migration(tmp_path, folder, next((name for name in files if "log" in name), ""))
    with tool_that_runs(database, [NEW, *entries, "COMMIT"]):
        migrations.apply_migration(replica, migration)
    back = read_change_script(folder / "back.sql", database.site)
    for script in (back, None) if migration.changelog else (back,):
        with tool_that_runs(database, REVOKES):
            findings = roll_back(replica, PlannedProductionChange("", migration=migration, back_sql=script), {})
        assert [finding.name for finding in findings if finding.name] == ["REVOKE SELECT ON WARDS FROM LIS"]


@pytest.mark.thorough
def test_a_tools_revoke_from_a_missing_account_counts_only_if_it_ran(make_site, tmp_path):
    database = load(make_site, HISTORY)
    replica = Mock(database=database, site=database.site, secrets={"oracle_password": database.administrator})
    old = ["GRANT SELECT, DELETE ON wards TO lis", "REVOKE DELETE ON wards FROM lis"]
    new = ["REVOKE SELECT ON wards FROM lis", CHANGESET.format("log.sql", "raw"), "COMMIT"]
    (folder := tmp_path / "db").mkdir()
    (folder / "log.sql").write_text(";\n".join(old + new))

    with tool_that_runs(database, new):
        findings = migrations.apply_migration(replica, migrations.Migration(tmp_path, folder, "log.sql"))
    assert [finding.name for finding in findings] == ["REVOKE SELECT ON WARDS FROM LIS", ""]
