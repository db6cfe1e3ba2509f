"""What the names of tables and programs in a statement mean."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, field

from standin.interface import OraError
from standin.sql.catalog import Catalog
from standin.sql.names import copy_name, fold, unfold
from standin.sql.tree import Path

# What a source of rows gives, in order: names of columns, or a table (schema, name) for all of its columns.
Columns = tuple[str | tuple[str, str], ...]
_FIXED_VIEWS = ("v$", "gv$")  # public synonyms of V_$…, which is what is granted


@dataclass
class Names:
    """schema: of the session; names have PostgreSQL's spelling. factored: the columns of what WITH names, None where
    they cannot be known."""

    schema: str
    catalog: Catalog
    factored: dict[str, Columns | None] = field(default_factory=dict)

    def resolved(self, names: Sequence[str]) -> list[str]:
        """What one or two words mean, synonyms followed; the words themselves where there is none."""
        names = list(names)
        if len(names) > 2:
            return names
        owner, name = self.catalog.resolve(self.schema, names)
        return names if not owner or (owner, name) in ((self.schema, names[0]), tuple(names)) else [owner, name]

    def table(self, path: Path) -> list[str]:
        """The words by which PostgreSQL knows a table or view."""
        names = list(map(fold, path))
        if len(names) == 1 and names[0] in self.factored:
            return names
        if names[-1].startswith(_FIXED_VIEWS):
            return ["sys", names[-1].replace("v$", "v_$", 1)]
        if names in (["dual"], ["sys", "dual"]):
            return ["sys", "dual"]
        meant = self.catalog.resolve(self.schema, names)
        if meant in self.catalog.invalid:
            raise OraError(4063, f'view "{unfold(".".join(meant))}" has errors')
        if len(names) < 3 and meant in self.catalog.temporary:
            return ["pg_temp", copy_name(*meant)]
        return self.resolved(names)

    def columns(self, path: Path) -> Columns | None:
        """Of a table, a view or what WITH names."""
        names = self.table(path)
        known: Columns = (self.identity(names),)
        return self.factored.get(names[0], known) if len(names) == 1 else known

    def identity(self, names: Sequence[str]) -> tuple[str, str]:
        """Schema and name of a table; for the copy of a temporary one, those of its pattern."""
        if names[0] == "pg_temp":
            return next((name for name in self.catalog.temporary if copy_name(*name) == names[-1]), ("", ""))
        return (names[-2], names[-1]) if len(names) > 1 else (self.schema, names[0])
