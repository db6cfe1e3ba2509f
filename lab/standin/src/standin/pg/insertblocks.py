"""Array inserts: the rows of an INSERT … VALUES go to PostgreSQL many a statement, where that changes nothing but the
time. When one of them fails, the caller runs them one by one, as it finds out which it was."""

from __future__ import annotations

import re
from dataclasses import dataclass
from functools import lru_cache
from typing import TYPE_CHECKING

from standin.sql.names import literal
from standin.sql.translate import Translated

if TYPE_CHECKING:
    from standin.pg.session import PgSession

_MOST_ROWS, _MOST_PARAMETERS = 64, 1200
_PARAMETER = re.compile(r"'(?:[^']|'')*'|\"[^\"]*\"|\$(\d+)")
# A subquery sees the rows before it, and a text with escapes is not looked through.
_UNSUITABLE = re.compile(r"\bselect\b|\bE'|\$\$", re.I)
# Triggers and foreign keys to the table itself see the rows one after the other.
_PLAIN_TABLE = """
SELECT 1 FROM pg_class c WHERE c.oid = to_regclass({table}) AND c.relkind = 'r'
AND NOT EXISTS (SELECT FROM pg_trigger t WHERE t.tgrelid = c.oid AND NOT t.tgisinternal)
AND NOT EXISTS (SELECT FROM pg_constraint k WHERE k.conrelid = c.oid AND k.confrelid = c.oid)"""


@dataclass(frozen=True)
class InsertBlock:
    """rows: how many the text takes."""

    text: str
    rows: int


@lru_cache(maxsize=1024)
def block_of(translated: Translated) -> InsertBlock | None:
    """The same insert for many rows; None where it is none, or the rows may not be put together."""
    row = f"({', '.join(expression for _, expression in translated.targets)})"
    head = translated.text.removesuffix(row)
    suitable = translated.text.startswith("INSERT INTO ") and head.endswith(" VALUES ") and translated.parameters
    if not suitable or _UNSUITABLE.search(row):
        return None
    count = min(_MOST_ROWS, _MOST_PARAMETERS // translated.parameters)
    return InsertBlock(head + ", ".join(_numbered(row, n * translated.parameters) for n in range(count)), count)


def _numbered(row: str, before: int) -> str:
    """Its parameters' numbers raised."""
    return _PARAMETER.sub(lambda parameter: f"${int(parameter[1]) + before}" if parameter[1] else parameter[0], row)


async def block_for(session: PgSession, translated: Translated, rows: int) -> InsertBlock | None:
    """The block to use for so many rows, if any."""
    block = block_of(translated) if rows > 1 else None
    if block is None or not 1 < block.rows <= rows:
        return None
    plain = session.cache.plain_tables.get(translated.table)
    if plain is None:
        result = await session.statements.text(_PLAIN_TABLE.format(table=literal(translated.table)))
        plain = session.cache.plain_tables[translated.table] = bool(result.ntuples)
    return block if plain else None
