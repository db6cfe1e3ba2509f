"""CREATE TRIGGER as a function of PL/pgSQL and a trigger that calls it."""

from __future__ import annotations

from dataclasses import dataclass, replace
from typing import TYPE_CHECKING

from lab.standin.interface import OraError
from lab.standin.sql import plsql, tree
from lab.standin.sql.names import dollar_quoted, fold, quote
from lab.standin.sql.refusal import refuse
from lab.standin.sql.shapes import ParameterShape
from lab.standin.sql.steps import Program
from lab.standin.sql.writing.dictionary import call, dotted
from lab.standin.sql.writing.programs import stepping
from lab.standin.sql.writing.programs.layout import function, sequence
from lab.standin.sql.writing.programs.routines import Head, autonomous

if TYPE_CHECKING:
    from lab.standin.sql.writing.programs.writer import ProgramWriter

TRIGGER = "$trigger"  # ends the path of an autonomous trigger


@dataclass(frozen=True)
class TriggerRows:
    """The rows of a trigger. named: what Oracle's text calls OLD and NEW; late: it is too late to change them; table:
    as it is written; mutating: it fires for each row, and may not look at the table."""

    named: dict[str, str]
    late: bool
    table: str
    mutating: bool

    @property
    def leaving(self) -> list[str]:
        """The statements that end it."""
        return ["PERFORM sys.after_row()"] * self.mutating + ["RETURN coalesce(NEW, OLD)"]

    @property
    def given(self) -> dict[str, str]:
        """PL/pgSQL's own variables that it uses, with their types."""
        return {"new": self.table, "old": self.table, "tg_op": "text", "tg_relid": "oid"}

    def of(self, node: tree.Bind) -> str:
        """OLD or NEW."""
        if node.name not in self.named:
            raise no_row(node)
        return self.named[node.name]

    def check_changed(self, node: tree.Bind) -> None:
        if self.late and self.named.get(node.name) == "NEW":
            raise OraError(4084, "cannot change NEW values for this trigger type", node.start)


def no_row(node: tree.Bind) -> OraError:
    """A placeholder in a trigger that is neither :new nor :old."""
    return OraError(6550, f"line 1, column 1:\nPLS-00049: bad bind variable '{node.name}'", node.start)


def column(w: ProgramWriter, node: tree.Node) -> str:
    """:new.column; "" for anything else"""
    match node:
        case tree.Field(tree.Bind() as row, name) if w.trigger:
            return f"{w.trigger.of(row)}.{quote(fold(name))}"
    return ""


def updating(w: ProgramWriter, node: tree.Call) -> str:
    """UPDATING('column'); "" for anything else"""
    if not (w.trigger and node.path == ("UPDATING",) and len(node.arguments) == 1):
        return ""
    (name,) = node.arguments
    w.made.append(
        call("watch_columns", w.trigger.table, [name.value.lower()] if isinstance(name, tree.StringLiteral) else None)
    )
    return f"sys.updating(TG_RELID, TG_OP, {w.text(name)})"


def rows_of(node: plsql.Trigger) -> TriggerRows:
    named = {"OLD": "OLD", "NEW": "NEW"}
    for row, other in node.renamed:
        named = {key: value for key, value in named.items() if value != row} | {other: row}
    return TriggerRows(named, node.timing == "AFTER", dotted(node.table), node.rows and node.timing != "INSTEAD OF")


def trigger(w: ProgramWriter, node: plsql.Trigger, replaced: bool, in_place: bool) -> list[str]:
    """The statements that make it. in_place: only its function is new; it stays enabled or disabled."""
    name, table = w.inside, dotted(node.table)
    if any(fold(path[-1]).encode() >= name.encode() for path in node.follows):  # they fire in the order of their names
        refuse("FOLLOWS a trigger whose name comes later", node.start)
    if w.names.identity(list(map(fold, node.table))) in w.catalog.temporary:
        refuse("a trigger on a temporary table", node.start)
    w.trigger = rows_of(node)
    when, only = _conditions(w, node, w.trigger.named)
    if any(isinstance(item, plsql.Autonomous) for item in node.block.declared):
        statements = [_asked(trigger_steps(w, node).parameters, [w.owner, name, TRIGGER])]
    else:
        statements = w.program(node.block)
    if only:
        statements = [f"IF {only} THEN\n{sequence(statements)}END IF"]
    entering = ["PERFORM sys.before_row(TG_RELID, TG_OP, TG_WHEN)"] * w.trigger.mutating
    body = function([*entering, *statements, *w.trigger.leaving], w.lines)
    called = f"{quote(w.owner)}.{quote(f'trg${name}')}"
    events = " OR ".join(_event(*event) for event in node.events)
    each = "FOR EACH ROW" if node.rows else "FOR EACH STATEMENT"
    made = [
        *w.made,
        f"CREATE OR REPLACE FUNCTION {called}() RETURNS trigger LANGUAGE plpgsql {w.rights()}AS {dollar_quoted(body)}",
    ]
    attached = [
        f"CREATE {'OR REPLACE ' if replaced else ''}TRIGGER {quote(name)} {node.timing} {events} ON {table} "
        f"{each}{when} EXECUTE FUNCTION {called}()",
        *([] if node.enabled else [f"ALTER TABLE {table} DISABLE TRIGGER {quote(name)}"]),
    ]
    return made if in_place else made + attached


def trigger_steps(w: ProgramWriter, node: plsql.Trigger) -> Program:
    """An autonomous one: a procedure that is given the rows."""
    w.trigger = rows_of(node)
    if any(isinstance(one, tree.Call) and one.path == ("UPDATING",) for one in tree.walk(node.block, True)):
        refuse("UPDATING('column') in an autonomous trigger", node.start)
    given = [ParameterShape(name, kind, "INOUT" if name == "new" else "IN") for name, kind in w.trigger.given.items()]
    return replace(stepping.anonymous(w, node.block), parameters=tuple(given))


def _asked(given: tuple[ParameterShape, ...], path: list[str]) -> str:
    """The server runs it. NEW comes back only where there is one."""
    lent = tuple(replace(item, mode="IN") for item in given)
    changing, looking = (autonomous(Head(parameters, ""), path) for parameters in (given, lent))
    return f"IF TG_LEVEL = 'ROW' AND TG_OP <> 'DELETE' THEN\n{changing};\nELSE\n{looking};\nEND IF"


def _event(word: str, columns: tree.Path) -> str:
    return f"{word} OF {', '.join(quote(fold(column)) for column in columns)}" if columns else word


def _conditions(w: ProgramWriter, node: plsql.Trigger, named: dict[str, str]) -> tuple[str, str]:
    """WHEN of the trigger, or the condition under which its block runs: PostgreSQL's WHEN may not name a row that one
    of the events has not."""
    if node.when is None:
        return "", ""

    def renamed(item: tree.Node) -> tree.Node:  # here no colon stands before the rows' names
        if isinstance(item, tree.Name) and len(item.path) > 1 and item.path[0] in named:
            return replace(item, path=(named[item.path[0]], *item.path[1:]))
        return item

    when = tree.changed(node.when, renamed)
    words = {word for word, _ in node.events}
    missing = {row for word, row in (("INSERT", "OLD"), ("DELETE", "NEW")) if word in words}
    text = w.value(when)
    used = any(isinstance(item, tree.Name) and item.path[0] in missing for item in tree.walk(when))
    return ("", text) if used else (f" WHEN ({text})", "")
