"""The lines ORA-06512 that follow a program's error."""

from __future__ import annotations

import re
from typing import TYPE_CHECKING

from psycopg import pq

from standin.interface import OraError
from standin.sql.names import literal, unfold

if TYPE_CHECKING:
    from standin.pg.statements import Statements

_RAISING = frozenset({"raise_application_error", "raise_ora", "fail"})  # ours, in the name of a program


def backtrace(context: str) -> str:
    """From PostgreSQL's context alone, which leaves the owners out."""
    lines = []
    for name, line in re.findall(r"PL/pgSQL function ([\w.\"$]+)\([^)]*\) line (\d+)", context):
        if name.split(".")[-1] in _RAISING:
            continue
        if "pg_temp" in name or "blk" in name:
            lines.append(f"\nORA-06512: at line {line}")
        else:
            owner = ".".join(unfold(part.strip('"')) for part in name.split("."))
            lines.append(f'\nORA-06512: at "{owner}", line {line}')
    return "".join(lines)


async def with_owners(statements: Statements, error: OraError, result: pq.abc.PGresult) -> OraError:
    """The error of a failed result with the lines that a handler would get."""
    context = (result.error_field(pq.DiagnosticField.CONTEXT) or b"").decode(errors="replace")
    plain = backtrace(context)
    if '"' not in plain or not error.message.endswith(plain):
        return error
    lines = (await statements.text(f"SELECT sys.backtrace({literal(context)})")).get_value(0, 0) or b""
    triggers = {unfold(name) for name in re.findall(r'PL/pgSQL function [\w.]*"?trg\$([\w$]+)', context)}
    stack = "".join(f"\n{line}{_of_trigger(line, triggers)}" for line in lines.decode().splitlines())
    return OraError(error.code, error.message.removesuffix(plain) + stack, error.offset)


def _of_trigger(line: str, triggers: set[str]) -> str:
    """What follows a trigger's line."""
    program = line.partition('"')[2].partition('"')[0]
    return f"\nORA-04088: error during execution of trigger '{program}'" * (program.partition(".")[2] in triggers)
