"""Oracle's rules for definitions, which are checked before PostgreSQL sees anything."""

from __future__ import annotations

import pytest

from standin.interface import OraError
from standin.sql.define import define
from standin.sql.reading.definitions import read_definition

BROKEN = [
    ("create table order (a number)", 903),
    ("create table t (date number)", 904),
    ("create table t (a boolean)", 902),
    ("create table t (a varchar2(0))", 1723),
    ("alter table t modify a varchar2(4001)", 910),
    ("create table t (a)", 2263),
    ("alter table t add a", 2263),
    ("create table t (a number) as select 1 a from dual", 1773),
    ("create table t as select 1 from dual", 998),
    ("create view v as select a + 1 from t", 998),
    ("create table t as select :1 a from dual", 1027),
    ("create tabel t (a number)", 901),
    ("create table t (a number unique not nul)", 908),
    ("create cluster c (a number)", 3001),
    ("alter tabel t add (b number)", 940),
    ("drop tabel t", 950),
    ("create or replace table t (a number)", 922),
    ("create force table t (a number)", 922),
    ("create sequence s cache 1", 4010),
    ("create table t (a number generated as identity (cache 0))", 4010),
    ("alter sequence s start with 1", 2283),
    ("create user u identified by", 988),
    ("create profile p limit password_life_time 1/0", 2377),
    ("comment on table t is t", 1780),
    ("grant to u", 990),
    ('grant select "v" insert on t to u', 990),
    ("purge table t", 38307),
    ("purge t", 38302),
    ("drop synonym s", 1434),
    ("drop public synonym s", 1432),
    ("drop table t now", 933),
]


@pytest.mark.parametrize(("text", "code"), BROKEN)
def test_what_breaks_a_rule_has_oracles_number(text: str, code: int) -> None:
    with pytest.raises(OraError) as refusal:
        define(text, read_definition(text), "his")
    assert refusal.value.code == code, refusal.value.text


def test_a_precision_of_none_is_no_length_of_none() -> None:
    text = "create table t (a timestamp(0))"
    assert define(text, read_definition(text), "his").statements[0] == 'CREATE TABLE "t" ("a" timestamp(0))'
