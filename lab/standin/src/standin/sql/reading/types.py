"""Data types: text to tree."""

from __future__ import annotations

from standin.sql.cursor import TokenCursor
from standin.sql.names import is_name, word_set
from standin.sql.refusal import refuse
from standin.sql.tokens import TokenKind
from standin.sql.tree import Type

TYPE_WORDS = word_set("""
    BINARY_DOUBLE BINARY_FLOAT BINARY_INTEGER BLOB BOOLEAN CHAR CHARACTER CLOB DATE DEC DECIMAL DOUBLE FLOAT INT
    INTEGER INTERVAL JSON LONG NATURAL NCHAR NCLOB NUMBER NUMERIC NVARCHAR2 PLS_INTEGER POSITIVE RAW REAL ROWID
    SIGNTYPE SIMPLE_INTEGER SMALLINT STRING SYS_REFCURSOR TIMESTAMP UROWID VARCHAR VARCHAR2 XMLTYPE
""")
TEXT_TYPES = word_set("CHAR CHARACTER VARCHAR VARCHAR2")  # their length has a unit
_SIZED = word_set("CHAR CHARACTER DEC DECIMAL FLOAT NCHAR NUMBER NUMERIC NVARCHAR2 RAW TIMESTAMP VARCHAR VARCHAR2")


def any_type(cursor: TokenCursor) -> Type:
    """A built-in type, or one that was created."""
    token = cursor.token
    built_in = token.kind is TokenKind.WORD and token.value in TYPE_WORDS and cursor.ahead() != "."
    if built_in or not is_name(token):
        return read_type(cursor)
    if token.value == "BFILE":
        refuse("type BFILE", token.start)
    path = cursor.path()
    if path == ("SYS", "XMLTYPE"):
        return Type(path[1:], start=token.start)
    return Type(path, created=True, start=token.start)


def read_type(cursor: TokenCursor, in_program: bool = False) -> Type:
    """A built-in type. In PL/SQL, INTEGER is a subtype of NUMBER, and can have a precision."""
    token = cursor.token
    if token.kind is not TokenKind.WORD or token.value not in TYPE_WORDS:
        raise cursor.error(902, "invalid datatype")
    cursor.next()
    word = token.value
    if word == "INTERVAL":
        return Type(_interval(cursor), start=token.start)
    if word == "DOUBLE":
        cursor.expect("PRECISION")
    if word in ("CHAR", "CHARACTER") and cursor.accept("VARYING"):
        word = "VARCHAR2"
    is_sized = word in _SIZED or (word in ("INT", "INTEGER", "SMALLINT") and in_program)
    sizes, in_characters = _sizes(cursor) if is_sized and cursor.at_op("(") else ((), False)
    words: tuple[str, ...] = (word,)
    if word == "LONG" and cursor.accept("RAW"):
        words = ("LONG", "RAW")
    elif word == "LONG":
        cursor.accept("VARCHAR")  # the spelling of DB2 and SQL/DS
    if word == "TIMESTAMP" and cursor.accept("WITH"):
        words = ("TIMESTAMP", "LOCAL") if cursor.accept("LOCAL") else ("TIMESTAMP", "ZONE")
        cursor.expect("TIME", "ZONE")
    return Type(words, sizes, in_bytes=word in TEXT_TYPES and not in_characters, start=token.start)


def _sizes(cursor: TokenCursor) -> tuple[tuple[str, ...], bool]:
    """(n [CHAR | BYTE]) or (precision | * [, scale]), and whether it is CHAR"""
    cursor.expect_op("(")
    sizes = ["*" if cursor.accept_op("*") else str(cursor.integer())]
    if cursor.accept_op(","):
        sizes.append(str(cursor.integer()))
    in_characters = not cursor.accept("BYTE") and cursor.accept("CHAR")
    cursor.expect_op(")")
    return tuple(sizes), in_characters


def _interval(cursor: TokenCursor) -> tuple[str, str]:
    for first, last in (("YEAR", "MONTH"), ("DAY", "SECOND")):
        if cursor.accept(first):
            _precision(cursor)
            cursor.expect("TO", last)
            _precision(cursor)
            return "INTERVAL", first
    refuse("INTERVAL of this kind", cursor.token.start)


def _precision(cursor: TokenCursor) -> None:
    if cursor.at_op("("):
        _sizes(cursor)
