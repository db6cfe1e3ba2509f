"""Stored programs, packages and triggers: text to tree."""

from __future__ import annotations

from collections.abc import Callable, Iterable

from standin.interface import OraError
from standin.sql import plsql
from standin.sql.reading.methods import read_methods
from standin.sql.reading.programs import Programs
from standin.sql.refusal import refuse
from standin.sql.tree import Name, Node, Path


def read_unit(reader: Programs, specified: Callable[[Path], Iterable[str]]) -> plsql.Unit:
    """What CREATE makes; the cursor is at FUNCTION, PROCEDURE, PACKAGE, TYPE or TRIGGER. specified: the variables
    and routines of a package's specification."""
    kind = reader.next()
    if kind.value == "TRIGGER":
        unit: plsql.Unit = _trigger(reader, kind.start)
    elif kind.value == "PACKAGE":
        unit = _package(reader, specified, kind.start)
    elif kind.value == "TYPE":
        unit = read_methods(reader, kind.start)
    else:
        path = reader.path()
        unit = plsql.Stored(path, reader.routine_after(kind.value, path[-1], kind.start), start=kind.start)
    reader.accept_op(";")
    reader.accept_op("/")
    reader.finish()
    return unit


def _package(reader: Programs, specified: Callable[[Path], Iterable[str]], start: int) -> plsql.Package:
    """PACKAGE [BODY] name {IS | AS} declarations [BEGIN …] END [name]"""
    is_body = reader.accept("BODY")
    path = reader.path()
    invoker = reader.accept("AUTHID") and reader.next().value == "CURRENT_USER"
    if reader.at_word("ACCESSIBLE"):
        refuse("ACCESSIBLE BY", reader.token.start)
    if not reader.accept("IS"):
        reader.expect("AS")
    if is_body:
        reader.know(specified(path))
    declared = reader.declarations()
    if not is_body:
        _only_declared(declared)
    initial = reader.body((), reader.token.start) if is_body and reader.at_word("BEGIN") else None
    if initial is None:
        reader.expect("END")
        reader.closing_name()
    return plsql.Package(path, is_body, declared, initial, invoker, start=start)


def _only_declared(declared: tuple[Node, ...]) -> None:
    for item in declared:
        if isinstance(item, plsql.Routine) and item.block is not None:
            raise OraError(6550, 'line 1, column 1:\nPLS-00103: Encountered the symbol "IS"', item.block.start)


# ---- triggers
def _trigger(reader: Programs, start: int) -> plsql.Trigger:
    """name timing events ON table [REFERENCING …] [FOR EACH ROW] [FOLLOWS …] [DISABLE] [WHEN (…)] block"""
    path = reader.path()
    timing = "INSTEAD OF" if reader.accept("INSTEAD", "OF") else reader.next().value
    if timing not in ("BEFORE", "AFTER", "INSTEAD OF", "FOR"):
        refuse(f"{timing} triggers", reader.token.start)
    events = [_event(reader)]
    while reader.accept("OR"):
        events.append(_event(reader))
    reader.expect("ON")
    table = reader.path()
    renamed = _referencing(reader) if reader.accept("REFERENCING") else ()
    rows = reader.accept("FOR", "EACH", "ROW") or timing in ("INSTEAD OF", "FOR")
    follows = reader.listed(reader.path) if reader.accept("FOLLOWS") else ()
    if timing == "INSTEAD OF" and reader.at_word("DISABLE"):
        refuse("DISABLE of an INSTEAD OF trigger", reader.token.start)
    enabled = not reader.accept("DISABLE")
    reader.accept("ENABLE")
    when = _when(reader, rows) if reader.accept("WHEN") else None
    if timing == "FOR" and when:
        refuse("WHEN of a compound trigger", start)
    block = _compound(reader) if timing == "FOR" else reader.block()
    return plsql.Trigger(path, timing, tuple(events), table, rows, renamed, follows, enabled, when, block, start=start)


def _compound(reader: Programs) -> plsql.Block:
    """COMPOUND TRIGGER declarations {point IS … END point;} END [name], as a block that asks for the timing point."""
    reader.expect("COMPOUND", "TRIGGER")
    start, declared = reader.token.start, reader.declarations({"AFTER", "BEFORE", "INSTEAD"})
    sections: list[tuple[Node, plsql.Statements]] = []
    while point := reader.one_of(plsql.TIMING_POINTS):
        reader.expect("IS")
        sections.append((Name((point,)), (reader.body(reader.declarations(), reader.token.start),)))
        reader.expect(*point.split()[1:])  # its first word has passed for the block's name
        reader.expect_op(";")
    if reader.at_word("INSTEAD"):
        refuse("a compound trigger on a view", reader.token.start)
    reader.expect("END" if sections else "AFTER")
    reader.closing_name()
    return plsql.Block(declared, (plsql.If(None, tuple(sections), ()),), start=start)


def _event(reader: Programs) -> tuple[str, Path]:
    word = reader.next().value
    if word not in ("INSERT", "UPDATE", "DELETE"):
        refuse(f"triggers on {word}", reader.token.start)
    return word, reader.listed(reader.word) if word == "UPDATE" and reader.accept("OF") else ()


def _referencing(reader: Programs) -> tuple[tuple[str, str], ...]:
    """OLD AS o NEW AS n: other names for both rows."""
    renamed = []
    while reader.at_any({"OLD", "NEW", "PARENT"}):
        row = reader.next()
        if row.value == "PARENT":
            refuse("REFERENCING PARENT", row.start)
        reader.accept("AS")
        renamed.append((row.value, reader.word()))
    return tuple(renamed)


def _when(reader: Programs, rows: bool) -> Node:
    """(condition), in which the names of the rows have no colon before them"""
    if not rows:
        raise reader.error(4077, "WHEN clause cannot be used with table level triggers")
    return reader.enclosed(reader.condition)
