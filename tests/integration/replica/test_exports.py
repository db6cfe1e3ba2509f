"""Exports in a site's schema/ load unchanged, and what does not load is named."""

import json
from collections.abc import Callable, Iterator
from contextlib import nullcontext
from dataclasses import replace
from pathlib import Path
from unittest.mock import Mock, patch

import oracledb
import pytest

from lab.core.errors import BadInput, StepFailed
from lab.provision.database import SiteDatabase
from lab.results.checkers.data.operations import check_operations_wrote
from lab.results.verdict import Outcome
from lab.schema.scripts.export_runner import run_statements_strictly
from lab.schema.scripts.left_out import list_titles
from lab.schema.tables.queries import LEDGER
from lab.services.dbclient.script import split_statements
from lab.site.loader import read_site
from lab.site.operation import ClientOperation
from lab.site.scaffold import create_site_folder_from_example
from lab.verify.change.planned import PlannedProductionChange
from lab.verify.change.sql import read_change_script
from lab.verify.checks.schema_versions import (
    check_new_version,
    find_unmet_need,
    read_loaded_schema,
)
from lab.verify.replica.deployment import apply_change
from standin.tests.wire.server_thread import ServerThread

MakeSite = Callable[..., SiteDatabase]
FIELD_CASES = {
    "own-type.sql": "create or replace type CODE_LIST as table of VARCHAR2(12);\n/\n",
    "drop-before-create.sql": 'DROP TABLE "STAFF"."WARDS";\nCREATE TABLE "STAFF"."WARDS" ("WARD_NO" NUMBER(4));',
    "index-twice.sql": """CREATE TABLE "BEDS" ("BED_NO" NUMBER(5));
        CREATE UNIQUE INDEX "BEDS_PK" ON "BEDS" ("BED_NO");
        CREATE UNIQUE INDEX "BEDS_PK" ON "BEDS" ("BED_NO");
        ALTER TABLE "BEDS" ADD CONSTRAINT "BEDS_PK" PRIMARY KEY ("BED_NO") ENABLE;""",
    "grant.sql": "create table SPECIMENS (barcode VARCHAR2(20));\ngrant select on SPECIMENS to LIS_READER;",
    "question-marks.sql": "???prompt Objects of STAFF\r\nset define off\r\ncreate table SHIFTS (n NUMBER);\r\n",
    "in-gbk.sql": "create table ROOMS (title VARCHAR2(20));\r\ncomment on table ROOMS is '诊室';\r\n",
}
TABLE = "CREATE TABLE t (n NUMBER NOT NULL, m NUMBER, CONSTRAINT t_pk PRIMARY KEY (n)); INSERT INTO t VALUES (1, 1);\n"
KINDS = ("VIEW", "SEQUENCE", "INDEX", "SYNONYM", "TRIGGER", "TYPE", "PACKAGE", "FUNCTION", "MATERIALIZED VIEW")
SQLFILE = """-- CONNECT SYSTEM
ALTER SESSION SET EVENTS '10150 TRACE NAME CONTEXT FOREVER, LEVEL 1';
 CREATE USER "STAFF" IDENTIFIED BY VALUES 'S:tiger;T:0F' DEFAULT TABLESPACE "USERS";
GRANT UNLIMITED TABLESPACE TO "STAFF";
 ALTER USER "STAFF" DEFAULT ROLE ALL;
DECLARE SQLSTR VARCHAR2(200);
BEGIN SQLSTR := 'ALTER USER "STAFF" QUOTA UNLIMITED ON "USERS"'; EXECUTE IMMEDIATE SQLSTR; END;
/
BEGIN sys.dbms_logrep_imp.instantiate_schema(schema_name=>'STAFF', inst_scn=>'4711'); COMMIT; END;
/
 CREATE SEQUENCE "STAFF"."S" MINVALUE 1 MAXVALUE 9999999999999999999999999999
  CACHE 20 NOPARTITION NOORDER NOCYCLE NOKEEP NOSCALE GLOBAL ;
CREATE EDITIONABLE FUNCTION "STAFF"."BED_PRICE" RETURN NUMBER IS BEGIN RETURN 45; END;
/
ALTER FUNCTION "STAFF"."BED_PRICE" COMPILE PLSQL_OPTIMIZE_LEVEL= 2 REUSE SETTINGS TIMESTAMP '2025-03-01 08:00:00'
/
CREATE INDEX "STAFF"."I" ON "STAFF"."T" ("M") PCTFREE 10 TABLESPACE "USERS" PARALLEL 1 ;
  ALTER INDEX "STAFF"."I" NOPARALLEL;
BEGIN DELETE FROM "SYS"."IMPDP_STATS"; DBMS_STATS.IMPORT_TABLE_STATS('"STAFF"', '"T"'); END;
/
"""
INCOMPLETE = """CREATE TABLE scans (id NUMBER, picture BFILE); CREATE INDEX by_id ON scans (id);
INSERT INTO scans VALUES (1, NULL); COMMENT ON COLUMN scans.id IS 'x';
CREATE VIEW recent AS SELECT s.id FROM t, scans s; CREATE SYNONYM pictures FOR recent;
CREATE TABLE visits (scans NUMBER); CREATE VIEW totals AS SELECT SUM(scans) scans FROM visits;
CREATE TABLE orders (n NUMBER); CREATE VIEW open_orders AS SELECT n FROM orders;
CREATE TABLE bills (n NUMBER); ALTER TABLE bills ADD CONSTRAINT of_patient FOREIGN KEY (n) REFERENCES lis.patients;
ALTER TABLE t ADD scan BFILE;
CREATE TRIGGER audited BEFORE INSERT ON orders FOR EACH ROW BEGIN INSERT INTO scans (id) VALUES (:NEW.n); END;
/
CREATE PROCEDURE purge_all IS BEGIN DELETE FROM scans; END;
/
CREATE PROCEDURE bill IS BEGIN INSERT INTO bills VALUES (1); END;
/
"""
# An operation on INCOMPLETE, and words of its error.
NEEDS = {
    "INSERT INTO visits (scans) SELECT scans FROM totals; SELECT n FROM orders FOR UPDATE": "",
    'DELETE FROM "STAFF"."SCANS"': "needs TABLE SCANS.*BFILE",
    "SELECT 1 FROM visits v, pictures p": "needs SYNONYM PICTURES.*needs VIEW RECENT",
    "BEGIN purge_all; END;": "needs PROCEDURE PURGE_ALL.*needs TABLE SCANS",
    "SELECT scan FROM t": "ORA-00904.*ALTER TABLE T",
    "INSERT INTO open_orders VALUES (1)": "ORDERS, which lacks TRIGGER AUDITED.*accept_missing",
    "BEGIN bill; END;": "BILLS, which lacks CONSTRAINT OF_PATIENT",
}
# A script that follows TABLE, what then has exactly one row, and words of the note.
HABITS = {
    "drops": ("".join(f"DROP {kind} x;" for kind in KINDS) + "ALTER TABLE t DROP CONSTRAINT x;", "t", "10 in all"),
    "other objects": ("CREATE MATERIALIZED VIEW v AS SELECT n FROM t; CREATE SYNONYM s FOR v;", "s", ""),
    "index of a key": ('CREATE UNIQUE INDEX t_pk ON t ("N" ASC);', "t", "exists already"),
    "not null twice": ('ALTER TABLE t MODIFY ("N" NOT NULL ENABLE);', "t", "exists already"),
    "key twice": ("ALTER TABLE t ADD CONSTRAINT u UNIQUE (m);" * 2, "t", "exists already"),
    "index of a LOB": ('CREATE UNIQUE INDEX "STAFF"."SYS_IL01C02$$" ON t (\n PCTFREE 10;', "t", "of a LOB"),
    "tablespace": ('CREATE TABLE u TABLESPACE "HIS_DATA" AS SELECT n FROM t;', "u", ""),
    "accounts": ("CREATE USER lis IDENTIFIED BY tiger; GRANT DBA TO staff; GRANT clerk TO lis;", "t", "USER lis"),
    "link": ("CREATE DATABASE LINK lis CONNECT TO a IDENTIFIED BY tiger USING 'lis';", "t", "out of the replica"),
    "views by name": ("CREATE VIEW a AS SELECT n FROM b; CREATE VIEW b AS SELECT n FROM t;", "a", "run later"),
    "child first": (
        "CREATE TABLE a (n NUMBER REFERENCES b); INSERT INTO a VALUES (1);"
        "CREATE TABLE b (n NUMBER PRIMARY KEY); INSERT INTO b VALUES (1);",
        "a",
        "run later",
    ),
    "cascading child first": (
        "CREATE TABLE b (n NUMBER PRIMARY KEY, s CHAR(6)); CREATE TABLE a (n NUMBER REFERENCES b ON DELETE CASCADE);"
        "INSERT INTO a VALUES (1); DELETE FROM b; INSERT INTO b VALUES (1, 'select');"
        "BEGIN INSERT INTO a VALUES (NULL); END;",
        "a WHERE n = 1",
        "run later",
    ),
    "row movement": (
        "CREATE TABLE a (n DATE) NOCACHE\nDISABLE ROW MOVEMENT\n; CREATE TABLE b (n DATE) ENABLE ROW MOVEMENT;",
        "(SELECT COUNT(*) FROM a, b)",
        "",
    ),
    "Chinese dates": (
        "CREATE TABLE a (d DATE, s TIMESTAMP); INSERT INTO a VALUES (to_date('02-3月 -21','DD-MON-RR'),"
        "to_timestamp('02-11月-21 01.00.00.000000000 下午','DD-MON-RR HH.MI.SSXFF AM'));",
        "a WHERE d = DATE '2021-03-02' AND s = TIMESTAMP '2021-11-02 13:00:00'",
        "",
    ),
    "no quotes": ('ALTER TABLE t ADD "Bed" DATE; CREATE INDEX i ON t (Bed, M);', "t", "in quotes"),
    "name of a key": ("CREATE SEQUENCE t_pk;", "user_sequences", "suffix _IX"),
    "key named as its table": (
        "CREATE TABLE a (n NUMBER); ALTER TABLE a ADD CONSTRAINT a PRIMARY KEY (n); CREATE INDEX t ON t (m);"
        "CREATE TABLE b (n NUMBER CONSTRAINT b PRIMARY KEY REFERENCES a);",
        "user_constraints WHERE constraint_type = 'R'",
        "suffix _IX",
    ),
    "type with an OID": (f"CREATE TYPE bed\n OID '{'0F' * 16}' AS OBJECT (n NUMBER);\n/", "user_types", ""),
    "storage": (
        "CREATE TABLE stays (id NUMBER(9)) LOGGING NO INMEMORY; INSERT INTO stays VALUES (1);",
        "stays",
        "storage",
    ),
    "delete first": ("DELETE FROM a; TRUNCATE TABLE a; CREATE TABLE a AS SELECT n FROM t;", "a", "nothing to delete"),
    "delete of early rows": (
        "INSERT INTO a VALUES (1); DELETE a; INSERT INTO a VALUES (2); CREATE TABLE a (n NUMBER);",
        "a",
        "run later",
    ),
    "another account's synonym": ("CREATE SYNONYM payroll.t FOR staff.t;", "t", "not part of a schema"),
    "trigger first": (
        "CREATE TRIGGER g BEFORE INSERT ON t FOR EACH ROW BEGIN desk.n := :NEW.n; END;\n/\n"
        "CREATE PACKAGE desk AS n NUMBER; END;\n/",
        "user_objects WHERE object_name = 'G' AND status = 'VALID'",
        "",
    ),
    "replaced": (
        "CREATE VIEW v AS SELECT 5 k FROM b; CREATE OR REPLACE VIEW v AS SELECT 8 k FROM t; CREATE TABLE b (n DATE);"
        "CREATE TABLE old (f BFILE); INSERT INTO old VALUES (NULL); DROP TABLE old;",
        "v WHERE k = 8",
        "",
    ),
    "impdp sqlfile": (SQLFILE, "t WHERE bed_price = 45", "statistics"),
    "no terminators": (
        "--  DDL for Table A\n CREATE TABLE a AS SELECT n FROM t\n"
        "COMMENT ON TABLE a IS 'x\nALTER y'\n ALTER TABLE a ADD d DATE",
        "a WHERE d IS NULL",
        "",
    ),
    "no slash": (
        "CREATE FUNCTION f RETURN CHAR IS BEGIN RETURN '; DROP x'; END;\n-- it's\nCREATE VIEW v AS SELECT f FROM t;",
        "v WHERE f = '; DROP x'",
        "",
    ),
}


@pytest.fixture
def make_site(standin: ServerThread, tmp_path: Path) -> Iterator[MakeSite]:
    def make(scripts: dict[str, str], settings: str = "", encoding: str = "utf-8") -> SiteDatabase:
        if not (tmp_path / "site.yml").exists():
            create_site_folder_from_example(tmp_path, {}, ["operations"])
        (tmp_path / "site.yml").write_text(f"name: clinic\nowner: STAFF\n{settings}")
        (tmp_path / "schema").mkdir(exist_ok=True)
        for name, text in scripts.items():
            (tmp_path / "schema" / name).write_text(text, encoding)
        return SiteDatabase(read_site(tmp_path), standin.dsn, "Secret1", "manager")

    yield make
    with oracledb.connect(user="system", password="manager", dsn=standin.dsn) as connection:
        connection.cursor().execute("DROP USER staff CASCADE")
        connection.cursor().execute("ALTER DATABASE CHARACTER SET INTERNAL_USE AL32UTF8")


def count(database: SiteDatabase, rows: str) -> int:
    with database.connect() as connection:
        return int(connection.cursor().execute(f"SELECT COUNT(*) FROM {rows}").fetchone()[0])


def test_the_usual_tools_exports_load_but_fail_as_a_change(make_site: MakeSite) -> None:
    database = make_site(FIELD_CASES, "character_set: ZHS16GBK", "gbk")
    summary = database.ensure_schema(recreate_outdated=False)
    assert summary.count("\nnote:") == 3
    assert "LIS_READER" in summary
    assert count(database, "user_objects WHERE object_name IN ('CODE_LIST', 'WARDS', 'SHIFTS', 'SPECIMENS')") == 4
    assert count(database, "user_indexes WHERE table_name = 'BEDS'") == 1
    assert count(database, "user_tab_comments WHERE comments = '诊室'") == 1
    (change := database.site.folder / "change.sql").write_text("DROP TABLE missing;")
    with database.connect() as connection, pytest.raises(StepFailed, match="ORA-00942"):
        run_statements_strictly(connection, read_change_script(change, database.site).statements)


@pytest.mark.thorough
@pytest.mark.parametrize("habit", HABITS)
def test_a_habit_of_export_tools_loads(make_site: MakeSite, habit: str) -> None:
    script, rows, note = HABITS[habit]
    database = make_site({"export.sql": TABLE + script})
    summary = database.ensure_schema(recreate_outdated=False)
    assert note in summary
    assert "tiger" not in summary
    assert "left out" not in summary
    assert count(database, rows) == 1


@pytest.mark.thorough
def test_another_accounts_files_load_in_utf16_with_any_usual_suffix(make_site: MakeSite) -> None:
    scripts = {
        "1.SQL": """ALTER SESSION SET CURRENT_SCHEMA = his; CREATE TABLE "HIS"."T" (s VARCHAR2(9));
            INSERT INTO his.t VALUES ('his.t'); CREATE VIEW v AS SELECT his.s FROM his.t his;""",
        "2.pkb": "CREATE PACKAGE BODY his.p IS FUNCTION f RETURN NUMBER IS BEGIN RETURN 1; END; END;",
        "2.pks": "CREATE PACKAGE his.p IS FUNCTION f RETURN NUMBER; END;",
    }
    database = make_site(scripts, "exported: HIS", "utf-16")
    database.ensure_schema(recreate_outdated=False)
    assert count(database, "v WHERE s = 'his.t' AND p.f = 1") == 1


def try_operation(database: SiteDatabase, sql: str, *accepted: str) -> None:
    operation = ClientOperation("work", 1, {}, tuple((statement, ()) for statement in split_statements(sql)))
    replace(database, site=replace(database.site, operations=(operation,), accept_missing=accepted)).check_operations(
        print
    )


def test_what_is_left_out_is_an_error_only_for_sql_that_needs_it(make_site: MakeSite) -> None:
    database = make_site({"export.sql": TABLE + INCOMPLETE})
    assert "warning: left out: INDEX BY_ID (schema/export.sql:2: it needs TABLE SCANS)" in database.ensure_schema(
        recreate_outdated=False
    )
    names = {item.name for item in database.read_schema_load().left_out}
    assert names == {"SCANS", "BY_ID", "RECENT", "PICTURES", "OF_PATIENT", "T", "AUDITED", "PURGE_ALL"}
    for sql, error in NEEDS.items():
        with pytest.raises(BadInput, match=error) if error else nullcontext():
            try_operation(database, sql)
    try_operation(database, "INSERT INTO orders VALUES (1); INSERT INTO bills VALUES (1)", "audited", "OF_PATIENT")
    with pytest.raises(BadInput, match="needs TABLE SCANS"):
        try_operation(database, "DELETE FROM scans", "SCANS")
    left_out = database.read_schema_load().left_out
    (problem,) = database.site.find_unmet_needs(left_out, {"application/": None})
    assert "TRIGGER AUDITED" in problem
    assert "PROCEDURE PURGE_ALL" in problem
    accepting = replace(database.site, accept_missing=["AUDITED", "OF_PATIENT", "T", "PURGE_ALL"])
    assert not accepting.find_unmet_needs(left_out, {"application/": None})


def test_a_change_may_neither_need_nor_break_what_is_left_out(make_site: MakeSite, tmp_path: Path) -> None:
    database = make_site({"export.sql": TABLE + INCOMPLETE})
    database.ensure_schema(recreate_outdated=False)
    script = tmp_path / "change.sql"
    for sql, name in {
        "DROP INDEX by_id": "BY_ID",
        "CREATE TABLE scans (n DATE)": "SCANS",
        "DROP VIEW totals": "",
    }.items():
        script.write_text(sql)
        refused = find_unmet_need(PlannedProductionChange(sql=read_change_script(script, database.site)), database)
        assert name in refused
        assert bool(name) == bool(refused)
    lab = Mock(database=database, site=database.site)
    for sql, error in {
        "ALTER TABLE orders ADD (a DATE, b DATE); ALTER TABLE orders MODIFY n NUMBER(20)": "",
        "ALTER TABLE orders DROP COLUMN a": "",
        "DROP VIEW open_orders; BEGIN EXECUTE IMMEDIATE 'ALTER TABLE orders DROP COLUMN n'; END;": "ORDERS.N.*AUDITED",
        "RENAME orders TO requests": "without ORDERS,.*AUDITED",
        "DROP TABLE bills": "BILL does not compile",
    }.items():
        script.write_text(sql)
        with (
            patch("lab.verify.replica.deployment.connect_as_schema_owner", lambda lab: database.connect()),
            pytest.raises(StepFailed, match=error) if error else nullcontext(),
        ):
            apply_change(lab, PlannedProductionChange(sql=read_change_script(script, database.site)))


@pytest.mark.thorough
def test_every_error_that_leaves_something_missing_is_named_without_values(make_site: MakeSite) -> None:
    wrong = {
        "CREATE TABLE t (other DATE)": "CREATE TABLE T",
        "CREATE INDEX t_pk ON t (m)": "INDEX T_PK",
        "CREATE INDEX i ON t (m); CREATE UNIQUE INDEX i ON t (m)": "CREATE INDEX I",
        "ALTER TABLE t MODIFY (n NOT NULL, m NOT NULL)": "ALTER TABLE T",
        "INSERT INTO t VALUES ('Chen Min', 1)": "INSERT T",
        "INSERT INTO missing VALUES ('Chen Min')": "INSERT MISSING",
        "BEGIN missing('Chen Min'); END;": "BEGIN 7.sql:1",
        "CREATE TABLE staff.places (p MDSYS.SDO_GEOMETRY)": "TABLE PLACES",
        "CREATE TABLE lis.t (n DATE)": "TABLE LIS.T",
    }
    database = make_site({"0.sql": TABLE} | {f"{number}.sql": sql for number, sql in enumerate(wrong, 1)})
    summary = database.ensure_schema(recreate_outdated=False)
    assert [item.title for item in database.read_schema_load().left_out] == list(wrong.values())
    assert "unimplemented feature: type SDO_GEOMETRY" in summary
    assert "Chen" not in summary


@pytest.mark.thorough
@pytest.mark.parametrize(("text", "encoding"), [("门诊", "GBK"), ("Müller, año", "Windows-1252")])
def test_text_in_the_declared_encoding_reaches_the_database(make_site: MakeSite, text: str, encoding: str) -> None:
    script = f"CREATE TABLE t (s VARCHAR2(30)); INSERT INTO t VALUES ('{text}');"
    database = make_site({"export.txt": script}, f"encoding: {encoding}", encoding)
    database.ensure_schema(recreate_outdated=False)
    assert count(database, f"t WHERE s = '{text}'") == 1
    assert database.read_schema_load().describe() == []


@pytest.mark.thorough
def test_commands_of_sqlplus_are_named_without_their_passwords(make_site: MakeSite) -> None:
    database = make_site({"a.sql": "conn scott/tiger@production\nDEFINE password=tiger\nHOST echo tiger\n" + TABLE})
    summary = database.ensure_schema(recreate_outdated=False)
    assert [item.title for item in database.read_schema_load().left_out] == ["HOST a.sql:3"]
    assert "all statements run as `owner`" in summary
    assert "tiger" not in summary


@pytest.mark.thorough
@pytest.mark.parametrize("frame", ["{}", "BEGIN {} END;"])
def test_a_check_cannot_pass_for_lack_of_rows(make_site: MakeSite, frame: str) -> None:
    database = make_site({"a.sql": TABLE + frame.format("INSERT INTO t VALUES ('x', -1);")})
    database.ensure_schema(recreate_outdated=False)
    (problem,) = database.site.find_unmet_needs(
        database.read_schema_load().left_out, {"check": "SELECT n FROM t WHERE m < 0"}
    )
    assert "it may use T, which lacks" in problem


GAPS = """CREATE PACKAGE till IS PROCEDURE book; END;
/
CREATE PACKAGE BODY till IS PROCEDURE book IS BEGIN UPDATE finance.totals SET n = 1; END; END;
/
CREATE PROCEDURE pay IS BEGIN till.book; EXCEPTION WHEN OTHERS THEN NULL; END;
/
CREATE TABLE closed (n NUMBER); CREATE PROCEDURE fill IS BEGIN INSERT INTO closed VALUES (3); payroll.tell; END;
/
EXEC fill
CREATE TABLE copied AS SELECT n FROM closed;
INSERT INTO fees VALUES (5); INSERT INTO fees VALUES (6); CREATE TABLE fees (n NUMBER); UPDATE fees SET n = 8;
UPDATE rates SET n = 8; CREATE TABLE rates (n NUMBER); INSERT INTO rates VALUES (5);
ALTER TABLE t ADD SUPPLEMENTAL LOG DATA (ALL) COLUMNS;
ALTER TABLE t ADD FOREIGN KEY (m) REFERENCES payroll.people (id);
CREATE TABLE cards (n CHAR(2) PRIMARY KEY CHECK (n <> n)); CREATE TABLE visits (n CHAR(2) NOT NULL REFERENCES cards);
CREATE TABLE scans (f BFILE); CREATE TABLE stamps (d DATE DEFAULT SYSDATE);
"""


def test_invalid_programs_and_missing_rows_are_left_out_and_accepted_one_by_one(make_site: MakeSite) -> None:
    database = make_site({"a.sql": TABLE + GAPS}, "rows: 3")
    assert "8 of 9 tables" in database.ensure_schema(recreate_outdated=False)
    assert "INSERT FEES \N{MULTIPLICATION SIGN}2" in list_titles(database.read_schema_load().left_out)
    assert count(database, "stamps") == 3
    for sql, error in {
        "BEGIN pay; END;": "needs PACKAGE BODY TILL",
        "SELECT n FROM closed": "CLOSED.*lacks BEGIN a.sql:10",
        "SELECT n FROM copied": "COPIED.*lacks BEGIN a.sql:10",
        "SELECT n FROM fees": "INSERT FEES.*2 statements",
        "SELECT n FROM rates": "UPDATE RATES",
        "SELECT n FROM cards": "site.yml:rows: ORA-02290",
        "SELECT n FROM visits": "site.yml:rows: ORA-01400",
        "DELETE FROM t": r"accept_missing: \[a.sql:15]",
    }.items():
        with pytest.raises(BadInput, match=error):
            try_operation(database, sql, "T", "a.sql:14")
    try_operation(database, "DELETE FROM t", "a.sql:14", "a.sql:15")


def test_every_new_statement_must_succeed_and_leave_nothing_invalid(make_site: MakeSite) -> None:
    old = """DROP TABLE wards; CREATE TABLE wards (name VARCHAR2(9), beds NUMBER); INSERT INTO wards VALUES ('east', 1);
        ALTER TABLE wards ADD SUPPLEMENTAL LOG DATA (ALL) COLUMNS;
        CREATE PROCEDURE close_beds IS BEGIN UPDATE wards SET beds = 0; END;"""
    mistakes = {
        "ALTER TABLE wards MODIFY (name VARCHAR2(3));": "ORA-01441",
        "ALTER TABLE wrads DROP COLUMN beds;": "WRADS",
        "CREATE INDEX by_name ON wards (name) UPDATE wards SET beds = 2;": "BY_NAME",
        "CREATE TABLE typo (n DATE) TABLESPCE users;": "TYPO",
        "CREATE VIEW early AS SELECT n FROM late; CREATE TABLE late (n DATE);": "EARLY",
        "ALTER TABLE wards DROP COLUMN beds;": "CLOSE_BEDS",
        "CREATE PROCEDURE broken IS BEGIN missing; END;": "BROKEN",
    }

    def load(scripts: dict[str, str]):
        database = make_site(scripts)
        database.ensure_schema(recreate_outdated=True)
        return read_loaded_schema(database)

    before = load({"V1.sql": old})
    refused, notes = check_new_version(
        before, load({"V1.sql": "\n" + old, "V2.sql": TABLE + "CREATE ROLE clerk; GRANT SELECT ON t TO clerk;"})
    )
    assert not refused
    assert "ROLE clerk" in notes[0]
    refused, notes = check_new_version(before, load({"V2.sql": "\n".join(mistakes)}))
    assert [word for word in mistakes.values() if word not in refused] == []


def test_an_operation_that_changes_no_row_is_found_although_others_write_its_table(make_site: MakeSite) -> None:
    program = "CREATE PROCEDURE book(k NUMBER) IS BEGIN UPDATE t SET m = m + 1 WHERE n = k; END;"
    database = make_site({"a.sql": TABLE + program})
    database.ensure_schema(recreate_outdated=False)
    texts = {
        "call": "BEGIN book(1); END;",
        "idle-call": "BEGIN book(2); END;",
        "dynamic": "BEGIN EXECUTE IMMEDIATE 'DELETE FROM t WHERE n = 2'; END;",
        "lookup": "DECLARE k NUMBER; BEGIN SELECT COUNT(*) INTO k FROM t; END;",
        "stub": "BEGIN NULL; END;",
        "update": "UPDATE t SET m = m + 1",
        "idle-update": "UPDATE t SET m = 0 WHERE n = 2",
        "read": "SELECT m FROM t",
    }
    operations = tuple(ClientOperation(name, 1, {}, ((sql, ()),)) for name, sql in texts.items())
    database = replace(database, site=replace(database.site, operations=operations))
    with database.connect() as connection, connection.cursor() as cursor:
        before = database.snapshot(connection)
        for name, sql in texts.items():
            cursor.execute(sql)
            answer = json.dumps({"values": {}, "rows": int(name == "update")})
            cursor.execute(f"INSERT INTO {LEDGER} (op_key, kind, answer) VALUES (:1, :2, :3)", [name, name, answer])
        connection.commit()
        effects = database.final_rows(before, database.snapshot(connection))["effects"]
    wrote = {row["operation"]: row["wrote"] for row in effects}
    assert wrote == {
        "call": True,
        "idle-call": False,
        "dynamic": False,
        "stub": False,
        "lookup": None,
        "update": True,
        "idle-update": False,
    }
    assert count(database, "t WHERE m = 3") == 1
    assert not any(row.get("used_up") for row in effects)


def test_an_operation_whose_work_is_used_up_is_unknown(make_site: MakeSite) -> None:
    database = make_site({"a.sql": TABLE + "CREATE PROCEDURE settle IS BEGIN UPDATE t SET m = 0; END;"})
    database.ensure_schema(recreate_outdated=False)
    operation = ClientOperation("settle", 1, {}, (("BEGIN settle; END;", ()),))
    database = replace(database, site=replace(database.site, operations=(operation,)))
    record = f"INSERT INTO {LEDGER} (op_key, kind, answer) VALUES (:1, 'settle', '{{}}')"
    with database.connect() as connection, connection.cursor() as cursor:
        for outcome in (Outcome.PASS, Outcome.UNKNOWN):
            before = database.snapshot(connection)
            cursor.callproc("settle")
            cursor.executemany(record, [[f"{outcome}-{number}"] for number in range(20)])
            connection.commit()
            rows = database.final_rows(before, database.snapshot(connection))
            finding = check_operations_wrote(Mock(final_rows=rows.get))
            assert finding.verdict is outcome
    assert "`lab reset`" in finding.details[0]
