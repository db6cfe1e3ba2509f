"""A custom site on the stand-in: its schema, client process and final reads."""

import asyncio
import time
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path
from unittest.mock import Mock, patch

import pytest

from lab.core.errors import BadInput, StepFailed
from lab.core.wait import wait_until
from lab.health.checks.database import _query_db_version_and_problems
from lab.plan.limits import Limits
from lab.provision.database import SiteDatabase
from lab.provision.desks import build_workload_options
from lab.provision.reach import list_code_with_owner, list_db_objects_sql_may_change
from lab.results.analysis.attempts import ClientRequestAttempt, attempts_from_ledger
from lab.results.checkers.data.operations import check_data_kept
from lab.results.history import ClientRequestState, first_success_per_operation, load_write_request_records
from lab.results.metadata import RunMetadata
from lab.results.run_data import RunData
from lab.schema.tables import comparison
from lab.schema.tables.comparison import (
    PossibleRowChanges,
    begin_reading,
    compare_copy,
    read_schema_contents,
)
from lab.schema.tables.queries import LEDGER
from lab.site.loader import read_site
from lab.site.scaffold import EXAMPLE, create_site_folder_from_example, default_settings_for_new_site
from lab.site.site import DATABASE
from lab.site.values import SiteWorkloadSettings
from lab.verify.snapshots.leftovers import SchemaItem, diff_schemas, snapshot_database_schema
from lab.workload.config import RateAndTimeouts, WorkloadConfig
from lab.workload.process import WorkloadProcess
from standin.tests.wire.server_thread import ServerThread
from tests.stored_values import make_state

LONG = 60  # seconds


@pytest.fixture
def database(standin: ServerThread, tmp_path: Path) -> Iterator[SiteDatabase]:
    """Provide the example site's database, without a schema yet."""
    folder = tmp_path / "clinic"
    create_site_folder_from_example(folder, default_settings_for_new_site(folder))
    yield SiteDatabase(read_site(folder), standin.dsn, "Secret1", "manager")
    with SiteDatabase(read_site(EXAMPLE), standin.dsn, "Secret1", "manager").connect("system") as connection:
        connection.cursor().execute("DROP USER staff CASCADE")


def with_file(database: SiteDatabase, name: str, text: str) -> SiteDatabase:
    """Return the database with one more site file."""
    (database.site.folder / name).write_text(text)
    return replace(database, site=read_site(database.site.folder))


def count(database: SiteDatabase, table: str) -> int:
    with database.connect() as connection, connection.cursor() as cursor:
        cursor.execute(f"SELECT COUNT(*) FROM {table}")
        return int(cursor.fetchone()[0])


def clients_of(database: SiteDatabase, folder: Path) -> WorkloadProcess:
    """Create the clients' process, still idle."""
    servers, history = {DATABASE: database.dsn}, str(folder / "history.jsonl")
    config = WorkloadConfig(
        epoch=time.monotonic(),
        history=history,
        run="t1",
        pace=RateAndTimeouts(request_timeout=10),
        **build_workload_options(servers, database.make_client_config()),
    )
    return WorkloadProcess(config, folder / "desks.log", module="lab.provision.clients")


def test_the_schema_is_made_once_and_again_when_it_changes(database: SiteDatabase) -> None:
    assert "made the schema" in database.ensure_schema(recreate_outdated=False)
    assert database.ensure_schema(recreate_outdated=False) == database.ensure_schema(recreate_outdated=True) == ""
    changed = with_file(database, "schema/030_more.sql", "INSERT INTO departments (id, name) VALUES (99, 'New');")
    assert "keeping the data" in changed.ensure_schema(recreate_outdated=False)
    assert count(changed, "departments") == 8
    assert "made the schema" in changed.ensure_schema(recreate_outdated=True)
    assert count(changed, "departments") == 9


@pytest.mark.thorough
def test_names_that_fit_only_in_gbk_need_that_character_set(database: SiteDatabase) -> None:
    script = "CREATE TABLE names (name VARCHAR2(8));\nINSERT INTO names VALUES ('欧阳文静');"
    in_utf8 = with_file(database, "schema/030_names.sql", script)
    settings = (database.site.folder / "site.yml").read_text() + "character_set: ZHS16GBK\n"
    with_file(database, "site.yml", settings).ensure_schema(recreate_outdated=True)
    assert count(database, "names") == 1
    assert "INSERT NAMES (schema/030_names.sql:2: ORA-12899" in in_utf8.ensure_schema(recreate_outdated=True)
    with pytest.raises(BadInput, match="oracle-xe is always AL32UTF8"):
        with_file(database, "site.yml", settings.replace("engine: standin", "engine: oracle-xe"))


@pytest.mark.thorough
def test_generated_rows_fit_narrow_columns_with_chinese_names(database: SiteDatabase) -> None:
    script = "CREATE TABLE names (姓名 VARCHAR2(4) NOT NULL, 性别 CHAR(1) NOT NULL);"
    site = replace(with_file(database, "schema/030_names.sql", script).site, rows=12)
    replace(database, site=site).ensure_schema(recreate_outdated=True)
    assert count(database, "names") == 12


def test_a_schema_that_was_left_half_made_is_made_again(database: SiteDatabase) -> None:
    with (
        patch("lab.provision.database.store_schema_load", side_effect=KeyboardInterrupt),
        pytest.raises(KeyboardInterrupt),
    ):
        database.ensure_schema(recreate_outdated=False)
    assert "made the schema" in database.ensure_schema(recreate_outdated=False)


def test_a_key_of_an_sql_operation_is_not_counted_again_through_kept(database: SiteDatabase) -> None:
    workload = SiteWorkloadSettings(users=3, hosts=[], kept="SELECT file_no FROM postings")
    database = replace(database, site=replace(database.site, workload=workload))
    database.ensure_schema(recreate_outdated=False)
    values = {name: drawn[0] for name, drawn in database.read_possible_bind_variable_values()["hire"].items()}
    database.enter_paper_form("hire", "form-1", values)
    keys = [row["op_key"] for row in database.final_rows({}, {})["operations"]]
    assert (keys.count("form-1"), keys.count("initial")) == (1, 200)


def test_trying_the_operations_leaves_nothing_behind(database: SiteDatabase) -> None:
    database.ensure_schema(recreate_outdated=False)
    before = count(database, "postings"), count(database, LEDGER)
    database.check_operations(print)
    assert (count(database, "postings"), count(database, LEDGER)) == before


@pytest.mark.parametrize(
    ("name", "text", "words"),
    [
        ("operations/x.sql", "/* every: 1 */ DELETE FROM nothing;", "operations/x.sql: the database refuses it"),
        (
            "operations/x.sql",
            "/* every: 1 */ BEGIN\n UPDATE employees SET name = 'x';\n COMMIT;\nEND;\n/\n",
            "operations/x.sql commits by itself",
        ),
        ("checks/x.sql", "SELECT id, name FROM departments;", r"checks/x.sql returns a row .*id ~\w+, name \*\*\*\)"),
        (
            "operations/x.sql",
            "/* {every: 1, binds: {a: SELECT id FROM employees WHERE id < 0}} */ DELETE FROM postings WHERE id = :a;",
            "x.sql: a: its SELECT returns no row",
        ),
        (
            "operations/x.sql",
            "/* {every: 1, binds: {a: SELECT SYSDATE FROM dual}} */ DELETE FROM postings WHERE file_no = :a;",
            "x.sql: a: it is a date",
        ),
    ],
)
def test_invalid_setup_is_reported_before_the_rehearsal(
    database: SiteDatabase, name: str, text: str, words: str
) -> None:
    wrong = with_file(database, name, text)
    wrong.ensure_schema(recreate_outdated=False)
    with pytest.raises(BadInput, match=words):
        wrong.check_operations(print)


def test_every_operation_that_the_database_refuses_is_reported_at_once(database: SiteDatabase) -> None:
    wrong = with_file(database, "operations/x.sql", "/* every: 1 */ DELETE FROM nothing;")
    (wrong.site.folder / "operations" / "y.sql").write_text("/* every: 1 */ DELETE FROM nowhere;")
    wrong = replace(wrong, site=read_site(wrong.site.folder))
    wrong.ensure_schema(recreate_outdated=False)
    with pytest.raises(BadInput, match=r"operations/x.sql: .*ORA-00942.*operations/y.sql: .*ORA-00942"):
        wrong.check_operations(print)


def test_every_acknowledged_operation_is_in_the_ledger_and_in_the_tables(
    database: SiteDatabase, tmp_path: Path
) -> None:
    database.ensure_schema(recreate_outdated=False)
    with clients_of(database, tmp_path) as clients:
        wanted = clients.expected_operations([DATABASE])
        assert wanted == {(DATABASE, "hire"), (DATABASE, "transfer")}
        wait_until(
            lambda: all(clients.count_acknowledged()[expected] >= 5 for expected in wanted), LONG, "five of each"
        )
    history = load_write_request_records(tmp_path / "history.jsonl")
    assert {record.phase for record in history} == {ClientRequestState.INVOKE, ClientRequestState.OK}
    done, final = (
        {(record.key, record.operation) for record in first_success_per_operation(history)},
        database.final_rows({}, {}),
    )
    assert {(row["op_key"], row["kind"]) for row in final["operations"]} == done
    assert [row["rows"] for row in final["questions"]] == [0, 0]
    assert count(database, "postings") == 200 + len(done)


def test_paper_forms_are_entered_once(database: SiteDatabase) -> None:
    database.ensure_schema(recreate_outdated=False)
    database.enter_paper_form("hire", "paper-A01000001-hire", {"name": "Chen Min", "department": 3})
    with pytest.raises(StepFailed, match="ORA-00001"):
        database.enter_paper_form("hire", "paper-A01000001-hire", {"name": "Chen Min", "department": 3})
    assert count(database, "employees") == 201
    assert [row["op_key"] for row in database.final_rows({}, {})["operations"]] == ["paper-A01000001-hire"]


@pytest.mark.thorough
def test_a_business_rule_error_is_not_an_outage(database: SiteDatabase, tmp_path: Path) -> None:
    rule = "BEGIN\n IF :amount > 10 THEN\n  RAISE_APPLICATION_ERROR(-20001, 'too much');\n END IF;\nEND;\n/\n"
    own = with_file(database, "operations/charge.sql", f"/* {{every: 0.1, binds: {{amount: [5, 50]}}}} */ {rule}")
    own.ensure_schema(recreate_outdated=False)
    own.check_operations(print)

    def refused() -> list[ClientRequestAttempt]:
        return [
            attempt
            for attempt in attempts_from_ledger(load_write_request_records(tmp_path / "history.jsonl"))
            if attempt.phase is ClientRequestState.FAIL
        ]

    with clients_of(own, tmp_path):
        wait_until(refused, LONG, "a payment of 50")
    assert all(attempt.was_rejected_with_http_4xx and "ORA-20001" in attempt.error for attempt in refused())
    assert "too much" not in (tmp_path / "history.jsonl").read_text()  # such a message may name a patient


def test_empty_tables_get_rows_that_respect_types_keys_and_checks(database: SiteDatabase) -> None:
    """Every kind of key, and a table that refers to itself."""
    own = with_file(
        database,
        "schema/030_empty.sql",
        """
        CREATE TABLE wards (
          code CHAR(3) PRIMARY KEY, name VARCHAR2(40) NOT NULL UNIQUE, head NUMBER(6) REFERENCES departments
        );
        CREATE TABLE stays (
          id NUMBER(12) GENERATED BY DEFAULT AS IDENTITY PRIMARY KEY, ward CHAR(3) NOT NULL REFERENCES wards,
          kind VARCHAR2(9) NOT NULL CHECK (kind IN ('PLANNED', 'URGENT')),
          days NUMBER(3) NOT NULL CHECK (days BETWEEN 1 AND 99),
          begun DATE NOT NULL, ended DATE, price NUMBER(10, 2) NOT NULL, after NUMBER(12) REFERENCES stays,
          CHECK (ended >= begun)
        );
        CREATE TABLE notes (
          stay NUMBER(12) REFERENCES stays, place NUMBER(2), text CLOB NOT NULL,
          at TIMESTAMP DEFAULT SYSTIMESTAMP NOT NULL,
          CONSTRAINT notes_pk PRIMARY KEY (stay, place)
        );
        """,
    )
    own = replace(own, site=replace(own.site, rows=50))
    summary = own.ensure_schema(recreate_outdated=False)
    assert summary == "made the schema of STAFF; 6 of 6 tables were loaded; 150 rows made for its empty tables"
    assert [count(own, table) for table in ("wards", "stays", "notes", "departments")] == [50, 50, 50, 8]
    assert count(own, "(SELECT DISTINCT kind FROM stays)") == 2


def test_only_what_the_operations_and_their_triggers_touch_may_change(database: SiteDatabase) -> None:
    counting = """CREATE TABLE moves (total NUMBER, note CLOB);
INSERT INTO moves VALUES (0, 'x');
CREATE TRIGGER moved AFTER INSERT ON postings BEGIN UPDATE moves SET total = total + 1; END;
/
"""
    database = with_file(database, "schema/030_moves.sql", counting)
    database.ensure_schema(recreate_outdated=False)
    with database.connect() as connection:
        before = database.snapshot(connection)

        def damaged() -> set[str]:
            state = replace(make_state(), tables=database.compare_snapshots(before, database.snapshot(connection), []))
            return {
                text.partition(":")[0]
                for text in check_data_kept(RunData(RunMetadata(), Limits(), state=state)).details
            }

        database.enter_paper_form("hire", "one", {"name": "Chen Min", "department": 3})
        database.enter_paper_form("transfer", "two", {"employee": 1000, "department": 2})
        assert damaged() == set()
        connection.cursor().execute("UPDATE employees SET name = 'Li' WHERE id = 1")
        connection.cursor().execute("DELETE FROM postings WHERE id = (SELECT MIN(id) FROM postings)")
        connection.cursor().execute("INSERT INTO departments VALUES (99, 'New')")
        connection.commit()
        assert damaged() == {"employees", "postings", "departments"}


@pytest.mark.thorough
@pytest.mark.parametrize("note", ["VARCHAR2(9)", "CLOB"])
def test_one_changed_row_of_a_large_table_is_found_among_new_ones(database: SiteDatabase, note: str) -> None:
    table = f"CREATE TABLE prices (id NUMBER, price NUMBER(8,2), sold NUMBER, note {note});"
    rows = "INSERT INTO prices SELECT LEVEL, 1.5, 0, 'x' FROM dual CONNECT BY LEVEL <= 50000;"
    operation = "/* every: 1 */ INSERT INTO prices VALUES (0, 2, 0, NULL);\nUPDATE prices SET sold = sold + 1;"
    database = with_file(
        with_file(database, "schema/030_prices.sql", f"{table}\n{rows}"), "operations/a.sql", operation
    )
    database.ensure_schema(recreate_outdated=False)
    with database.connect() as connection:
        before = database.snapshot(connection)

        def change(statement: str) -> tuple[int, int, bool]:
            connection.cursor().execute(statement)
            connection.commit()
            counts = database.compare_snapshots(before, database.snapshot(connection), [])["prices"]
            return counts.gone, counts.new, counts.altered

        database.enter_paper_form("a", "one", {})
        assert change("COMMIT") == (0, 1, False)
        assert change("UPDATE prices SET price = 1.51 WHERE id = 777") == (1, 2, False)
        assert change("UPDATE prices SET price = 0") == (50_000, 50_001, False)
        assert change("ALTER TABLE prices DROP COLUMN price") == (0, 1, True)


@pytest.mark.thorough
def test_code_that_keeps_its_owner_in_a_copy_is_read_from_the_database(database: SiteDatabase) -> None:
    code = """
CREATE VIEW named AS SELECT id FROM staff.employees;
CREATE MATERIALIZED VIEW kept AS SELECT id FROM staff.employees;
CREATE PROCEDURE purge_one IS t VARCHAR2(30) := 'staff.postings'; BEGIN EXECUTE IMMEDIATE 'DELETE FROM ' || t; END;
/
CREATE TRIGGER staff.on_postings BEFORE INSERT ON staff.postings FOR EACH ROW BEGIN NULL; END;
/
"""
    with_file(database, "schema/030_code.sql", code).ensure_schema(recreate_outdated=False)
    with database.connect() as connection:
        names = list_code_with_owner(connection)
    assert names == ["MATERIALIZED VIEW KEPT (STAFF.EMPLOYEES)", "PROCEDURE PURGE_ONE (STAFF.POSTINGS)"]


EXPORT = """\ufeffSET DEFINE OFF;
PROMPT Creating R&D's programs
CREATE OR REPLACE PROCEDURE early IS BEGIN late; END;
/
CREATE OR REPLACE PROCEDURE late IS BEGIN NULL; END;
/
CREATE OR REPLACE EDITIONABLE PACKAGE "STAFF"."PAY" IS PROCEDURE run; END;
/
CREATE OR REPLACE PACKAGE BODY pay IS PROCEDURE run IS BEGIN UPDATE employees SET slaary = 1; END; END;
/
SHOW ERRORS
"""


def test_an_export_is_taken_and_a_package_that_does_not_compile_is_blamed_on_its_file(database: SiteDatabase) -> None:
    chinese = (
        "\ufeff/*\nevery: 1\ntitle: 改名\nbinds: {姓名: [王芳]}\n*/\nUPDATE employees SET name = :姓名 WHERE id = 1;"
    )
    exported = with_file(with_file(database, "schema/030_pay.sql", EXPORT), "operations/name.sql", chinese)
    summary = exported.ensure_schema(recreate_outdated=False)
    assert summary.count("left out") == 1
    assert "PACKAGE BODY PAY" in summary
    exported.check_operations(print)
    with pytest.raises(BadInput, match="030_pay.sql.*ORA-00904"):
        with_file(exported, "operations/pay.sql", "/* every: 1 */ BEGIN pay.run; END;").check_operations(print)


def test_a_comparison_sees_which_part_of_a_package_has_changed(database: SiteDatabase) -> None:
    database.ensure_schema(recreate_outdated=False)
    looks = []
    with database.connect() as connection:
        for parts in ("PROCEDURE a;", "PROCEDURE a; PROCEDURE b;"):
            connection.cursor().execute(f"CREATE OR REPLACE PACKAGE p IS {parts} END p;")
            looks.append(snapshot_database_schema(connection, ""))
    assert diff_schemas(*looks) == {SchemaItem("PROCEDURE", "P.B"): "new"}


def test_the_holder_of_a_lock_and_an_expiring_password_are_reported(
    database: SiteDatabase, monkeypatch: pytest.MonkeyPatch
) -> None:
    server = Mock(timeout_s=60, replica=None)
    server.described.database = Mock(dsn=database.dsn, user="system", password_file=None, accounts=["staff"])
    server.described.read_password.return_value = database.administrator

    async def problems() -> list[str]:
        _version, found = await _query_db_version_and_problems(server)
        return [f"{problem.code}:{problem.subject}" for problem in found]

    monkeypatch.setattr("lab.health.checks.database.LOCK_HELD_S", 0)
    database.ensure_schema(recreate_outdated=False)
    assert asyncio.run(problems()) == []
    with database.connect() as job, database.connect("system") as system:
        system.cursor().execute("CREATE PROFILE brief LIMIT PASSWORD_LIFE_TIME 5")
        system.cursor().execute("ALTER USER staff PROFILE brief")
        job.cursor().execute("LOCK TABLE employees IN EXCLUSIVE MODE")
        assert asyncio.run(problems()) == ["expiring:STAFF", "lock-held:STAFF.EMPLOYEES"]


# Type -> a value, and one that is nearly the same.
NEARLY_EQUAL = {
    "CLOB": ("'report'", "'Report'"),
    "NCLOB": ("'报告'", "NULL"),
    "BLOB": ("HEXTORAW('00FF')", "HEXTORAW('00FE')"),
    "BINARY_DOUBLE": ("1.5", "1.25"),
    "NUMBER": ("0.12345678901234567890123", "0.12345678901234567890124"),
    "TIMESTAMP WITH TIME ZONE": ("TIMESTAMP '2026-01-01 08:00:00 +08:00'", "TIMESTAMP '2026-01-01 08:00:00 +07:00'"),
    "INTERVAL DAY TO SECOND": ("INTERVAL '1' SECOND", "INTERVAL '2' SECOND"),
}


@pytest.mark.parametrize("most_rows", [10_000, pytest.param(5, marks=pytest.mark.thorough)])
def test_a_copy_is_compared_in_columns_of_every_type(
    database: SiteDatabase, most_rows: int, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(comparison, "MAX_ROWS", most_rows)
    database.ensure_schema(recreate_outdated=False)
    kinds = {f"c{place}": kind for place, kind in enumerate(NEARLY_EQUAL)}
    with database.connect() as connection, connection.cursor() as cursor:
        cursor.execute(f"CREATE TABLE scans (id NUMBER PRIMARY KEY, {', '.join(map(' '.join, kinds.items()))})")
        cursor.execute(f"INSERT INTO scans VALUES (1, {', '.join(pair[0] for pair in NEARLY_EQUAL.values())})")
        cursor.execute("CREATE VIEW scanned AS SELECT id FROM scans")
        source, writes = read_schema_contents(connection), database.allowed_row_changes(connection)
        assert not compare_copy(source, read_schema_contents(connection, source), source, writes).differences
        for column, kind in kinds.items():
            cursor.execute(f"UPDATE scans SET {column} = {NEARLY_EQUAL[kind][1]}")
        cursor.execute("UPDATE departments SET name = 'Other' WHERE id = 1")
        cursor.execute("DROP VIEW scanned")
        result = compare_copy(source, read_schema_contents(connection, source), source, writes)
    assert [entry["part"] for entry in result.differences] == ["(views)", "departments", "scans"]
    assert result.differences[-1]["columns"] == list(kinds)


@pytest.mark.thorough
def test_copies_taken_while_clients_write_show_no_difference(database: SiteDatabase, tmp_path: Path) -> None:
    database.ensure_schema(recreate_outdated=False)
    with clients_of(database, tmp_path), database.connect() as connection:
        readings, writes = [read_schema_contents(connection)], database.allowed_row_changes(connection)

        def enough() -> bool:
            readings.append(read_schema_contents(connection, readings[0]))
            return len(readings) > 3 and len(readings[-1][LEDGER].rows) > 20

        wait_until(enough, LONG, "twenty operations")
    assert not any(compare_copy(readings[0], copy, readings[-1], writes).differences for copy in readings)


def test_an_opening_may_change_the_tables_that_it_names_and_the_ledger(database: SiteDatabase) -> None:
    database.ensure_schema(recreate_outdated=False)
    with database.connect() as connection:
        assert list_db_objects_sql_may_change(connection, ["DELETE FROM postings"]) == {"postings", LEDGER}


@pytest.mark.thorough
@pytest.mark.parametrize("groups", [1, 5])
def test_checksums_show_each_small_difference_as_of_the_readings_start(database: SiteDatabase, groups: int) -> None:
    database.ensure_schema(recreate_outdated=False)
    values = {
        **NEARLY_EQUAL,
        "DATE": ("DATE '2020-01-01'", "DATE '2020-01-01' + 1/86400"),
        "RAW(2000)": ("'01'", "'02'"),
    }
    kinds = {f"T{place}": kind for place, kind in enumerate(values)}
    with database.connect() as writer, database.connect() as reader, writer.cursor() as cursor:
        for table, kind in kinds.items():
            cursor.execute(f"CREATE TABLE {table} (c {kind}, a CHAR(400), b NVARCHAR2(200), d VARCHAR2(400))")
            cursor.execute(f"INSERT INTO {table} (c) VALUES ({values[kind][0]})")
        writer.commit()
        source = read_schema_contents(reader, summed=dict.fromkeys(kinds, groups))
        finish = begin_reading(reader, source)
        for table, kind in kinds.items():
            cursor.execute(f"UPDATE {table} SET c = {values[kind][1]}")
        writer.commit()
        assert finish() == source
        result = compare_copy(source, read_schema_contents(reader, source), source, PossibleRowChanges())
    assert {entry["part"].upper() for entry in result.differences} == kinds.keys()
