"""The tables of a copy that a comparison had to skip, because their source changed too much meanwhile."""

from collections.abc import Collection

from lab.results.checkers.data.copies import NOT_COMPARED
from lab.schema.tables.comparison import GROUPED, SUMMED, Contents, CopyComparison


def add_skipped_tables(
    result: CopyComparison, before: Contents, copy: Contents, after: Contents, ignored: Collection[str] = ()
) -> CopyComparison:
    """Add to `result` each table that was altered meanwhile, or most of whose checksums prove nothing. Return it.

    A row that clients changed is still judged column by column. But a checksum that equals neither reading of the
    source can hide any damage to its whole group of rows.

    Args:
        before: The source before the copy was made; `after` is its reading afterwards.
        ignored: The tables that the copy need not have.
    """
    different = {difference["part"] for difference in result.differences}
    for name in sorted((before.keys() & copy.keys() & after.keys()) - different - set(ignored)):
        old, new, groups = before[name], after[name], copy[name].rows
        if old.columns != new.columns:
            result.add_difference(name, NOT_COMPARED)
        elif old.columns in (GROUPED, SUMMED):
            equal = sum(checksum in (old.rows.get(key), new.rows.get(key)) for key, checksum in groups.items())
            if equal * 2 < len(groups):
                result.add_difference(name, NOT_COMPARED)
    return result
