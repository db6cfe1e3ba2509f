"""What is known of a query while it is written."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field

from standin.sql.names import quote
from standin.sql.tree import Node, Source
from standin.sql.writing.hierarchy import HierarchyWriter


@dataclass
class Scope:
    """outer: the query round it. sources: by alias. hierarchy: of CONNECT BY. titles: in ORDER BY, what the aliases of
    the select list mean. clause: where ROWNUM is no number of a row. tables, unqualified: what columns were seen
    of. depth: of aggregates within aggregates; inner: the inner ones, as columns of a subquery. advanced: sequences
    whose NEXTVAL was written. in_definition: of a table or an index, where every single name is a column."""

    outer: Scope | None = None
    sources: dict[str, Source] = field(default_factory=dict)
    hierarchy: HierarchyWriter | None = None
    titles: dict[str, Node] = field(default_factory=dict)
    clause: str = ""
    tables: set[str] = field(default_factory=set)
    unqualified: bool = False
    depth: int = 0
    inner: list[str] = field(default_factory=list)
    advanced: set[str] = field(default_factory=set)
    in_definition: bool = False

    @contextmanager
    def without_sources(self) -> Iterator[None]:
        """Hide the changed table while the rows for it are written, because they cannot name its columns."""
        sources, self.sources = self.sources, {}
        try:
            yield
        finally:
            self.sources = sources

    def inner_column(self, text: str) -> str:
        """The name of a further column of the inner subquery."""
        name = quote(f"inner${len(self.inner) + 1}")
        self.inner.append(f"{text} AS {name}")
        return name

    def is_alias(self, name: str) -> bool:
        """Whether this query or one round it has such a source."""
        return name in self.sources or (self.outer is not None and self.outer.is_alias(name))
