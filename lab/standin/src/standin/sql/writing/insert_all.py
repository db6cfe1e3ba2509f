"""INSERT ALL and INSERT FIRST: one WITH that inserts into every table and counts."""

from __future__ import annotations

from typing import TYPE_CHECKING

from standin.sql import tree
from standin.sql.names import quote
from standin.sql.refusal import refuse
from standin.sql.tree import Node, Path
from standin.sql.writing.changes import Written, listed, stored, target, visible

if TYPE_CHECKING:
    from standin.sql.writing.writer import Writer

_ROWS = '"rows$"'


def insert_all(w: Writer, node: tree.InsertAll) -> Written:
    numbers: dict[Path, str] = {}
    texts: list[str] = []
    earlier: list[str] = []
    w.scope.sources = {_ROWS: tree.Derived(node.query)}
    for condition, intos in node.branches:
        guards = [f"({text}) IS NOT TRUE" for text in (earlier if node.first else [])]
        if condition is not None:
            earlier.append(w.text(condition))
            guards.append(f"({earlier[-1]})")
        texts += [_into(w, into, guards, numbers) for into in intos]
    texts += [_into(w, into, [f"({text}) IS NOT TRUE" for text in earlier], numbers) for into in node.otherwise]
    w.scope.sources = {}
    query = w.text(node.query)
    if numbers:
        if any(into.rows is None for _, intos in (*node.branches, (None, node.otherwise)) for into in intos):
            refuse("INSERT ALL with a sequence and an INTO without VALUES", node.start)
        columns = [f"{w.text(tree.Name((*path, 'NEXTVAL')))} AS {quote(name)}" for path, name in numbers.items()]
        query = f"(SELECT q.*, {', '.join(columns)} FROM {query} AS q)"
    parts = [f"{quote(f'into${number}')} AS ({text})" for number, text in enumerate(texts)]
    counts = " + ".join(f"(SELECT count(*) FROM {quote(f'into${number}')})" for number in range(len(texts)))
    return Written(f"WITH {_ROWS} AS MATERIALIZED {query}, {', '.join(parts)} SELECT {counts}", counted=True)


def _into(w: Writer, into: tree.Insert, guards: list[str], numbers: dict[Path, str]) -> str:
    assert isinstance(into.target, tree.Table)
    rows = w.scope.sources
    name, _ = target(w, into.target)
    w.scope.sources = rows  # the values name the query's columns, not the table's
    values = "*"
    if isinstance(into.rows, tree.Group):
        values = ", ".join(stored(w, _numbered(item, numbers)) for item in into.rows.items)
    where = f" WHERE {' AND '.join(guards)}" if guards else ""
    columns = listed(into.columns or visible(w, into.target))
    return f"INSERT INTO {name}{columns} SELECT {values} FROM {_ROWS}{where} RETURNING 1"


def _numbered(value: Node, numbers: dict[Path, str]) -> Node:
    """Every INTO of a row has the same number of a sequence: it is a column of the row."""

    def change(node: Node) -> Node:
        if not isinstance(node, tree.Name) or len(node.path) < 2 or node.path[-1] not in ("NEXTVAL", "CURRVAL"):
            return node
        name = numbers.setdefault(node.path[:-1], f"number${len(numbers) + 1}")
        return tree.Name((name.upper(),))

    return tree.changed(value, change)
