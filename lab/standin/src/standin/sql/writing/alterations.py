"""ALTER TABLE: tree to PostgreSQL."""

from __future__ import annotations

from typing import TYPE_CHECKING

from standin.sql.definitions import (
    Altered,
    Change,
    ColumnDefinition,
    Constraint,
    Dropped,
    Modified,
    Renamed,
    Switched,
)
from standin.sql.names import fold, owned, quote
from standin.sql.tree import Path
from standin.sql.writing.dictionary import Expression, call, constant, dotted
from standin.sql.writing.tables import added_column, added_rule, modified

if TYPE_CHECKING:
    from standin.sql.writing.writer import Writer


def altered(w: Writer, node: Altered) -> list[str]:
    return [text for change in node.changes for text in _change(w, node.path, change)]


def _change(w: Writer, path: Path, change: Change) -> list[str]:
    match change:
        case ColumnDefinition():
            return added_column(w, path, change)
        case Constraint():
            return added_rule(w, path, change)
        case Modified():
            return modified(w, path, change.column)
        case Dropped():
            return _dropped(dotted(path), change)
        case Renamed(kind=""):
            return renamed_relation(w, path, change.new)
        case Renamed():
            return _renamed(dotted(path), change)
        case Switched():
            return [_switched(dotted(path), change)]
    if change in ("READ ONLY", "READ WRITE"):
        return [call("read_only_table", dotted(path), change == "READ ONLY")]
    return [call("switch_triggers", dotted(path), change.split()[0])]


def _dropped(table: str, node: Dropped) -> list[str]:
    """The triggers that stand for properties of a column go with it."""
    gone = ", ".join(f"DROP COLUMN {quote(fold(name))}{' CASCADE' * node.cascade}" for name in node.columns)
    released = [call("release_column", table, fold(name)) for name in node.columns]
    marks = [call("rename_marks", table, fold(name), None) for name in node.columns]
    allowed = call("require_droppable", table, map(fold, node.columns), node.cascade)
    return [allowed, *released, *marks, f"ALTER TABLE {table} {gone}"]


def renamed_relation(w: Writer, path: Path, new: str) -> list[str]:
    """Its own text follows a table, view or sequence; the views that use it do not."""
    rename = f"ALTER TABLE {dotted(path)} RENAME TO {quote(fold(new))}"
    return [call("release_relation", dotted(path)), rename, call("rename_source", *owned(path, w.schema), fold(new))]


def _renamed(table: str, node: Renamed) -> list[str]:
    """The rules and triggers that stand for properties of a column follow it."""
    old, new = fold(node.old), fold(node.new)
    renamed = f"ALTER TABLE {table} RENAME {node.kind} {quote(old)} TO {quote(new)}"
    marks = [call(function, table, old, new) for function in ("rename_bytes$", "rename_marks")]
    before = [call("require_new_column", table, new), call("release_column", table, old)]
    return [*before, renamed, *marks] if node.kind == "COLUMN" else [renamed]


def _switched(table: str, node: Switched) -> str:
    columns = constant(map(fold, node.columns) if node.columns else None)
    name = fold(node.name) if node.name else Expression(f"sys.key_name({constant(table)}, {columns})")
    if node.action == "ENABLE":
        return call("enable_constraint", table, name, node.validated)
    return call(f"{node.action.lower()}_constraint", table, name, node.cascade)
