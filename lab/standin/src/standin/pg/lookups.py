"""Translating with what the database knows: columns of tables are looked up when a statement cannot be understood
without them."""

from __future__ import annotations

import asyncio
import json
from collections.abc import Callable
from typing import TYPE_CHECKING, TypeVar

from standin.sql.catalog import Catalog, ColumnsWanted
from standin.sql.names import names_in
from standin.sql.writing.dictionary import call

if TYPE_CHECKING:
    from standin.pg.session import PgSession

Result = TypeVar("Result")


_LONG = 20_000  # characters; what takes long is done beside the loop, which serves the other sessions


async def informed(session: PgSession, make: Callable[[Catalog], Result], sql: str = "") -> Result:
    """What `make` makes of the session's catalog. sql: its text, whose tables are looked up together."""
    while True:
        try:
            return make(session.catalog) if len(sql) < _LONG else await asyncio.to_thread(make, session.catalog)
        except ColumnsWanted as wanted:
            await _look_up(session, wanted.table[0], [wanted.table[1], *names_in(sql)])


async def _look_up(session: PgSession, owner: str, names: list[str]) -> None:
    """A table that is not there has no columns: PostgreSQL says so when the statement runs."""
    answer = await session.database.admin.text(call("columns_of", owner, names))
    for name, columns in {names[0]: [], **json.loads(answer.get_value(0, 0) or b"{}")}.items():
        session.catalog.listed[owner, name] = tuple(column for column, _, _ in columns)
        session.catalog.widths[owner, name] = {column: (most, in_bytes) for column, most, in_bytes in columns if most}
