"""Variables of a program that is stepped through: their types as PostgreSQL writes them, their values as text."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from dataclasses import dataclass, field

from standin.sql.names import unfold
from standin.sql.shapes import Declared, Shape
from standin.sql.steps import Program


@dataclass
class ScopedVariable:
    """cursor: the declaration of a cursor with a query. made: what creates its type first."""

    shape: Shape
    cursor: Declared | None = None
    made: str = ""
    value: bytes | None = None


@dataclass
class ProgramScope:
    """owner: the schema whose names its programs see. caught: what the handler at hand handles. labels: of its
    block, by which a variable can be named as LABEL.NAME."""

    outer: ProgramScope | None = None
    owner: str = ""
    variables: dict[str, ScopedVariable] = field(default_factory=dict)
    programs: dict[str, tuple[Program, ...]] = field(default_factory=dict)
    caught: Exception | None = None
    labels: tuple[str, ...] = ()

    def find(self, name: str) -> ScopedVariable | None:
        scope: ProgramScope | None = self
        label, _, plain = name.partition(".")
        while scope is not None:
            if name in scope.variables or (unfold(label) in scope.labels and plain in scope.variables):
                return scope.variables.get(name) or scope.variables[plain]
            scope = scope.outer
        return None

    def program(self, name: str) -> tuple[tuple[Program, ...], ProgramScope] | None:
        """The local procedures of this name, and where they were declared."""
        scope: ProgramScope | None = self
        while scope is not None:
            if name in scope.programs:
                return scope.programs[name], scope
            scope = scope.outer
        return None

    def handled(self) -> Exception | None:
        scope: ProgramScope | None = self
        while scope is not None:
            if scope.caught is not None:
                return scope.caught
            scope = scope.outer
        return None

    def known(self, names: Iterable[str]) -> Iterator[tuple[str, ScopedVariable]]:
        """The variables of these names, each behind those that its cursor's query names."""
        for name in sorted(names):
            variable = self.find(name)
            if variable is not None:
                yield from self.known(variable.cursor.named) if variable.cursor else ()
                yield name, variable
