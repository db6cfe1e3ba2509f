"""The snapshot and the health checks on a database that lacks a view, and the checks through a blocking driver."""

import asyncio
import re
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from functools import partial
from unittest.mock import Mock

import oracledb
import pytest

from lab.core.errors import QueryRejected
from lab.core.wait import wait_until
from lab.health.checks import capacity, database
from lab.rehearsal.readings import snapshots as states
from lab.rehearsal.run import health
from lab.rehearsal.run.health import Health
from lab.rehearsal.run.record import RunRecord
from lab.replica.docker import dictionary
from lab.results.metadata import RunMetadata
from lab.results.state_diff import diff_replica_snapshots, list_unread_views
from lab.results.store import create_run_folder
from lab.schema.tables.snapshot import read_snapshot

pytestmark = pytest.mark.thorough
VIEWS = sorted({view.split()[0] for _kind, view, *_columns in dictionary.VIEWS} | {"dba_source"})


@pytest.fixture
def connect(standin):
    return partial(oracledb.connect, standin.dsn, user="system", password="manager")


@pytest.fixture
def system(connect) -> Iterator[oracledb.Connection]:
    with connect() as session:
        session.cursor().execute("CREATE USER ward IDENTIFIED BY Secret1 QUOTA UNLIMITED ON users")
        session.cursor().execute("CREATE TABLE ward.beds (id NUMBER)")
        yield session
        session.cursor().execute("DROP USER ward CASCADE")


@pytest.fixture
def hide(monkeypatch: pytest.MonkeyPatch):
    execute = oracledb.Cursor.execute

    def hide_view(view: str) -> None:
        rename = partial(re.sub, rf"\b{re.escape(view)}\b", "no_such_view")
        monkeypatch.setattr(oracledb.Cursor, "execute", lambda self, sql, *args: execute(self, rename(sql), *args))

    return hide_view


@pytest.fixture
def record(tmp_path) -> RunRecord:
    return RunRecord(create_run_folder(RunMetadata(procedure="p"), tmp_path), print)


@pytest.fixture
def check(standin, monkeypatch: pytest.MonkeyPatch):
    """Provide a function that runs a replica's database checks in the way that an installed Oracle client needs."""
    monkeypatch.setattr(oracledb, "is_thin_mode", lambda: False)
    server = Mock(timeout_s=60)
    server.described.database = Mock(dsn=standin.dsn, user="system", password_file=None, accounts=())
    server.described.read_password.return_value = "manager"
    return lambda: asyncio.run(database._query_db_version_and_problems(server))[1]


@pytest.mark.parametrize("view", VIEWS)
def test_a_missing_view_is_named_and_a_dropped_index_is_still_found(system, hide, view: str) -> None:
    hide(view)
    system.cursor().execute("CREATE INDEX ward.beds_ix ON ward.beds (id)")
    before = {"database": dictionary.read_data_dictionary(system)}
    system.cursor().execute("DROP INDEX ward.beds_ix")
    (change,) = diff_replica_snapshots(before, {"database": dictionary.read_data_dictionary(system)})
    (unread,) = list_unread_views(before)
    assert unread.startswith(f"{view.upper()}: ORA-00942")
    assert change.name == "INDEX WARD.BEDS_IX"
    assert not change.harmless


def test_the_columns_of_an_invalid_view_are_not_compared(system) -> None:
    cursor = system.cursor()
    with suppress(oracledb.DatabaseError):  # the warning that it does not compile
        cursor.execute("CREATE FORCE VIEW ward.night_beds AS SELECT id, shift FROM ward.beds")
    before = {"database": dictionary.read_data_dictionary(system)}
    cursor.execute("ALTER TABLE ward.beds ADD (shift CHAR(1))")
    changed = diff_replica_snapshots(before, {"database": dictionary.read_data_dictionary(system)})
    assert [item.name for item in changed] == ["COLUMN WARD.BEDS.SHIFT"]
    cursor.execute("ALTER TABLE ward.beds DROP COLUMN shift")
    assert list(diff_replica_snapshots(before, {"database": dictionary.read_data_dictionary(system)})) == []
    cursor.execute("DROP VIEW ward.night_beds")


@pytest.mark.parametrize(("password", "error"), [("manager", "DBA_ROLES: ORA-00942"), ("wrong", "ORA-01017")])
def test_the_snapshot_stores_the_ora_code(connect, hide, record, monkeypatch, password: str, error: str) -> None:
    hide("dba_roles")
    monkeypatch.setattr(states, "TIMEOUT_S", 0)
    monkeypatch.setattr(states, "connect_as_system", lambda *_: connect(password=password))
    monkeypatch.setattr(states, "read_settings_of_all_components", lambda *_: {})
    monkeypatch.setattr(states, "find_primary_database", Mock())
    monkeypatch.setattr(states, "list_replica_components", lambda _: [])
    monkeypatch.setattr(states.Snapshots, "_read_data", lambda _: ({}, 0))
    states.Snapshots(Mock(), record).begin()
    assert record.folder.run.failed_queries["as-before"][0].startswith(error)


def test_a_rejected_query_ends_a_wait(system, hide) -> None:
    hide("user_tables")
    with pytest.raises(QueryRejected, match="USER_TABLES: ORA-00942"):
        wait_until(lambda: read_snapshot(system), 60, "the data")


@pytest.mark.parametrize(("name", "code"), [("gv$lock", "ORA-00942"), ("expiry_date", "ORA-00904")])
def test_a_rejected_health_check_is_stored_and_is_no_error(check, hide, record, monkeypatch, name, code) -> None:
    hide(name)
    problems = check()
    status = Mock(checked=problems, errors=[problem for problem in problems if problem.severity == "error"])
    monkeypatch.setattr(health, "_run_quick_health_checks", lambda _: [])
    monkeypatch.setattr(health, "run_replica_health_checks", lambda _, **options: status)
    store = Health(Mock(), Mock(), record)._record_status
    assert health.wait_for_steady_state(Mock(), 0, on_status=store) == []
    assert code in record.folder.run.failed_queries["steady-state"][0]


def test_a_lock_is_reported_with_its_instance(system, check, monkeypatch) -> None:
    monkeypatch.setattr(database, "LOCK_HELD_S", 0)
    system.cursor().execute("LOCK TABLE ward.beds IN EXCLUSIVE MODE")
    (problem,) = check()
    assert problem.matches("lock-held:WARD.BEDS")
    assert problem.text.endswith("in instance 1")


def test_a_row_lock_is_reported_once_it_blocks_a_session(system, connect, check, monkeypatch) -> None:
    monkeypatch.setattr(database, "LOCK_HELD_S", 0)
    monkeypatch.setattr(database, "IDLE_ON_REPLICA_S", 3600)
    system.cursor().execute("INSERT INTO ward.beds VALUES (1)")
    system.commit()
    with connect() as waiter, ThreadPoolExecutor(1) as pool, connect() as holder:
        holder.cursor().execute("DELETE FROM ward.beds")
        assert check() == []
        pool.submit(waiter.cursor().execute, "DELETE FROM ward.beds")
        (problem,) = wait_until(check, 60, "the blocker")
    assert problem.matches("lock-held:WARD.BEDS")


@pytest.mark.parametrize(("code", "cause"), [("3001", "encryption"), ("3010", "11g"), ("3015", "verifier")])
def test_a_limit_of_thin_mode_is_explained(check, monkeypatch, code: str, cause: str) -> None:
    error = oracledb.OperationalError(f"DPY-6005: cannot connect to database\nDPY-{code}: not supported")
    monkeypatch.setattr(oracledb, "connect", Mock(side_effect=error))
    (problem,) = check()
    assert cause in problem.text
    assert "--oracle-client" in problem.text


def test_a_long_statement_is_named_and_an_idle_session_is_not(system, connect, check) -> None:
    system.cursor().execute("INSERT INTO ward.beds SELECT level FROM dual CONNECT BY level <= 3000")
    system.commit()
    report = "SELECT COUNT(*) FROM ward.beds a, ward.beds b, ward.beds c WHERE a.id + c.id > b.id * 2"
    with connect(program="statistics") as session, ThreadPoolExecutor(1) as pool:
        session.call_timeout = 90_000
        pool.submit(lambda: session.cursor().execute(report).fetchall())
        try:
            (problem,) = wait_until(check, 30, "the report", interval=2)
        finally:
            session.cancel()
    assert problem.matches("long-running:statistics")
    assert "1 of SYSTEM" in problem.text


def test_the_queries_of_the_databases_limits_give_figures_or_say_not_checked(standin, monkeypatch) -> None:
    async def read_codes() -> list[set[str]]:
        codes = []
        async with oracledb.connect_async(standin.dsn, user="system", password="manager") as session:
            for item in capacity.CAPACITIES:
                codes.append({str(problem.code) async for problem in item.find_problems(session)})
        return codes

    not_read = {"capacity-not-read"}
    assert asyncio.run(read_codes()) == [set(), not_read, not_read, set()]
    monkeypatch.setattr(capacity, "WARNING_PERCENT", 0)
    assert asyncio.run(read_codes()) == [{"tablespace-full"}, not_read, not_read, {"process-limit"}]
