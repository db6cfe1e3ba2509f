"""A vendor's SQL is applied and rolled back as it is shipped: the steps of `lab verify` that need only a database."""

from unittest.mock import Mock

import pytest

from lab.core.errors import StepFailed
from lab.core.settings import LabSettings
from lab.provision.database import SiteDatabase
from lab.verify.change.grantees import temporary_grantees
from lab.verify.change.planned import PlannedProductionChange, read_planned_change_file
from lab.verify.checks.hidden_effects import read_names
from lab.verify.checks.schema_versions import (
    LoadedSchema,
    check_new_version,
    find_unmet_need,
    read_loaded_schema,
)
from lab.verify.replica.deployment import apply_change, roll_back, validate_change
from lab.verify.snapshots.leftovers import SchemaItem, diff_schemas, find_empty_tables, snapshot_database_schema

from .test_exports import MakeSite, count, make_site

__all__ = ["make_site"]
WARDS = "CREATE TABLE wards (id NUMBER(4), name VARCHAR2(20)); INSERT INTO wards VALUES (1, '住院');\n"
# The change, its rollback, rows of which there is one in between, and a part of the notes.
TAKEN = {
    "GBK that is valid UTF-8": (
        "UPDATE wards SET id = 2 WHERE name = '住院';",
        "UPDATE wards SET id = 1;",
        "wards WHERE id = 2",
        "",
    ),
    "a view for another system": (
        "CREATE VIEW v AS SELECT id FROM wards; GRANT SELECT ON v TO laboratory; CREATE PUBLIC SYNONYM v FOR v;",
        "DROP PUBLIC SYNONYM v; REVOKE SELECT ON v FROM laboratory; DROP VIEW v;",
        "v",
        "privileges of laboratory",
    ),
    "the exported owner": (
        "ALTER TABLE his.wards ADD fax CHAR(9);",
        "ALTER TABLE his.wards DROP COLUMN fax;",
        "wards WHERE fax IS NULL",
        "",
    ),
    "a called script": (
        "SPOOL release.log\n@@columns.sql\nSPOOL OFF",
        "ALTER TABLE wards DROP COLUMN phone;\n/",
        "wards WHERE phone IS NULL",
        "",
    ),
    "a key named as its table": (
        "CREATE TABLE shifts (code CHAR(1), CONSTRAINT shifts PRIMARY KEY (code));",
        "DROP TABLE shifts;",
        "user_constraints WHERE table_name = 'SHIFTS'",
        "_IX",
    ),
    "LONG VARCHAR": (
        "CREATE TABLE letters (id NUMBER(9), body LONG VARCHAR);",
        "DROP TABLE letters;",
        "user_tab_columns WHERE data_type = 'LONG'",
        "",
    ),
}
VARIANTS = {
    "a key named as its table, and dropped by that name": (
        "ALTER TABLE wards ADD CONSTRAINT wards UNIQUE (id);",
        "ALTER TABLE wards DROP CONSTRAINT wards;",
        "user_constraints WHERE table_name = 'WARDS'",
        "_IX",
    ),
    "such an index": (
        "CREATE INDEX wards ON wards (id) TABLESPACE his_index;",
        "DROP INDEX wards;",
        "user_indexes WHERE table_name = 'WARDS'",
        "_IX",
    ),
    "the exported owner before a new name": (
        "ALTER TABLE his.wards RENAME TO units; CREATE VIEW his.v AS SELECT id FROM his.units;",
        'DROP VIEW "HIS"."V"; ALTER TABLE his.units RENAME TO wards;',
        "v",
        "",
    ),
    "a role": ("CREATE ROLE r; GRANT SELECT ON wards TO r; GRANT r TO laboratory;", "DROP ROLE r;", "wards", "ROLE r"),
}
REFUSED = {
    "DELETE FROM missing": "ORA-00942.*change.sql:1",
    "GRANT SELECT ON missing TO laboratory": "ORA-00942",
    "GRANT SELEKT ON wards TO PUBLIC": "ORA-",
    "INSERT INTO later VALUES (1); CREATE TABLE later (n NUMBER)": "ORA-00942",
    "CREATE TABLE twice (n NUMBER);\nCREATE TABLE twice (n NUMBER)": "ORA-00955.*change.sql:2",
    "ALTER TABLE wards MODIFY (name CLOB)": "ORA-22858",
    "CREATE TABLE beds (n DATE CONSTRAINT c UNIQUE); ALTER TABLE wards ADD CONSTRAINT c CHECK (id > 0)": "ORA-02264",
    "CREATE TABLE typo (n NUMBER) TABELSPACE users": "ORA-",
    "ALTER TABLE lis.wards ADD n NUMBER": "ORA-",
    "ALTER PROFILE default LIMIT FAILED_LOGIN_ATTEMPTS 1": "ORA-01031",
}
TIDY = "CREATE OR REPLACE PROCEDURE tidy IS BEGIN UPDATE wards SET {} = NULL; END;\n/\n"
CALLER = "CREATE PROCEDURE nightly IS BEGIN tidy; END;\n/\n"
TRIGGER = "CREATE OR REPLACE TRIGGER told AFTER DELETE ON beds BEGIN {}; END;\n/\n"
SCANS = "CREATE TABLE scans (id NUMBER(9)); ALTER TABLE scans ADD (taken DATE, picture BFILE);"


def load(make_site: MakeSite, schema: str, settings: str = "") -> SiteDatabase:
    database = make_site({"a.sql": WARDS + schema}, f"character_set: ZHS16GBK\n{settings}", "gbk")
    database.ensure_schema(recreate_outdated=False)
    return database


def apply(database: SiteDatabase, sql: str, back: str = "COMMIT") -> tuple[PlannedProductionChange, str]:
    """Check and make a change, and return it with its notes. Raises StepFailed."""
    folder = database.site.folder / "changes"
    folder.mkdir(exist_ok=True)
    for name, text in {"change": sql, "back": back, "columns": "ALTER TABLE wards ADD phone CHAR(9);"}.items():
        (folder / f"{name}.sql").write_text(text, "gbk")
    (folder / "change.yml").write_text("{sql: change.sql, back: {sql: back.sql}}")
    change = read_planned_change_file(folder / "change.yml", database.site)
    validate_change(change, LabSettings(site=str(database.site.folder)))
    if refused := find_unmet_need(change, database):
        raise StepFailed(refused)
    return change, "\n".join(item.message for item in apply_change(Mock(database=database, site=database.site), change))


def test_one_change_with_the_usual_habits_is_made_and_rolled_back(make_site: MakeSite) -> None:
    database = load(make_site, "", "exported: HIS")
    names = read_names(database)
    scripts, rollbacks, rows, expected_notes = zip(*TAKEN.values(), strict=True)
    change, notes = apply(database, "\n".join(scripts), "\n".join(reversed(rollbacks)))
    assert {count(database, source) for source in rows} == {1}
    assert all(note in notes for note in expected_notes)
    roll_back(Mock(database=database, site=database.site), change, {})
    assert read_names(database) == names


@pytest.mark.thorough
def test_a_change_is_read_as_the_schema_is_but_may_not_fail(make_site: MakeSite) -> None:
    database = load(make_site, "", "exported: HIS")
    names = read_names(database)
    for case, (sql, back, rows, note) in VARIANTS.items():
        change, notes = apply(database, sql, back)
        assert count(database, rows) == 1, case
        assert note in notes, case
        assert bool(note) == bool(notes), case
        roll_back(Mock(database=database, site=database.site), change, {})
        assert read_names(database) == names, case
    for sql, error in REFUSED.items():
        with pytest.raises(StepFailed, match=error):
            pytest.fail(f"{sql}: {apply(database, sql)}")


@pytest.mark.thorough
def test_a_tool_can_grant_to_accounts_that_the_replica_lacks(make_site: MakeSite) -> None:
    database = load(make_site, "")
    lab = Mock(database=database, site=database.site, secrets={"oracle_password": database.administrator})
    grants = ['grant select, update on wards to lis, "PACS", his with grant option', "REVOKE DELETE ON wards FROM lis"]
    with database.connect() as connection, temporary_grantees(lab, connection.cursor(), ";".join(grants)) as created:
        for sql in grants:
            connection.cursor().execute(sql)
    assert created == ["LIS", "PACS"]
    assert count(database, "all_users WHERE username IN ('LIS', 'PACS', 'HIS')") == 1
    assert count(database, "user_tab_privs WHERE table_name = 'WARDS'") == 2


@pytest.mark.parametrize(
    ("sql", "back"),
    [
        (TIDY.format("name") + "EXEC tidy", TIDY.format("title")),
        pytest.param("ALTER TABLE wards ADD title DATE", "ALTER TABLE wards DROP (title)", marks=pytest.mark.thorough),
    ],
    ids=["new text", "new column"],
)
def test_a_rollback_may_restore_an_invalid_program(make_site: MakeSite, sql: str, back: str) -> None:
    database = load(make_site, TIDY.format("title") + CALLER)
    change, _notes = apply(database, sql, back)
    assert count(database, "user_objects WHERE status = 'INVALID'") == 0
    roll_back(Mock(database=database, site=database.site), change, {})
    assert count(database, "user_objects WHERE object_name = 'TIDY' AND status = 'INVALID'") == 1


@pytest.mark.thorough
def test_a_repair_must_compile(make_site: MakeSite) -> None:
    with pytest.raises(StepFailed, match="TIDY does not compile"):
        apply(load(make_site, TIDY.format("title")), TIDY.format("nmae"))


@pytest.mark.thorough
def test_a_repaired_trigger_is_left_out_again_by_its_rollback(make_site: MakeSite) -> None:
    database = load(make_site, "CREATE TABLE beds (n NUMBER);" + TRIGGER.format("payroll.tell"))
    with pytest.raises(StepFailed, match="needs TRIGGER TOLD"):
        apply(database, TRIGGER.format("NULL"), "DROP TRIGGER told")
    change, _notes = apply(database, TRIGGER.format("NULL"), TRIGGER.format("payroll.tell"))
    assert count(database, "user_triggers") == 1
    roll_back(Mock(database=database, site=database.site), change, {})
    assert count(database, "user_triggers") == 0


@pytest.mark.thorough
def test_against_refuses_a_new_ambiguous_slash_and_a_new_alter_of_an_incomplete_table(make_site: MakeSite) -> None:
    twice = "\nUPDATE wards SET id = id + 1;\n/\n"

    def load_version(migration: str) -> LoadedSchema:
        database = make_site({"V1.sql": WARDS + SCANS + twice, "V2.sql": migration}, "accept_missing: [SCANS]")
        database.ensure_schema(recreate_outdated=True)
        return read_loaded_schema(database)

    old = load_version("")
    for migration, refusal in {
        "ALTER TABLE wards ADD scans NUMBER;": "",
        "DELETE wards;\n/": "V2.sql:1: the `/`",
        twice: "V2.sql:2: the `/`",
        "ALTER TABLE scans ADD taken DATE;": "alters SCANS, which was loaded without ALTER TABLE SCANS",
    }.items():
        refused, _notes = check_new_version(old, load_version(migration))
        assert refusal in refused, migration
        assert bool(refusal) == bool(refused), migration


def test_an_alter_of_an_incomplete_table_is_refused(make_site: MakeSite) -> None:
    database = load(make_site, SCANS, "accept_missing: [SCANS]")
    for sql in (
        "ALTER TABLE scans RENAME COLUMN id TO taken",
        'alter table staff."SCANS" modify id NUMBER(12)',
        "BEGIN EXECUTE IMMEDIATE 'ALTER TABLE ' || 'scans ADD taken DATE'; END;",
    ):
        with pytest.raises(StepFailed, match=r"without ALTER TABLE SCANS \(schema/a.sql:2"):
            apply(database, sql)
    apply(database, "ALTER TABLE wards ADD scans NUMBER")


def test_the_snapshot_sees_one_changed_value_and_every_empty_table(make_site: MakeSite) -> None:
    tables = "CREATE TABLE allergies (id NUMBER(9)); CREATE TABLE refunds (id NUMBER(9), op_key VARCHAR2(40));"
    notes = "CREATE TABLE notes (text CLOB); INSERT INTO notes VALUES ('a');"
    database = load(make_site, tables + notes)
    with database.connect() as connection:
        before = snapshot_database_schema(connection, "")
        assert {"ALLERGIES", "REFUNDS", "WARDS", "NOTES"} & find_empty_tables(connection, before) == {
            "ALLERGIES",
            "REFUNDS",
        }
        apply(database, "UPDATE wards SET id = 2; UPDATE notes SET text = 'b';")
        assert set(diff_schemas(before, snapshot_database_schema(connection, ""))) == {
            SchemaItem("ROWS", "WARDS"),
            SchemaItem("ROWS", "NOTES"),
        }
