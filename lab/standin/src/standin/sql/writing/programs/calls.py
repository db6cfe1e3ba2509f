"""Calls of procedures, and arguments that come back: OUT parameters, and functions that have such, which are procedures
to PostgreSQL with the result as their first parameter."""

from __future__ import annotations

from typing import TYPE_CHECKING

from standin.interface import OraError
from standin.sql import plsql, tree
from standin.sql.built_ins import KNOWN_PACKAGES
from standin.sql.names import fold, quote, unfold
from standin.sql.packages import FUNCTIONS_WITH_OUT, PACKAGE_OUTS
from standin.sql.refusal import refuse
from standin.sql.shapes import Shape
from standin.sql.tree import Node, Path
from standin.sql.writing.arguments import arranged, whole
from standin.sql.writing.calls import borrowed, package_member
from standin.sql.writing.programs.locators import follow_argument, write_through
from standin.sql.writing.programs.names import (
    Called,
    changed_place,
    given_first,
    meant,
    note_changed,
    routine_name,
    routine_of,
)
from standin.sql.writing.programs.places import Method, change_collection

if TYPE_CHECKING:
    from standin.sql.writing.programs.writer import Modes, ProgramWriter

RESULT = "return$"  # the first parameter of a function with OUT parameters, which is a procedure to PostgreSQL
_SHORT = {
    "character varying": "varchar",
    "character": "char",
    "timestamp without time zone": "timestamp",
    "timestamp with time zone": "timestamptz",
    "double precision": "float8",
    "real": "float4",
}
_CARRIERS = {
    "varchar": "text",
    "char": "text",
    "sys.nvarchar2": "text",
    "sys.raw": "bytea",
    "sys.pls_integer": "numeric",
}


def call_text(w: ProgramWriter, node: plsql.Invoke) -> list[str]:
    """A procedure, or a method that changes a collection."""
    call = node.call
    method = meant(w, call)
    if isinstance(method, Method):
        note_changed(w, call)
        return [change_collection(w, method)]
    if not isinstance(call, Called):
        raise OraError(900, "invalid SQL statement: ':=' expected", node.start)
    _refuse_inner_outs(w, *call.arguments)
    path = call.path
    if path[-1] == "RAISE_APPLICATION_ERROR":
        items = list(map(w.text, call.arguments))
        if len(items) == 3:
            items.append(f"sys.failure_text({w.own(w.failure)})" if w.failure else "NULL")
        return [f"PERFORM sys.raise_application_error({', '.join(items)})"]
    name = package_member(path, node.start) if len(path) == 2 and path[0] in KNOWN_PACKAGES else ""
    arguments = ", ".join([*given_first(w, call), *_arguments(w, call)])
    if name:
        if path[0] == "DBMS_LOB" and call.arguments:
            write_through(w, call)
        return [f"{'CALL' if path in PACKAGE_OUTS else 'PERFORM'} {name}({arguments})"]
    made = f"CALL {borrowed(w, routine_name(w, call))}({arguments})"
    return [made] if w.is_last(node) else [made, "PERFORM sys.no_commit_yet()"]


def assign_text(w: ProgramWriter, node: plsql.Assign) -> list[str]:
    place = changed_place(w, node.target)
    if not _returns_by_parameter(w, node.value):
        return [place.write(w.text(node.value if place.plain else whole(w, node.value)))]
    call = node.value
    assert isinstance(call, Called)
    modes = modes_of(w, call.path)
    copy = _returned(w, node.target, "o", modes[0][2] if modes else "")
    arguments = [copy, *given_first(w, call), *_arguments(w, call, 1)]
    return [f"CALL {borrowed(w, routine_name(w, call))}({', '.join(arguments)})"]


def modes_of(w: ProgramWriter, path: Path) -> Modes:
    """Of what a path calls, as far as it is known; () when nothing comes back."""
    names = list(map(fold, path))
    if len(path) == 2 and path in PACKAGE_OUTS:
        outs = PACKAGE_OUTS[path]
        return tuple(("", "b" if number in outs else "i", "") for number in range(max(outs) + 1))
    if len(names) == 2 and w.package is not None and names[0] == w.package.name:
        names = names[1:]
    if len(names) == 1 and names[0] in w.modes:
        return w.modes[names[0]]
    package = w.catalog.package(w.schema, names[:-1]) if len(names) > 1 else None
    if package is not None:
        return w.catalog.outs.get((package.owner, f"{package.name}.{names[-1]}"), ())
    return w.catalog.outs.get(w.catalog.resolve(w.schema, names), ()) if len(names) < 3 else ()


def _arguments(w: ProgramWriter, call: Called, skipped: int = 0) -> list[str]:
    """value, name => value, …: what comes back into an element or a package's variable goes through a copy."""
    modes, given = modes_of(w, call.path), arranged(w, routine_name(w, call), call)
    by_name = {item[0]: item for item in modes}
    alone = not routine_of(w, call) and call.path[0] not in KNOWN_PACKAGES  # so it is not overloaded
    named = [fold(item.name) for item in given if isinstance(item, tree.Named)]
    if alone and any(mode != "i" and name not in named for name, mode, _ in modes[skipped + len(given) - len(named) :]):
        text = f"line 1, column 1:\nPLS-00306: wrong number or types of arguments in call to '{call.path[-1]}'"
        raise OraError(6550, text, call.start)
    items: list[str] = []
    for number, item in enumerate(given, skipped):
        parameter, mode, kind = modes[number] if number < len(modes) else ("", "i", "")
        prefix = ""
        if isinstance(item, tree.Named):
            parameter, mode, kind = by_name.get(fold(item.name), ("", "i", ""))
            prefix, item = f"{quote(fold(item.name))} => ", item.value
        if isinstance(item, tree.Bind):
            w.passed.add(item.name)
        if mode != "i" and alone:
            _require_variable(item)
        items.append(prefix + (w.text(whole(w, item)) if mode == "i" else _returned(w, item, mode, kind)))
        follow_argument(w, call, item, unfold(parameter), mode, kind)
    return items


def _require_variable(node: Node) -> None:
    if isinstance(node, tree.Number | tree.StringLiteral | tree.Chain | tree.Word):
        text = "line 1, column 1:\nPLS-00363: expression cannot be used as an assignment target"
        raise OraError(6550, text, node.start)


def _plain(shape: Shape) -> str:
    return _SHORT.get(shape.plain, shape.plain)


def _returned(w: ProgramWriter, node: Node, mode: str, kind: str) -> str:
    """An argument for an OUT or IN OUT parameter: PostgreSQL wants a variable of its very type."""
    if not isinstance(node, tree.Name | tree.Call | tree.Field | tree.Element):
        return w.text(node)
    place = changed_place(w, node)
    own = _plain(place.shape)
    wanted = kind or _CARRIERS.get(own, own)
    if place.shape.kind == "unknown" or own == "record" or (place.plain and own == _plain(Shape(wanted))):
        return place.read
    copy = w.temporary(Shape(wanted))
    if mode == "b":
        w.before.append(f"{copy} := {place.read}")
    w.after.append(place.write(copy))
    return copy


def _returns_by_parameter(w: ProgramWriter, value: Node) -> bool:
    """Whether this is the call of a function with OUT parameters."""
    if isinstance(value, Called) and _is_procedure(w, value.path):
        return True
    _refuse_inner_outs(w, value)
    return False


def _refuse_inner_outs(w: ProgramWriter, *values: Node) -> None:
    for node in (part for value in values for part in tree.walk(value)):
        if isinstance(node, tree.Call) and _is_procedure(w, node.path):
            refuse("a function with OUT parameters inside an expression", node.start)


def _is_procedure(w: ProgramWriter, path: Path) -> bool:
    modes = modes_of(w, path)
    return path in FUNCTIONS_WITH_OUT or (bool(modes) and modes[0][0] == RESULT)
