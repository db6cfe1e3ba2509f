"""SELECT … up to its ORDER BY: tree to PostgreSQL."""

from __future__ import annotations

from typing import TYPE_CHECKING

from standin.interface import OraError
from standin.sql import tree
from standin.sql.checking.sources import by_alias, is_merged
from standin.sql.names import fold, quote
from standin.sql.refusal import refuse
from standin.sql.rewriting.outer_joins import with_outer_joins
from standin.sql.tree import Keys, Node
from standin.sql.writing import conditions
from standin.sql.writing.aggregates import key, window
from standin.sql.writing.calls import unknown
from standin.sql.writing.columns import columns_of, expanded, output
from standin.sql.writing.hierarchy import HierarchyWriter, packed, recursion, series, unpacked
from standin.sql.writing.literals import is_null, typed
from standin.sql.writing.references import has_column

if TYPE_CHECKING:
    from standin.sql.writing.writer import Writer


def select(w: Writer, node: tree.Select, order: Keys = (), combined: bool = False, untyped: bool = False) -> str:
    """combined: the list must match another one, so that a literal is a text and not what the other list makes of it.
    untyped: in a recursive subquery lengths must not be part of a type."""
    node, scope = with_outer_joins(node), w.scope
    scope.sources = by_alias(node.sources)
    scope.hierarchy = HierarchyWriter() if node.hierarchy else None
    items = [item if isinstance(item, tree.Star) else _item(w, item, combined, untyped) for item in node.items]
    into = w.into_text(node.into) if node.into else ""
    sorting = f" ORDER BY {', '.join(_sort_key(w, node, item) for item in order)}" if order else ""
    where = conditions.written(w, node.where)
    groups = _groups(w, node)
    grouped = bool(node.groups) or _has_aggregates(node)
    rows, stars = _rows(w, node, where)
    text, limit = rows + where.text, where.limit
    if limit and (grouped or node.distinct or order):
        text = text if rows else f" FROM sys.dual{text}"
        text, stars = _limited(w, node, text, limit, stars)
        limit = ""
    if node.hierarchy and not (grouped or node.distinct or order or combined):
        sorting = ' ORDER BY "tree$"."order$"'
    listed = [part for item in items for part in ([item] if isinstance(item, str) else _star(w, node, item, stars))]
    if scope.inner:
        text, groups = f' FROM (SELECT {", ".join(scope.inner)}{text}{groups}) AS "inner$"', ""
    text = f"SELECT {_distinct(w, node, order)}{', '.join(listed)}{into}{text}{groups}{sorting}{limit}"
    return f"({text})" if combined and limit else text


def _distinct(w: Writer, node: tree.Select, order: Keys) -> str:
    """Oracle also sorts by an expression of selected columns. PostgreSQL must have it among what is distinct."""
    if not node.distinct:
        return ""
    items = [item for item in node.items if isinstance(item, tree.Item)]
    columns = {item.name for item in items if isinstance(item.value, tree.Name)}
    values = [one.value for one in order if not isinstance(one.value, tree.Name | tree.Number)]
    made = [value for value in values if all(value != item.value for item in items)]
    parts = [part for value in made for part in tree.walk(value, into_queries=True)]
    is_selected = all(part.path[-1] in columns for part in parts if isinstance(part, tree.Name))
    is_plain = not any(isinstance(part, tree.Aggregate | tree.Query | tree.Word) for part in parts)
    if not (made and is_selected and is_plain and len(items) == len(node.items)):
        return "DISTINCT "
    keys = [_sort_key(w, node, tree.Key(one.value, False)) for one in order]
    return f"DISTINCT ON ({', '.join([*keys, *map(str, range(1, len(items) + 1))])}) "


def _item(w: Writer, item: tree.Item, combined: bool, untyped: bool) -> str:
    if untyped and not is_null(item.value):
        text = f"sys.plain({w.text(item.value)})"
    else:
        text = typed(w, item.value) if combined else w.text(item.value)
    return f"{text} AS {quote(fold(item.name))}"


def _has_aggregates(node: tree.Select) -> bool:
    parts = [*node.items, *([node.having] if node.having else [])]
    return any(isinstance(inner, tree.Aggregate | tree.JsonMade) for part in parts for inner in tree.walk(part))


# ---- *
def _star(w: Writer, node: tree.Select, star: tree.Star, stars: list[str]) -> list[str]:
    """What * means: all columns that are not INVISIBLE. stars: what it means if there is none of these."""
    output(w, node)
    sources = w.scope.sources
    wanted = [fold(star.path[-1])] if star.path else list(sources)
    if w.catalog.invisible and any(_hides(w, sources[alias]) for alias in wanted if alias in sources):
        if not star.path and is_merged(node.sources):
            refuse("* over a join with USING or NATURAL of a table with INVISIBLE columns", star.start)
        return [part for alias in wanted for part in _visible(w, alias)]
    if star.path:
        return [".".join(quote(fold(name)) for name in star.path) + ".*"]
    return stars


def _hides(w: Writer, source: tree.Source) -> bool:
    return any(part in w.catalog.invisible for part in columns_of(w, source) or ())


def _visible(w: Writer, alias: str) -> list[str]:
    source = w.scope.sources[alias]
    if not _hides(w, source):
        return [f"{quote(alias)}.*"]
    return [f"{quote(alias)}.{quote(name)}" for name in expanded(w, columns_of(w, source) or ())]


# ---- rows
def _rows(w: Writer, node: tree.Select, where: conditions.Filter) -> tuple[str, list[str]]:
    """The FROM text, and what * means."""
    if node.hierarchy:
        if counted := series(w, node):
            return f" FROM {counted}", ['"tree$"."dummy"']
        if is_merged(node.sources):
            refuse("CONNECT BY over a join with USING or NATURAL", node.start)
        sources = ", ".join(map(w.text, node.sources))
        joining = "".join(f"({text}) AND " for text in where.joining)
        where.joining.clear()
        return f" FROM {recursion(w, node.hierarchy, sources, joining, w.scope.sources)}", _all(w)
    if w.is_dual(node.sources) and not _reads_dual(node):
        return "", ["*"]
    return f" FROM {', '.join(map(w.text, node.sources))}", ["*"]


def _all(w: Writer) -> list[str]:
    return [f"{quote(alias)}.*" for alias in w.scope.sources]


def _reads_dual(node: tree.Select) -> bool:
    """Whether the rows of DUAL matter."""
    names = (inner for inner in tree.walk(node, into_queries=True) if isinstance(inner, tree.Name))
    return any(isinstance(item, tree.Star) for item in node.items) or any({"DUMMY", "DUAL"} & {*n.path} for n in names)


def _limited(w: Writer, node: tree.Select, text: str, limit: str, stars: list[str]) -> tuple[str, list[str]]:
    """ROWNUM counts rows before they are grouped, made distinct or ordered: the limit goes into the source."""
    for refused, what in ((is_merged(node.sources), "a join with USING"), (node.hierarchy, "CONNECT BY")):
        if refused:
            refuse(f"ROWNUM together with ORDER BY, GROUP BY or DISTINCT over {what}", node.start)
    aliases = list(w.scope.sources)
    if len(aliases) == 1:
        return f" FROM (SELECT *{text}{limit}) AS {quote(aliases[0])}", stars
    return " FROM " + unpacked(f"(SELECT {packed(aliases)}{text}{limit})", '"rows$"', aliases), _all(w)


# ---- GROUP BY, HAVING, WINDOW and ORDER BY
def _check_groups(w: Writer, node: tree.Select) -> None:
    """What only PostgreSQL takes: an alias in GROUP BY, and a column of which only its table's key is grouped."""
    grouped = {one.path[-1] for group in node.groups for one in tree.walk(group) if isinstance(one, tree.Name)}
    for item in node.items if node.groups else ():
        if not isinstance(item, tree.Item):
            continue
        alias, value = tree.Name((item.alias,)), item.value
        if alias in node.groups and not w.in_program and has_column(w, alias) is False:
            raise unknown(alias.path, item.start)
        if isinstance(value, tree.Name) and value.path[-1] not in grouped and has_column(w, value):
            raise OraError(979, "not a GROUP BY expression", value.start)


def _groups(w: Writer, node: tree.Select) -> str:
    _check_groups(w, node)
    text = f" GROUP BY {', '.join(map(w.text, node.groups))}" if node.groups else ""
    text += f" HAVING {w.text(node.having)}" if node.having else ""
    windows = ", ".join(f"{quote(fold(name))} AS ({window(w, item)})" for name, item in node.windows)
    return f"{text} WINDOW {windows}" if windows else text


def _sort_key(w: Writer, node: tree.Select, item: tree.Key) -> str:
    """A number is the position of a column, a name may be an alias; PostgreSQL knows no aliases in expressions, where
    what they mean takes their place."""
    value, aliased = item.value, {fold(i.alias): i.value for i in node.items if isinstance(i, tree.Item) and i.alias}
    if isinstance(value, tree.Number):
        return key(w, item, value.text)
    if isinstance(value, tree.Name) and len(value.path) == 1 and fold(value.path[0]) in aliased:
        return key(w, item, quote(fold(value.path[0])))
    w.scope.titles = {name: meaning for name, meaning in aliased.items() if not _mentions(meaning, name)}
    text = key(w, item)
    w.scope.titles = {}
    return text


def _mentions(meaning: Node, name: str) -> bool:
    """MIN(id) AS id … ORDER BY MIN(id) means the column."""
    return any(isinstance(inner, tree.Name) and fold(inner.path[-1]) == name for inner in tree.walk(meaning))
