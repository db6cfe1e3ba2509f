"""Stored code and definitions that the front end refuses by name."""

from __future__ import annotations

import pytest

from standin.interface import OraError
from standin.sql.compile import compile_block
from standin.sql.define import define
from standin.sql.reading.definitions import read_definition

BLOCKS = [
    ("declare pragma autonomous_transaction; begin null; end;", "AUTONOMOUS_TRANSACTION in an anonymous block"),
    ("declare n number; begin execute immediate 'x' || '1' bulk collect into n; end;", "BULK COLLECT into what is no"),
    ("declare subtype s is number not null; begin null; end;", "NOT NULL of a subtype"),
    ("begin n := sql%bulk_exceptions(1).message; end;", "SQL%BULK_EXCEPTIONS(…).MESSAGE"),
    (
        "declare n number; function f return number is begin n := 1; return n; end; begin null; end;",
        "a local function that changes variables",
    ),
    ("declare b number; begin select a bulk collect into b from t; end;", "BULK COLLECT into what is no collection"),
]
DEFINITIONS = [
    ("create type t as object (a number, member procedure p)", "MEMBER PROCEDURE of an object type"),
    ("create type t as object (a number, map member function m return number)", "MAP methods of an object type"),
    ("create type t as object (a number, static function s return t)", "STATIC methods of an object type"),
    ("create type t as object (a number, member function f(b out number) return t)", "a method with OUT parameters"),
    ("drop type body t", "DROP TYPE BODY"),
    ("create table t (a bfile)", "type BFILE"),
    ("create synonym s for t@link", "database links"),
    ("create materialized view m refresh fast as select 1 a from dual", "REFRESH FAST"),
    ("create materialized view m refresh complete on commit as select 1 a from dual", "ON COMMIT"),
    ("create private temporary table g (a number)", "CREATE PRIVATE"),
    ("create index i on t (a) local", "LOCAL of an index"),
    ("alter index i unusable", "ALTER INDEX … UNUSABLE"),
    ("create table t (a number) partition by range (a) (partition p values less than (1))", "PARTITION of a table"),
    ("alter table t add constraint k unique (a) enable novalidate", "NOVALIDATE of a key"),
    ("alter table t disable validate constraint c", "DISABLE VALIDATE"),
    ("flashback table t to before drop", "FLASHBACK"),
    ("create trigger r for insert on v compound trigger instead of each row", "a compound trigger on a view"),
    ("create trigger a before insert on t follows b begin null; end;", "FOLLOWS a trigger whose name comes later"),
    ("alter table t modify (a default 1 encrypt)", "MODIFY … ENCRYPT"),
]


@pytest.mark.parametrize(("text", "what"), BLOCKS)
def test_what_a_block_cannot_do_is_refused_by_name(text: str, what: str) -> None:
    with pytest.raises(OraError) as refusal:
        compile_block(text, "his")
    assert (refusal.value.code, what in refusal.value.message) == (3001, True), refusal.value.text


@pytest.mark.parametrize(("text", "what"), DEFINITIONS)
def test_what_cannot_be_defined_is_refused_by_name(text: str, what: str) -> None:
    with pytest.raises(OraError) as refusal:
        define(text, read_definition(text), "his")
    assert (refusal.value.code, what in refusal.value.message) == (3001, True), refusal.value.text
