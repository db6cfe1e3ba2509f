"""Statements of PL/SQL: text to tree. The cursor is behind the statement's first word."""

from __future__ import annotations

from collections.abc import Callable
from typing import TYPE_CHECKING

from standin.sql import plsql, tree
from standin.sql.durability import refuse_commit_nowait
from standin.sql.locking import read_lock
from standin.sql.names import fold, is_name
from standin.sql.plsql import Argument, Statement, Statements
from standin.sql.refusal import refuse
from standin.sql.tokens import TokenKind
from standin.sql.tree import Node

if TYPE_CHECKING:
    from standin.sql.reading.programs import Programs

_METHODS = frozenset({"EXTEND", "TRIM", "DELETE"})  # that change a collection


def assignment_or_call(reader: Programs) -> Statement:
    """The cursor is at its beginning."""
    if reader.token.kind is not TokenKind.BIND and not is_name(reader.token):
        text = f'line 1, column 1:\nPLS-00103: Encountered the symbol "{reader.token.value or "end-of-file"}"'
        raise reader.error(6550, text)
    target = reader.target()
    if reader.accept_op(":="):
        return plsql.Assign(target, reader.condition())
    if isinstance(target, tree.Name | tree.Call):
        return plsql.Invoke(target, fold(target.path[0]) in reader.own and target.path[-1] in _METHODS)
    if not isinstance(target, tree.Field | tree.Element):
        raise reader.error(900, "invalid SQL statement: ':=' expected")
    return plsql.Invoke(target, True)


# ---- control flow
def _if(reader: Programs) -> Statement:
    branches: list[tuple[Node, Statements]] = []
    while not branches or reader.accept("ELSIF"):
        condition = reader.condition()
        reader.expect("THEN")
        branches.append((condition, reader.statements({"ELSIF", "ELSE", "END"})))
    otherwise = reader.statements({"END"}) if reader.accept("ELSE") else ()
    reader.expect("END", "IF")
    return plsql.If(None, tuple(branches), otherwise)


def _case(reader: Programs) -> Statement:
    subject, branches = None if reader.at_word("WHEN") else reader.value(), []
    while reader.accept("WHEN"):
        condition = reader.condition()
        reader.expect("THEN")
        branches.append((condition, reader.statements({"WHEN", "ELSE", "END"})))
    otherwise = reader.statements({"END"}) if reader.accept("ELSE") else None
    reader.expect("END", "CASE")
    reader.closing_name()
    return plsql.If(subject, tuple(branches), otherwise)


def _rounds(reader: Programs) -> Statements:
    """… END LOOP [name]"""
    body = reader.statements({"END"})
    reader.expect("END", "LOOP")
    reader.closing_name()
    return body


def _while(reader: Programs) -> Statement:
    condition = reader.condition()
    reader.expect("LOOP")
    return plsql.While(_rounds(reader), condition)


def _for(reader: Programs) -> Statement:
    """name IN (query) | cursor [(…)] | [REVERSE] low .. high"""
    name = reader.word()
    reader.expect("IN")
    reverse = reader.accept("REVERSE")
    first = reader.subquery() if reader.at_subquery() else reader.value()
    high = reader.value() if reader.accept_op("..") else None
    reader.expect("LOOP")
    body = _rounds(reader)
    return plsql.Count(body, name, first, high, reverse) if high else plsql.CursorLoop(body, name, first)


def _exit(reader: Programs, again: bool = False) -> Statement:
    """[label] [WHEN condition]"""
    label = reader.word() if is_name(reader.token) and not reader.at_word("WHEN") else ""
    return plsql.Exit(again, label, reader.condition() if reader.accept("WHEN") else None)


def _forall(reader: Programs) -> Statement:
    """name IN {low .. high | {INDICES | VALUES} OF collection [BETWEEN low AND high]} [SAVE EXCEPTIONS] change"""
    name = reader.word()
    reader.expect("IN")
    word = reader.next().value if reader.at_any({"INDICES", "VALUES"}) else ""
    of = low = high = None
    if word:
        reader.expect("OF")
        of = reader.target()
    if not word or reader.accept("BETWEEN"):
        low = reader.value()
        if not reader.accept("AND"):
            reader.expect_op("..")
        high = reader.value()
    saving = reader.accept("SAVE", "EXCEPTIONS")
    if not reader.at_any({"INSERT", "UPDATE", "DELETE", "MERGE", "EXECUTE"}):
        refuse(f"FORALL with {reader.token.value}", reader.token.start)
    return plsql.Forall(name, word, of, low, high, saving, reader.statement())


# ---- transactions
def _commit(reader: Programs) -> Statement:
    """[WORK] [COMMENT text] [WRITE …]"""
    refuse_commit_nowait(reader)
    reader.accept("WORK")
    if reader.accept("COMMENT"):
        reader.next()
    if reader.accept("WRITE"):
        while reader.at_any({"IMMEDIATE", "BATCH", "WAIT"}):
            reader.next()
    return plsql.Transaction("COMMIT")


def _rollback(reader: Programs) -> Statement:
    """[WORK] [TO [SAVEPOINT] name]"""
    reader.accept("WORK")
    back = reader.accept("TO")
    reader.accept("SAVEPOINT")
    return plsql.Transaction("ROLLBACK", reader.word() if back else "")


def _lock(reader: Programs) -> Statement:
    """TABLE …"""
    return plsql.Lock(*read_lock(reader))


def _pipe(reader: Programs) -> Statement:
    reader.expect("ROW")
    return plsql.Pipe(reader.enclosed(reader.condition))


# ---- cursors and dynamic SQL
def _open(reader: Programs) -> Statement:
    """cursor [(arguments)] or cursor FOR {query | text [USING …]}"""
    cursor = reader.target()
    if not reader.accept("FOR"):
        return plsql.Open(cursor, None)
    query = reader.at_any({"SELECT", "WITH"})
    return plsql.Open(cursor, reader.query() if query else reader.condition(), _using(reader))


def _using(reader: Programs) -> tuple[Argument, ...]:
    return reader.listed(lambda: _argument(reader)) if reader.accept("USING") else ()


def _argument(reader: Programs) -> Argument:
    mode = "INOUT" if reader.accept("IN", "OUT") else "OUT" if reader.accept("OUT") else "IN"
    reader.accept("IN")
    return Argument(reader.condition() if mode == "IN" else reader.target(), mode)


def _fetch(reader: Programs) -> Statement:
    """cursor [BULK COLLECT] INTO … [LIMIT n]"""
    cursor, into = reader.target(), reader.into()
    return plsql.FetchStatement(cursor, into, reader.value() if into.bulk and reader.accept("LIMIT") else None)


def _execute(reader: Programs) -> Statement:
    """IMMEDIATE text [INTO …] [USING …] [RETURNING INTO …]"""
    reader.expect("IMMEDIATE")
    text = reader.condition()
    into = reader.into() if reader.at_any({"BULK", "INTO"}) else None
    using = _using(reader)
    if reader.accept("RETURNING") or reader.accept("RETURN"):
        if into:
            refuse("EXECUTE IMMEDIATE with INTO and RETURNING", reader.token.start)
        into = reader.into()
    return plsql.ExecuteImmediate(text, into, using)


STATEMENTS: dict[str, Callable[[Programs], Statement]] = {
    "IF": _if,
    "CASE": _case,
    "LOOP": lambda reader: plsql.Loop(_rounds(reader)),
    "WHILE": _while,
    "FOR": _for,
    "EXIT": _exit,
    "CONTINUE": lambda reader: _exit(reader, again=True),
    "FORALL": _forall,
    "NULL": lambda reader: plsql.Nothing(),
    "RETURN": lambda reader: plsql.Return(None if reader.at_op(";") else reader.condition()),
    "PIPE": _pipe,
    "RAISE": lambda reader: plsql.Raise(() if reader.at_op(";") else reader.path()),
    "GOTO": lambda reader: plsql.Goto(reader.word()),
    "COMMIT": _commit,
    "ROLLBACK": _rollback,
    "SAVEPOINT": lambda reader: plsql.Transaction("SAVEPOINT", reader.word()),
    "LOCK": _lock,
    "OPEN": _open,
    "FETCH": _fetch,
    "CLOSE": lambda reader: plsql.Close(reader.target()),
    "EXECUTE": _execute,
}
