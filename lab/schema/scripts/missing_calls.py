"""Where a site's PL/SQL calls a built-in that the stand-in lacks. Such a program compiles, and the call fails."""

from collections.abc import Iterable, Iterator

from lab.core.text import _
from lab.schema.scripts.export_reader import ExportedStatement
from lab.services.dbclient.script import STORED_CODE
from standin.api import missing_calls

BLOCKS = ("BEGIN", "DECLARE", "CALL")


def warn_of_missing_calls(statements: Iterable[ExportedStatement]) -> Iterator[str]:
    """Yield a warning with the file and the line of each such call."""
    message = _("warning: {}: the stand-in lacks {}. A run that gets there does not pass")
    for statement in statements:
        if (statement.verb in BLOCKS or STORED_CODE.match(statement.sql)) and not statement.reason_not_to_run:
            calls = (message.format(statement.place_of(offset), name) for name, offset in missing_calls(statement.sql))
            yield from dict.fromkeys(calls)
