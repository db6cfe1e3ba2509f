"""Object types with methods. An ORDER method decides each comparison, where the attributes would give another order."""

import contextlib

import oracledb
import pytest

from standin.datapump.export import Export
from standin.datapump.imports import Import
from standin.datapump.messages import Log

from .test_datapump_jobs import job

SPECIFICATION = """create or replace type bed as object (ward varchar2(10), place varchar2(5),
    order member function compare(other in bed) return integer,
    member function label return varchar2,
    pragma restrict_references(label, wnds),
    member function sign_with(prefix varchar2 default '#') return varchar2);"""
BODY = """create or replace type body bed as
    order member function compare(other in bed) return integer is
    begin return to_number(self.place) - to_number(other.place); end;
    member function label return varchar2 is begin return ward || '/' || self.place; end label;
    member function sign_with(prefix varchar2 default '#') return varchar2 is begin return prefix || label; end;
end;"""
MADE = [
    SPECIFICATION,
    BODY,
    "create table stays (id number, lies bed)",
    "insert into stays values (1, bed('A', '10'))",
    "insert into stays values (2, bed('B', '9'))",
    "insert into stays values (3, bed('C', '09'))",
    "insert into stays values (4, null)",
    "create view last_stay as select id from stays where lies = (select max(lies) from stays) and lies > bed('Z', '9')",
    "commit",
]


def run(session, *texts):
    cursor = session.cursor()
    for text in texts:
        cursor.execute(text)
    return cursor.fetchall() if cursor.description else cursor.warning


@pytest.fixture
def admin(his):
    with oracledb.connect(user="system", password="manager", dsn=his.dsn) as session:
        yield session
        for user in ("beds", "visitor", "beds_copy"):
            with contextlib.suppress(oracledb.DatabaseError):
                run(session, f"drop user {user} cascade")


def logged_on(admin, user, roles="connect, resource, dba"):
    run(admin, f"create user {user} identified by x", f"grant {roles} to {user}")
    return oracledb.connect(user=user, password="x", dsn=admin.dsn)


@pytest.fixture
def owner(admin):
    with logged_on(admin, "beds") as session:
        for text in MADE:
            assert run(session, text) is None, text
        yield session


def test_sql_compares_and_sorts_by_the_order_method(owner):
    expected = {
        "select id from stays order by lies, id": [(2,), (3,), (1,), (4,)],
        "select id from last_stay": [(1,)],
        "select id from stays where lies < bed('A', '10') order by id": [(2,), (3,)],
        "select id from stays where lies in (bed('X', '9'), bed('X', '1')) order by id": [(2,), (3,)],
        "select id from stays where lies <> bed('X', '9')": [(1,)],
        "select id from stays where lies between bed('Z', '1') and bed('A', '9') order by id": [(2,), (3,)],
        "select count(distinct lies) from stays": [(2,)],
        "select count(*) from stays where lies is not null group by lies order by 1": [(1,), (2,)],
        "select count(*) from stays a join stays b on a.lies = b.lies": [(5,)],
        "select min(lies).label() from stays where id < 3": [("B/9",)],
        "select greatest(bed('A', '10'), bed('B', '9')).label() from dual": [("A/10",)],
        "select rank() over (order by lies desc) from stays where id < 4 order by id": [(1,), (2,), (2,)],
    }
    assert {text: run(owner, text) for text in expected} == expected


def test_sql_calls_a_method_and_that_of_a_null_object_is_null(owner):
    asked = "select s.lies.label(), s.lies.sign_with(prefix => '>') from stays s where id in (1, 4) order by id"
    assert run(owner, asked) == [("A/10", ">A/10"), (None, None)]


def test_a_program_calls_methods_with_and_without_parentheses(owner):
    result = owner.cursor().var(str)
    block = """declare one bed := bed('A', '10'); same stays.lies%type := one; stay stays%rowtype; begin
        select * into stay from stays where id = 2;
        :r := one.label || one.sign_with || same.sign_with('+') || stay.lies.label || one.compare(stay.lies);
        for found in (select lies, 'own' as label from stays where id = 3) loop
            :r := :r || found.label || found.lies.label();
        end loop;
        if stay.lies < one then :r := :r || ' before'; end if;
    end;"""
    owner.cursor().execute(block, r=result)
    assert result.getvalue() == "A/10#A/10+A/10B/91ownC/09 before"


def test_a_trigger_calls_a_method_of_its_row(owner):
    trigger = (
        "create trigger numbered before insert on stays for each row begin :new.id := length(:new.lies.label); end;"
    )
    assert run(owner, trigger, "insert into stays values (0, bed('Long', '123'))", "select max(id) from stays") == [
        (8,)
    ]


@pytest.mark.parametrize(
    ("text", "error"),
    [
        ("declare none bed; v varchar2(20); begin v := none.label; end;", "ORA-30625"),
        ("create or replace package bed as n number; end;", "ORA-00955"),
        ("create or replace package body bed as end;", "ORA-00955"),
        ("drop package bed", "ORA-04043"),
        ("drop type bed", "ORA-02303"),
    ],
)
def test_misuse_is_an_error_and_the_type_stays_whole(owner, text, error):
    with pytest.raises(oracledb.DatabaseError, match=error):
        run(owner, text)
    assert run(owner, "select id from last_stay") == [(1,)]


def test_a_type_body_does_not_replace_the_body_of_a_package(owner):
    run(owner, "create package rota as n number; end;")
    with pytest.raises(oracledb.DatabaseError, match="ORA-00955"):
        run(owner, BODY.replace("body bed", "body rota"))


def test_a_new_body_changes_the_order_and_a_wrong_one_is_invalid(owner):
    objects = "select object_type, status from user_objects where object_name = 'BED' order by 1"
    assert run(owner, objects) == [("TYPE", "VALID"), ("TYPE BODY", "VALID")]
    run(owner, BODY.replace("return to_number(self.place) -", "return -to_number(self.place) +"))
    assert run(owner, "select id from stays where id < 3 order by lies") == [(1,), (2,)]
    assert run(owner, BODY.replace("return ward", "return nowhere"))
    assert run(owner, objects) == [("TYPE", "VALID"), ("TYPE BODY", "INVALID")]
    assert run(owner, "select type from user_errors") == [("TYPE BODY",)]
    assert run(owner, "begin dbms_stats.gather_table_stats('BEDS', 'STAYS'); end;") is None
    with pytest.raises(oracledb.DatabaseError, match="ORA-04063"):
        run(owner, "select id from stays order by lies")


def test_a_replaced_type_keeps_its_body_and_a_dropped_one_leaves_nothing(owner):
    compared = "create view fuller as select 1 as yes from dual where bed('A', '10') > bed('B', '9')"
    run(owner, "drop view last_stay", "drop table stays", compared, SPECIFICATION.replace("(10)", "(20)"))
    assert run(owner, "select yes from fuller") == [(1,)]
    run(owner, "drop view fuller", "drop type bed")
    assert run(owner, "select object_name from user_objects union all select name from user_source") == []


def test_another_user_needs_the_type_and_then_gets_the_same_order(admin, owner):
    asked = "select id from beds.stays where lies < beds.bed('A', '10') order by id"
    with logged_on(admin, "visitor", "connect") as visitor:
        run(owner, "grant select on stays to visitor")
        with pytest.raises(oracledb.DatabaseError, match="ORA-00904"):
            run(visitor, asked)
        run(owner, "grant execute on bed to visitor")
        assert run(visitor, asked) == [(2,), (3,)]
        assert run(visitor, "select lies from beds.stays where id = 1")[0][0].PLACE == "10"


def test_a_dump_carries_the_methods_and_the_order(admin, owner, postgres_dsn, tmp_path):
    Export(postgres_dsn, job(tmp_path, "schemas=BEDS"), Log(), "SYS").run()
    Import(postgres_dsn, job(tmp_path, "remap_schema=BEDS:BEDS_COPY"), log := Log()).run()
    assert log.errors == 0
    assert run(admin, "select id from beds_copy.last_stay") == [(1,)]
    assert run(admin, "select s.lies.label() from beds_copy.stays s where id < 3 order by lies") == [
        ("B/9",),
        ("A/10",),
    ]
