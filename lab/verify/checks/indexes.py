"""A table with few rows is as fast without an index as with it. So the loss of an index was not tried there.

An index is lost if no usable index begins with its columns any more, however the change did that.
For example, one on (A) may be renamed, rebuilt or replaced by one on (A, B), but not by one on (B, A).
"""

import re
from collections.abc import Iterable, Iterator, Mapping, Set
from dataclasses import replace

import oracledb

from lab.core.text import _
from lab.schema.scripts.export_reader import FLAGS, ExportedStatement
from lab.services.dbclient.script import remove_comments_and_strings
from lab.verify.checks.empty_tables import Index, Table, match_columns
from lab.verify.checks.schema_versions import COUNT_ROWS
from lab.verify.findings import Finding

ENOUGH_ROWS = 200_000
VISIBILITY = re.compile(r"\b(IN)?VISIBLE\b[^()]*$", FLAGS)
LOST = _("the change takes away the index {} on {}, and the table has too few rows here to show its use ({:,} of {:,})")


def find_untried_index_losses(
    connection: oracledb.Connection, before: Mapping[str, Table], after: Mapping[str, Table]
) -> Iterator[Finding]:
    """Yield a finding for each index that a small table has lost.

    `connection` is to the database with the change. Raises oracledb.Error.
    """
    names = {table.id: name for name, table in after.items()}
    for name, old in sorted(before.items()):
        now = name if name in after else names.get(old.id)
        if not now or not (lost := list(_list_lost(old, after[now]))):
            continue
        ((rows,),) = connection.cursor().execute(COUNT_ROWS.format(now), [ENOUGH_ROWS])
        for index in lost if rows < ENOUGH_ROWS else ():
            # Two builds may give a constraint's index different names, so the columns stand for it.
            place = f"{name} ({', '.join(map(''.join, old.indexes[index]))})"
            yield Finding.needs_acceptance(LOST.format(index, place, rows, ENOUGH_ROWS), f"INDEX ON {place}")


def _list_lost(old: Table, new: Table) -> Iterator[str]:
    """Name the old indexes whose columns no new one begins with. A dropped column ends what an index was good for."""
    present = {former: name for name, former in match_columns(old, new).items()}
    dropped = old.columns.keys() - present.keys()
    for name, index in sorted(old.indexes.items()):
        needed: Index = ()
        for words in index:
            if dropped.intersection(words):
                break
            needed += (tuple(present.get(word, word) for word in words),)
        if needed and not any(other[: len(needed)] == needed for other in new.indexes.values()):
            yield name


def without_invisible_indexes(tables: Mapping[str, Table], statements: Iterable[ExportedStatement]) -> dict[str, Table]:
    """Leave out the indexes that these statements leave INVISIBLE. The stand-in creates them without that clause."""
    invisible = _find_invisible(statements)
    visible = {}
    for name, table in tables.items():
        indexes = {index: keys for index, keys in table.indexes.items() if index not in invisible}
        visible[name] = replace(table, indexes=indexes)
    return visible


def _find_invisible(statements: Iterable[ExportedStatement]) -> Set[str]:
    invisible = set[str]()
    for statement in statements:
        if statement.kind == "INDEX":
            clause = VISIBILITY.search(remove_comments_and_strings(statement.sql))
            if clause and clause[1]:
                invisible.add(statement.subject[1])
            elif clause or statement.verb != "ALTER":
                invisible.discard(statement.subject[1])
    return invisible
