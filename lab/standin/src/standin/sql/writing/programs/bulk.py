"""INTO, BULK COLLECT and FORALL."""

from __future__ import annotations

from typing import TYPE_CHECKING

from standin.sql import plsql, tree
from standin.sql.names import fold, quote
from standin.sql.refusal import refuse
from standin.sql.shapes import Declared, Shape
from standin.sql.tree import Node
from standin.sql.writing.programs.handlers import FAILURE, caught, guarded, new_failure
from standin.sql.writing.programs.layout import block, sequence
from standin.sql.writing.programs.names import changed_place, meant
from standin.sql.writing.programs.places import COLLECTIONS, Method, Place, of_array, read_place
from standin.sql.writing.types import assigned

if TYPE_CHECKING:
    from standin.sql.writing.programs.writer import ProgramWriter


def target_text(w: ProgramWriter, node: Node) -> str:
    """The variable that PL/pgSQL puts something into; what is no variable of its own is written afterwards."""
    place = changed_place(w, node)
    if place.plain or place.shape.kind == "unknown":
        if place.shape.max_bytes:  # INTO counts only characters
            w.after.append(place.write(place.read))
        return place.read
    copy = w.temporary(place.shape)
    w.after.append(place.write(copy))
    return copy


def gathered(w: ProgramWriter, into: tree.Into) -> list[Place]:
    """The collections of BULK COLLECT INTO."""
    places = [changed_place(w, node) for node in into.targets]
    if any(place.shape.kind not in COLLECTIONS for place in places):
        refuse("BULK COLLECT into what is no collection", into.start)
    return places


def aggregated(w: ProgramWriter, places: list[Place]) -> tuple[str, str, list[str]]:
    """The select list that makes arrays of the rows b, the alias of these rows, variables for the arrays."""
    columns = [f"c{number + 1}" for number in range(len(places))]
    whole = len(places) == 1 and places[0].shape.element is not None and places[0].shape.element.kind == "record"
    items, names = [], []
    for place, column in zip(places, columns, strict=True):
        kind = place.shape.element.pg if place.shape.element else "text"
        items.append(f"array_agg({f'sys.assigned_row(b, NULL::{kind})' if whole else assigned(f'b.{column}', kind)})")
        names.append(w.temporary(Shape(f"{kind}[]")))
    return ", ".join(items), "b" if whole else f"b({', '.join(columns)})", names


def stored(places: list[Place], names: list[str]) -> list[str]:
    """The statements that make collections of arrays."""
    return [place.write(of_array(place.shape, name)) for place, name in zip(places, names, strict=True)]


def counted(w: ProgramWriter, array: str) -> str:
    return f"{w.own('sql$rowcount')} := coalesce(cardinality({array}), 0)"


def collect(w: ProgramWriter, text: str, places: list[Place], is_change: bool) -> list[str]:
    """Run a query, or a change with RETURNING, and put its columns into collections."""
    items, alias, names = aggregated(w, places)
    first, source = ("", f"({text})") if not is_change else (f'WITH "changed$" AS ({text}) ', '"changed$"')
    lines = [f"{first}SELECT {items} INTO {', '.join(names)} FROM {source} AS {alias}", counted(w, names[0])]
    if w.gathering is None:
        return [*lines, *stored(places, names)]
    for place, name in zip(places, names, strict=True):
        total = w.temporary(Shape(f"{place.shape.element.pg if place.shape.element else 'text'}[]"))
        w.gathering.append((place, total))
        lines.append(f"{total} := {total} || {name}")
    return lines


# ---- FORALL
def forall_text(w: ProgramWriter, node: plsql.Forall) -> list[str]:
    name = fold(node.name)
    before, head, subscript = _rounds(w, node, name)
    gathering: list[tuple[Place, str]] = []
    with w.having(gathering=gathering), w.inner_names(name, Shape("int")):
        work = [*_existing(w, node), *w.plain(node.statement)]
    total, step = w.temporary(Shape("bigint")), w.temporary(Shape("int"))
    rows, counts, errors = w.own("sql$rowcount"), w.own("sql$counts"), w.own("sql$errors")
    work.append(f"{total} := {total} + {rows}")
    body = [f"{step} := {step} + 1", *(_saving(w, work, step) if node.saving else guarded(w, work))]
    if w.counts_each:
        body.append(f"{counts} := {counts} || jsonb_build_object({quote(name)}::text, {rows})")
    first = [f"{total} := 0", f"{step} := 0", f"{counts} := '{{}}'", f"{errors} := '[]'"]
    first += [f"{array} := '{{}}'" for _, array in gathering]
    loop = f"{head} LOOP\n{sequence([block(body, subscript)])}END LOOP"
    last = [f"{rows} := {total}", *stored([place for place, _ in gathering], [array for _, array in gathering])]
    failing = guarded(w, [f"PERFORM sys.array_errors({errors})"]) if node.saving else []
    return [*first, *before, loop, *last, *failing]


def _existing(w: ProgramWriter, node: plsql.Forall) -> list[str]:
    """Each collection has an element for the round at hand."""
    index = tree.Name((node.name,))
    calls = (one for one in tree.walk(node.statement, True) if isinstance(one, tree.Call) and one.arguments == (index,))
    places = [found for one in calls if isinstance(found := meant(w, tree.Name(one.path)), Place)]
    tests = {read_place(w, Method(one, "EXISTS", node.start, (index,))) for one in places if one.shape.element}
    why = f"format('element at index [%s] does not exist', {w.text(index)})"
    return [f"IF NOT {test} THEN PERFORM sys.raise_ora(22160, {why}); END IF" for test in sorted(tests)]


def _saving(w: ProgramWriter, work: list[str], step: str) -> list[str]:
    failure, errors = new_failure(w), w.own("sql$errors")
    w.lines.append(Declared(failure, FAILURE))
    saved = f"{errors} := {errors} || jsonb_build_array(jsonb_build_array({step}, abs({w.own(failure)}.code)))"
    return [block(work, handler=sequence([*caught(w, failure), saved]))]


def _rounds(w: ProgramWriter, node: plsql.Forall, name: str) -> tuple[list[str], str, list[Declared]]:
    """What comes before the loop, its head, and the subscript's declaration when it is no counter."""
    if node.of is None:
        assert node.low
        assert node.high
        return [], f"FOR {quote(name)} IN round({w.value(node.low)})::int..round({w.value(node.high)})::int", []
    place = changed_place(w, node.of)
    keys, counter = w.temporary(Shape("int[]")), quote(f"forall${node.start}")
    function = "ix_keys" if node.word == "INDICES" else "ix_values"
    source = f"sys.{function}({place.read}{'::jsonb' if place.shape.kind == 'table' else ''})"
    if node.low and node.high:
        between = f"{w.value(node.low)} AND {w.value(node.high)}"
        source = f"ARRAY(SELECT k FROM unnest({source}) AS k WHERE k BETWEEN {between} ORDER BY k)"
    head = f"FOR {counter} IN 1..coalesce(cardinality({keys}), 0)"
    return [f"{keys} := {source}"], head, [Declared(name, Shape("int"), f"{keys}[{counter}]")]
