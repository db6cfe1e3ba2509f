"""Installation scripts ask for the number of the error that a definition gave: directly, and in PL/SQL."""

from __future__ import annotations

from collections.abc import Iterator

import oracledb
import pytest

from .server_thread import ServerThread

MADE = (
    "create table t (id number constraint t_pk primary key, a varchar2(5) not null, b number)",
    "alter table t add constraint t_ck check (b > 0)",
    "create sequence s",
    "create index t_i on t (b)",
    "create view v as select * from t",
    "create procedure p is begin null; end;",
    "create synonym sy for t",
    "create type ty as object (a number)",
)
FAILING = {
    "create table t (a number)": 955,
    "create table v (a number)": 955,
    "create table p (a number)": 955,
    "create table sy (a number)": 955,
    "create sequence s": 955,
    "create index t_i on t (a)": 955,
    "create view t as select 1 a from dual": 955,
    "create procedure t is begin null; end;": 955,
    "create function p return number is begin return 1; end;": 955,
    "create synonym t for v": 955,
    "create type ty as object (a number)": 955,
    "drop sequence nope": 2289,
    "alter sequence nope increment by 2": 2289,
    "drop table nope": 942,
    "drop table v": 942,
    "drop view t": 942,
    "truncate table nope": 942,
    "alter table nope add (a number)": 942,
    "create index nope_i on nope (a)": 942,
    "drop index nope": 1418,
    "alter index nope rebuild": 1418,
    "drop procedure nope": 4043,
    "drop function p": 4043,
    "drop package nope": 4043,
    "drop type nope": 4043,
    "alter procedure nope compile": 4043,
    "drop trigger nope": 4080,
    "drop materialized view nope": 12003,
    "alter table t add b number": 1430,
    "alter table t drop column nope": 904,
    "alter table t modify nope number": 904,
    "alter table t drop constraint nope": 2443,
    "alter table t modify a not null": 1442,
    "alter table t modify (a varchar2(5) not null)": 1442,
    "alter table t add primary key (b)": 2260,
    "alter table t add unique (id)": 2261,
    "alter table t add constraint t_pk unique (b)": 2264,
    "alter table t add constraint t_ck check (b > 1)": 2264,
    "create index t_j on t (b)": 1408,
}


@pytest.fixture(scope="module")
def owner(standin: ServerThread) -> Iterator[oracledb.Cursor]:
    """A user with one object of each kind."""
    with oracledb.connect(user="system", password="manager", dsn=standin.dsn) as system:
        cursor = system.cursor()
        cursor.execute("create user zz_install identified by zz quota unlimited on users")
        cursor.execute("grant connect, resource, create view, create synonym, create materialized view to zz_install")
        with oracledb.connect(user="zz_install", password="zz", dsn=standin.dsn) as connection:
            for statement in MADE:
                connection.cursor().execute(statement)
            yield connection.cursor()
        cursor.execute("drop user zz_install cascade")


@pytest.mark.parametrize("statement", FAILING)
def test_a_definition_fails_with_oracles_number(owner: oracledb.Cursor, statement: str) -> None:
    with pytest.raises(oracledb.DatabaseError, match=f"^ORA-{FAILING[statement]:05d}"):
        owner.execute(statement)
    code = owner.var(int)
    block = "begin execute immediate :text; exception when others then :code := sqlcode; end;"
    owner.execute(block, text=statement, code=code)
    assert code.getvalue() == -FAILING[statement]


def test_an_expected_error_is_passed_over_and_any_other_raised(owner: oracledb.Cursor) -> None:
    block = "begin execute immediate '{}'; exception when others then if sqlcode != -955 then raise; end if; end;"
    owner.execute(block.format("create table t (a number)"))
    with pytest.raises(oracledb.DatabaseError, match="ORA-00942"):
        owner.execute(block.format("drop table nope"))


def test_an_exception_of_the_programs_own_stands_for_the_number(owner: oracledb.Cursor) -> None:
    caught = owner.var(str)
    for number, statement in ((-1430, "alter table t add b number"), (-2289, "drop sequence nope")):
        owner.execute(
            f"declare known exception; pragma exception_init(known, {number}); "
            f"begin execute immediate '{statement}'; exception when known then :caught := 'known'; end;",
            caught=caught,
        )
        assert caught.getvalue() == "known"
        caught.setvalue(0, None)


def test_the_type_that_a_column_has_is_no_change(owner: oracledb.Cursor) -> None:
    """Also where a view uses it."""
    owner.execute("alter table t modify (a varchar2(5), b number)")
