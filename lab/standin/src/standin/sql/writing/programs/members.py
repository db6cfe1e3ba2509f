"""What the methods of an object type have beyond a package's functions: SELF, and the order of the type's objects."""

from __future__ import annotations

from typing import TYPE_CHECKING

from standin.interface import OraError
from standin.sql import plsql, tree
from standin.sql.names import dollar_quoted, fold, quote
from standin.sql.writing.dictionary import call
from standin.sql.writing.references import is_column

if TYPE_CHECKING:
    from standin.sql.writing.programs.writer import ProgramWriter

_NO_SELF = (
    'IF "self" IS NOT DISTINCT FROM NULL THEN IF "by sql$" THEN RETURN NULL; END IF; '
    "PERFORM sys.raise_ora(30625, 'method dispatch on NULL SELF argument is disallowed'); END IF"
)


def _in_type(w: ProgramWriter) -> bool:
    return isinstance(w.unit, plsql.Package) and w.unit.of_type


def require_self(w: ProgramWriter, node: plsql.Routine) -> list[str]:
    """What a method does first. That of a NULL object is NULL in SQL, and an error in a program."""
    return [_NO_SELF] if _in_type(w) and w.depth == 1 and node.returns else []


def of_self(w: ProgramWriter, node: tree.Name | tree.Call) -> tree.Path:
    """Return its path, with SELF before an attribute or a method that a method names without it."""
    name = fold(node.path[0])
    if not _in_type(w) or w.package is None or name in w.variables or fold(plsql.SELF) not in w.variables:
        return node.path
    is_own = name in w.package.routines or name in dict(w.variables[fold(plsql.SELF)].fields)
    is_hidden = (w.asks or w.changes) and (w.scope.is_alias(name) or is_column(w, name))
    return (plsql.SELF, *node.path) if is_own and not is_hidden else node.path


def ordering(w: ProgramWriter, node: plsql.Package) -> list[str]:
    """The statements that make comparisons and sorts use the ORDER method (pg/sql/725_ordered_types.sql)."""
    if not node.order:
        return []
    method = next(one for one in node.declared if isinstance(one, plsql.Routine) and one.name == node.order)
    if len(method.parameters) != 2:
        text = "PLS-00521: ORDER methods must be declared with 1 (one) parameter in addition to (optional) SELF"
        raise OraError(6550, f"line 1, column 1:\n{text}", method.start)
    kind = f"{quote(w.owner)}.{quote(w.inside)}"
    text = f"BEGIN RETURN {w.member(fold(node.order))}($1, $2); END"
    head = f"CREATE FUNCTION {w.member('$order')}({kind}, {kind}) RETURNS numeric"
    return [f"{head} LANGUAGE plpgsql {w.rights()}AS {dollar_quoted(text)}", call("order_type", kind)]
