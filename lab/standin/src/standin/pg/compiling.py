"""Storing a program or view. One that does not compile is stored nevertheless, as INVALID and with its error."""

from __future__ import annotations

import contextlib
import re
from collections.abc import Callable, Iterable
from typing import TYPE_CHECKING

from psycopg import pq

from standin.interface import OraError
from standin.pg.commands import SimpleQuery, failed
from standin.pg.ddllocks import run_when_unlocked
from standin.pg.errors import ora_error
from standin.pg.invalid import line_and_column
from standin.pg.lookups import informed
from standin.pg.temporaries import make_temporaries
from standin.sql.catalog import Catalog
from standin.sql.define import Defined, stored_text
from standin.sql.definitions import Action, Definition, View, is_program
from standin.sql.names import literal, owned, unfold
from standin.sql.writing.dictionary import call

if TYPE_CHECKING:
    from standin.pg.session import PgSession

_SYNTAX = frozenset({900, 902, 903, 904, 905, 906, 907, 908, 911, 917, 920, 923, 925, 926, 928, 933, 936, 1740, 1756})
_NAMES = frozenset({201, 942, 947, 984, 2289, 4063, 6550})
_PASSING = frozenset({54, 60, 1013, 1092, 1653, 3113, 4030})  # no fault of the text


async def apply(
    session: PgSession, statements: Iterable[str], sequences: frozenset[str] = frozenset(), nonblocking: bool = False
) -> None:
    """Run all the statements of a definition or none. Raises OraError."""
    await make_temporaries(session)
    commands = [SimpleQuery(text) for text in statements]

    async def attempt() -> None:
        if (bad := failed(await session.connection.run(commands))) is not None:
            raise of_probe(bad, ora_error(bad, sequences))

    await run_when_unlocked(session, attempt, nonblocking)


async def compile_source(
    session: PgSession,
    sql: str,
    node: Definition,
    make: Callable[[Catalog], Defined],
    before: list[str],
    again: bool = False,
) -> bool:
    """Whether it is valid. before: statements that must succeed first. again: it is stored already, so that what would
    refuse a new one makes it invalid too. Raises OraError."""
    defined = None
    try:
        defined = await informed(session, make, sql)
        await apply(session, [*before, *defined.statements, *defined.checks], defined.sequences)
        return True
    except OraError as error:
        stored = _SYNTAX | _NAMES - ({942} if node.kind == "TRIGGER" else set())
        if error.code in _PASSING or not (again or error.code in stored):
            raise
        why = error.text if node.kind == "VIEW" else _message(sql, error)
        place = (*owned(node.path, session.schema), node.stored_kind)
        mark = call("make_invalid", *place, *line_and_column(sql, error.offset), why)
    if defined is not None:  # with its routines, if they can be made: they take grants
        with contextlib.suppress(OraError):
            await apply(session, [*before, *defined.statements, mark])
            return False
    await apply(session, [*before, *stored_text(sql, node, session.schema), mark])
    return False


async def compiles(session: PgSession, node: Definition, schema: str) -> bool:
    """After a definition: whether what it was to compile is valid, once everything is compiled."""
    if not (is_program(node) or (isinstance(node, Action | View) and {"COMPILE", "FORCE"} & {*node.options})):
        return True
    await session.database.revalidation.run(session.identity)
    owner, name = map(literal, owned(node.path, schema))
    kind = literal(node.stored_kind + "%" * (node.verb == "ALTER"))
    errors = f"SELECT FROM sys.error$ WHERE owner = {owner} AND name = {name} AND type LIKE {kind}"
    return not (await session.database.admin.text(errors)).ntuples


def of_probe(result: pq.abc.PGresult, error: OraError) -> OraError:
    """The compiler's words for what sys.probe has raised; other errors as they are."""
    place = re.fullmatch(rb"(pl)?sql (\d+)", result.error_field(pq.DiagnosticField.MESSAGE_HINT) or b"")
    if place is None or error.code in _PASSING:
        return error
    message = (result.error_field(pq.DiagnosticField.MESSAGE_PRIMARY) or b"").decode()
    names = [unfold(name) for name in re.findall(r'"([^"]+)"', message)] or re.findall(r'"([^"]+)"', error.message)
    if message.startswith(('record "new"', 'record "old"')):
        text = f"PLS-00049: bad bind variable '{'.'.join(names)}'"
    elif message.startswith("record "):
        text = f"PLS-00302: component '{names[-1]}' must be declared"
    elif place[1] and error.code in (904, 942):
        text = f"PLS-00201: identifier '{'.'.join(names)}' must be declared"
    else:
        text = error.message if error.code == 6550 else f"PL/SQL: {error.text}"
    return OraError(6550, text, int(place[2]))


def _message(sql: str, error: OraError) -> str:
    if error.code == 6550:
        return error.message.split(":\n", 1)[-1]
    if error.code not in _SYNTAX or error.code == 904:
        return f"PL/SQL: ORA-{error.code:05d}: {error.message}"
    word = re.match(r"\w+|\S", sql[error.offset :])
    return f'PLS-00103: Encountered the symbol "{word.group().upper() if word else "end-of-file"}"'
