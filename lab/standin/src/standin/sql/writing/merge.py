"""MERGE: tree to PostgreSQL."""

from __future__ import annotations

from typing import TYPE_CHECKING

from standin.interface import OraError
from standin.sql import tree
from standin.sql.checking.sources import alias_of, by_alias
from standin.sql.names import fold, unfold
from standin.sql.tree import Node
from standin.sql.writing.changes import Written, assignments, fitted, listed, stored, target, visible

if TYPE_CHECKING:
    from standin.sql.writing.writer import Writer


def merge(w: Writer, node: tree.Merge) -> Written:
    name, aliased = target(w, node.target)
    with w.scope.without_sources():
        source = w.text(node.source)
    w.scope.sources |= by_alias([node.source])
    text = f"MERGE INTO {aliased} USING {source} ON {w.text(node.on)}"
    changed = (item for one in node.branches if isinstance(one, tree.MergeUpdate) for item in one.assignments)
    renumbered = tuple(fold(column) for item in changed for column in item.columns)
    return Written(text + "".join(_branch(w, node, branch) for branch in node.branches), name, renumbered=renumbered)


def _branch(w: Writer, node: tree.Merge, branch: tree.MergeUpdate | tree.MergeInsert) -> str:
    guard = "" if branch.where is None else f" AND ({w.text(branch.where)})"
    if isinstance(branch, tree.MergeInsert):
        columns = listed(branch.columns or visible(w, node.target))
        items = fitted(w, node.target, branch.columns, branch.values.items, literals=True)
        values = ", ".join(stored(w, item) for item in items)
        return f" WHEN NOT MATCHED{guard} THEN INSERT{columns} VALUES ({values})"
    _check_unmatched(node, branch)
    changes, _ = assignments(w, node.target, branch.assignments)
    text = f" WHEN MATCHED{guard} THEN UPDATE SET {changes}"
    if branch.deleted is None:
        return text
    return f" WHEN MATCHED{guard} AND ({w.text(_as_changed(node, branch, branch.deleted))}) THEN DELETE{text}"


def _is_of_target(node: tree.Merge, name: Node) -> bool:
    """Whether this is a column of the table that is changed."""
    return isinstance(name, tree.Name) and (len(name.path) == 1 or fold(name.path[-2]) == alias_of(node.target))


def _check_unmatched(node: tree.Merge, branch: tree.MergeUpdate) -> None:
    """The columns that decide what matches cannot be changed."""
    matching = {
        name.path[-1] for name in tree.walk(node.on) if isinstance(name, tree.Name) and _is_of_target(node, name)
    }
    for item in branch.assignments:
        for column in item.columns:
            if column in matching:
                name = f'"{unfold(alias_of(node.target))}"."{column}"'
                raise OraError(38104, f"Columns referenced in the ON Clause cannot be updated: {name}", item.start)


def _as_changed(node: tree.Merge, branch: tree.MergeUpdate, condition: Node) -> Node:
    """DELETE WHERE sees the new values of the columns that were set."""
    values = {item.columns[0]: item.value for item in branch.assignments if len(item.columns) == 1}

    def change(name: Node) -> Node:
        known = isinstance(name, tree.Name) and _is_of_target(node, name) and name.path[-1] in values
        return tree.Group((values[name.path[-1]],)) if known and isinstance(name, tree.Name) else name

    return tree.changed(condition, change, into_queries=True)
