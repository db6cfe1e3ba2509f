"""Declarations: what PL/pgSQL declares, and what has to be created for them. Data types of PL/SQL."""

from __future__ import annotations

import zlib
from collections.abc import Callable, Iterable
from dataclasses import replace
from typing import TYPE_CHECKING

from standin.interface import OraError
from standin.sql import plsql, tree
from standin.sql.built_ins import TYPES
from standin.sql.catalog import EMPTY
from standin.sql.checking.programs import captured
from standin.sql.exceptions import base36
from standin.sql.names import fold, literal, quote
from standin.sql.plsql import DataType
from standin.sql.refusal import refuse
from standin.sql.shapes import RECORD, Declared, DeclaredCursor, ParameterShape, Shape
from standin.sql.tree import Node
from standin.sql.writing.columns import titles
from standin.sql.writing.dictionary import call
from standin.sql.writing.programs.cursors import attributes
from standin.sql.writing.programs.layout import COLUMN_FIRST, USER, block
from standin.sql.writing.types import type_text

if TYPE_CHECKING:
    from standin.sql.writing.programs.writer import ProgramWriter

_XML = (["sys", "xmltype"], ["xmltype"])
_SUPPLIED = ("any", "dbms_", "json_", "naturaln", "owa", "positiven", "sdo_", "simple_", "utl_", "xml")  # types
_TEXTS = ("varchar", "char", "sys.nvarchar2", "sys.nchar", "sys.long")


# ---- data types
def shape_of(w: ProgramWriter, node: DataType, sized: bool = True) -> Shape:
    """sized: with lengths, which parameters have not."""
    if isinstance(node, plsql.Anchored):
        anchored = _anchored(w, node)
        return replace(anchored, max_bytes=(anchored.max_bytes or _column_bytes(w, node, anchored)) if sized else 0)
    if not node.created:
        return Shape(type_text(node, sized), max_bytes=_declared_bytes(node) if sized else 0)
    names = list(map(fold, node.words))
    if names in _XML:
        return Shape("xml")
    shape = w.types.get(names[0]) if len(names) == 1 else None
    if shape is None and w.package is not None and names[:-1] == [w.package.name]:
        shape = w.package.types.get(names[-1])
    shape = shape or w.catalog.type(w.schema, names)
    supplied = ".".join(node.words).removeprefix("SYS.")
    if shape is None and supplied in ("DBMS_XMLGEN.CTXHANDLE", "DBMS_XMLGEN.CTXTYPE"):
        return Shape("numeric")
    if shape is None and supplied in TYPES:
        return Shape("text", supplied)  # it can be passed on, but it has no parts
    if shape is None and (names[0] == "sys" or names[0].startswith(_SUPPLIED)):
        refuse(f"type {supplied}", node.start)
    if shape is None:
        text = f"PLS-00201: identifier '{'.'.join(node.words)}' must be declared"
        raise OraError(6550, f"line 1, column 1:\n{text}", node.start)
    return shape if sized else replace(shape, max_bytes=0)


def _declared_bytes(node: tree.Type) -> int:
    """Return the length of a type that counts bytes, else 0."""
    return int(node.sizes[0]) if node.in_bytes and node.sizes and node.sizes[0].isdecimal() else 0


def _column_bytes(w: ProgramWriter, node: plsql.Anchored, shape: Shape) -> int:
    """Return the length of TABLE.COLUMN%TYPE if the column counts bytes, else 0."""
    if not shape.is_anchor or len(node.path) not in (2, 3) or fold(node.path[0]) in w.variables or w.catalog is EMPTY:
        return 0
    table = w.names.identity(w.names.table(node.path[:-1]))
    widths = w.catalog.widths.get(table, {}) if w.catalog.columns(table) else {}
    length, in_bytes = widths.get(fold(node.path[-1]), (0, False))
    return length if in_bytes else 0


def _written(names: list[str]) -> str:
    return ".".join(map(quote, names))


def _anchored(w: ProgramWriter, node: plsql.Anchored) -> Shape:
    names = list(map(fold, node.path))
    own = w.package
    package = own if own and names[:-1] in ([], [own.name]) else w.catalog.package(w.schema, names[:-1])
    if node.word != "ROWTYPE":
        known = w.variables.get(names[0])
        if known is not None and len(names) == 2:
            known = dict(known.fields).get(names[1]) or Shape(f"{known.pg}.{quote(names[1])}%TYPE")
        known = known or (package.variables.get(names[-1]) if package else None)
        if known:
            return known
        column = _written([*w.names.resolved(names[:-1]), names[-1]] if names[1:] else names)
        return Shape(f"{column}%TYPE", anchors_lob=names[-1] in _lob_columns(w, names[:-1]))
    cursor = (w.cursors.get(names[0]) if len(names) == 1 else None) or (package and package.cursors.get(names[-1]))
    if cursor:
        return cursor.shape or row_of(w, names[-1], cursor)
    if (table := w.catalog.resolve(w.schema, names)) in w.catalog.invisible:
        visible = f"SELECT {', '.join(map(quote, w.catalog.columns(table)))} FROM {_written(list(table))}"
        return row_of(w, names[-1], DeclaredCursor((), describing=_describing(visible, [])))
    return Shape(_written(w.names.resolved(names)), "record", anchors_lob=bool(_lob_columns(w, names)))


def _lob_columns(w: ProgramWriter, names: list[str]) -> set[str]:
    table = w.catalog.resolve(w.schema, names) if names and w.catalog.lobs else None
    return set(w.catalog.lobs.get(table, ())) if table else set()


def row_of(w: ProgramWriter, name: str, cursor: DeclaredCursor) -> Shape:
    """CURSOR%ROWTYPE"""
    if not cursor.describing:
        return RECORD
    full = w.type_name(f"{name}.$row", cursor.describing)
    if (last := call("make_row", full, cursor.describing, False)) not in w.made_last:
        w.made.append(call("make_row", full, cursor.describing, True))
        w.made_last.append(last)
    return Shape(full, "record")


def castable(w: ProgramWriter, shape: Shape, name: str) -> Shape:
    """TABLE.COLUMN%TYPE as a type that expressions can be cast to."""
    if not shape.is_anchor:
        return shape
    full = w.type_name(name, shape.pg)
    w.made.append(f"SELECT sys.make_anchor({literal(full)}, {literal(shape.pg)})")
    return Shape(full, max_bytes=shape.max_bytes, anchors_lob=shape.anchors_lob)


def first_value(w: ProgramWriter, node: plsql.Variable, shape: Shape) -> str:
    """What a variable holds before anything is assigned, "" for NULL."""
    if node.first:
        return shape.within_bytes(w.value(node.first))
    if shape.kind == "indexed":
        return "'{}'"
    if not shape.defaults:
        return ""
    given = dict(shape.defaults)
    return f"ROW({', '.join(given.get(name, 'NULL') for name, _ in shape.fields)})"


# ---- types that a program declares
def _subtype(w: ProgramWriter, node: plsql.Subtype) -> Shape:
    shape = shape_of(w, node.type)
    if not node.bounds:
        return shape
    full = w.type_name(fold(node.name), (shape.pg, node.bounds))
    w.made.append(f"SELECT sys.make_subtype({', '.join(map(literal, (full, shape.pg, *node.bounds)))})")
    return Shape(full)


def _collection(w: ProgramWriter, node: plsql.CollectionType) -> Shape:
    element = castable(w, shape_of(w, node.element), f"{fold(node.name)}.$element")
    if node.key is None:
        return Shape("sys.nested", "table", element, limit=node.limit)
    return Shape("jsonb", "indexed", element, _is_text(w, node.key))


def _is_text(w: ProgramWriter, node: DataType) -> bool:
    shape = shape_of(w, node, False)
    if not (shape.is_anchor and isinstance(node, plsql.Anchored)) or w.catalog is EMPTY:
        return shape.plain in _TEXTS
    table = w.names.identity(w.names.table(node.path[:-1]))
    return bool(w.catalog.columns(table)) and fold(node.path[-1]) in w.catalog.widths[table]


def _record(w: ProgramWriter, node: plsql.RecordType) -> Shape:
    fields = tuple((fold(item.name), shape_of(w, item.type)) for item in node.fields)
    firsts = [first_value(w, item, shape) for item, (_, shape) in zip(node.fields, fields, strict=True)]
    defaults = tuple((name, first) for (name, _), first in zip(fields, firsts, strict=True) if first)
    full = w.type_name(fold(node.name), (node.name, fields))
    names, types = (
        ", ".join(map(literal, items)) for items in zip(*((name, shape.pg) for name, shape in fields), strict=True)
    )
    w.made.append(f"SELECT sys.make_record({literal(full)}, ARRAY[{names}], ARRAY[{types}])")
    return Shape(full, "record", None, False, fields, 0, defaults)


# ---- everything that is declared
def declarations(w: ProgramWriter, nodes: tuple[Node, ...]) -> list[Declared]:
    """What a block declares."""
    own = {fold(node.name) for node in nodes if isinstance(node, plsql.Variable | plsql.CursorDeclaration)}
    w.captures = w.captures | captured(nodes, w.captures, own | w.variables.keys() | w.cursors.keys())
    return declare(w, nodes, _variable, _cursor)


def declare(
    w: ProgramWriter,
    nodes: tuple[Node, ...],
    variable: Callable[[ProgramWriter, plsql.Variable], list[Declared]],
    cursor: Callable[[ProgramWriter, plsql.CursorDeclaration], list[Declared]],
) -> list[Declared]:
    """variable, cursor: how these are declared."""
    found: list[Declared] = []
    for node in nodes:
        match node:
            case plsql.Variable():
                found += variable(w, node)
            case plsql.CursorDeclaration():
                found += cursor(w, node)
            case plsql.Routine():
                w.local_routine(node)
            case plsql.Subtype(name=name):
                w.types[fold(name)] = _subtype(w, node)
            case plsql.RecordType(name=name):
                w.types[fold(name)] = _record(w, node)
            case plsql.CollectionType(name=name):
                w.types[fold(name)] = _collection(w, node)
            case plsql.UserException(name, code):
                own = f"EU{base36(zlib.crc32(f'{w.inside}.{name}'.encode()), 3)}"
                w.exceptions[name] = str(-code) if code else own
            case plsql.Autonomous() if not w.stepping:
                refuse("PRAGMA AUTONOMOUS_TRANSACTION in an anonymous block", node.start)
    return found


def _variable(w: ProgramWriter, node: plsql.Variable) -> list[Declared]:
    name, shape = fold(node.name), shape_of(w, node.type)
    first = w.phrase(first_value, w, node, shape)
    w.variables[name] = shape
    w.cursors.pop(name, None)
    own = Declared(name, shape, first.text, node.constant, node.required, named=first.named)
    return [own, *(attributes(name) if shape.pg == "refcursor" else [])]


def parameters_of(w: ProgramWriter, nodes: Iterable[plsql.Parameter]) -> tuple[ParameterShape, ...]:
    """Parameters of a routine or cursor, which are variables from here on."""
    found = []
    for node in nodes:
        name, shape = fold(node.name), shape_of(w, node.type, False)
        w.variables[name] = shape
        default = w.value(node.default) if node.default else None
        if default and default.startswith("sys.missing_call("):  # PostgreSQL checks a default's type at once
            default = f"CASE WHEN {default} THEN NULL::{'text' if shape.is_anchor else shape.pg} END"
        found.append(ParameterShape(name, shape.pg, node.mode, default))
    return tuple(found)


def cursor_of(w: ProgramWriter, node: plsql.CursorDeclaration) -> tuple[DeclaredCursor, frozenset[str]]:
    """A cursor, and the variables that its query names. Its parameters are variables from here on."""
    parameters = parameters_of(w, node.parameters)
    shape = shape_of(w, node.returns) if node.returns else None
    if node.query is None:
        return DeclaredCursor(parameters, shape=shape), frozenset()
    query = w.phrase(w.rows, node.query)
    named = [
        USER if name == USER.name else Declared(name, w.variables.get(name, RECORD)) for name in sorted(query.named)
    ]
    named += [Declared(row, Shape(w.trigger.table)) for row in ("new", "old")] if w.trigger else []
    describing = _describing(query.text, named)
    possible = all(item.shape != RECORD for item in named) and _stands_alone(w, node.query)
    return DeclaredCursor(
        parameters, "", shape, query.text, describing if possible else "", titles(w, node.query)
    ), query.named


def _describing(query: str, named: list[Declared]) -> str:
    return COLUMN_FIRST + block([f"CREATE TABLE pg_temp.row$ AS {query} WITH NO DATA"], named)


def _stands_alone(w: ProgramWriter, query: tree.Query) -> bool:
    """Whether its columns have different names, and it qualifies no variable by a routine's name."""
    columns = titles(w, query)
    qualifiers = {fold(one.path[0]) for one in tree.walk(query, True) if isinstance(one, tree.Name) and one.path[1:]}
    return len(set(columns)) == len(columns) and not qualifiers & {*w.routines, *([] if w.package else [w.inside])}


def _cursor(w: ProgramWriter, node: plsql.CursorDeclaration) -> list[Declared]:
    name = fold(node.name)
    if node.query is None:
        refuse("a cursor that is declared without its query", node.start)
    with w.inner_names():
        cursor, named = cursor_of(w, node)
    w.cursors[name] = cursor
    given = f" ({', '.join(item.text for item in cursor.parameters)})" if cursor.parameters else ""
    return [Declared(name, Shape("refcursor"), query=f"{given} FOR {cursor.query}", named=named), *attributes(name)]
