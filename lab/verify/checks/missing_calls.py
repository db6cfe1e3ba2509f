"""The calls of built-ins that a change adds and the stand-in lacks. Reached or not, none of them was tried."""

from collections import Counter
from collections.abc import Iterable, Iterator

from lab.core.capabilities import CAPABILITIES
from lab.core.text import _
from lab.schema.scripts.export_reader import ExportedStatement
from lab.schema.scripts.missing_calls import BLOCKS
from lab.verify.findings import Finding
from lab.verify.snapshots.leftovers import ConfigSnapshot
from standin.api import missing_calls

PROGRAMS = ("PACKAGE", "PROCEDURE", "FUNCTION", "TRIGGER")


def find_added_calls(
    engine: str, before: ConfigSnapshot, after: ConfigSnapshot, script: Iterable[ExportedStatement] = ()
) -> Iterator[tuple[Finding, str]]:
    """Yield a finding for each such built-in that a program calls more often than before, with the program's text.

    The anonymous blocks of `script` count as new programs.
    """
    if not CAPABILITIES[engine].own_grammar:
        return
    versions = [(item.name, before.get(item, ""), text) for item, text in after.items() if item.kind in PROGRAMS]
    versions += [(statement.place, "", statement.sql) for statement in script if statement.verb in BLOCKS]
    for program, old, new in versions:
        for name in () if old == new else _count_calls(new) - _count_calls(old):
            message = _("{} calls {}, which the stand-in lacks").format(program, name)
            yield Finding.needs_acceptance(message, f"{name} in {program}"), new


def _count_calls(code: str) -> Counter[str]:
    return Counter(name for name, _offset in missing_calls(code))
