"""CURSOR (SELECT …) in a select list: a result in each row."""

from __future__ import annotations

from typing import TYPE_CHECKING

from standin.sql import tree
from standin.sql.names import literal
from standin.sql.refusal import refuse
from standin.sql.writing.columns import expanded, output

if TYPE_CHECKING:
    from standin.sql.writing.writer import Writer

_ROW, _THERE = '"nested$"', '"there$"'


def cursor_query(w: Writer, query: tree.Query) -> str:
    """PostgreSQL puts the rows of such a result into one value, with the names and types of their columns
    (standin/pg/nested.py)."""
    names = expanded(w, output(w, query) or ())
    if not names:
        refuse("CURSOR (SELECT …) of these columns", query.start)
    columns = [f'"c{number}$"' for number, _ in enumerate(names)]
    places = [f"{_ROW}.{column}" for column in columns]
    kinds = ", ".join(f"pg_typeof({place})::oid::int8" for place in places)
    texts = ", ".join(f"CASE WHEN {place} IS NOT NULL THEN format('%s', {place}) END" for place in places)
    items = [
        f"json_build_array({', '.join(map(literal, names))})",
        f"json_agg(json_build_array({kinds})) -> 0",
        f"coalesce(json_agg(json_build_array({texts})) FILTER (WHERE {_ROW}.{_THERE}), '[]')",
    ]
    rows = f'(SELECT true, "query$".* FROM {w.text(query)} AS "query$") AS {_ROW}({", ".join([_THERE, *columns])})'
    value = f"CAST(json_build_array({', '.join(items)})::text AS sys.nestedcursor)"
    return f'(SELECT {value} FROM (VALUES (1)) AS "one$" LEFT JOIN {rows} ON true)'
