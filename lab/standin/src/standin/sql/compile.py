"""The entry for programs: anonymous blocks, and what CREATE makes of PL/SQL. They become PL/pgSQL, or steps."""

from __future__ import annotations

import zlib
from collections.abc import Mapping
from dataclasses import dataclass, replace
from functools import lru_cache

from standin.interface import OraError
from standin.sql import plsql, tree
from standin.sql.catalog import EMPTY, Catalog, Name
from standin.sql.checking.programs import needs_steps
from standin.sql.depth import bounded
from standin.sql.names import fold, literal, quote
from standin.sql.reading.programs import Programs
from standin.sql.reading.units import read_unit
from standin.sql.shapes import Declared, Shape
from standin.sql.steps import Program
from standin.sql.tree import Path
from standin.sql.writing.programs import packages, routines, stepping
from standin.sql.writing.programs.layout import function
from standin.sql.writing.programs.probes import Prober
from standin.sql.writing.programs.triggers import TRIGGER, trigger, trigger_steps
from standin.sql.writing.programs.writer import ProgramWriter

_KINDS = frozenset({"FUNCTION", "PROCEDURE", "PACKAGE", "TRIGGER", "TYPE"})


@dataclass(frozen=True)
class Compiled:
    """An anonymous block. text: the body of a PL/pgSQL function; program: its steps, where that cannot run it. written:
    placeholders that it assigns; passed: those that are given to a call. made: statements that create what it needs."""

    written: frozenset[str]
    passed: frozenset[str]
    made: tuple[str, ...]
    text: str = ""
    program: Program | None = None
    doubtful: bool = False  # a name in it that is not there might go unnoticed when it runs


@bounded
def compile_block(sql: str, schema: str, catalog: Catalog = EMPTY, in_steps: bool = False) -> Compiled:
    """BEGIN … END; or DECLARE …, or CALL p(…). in_steps: what it calls needs steps."""
    block = Programs(sql).anonymous()
    w = ProgramWriter(block, sql, schema, catalog, "pg_temp", _inside(sql))
    doubtful = any(isinstance(node, plsql.Sql | plsql.If | plsql.Loop | plsql.Handler) for node in tree.walk(block))
    if in_steps or needs_steps(block):
        program = stepping.anonymous(w, block)
        return Compiled(frozenset(w.written), frozenset(w.passed), tuple(w.made), "", program, doubtful)
    text = function(w.program(block), w.lines)
    return Compiled(frozenset(w.written), frozenset(w.passed), tuple(w.made), text, None, doubtful)


@bounded
def block_probes(sql: str, schema: str, catalog: Catalog, binds: Mapping[str, str]) -> list[str]:
    """The statements that look an anonymous block's names up. binds: the placeholders' variables with their types."""
    prober = Prober(Programs(sql).anonymous(), "", schema, catalog, "pg_temp", _inside(sql))
    prober.declare(*(Declared(name, Shape(kind)) for name, kind in binds.items()))
    return prober.probes()


def _inside(sql: str) -> str:
    return f"blk{zlib.crc32(sql.encode()):08x}"


def _read(sql: str, owner: str, catalog: Catalog) -> plsql.Unit:
    """What CREATE makes."""
    reader = Programs(sql)
    while not reader.at_any(_KINDS):
        reader.next()

    def specified(path: Path) -> list[str]:
        package = catalog.package(owner, [fold(path[-1])])
        return [*map(fold, package.variables), *map(fold, package.routines)] if package else []

    return read_unit(reader, specified)


def create_program(
    sql: str, place: Name, catalog: Catalog, replaced: bool, fires_on: Path
) -> tuple[ProgramWriter, list[str], list[str]]:
    """For CREATE FUNCTION, PROCEDURE, PACKAGE [BODY], TYPE [BODY] or TRIGGER: its writer, the statements that make it,
    and those that look its names up. fires_on: the table of a trigger that is in place."""
    owner, name = place
    unit = _read(sql, owner, catalog)
    w = ProgramWriter(unit, sql, owner, catalog, owner, name)
    match unit:
        case plsql.Trigger():
            unit = replace(unit, table=fires_on or unit.table)
            statements = trigger(w, unit, replaced, bool(fires_on))
        case plsql.Package():
            statements = packages.create_package(w, unit, replaced)
        case plsql.Stored(routine=routine):
            statements = _routine(w, routine, f"{literal(owner)}, {literal(name)}", replaced)
    return w, [*statements, *w.made_last, *w.lending.values()], Prober(unit, "", owner, catalog, owner, name).probes()


def _routine(w: ProgramWriter, node: plsql.Routine, names: str, replaced: bool) -> list[str]:
    if node.block is None:
        raise OraError(905, "missing AS keyword", node.start)
    create = routines.definition(w, node, f"{quote(w.owner)}.{quote(w.inside)}", (w.inside,))
    prepare = f"SELECT sys.make_room({names}, {str(replaced).lower()})"
    clear = [f"SELECT sys.clear_package({names}, '{{}}')"] if w.made else []
    return [prepare, *clear, *w.made, create, f"SELECT sys.settle_routine({names})"]


@lru_cache(maxsize=256)
def stored_steps(sql: str, owner: str, catalog: Catalog) -> dict[str, tuple[Program, ...]]:
    """The programs of a stored source by their names, as steps."""
    unit = _read(sql, owner, catalog)
    name = fold(unit.path[-1])
    w = ProgramWriter(unit, sql, owner, catalog, owner, name)
    programs: dict[str, tuple[Program, ...]]
    match unit:
        case plsql.Stored():
            programs = {name: (stepping.program(w, unit.routine),)}
        case plsql.Trigger():
            programs = {TRIGGER: (trigger_steps(w, unit),)}
        case plsql.Package():
            programs = packages.all_steps(w, unit)
    programs[routines.LOCAL] = tuple({one.start: one for one in w.autonomous}.values())
    definer = "" if w.invoker else owner
    return {name: tuple(replace(one, owner=definer, made=()) for one in some) for name, some in programs.items()}
