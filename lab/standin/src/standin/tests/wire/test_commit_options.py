"""A commit that would not be durable on Oracle is refused. The durable forms commit."""

from __future__ import annotations

from collections.abc import Iterator

import oracledb
import pytest

PLACES = (
    "{}",
    "begin {}; end;",
    "begin execute immediate q'[{}]'; end;",
    "begin savepoint s; execute immediate q'[begin {}; end;]'; end;",
)
NOT_DURABLE = (
    "COMMIT WRITE BATCH NOWAIT",
    "commit work write nowait immediate",
    "commit comment 'a;b' write /* fast */ NoWait",
    "commit nowait",
)
DURABLE = ("commit work", "commit write", "commit write batch wait", "commit comment 'NOWAIT' /* nowait */")


@pytest.fixture
def cursor(his: oracledb.Connection) -> Iterator[oracledb.Cursor]:
    """Provide a cursor, and the empty table `commits`."""
    with his.cursor() as cursor:
        cursor.execute("create table commits (n number)")
        yield cursor
        cursor.execute("drop table commits")


def count_rows(cursor: oracledb.Cursor) -> int:
    cursor.execute("select n from commits")
    return len(cursor.fetchall())


@pytest.mark.parametrize("place", PLACES)
def test_nowait_is_refused_and_the_transaction_stays_open(cursor: oracledb.Cursor, place: str) -> None:
    cursor.execute("insert into commits values (1)")
    for statement in NOT_DURABLE:
        with pytest.raises(oracledb.DatabaseError, match=r"ORA-03001.*COMMIT NOWAIT"):
            cursor.execute(place.format(statement))
    assert count_rows(cursor) == 1
    cursor.execute("rollback")
    assert count_rows(cursor) == 0


@pytest.mark.parametrize(
    "place", [*PLACES, "declare x number; begin {}; select n into x from commits for update nowait; end;"]
)
def test_the_durable_forms_commit(cursor: oracledb.Cursor, place: str) -> None:
    for statement in DURABLE:
        cursor.execute("truncate table commits")
        cursor.execute("insert into commits values (1)")
        cursor.execute(place.format(statement))
        cursor.execute("rollback")
        assert count_rows(cursor) == 1


def test_a_stored_procedure_with_nowait_is_refused(his: oracledb.Connection) -> None:
    with pytest.raises(oracledb.DatabaseError, match=r"ORA-03001.*COMMIT NOWAIT"):
        his.cursor().execute("create procedure commit_fast is begin commit write nowait; end;")


@pytest.mark.parametrize(
    "setting", ["commit_wait = nowait", "commit_write = 'BATCH,NOWAIT'", "commit_write = batch, nowait"]
)
def test_the_session_parameters_are_refused(his: oracledb.Connection, setting: str) -> None:
    for place in ("{}", "begin execute immediate q'[{}]'; end;"):
        with pytest.raises(oracledb.DatabaseError, match=r"ORA-03001.*COMMIT_W"):
            his.cursor().execute(place.format(f"alter session set {setting}"))
