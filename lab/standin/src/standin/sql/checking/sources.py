"""The sources of rows of a query by the names that its columns may be qualified with."""

from __future__ import annotations

from collections.abc import Iterable

from standin.sql import tree
from standin.sql.names import fold
from standin.sql.tree import Source


def alias_of(source: Source) -> str:
    """PostgreSQL's spelling; what has no name gets one."""
    if isinstance(source, tree.Joined):
        return ""
    if isinstance(source, tree.Table):
        return fold(source.alias or source.path[-1])
    return fold(source.alias) or f"sub{source.start}"


def by_alias(sources: Iterable[Source]) -> dict[str, Source]:
    """All sources that are no joins, in the order of FROM."""
    known: dict[str, Source] = {}
    for source in sources:
        if isinstance(source, tree.Joined):
            known |= by_alias([source.first, *(join.source for join in source.joins)])
        else:
            known[alias_of(source)] = source
    return known


def is_merged(sources: Iterable[Source]) -> bool:
    """Whether columns belong to no side, as USING and NATURAL make them."""
    return any(
        isinstance(source, tree.Joined)
        and (
            any(join.using or join.kind.startswith("NATURAL") for join in source.joins)
            or is_merged([source.first, *(join.source for join in source.joins)])
        )
        for source in sources
    )
