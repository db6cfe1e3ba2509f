"""Which conditions take a LOB (Oracle's SecureFiles and Large Objects Developer's Guide, release 19, table 7-1)."""

from __future__ import annotations

from collections.abc import Iterator

import oracledb
import pytest

REFUSED = [
    "select 1 from t where c = 'x'",
    "select 1 from t where v < n",
    "select 1 from t where b <> hextoraw('00')",
    "select 1 from t where c in ('x', 'y')",
    "select 1 from t where v in ('y', n)",
    "select 1 from t where v in (select c from t)",
    "select 1 from t where v = any (select c from t)",
    "select 1 from t where (v, c) in (('x', 'x'))",
    "select 1 from t where v between 'a' and c",
    "select 1 from (select c as d from t) where d = 'x'",
    "select 1 from t join t u using (c)",
    "select case c when 'x' then 1 end from t",
    "select max(n) from t",
    "select distinct n from t",
    "select v from t group by v, n",
    "select v from t order by n",
    "select n from t union select n from t",
]
TAKEN = [
    "c like 'x%'",
    "n is not null",
    "to_char(c) = 'x'",
    "dbms_lob.substr(n) in ('x', 'y')",
    "dbms_lob.compare(c, c) = 0",
    "length(b) = 1",
    "v in (select v from t where c like 'x')",
]


@pytest.fixture
def cursor(his: oracledb.Connection) -> Iterator[oracledb.Cursor]:
    with his.cursor() as cursor:
        cursor.execute("create table t (v varchar2(9), c clob, n nclob, b blob)")
        cursor.execute("insert into t values ('x', 'x', 'x', hextoraw('00'))")
        yield cursor
        cursor.execute("drop table t purge")


def test_lobs_are_compared_with_nothing(cursor: oracledb.Cursor) -> None:
    for text in REFUSED:
        with pytest.raises(oracledb.DatabaseError, match="ORA-00932"):
            cursor.execute(text).fetchall()
            pytest.fail(text)


def test_other_conditions_take_lobs(cursor: oracledb.Cursor) -> None:
    for condition in TAKEN:
        assert cursor.execute(f"select v from t where {condition}").fetchall() == [("x",)], condition


def test_plsql_compares_its_variables(cursor: oracledb.Cursor) -> None:
    result = cursor.var(str)
    cursor.execute("declare a clob := 'x'; begin if a = 'x' and a in ('x') then :1 := 'same'; end if; end;", [result])
    assert result.getvalue() == "same"
