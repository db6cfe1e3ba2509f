"""Names and values in the statements that definitions become: most are calls of functions in schema sys."""

from __future__ import annotations

from collections.abc import Iterable

from standin.sql.names import fold, literal, owned, quote
from standin.sql.tree import Path


class Expression(str):
    """PostgreSQL's text of a value that is worked out."""


def constant(value: str | int | Iterable[str] | None) -> str:
    """A value written out."""
    match value:
        case Expression():
            return value
        case str():
            return literal(value)
        case None | bool() | int():
            return "NULL" if value is None else str(value).lower()
    return f"ARRAY[{', '.join(map(literal, value))}]::text[]"


def call(function: str, *values: str | int | Iterable[str] | None) -> str:
    """The statement that calls a function of schema sys."""
    return f"SELECT sys.{function}({', '.join(map(constant, values))})"


def is_there(kind: str, path: Path, schema: str) -> str:
    """The statement that fails with Oracle's number where there is no such object. kind: as in USER_OBJECTS."""
    return call("require_object", kind, *owned(path, schema))


def dotted(path: Path) -> str:
    """name{.name}"""
    return ".".join(quote(fold(name)) for name in path)


def quoted(names: Iterable[str]) -> str:
    """name, …"""
    return ", ".join(quote(fold(name)) for name in names)
