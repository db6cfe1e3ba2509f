"""Constraints switched off and on, identities, defaults, read-only tables and views, changes through queries."""

from __future__ import annotations

from collections.abc import Iterator

import oracledb
import pytest

NAMES = ("child", "parent", "kept", "filled", "copied")


@pytest.fixture
def cursor(his: oracledb.Connection) -> Iterator[oracledb.Cursor]:
    cursor = his.cursor()
    yield cursor
    his.rollback()
    for name in NAMES:
        cursor.execute(
            "begin execute immediate 'drop table "
            + name
            + " cascade constraints'; exception when others then null; end;"
        )


def refused(cursor: oracledb.Cursor, sql: str, message: str) -> None:
    with pytest.raises(oracledb.DatabaseError, match=message):
        cursor.execute(sql)


def rows(cursor: oracledb.Cursor, sql: str) -> list[tuple[object, ...]]:
    return [tuple(row) for row in cursor.execute(sql).fetchall()]


def test_a_check_is_switched_off_and_on(cursor: oracledb.Cursor) -> None:
    cursor.execute("create table kept (a number, constraint kept_ck check (a > 0) disable)")
    cursor.execute("insert into kept values (-1)")
    refused(cursor, "alter table kept enable constraint kept_ck", r"ORA-02293: cannot validate \(HIS.KEPT_CK\)")
    status = "select status, validated from user_constraints where constraint_name = 'KEPT_CK'"
    assert rows(cursor, status) == [("DISABLED", "NOT VALIDATED")]
    cursor.execute("alter table kept enable novalidate constraint kept_ck")
    assert rows(cursor, status) == [("ENABLED", "NOT VALIDATED")]
    refused(cursor, "insert into kept values (-2)", "ORA-02290")
    cursor.execute("delete from kept")
    cursor.execute("alter table kept modify constraint kept_ck enable validate")
    assert rows(cursor, status) == [("ENABLED", "VALIDATED")]
    refused(cursor, "alter table kept disable constraint nothing", "ORA-02431")
    refused(cursor, "alter table kept enable constraint nothing", "ORA-02430")
    refused(cursor, "alter table kept drop constraint nothing", "ORA-02443")


def test_a_key_takes_those_that_refer_to_it_along(cursor: oracledb.Cursor) -> None:
    cursor.execute("create table parent (id number constraint parent_pk primary key)")
    cursor.execute("create table child (p number constraint child_fk references parent (id))")
    cursor.execute("insert into parent values (1)")
    refused(cursor, "alter table parent disable primary key", "ORA-02297")
    cursor.execute("alter table parent disable primary key cascade")
    cursor.execute("insert into parent values (1)")
    cursor.execute("insert into child values (9)")
    refused(cursor, "alter table parent enable primary key", r"ORA-02437: cannot validate \(HIS.PARENT_PK\)")
    cursor.execute("delete from parent where rownum = 1")
    cursor.execute("alter table parent enable primary key")
    refused(cursor, "alter table child enable constraint child_fk", r"ORA-02298: cannot validate \(HIS.CHILD_FK\)")
    cursor.execute("update child set p = 1")
    cursor.execute("alter table child enable constraint child_fk")
    refused(cursor, "insert into child values (9)", "ORA-02291")
    refused(cursor, "alter table parent drop primary key", "ORA-02273")
    cursor.execute("alter table parent drop primary key cascade")


def test_keys_are_compared_once_a_statement_has_changed_all_of_its_rows(cursor: oracledb.Cursor) -> None:
    cursor.execute(
        "create table kept (id number constraint kept_pk primary key, main number constraint kept_fk references kept, "
        "place number not null constraint kept_uq unique, code varchar2(9))"
    )
    cursor.execute("create unique index kept_code on kept (code)")
    cursor.execute("insert into kept select level, 1, level, 'C' || level from dual connect by level <= 3")
    cursor.execute("update kept set id = id + 1, main = main + 1")
    cursor.execute("update kept set place = 4 - place, code = 'C' || (4 - place)")
    cursor.execute("begin update kept set id = id + 1, main = main + 1; end;")
    cursor.execute(
        "merge into kept using (select 3 id, 2 place from dual union all select 4, 3 from dual) n "
        "on (kept.id = n.id) when matched then update set kept.place = n.place"
    )
    kept = [(3, 3, 2, "C3"), (4, 3, 3, "C2"), (5, 3, 1, "C1")]
    assert rows(cursor, "select * from kept order by 1") == kept
    refused(cursor, "update kept set place = 1", r"ORA-00001: unique constraint \(HIS.KEPT_UQ\) violated")
    refused(cursor, "update kept set code = 'C1' where id = 3", r"ORA-00001: unique constraint \(HIS.KEPT_CODE\)")
    refused(cursor, "begin update kept set id = 3, main = 3; end;", r"ORA-00001: unique constraint \(HIS.KEPT_PK\)")
    cursor.execute("begin update kept set id = id * 0, main = null; exception when dup_val_on_index then null; end;")
    assert rows(cursor, "select * from kept order by 1") == kept
    cursor.execute("create table child (id number references kept)")
    assert rows(cursor, "select trigger_name from user_triggers where table_name = 'KEPT'") == []


@pytest.mark.parametrize("change", ["update kept set id = id * 0", "begin update kept set id = id * 0; end;"])
def test_the_first_change_of_keys_is_checked_too(cursor: oracledb.Cursor, change: str) -> None:
    cursor.execute("create table kept (id number primary key)")
    cursor.execute("insert into kept select level from dual connect by level <= 2")
    refused(cursor, change, "ORA-00001")
    assert rows(cursor, "select id from kept order by 1") == [(1,), (2,)]


def test_a_program_that_meets_a_key_twice_is_run_once(cursor: oracledb.Cursor) -> None:
    """What it has done outside its transaction cannot be undone."""
    cursor.execute("create table kept (id number primary key)")
    cursor.execute("insert into kept select level from dual connect by level <= 2")
    cursor.execute("create sequence counted")
    try:
        block = "declare n number; begin n := counted.nextval; update kept set id = id * 0; end;"
        refused(cursor, block, "ORA-00001")
        assert rows(cursor, "select counted.nextval from dual") == [(2,)]
    finally:
        cursor.execute("drop sequence counted")


def test_an_identity_takes_no_value_and_a_default_takes_the_place_of_null(cursor: oracledb.Cursor) -> None:
    cursor.execute(
        "create table kept (id number generated always as identity, a number default on null 7, "
        "b number generated always as (a * 2) virtual)"
    )
    cursor.execute("insert into kept (a) values (null)")
    cursor.execute("insert into kept (id, a) values (default, 1)")
    refused(cursor, "insert into kept (id, a) values (9, 1)", "ORA-32795")
    refused(cursor, "update kept set id = 9 where id = 1", "ORA-32796")
    refused(cursor, "insert into kept (b) values (1)", "ORA-54013")
    assert rows(cursor, "select id, a, b from kept order by id") == [(1, 7, 14), (2, 1, 2)]
    assert rows(cursor, "select trigger_name from user_triggers where table_name = 'KEPT'") == []
    cursor.execute("create table filled (id number generated by default on null as identity (start with 5), a number)")
    cursor.executemany("insert into filled values (:1, :2)", [(None, 1), (2, 2), (None, 3)])
    assert rows(cursor, "select id from filled order by a") == [(5,), (2,), (6,)]


def test_a_read_only_table_and_a_read_only_view_take_no_change(cursor: oracledb.Cursor) -> None:
    cursor.execute("create table kept (a number)")
    cursor.execute("create or replace view seen as select a from kept with read only")
    refused(cursor, "insert into seen values (1)", "ORA-42399")
    cursor.execute("create or replace view seen as select a from kept where a > 5 with check option constraint seen_ck")
    refused(cursor, "insert into seen values (1)", "ORA-01402")
    cursor.execute("drop view seen")
    refused(cursor, "create view seen as select a + 1 from kept", "ORA-00998")
    refused(cursor, "create or replace view seen as select x from kept", "ORA-00904")
    cursor.execute("alter table kept read only")
    refused(cursor, "delete from kept", 'ORA-12081: update operation not allowed on table "HIS"."KEPT"')
    cursor.execute("alter table kept read write")
    cursor.execute("insert into kept values (1)")


def test_a_table_made_of_a_query_keeps_names_and_rules(cursor: oracledb.Cursor) -> None:
    cursor.execute("create table copied (id primary key, name not null) as select 1, 'x' from dual")
    refused(cursor, "insert into copied values (1, 'y')", "ORA-00001")
    refused(cursor, "insert into copied values (2, null)", "ORA-01400")
    refused(cursor, "create table filled as select id + 1 from copied", "ORA-00998")
    cursor.execute("insert into copied values (2, 'x')")
    refused(cursor, "create unique index copied_name on copied (name)", "ORA-01452")
    cursor.execute("create bitmap index copied_name on copied (name)")
    cursor.execute("alter table copied set unused (name)")
    assert rows(cursor, "select * from copied order by 1") == [(1,), (2,)]


def test_all_numbers_of_one_row_are_the_same(cursor: oracledb.Cursor) -> None:
    cursor.execute("create sequence counted")
    try:
        assert rows(cursor, "select counted.nextval, counted.nextval, counted.currval from dual") == [(1, 1, 1)]
        cursor.execute("create table kept (a number, b varchar2(5))")
        cursor.execute("create table filled (a number)")
        cursor.execute(
            "insert all into kept values (counted.nextval, x) into filled values (counted.currval) "
            "select 'a' x from dual union all select 'b' from dual"
        )
        assert cursor.rowcount == 4
        assert rows(cursor, "select k.a, f.a from kept k, filled f where k.a = f.a order by 1") == [(2, 2), (3, 3)]
    finally:
        cursor.execute("drop sequence counted")


def test_rows_are_changed_through_queries_and_numbered(cursor: oracledb.Cursor) -> None:
    cursor.execute("create table kept (a number, b varchar2(5))")
    cursor.execute("insert into (select a, b from kept) values (5, 'x')")
    cursor.execute("insert into kept values (6, 'y')")
    cursor.execute("update (select a, b from kept where b = 'x') set a = 7")
    cursor.execute("delete from (select * from kept k where k.b = 'y') where a > 0")
    assert rows(cursor, "select a, b from kept") == [(7, "x")]
    cursor.execute("insert into kept select level, 'n' from dual connect by level <= 3")
    cursor.execute("update kept set a = rownum * 10 where b = 'n'")
    assert rows(cursor, "select a from kept where b = 'n' order by 1") == [(10,), (20,), (30,)]
    refused(
        cursor,
        "merge into kept t using (select 7 a from dual union all select 7 from dual) s on (t.a = s.a) "
        "when matched then update set b = 'z'",
        "ORA-30926",
    )


def test_rights_are_given_on_columns(cursor: oracledb.Cursor) -> None:
    cursor.execute("create table kept (a number, b number)")
    cursor.execute("grant update (b), select on kept to public")
    refused(cursor, "grant select (b) on kept to public", "ORA-00969")
