"""CREATE PACKAGE and PACKAGE BODY. A routine becomes the function PACKAGE.ROUTINE of its owner's schema, a variable
a setting of the session, a record type a composite type."""

from __future__ import annotations

import json
from copy import deepcopy
from dataclasses import asdict, replace
from typing import TYPE_CHECKING

from standin.interface import OraError
from standin.sql import plsql
from standin.sql.catalog import PackageSpecification
from standin.sql.names import dollar_quoted, fold, literal
from standin.sql.shapes import Declared, Shape
from standin.sql.steps import Phrase, Program
from standin.sql.writing.programs.declarations import (
    castable,
    cursor_of,
    declare,
    first_value,
    row_of,
    shape_of,
)
from standin.sql.writing.programs.layout import block, function, sequence
from standin.sql.writing.programs.members import ordering
from standin.sql.writing.programs.places import note_state_lobs
from standin.sql.writing.types import assigned

if TYPE_CHECKING:
    from standin.sql.writing.programs.writer import ProgramWriter


def create_package(w: ProgramWriter, node: plsql.Package, replaced: bool) -> list[str]:
    """The statements that make a specification or a body."""
    declared, package = begun(w, node)
    needed = package.initial or node.initial or any(isinstance(item, plsql.Variable) for item in node.declared)
    w.prologue = [f"PERFORM {package.routine('$init')}()"] if needed else []
    members(w, node)
    routines = {fold(item.name): item for item in node.declared if isinstance(item, plsql.Routine)}
    missing = sorted(name for name in declared.routines if name not in routines or not routines[name].block)
    if missing:
        text = f"PLS-00323: subprogram '{missing[0].upper()}' is declared and not defined"
        raise OraError(6550, f"line 1, column 1:\n{text}")
    last = w.program(node.initial) if node.initial else []
    names, begin = f"{literal(package.owner)}, {literal(package.name)}", []
    if not node.is_body:
        package.routines.update({name: "FUNCTION" if item.returns else "PROCEDURE" for name, item in routines.items()})
        begin = [f"SELECT sys.begin_package({names}, {str(replaced).lower()}, {literal(json.dumps(asdict(package)))})"]
    kept = ", ".join(map(literal, (*declared.types, *declared.variables, *declared.cursors)))
    return [
        *begin,
        f"SELECT sys.clear_package({names}, ARRAY[{kept}]::text[])",
        *w.made,
        *ordering(w, node),
        *_openers(w, package),
        *_initialiser(w, package, last),
        f"SELECT sys.settle_package({names})",
    ]


def begun(w: ProgramWriter, node: plsql.Package) -> tuple[PackageSpecification, PackageSpecification]:
    """What the specification of a body declares, and the package itself, which knows all of it."""
    new = PackageSpecification(w.owner, w.inside, invoker=node.invoker)
    known = w.catalog.package(w.owner, [w.inside]) if node.is_body else new
    if known is None:
        raise OraError(6550, "line 1, column 14:\nPLS-00201: identifier must be declared")
    w.types.update(known.types)
    w.exceptions.update(known.exceptions)
    w.routines.update({item: known.routine(item) for item in known.routines})
    w.package = replace(deepcopy(known), types=w.types, exceptions=w.exceptions)
    return known, w.package


def all_steps(w: ProgramWriter, node: plsql.Package) -> dict[str, tuple[Program, ...]]:
    """The routines of a body as steps."""
    _, package = begun(w, node)
    with w.having(stepping=True):
        members(w, node)
    first = Phrase(f"PERFORM {package.routine('$init')}()" if node.initial or package.initial else "")
    return {name: tuple(replace(one, first=first) for one in some) for name, some in w.programs.items()}


def members(w: ProgramWriter, node: plsql.Package) -> None:
    """Declare all that it has."""
    declare(w, node.declared, _variable, _cursor)


def _variable(w: ProgramWriter, node: plsql.Variable) -> list[Declared]:
    package, name = w.package, fold(node.name)
    assert package is not None
    shape = castable(w, shape_of(w, node.type), f"{name}.$type")
    value = first_value(w, node, shape) or "NULL"
    package.variables[name] = shape
    package.constants.extend([name] * node.constant)
    package.initial.append(f"PERFORM sys.state_set({literal(package.key(name))}, ({assigned(value, shape.pg)})::text)")
    package.initial.extend(note_state_lobs(package.key(name), shape))
    return []


def _cursor(w: ProgramWriter, node: plsql.CursorDeclaration) -> list[Declared]:
    package, name = w.package, fold(node.name)
    assert package is not None
    declared = package.cursors.get(name)
    with w.function({}):
        cursor, _ = cursor_of(w, node)
    shape = cursor.shape or (declared.shape if declared else row_of(w, name, cursor) if w.specifies else None)
    package.cursors[name] = replace(cursor, opener=package.routine(f"{name}$open"), shape=shape)
    return []


def _openers(w: ProgramWriter, package: PackageSpecification) -> list[str]:
    """A cursor becomes a function that opens a portal of its name."""
    made = []
    for name, cursor in package.cursors.items():
        opening = ['PERFORM sys.must_be_closed("cursor$")', f'OPEN "cursor$" FOR {cursor.query}']
        portal = Declared("cursor$", Shape("refcursor"), literal(f"{package.name}.{name}"))
        given = ", ".join(item.text for item in cursor.parameters)
        text = function([*w.callers_names(), *w.prologue, *opening], [portal])
        made += [_function(w, cursor.opener, given, text)] if cursor.query else []
    return made


def _function(w: ProgramWriter, name: str, parameters: str, text: str) -> str:
    return (
        f"CREATE OR REPLACE FUNCTION {name}({parameters}) RETURNS void LANGUAGE plpgsql {w.rights()}"
        f"AS {dollar_quoted(text)}"
    )


def _initialiser(w: ProgramWriter, package: PackageSpecification, last: list[str]) -> list[str]:
    if not package.initial and not last:
        return []
    key = literal(package.key("$init"))
    again = sequence(["PERFORM sys.recall()", f"PERFORM sys.state_set({key}, NULL)", "RAISE"])  # at its next use
    first = f"IF sys.state_new({key}) THEN\n{block([*package.initial, *last], handler=again)};\nEND IF"
    return [_function(w, package.routine("$init"), "", function([first], w.lines))]
