"""Data Pump in table mode: a table comes with its own, and with nothing else of its schema."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path

import oracledb
import pytest

from standin.datapump.export import Export
from standin.datapump.imports import Import
from standin.datapump.messages import Log
from standin.datapump.parameters import parse

from .server_thread import ServerThread

MADE = (
    "create table letters (id number primary key, note varchar2(20))",
    "create package letter_desk is type t_letter is record (id number); procedure send(p t_letter); end;",
    "create synonym mails for letters",
    "create trigger letters_note before insert on letters for each row begin :new.note := 'stamped'; end;",
)


@pytest.fixture
def system(standin: ServerThread) -> Iterator[oracledb.Connection]:
    with oracledb.connect(user="system", password="manager", dsn=standin.dsn) as session:
        yield session
        with suppress(oracledb.Error):
            session.cursor().execute("drop user elsewhere cascade")


@pytest.fixture
def schema(his: oracledb.Connection) -> Iterator[oracledb.Connection]:
    with his.cursor() as cursor:
        for statement in MADE:
            cursor.execute(statement)
        yield his
        for statement in ("drop synonym mails", "drop package letter_desk", "drop table letters"):
            cursor.execute(statement)


def test_a_table_brings_its_trigger_and_no_other_program(
    schema: oracledb.Connection,
    system: oracledb.Connection,
    postgres_dsn: str,
    tmp_path: Path,
) -> None:
    words = [f"directory={tmp_path}", "nologfile=y", "dumpfile=letters.dmp", "tables=HIS.LETTERS"]
    Export(postgres_dsn, parse(words, "x.log"), Log(), "SYS").run()
    log = Log()
    Import(postgres_dsn, parse([*words, "remap_schema=HIS:ELSEWHERE"], "x.log"), log).run()
    assert log.errors == 0
    there = "select object_type, object_name from dba_objects where owner = 'ELSEWHERE'"
    objects = system.cursor().execute(f"{there} and object_type <> 'INDEX' order by 1")
    assert objects.fetchall() == [("TABLE", "LETTERS"), ("TRIGGER", "LETTERS_NOTE")]


@pytest.mark.parametrize("options", [[], ["exclude=ref_constraint"]])
def test_disabled_constraints_are_imported_as_disabled(
    system: oracledb.Connection, standin: ServerThread, postgres_dsn: str, tmp_path: Path, options: list[str]
) -> None:
    admin = system.cursor()
    for user in ("sender", "elsewhere"):
        admin.execute(f"create user {user} identified by sesame")
        admin.execute(f"grant create session, create table, unlimited tablespace to {user}")
    with oracledb.connect(user="sender", password="sesame", dsn=standin.dsn) as sender:
        sender.cursor().execute("create table wards (id number constraint wards_pk primary key)")
        sender.cursor().execute(
            "create table beds (id number constraint beds_pk primary key disable,"
            " ward number constraint beds_fk references wards disable,"
            " state varchar2(9) constraint beds_ck check (state like 'f%') disable)"
        )
        sender.cursor().execute("insert into beds values (1, 7, 'broken')")
        sender.commit()
    words = [f"directory={tmp_path}", "nologfile=y", "dumpfile=beds.dmp", "schemas=SENDER"]
    Export(postgres_dsn, parse(words, "x.log"), Log(), "SYS").run()
    admin.execute("drop user sender cascade")
    log = Log()
    Import(postgres_dsn, parse([*words, *options, "remap_schema=SENDER:ELSEWHERE"], "x.log"), log).run()
    assert log.errors == 0
    with oracledb.connect(user="elsewhere", password="sesame", dsn=standin.dsn) as copy, copy.cursor() as cursor:
        cursor.execute("select constraint_name from user_constraints where status = 'DISABLED' order by 1")
        names = [name for (name,) in cursor.fetchall()]
        assert names == (["BEDS_CK", "BEDS_PK"] if options else ["BEDS_CK", "BEDS_FK", "BEDS_PK"])
        cursor.execute("alter table beds enable constraint beds_pk")
        for name in set(names) - {"BEDS_PK"}:
            with pytest.raises(oracledb.DatabaseError, match=r"ORA-0229[38]"):
                cursor.execute(f"alter table beds enable constraint {name}")


def test_rows_come_after_the_right_to_store_them(
    system: oracledb.Connection,
    standin: ServerThread,
    postgres_dsn: str,
    tmp_path: Path,
) -> None:
    admin = system.cursor()
    admin.execute("create user sender identified by sesame")
    admin.execute("create user elsewhere identified by sesame")
    admin.execute("grant create session, create table, unlimited tablespace to sender")
    with oracledb.connect(user="sender", password="sesame", dsn=standin.dsn) as sender:
        sender.cursor().execute("create table crates (id number)")
        sender.cursor().execute("insert into crates values (1)")
        sender.commit()
    words = [f"directory={tmp_path}", "nologfile=y", "dumpfile=crates.dmp", "schemas=SENDER"]
    Export(postgres_dsn, parse(words, "x.log"), Log(), "SYS").run()
    log = Log()
    Import(postgres_dsn, parse([*words, "remap_schema=SENDER:ELSEWHERE"], "x.log"), log).run()
    admin.execute("drop user sender cascade")
    assert log.errors == 0
    assert admin.execute("select id from elsewhere.crates").fetchall() == [(1,)]
