"""What names mean in a program: variables, their fields and elements, packages' variables, methods and routines."""

from __future__ import annotations

from dataclasses import replace
from typing import TYPE_CHECKING

from standin.interface import OraError
from standin.sql import tree
from standin.sql.built_ins import TYPES, lack
from standin.sql.names import fold, literal, quote, unfold
from standin.sql.plsql import TIMING_POINTS
from standin.sql.refusal import refuse
from standin.sql.shapes import Shape
from standin.sql.tree import Node
from standin.sql.writing.calls import construct, stored
from standin.sql.writing.programs.places import (
    COLLECTIONS,
    Method,
    Place,
    element,
    field,
    read_place,
    state,
    variable,
)
from standin.sql.writing.references import is_column

if TYPE_CHECKING:
    from standin.sql.writing.programs.writer import ProgramWriter

Called = tree.Name | tree.Call
_EVENTS = {"INSERTING": "INSERT", "UPDATING": "UPDATE", "DELETING": "DELETE"}


def _start(w: ProgramWriter, names: list[str]) -> tuple[Place, int] | None:
    """The place a path begins with and how many words it takes."""
    if names[0] in w.variables:
        return variable(w.own(names[0]), w.variables[names[0]]), 1
    if unfold(names[0]) in w.labels and names[1:] and names[1] in w.variables:
        return variable(w.own(".".join(names[:2])), w.variables[names[1]]), 2
    own = w.package
    if own is not None and names[0] in own.variables:
        return state(own.key(names[0]), own.variables[names[0]], ""), 1
    for count in (1, 2):
        package = w.catalog.package(w.schema, names[:count]) if len(names) > count else None
        if package is not None and names[count] in package.variables:
            initialiser = package.routine("$init") if package is not own else ""
            return state(package.key(names[count]), package.variables[names[count]], initialiser), count + 1
    return None


def meant(w: ProgramWriter, node: Node) -> Place | Method | None:
    """The place or the method that an expression is; None for anything else."""
    match node:
        case tree.Name(path=path) | tree.Call(path=path):
            start = _start(w, list(map(fold, path)))
            found: Place | Method | None = start[0] if start else None
            for word in path[start[1] :] if start else ():
                found = _part(w, found, word, node.start)
            return _called(w, found, node.arguments, node.start) if isinstance(node, tree.Call) else found
        case tree.Field(of, word):
            return _part(w, meant(w, of), word, node.start)
        case tree.Element(of, given):
            return _called(w, meant(w, of), given, node.start)
    return None


def _part(w: ProgramWriter, of: Place | Method | None, name: str, start: int) -> Place | Method | None:
    """of.name"""
    if not isinstance(of, Place):
        return None
    if of.shape.kind in TYPES:
        lack(of.shape.kind, start)
    return Method(of, name, start) if of.shape.kind in COLLECTIONS else field(of, fold(name), w.temporary)


def _called(w: ProgramWriter, of: Place | Method | None, given: tuple[Node, ...], start: int) -> Place | Method | None:
    """of(arguments)"""
    if isinstance(of, Method):
        return replace(of, arguments=given)
    if of is not None and of.shape.kind in TYPES:
        lack(of.shape.kind, start)
    if of is None or of.shape.kind not in COLLECTIONS:
        return None
    if len(given) != 1:
        refuse("an element of a collection by several subscripts", start)
    return element(of, w.text(given[0]))


# ---- as values; "" for what means the same as in SQL
def value(w: ProgramWriter, node: Node) -> str:
    """Of a place, a method, a routine or a constructor."""
    found = meant(w, node)
    if found is not None or not isinstance(node, Called):
        return read_place(w, found) if found else ""
    if node.path == ("DECODE",) and not (w.asks or w.changes or w.trigger):
        text = "PLS-00204: function or pseudo-column 'DECODE' may be used inside a SQL statement only"
        raise OraError(6550, f"line 1, column 1:\n{text}", node.start)
    routine = routine_of(w, node)
    name, own = fold(node.path[-1]), w.package
    if routine and routine == w.routines.get(name) and (w.asks or w.changes) and not (own and name in own.routines):
        if isinstance(node, tree.Name):  # a column of this name
            return ""
        text = f"line 1, column 1:\nPLS-00231: function '{node.path[-1]}' may not be used in SQL"
        raise OraError(6550, text, node.start)
    if routine and isinstance(node, tree.Name) and len(node.path) == 1 and (w.asks or w.changes) and is_column(w, name):
        return ""
    if routine:
        return stored(w, routine, node, given_first(w, node))
    shape = w.types.get(fold(node.path[0])) if len(node.path) == 1 else None
    return construct(w, shape, node) if shape and isinstance(node, tree.Call) else ""


def special(w: ProgramWriter, node: tree.Name) -> str:
    """Of a word that only PL/SQL knows."""
    match node.path, w.failure and w.own(w.failure):
        case ("SQLCODE" | "SQLERRM",), _ if w.changes and not is_column(w, fold(node.path[0])):
            raise OraError(984, "column not allowed here", node.start)
        case ("SQLCODE",), failure:
            return f"{failure}.code" if failure else "coalesce((sys.handling()).code, 0)"
        case ("SQLERRM",), failure:
            return (
                f"sys.failure_text({failure})"
                if failure
                else "coalesce(sys.failure_text(sys.handling()), sys.sqlerrm(NULL, NULL))"
            )
        case ("INSERTING" | "UPDATING" | "DELETING" as word,), _ if w.trigger:
            return f"(TG_OP = '{_EVENTS[word]}')"
        case ("INSERTING" | "UPDATING" | "DELETING" as word,), _ if fold(word) not in w.variables:
            refuse(f"{word} outside the trigger itself", node.start)
        case ("$$PLSQL_UNIT",), _:
            return literal("__anonymous_block" if w.owner == "pg_temp" else unfold(w.inside)) + "::varchar"
        case ("$$PLSQL_LINE",), _:
            return f"{w.line(node)}::numeric"
        case (point,), _ if w.trigger and point in TIMING_POINTS:
            return at_point(point)
    return ""


def at_point(point: str) -> str:
    """Whether a trigger fires at this timing point."""
    return f"(TG_WHEN = '{point.split()[0]}' AND TG_LEVEL = '{point.split()[-1]}')"


# ---- routines
def given_first(w: ProgramWriter, node: Called) -> list[str]:
    """What a local routine is given besides its arguments: the variables round it that it uses."""
    return [w.own(name) for name in sorted(w.captures.get(fold(node.path[0]), ()))] if len(node.path) == 1 else []


def routine_of(w: ProgramWriter, node: Called) -> str:
    """PostgreSQL's name of a local routine or of one of a package; "" for others."""
    names = list(map(fold, node.path))
    if len(names) == 1 and names[0] in w.routines:
        return w.routines[names[0]]
    own = w.package
    if own is not None and len(names) == 2 and names[0] == own.name and names[1] in w.routines:
        return w.routines[names[1]]
    package = w.catalog.package(w.schema, names[:-1]) if len(names) > 1 else None
    if package is None or names[-1] in package.types:
        return ""
    if names[-1] not in package.routines:
        raise OraError(6550, f"line 1, column 1:\nPLS-00302: component '{node.path[-1]}' must be declared", node.start)
    return package.routine(names[-1])


def routine_name(w: ProgramWriter, node: Called) -> str:
    """PostgreSQL's name of what is called."""
    names = w.names.resolved(list(map(fold, node.path)))
    if "." in names[-1]:  # a part of another program
        raise OraError(6550, f"line 1, column 1:\nPLS-00201: identifier '{node.path[-1]}' must be declared", node.start)
    names = names if names[1:] else [w.schema, *names]
    if not (known := routine_of(w, node)) and w.owner == "pg_temp" and tuple(names) in w.catalog.invalid:
        raise OraError(6550, f"line 1, column 7:\nPLS-00905: object {unfold('.'.join(names))} is invalid", node.start)
    return known or ".".join(map(quote, names))


# ---- what is assigned to
def changed_place(w: ProgramWriter, node: Node) -> Place:
    """A place that is assigned to."""
    note_changed(w, node)
    if isinstance(_root(node), tree.Bind):
        return variable(w.text(node), Shape("text", "unknown"))
    found = meant(w, node)
    if isinstance(found, Method):
        refuse(f"an assignment to {found.name} of a collection", node.start)
    if found is not None:
        return found
    if not isinstance(node, tree.Name) or len(node.path) > 1:
        refuse("an assignment to what is no variable", node.start)
    return variable(w.own(fold(node.path[0])), Shape("text", "unknown"))


def note_changed(w: ProgramWriter, node: Node) -> None:
    """Something is assigned to what this names, or to a part of it."""
    root = _root(node)
    if isinstance(root, tree.Bind):
        if w.trigger:
            w.trigger.check_changed(root)
        w.written.add(root.name)
    elif isinstance(root, Called) and _is_constant(w, list(map(fold, root.path))):
        text = f"PLS-00363: expression '{'.'.join(root.path)}' cannot be used as an assignment target"
        raise OraError(6550, f"line 1, column 1:\n{text}", root.start)
    elif isinstance(root, Called) and fold(root.path[0]) in w.captured:
        if w.captured[fold(root.path[0])]:
            refuse(f"a local function that changes variables of the program round it ({root.path[0]})")
        w.after.append("PERFORM sys.changed()")  # a failure of this procedure would undo it


def _is_constant(w: ProgramWriter, names: list[str]) -> bool:
    """Of a package."""
    package = w.catalog.package(w.schema, names[:-1]) if names[1:] else w.package
    return names[0] not in w.variables and package is not None and names[-1] in package.constants


def whole_variable(w: ProgramWriter, node: Node) -> Place | None:
    """Return the variable that an expression is, or of which it is a field or an element."""
    root = _root(node)
    start = _start(w, list(map(fold, root.path))) if isinstance(root, Called) else None
    return start[0] if start else None


def _root(node: Node) -> Node:
    while isinstance(node, tree.Field | tree.Element):
        node = node.of
    return node
