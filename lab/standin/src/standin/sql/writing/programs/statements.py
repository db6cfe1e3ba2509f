"""Statements of PL/SQL as PL/pgSQL."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from typing import TYPE_CHECKING, Any

from standin.interface import OraError
from standin.sql import plsql, tree
from standin.sql.checking.programs import keeps_changes
from standin.sql.names import fold, literal, quote
from standin.sql.plsql import Statement
from standin.sql.refusal import refuse
from standin.sql.shapes import RECORD, Declared, Shape
from standin.sql.writing.changes import Written
from standin.sql.writing.columns import titles
from standin.sql.writing.programs.bulk import collect, forall_text
from standin.sql.writing.programs.calls import assign_text, call_text
from standin.sql.writing.programs.cursors import close_text, declared_cursor, fetch_text, open_text, opened
from standin.sql.writing.programs.declarations import declarations
from standin.sql.writing.programs.dynamic import execute_text
from standin.sql.writing.programs.handlers import MARK, caught, guarded, guarded_body, handled, new_failure, raised
from standin.sql.writing.programs.layout import MOMENT, block, labelled, sequence
from standin.sql.writing.programs.locators import FORGET_ROW, LAST_ROW, UNKNOWN, set_address
from standin.sql.writing.statements import change

if TYPE_CHECKING:
    from standin.sql.writing.programs.writer import ProgramWriter

CALLED = '"called$" := coalesce("called$", sys.refuse_in_query())'
MISSING = "PERFORM sys.raise_ora(6592, 'CASE not found while executing CASE statement')"


def block_text(w: ProgramWriter, node: plsql.Block) -> list[str]:
    """[DECLARE …] BEGIN … [EXCEPTION …] END"""
    is_guarded = bool(node.handlers) and (bool(w.guard) or keeps_changes(node))
    failure, handler = new_failure(w) if node.handlers else "", ""
    with w.inner_names():
        declared = declarations(w, node.declared)
        statements = guarded_body(w, node.body, failure) if is_guarded else w.statements(node.body)
        if is_guarded:
            statements.append(
                f"IF {w.own(failure)}.state IS NOT NULL THEN\n{handled(w, node, failure, False)};\nEND IF"
            )
        elif node.handlers:
            handler = sequence([*caught(w, failure), handled(w, node, failure, True)])
    text = labelled(node, block(statements, [*declared, *[MARK] * bool(handler)], handler))
    return guarded(w, [text]) if any(item.first for item in declared) else [text]


def condition_of(w: ProgramWriter, subject: tree.Node | None, value: tree.Node) -> str:
    """Of a branch of IF or CASE."""
    return w.value(value) if subject is None else f"({w.value(subject)}) = ({w.value(value)})"


def if_text(w: ProgramWriter, node: plsql.If) -> list[str]:
    branches = [
        f" {condition_of(w, node.subject, condition)} THEN\n{sequence(w.statements(body))}"
        for condition, body in node.branches
    ]
    otherwise = sequence([MISSING] if node.otherwise is None else w.statements(node.otherwise))
    return [f"IF{'ELSIF'.join(branches)}{otherwise and 'ELSE '}{otherwise}END IF"]


# ---- loops
def _rounds(w: ProgramWriter, node: plsql.Loop, head: str = "", first: Sequence[str] = ()) -> str:
    return labelled(node, f"{head}LOOP\n{sequence([*first, *w.statements(node.body)])}END LOOP")


def loop_text(w: ProgramWriter, node: plsql.Loop) -> list[str]:
    return [_rounds(w, node)]


def while_text(w: ProgramWriter, node: plsql.While) -> list[str]:
    condition, more = w.value(node.condition), w.own("loop$more")
    if not w.guard:
        return [_rounds(w, node, f"WHILE {condition} ")]
    return [_rounds(w, node, first=[*guarded(w, [f"{more} := {condition}"]), f"EXIT WHEN {more} IS NOT TRUE"])]


def count_text(w: ProgramWriter, node: plsql.Count) -> list[str]:
    name, reverse = fold(node.name), "REVERSE " if node.reverse else ""
    low, high = (f"round({w.value(item)})::int" for item in (node.low, node.high))
    head = f"FOR {quote(name)} IN {reverse}{f'{high}..{low}' if reverse else f'{low}..{high}'} "
    with w.inner_names(name, Shape("int")):
        return [_rounds(w, node, head)]


def rows_text(w: ProgramWriter, node: plsql.CursorLoop) -> list[str]:
    """A query, or a cursor of this program's, is a loop of PL/pgSQL's. A package's cursor is fetched from; so is each
    in a guarded body, where a FETCH that fails must be caught, and each whose LOBs may be written to."""
    name, first, step, last, looping = fold(node.name), list[str](), list[str](), list[str](), w.looping
    singly = bool(w.guard) or (w.uses_locators and any(isinstance(part, plsql.Invoke) for part in tree.walk(node)))
    if isinstance(node.source, tree.Query):
        source, fetched, fields = w.rows(node.source), singly, titles(w, node.source)
        if fetched:
            cursor = w.temporary(Shape("refcursor"))
            first = [f"{cursor} := NULL", f"OPEN {cursor} FOR {source}"]
    else:
        found = declared_cursor(w, node.source)
        cursor, source, count = quote(found.name), found.text, w.own(f"{found.name}$count")
        fetched, fields, looping = bool(singly or found.known.opener), found.known.columns, looping | {found.name}
        step = [f"{count} := {count} + 1", f"{w.own(f'{found.name}$found')} := true"]
        first, last = (opened(w, found, looping=True), [f"CLOSE {cursor}"]) if fetched else ([f"{count} := 0"], [])
    head = "" if fetched else f"FOR {quote(name)} IN {source} "
    if fetched:
        more = w.own("loop$more")
        fetch = [f"FETCH {cursor} INTO {quote(name)}", f"{more} := FOUND", *step]
        if w.uses_locators:
            fetch = [FORGET_ROW, *fetch, *set_address(w, tree.Name((node.name,)), LAST_ROW)]
            last += set_address(w, tree.Name((node.name,)), UNKNOWN)
        step = [*guarded(w, fetch), f"EXIT WHEN NOT {more}"]
    moment, known = w.temporary(Shape("text")), {**w.loop_fields, (node.name,): fields}
    with w.inner_names(name), w.having(loop_fields=known, looping=looping, moment=moment):
        return [
            block(
                [f"{moment} := {MOMENT}", *guarded(w, first), _rounds(w, node, head, step), *last],
                [Declared(name, RECORD)],
            )
        ]


def exit_text(w: ProgramWriter, node: plsql.Exit) -> list[str]:
    label = f" {quote(fold(node.label))}" if node.label else ""
    condition = f" WHEN {w.value(node.condition)}" if node.condition else ""
    return [f"{'CONTINUE' if node.again else 'EXIT'}{label}{condition}"]


# ---- all others
def _sql(w: ProgramWriter, node: plsql.Sql) -> list[str]:
    is_query = isinstance(node.node, tree.Query)
    if is_query and not any(isinstance(one, tree.Into) for one in tree.walk(node.node, True)):
        text = "line 1, column 1:\nPLS-00428: an INTO clause is expected in this SELECT statement"
        raise OraError(6550, text, node.start)
    if not (is_query or w.trigger or w.owner == "pg_temp"):
        w.own("called$")
        w.before.append(CALLED)
    with w.having(collecting=[]):
        written = Written(w.rows(node.node)) if isinstance(node.node, tree.Query) else change(w, node.node)
        places = w.collecting
    rows = w.own("sql$rowcount")
    if written.counted:
        return [f"{written.text} INTO {rows}"]
    if written.summed:
        return [written.text]
    done = collect(w, written.text, places, not is_query) if places else [written.text, w.count_rows()]
    if not written.renumbered:
        return done
    keys = f"{literal(written.table)}, {{}}, ARRAY[{', '.join(map(literal, written.renumbered))}]"
    return [f"PERFORM sys.check_keys({keys.format('false')})", *done, f"PERFORM sys.check_keys({keys.format('true')})"]


def _return(w: ProgramWriter, node: plsql.Return) -> list[str]:
    if w.trigger:
        return w.trigger.leaving
    if node.value is None:
        return [f"RETURN {w.piped}"]
    value = w.value(node.value)
    return [f"{quote(w.returning)} := {value}", "RETURN"] if w.returning else [f"RETURN {value}"]


def _lock(w: ProgramWriter, node: plsql.Lock) -> list[str]:
    if node.seconds:
        refuse("LOCK TABLE … WAIT in PL/SQL", node.start)
    tables = (".".join(map(quote, w.relation(path))) for path in node.tables)
    return [f"LOCK TABLE {', '.join(tables)} IN {node.mode}", "PERFORM sys.changed()"]  # a handler must keep the lock


def _pipe(w: ProgramWriter, node: plsql.Pipe) -> list[str]:
    return [f'"pipe$"[coalesce(cardinality("pipe$"), 0) + 1] := {w.value(node.row)}']


def _in_steps(w: ProgramWriter, node: plsql.Transaction | plsql.Goto) -> list[str]:
    """What PL/pgSQL cannot do: the server runs the call again, step by step (standin/pg/stepping). A COMMIT at a
    program's end waits for the end of the call."""
    what = node.word if isinstance(node, plsql.Transaction) else "GOTO"
    if w.trigger:
        return [f"PERFORM sys.raise_ora(4092, 'cannot {what} in a trigger')"]
    return [
        "PERFORM sys.commit_later()" if what == "COMMIT" and w.is_last(node) else f"PERFORM sys.step_needed('{what}')"
    ]


SIMPLE: dict[type[Statement], Callable[[ProgramWriter, Any], list[str]]] = {
    plsql.Sql: _sql,
    plsql.Assign: assign_text,
    plsql.Invoke: call_text,
    plsql.Return: _return,
    plsql.Pipe: _pipe,
    plsql.Lock: _lock,
    plsql.Raise: raised,
    plsql.Nothing: lambda w, node: ["NULL"],
    plsql.Open: open_text,
    plsql.FetchStatement: fetch_text,
    plsql.Close: close_text,
    plsql.ExecuteImmediate: execute_text,
    plsql.Exit: exit_text,
    plsql.If: if_text,
    plsql.Count: count_text,
    plsql.Transaction: _in_steps,
    plsql.Goto: _in_steps,
}
CAREFUL: dict[type[Statement], Callable[[ProgramWriter, Any], list[str]]] = {  # what may fail after changes of its own
    plsql.Block: block_text,
    plsql.Loop: loop_text,
    plsql.While: while_text,
    plsql.CursorLoop: rows_text,
    plsql.Forall: forall_text,
}
