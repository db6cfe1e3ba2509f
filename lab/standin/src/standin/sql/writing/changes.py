"""INSERT, UPDATE and DELETE: tree to PostgreSQL."""

from __future__ import annotations

import re
from dataclasses import dataclass, replace
from typing import TYPE_CHECKING

from standin.interface import OraError
from standin.sql import tree
from standin.sql.catalog import EMPTY
from standin.sql.checking.sources import alias_of
from standin.sql.names import fold, literal, quote
from standin.sql.refusal import refuse
from standin.sql.rewriting.changed_queries import changed_table
from standin.sql.rewriting.conditions import conjunction, conjuncts
from standin.sql.rewriting.outer_joins import has_marks
from standin.sql.tree import Node, Path
from standin.sql.writing import conditions
from standin.sql.writing.arguments import Wrapped, whole
from standin.sql.writing.columns import expanded, output
from standin.sql.writing.dictionary import Expression, call

if TYPE_CHECKING:
    from standin.sql.writing.writer import Writer

_DATED = re.compile(r"\d{4}-\d")
_NUMBER = tree.Name(("ROWNUM$", "NUMBER"))


@dataclass(frozen=True)
class Written:
    """table, targets: where INSERT … VALUES or UPDATE puts what (column, expression; column "" without a list of
    columns). counted: the one row that the text gives is the number of rows changed; summed: its last value is.
    renumbered: columns whose new values come from their old ones."""

    text: str
    table: str = ""
    targets: tuple[tuple[str, str], ...] = ()
    counted: bool = False
    summed: bool = False
    renumbered: Path = ()

    @property
    def in_turn(self) -> str:
        """The table whose rows may take over each other's keys; empty where none do."""
        return self.table if self.renumbered else ""


def stored(w: Writer, node: Node) -> str:
    """A value for a column. What looks like a date is read by NLS_DATE_FORMAT, if the column is a DATE."""
    dated = isinstance(node, tree.StringLiteral) and _DATED.match(node.value)
    return f"{w.text(node)}::varchar" if dated else w.text(node)


def fitted(w: Writer, table: tree.Table, columns: Path, values: tuple[Node, ...], literals: bool = False) -> list[Node]:
    """Values for columns, each measured on its way into a text: PostgreSQL's error names neither column nor size.
    A client's placeholders, and literals unless asked for, are measured only after a failure (pg/refusals.py)."""
    clients = (
        (tree.Word, tree.Bind, tree.Number) if literals else (tree.Word, tree.Bind, tree.StringLiteral, tree.Number)
    )
    free = (tree.Word,) if w.in_program or w.dynamic else clients
    found, name = list(values), w.names.identity(w.relation(table.path))
    known = () if all(isinstance(value, free) for value in values) else _known_columns(w, table)
    for place, (column, value) in enumerate(zip(map(fold, columns) if columns else known, values, strict=False)):
        if not isinstance(value, free) and (width := w.catalog.widths.get(name, {}).get(column)):
            told = f"{width[0]}, {width[1]}, {literal('.'.join(map(quote, name)))}, {literal(column)}"
            found[place] = Wrapped("sys.fitted((", value, f")::varchar, {told})")
    return found


def _fitted_rows(w: Writer, table: tree.Table, columns: Path, query: tree.Query) -> tree.Query:
    """The same for a plain select list."""
    body = query.body
    items = [item for item in body.items if isinstance(item, tree.Item)] if isinstance(body, tree.Select) else []
    if not isinstance(body, tree.Select) or len(items) < len(body.items) or query.order or body.distinct:
        return query
    values = fitted(w, table, columns, tuple(item.value for item in items), literals=True)
    measured = tuple(replace(item, value=value) for item, value in zip(items, values, strict=True))
    return replace(query, body=replace(body, items=measured))


def target(w: Writer, table: tree.Table) -> tuple[str, str]:
    """The name of the table that is changed, and the same with its alias."""
    w.scope.sources = {alias_of(table): table}
    names, alias = w.relation(table.path), alias_of(table)
    name = ".".join(map(quote, names))
    w.mutating = name
    return name, name if alias == names[-1] and not table.alias else f"{name} AS {quote(alias)}"


def listed(columns: Path) -> str:
    """[(column, …)]"""
    return f" ({', '.join(quote(fold(name)) for name in columns)})" if columns else ""


def visible(w: Writer, table: tree.Table) -> Path:
    """The columns that an INSERT without a list means, where they are not simply all."""
    name = w.names.identity(w.relation(table.path))
    return tuple(map(fold, w.catalog.columns(name))) if name in w.catalog.invisible else ()


# ---- INSERT
def insert(w: Writer, node: tree.Insert) -> Written:
    table, _ = changed_table(node.target)
    name, aliased = target(w, table)
    columns = node.columns or visible(w, table)
    if isinstance(node.target, tree.Derived):
        columns = tuple(map(fold, expanded(w, output(w, node.target.query) or ())))
    text = f"INSERT INTO {aliased}{listed(columns)}"
    if isinstance(node.rows, tree.Query):
        many = f"/*rows for {w.relation(table.path)[-1].encode().hex()}*/"  # see sys.refuse_changing
        with w.scope.without_sources():
            return Written(f"{text} {many} {w.query_text(_fitted_rows(w, table, columns, node.rows))}")
    w.mutating = ""  # a single row
    if not isinstance(node.rows, tree.Group):
        return Written(f"{text} SELECT ({_record(w, node.rows)}).*")
    with w.scope.without_sources():
        items = [stored(w, item) for item in fitted(w, table, columns, node.rows.items)]
    if not columns and len(items) < len(_known_columns(w, table)):
        raise OraError(947, "not enough values", node.rows.start)
    names = [fold(column) for column in columns] or [""] * len(items)
    return Written(f"{text} VALUES ({', '.join(items)})", name, tuple(zip(names, items, strict=False)))


def logged(w: Writer, node: tree.Logged) -> Written:
    """The rows are gathered first, and then inserted one by one (pg/sql/610_migrations.sql)."""
    table, rows = changed_table(node.change.target)[0], node.change.rows
    if not isinstance(rows, tree.Query | tree.Group):
        refuse("LOG ERRORS with VALUES of a record", node.start)
    columns = node.change.columns or tuple(map(fold, _known_columns(w, table)))
    name, source = target(w, table)[0], f"q{listed(columns)}"
    with w.scope.without_sources():
        query = w.query_text(rows) if isinstance(rows, tree.Query) else f"VALUES {w.text(rows)}"
    values = ", ".join(map(w.text, fitted(w, table, columns, tuple(tree.Name(("Q", one)) for one in columns))))
    template = f"INSERT INTO {name}{listed(columns)} SELECT {values} FROM (SELECT %s) AS {source}"
    fields = [f"q.{quote(fold(column))}" for column in columns]
    literals = ", ".join(f"format('%L::%s', {field}, pg_typeof({field}))" for field in fields)
    row = ", ".join([f"array_to_string(ARRAY[{literals}], ', ')", *(f"{field}::text" for field in fields)])
    log, tag = ".".join(map(quote, w.relation(node.log))), f"({w.text(node.tag)})::text" if node.tag else "NULL"
    given = Expression(f"(SELECT jsonb_agg(ARRAY[{row}]) FROM ({query}) AS {source})")
    text = call("insert_logged", template, map(fold, columns), given, log, Expression(tag), node.most)
    return Written(text, counted=True)


def _record(w: Writer, node: Node | None) -> str:
    if node is None or not w.in_program:
        refuse("VALUES of a record")
    return w.text(whole(w, node))


def _known_columns(w: Writer, table: tree.Table) -> tuple[str, ...]:
    """Those of a table of the database's; none where no database is asked."""
    owner, name = w.names.identity(w.relation(table.path))
    return () if w.catalog is EMPTY or owner == "sys" else w.catalog.columns((owner, name))


# ---- UPDATE and DELETE
def update(w: Writer, node: tree.Update) -> Written:
    """Where ROWNUM is assigned, the rows are numbered as they are met."""
    table, filtered = changed_table(node.target)
    name, aliased = target(w, table)
    numbered = tuple(_with_numbers(item) for item in node.assignments)
    changes, targets = assignments(w, table, numbered)
    where = _where(w, node.where, filtered, aliased)
    if numbered != node.assignments:
        rows = f'SELECT ctid AS "row", (row_number() OVER ())::numeric AS "number" FROM {aliased}{where}'
        changes += f' FROM ({rows}) AS "rownum$"'
        where = f' WHERE {quote(alias_of(table))}.ctid = "rownum$"."row"'
    return Written(f"UPDATE {aliased} SET {changes}{where}", name, targets, renumbered=_renumbered(node))


def _renumbered(node: tree.Update) -> Path:
    pairs = ((fold(column), item.value) for item in node.assignments for column in item.columns)
    return tuple(column for column, value in pairs if any(_is_column(part, column) for part in tree.walk(value, True)))


def _is_column(node: Node, column: str) -> bool:
    return isinstance(node, tree.Name) and fold(node.path[-1]) == column


def _with_numbers(item: tree.Assignment) -> tree.Assignment:
    value = tree.changed(item.value, lambda node: _NUMBER if node == tree.Word("ROWNUM") else node)
    return replace(item, value=value)


def assignments(
    w: Writer, table: tree.Table, items: tuple[tree.Assignment, ...]
) -> tuple[str, tuple[tuple[str, str], ...]]:
    """What stands behind SET, and the value of each column that is assigned alone."""
    texts, targets = [], []
    for item in items:
        if len(item.columns) == 1:
            column, value = fold(item.columns[0]), stored(w, *fitted(w, table, item.columns, (item.value,)))
            texts.append(f"{quote(column)} = {value}")
            targets.append((column, value))
        elif item.columns:
            texts.append(f"{listed(item.columns).strip()} = {w.text(item.value)}")
        else:
            columns = w.catalog.columns(w.names.identity(w.relation(table.path)))
            if not columns:
                refuse("SET ROW of this table", item.start)
            texts.append(f"({', '.join(map(quote, columns))}) = (SELECT ({_record(w, item.value)}).*)")
    return ", ".join(texts), tuple(targets)


def delete(w: Writer, node: tree.Delete) -> Written:
    table, filtered = changed_table(node.target)
    _, aliased = target(w, table)
    return Written(f"DELETE FROM {aliased}{_where(w, node.where, filtered, aliased)}")


def _where(w: Writer, where: Node | None, filtered: Node | None, source: str) -> str:
    """filtered: the WHERE of a query through which the table is changed."""
    if isinstance(where, tree.Unary) and where.operator == "CURRENT OF":
        return f" WHERE CURRENT OF {w.cursor_text(where)}"
    condition = conjunction([*conjuncts(where), *conjuncts(filtered)])
    if condition is not None and has_marks(condition):
        refuse("(+) in UPDATE or DELETE", condition.start)
    written = conditions.written(w, condition)
    if written.limits:
        return f" WHERE ctid = ANY (ARRAY(SELECT ctid FROM {source}{written.text}{written.limit}))"
    return written.text
