"""Rules of Oracle's that PostgreSQL has not: a migration that Oracle refuses must be refused here too.

Each is taken from Oracle's SQL Language Reference or its Error Messages, release 19.
"""

from __future__ import annotations

from collections.abc import Iterator

import oracledb
import pytest

from .server_thread import ServerThread

# The last statement is refused so; those before it are taken.
REFUSED = {
    "ORA-00902": ["create table t (a boolean)"],
    "ORA-00903": ["create table order (a number)"],
    "ORA-00904 size": ["create table t (size number)"],
    "ORA-00904 date": ["create table t (a number)", "alter table t add (date date)"],
    "ORA-00904 true": ["select 1 from dual where true"],
    "ORA-00907": ["create table t (n number)", "select n from t where n in (select n from t order by n)"],
    "ORA-00910": ["create table t (a varchar2(5000))"],
    "ORA-00918": ["create table t (n number)", "select * from (select a.n, b.n from t a, t b)"],
    "ORA-00932 order": ["create table t (a clob)", "select a from t order by a"],
    "ORA-00932 equal": ["create table t (a clob)", "select 1 from t where a = 'x'"],
    "ORA-00932 in": ["create table t (a clob)", "update t set a = null where t.a in ('x')"],
    "ORA-00932 distinct": ["create table t (a blob)", "select distinct a from t"],
    "ORA-00932 group": ["create table t (a clob)", "select count(*) from t group by a"],
    "ORA-00932 union": ["create table t (a clob)", "select a from t union select a from t"],
    "ORA-00932 max": ["create table t (a clob)", "select max(a) from t"],
    "ORA-00933": ["create table t (a number)", "select * from t as x"],
    "ORA-00947": ["create table t (a number, b number)", "insert into t values (1)"],
    "ORA-00972": [f"create table {'t' * 129} (a number)"],
    "ORA-03001 bytes": [f"create table {'t' * 64} (a number)"],  # 128 in Oracle, 63 in PostgreSQL
    "ORA-01407": ["create table t (a number not null)", "insert into t values (1)", "update t set a = null"],
    "ORA-01408": ["create table t (a number)", "create index t_i on t (a)", "create index t_j on t (a)"],
    "ORA-01439": ["create table t (a varchar2(9))", "insert into t values ('1')", "alter table t modify a number"],
    "ORA-01440": [
        "create table t (a number(10,4))",
        "insert into t values (1.5)",
        "alter table t modify a number(8,2)",
    ],
    "ORA-01441": [
        "create table t (a varchar2(9))",
        "insert into t values ('12345')",
        "alter table t modify a varchar2(4)",
    ],
    "ORA-01442": ["create table t (a number not null)", "alter table t modify a not null"],
    "ORA-01451": ["create table t (a number)", "alter table t modify a null"],
    "ORA-01704": ["create table t (a clob)", f"insert into t values ('{'x' * 4001}')"],
    "ORA-01861": ["create table t (a date)", "insert into t values ('1989-12-09')"],
    "ORA-01723": ["create table t (a varchar2(0))"],
    "ORA-02260": ["create table t (a number primary key, b number)", "alter table t add primary key (b)"],
    "ORA-02264 added": [
        "create table t (a number constraint positive check (a > 0))",
        "create table u (a number)",
        "alter table u add constraint positive check (a > 0)",
    ],
    "ORA-02264 created": [
        "create table t (a number constraint t_key primary key)",
        "create table u (a number constraint t_key references t)",
    ],
    "ORA-02264 disabled": [
        "create table t (a number constraint positive check (a > 0) disable)",
        "create table u (a number constraint positive check (a > 0))",
    ],
    "ORA-02264 renamed": [
        "create table t (a number constraint positive check (a > 0))",
        "create table u (a number constraint other check (a > 0))",
        "alter table u rename constraint other to positive",
    ],
    "ORA-22858": ["create table t (a varchar2(9))", "alter table t modify a clob"],
    "ORA-22858 raw": ["create table t (a raw(9))", "insert into t values ('01')", "alter table t modify a blob"],
    "ORA-22858 after long": [
        "create table t (a long, b varchar2(9))",
        "alter table t modify a clob",
        "alter table t modify b nclob",
    ],
    "ORA-22858 long": ["create table t (a long)", "alter table t modify a blob"],
    "ORA-22859": ["create table t (a clob)", "alter table t modify a varchar2(9)"],
    "ORA-02266": [
        "create table t (a number primary key)",
        "create table u (a number references t)",
        "truncate table t",
    ],
    "ORA-02270": ["create table t (a number)", "create table u (a references t (a))"],
    "ORA-02298": [
        "create table t (a number primary key)",
        "create table u (a number)",
        "insert into u values (1)",
        "alter table u add constraint u_fk foreign key (a) references t",
    ],
    "ORA-02327": ["create table t (a clob)", "create index t_i on t (a)"],
    "ORA-02329": ["create table t (a clob unique)"],
    "ORA-04084": [
        "create table t (a number)",
        "create trigger t_t after insert on t for each row begin :new.a := 1; end;",
    ],
    "ORA-04091": [
        "create table t (a number)",
        "insert into t values (1)",
        "create trigger t_t after update on t for each row declare n number; begin select count(*) into n from t; end;",
        "update t set a = 2",
    ],
    "ORA-04092": [
        "create table t (a number)",
        "create trigger t_t before insert on t begin commit; end;",
        "insert into t values (1)",
    ],
    "ORA-06503": [
        "create function f return number is begin null; end;",
        "begin dbms_output.put_line(f); end;",
    ],
}
_COUNTING = "create function f return number is begin insert into t values (1); return 1; end;"
REFUSED |= {
    "ORA-14551": ["create table t (a number)", _COUNTING, "select f from dual"],
    "ORA-14551 in a program": [
        "create table t (a number)",
        _COUNTING,
        "declare n number; begin select f into n from dual; end;",
    ],
    "ORA-14551 further down": [
        "create table t (a number)",
        "create procedure p is begin insert into t values (1); end;",
        "create function g return number is begin p; return 1; end;",
        "select count(*) from dual where g = 1",
    ],
}
# The same with what Oracle takes.
TAKEN = {
    "room": ["create table t (a number(8,2))", "insert into t values (1.5)", "alter table t modify a number(10,3)"],
    "empty": ["create table t (a number(10,4))", "alter table t modify a number(8,2)"],
    "date": ["create table t (a date, b varchar2(20))", "insert into t values ('09-DEC-89', '1989-12-09')"],
    "before insert": [
        "create table t (a number)",
        "create trigger t_t before insert on t for each row begin select count(*) into :new.a from t; end;",
        "insert into t values (5)",
    ],
    "its index": [
        "create table t (a number)",
        "create unique index t_pk on t (a)",
        "alter table t add (constraint t_pk primary key (a))",
    ],
    "named index": [
        "create table t (a number)",
        "create unique index t_i on t (a)",
        "alter table t add constraint t_pk primary key (a) using index t_i",
    ],
    "change outside a query": [
        "create table t (a number)",
        "create table u (a number)",
        _COUNTING,
        "declare n number := f; begin if f = 1 then for r in (select 1 from dual) loop n := f; end loop; end if; end;",
        "insert into u values (f)",
        "update u set a = f",
    ],
    "unnamed rules": ["create table t (a number check (a > 0))", "alter table t add check (a < 9)"],
    "quoted": ['create table t ("SIZE" number)', 'insert into t ("SIZE") values (1)'],
    "limited": [
        "create table t (n number)",
        "select n from t where n in (select n from t order by n fetch first 1 rows only)",
    ],
    "goto": [
        "create procedure p is i number := 0; begin <<again>> i := i + 1; if i < 3 then goto again; end if; end;",
        "begin p; end;",
    ],
}


@pytest.fixture
def somebody(standin: ServerThread) -> Iterator[oracledb.Cursor]:
    """A new user, gone afterwards."""
    with oracledb.connect(user="system", password="manager", dsn=standin.dsn) as system:
        cursor = system.cursor()
        cursor.execute("create user zz_rules identified by zz quota unlimited on users")
        cursor.execute("grant connect, resource to zz_rules")
        try:
            with oracledb.connect(user="zz_rules", password="zz", dsn=standin.dsn) as connection:
                yield connection.cursor()
        finally:
            cursor.execute("drop user zz_rules cascade")


@pytest.mark.parametrize("error", REFUSED)
def test_what_oracle_refuses_is_refused(somebody: oracledb.Cursor, error: str) -> None:
    *before, last = REFUSED[error]
    for statement in before:
        somebody.execute(statement)
    with pytest.raises(oracledb.DatabaseError, match=error.split()[0]):
        somebody.execute(last)


@pytest.mark.parametrize("name", TAKEN)
def test_what_oracle_takes_is_taken(somebody: oracledb.Cursor, name: str) -> None:
    for statement in TAKEN[name]:
        somebody.execute(statement)
        assert somebody.warning is None


def test_keys_that_are_partly_null_are_equal_where_the_rest_is(somebody: oracledb.Cursor) -> None:
    somebody.execute("create table t (code varchar2(9), gone date, constraint t_uq unique (code, gone))")
    for key in ("'01', null", "'02', null", "null, null", "null, null"):
        somebody.execute(f"insert into t values ({key})")
    with pytest.raises(oracledb.IntegrityError, match="ORA-00001.*ZZ_RULES.T_UQ"):
        somebody.execute("insert into t values ('01', null)")
    assert somebody.execute("select index_name from user_indexes").fetchall() == [("T_UQ",)]
    somebody.execute("alter table t drop constraint t_uq")
    somebody.execute("insert into t values ('01', null)")


def test_the_dictionary_names_the_limit_that_texts_have(standin: ServerThread) -> None:
    """That of ORA-00910."""
    with oracledb.connect(user="system", password="manager", dsn=standin.dsn) as system:
        cursor = system.cursor()
        for question in (
            "select value from v$parameter where name = 'max_string_size'",
            "select property_value from database_properties where property_name = 'MAX_STRING_SIZE'",
        ):
            assert cursor.execute(question).fetchall() == [("STANDARD",)]
