"""What PL/SQL says of a block that names what is invalid or not there."""

from __future__ import annotations

import re
from typing import TYPE_CHECKING

from standin.interface import OraError
from standin.pg.statements import Failure
from standin.sql.names import is_name, literal, unfold
from standin.sql.tokens import tokenize

if TYPE_CHECKING:
    from standin.pg.session import PgSession

_CALLED = re.compile(r"(?:procedure|function) ([\w.\"$#]+)\(")
_NO_PROCEDURE = re.compile(r"([\w.\"$#]+)\(.*\) is not a procedure")


def line_and_column(sql: str, offset: int) -> tuple[int, int]:
    before = sql[:offset]
    return before.count("\n") + 1, offset - (before.rfind("\n") + 1) + 1


async def call_trouble(session: PgSession, failure: Failure) -> OraError | None:
    """What PL/SQL says of a call of what cannot be called so; None for other failures."""
    message = (failure.result.error_field(77) or b"").decode()
    if failure.state == b"42809" and (match := _NO_PROCEDURE.match(message)):
        return _ignored(f"PLS-00221: '{unfold(_path(match.group(1))[-1])}' is not a procedure or is undefined")
    match = _CALLED.match(message)
    if failure.state != b"42883" or match is None:
        return None
    names = _path(match.group(1))
    owner, name = (names[0], ".".join(names[1:])) if len(names) > 1 else (session.schema, names[0])
    result = await session.statements.text(f"SELECT sys.call_trouble({literal(owner)}, {literal(name)})")
    shown = unfold(name)
    messages = {
        b"invalid": f"PLS-00905: object {unfold(owner)}.{shown.split('.')[0]} is invalid",
        b"arguments": f"PLS-00306: wrong number or types of arguments in call to '{shown.split('.')[-1]}'",
    }
    return _ignored(messages.get(result.get_value(0, 0) or b"", f"PLS-00201: identifier '{shown}' must be declared"))


def _path(written: str) -> list[str]:
    return [part.strip('"') for part in re.findall(r'"(?:[^"]|"")+"|[\w$#]+', written)]


def _ignored(text: str, line: int = 1, column: int = 7, offset: int = 0) -> OraError:
    place = f"line {line}, column {column}:"
    return OraError(6550, f"{place}\n{text}\nORA-06550: {place}\nPL/SQL: Statement ignored", offset)


def ignored(sql: str, error: OraError) -> OraError:
    """A block's compilation error with its place in the text; other errors as they are."""
    if error.code != 6550:
        return error
    return _ignored(error.message, *line_and_column(sql, error.offset), error.offset)


def located(sql: str, error: OraError) -> OraError:
    """An unknown identifier of a block with its place in the text, as PL/SQL gives it; other errors as they are."""
    match = re.fullmatch(r"PLS-00201: identifier '(.+)' must be declared", error.message)
    named = (token for token in tokenize(sql) if match and is_name(token) and token.value == match.group(1))
    first = next(named, None)
    if first is None:
        return error
    return _ignored(error.message, *line_and_column(sql, first.start), first.start)
