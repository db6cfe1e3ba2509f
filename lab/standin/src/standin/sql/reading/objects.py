"""Views, indexes, sequences and types: text to tree. The reader is behind the object's name."""

from __future__ import annotations

from typing import Any

from standin.sql.definitions import Action, CreatedType, Index, Options, Sequence, View
from standin.sql.reading.physical import skip_physical
from standin.sql.reading.queries import QueryReader
from standin.sql.reading.types import any_type
from standin.sql.refusal import refuse
from standin.sql.tokens import TokenKind
from standin.sql.tree import Key, Type

_NUMBERED = ("INCREMENT BY", "RESTART START WITH", "START WITH", "MAXVALUE", "MINVALUE", "CACHE")
_PLAIN = (
    *("RESTART", "NOMAXVALUE", "NOMINVALUE", "CYCLE", "NOCYCLE", "NOCACHE", "ORDER", "NOORDER"),
    *("KEEP", "NOKEEP", "NOSCALE", "NOSHARD", "GLOBAL"),
)
_REFRESHED = (
    *("BUILD IMMEDIATE", "BUILD DEFERRED", "REFRESH COMPLETE", "REFRESH FORCE", "REFRESH ON DEMAND", "ON DEMAND"),
    *("DISABLE QUERY REWRITE", "USING DEFAULT LOCAL ROLLBACK SEGMENT", "USING ENFORCED CONSTRAINTS"),
)
_REFRESHED_OTHERWISE = ("REFRESH FAST", "REFRESH ON COMMIT", "ON COMMIT")
METHOD_WORDS = {"MEMBER", "STATIC", "CONSTRUCTOR", "MAP", "ORDER", "FINAL", "INSTANTIABLE", "OVERRIDING"}


def read_view(reader: QueryReader, head: Action) -> View:
    """[(column, …)] [BEQUEATH DEFINER] AS query [WITH {CHECK OPTION | READ ONLY} [CONSTRAINT name]]"""
    columns = reader.words() if reader.at_op("(") else ()
    if reader.accept("BEQUEATH") and not reader.accept("DEFINER"):
        refuse("BEQUEATH CURRENT_USER", reader.token.start)
    reader.expect("AS")
    at, query, restriction = reader.token.start, reader.query(), ""
    if reader.accept("WITH"):
        restriction = reader.one_of(("CHECK OPTION", "READ ONLY"))
        if reader.accept("CONSTRAINT"):
            reader.word()
    return View(head.verb, head.kind, head.path, columns, query, restriction, head.options, at, start=head.start)


def read_materialized(reader: QueryReader, head: Action) -> View:
    """[(column, …)] {option} AS query"""
    columns = reader.words() if reader.at_op("(") else ()
    said: list[str] = []
    while not reader.accept("AS"):
        option = reader.one_of((*_REFRESHED, *_REFRESHED_OTHERWISE))
        if option in _REFRESHED_OTHERWISE or not (option or skip_physical(reader)):
            refuse(f"{option or reader.token.value} of a materialized view", reader.token.start)
        said += [option] if option else []
    at = reader.token.start
    return View(head.verb, head.kind, head.path, columns, reader.query(), "", tuple(said), at, start=head.start)


def read_index(reader: QueryReader, head: Action) -> Index:
    """ON table (value [ASC | DESC], …). A bitmap index is an ordinary one here (lab/standin/docs/fidelity.md)."""
    reader.expect("ON")
    table = reader.path()
    keys = reader.enclosed(lambda: reader.listed(lambda: _index_key(reader)))
    skip_physical(reader)
    if reader.at_any({"LOCAL", "GLOBAL", "INVISIBLE", "UNUSABLE", "INDEXTYPE"}):
        refuse(f"{reader.token.value} of an index", reader.token.start)
    return Index(head.verb, "INDEX", head.path, table, keys, head.kind == "UNIQUE INDEX", start=head.start)


def _index_key(reader: QueryReader) -> Key:
    value = reader.value()
    return Key(value, reader.one_of(("ASC", "DESC")) == "DESC", start=value.start)


def read_sequence(reader: QueryReader, head: Action) -> Sequence:
    return Sequence(head.verb, head.kind, head.path, sequence_options(reader), start=head.start)


def sequence_options(reader: QueryReader) -> Options:
    """Up to the end or a closing parenthesis."""
    options: list[tuple[str, int | None]] = []
    while option := reader.one_of((*_NUMBERED, *_PLAIN)):
        if reader.at_word("LIMIT"):
            refuse("START WITH LIMIT VALUE", reader.token.start)
        options.append((option, reader.integer() if option in _NUMBERED else None))
    if reader.token.kind is TokenKind.WORD:
        refuse(f"{reader.token.value} of a sequence", reader.token.start)
    return tuple(options)


def read_created_type(reader: QueryReader, head: Action) -> CreatedType:
    """{AS | IS} {OBJECT (name type, … method, …) | {VARRAY (n) | TABLE} OF type}"""
    said: dict[str, Any] = {"forced": reader.accept("FORCE")}
    if not reader.accept("AS"):
        reader.expect("IS")
    kind = reader.one_of(("OBJECT", "VARRAY", "VARYING ARRAY", "TABLE"))
    if not kind:
        refuse(f"CREATE TYPE … {reader.token.value}", reader.token.start)
    if kind == "OBJECT":
        elements = reader.enclosed(lambda: reader.listed(lambda: _attribute(reader)))
        said["attributes"], said["has_methods"] = tuple(filter(None, elements)), None in elements
        reader.accept("FINAL")
    else:
        said["limit"] = None if kind == "TABLE" else reader.enclosed(reader.integer)
        reader.expect("OF")
        said["element"] = any_type(reader)
    if reader.at_any({"NOT", "UNDER"}):
        refuse(f"CREATE TYPE … {reader.token.value}", reader.token.start)
    return CreatedType(head.verb, head.kind, head.path, head.options, **said, start=head.start)


def _attribute(reader: QueryReader) -> tuple[str, Type] | None:
    """None for a method, which is read with PL/SQL's grammar (methods.py)."""
    if not reader.at_any(METHOD_WORDS) and reader.ahead() != "RESTRICT_REFERENCES":
        return reader.word(), any_type(reader)
    while not (reader.at_op(",") or reader.at_op(")") or reader.token.kind is TokenKind.END):
        if reader.at_op("("):
            reader.skip_parens()
        else:
            reader.next()
    return None
