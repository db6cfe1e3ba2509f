"""INSERT, UPDATE, DELETE and MERGE: text to tree."""

from __future__ import annotations

from collections.abc import Callable

from standin.sql import tree
from standin.sql.reading.queries import QueryReader
from standin.sql.refusal import refuse
from standin.sql.tree import Node, Path


def read_change(reader: QueryReader) -> Node:
    """The statement at hand with its RETURNING."""
    start = reader.token
    read = CHANGES.get(start.value)
    if read is None:
        raise reader.error(900, "invalid SQL statement")
    reader.next()
    change = read(reader, start.start)
    if reader.accept("LOG", "ERRORS"):
        return _logged(reader, change)
    if not (reader.accept("RETURNING") or reader.accept("RETURN")):
        return change
    items = reader.listed(reader.condition)
    return tree.Returning(change, items, _outputs(reader), start=start.start)


def _logged(reader: QueryReader, change: Node) -> tree.Logged:
    """[INTO table] [(tag)] [REJECT LIMIT {n | UNLIMITED}]"""
    if not (isinstance(change, tree.Insert) and isinstance(change.target, tree.Table)):
        refuse("LOG ERRORS of anything but an INSERT into one table", change.start)
    *owner, name = change.target.path
    log = reader.path() if reader.accept("INTO") else (*owner, f"ERR$_{name[:25]}")
    tag = reader.enclosed(reader.value) if reader.at_op("(") else None
    most = (None if reader.accept("UNLIMITED") else reader.integer()) if reader.accept("REJECT", "LIMIT") else 0
    return tree.Logged(change, log, tag, most, start=change.start)


def _outputs(reader: QueryReader) -> tree.Into:
    """[BULK COLLECT] INTO …; the client's placeholders are outputs here and no parameters."""
    binds = reader.binds
    into = reader.into()
    if not reader.in_program and not all(isinstance(target, tree.Bind) for target in into.targets):
        raise reader.error(925, "missing INTO keyword")
    reader.binds = binds
    return into


def _target(reader: QueryReader) -> tree.Table | tree.Derived:
    """table [alias] or (query) [alias]"""
    start = reader.token.start
    if reader.at_op("("):
        return tree.Derived(reader.enclosed(lambda: _changed_query(reader)), reader.alias(), start=start)
    return tree.Table(reader.table_name(), reader.alias(), start=start)


def _changed_query(reader: QueryReader) -> tree.Query:
    query = reader.query()
    if reader.at_word("WITH", "CHECK", "OPTION"):
        refuse("WITH CHECK OPTION of a query that is changed", reader.token.start)
    return query


def _column(reader: QueryReader) -> str:
    """A target column; its table is known."""
    return reader.path()[-1]


def _columns(reader: QueryReader) -> Path:
    return reader.enclosed(lambda: reader.listed(lambda: _column(reader)))


def _where(reader: QueryReader) -> Node | None:
    if not reader.accept("WHERE"):
        return None
    start = reader.token.start
    if reader.accept("CURRENT", "OF"):
        return tree.Unary("CURRENT OF", tree.Name(reader.path(), start=start), start=start)
    return reader.condition()


# ---- INSERT
def _insert(reader: QueryReader, start: int) -> Node:
    if reader.at_any({"ALL", "FIRST"}):
        return _insert_all(reader, start)
    reader.expect("INTO")
    target = _target(reader)
    columns = _columns(reader) if reader.at_op("(") and not reader.at_subquery() else ()
    return tree.Insert(target, columns, _values(reader) if reader.accept("VALUES") else reader.query(), start=start)


def _values(reader: QueryReader) -> Node:
    """(value, …) or a record"""
    if not reader.at_op("("):
        return reader.value()
    return tree.Group(reader.enclosed(lambda: _row(reader)), start=reader.token.start)


def _row(reader: QueryReader) -> tuple[Node, ...]:
    values = reader.listed(reader.selected)
    if not reader.at_op(")"):
        raise reader.error(917, "missing comma")
    return values


def _insert_all(reader: QueryReader, start: int) -> Node:
    """ALL | FIRST [WHEN … THEN] INTO … [ELSE INTO …] query"""
    first = reader.next().value == "FIRST"
    branches: list[tuple[Node | None, tuple[tree.Insert, ...]]] = []
    if not reader.at_word("WHEN"):
        branches.append((None, _intos(reader)))
    while reader.accept("WHEN"):
        condition = reader.condition()
        reader.expect("THEN")
        branches.append((condition, _intos(reader)))
    otherwise = _intos(reader) if reader.accept("ELSE") else ()
    return tree.InsertAll(first, tuple(branches), otherwise, reader.query(), start=start)


def _intos(reader: QueryReader) -> tuple[tree.Insert, ...]:
    """INTO table [(columns)] [VALUES (…)] …"""
    intos: list[tree.Insert] = []
    while reader.at_word("INTO"):
        start = reader.next().start
        table = tree.Table(reader.path(), start=start)
        columns = _columns(reader) if reader.at_op("(") else ()
        intos.append(tree.Insert(table, columns, _values(reader) if reader.accept("VALUES") else None, start=start))
    return tuple(intos)


# ---- UPDATE and DELETE
def _update(reader: QueryReader, start: int) -> Node:
    target = _target(reader)
    reader.expect("SET")
    return tree.Update(target, _assignments(reader), _where(reader), start=start)


def _assignments(reader: QueryReader) -> tuple[tree.Assignment, ...]:
    return reader.listed(lambda: _assignment(reader))


def _assignment(reader: QueryReader) -> tree.Assignment:
    """column = value, (column, …) = (query) or ROW = record"""
    start = reader.token.start
    if reader.at_word("ROW") and reader.ahead() == "=":
        reader.next()
        columns: Path = ()
    else:
        columns = _columns(reader) if reader.at_op("(") else (_column(reader),)
    several = len(columns) > 1
    reader.expect_op("=")
    return tree.Assignment(columns, reader.subquery() if several else reader.operand(), start=start)


def _delete(reader: QueryReader, start: int) -> Node:
    reader.accept("FROM")
    return tree.Delete(_target(reader), _where(reader), start=start)


# ---- MERGE
def _merge(reader: QueryReader, start: int) -> Node:
    reader.expect("INTO")
    target = _target(reader)
    if isinstance(target, tree.Derived):
        refuse("MERGE INTO (SELECT …)", target.start)
    reader.expect("USING")
    source = reader.source()
    if not reader.accept("ON") or not reader.at_op("("):
        raise reader.error(969, "missing ON keyword")
    condition = reader.condition()
    branches: list[tree.MergeUpdate | tree.MergeInsert] = []
    while reader.accept("WHEN"):
        branches.append(_changed(reader) if reader.accept("MATCHED") else _added(reader))
    return tree.Merge(target, source, condition, tuple(branches), start=start)


def _changed(reader: QueryReader) -> tree.MergeUpdate:
    """THEN UPDATE SET … [WHERE …] [DELETE WHERE …]"""
    start = reader.token.start
    reader.expect("THEN", "UPDATE", "SET")
    assignments, where, deleted = _assignments(reader), _where(reader), None
    if reader.accept("DELETE"):
        reader.expect("WHERE")
        deleted = reader.condition()
    return tree.MergeUpdate(assignments, where, deleted, start=start)


def _added(reader: QueryReader) -> tree.MergeInsert:
    """NOT MATCHED THEN INSERT [(columns)] VALUES (…) [WHERE …]"""
    start = reader.token.start
    reader.expect("NOT", "MATCHED", "THEN", "INSERT")
    columns = _columns(reader) if reader.at_op("(") else ()
    reader.expect("VALUES")
    values = tree.Group(reader.enclosed(lambda: _row(reader)), start=start)
    return tree.MergeInsert(columns, values, _where(reader), start=start)


CHANGES: dict[str, Callable[[QueryReader, int], Node]] = {
    "INSERT": _insert,
    "UPDATE": _update,
    "DELETE": _delete,
    "MERGE": _merge,
}
