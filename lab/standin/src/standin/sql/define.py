"""The entry for definitions: a statement of DDL to what PostgreSQL runs for it."""

from __future__ import annotations

import json
from dataclasses import dataclass, replace

from standin.interface import OraError
from standin.sql import tree
from standin.sql.catalog import EMPTY, Catalog, Shape
from standin.sql.checking.definitions import check_definition
from standin.sql.compile import create_program
from standin.sql.definitions import (
    PROGRAMS,
    Action,
    Altered,
    ColumnDefinition,
    CreatedType,
    CreateTable,
    Definition,
    Dropped,
    Index,
    Modified,
    Renamed,
    View,
    has_source,
    is_program,
)
from standin.sql.depth import bounded
from standin.sql.names import copy_name, fold, literal, names_in, owned, quote, search_path
from standin.sql.rewriting.constraint_names import named
from standin.sql.writing.definitions import statements
from standin.sql.writing.dictionary import call
from standin.sql.writing.programs.routines import published
from standin.sql.writing.views import spelt_out
from standin.sql.writing.writer import Writer

_CATALOGUED = frozenset({"PUBLIC SYNONYM", "SYNONYM", "TYPE", "USER", *PROGRAMS})
_RELATIONS = frozenset({"MATERIALIZED VIEW", "TABLE", "VIEW"})
_USED = _RELATIONS | {"FUNCTION", "PACKAGE", "PROCEDURE", "PUBLIC SYNONYM", "SEQUENCE", "SYNONYM", "TYPE"}
_LOBS = frozenset({"BLOB", "CLOB", "NCLOB"})


@dataclass(frozen=True)
class Defined:
    """statements: to run as one. sequences: names used. checks: to run after them; they make a program or view valid,
    or fail at a name that is not there."""

    statements: list[str]
    sequences: frozenset[str] = frozenset()
    checks: tuple[str, ...] = ()


@bounded
def define(
    sql: str, node: Definition, schema: str, catalog: Catalog = EMPTY, settled: bool = True, definer: str = ""
) -> Defined:
    """node: what was read of the text. schema: the session's, PostgreSQL's spelling. settled: the catalog knows all
    earlier DDL. definer: of the program that runs it, to whom roles give nothing. Raises OraError."""
    check_definition(node)
    outdating = [call("outdate", *name) for name in _changed(node, schema)]
    _refuse_namesake(node, schema, catalog)
    writer = Writer(schema, catalog)
    writer.changes = True
    if has_source(node):
        place = owned(node.path, schema)
        first = [call("drop_triggers_of", *place)] if node.kind == "VIEW" else []
        if isinstance(node, CreatedType):
            first, itself = statements(writer, node), Shape(".".join(map(quote, place)), "record")
            catalog = replace(catalog, types={**catalog.types, place: itself})
        defined = _with_source(sql, node, schema, catalog, settled=settled)
        return replace(defined, statements=[*first, *defined.statements, *outdating])
    made = statements(writer, named(node, schema))
    direct = [call("require_direct", definer, sorted(writer.tables), "dynamic")] if definer else []
    attach = [call("attach_views")] if outdating and node.verb != "CREATE" else []
    return Defined([*direct, *_unused(node, schema, catalog), *made, *attach, *outdating], frozenset(writer.sequences))


def _refuse_namesake(node: Definition, schema: str, catalog: Catalog) -> None:
    """A type's methods and a package of that name would replace each other."""
    if node.verb == "CREATE" and node.stored_kind.startswith("PACKAGE"):
        place = owned(node.path, schema)
        is_type = place in catalog.types
        is_taken = is_type or place in catalog.packages or place in catalog.invalid
        if is_taken and is_type != node.kind.startswith("TYPE"):
            raise OraError(955, "name is already used by an existing object", node.start)


def _unused(node: Definition, schema: str, catalog: Catalog) -> list[str]:
    """What refuses to change a temporary table that has rows."""
    changes = isinstance(node, Index | Altered) or (node.verb, node.kind) == ("DROP", "TABLE")
    table = owned(node.table if isinstance(node, Index) else node.path, schema) if changes else ("", "")
    copy = f"pg_temp.{quote(copy_name(*table))}"
    return [call("require_unused", copy, isinstance(node, Altered))] if table in catalog.temporary else []


def define_in_program(sql: str, node: Definition, schema: str, catalog: Catalog, definer: str) -> list[str]:
    """The statements for EXECUTE IMMEDIATE. The catalog does not know what the same call has defined, so a program or
    view is compiled once more after the call. One that does not compile now is only stored."""
    if not has_source(node):
        return define(sql, node, schema, catalog, definer=definer).statements
    owner, name = owned(node.path, schema)
    made = [call("require_schema", owner), *stored_text(sql, node, schema)]
    try:
        made = define(sql, node, schema, catalog, settled=False).statements
    except OraError as error:
        if not is_program(node) or error.code == 3001:
            raise
    return [*made, call("outdate_itself", owner, name, node.stored_kind), _look_in(schema)]


@bounded
def redefine(sql: str, node: Definition, catalog: Catalog, fires_on: tree.Path) -> Defined:
    """Of a stored text, whose node has the owner in its path. fires_on: the table of a trigger that is in place."""
    return _with_source(sql, node, fold(node.path[0]), catalog, fires_on)


def _with_source(
    sql: str, node: Definition, schema: str, catalog: Catalog, fires_on: tree.Path = (), settled: bool = True
) -> Defined:
    """A view or program, whose names are those of its owner."""
    owner, name = owned(node.path, schema)
    last = call("make_valid", owner, name, node.stored_kind)
    if isinstance(node, View):
        writer = Writer(owner, catalog)
        made, probes, forced = statements(writer, node), list[str](), "FORCE" in node.options
        sql = spelt_out(writer, sql, node) if settled and not forced else sql
        stored = stored_text(sql, node, schema, {"query_at": node.query_at})
        last = call("outdate_itself", owner, name, node.kind) if forced else last
        made += [] if forced else [call("require_direct", owner, sorted(writer.tables), "")]
        made.append(call("require_passable", owner, name))
    else:
        assert isinstance(node, Action)
        writer, made, probes = create_program(
            sql.rstrip(), (owner, name), catalog, "OR REPLACE" in node.options, fires_on
        )
        stored = stored_text(sql.rstrip(), node, schema, {"signatures": published(writer)})
        made.append(call("give_routines", owner, name, node.stored_kind))
        probes.append(call("require_direct", owner, sorted(writer.tables), "sql 0"))
        probes.append(call("require_executable", owner, sorted(writer.called)))
    every = [_look_in(owner), stored[0], *made, call("attach_views"), stored[1]]
    return Defined(every, frozenset(writer.sequences), (*probes, last))


def _look_in(schema: str) -> str:
    return f"SELECT set_config('search_path', {literal(search_path(schema))}, true)"


def stored_text(sql: str, node: Definition, schema: str, facts: object = None) -> list[str]:
    """The statements that keep the text of a view or program. facts: what compiling it has found out."""
    assert isinstance(node, Action | View)
    place = (*owned(node.path, schema), node.stored_kind)
    names = [] if node.kind == "MATERIALIZED VIEW" else names_in(sql)
    store = call("store_source", *place, sql, names, json.dumps(facts) if facts else None)
    return [call("require_name", *place, "OR REPLACE" in node.options), store]


def _changed(node: Definition, schema: str) -> list[tuple[str, str]]:
    """The names that mean something else afterwards."""
    new: tree.Path = ()
    if isinstance(node, Altered):
        if not any(isinstance(change, ColumnDefinition | Dropped | Modified | Renamed) for change in node.changes):
            return []
        new = tuple(change.new for change in node.changes if isinstance(change, Renamed) and not change.kind)
    elif isinstance(node, Action) and node.verb == "RENAME":
        new = node.argument
    elif node.verb not in ("CREATE", "DROP") or node.kind not in _USED:
        return []
    owner, _ = owned(node.path, "PUBLIC" if node.kind == "PUBLIC SYNONYM" else schema)
    return [(owner, fold(name)) for name in (node.path[-1], *new)]


def is_catalogued(node: Definition, catalog: Catalog) -> bool:
    """Whether the catalog tells of what is defined, and is stale now."""
    if node.kind in _CATALOGUED or node.verb == "RENAME":
        return True
    names = {name for _, name in _changed(node, "")}
    told = (catalog.listed, catalog.invisible, catalog.lobs, catalog.temporary, catalog.synonyms, catalog.invalid)
    return bool(names) and (
        any(name in names for part in told for _, name in part)
        or (isinstance(node, CreateTable) and bool(node.temporary))
        or (isinstance(node, CreateTable | View) and node.query is not None)
        or any(isinstance(inner, ColumnDefinition) and _is_special(inner) for inner in tree.walk(node))
    )


def _is_special(column: ColumnDefinition) -> bool:
    return column.visible is not None or (column.type is not None and column.type.words[0] in _LOBS)
