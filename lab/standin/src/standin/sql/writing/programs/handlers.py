"""Exception handlers and RAISE. A handler is a branch of one WHEN OTHERS that looks at the SQLCODE.

PL/pgSQL undoes a block's changes when one of its handlers runs; Oracle keeps them. A block whose handlers go on after
changes is therefore "guarded": each of its statements is a subtransaction of its own, whose failure leaves the block's
body, and the handlers stand behind the body. What a failed call has changed is kept by running the program again in
steps (pg/sql/630_outliving.sql)."""

from __future__ import annotations

import zlib
from collections.abc import Sequence
from typing import TYPE_CHECKING

from standin.interface import OraError
from standin.sql import plsql
from standin.sql.built_ins import EXCEPTIONS
from standin.sql.checking.programs import only_raises
from standin.sql.exceptions import PREDEFINED, base36, message_of, state_of
from standin.sql.names import fold, literal, quote
from standin.sql.shapes import Declared, Shape
from standin.sql.tree import Path
from standin.sql.writing.programs.layout import block, sequence

if TYPE_CHECKING:
    from standin.sql.writing.programs.writer import ProgramWriter

FAILURE = Shape("sys.failure", "record")
MARK = Declared("mark$", Shape("bigint"), "sys.changes()")  # of a block with an EXCEPTION clause
_KEPT = 'PERFORM sys.require_kept("mark$")'
_FIELDS = (
    ("state", "RETURNED_SQLSTATE"),
    ("message", "MESSAGE_TEXT"),
    ("context", "PG_EXCEPTION_CONTEXT"),
    ("constraint_name", "CONSTRAINT_NAME"),
    ("table_name", "TABLE_NAME"),
    ("schema_name", "SCHEMA_NAME"),
    ("column_name", "COLUMN_NAME"),
    ("type_name", "PG_DATATYPE_NAME"),
)


def new_failure(w: ProgramWriter) -> str:
    """A new variable for what is caught."""
    w.failures += 1
    return f"failure${w.failures}"


def caught(w: ProgramWriter, failure: str) -> list[str]:
    """What an EXCEPTION clause does first."""
    name = w.own(failure)
    fields = ", ".join(f"{name}.{field} = {item}" for field, item in _FIELDS)
    return [f"GET STACKED DIAGNOSTICS {fields}", f"{name} := sys.caught({name})"]


def noted_change(w: ProgramWriter) -> list[str]:
    """After a statement that may have changed rows."""
    return [f"IF {w.own('sql$rowcount')} > 0 THEN PERFORM sys.changed(); END IF"]


def guarded(w: ProgramWriter, statements: Sequence[str]) -> list[str]:
    """Statements of a body that may be guarded."""
    if not w.guard:
        return list(statements)
    leave = [*caught(w, w.guard), _KEPT, f"EXIT {quote(f'body${w.guard}')}"]
    return [block(statements, [MARK], sequence(leave))]


def guarded_body(w: ProgramWriter, body: plsql.Statements, failure: str) -> list[str]:
    """Statements that end at the first failure, which is in this variable then, and keep what was changed before."""
    with w.having(guard=failure):
        return [f"{w.own(failure)} := NULL", f"<<{quote(f'body${failure}')}>>\n{block(w.statements(body))}"]


def handled(w: ProgramWriter, node: plsql.Block, failure: str, plain: bool) -> str:
    """What handles the exception in `failure`. plain: PL/pgSQL's own EXCEPTION clause holds it."""
    w.lines.append(Declared(failure, FAILURE))
    with w.having(failure=failure, raised_here=plain):
        branches = [
            f" {test(w, item)} THEN\n{sequence([_KEPT] * (plain and not only_raises(item)) + w.statements(item.body))}"
            for item in node.handlers
        ]
        return f"IF{'ELSIF'.join(branches)}ELSE\n{sequence(guarded(w, [reraise(w)]))}END IF"


def handling(w: ProgramWriter, statements: list[str]) -> list[str]:
    """Statements of a handler, in whose calls SQLCODE and SQLERRM are the handler's."""
    outer, told = w.temporary(Shape("text")), "PERFORM set_config('ora.handling', {}, true)"
    kept = f"{outer} := current_setting('ora.handling', true)"
    return [kept, told.format(f"{w.own(w.failure)}::text"), *statements, told.format(outer)]


def test(w: ProgramWriter, handler: plsql.Handler) -> str:
    """Whether the exception at hand is one of a handler's."""
    return " OR ".join(_is(w, path, handler.start) for path in handler.exceptions)


def _is(w: ProgramWriter, path: Path, start: int) -> str:
    if path == ("OTHERS",):
        return "true"
    state, code, _ = _known(w, path, start)
    failure = w.own(w.failure)
    return f"{failure}.code = {100 if code == 1403 else -code}" if code else f"{failure}.state = '{state}'"


def _known(w: ProgramWriter, path: Path, start: int) -> tuple[str, int, str]:
    """The SQLSTATE of an exception, its ORA- number (0 for a user's own) and what RAISE says."""
    name = path[-1]
    if ".".join(path).removeprefix("SYS.") in EXCEPTIONS:
        return f"EU{base36(zlib.crc32('.'.join(path[-2:]).encode()), 3)}", 0, name.lower()
    package = w.catalog.package(w.schema, list(map(fold, path[:-1]))) if len(path) > 1 else None
    known = (package.exceptions if package else w.exceptions).get(name) or PREDEFINED.get(name)
    if known is None:
        what = "PLS-00302: component" if package else "PLS-00201: identifier"
        raise OraError(6550, f"line 1, column 1:\n{what} '{name}' must be declared", start)
    if known[0] != "-":
        return known, 0, name.lower()
    return state_of(-int(known)), -int(known), message_of(-int(known))


def reraise(w: ProgramWriter) -> str:
    """RAISE; of the handler at hand. raised_here: PL/pgSQL's own can do it."""
    return "RAISE" if w.raised_here else f"PERFORM sys.raise_again({w.own(w.failure)})"


def raised(w: ProgramWriter, node: plsql.Raise) -> list[str]:
    if not node.exception:
        if not w.failure:
            text = "PLS-00367: a RAISE statement with no exception name must be inside an exception handler"
            raise OraError(6550, f"line 1, column 1:\n{text}", node.start)
        return [reraise(w)]
    state, _, message = _known(w, node.exception, node.start)
    return [f"RAISE EXCEPTION USING ERRCODE = '{state}', MESSAGE = {literal(message)}"]
