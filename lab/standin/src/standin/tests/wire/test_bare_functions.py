"""Stored functions called without parentheses."""

from __future__ import annotations

from collections.abc import Iterator

import oracledb
import pytest

pytestmark = pytest.mark.thorough

_MADE = (
    "create or replace function zz_bare return number is begin return 7; end;",
    "create or replace function zz_optional(a number default 1) return number is begin return a * 10; end;",
    "create or replace function zz_needs(a number) return number is begin return a; end;",
    "create or replace package zz_calls is function three return number; procedure nothing; end;",
    """create or replace package body zz_calls is
      function three return number is begin return 3; end;
      procedure nothing is begin null; end;
    end;""",
    "create table zz_has (zz_bare number, other number)",
    "insert into zz_has values (1, 2)",
    "create table zz_lacks (other number)",
    "insert into zz_lacks values (7)",
    "create synonym zz_alias for zz_bare",
)
_DROPPED = ("synonym zz_alias", "table zz_has", "table zz_lacks", "function zz_bare", "function zz_optional")


@pytest.fixture
def session(his: oracledb.Connection) -> Iterator[oracledb.Connection]:
    """HIS with functions, and a table with a column of the same name."""
    cursor = his.cursor()
    for statement in _MADE:
        cursor.execute(statement)
    yield his
    for name in (*_DROPPED, "function zz_needs", "package zz_calls"):
        cursor.execute(f"drop {name}")


@pytest.mark.parametrize(
    ("sql", "expected"),
    [
        ("select zz_bare from dual", 7),
        ("select zz_bare + zz_optional, 1 from dual", 17),
        ("select his.zz_bare from dual", 7),
        ("select zz_alias from dual", 7),
        ("select zz_calls.three from dual", 3),
        ("select his.zz_calls.three from dual", 3),
        ("select count(*) from zz_lacks where other = zz_bare", 1),
        ("select max(zz_bare) from zz_lacks group by zz_bare order by zz_bare", 7),
        ("select zz_bare from zz_has", 1),
        ("select h.zz_bare from zz_has h", 1),
        ("select other from zz_has where zz_bare = 1", 2),
        ("select x.other from zz_lacks x, zz_has y where y.zz_bare = 1", 7),
        ("select zz_bare from zz_lacks x, zz_has y", 1),
        ("select zz_bare from (select other, 1 one from zz_lacks where other = 7 order by 1) x, zz_has y", 1),
        ("select zz_bare from (select 5 zz_bare from dual)", 5),
        ("with q (zz_bare) as (select 6 from dual) select zz_bare from q", 6),
        ("select zz_bare.other from zz_lacks zz_bare", 7),
    ],
)
def test_a_name_that_is_no_column_calls_the_function(session: oracledb.Connection, sql: str, expected: int) -> None:
    row = session.cursor().execute(sql).fetchone()
    assert row is not None
    assert row[0] == expected


@pytest.mark.parametrize(
    "script",
    [
        "create table zz_new (zz_bare number check (zz_bare < 5))",
        "create table zz_new (zz_bare number); alter table zz_new add constraint zz_small check (zz_bare < 5)",
        "create table zz_new (zz_bare number, twice number generated always as (zz_bare * 2) virtual unique)",
        "create table zz_new (zz_bare number); create unique index zz_twice on zz_new (zz_bare * 2)",
    ],
)
def test_in_a_tables_definition_the_name_is_the_column(session: oracledb.Connection, script: str) -> None:
    cursor = session.cursor()
    try:
        for statement in script.split(";"):
            cursor.execute(statement)
        cursor.executemany("insert into zz_new (zz_bare) values (:1)", [(1,), (2,)])
        with pytest.raises(oracledb.IntegrityError):
            cursor.execute("update zz_new set zz_bare = 9")
    finally:
        cursor.execute("drop table zz_new")


@pytest.mark.parametrize(
    "sql",
    [
        "update zz_has set other = zz_bare",
        "merge into zz_has using dual on (zz_bare = 1) when matched then update set other = zz_bare",
        "merge into zz_lacks using zz_has on (1 = 1) when matched then update set zz_lacks.other = zz_bare",
        "merge into zz_lacks using zz_has on (1 = 0) when not matched then insert values (zz_bare)",
        "merge into zz_lacks using dual on (other = zz_bare + 1) when not matched then insert values (zz_bare - 6)",
        "insert all when zz_bare = 1 then into zz_lacks values (zz_bare) select zz_bare from zz_has",
        "insert all into zz_has values (0, zz_bare - 6) select zz_bare from dual",
    ],
)
def test_in_a_change_a_column_wins(session: oracledb.Connection, sql: str) -> None:
    cursor = session.cursor()
    cursor.execute(sql)
    cursor.execute("select min(other) from (select other from zz_has union all select other from zz_lacks)")
    assert cursor.fetchall() == [(1,)]


@pytest.mark.parametrize(
    "sql",
    [
        "insert into zz_has (zz_bare) values (zz_bare)",
        "insert into zz_has (zz_bare) select zz_bare from dual",
        "merge into zz_has using (select zz_bare n from dual) on (1 = 0) when not matched then insert values (n, 0)",
        "declare n number; begin insert into zz_has values (zz_bare, 0) returning other into n; end;",
    ],
)
def test_an_inserted_value_is_no_column_of_the_target(session: oracledb.Connection, sql: str) -> None:
    cursor = session.cursor()
    cursor.execute(sql)
    assert cursor.execute("select max(zz_bare) from zz_has").fetchall() == [(7,)]


def test_in_changes_and_blocks(session: oracledb.Connection) -> None:
    cursor = session.cursor()
    cursor.execute("insert into zz_lacks values (zz_bare)")
    cursor.execute("update zz_lacks set other = zz_bare + 1 where other = zz_bare")
    assert cursor.rowcount == 2
    out = cursor.var(int)
    cursor.execute(
        """declare n number; zz_optional number := 4;
        begin
          n := zz_bare + zz_optional;
          select n + zz_bare + zz_optional into :out from dual where zz_bare = 7;
        end;""",
        out=out,
    )
    assert out.getvalue() == 22


@pytest.mark.parametrize("name", ["zz_needs", "zz_nowhere", "zz_calls.nothing2", "zz_gone.member"])
def test_what_cannot_be_called_so_is_an_invalid_identifier(session: oracledb.Connection, name: str) -> None:
    shown = ".".join(f'"{part}"' for part in name.upper().split("."))
    with pytest.raises(oracledb.DatabaseError, match=f"ORA-00904: {shown}: invalid identifier") as caught:
        session.cursor().execute(f"select {name} from dual")
    assert caught.value.args[0].offset == 7
