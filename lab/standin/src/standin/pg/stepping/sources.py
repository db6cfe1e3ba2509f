"""Stored programs by their source text, as steps."""

from __future__ import annotations

from typing import TYPE_CHECKING

from standin.pg.lookups import informed
from standin.sql.compile import stored_steps
from standin.sql.names import literal
from standin.sql.steps import Program
from standin.sql.writing.programs.routines import LOCAL
from standin.sql.writing.programs.triggers import TRIGGER

if TYPE_CHECKING:
    from standin.pg.session import PgSession

_VALID = "(owner, name, type) NOT IN (SELECT owner, name, type FROM sys.error$)"
_ALLOWED = "EXISTS (SELECT FROM sys.routines_of(owner, name, type) AS r WHERE has_function_privilege({}, r, 'EXECUTE'))"


async def programs_of(session: PgSession, owner: str, path: tuple[str, ...], caller: str) -> tuple[Program, ...]:
    """A standalone procedure or function, a trigger, or the routines of this name in a package; none when there is no
    valid source, or the caller may not execute it."""
    kinds = "'TRIGGER'" if path[-1] == TRIGGER else "'PACKAGE BODY'" if len(path) == 2 else "'PROCEDURE', 'FUNCTION'"
    if path[-1] == LOCAL:
        kinds = "'TRIGGER', 'PACKAGE BODY', 'PROCEDURE', 'FUNCTION'"
    where = f"owner = {literal(owner)} AND name = {literal(path[0])} AND type IN ({kinds})"
    allowed = "true" if caller == owner else _ALLOWED.format(literal(caller))
    result = await session.database.admin.text(f"SELECT text FROM sys.source$ WHERE {where} AND {_VALID} AND {allowed}")
    if not result.ntuples:
        return ()
    text = (result.get_value(0, 0) or b"").decode()
    programs = await informed(session, lambda known: stored_steps(text, owner, known), text)
    return programs.get(path[-1], ())
