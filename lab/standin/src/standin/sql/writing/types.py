"""Data types: the PostgreSQL types that stand for Oracle's (own base types live in schema sys)."""

from __future__ import annotations

import re

from standin.interface import OraError
from standin.sql.tree import Type

_PLAIN = {
    "DATE": "sys.oradate",
    "CLOB": "sys.clob",
    "NCLOB": "sys.nclob",
    "BLOB": "sys.blob",
    "LONG": "sys.long",
    "ROWID": "sys.rowid",
    "UROWID": "sys.rowid",
    "BINARY_FLOAT": "float4",
    "BINARY_DOUBLE": "float8",
    "DOUBLE": "sys.orafloat",
    "FLOAT": "sys.orafloat",
    "REAL": "sys.orareal",
    "PLS_INTEGER": "sys.pls_integer",
    "BINARY_INTEGER": "sys.pls_integer",
    "NATURAL": 'sys."natural"',
    "POSITIVE": "sys.positive",
    "SIGNTYPE": "sys.signtype",
    "SIMPLE_INTEGER": "sys.pls_integer",
    "BOOLEAN": "boolean",
    "STRING": "varchar",
    "XMLTYPE": "xml",
    "JSON": "json",
    "SYS_REFCURSOR": "refcursor",
}
_SIZED = {
    "VARCHAR2": "varchar",
    "VARCHAR": "varchar",
    "CHAR": "char",
    "CHARACTER": "char",
    "NVARCHAR2": "sys.nvarchar2",
    "NCHAR": "sys.nchar",
    "RAW": "sys.raw",
}
_NUMBERS = frozenset({"DEC", "DECIMAL", "INT", "INTEGER", "NUMBER", "NUMERIC", "SMALLINT"})
_FIXED = frozenset({"CHAR", "CHARACTER", "NCHAR"})  # of one character when no length is given
_BOUNDED = frozenset({"PLS_INTEGER", "BINARY_INTEGER", "NATURAL", "POSITIVE", "SIGNTYPE", "SIMPLE_INTEGER"})
_MOST_DIGITS = 9
_TEXT = re.compile(r"(?:sys\.)?n?(?:var)?char[\w ]*\((\d+)\)")
_OF_PROGRAM = re.compile(r'\.\$\w+"$')  # made for a declaration: it may stand for a column's type


def type_text(kind: Type, sized: bool = True) -> str:
    """sized: with lengths (columns, casts); without it lengths are dropped (PL/SQL parameters)."""
    name, *sizes = type_parts(kind, sized)
    return f"{name}({','.join(sizes)})" if sizes else name


def type_parts(kind: Type, sized: bool = True) -> tuple[str, ...]:
    """The name of a type and what stands in parentheses behind it."""
    word = kind.words[0]
    if word in _SIZED:
        size = kind.sizes[0] if kind.sizes else "1" if word in _FIXED else ""
        return (_SIZED[word], size) if size and (sized or word in _FIXED) else (_SIZED[word],)
    if word in _NUMBERS:
        return _number(kind, sized)
    if word == "TIMESTAMP":
        return _timestamp(kind, sized)
    if word == "INTERVAL":
        return ("sys.intervalym" if kind.words[1] == "YEAR" else "interval",)
    if kind.words == ("LONG", "RAW"):
        return ("sys.longraw",)
    return ("numeric" if not sized and word in _BOUNDED else _PLAIN[word],)


def _number(kind: Type, sized: bool) -> tuple[str, ...]:
    if not kind.sizes:
        return ("numeric",) if kind.words[0] == "NUMBER" else ("numeric", "38", "0")
    precision, scale = (*kind.sizes, "0")[:2]
    return ("numeric", "38" if precision == "*" else precision, scale) if sized else ("numeric",)


def _timestamp(kind: Type, sized: bool) -> tuple[str, ...]:
    """PostgreSQL's own for six digits and no zone; the modifier of ours is the precision + 1."""
    given = kind.sizes[0] if kind.sizes else "6"
    if not given.isdecimal() or int(given) > _MOST_DIGITS:
        raise OraError(30088, "datetime/interval precision is out of range", kind.start)
    digits = int(given)
    precision = (str(min(digits, 6)),) if kind.sizes else ()
    own = (str(digits + 1),) if sized else ()
    if kind.words == ("TIMESTAMP",):
        return ("sys.timestamp9", *own) if digits > 6 else ("timestamp", *precision)
    return ("sys.timestampltz", *precision) if kind.words[1] == "LOCAL" else ("sys.timestampz", *own)


def assigned(value: str, pg: str) -> str:
    """An expression as this type. Where a cast would cut a text, it fails as an assignment does."""
    if sized := _TEXT.fullmatch(pg):
        return f"pg_catalog.varchar(({value})::varchar, {int(sized[1]) + 4}, false)::{pg}"
    return f"sys.assigned({value}, NULL::{pg})" if _OF_PROGRAM.search(pg) else f"({value})::{pg}"


def from_stored(text: str, pg: str) -> str:
    """An expression that reads a text which we wrote ourselves as its type: a DATE whatever NLS_DATE_FORMAT is."""
    return f"sys.stored_date({text})" if pg == "sys.oradate" else f"({text})::{pg}"
