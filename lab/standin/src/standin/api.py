"""Check SQL without a database, and answer TNS connect requests.

This is the public module: other programs import nothing else of the stand-in. Its TNS part needs only the package
`standin.tns` and Python's standard library.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from standin.tns.connect import Connect, read_connect, redirect, refuse
from standin.tns.errors import ProtocolError

if TYPE_CHECKING:
    from standin.interface import OraError

__all__ = [
    "Connect",
    "ProtocolError",
    "missing_built_in",
    "missing_calls",
    "mistake",
    "read_connect",
    "redirect",
    "refuse",
]


def mistake(sql: str) -> OraError | None:
    """Return a statement's syntax error or refusal, or None. Of a PL/SQL program, only the header is checked."""
    from standin.sql import check  # noqa: PLC0415 - a listener has no SQL parser

    return check.mistake(sql)


def missing_calls(sql: str) -> list[tuple[str, int]]:
    """List the built-ins that a statement names and the stand-in lacks, each with its offset.

    A program with such a name compiles, and raises ORA-03001 when it gets there.
    """
    from standin.interface import OraError  # noqa: PLC0415
    from standin.sql.built_ins import find_calls  # noqa: PLC0415

    try:
        return list(find_calls(sql))
    except OraError:  # it is no statement at all
        return []


def missing_built_in(number: int) -> str:
    """Return the name of the built-in that `dbsettings` reports as the last missing call by this number."""
    from standin.sql.built_ins import name_of  # noqa: PLC0415

    return name_of(number)
