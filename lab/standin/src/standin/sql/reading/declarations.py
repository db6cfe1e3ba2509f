"""Declarations of PL/SQL and its data types: text to tree."""

from __future__ import annotations

from standin.interface import OraError
from standin.sql import plsql, tree
from standin.sql.plsql import DataType, Parameter, Variable
from standin.sql.reading.queries import QueryReader
from standin.sql.reading.types import TYPE_WORDS, read_type
from standin.sql.refusal import refuse
from standin.sql.tokens import TokenKind
from standin.sql.tree import Node


def data_type(reader: QueryReader) -> DataType:
    """A built-in type, name%TYPE, table%ROWTYPE, or a type that was declared or created."""
    token = reader.token
    if token.kind is TokenKind.WORD and token.value in TYPE_WORDS and reader.ahead() not in (".", "%"):
        return read_type(reader, in_program=True)
    path = reader.path()
    if reader.accept_op("%"):
        return plsql.Anchored(path, reader.next().value, start=token.start)
    return tree.Type(path, created=True, start=token.start)


def read_declaration(reader: QueryReader) -> Node:
    """A variable, an exception, a type, a cursor or a pragma."""
    if reader.accept("PRAGMA"):
        return _pragma(reader)
    if reader.accept("CURSOR"):
        return _cursor(reader)
    if reader.accept("SUBTYPE"):
        return _subtype(reader)
    if reader.accept("TYPE"):
        return _new_type(reader)
    if reader.ahead() == "EXCEPTION":
        name = reader.word()
        reader.next()
        return plsql.UserException(name)
    return _variable(reader)


def _variable(reader: QueryReader) -> Variable:
    """name [CONSTANT] type [NOT NULL] [{:= | DEFAULT} value]"""
    name, constant = reader.word(), reader.accept("CONSTANT")
    kind, required = data_type(reader), reader.accept("NOT", "NULL")
    return Variable(name, kind, default(reader), constant, required)


def default(reader: QueryReader) -> Node | None:
    return reader.condition() if reader.accept_op(":=") or reader.accept("DEFAULT") else None


def _pragma(reader: QueryReader) -> Node:
    kind = reader.next()
    if kind.value == "AUTONOMOUS_TRANSACTION":
        return plsql.Autonomous(start=kind.start)
    if kind.value == "RESTRICT_REFERENCES":  # only the compiler checks it
        reader.skip_parens()
        return plsql.Nothing(start=kind.start)
    if kind.value != "EXCEPTION_INIT":
        refuse(f"PRAGMA {kind.value}", kind.start)
    reader.expect_op("(")
    name = reader.next().value
    reader.expect_op(",")
    code = abs(_whole(reader))
    reader.expect_op(")")
    return plsql.UserException(name, code)


def _whole(reader: QueryReader) -> int:
    start, text = reader.token.start, reader.number()
    try:
        return int(text)
    except ValueError:
        raise OraError(6550, f'line 1, column 1:\nPLS-00103: Encountered the symbol "{text}"', start) from None


def _cursor(reader: QueryReader) -> Node:
    """name [(parameters)] [RETURN type] [IS query]"""
    start, name = reader.token.start, reader.word()
    parameters = reader.enclosed(lambda: reader.listed(lambda: read_parameter(reader))) if reader.at_op("(") else ()
    returns = data_type(reader) if reader.accept("RETURN") else None
    return plsql.CursorDeclaration(
        name, parameters, returns, reader.query() if reader.accept("IS") else None, start=start
    )


def read_parameter(reader: QueryReader) -> Parameter:
    """name [IN] [OUT] [NOCOPY] type [{:= | DEFAULT} value]"""
    name, given, returned = reader.word(), reader.accept("IN"), reader.accept("OUT")
    reader.accept("NOCOPY")
    mode = "INOUT" if given and returned else "OUT" if returned else "IN"
    return Parameter(name, data_type(reader), mode, default(reader))


# ---- types
def _subtype(reader: QueryReader) -> Node:
    """name IS type [RANGE low .. high]"""
    name = reader.word()
    reader.expect("IS")
    kind = data_type(reader)
    if reader.at_word("NOT"):
        refuse("NOT NULL of a subtype", reader.token.start)
    if not reader.accept("RANGE"):
        return plsql.Subtype(name, kind)
    low = reader.number()
    reader.expect_op("..")
    return plsql.Subtype(name, kind, (low, reader.number()))


def _new_type(reader: QueryReader) -> Node:
    """name IS {RECORD (…) | REF CURSOR | TABLE OF type [INDEX BY type] | VARRAY (n) OF type}"""
    name = reader.word()
    reader.expect("IS")
    if reader.accept("RECORD"):
        return plsql.RecordType(name, reader.enclosed(lambda: reader.listed(lambda: _variable(reader))))
    if reader.accept("REF", "CURSOR"):
        if reader.accept("RETURN"):
            data_type(reader)
        return plsql.Subtype(name, tree.Type(("SYS_REFCURSOR",)))
    limit = 0
    if reader.accept("VARRAY") or reader.accept("VARYING", "ARRAY"):
        limit = reader.enclosed(lambda: _whole(reader))
    else:
        reader.expect("TABLE")
    reader.expect("OF")
    element = data_type(reader)
    reader.accept("NOT", "NULL")
    return plsql.CollectionType(name, element, data_type(reader) if reader.accept("INDEX", "BY") else None, limit)
