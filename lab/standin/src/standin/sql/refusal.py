"""How the front end says no: always by name, never by dropping a clause."""

from __future__ import annotations

from typing import NoReturn

from standin.interface import OraError


def refuse(what: str, offset: int = 0) -> NoReturn:
    """Raise ORA-03001 naming what this stand-in cannot do."""
    raise OraError(3001, f"unimplemented feature: {what}", offset)
