"""Indexes, sequences and types: tree to PostgreSQL."""

from __future__ import annotations

from typing import TYPE_CHECKING

from standin.sql import tree
from standin.sql.definitions import Action, CreatedType, Index, Sequence
from standin.sql.names import fold, owned, quote
from standin.sql.writing.dictionary import call, dotted, is_there

if TYPE_CHECKING:
    from standin.sql.writing.writer import Writer

_LARGEST = 9_223_372_036_854_775_807  # PostgreSQL's sequences are 64 bits wide
_OPTIONS = {
    **{word: f"{word} {{}}" for word in ("INCREMENT BY", "START WITH", "MAXVALUE", "MINVALUE")},
    **{"RESTART START WITH": "START WITH {} RESTART", "CYCLE": "CYCLE", "NOCYCLE": "NO CYCLE"},
    **{"NOMAXVALUE": "NO MAXVALUE", "NOMINVALUE": "NO MINVALUE"},
}
_BOUNDS = {"MAXVALUE", "MINVALUE", "NOMAXVALUE", "NOMINVALUE"}


def index(w: Writer, node: Index) -> list[str]:
    table, name, items = dotted(node.table), fold(node.path[-1]), list[str]()
    w.scope.in_definition = True
    values = [key.value for key in node.keys]
    columns = [fold(v.path[0]) if isinstance(v, tree.Name) and len(v.path) == 1 else "" for v in values]
    for key, column in zip(node.keys, columns, strict=True):
        items.append((quote(column) if column else f"({w.text(key.value)})") + " DESC" * key.down)
    return [
        call("refuse_lobs", table, filter(None, columns)),
        f"CREATE {'UNIQUE ' * node.unique}INDEX {quote(name)} ON {table} ({', '.join(items)})",
        call("refuse_twin", table, name),
    ]


def sequence(w: Writer, node: Sequence) -> list[str]:
    """CACHE and ORDER are noted, for there is one instance only, and it has no cache."""
    name, options = dotted(node.path), dict(node.options)
    numbers = {option: max(-_LARGEST, min(_LARGEST, number or 0)) for option, number in node.options}
    text = " ".join([name, *(_OPTIONS[option].format(numbers[option]) for option in options if option in _OPTIONS)])
    cache = 0 if "NOCACHE" in options else options.get("CACHE")
    note = call("note_sequence", name, cache, "ORDER" in options if options.keys() & {"ORDER", "NOORDER"} else None)
    if node.verb == "CREATE":
        return [f"CREATE SEQUENCE {text}", note]
    made = [is_there("SEQUENCE", node.path, w.schema)]
    if options.keys() & _BOUNDS:
        made.append(call("begin_here", name, options.get("MINVALUE"), options.get("MAXVALUE")))
    if options.keys() & _OPTIONS.keys():
        made.append(f"ALTER SEQUENCE {text}")
    return [*made, *([call("restart_sequence", name)] if "RESTART" in options else []), note]


def dropped_type(w: Writer, node: Action, forced: bool, keeps_body: bool = False) -> list[str]:
    """keeps_body: the text of its methods and their grants stay, for the type that replaces it."""
    place = owned(node.path, w.schema)
    methods = [call("drop_program", *place, node.stored_kind)] if place in w.catalog.types and not keeps_body else []
    return [call("drop_type", ".".join(map(quote, place)), forced), *methods]


def created_type(w: Writer, node: CreatedType) -> list[str]:
    """Objects are composite types, VARRAY and TABLE OF are domains over arrays."""
    name = dotted(node.path)
    before = dropped_type(w, node, node.forced, node.has_methods) if "OR REPLACE" in node.options else []
    if node.element is None:
        attributes = ", ".join(f"{quote(fold(attribute))} {w.type_text(kind)}" for attribute, kind in node.attributes)
        return [*before, f"CREATE TYPE {name} AS ({attributes})"]
    limit = "" if node.limit is None else f" CHECK (cardinality(VALUE) <= {node.limit})"
    return [*before, f"CREATE DOMAIN {name} AS {w.type_text(node.element)}[]{limit}"]
