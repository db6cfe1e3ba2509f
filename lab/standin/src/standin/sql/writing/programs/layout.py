"""How PL/pgSQL is laid out. A statement is a text without its semicolon."""

from __future__ import annotations

import re
from collections.abc import Iterable, Sequence

from standin.sql.names import fold, quote
from standin.sql.plsql import Statement
from standin.sql.shapes import Declared, Shape

COLUMN_FIRST = "#variable_conflict use_column\n"  # where a variable has the name of a column, as in Oracle
OWN_MOMENT = "SET ora.moment = ''"  # a clause of every function; see pg/sql/025_clocks.sql
STEPPABLE = f"{OWN_MOMENT} SET ora.may_step = on"  # the clauses of a call that can be run again in steps
AT_MOMENT = "PERFORM set_config('ora.moment', {}, true)"
NEW_MOMENT = AT_MOMENT.format("clock_timestamp()::text")
MOMENT = "nullif(current_setting('ora.moment', true), '')"
_PIECES = re.compile(r"""'[^']*'|"[^"]*"|/\*line (\d+)\*/|\n""")
USER = Declared("user$", Shape("text"), "current_user")
HIDDEN = (  # variables of every function
    USER,
    Declared("sql$rowcount", Shape("bigint"), "0"),
    Declared("loop$more", Shape("boolean")),
    Declared("sql$counts", Shape("jsonb")),
    Declared("sql$errors", Shape("jsonb")),
    Declared("called$", Shape("boolean")),
)


def sequence(statements: Iterable[str]) -> str:
    return "".join(f"{statement};\n" for statement in statements)


def block(statements: Iterable[str], declared: Sequence[Declared] = (), handler: str = "", of: str = "OTHERS") -> str:
    """[DECLARE …] BEGIN … [EXCEPTION …] END"""
    head = "\n".join(["DECLARE", *(item.text for item in declared), ""]) if declared else ""
    caught = f"EXCEPTION WHEN {of} THEN\n{handler}" if handler else ""
    return f"{head}BEGIN\n{sequence(statements)}{caught}END"


def function(statements: Iterable[str], lines: Iterable[Declared]) -> str:
    """The body of a function. A statement behind /*line n*/ comes to stand in that line, which errors then name."""
    line = 1

    def placed(piece: re.Match[str]) -> str:
        nonlocal line
        text = "\n" * (int(piece[1]) - line) if piece[1] else " " if piece[0] == "\n" else piece[0]
        line += text.count("\n")
        return text

    return _PIECES.sub(placed, COLUMN_FIRST + block(statements, (*HIDDEN, *lines)))


def labelled(node: Statement, text: str) -> str:
    """With the labels of a statement before it."""
    return "".join(f"<<{quote(fold(label))}>> " for label in node.labels) + text
