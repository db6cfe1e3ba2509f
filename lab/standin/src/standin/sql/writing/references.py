"""Names in expressions: columns, sequences' numbers, rows' addresses, and functions called without parentheses."""

from __future__ import annotations

from typing import TYPE_CHECKING

from standin.sql import tree
from standin.sql.built_ins import KNOWN_PACKAGES
from standin.sql.catalog import EMPTY
from standin.sql.checking.sequences import misplaced
from standin.sql.names import fold, literal, quote
from standin.sql.writing.calls import package_member, standalone, stored
from standin.sql.writing.columns import columns_of, expanded

if TYPE_CHECKING:
    from standin.sql.writing.scope import Scope
    from standin.sql.writing.writer import Writer


def reference(w: Writer, node: tree.Name) -> str:
    """What a name means that is no variable's."""
    path, last = node.path, node.path[-1]
    names = list(map(fold, path))
    if len(path) > 1 and last in ("NEXTVAL", "CURRVAL"):
        if w.scope.clause:
            raise misplaced(node)
        w.sequences.add(path[-2])
        return sequence_value(w, ".".join(map(quote, w.names.resolved(names[:-1]))), last)
    if last == "ROWID":
        prefix = "".join(f"{quote(name)}." for name in names[:-1])
        return f"sys.rowid_of({prefix}tableoid, {prefix}ctid)"
    package = w.catalog.package(w.schema, names[:-1]) if len(path) > 1 else None
    if package is not None and names[-1] in package.routines:
        return stored(w, package.routine(names[-1]), node)
    if len(path) == 2 and path[0] in KNOWN_PACKAGES:
        return f"{package_member(path, node.start)}()"
    return _function(w, node, names) or column(w, names)


def column(w: Writer, names: list[str]) -> str:
    """A column, or an attribute of an object in one."""
    scope = w.scope
    if len(names) > 2 and w.catalog.types and scope.is_alias(names[0]):
        return f"({quote(names[0])}.{quote(names[1])}).{'.'.join(map(quote, names[2:]))}"
    if len(names) > 1:
        scope.tables.add(names[-2])
    elif names[0] in scope.titles:
        titles, scope.titles = scope.titles, {}
        text = w.text(titles[names[0]])
        scope.titles = titles
        return f"({text})"
    else:
        scope.unqualified = True
    return ".".join(map(quote, names))


def sequence_value(w: Writer, sequence: str, word: str) -> str:
    """NEXTVAL and CURRVAL: all of them in one row are the same number."""
    if word == "NEXTVAL" and sequence in w.scope.advanced:
        word = "CURRVAL"
    if word == "NEXTVAL":
        w.scope.advanced.add(sequence)
    return f"{word.lower()}({literal(sequence)})::numeric"


def _function(w: Writer, node: tree.Name, names: list[str]) -> str:
    """The call of a stored function without parentheses, "" for what is none. A column wins, as in Oracle."""
    if len(names) > 2 or not w.catalog.bare or w.catalog.resolve(w.schema, names) not in w.catalog.bare:
        return ""
    if len(names) == 1 and (w.scope.in_definition or is_column(w, names[0])):
        return ""
    return standalone(w, node)


def is_column(w: Writer, name: str) -> bool:
    """Whether a source of this query or of one round it has such a column."""
    scope: Scope | None = w.scope
    while scope is not None:
        if name in scope.titles or any(_has(w, source, name) for source in scope.sources.values()):
            return True
        scope = scope.outer
    return False


def has_column(w: Writer, name: tree.Name) -> bool | None:
    """Whether it is a column of this query's own sources; None where that cannot be known."""
    sources, names = w.scope.sources, list(map(fold, name.path))
    meant = [source for alias, source in sources.items() if names[:-1] in ([], [alias])]
    if w.catalog is EMPTY or not all(expanded(w, columns_of(w, source) or ()) for source in meant):
        return None
    return any(_has(w, source, names[-1]) for source in meant)


def _has(w: Writer, source: tree.Source, name: str) -> bool:
    for part in columns_of(w, source) or ():
        if (
            name == part
            or not isinstance(part, str)
            and name in (*w.catalog.columns(part), *w.catalog.invisible.get(part, ()))
        ):
            return True
    return False
