"""EXECUTE IMMEDIATE and OPEN … FOR text. A text known when the program is compiled is translated at once; any other is
translated by the server when the program runs (standin/pg/dynamic.py)."""

from __future__ import annotations

from typing import TYPE_CHECKING

from standin.interface import OraError, StatementKind
from standin.sql import plsql, tree
from standin.sql.names import literal
from standin.sql.refusal import refuse
from standin.sql.shapes import Shape
from standin.sql.statements import parse_statement
from standin.sql.translate import Translated, translate
from standin.sql.writing.programs.bulk import aggregated, counted, gathered, stored, target_text
from standin.sql.writing.programs.layout import sequence
from standin.sql.writing.programs.names import changed_place
from standin.sql.writing.programs.places import Place

if TYPE_CHECKING:
    from standin.sql.writing.programs.writer import ProgramWriter

_MODES = {"IN": "i", "OUT": "o", "INOUT": "b"}


def execute_text(w: ProgramWriter, node: plsql.ExecuteImmediate) -> list[str]:
    known = _known(w, node)
    text = "" if known else w.value(node.text)
    bulk = gathered(w, node.into) if node.into and node.into.bulk else []
    into = [] if bulk or not node.into else [target_text(w, target) for target in node.into.targets]
    places = [changed_place(w, item.value) if item.mode != "IN" else None for item in node.using]
    values = [place.read if place else w.value(item.value) for place, item in zip(places, node.using, strict=True)]
    if known:
        return _run(w, literal(known.text), bulk, into, values, "STRICT ")
    answer = w.temporary(Shape("jsonb"))
    types = ", ".join(f"pg_typeof({value})::text" for value in values)
    modes = "".join(_MODES[item.mode] for item in node.using)
    ask = f"{answer} := sys.dynamic({text}, {len(values)}, ARRAY[{types}]::text[], '{modes}')"
    answered = f"{answer} ->> 'text'"
    run = _run(w, answered, bulk, into, values)
    if any(places):
        if node.into:
            refuse("OUT arguments together with INTO", node.start)
        run = _run_with_outs(w, answer, values, places)
    elif into:  # a change need not return a row
        run = _either(answer, run, _run(w, answered, bulk, into, values, "STRICT "))
    if node.into:
        return [ask, *run]
    first = f"IF {answer} ? 'statements' THEN\nPERFORM sys.dynamic_run({answer});\nEND IF"
    return [ask, first, f"IF {answer} ? 'text' THEN\n{sequence(run)}END IF"]


def _known(w: ProgramWriter, node: plsql.ExecuteImmediate) -> Translated | None:
    """The translation of a literal that is a query or a change, and needs no grant; an invoker's names are its
    caller's."""
    if w.invoker or not isinstance(node.text, tree.StringLiteral) or any(item.mode != "IN" for item in node.using):
        return None
    parsed = parse_statement(node.text.value)
    if parsed.kind not in (StatementKind.QUERY, StatementKind.DML) or any(bind.returning for bind in parsed.binds):
        return None
    try:
        translated = translate(parsed.sql, w.schema, w.catalog, dynamic=True)
    except OraError as error:
        if error.code == 3001:
            raise
        return None  # it fails when it runs
    if translated.counted:
        refuse("EXECUTE IMMEDIATE of INSERT ALL or RETURNING", node.start)
    for table in translated.tables:
        w.refuse_mutating(table)
    return translated if translated.parameters == len(node.using) and not translated.of_others(w.schema) else None


def _run(
    w: ProgramWriter, text: str, bulk: list[Place], into: list[str], values: list[str], strict: str = ""
) -> list[str]:
    """EXECUTE of a translated text."""
    using = f" USING {', '.join(values)}" if values else ""
    if not bulk:
        targets = f" INTO {strict}{', '.join(into)}" if into else ""
        return [f"EXECUTE {text}{targets}{using}", w.count_rows()]
    items, alias, names = aggregated(w, bulk)
    wrapped = f"sys.aggregated({text}, {literal(items)}, {literal(alias)})"
    return [f"EXECUTE {wrapped} INTO {', '.join(names)}{using}", counted(w, names[0]), *stored(bulk, names)]


def _either(answer: str, change: list[str], other: list[str]) -> list[str]:
    return [f"IF {answer} ? 'change' THEN\n{sequence(change)}ELSE\n{sequence(other)}END IF"]


def _run_with_outs(w: ProgramWriter, answer: str, values: list[str], places: list[Place | None]) -> list[str]:
    """A block hands back every argument, a change those that are OUT."""
    text = f"{answer} ->> 'text'"
    every = [w.temporary(place.shape if place else Shape("text")) for place in places]
    outs = [copy for copy, place in zip(every, places, strict=True) if place]
    given = [value for value, place in zip(values, places, strict=True) if place is None]
    block = f"EXECUTE {text} INTO {', '.join(every)} USING {', '.join(values)}"
    back = [place.write(copy) for copy, place in zip(every, places, strict=True) if place]
    return [*_either(answer, _run(w, text, [], outs, given), [block]), *back]


def open_for_text(w: ProgramWriter, cursor: str, text: tree.Node, using: tuple[plsql.Argument, ...]) -> list[str]:
    """OPEN c FOR text [USING …]"""
    answer = w.temporary(Shape("jsonb"))
    ask = f"{answer} := sys.dynamic({w.value(text)}, {len(using)})"
    values = ", ".join(w.value(item.value) for item in using)
    return [ask, f"OPEN {cursor} FOR EXECUTE {answer} ->> 'text'{f' USING {values}' if values else ''}"]
