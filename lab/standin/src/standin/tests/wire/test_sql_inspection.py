"""The questions of inspection checklists, and of a DBA in trouble: each has an answer that says what is there."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path
from threading import Thread

import oracledb
import pytest

from standin.tests.wait import wait_until

from .server_thread import ServerThread

pytestmark = pytest.mark.thorough

QUESTIONS = Path(__file__).with_name("inspection_questions.sql").read_text().split(";\n")
WAITS = "select waiting_session, holding_session, lock_type, mode_held, mode_requested from dba_waiters"


@pytest.fixture
def system(standin: ServerThread) -> Iterator[oracledb.Cursor]:
    with oracledb.connect(user="system", password="manager", dsn=standin.dsn) as connection:
        yield connection.cursor()


@pytest.fixture
def waiting(standin: ServerThread, system: oracledb.Cursor) -> Iterator[tuple[int, int]]:
    """Two sessions want the same row: the numbers of the one that waits and of the one that has it."""
    system.execute("create table zz_bed (id number primary key, patient varchar2(20))")
    system.execute("insert into zz_bed values (1, null)")
    system.connection.commit()
    change = "update zz_bed set patient = :who where id = 1"
    own = "select sys_context('userenv', 'sid') from dual"
    try:
        with oracledb.connect(user="system", password="manager", dsn=standin.dsn) as other:
            second = other.cursor()
            sids = [int(cursor.execute(own).fetchone()[0]) for cursor in (second, system)]
            system.execute(change, who="Li")
            thread = Thread(target=second.execute, args=(change,), kwargs={"who": "Wu"})
            thread.start()
            with oracledb.connect(user="system", password="manager", dsn=standin.dsn) as third:
                look = third.cursor()
                wait_until(lambda: look.execute(WAITS).fetchone(), 30, "the second session to wait")
            yield sids[0], sids[1]
            system.connection.rollback()
            thread.join(30)
    finally:
        system.execute("drop table zz_bed")


def test_every_question_is_answered(system: oracledb.Cursor) -> None:
    assert len(QUESTIONS) > 120
    refused = {}
    for question in QUESTIONS:
        try:
            system.execute(question).fetchall()
        except oracledb.Error as error:
            refused[question] = str(error)
    assert refused == {}


def test_used_and_free_space_are_the_file(system: oracledb.Cursor) -> None:
    sums = (
        f"(select sum(bytes) from {view} where tablespace_name = 'USERS')"
        for view in ("dba_segments", "dba_free_space", "dba_data_files")
    )
    used, free, whole = system.execute(f"select {', '.join(sums)} from dual").fetchone()
    assert used > 0
    assert free > 0
    assert used + free == whole


def test_who_waits_for_whom(standin: ServerThread, waiting: tuple[int, int], system: oracledb.Cursor) -> None:
    waits, holds = waiting
    row = (waits, holds, "Transaction", "Exclusive", "Exclusive")
    assert system.execute(WAITS).fetchall() == [row]
    assert system.execute("select holding_session from dba_blockers").fetchall() == [(holds,)]
    queue = "select sid, block, sign(request) from v$lock"
    queue += " where (id1, id2) in (select id1, id2 from v$lock where request > 0) order by request"
    assert system.execute(queue).fetchall() == [(holds, 1, 0), (waits, 0, 1)]
    holder = "select s.sid from v$session s, v$transaction t where s.taddr = t.addr and s.sid = :sid"
    assert system.execute(holder, sid=holds).fetchall() == [(holds,)]
    event = "select event from v$session_wait where wait_class <> 'Idle'"
    assert system.execute(event).fetchall() == [("enq: TX - row lock contention",)]
    lock = "select object_name from v$locked_object l join dba_objects o using (object_id) where session_id = :s"
    assert system.execute(lock, s=holds).fetchall() == [("ZZ_BED",)]


def test_without_a_wait_nobody_blocks(system: oracledb.Cursor) -> None:
    assert system.execute("select count(*) from dba_waiters").fetchone() == (0,)
    assert system.execute("select count(*) from dba_blockers").fetchone() == (0,)
