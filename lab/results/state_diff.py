"""Comparing two states of a replica. A state maps each server, `cluster`, `array` and `database` to named facts."""

from collections.abc import Iterator, Mapping
from difflib import SequenceMatcher
from typing import NamedTuple

Facts = Mapping[str, Mapping[str, str]]
# How a fact's name may begin. A name that begins with `/` is a file that differs from the server's image.
NOTE = "note "  # a difference is harmless, unless the fact without this prefix differs too
WAS_SET = f"{NOTE}SET PARAMETER"  # by a parameter file or by ALTER SYSTEM, so its value is never the engine's noise
COUNTER = "counter "  # `position tolerance`: it may rise, and fall by the tolerance at most
UNREAD = "unread "  # the rest of the name is a view that the database rejects, and the error
MISSING_CALLS = "missing calls"  # a whole name. `count name`: the calls of built-ins that the stand-in lacks; the last
# Special values.
UP = "up"  # it works; otherwise the fact is missing. It may appear.
INVALID = "INVALID"  # a database object that needs compiling. It may disappear.
DELETED = "deleted"  # a file of the image


class SnapshotDifference(NamedTuple):
    """A file, setting or database object that differs between two snapshots of the replica.

    `before` or `after` is None if the item is missing from that snapshot.
    """

    part: str
    name: str
    before: str | None
    after: str | None
    harmless: bool

    @property
    def is_listing(self) -> bool:
        """Whether both values are lists of lines, such as firewall rules. Each line ends with a line break."""
        return all(value == "" or (value or "").endswith("\n") for value in (self.before, self.after))

    def list_changed_lines(self) -> tuple[list[str], list[str]]:
        """Return the removed lines and the added lines of a listing. A line that has moved is in both."""
        old = (self.before or "").splitlines()
        new = (self.after or "").splitlines()
        removed = []
        added = []
        for action, old_start, old_end, new_start, new_end in SequenceMatcher(None, old, new).get_opcodes():
            if action != "equal":
                removed += old[old_start:old_end]
                added += new[new_start:new_end]
        return removed, added


def diff_replica_snapshots(before: Facts, after: Facts) -> Iterator[SnapshotDifference]:
    """Yield the files, settings and database objects that differ between two snapshots of the replica.

    A component, such as a server, is compared only if it appears in both snapshots.
    """
    for part in filter(after.__contains__, before):
        old, new = before[part], after[part]
        names = {name for name in {*old, *new} if _is_significant_change(name, old.get(name), new.get(name))}
        names = {name for name in names if not _is_column_of_invalid_view(name, old, new)}
        for name in sorted(names - {NOTE + name for name in names}):
            yield SnapshotDifference(part, name.removeprefix(NOTE), old.get(name), new.get(name), name.startswith(NOTE))


def list_reached_calls(before: Facts, after: Facts) -> list[str]:
    """List, for each database that has called a missing built-in between the snapshots, the last such built-in."""
    counts = ((before[part].get(MISSING_CALLS), after[part].get(MISSING_CALLS)) for part in before.keys() & after)
    return sorted({new.partition(" ")[2] for old, new in counts if new and new != old})


def list_unread_views(state: Facts) -> list[str]:
    """List the dictionary views that a snapshot lacks, each with its error."""
    return [name.removeprefix(UNREAD) for name in state.get("database", ()) if name.startswith(UNREAD)]


def _is_column_of_invalid_view(name: str, *states: Mapping[str, str]) -> bool:
    """An invalid view keeps the columns of its last compilation, so they say nothing about its definition."""
    view = name.removeprefix("COLUMN ").rpartition(".")[0]
    is_invalid = any(f"VIEW {view}" in state and state.get(f"status {view}") == INVALID for state in states)
    return name.startswith("COLUMN ") and is_invalid


def _is_significant_change(name: str, old: str | None, new: str | None) -> bool:
    if name.startswith(COUNTER):
        return bool(old and new and int(new.split()[0]) < int(old.split()[0]) - int(old.split()[1]))
    return old != new and (old, new) not in ((None, UP), (INVALID, None)) and name != MISSING_CALLS
