"""A custom site on the emergency server: open a copy, run clients, merge their data."""

import json
import time
from collections import Counter
from collections.abc import Iterator
from contextlib import ExitStack
from dataclasses import replace
from pathlib import Path

import oracledb
import pytest

from lab.core.errors import BadInput
from lab.core.settings import LabSettings
from lab.core.wait import wait_until
from lab.provision.database import SiteDatabase
from lab.results.history import LedgerRecord, first_success_per_operation, load_write_request_records
from lab.schema.tables.queries import LEDGER
from lab.services.emergency.business import SEQUENCE_GAP, EmergencyDbActivationStep, MergeResult
from lab.services.emergency.merge_script import run_merge_script
from lab.services.emergency.own import (
    HospitalEmergencySql,
    prepare_copy_with_hospital_sql,
    read_sequence_restart_values,
    replay_operations_in_main_database,
)
from lab.site.loader import read_site
from lab.site.scaffold import create_site_folder_from_example, default_settings_for_new_site
from lab.workload.config import RateAndTimeouts, WorkloadConfig
from lab.workload.process import WorkloadProcess
from standin.tests.wire.server_thread import ServerThread

LONG = 60  # seconds
COPY = "COPY7"
ENOUGH = 5  # operations of each kind


@pytest.fixture
def main(standin: ServerThread, tmp_path: Path) -> Iterator[SiteDatabase]:
    """Provide the example's schema, whose clients did some business, with a statement of its own for the opening."""
    folder = tmp_path / "clinic"
    create_site_folder_from_example(folder, default_settings_for_new_site(folder))
    (folder / "emergency").mkdir()
    (folder / "emergency" / "day.sql").write_text("DELETE FROM postings WHERE employee_id = 7;\n")
    database = SiteDatabase(read_site(folder), standin.dsn, "Secret1", "manager")
    database.ensure_schema(recreate_outdated=False)
    yield database
    dropped(database)


@pytest.fixture
def copy(main: SiteDatabase) -> Iterator[SiteDatabase]:
    """Provide the same tables under another account, as Data Pump brings them."""
    database = replace(main, site=replace(main.site, owner=COPY))
    database.ensure_schema(recreate_outdated=False)
    yield database
    dropped(database)


def dropped(database: SiteDatabase) -> None:
    with database.connect("system") as connection:
        connection.cursor().execute(f"DROP USER {database.site.owner} CASCADE")


def business(database: SiteDatabase) -> HospitalEmergencySql:
    """Describe the site's business for the emergency server."""
    told = database.site.apply_to_settings(LabSettings(name="clinic")).variables["emergency"]["emergency_server_own"]
    return HospitalEmergencySql(**json.loads(Path(told).read_text()))


def asked(database: SiteDatabase, question: str) -> list[tuple[object, ...]]:
    with database.connect() as connection, connection.cursor() as cursor:
        return list(cursor.execute(question))


def merged(copy: SiteDatabase, main: SiteDatabase) -> MergeResult:
    with copy.connect() as theirs, main.connect() as ours:
        return replay_operations_in_main_database(theirs, ours, business(main), "B1")


def worked(main: SiteDatabase, folder: Path) -> list[LedgerRecord]:
    """Run clients on the copy only, and return their acknowledged operations."""
    module, own = replace(main, dsn="nowhere:1/X").emergency_workload_config(
        "emergency-server", main.dsn, COPY, main.password
    )
    history = folder / "history.jsonl"
    config = WorkloadConfig(
        epoch=time.monotonic(), history=str(history), pace=RateAndTimeouts(request_timeout=10), **own
    )
    with WorkloadProcess(config, folder / "desks.log", module=module) as desks:

        def enough() -> bool:
            done = Counter(kind for _, kind in desks.count_acknowledged().elements())
            return min(done["hire"], done["transfer"]) >= ENOUGH

        wait_until(enough, LONG, "some operations of each kind")
    return first_success_per_operation(load_write_request_records(history))


def test_emergency_data_is_merged_completely_and_once(main: SiteDatabase, copy: SiteDatabase, tmp_path: Path) -> None:
    before = dict(asked(copy, "SELECT sequence_name, last_number FROM user_sequences"))
    with copy.connect() as connection:
        numbers = read_sequence_restart_values(connection)
        for step in EmergencyDbActivationStep:  # each is repeated by the next one, and as a whole on a restart
            prepare_copy_with_hospital_sql(connection, business(main), numbers, step)
    after = dict(asked(copy, "SELECT sequence_name, last_number FROM user_sequences"))
    assert {name: after[name] - before[name] for name in before} == dict.fromkeys(before, SEQUENCE_GAP)  # type: ignore[operator]
    assert asked(copy, f"SELECT COUNT(*) FROM {LEDGER}") == asked(copy, "SELECT 0 FROM dual")
    assert asked(copy, "SELECT COUNT(*) FROM postings WHERE employee_id = 7") == [(0,)]

    done = worked(main, tmp_path)
    first, again = merged(copy, main), merged(copy, main)
    assert first.conflicts == ()
    assert first.new == again.already >= len(done) >= 2 * ENOUGH
    assert again.new == 0
    there = {row["op_key"] for row in main.final_rows({}, {})["operations"]}
    assert {record.key for record in done} <= there
    assert asked(main, "SELECT COUNT(*) FROM postings WHERE file_no <> 'initial'") == [(first.new,)]


def test_rejected_rows_are_listed_as_conflicts(main: SiteDatabase, copy: SiteDatabase, tmp_path: Path) -> None:
    with copy.connect() as connection:
        prepare_copy_with_hospital_sql(connection, business(main), {}, EmergencyDbActivationStep.OPEN)
    done = worked(main, tmp_path)
    with main.connect() as connection, connection.cursor() as cursor:
        cursor.execute("ALTER TABLE employees ADD CONSTRAINT nobody_new CHECK (id < 1000)")
    first = merged(copy, main)
    hired = {record.key for record in done if record.operation == "hire"}
    assert hired <= {conflict.op_key for conflict in first.conflicts}
    assert "ORA-02290" in first.conflicts[0].why
    assert asked(main, f"SELECT COUNT(*) FROM {LEDGER} WHERE kind = 'hire'") == [(0,)], "and nothing half-done"
    assert first.new >= ENOUGH


def test_a_merge_that_loses_its_database_ends_and_is_run_again(
    main: SiteDatabase, copy: SiteDatabase, tmp_path: Path
) -> None:
    with copy.connect() as connection:
        prepare_copy_with_hospital_sql(connection, business(main), {}, EmergencyDbActivationStep.OPEN)
    worked(main, tmp_path)
    with ExitStack() as stack:
        theirs, ours = stack.enter_context(copy.connect()), stack.enter_context(main.connect())
        (number,) = ours.cursor().execute("SELECT SYS_CONTEXT('USERENV', 'SID') FROM dual").fetchone() or (0,)
        with main.connect("system") as system, system.cursor() as cursor:
            cursor.execute("SELECT serial# FROM v$session WHERE sid = :sid", sid=number)
            (serial,) = cursor.fetchone() or (0,)
            cursor.execute(f"ALTER SYSTEM KILL SESSION '{number},{serial}' IMMEDIATE")
        with pytest.raises(oracledb.Error):
            replay_operations_in_main_database(theirs, ours, business(main), "B1")
    assert merged(copy, main).new


def merge_by_script(copy: SiteDatabase, main: SiteDatabase, *script: str) -> MergeResult:
    with copy.connect() as theirs, main.connect() as ours:
        result = run_merge_script(theirs, ours, replace(business(main), merge=script), "B1")
    assert asked(main, "SELECT table_name FROM user_tables WHERE table_name LIKE 'LAB_STAGING%'") == []
    return result


def test_a_script_reads_the_copy_through_any_link_and_gets_exact_values(main: SiteDatabase, copy: SiteDatabase) -> None:
    for database in (main, copy):
        with database.connect() as connection:
            columns = "n NUMBER, t TIMESTAMP(6), d DATE, c CLOB, b BLOB, r RAW(4), v NVARCHAR2(30)"
            connection.cursor().execute(f'CREATE TABLE "Notes" ({columns})')
            connection.cursor().execute("CREATE TABLE lab_staging_0 (n NUMBER)")  # as after kill -9
    with copy.connect() as connection, connection.cursor() as cursor:
        cursor.execute('INSERT INTO "Notes" (n) VALUES (1)')
        values = "12345678901234567.891, SYSTIMESTAMP, SYSDATE, :1, :2, HEXTORAW('00FF'), '王@fang'"
        cursor.execute(f'INSERT INTO "Notes" VALUES ({values})', ["病" * 50_000, bytes(70_000)])
        connection.commit()
    script = """INSERT INTO "Notes" -- ask dba@hospital
      SELECT * FROM his."Notes"@mzyj.hospital.cn e WHERE e.n NOT IN (SELECT n FROM "Notes") AND 'a@b' LIKE 'a_b'"""
    assert [merge_by_script(copy, main, script) for _ in range(2)] == [MergeResult("B1", new=2), MergeResult("B1")]
    query = 'SELECT TO_CHAR(n), t, d, LENGTH(c), DBMS_LOB.GETLENGTH(b), r, v FROM "Notes" ORDER BY n'
    assert asked(main, query) == asked(copy, query)


@pytest.mark.parametrize(
    "table, reason",
    [("departments", "statement 2: ORA-00001"), ("typo", '"TYPO" (both databases must have it): ORA-00942')],
)
def test_a_refused_script_changes_nothing(main: SiteDatabase, copy: SiteDatabase, table: str, reason: str) -> None:
    script = "DELETE FROM postings", f"INSERT INTO departments SELECT * FROM {table}@emergency"
    assert merge_by_script(copy, main, *script).conflicts[0].why.startswith(reason)
    assert asked(main, "SELECT id FROM postings")


@pytest.mark.parametrize(
    "name, table",
    [
        ("MERGE.SQL", "postings"),
        ("back.sql", "postings@emergency"),
        ("merge.sql", "postings@e;\nDELETE FROM postings@e"),
    ],
)
def test_only_the_merge_script_has_links_and_only_to_read(tmp_path: Path, name: str, table: str) -> None:
    create_site_folder_from_example(folder := tmp_path / "clinic", default_settings_for_new_site(folder))
    (folder / "emergency").mkdir()
    (folder / "emergency" / name).write_text(f"INSERT INTO postings SELECT * FROM {table};")
    with pytest.raises(BadInput, match=name):
        read_site(folder)
