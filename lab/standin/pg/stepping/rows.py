"""The rows of loops and cursors, read at once: they outlive a COMMIT or ROLLBACK, as Oracle's do."""

from __future__ import annotations

import json
import zlib
from typing import TYPE_CHECKING

from psycopg import pq

from lab.standin.pg.stepping.leaves import ensure
from lab.standin.sql.names import dollar_quoted, literal, quote
from lab.standin.sql.writing.programs.layout import block

if TYPE_CHECKING:
    from lab.standin.pg.session import PgSession

_FLEETING = "SELECT name FROM pg_cursors WHERE name <> '' AND NOT is_holdable AND statement NOT LIKE '% FOR UPDATE%'"


async def open_rows(session: PgSession, portal: str) -> tuple[str, str, list[bytes]]:
    """Read and close a cursor: the type of its rows, the statement that makes this type, and the rows as its text."""
    name = quote(portal)
    result = await _rest(session, name)
    kinds = await _kinds(session, result)
    names = [quote((result.fname(index) or b"").decode()) for index in range(result.nfields)]
    fields = ", ".join(f"{field} {kind}" for field, kind in zip(names, kinds, strict=True))
    kind = f'pg_temp."row${zlib.crc32(fields.encode()):08x}"'
    made = "DO " + dollar_quoted(block([f"CREATE TYPE {kind} AS ({fields})"], handler="NULL;", of="duplicate_object"))
    await ensure(session, made)
    return kind, made, [_row(result, number) for number in range(result.ntuples)]


async def held_cursors(session: PgSession) -> list[str]:
    """Read the cursors that would end with the transaction; returns the statements that open them again after it."""
    portals, declarations = await session.statements.text(_FLEETING), []
    for number in range(portals.ntuples):
        name = quote((portals.get_value(number, 0) or b"").decode())
        result = await _rest(session, name)
        fields = ", ".join(f'"{place}" {kind}' for place, kind in enumerate(await _kinds(session, result)))
        rows = [{at: result.get_value(row, at) for at in range(result.nfields)} for row in range(result.ntuples)]
        source = f"json_to_recordset({literal(json.dumps(rows, default=bytes.decode))}) AS q({fields})"
        declarations.append(f"DECLARE {name} NO SCROLL CURSOR WITH HOLD FOR SELECT * FROM {source}")
    return declarations


async def close_held(session: PgSession) -> None:
    """At the end of the call."""
    portals = await session.statements.text("SELECT name FROM pg_cursors WHERE is_holdable")
    for number in range(portals.ntuples):
        await session.statements.text(f"CLOSE {quote((portals.get_value(number, 0) or b'').decode())}")


async def _rest(session: PgSession, name: str) -> pq.abc.PGresult:
    result = (await session.statements.execute(f"FETCH ALL FROM {name}", (), [()], (), True))[0]
    await session.statements.text(f"CLOSE {name}")
    return result


async def _kinds(session: PgSession, result: pq.abc.PGresult) -> list[str]:
    pairs = [f"format_type({result.ftype(index)}, {result.fmod(index)})" for index in range(result.nfields)]
    kinds = await session.statements.text(f"SELECT {', '.join(pairs)}")
    return [(kinds.get_value(0, index) or b"").decode() for index in range(kinds.nfields)]


def _row(result: pq.abc.PGresult, number: int) -> bytes:
    """One row as the text of a composite value."""
    return b"(" + b",".join(_field(result.get_value(number, index)) for index in range(result.nfields)) + b")"


def _field(value: bytes | None) -> bytes:
    if value is None:
        return b""
    return b'"' + value.replace(b"\\", b"\\\\").replace(b'"', b'""') + b'"'
