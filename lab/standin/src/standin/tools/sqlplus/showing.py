"""SHOW, where it asks the database."""

from __future__ import annotations

from typing import TYPE_CHECKING

from standin.interface import OraError

if TYPE_CHECKING:
    from standin.tools.sqlplus.commands import Interpreter

ERRORS = "SELECT line || '/' || position AS \"LINE/COL\", text AS error FROM user_errors ORDER BY sequence"
PARAMETERS = "SELECT name, value FROM v$parameter WHERE name LIKE '%{}%' ORDER BY name"
QUESTIONS = {
    "user": "SELECT 'USER is \"' || USER || '\"' FROM dual",
    "con_name": "SELECT SYS_CONTEXT('USERENV', 'CON_NAME') FROM dual",
    "release": "SELECT 'release ' || version_full FROM v$instance",
    "instance": "SELECT 'instance \"' || instance_name || '\"' FROM v$instance",
}


async def shown(interpreter: Interpreter, text: str) -> str:
    """What is to be printed."""
    words = text.lower().rstrip(";").split() or [""]
    asking = interpreter.asking
    if asking is None:
        return "SP2-0640: Not connected"
    try:
        if words[0] in QUESTIONS:
            return await asking.text(QUESTIONS[words[0]])
        if words[0][:3] == "err":
            rows = await asking.rows(ERRORS)
            return "\n".join("  ".join(_word(value) for value in row) for row in rows) or "No errors."
        if words[0][:5] == "param":
            rows = await asking.rows(PARAMETERS.format((words[1] if len(words) > 1 else "").replace("'", "")))
            return "\n".join(f"{_word(name):<37}{_word(value)}" for name, value in rows)
    except OraError as error:
        return error.text
    return f'SP2-0158: unknown SHOW option "{words[0]}"'


def _word(value: object) -> str:
    return value.decode(errors="replace") if isinstance(value, bytes) else ""
