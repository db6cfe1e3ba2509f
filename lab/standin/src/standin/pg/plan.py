"""What a session has worked out about one of its queries, kept until a definition changes."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

from standin.interface import BindType, Parsed
from standin.pg.layout import Layout
from standin.pg.refusals import FailedStatement
from standin.sql.catalog import Catalog
from standin.sql.translate import Translated

_KEPT = 1000


@dataclass
class Plan:
    """types: as the client declared its binds; oids, formats: as PostgreSQL is told; layout: known after a run."""

    types: tuple[BindType, ...]
    schema: str
    catalog: Catalog
    translated: Translated
    oids: tuple[int, ...]
    formats: Sequence[int]
    layout: Layout | None = None

    def holds(self, types: Sequence[BindType], schema: str, catalog: Catalog) -> bool:
        """Whether it is still right."""
        return self.catalog is catalog and self.schema == schema and self.types == types

    def attempt(self, parsed: Parsed, values: Sequence[bytes | None]) -> FailedStatement:
        """For explaining a failure."""
        return FailedStatement(parsed.sql, self.translated, self.oids, values, self.formats)


class Plans(dict[str, Plan]):
    """A session's, by the client's text."""

    def keep(self, sql: str, plan: Plan) -> None:
        """The oldest goes when there are too many."""
        if len(self) >= _KEPT:
            self.pop(next(iter(self)))
        self[sql] = plan
