"""JSON with the real driver: documents as binds, and columns that hold them."""

from __future__ import annotations

import oracledb
import pytest

from standin.codecs.oson import decode_oson
from standin.codecs.osonwriter import encode_oson
from standin.interface import OraError

_VALUE = {"name": "患者", "list": [1, 2.5, None, True, {}, {"name": []}], "wide": "x" * 70000}


@pytest.mark.parametrize(
    "text",
    [
        '{"a":1,"b":[1,-2.5,"x",null,true,{"a":{"$oracleTimestamp":"2026-01-02T03:04:05.123456"}}]}',
        '"text"',
        "12.25",
        "[]",
        '{"' + "k" * 300 + '":1,"k":2}',
        '{"$numberDouble":"1.5"}',
        "[" + ",".join(f'{{"member{number}":{number}}}' for number in range(300)) + "]",
    ],
)
def test_oson_comes_back_as_the_text_it_was(text: str) -> None:
    assert decode_oson(encode_oson(text.encode())).decode() == text


@pytest.mark.parametrize("image", [b"", b"\xff\x4a\x5a\x01", b"\xff\x4a\x5a\x01\x00\x00\xff\xff", b"text"])
def test_what_is_no_oson_is_an_error(image: bytes) -> None:
    with pytest.raises(OraError):
        decode_oson(image)


def test_a_document_is_bound_and_read(his: oracledb.Connection) -> None:
    cursor = his.cursor()
    cursor.execute("create table documents (id number, body json)")
    try:
        cursor.execute("insert into documents values (1, :1)", [_json(cursor, _VALUE)])
        cursor.execute("select body from documents")
        assert cursor.description[0].type_code is oracledb.DB_TYPE_CLOB
        assert cursor.description[0].is_json
        assert cursor.fetchone() == (_VALUE,)
        out = _json(cursor, None)
        cursor.execute("begin select body into :1 from documents; end;", [out])
        assert out.getvalue() == _VALUE
        rows = cursor.var(oracledb.DB_TYPE_CURSOR)
        cursor.execute("begin open :1 for select body from documents; end;", [rows])
        assert rows.getvalue().fetchall() == [(_VALUE,)]
    finally:
        cursor.execute("drop table documents")


def _json(cursor: oracledb.Cursor, value: object) -> oracledb.Var:
    """A bind of type JSON."""
    bound = cursor.var(oracledb.DB_TYPE_JSON)
    bound.setvalue(0, value)
    return bound


def test_a_column_constrained_to_be_json_is_said_to_be(his: oracledb.Connection) -> None:
    cursor = his.cursor()
    cursor.execute("create table forms (id number, body varchar2(200) check (body is json))")
    try:
        cursor.execute("insert into forms values (1, '[1, 2]')")
        cursor.execute("select id, body from forms")
        assert [column.is_json for column in cursor.description] == [False, True]
        assert cursor.fetchone() == (1, [1, 2])
    finally:
        cursor.execute("drop table forms")
