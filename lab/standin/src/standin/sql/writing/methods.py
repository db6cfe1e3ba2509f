"""Calls of an object's methods, which are the functions of a package of its type's name."""

from __future__ import annotations

from typing import TYPE_CHECKING

from standin.sql import tree
from standin.sql.catalog import PackageSpecification
from standin.sql.names import fold
from standin.sql.refusal import refuse
from standin.sql.writing.calls import stored

if TYPE_CHECKING:
    from standin.sql.writing.writer import Writer


def method_call(w: Writer, node: tree.Node) -> str:
    """Return the call that object.method(…) means; "" for anything else. Only a program may leave out the
    parentheses."""
    if not w.catalog.methods or not (parts := _parts(node)):
        return ""
    subject, name, given = parts
    types = w.catalog.methods.get(fold(name), ())
    if not types or (given is None and not w.in_program) or not w.may_be_object(subject):
        return ""
    package = _type_of(w, subject, name, types, given is not None)
    call = tree.Call((name,), (subject, *(given or ())), start=node.start)
    return stored(w, package.routine(fold(name)), call) if package else ""


def _parts(node: tree.Node) -> tuple[tree.Node, str, tuple[tree.Node, ...] | None] | None:
    """What stands before the last dot, the name behind it, and the arguments."""
    match node:
        case tree.Call(path=(*before, name)) if before:
            return tree.Name(tuple(before), start=node.start), name, node.arguments
        case tree.Name(path=(*before, name)) if before:
            return tree.Name(tuple(before), start=node.start), name, None
        case tree.Element(tree.Field(subject, name), given):
            return subject, name, given
        case tree.Field(subject, name):
            return subject, name, None
    return None


def _type_of(
    w: Writer, subject: tree.Node, name: str, types: tuple[PackageSpecification, ...], has_parentheses: bool
) -> PackageSpecification | None:
    """Whose method it is. The type of a column is not known here: its table's owner and the method's name
    must tell. PostgreSQL refuses a value of another type."""
    shape = w.shape(subject)
    if shape is not None and shape.kind != "unknown" and not shape.is_anchor:
        return next((one for one in types if w.catalog.types[one.owner, one.name].pg == shape.pg), None)
    source = w.scope.sources.get(fold(subject.path[0])) if isinstance(subject, tree.Name) else None
    owner = w.names.identity(w.names.table(source.path))[0] if isinstance(source, tree.Table) else w.schema
    types = tuple(one for one in types if one.owner == owner) or types
    is_attribute = any(fold(name) in dict(one.fields) for one in w.catalog.types.values())
    if types[1:] or (is_attribute and not has_parentheses):
        refuse(f"a column's method whose name another type uses too ({name})", subject.start)
    return types[0]
