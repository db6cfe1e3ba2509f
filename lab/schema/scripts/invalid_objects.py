"""The programs and views that do not compile."""

from collections.abc import Iterable, Iterator
from contextlib import contextmanager, suppress

import oracledb

from lab.core.errors import StepFailed
from lab.core.text import _

INVALID = """SELECT object_type, object_name FROM user_objects WHERE status = 'INVALID' AND object_name NOT LIKE 'BIN$%'
  AND object_type IN ('FUNCTION', 'PROCEDURE', 'TRIGGER', 'VIEW', 'PACKAGE', 'PACKAGE BODY', 'TYPE', 'TYPE BODY')"""
DOES_NOT_COMPILE = _("{}: {} {} does not compile")
ERRORS = "SELECT type, name, line, text FROM user_errors WHERE attribute = 'ERROR' ORDER BY sequence DESC"


@contextmanager
def require_nothing_newly_invalid(
    connection: oracledb.Connection, where: str, invalid_as_loaded: Iterable[tuple[str, str]]
) -> Iterator[None]:
    """Raise StepFailed if the block leaves a program or view invalid. `where` names the file that it runs.

    What is invalid before the block may be so after it, and so may the kinds and names in `invalid_as_loaded`.
    """
    invalid_before = {*find_invalid_objects(connection), *invalid_as_loaded}
    yield
    for (kind, name), error in find_invalid_objects(connection).items():
        if (kind, name) not in invalid_before:
            raise StepFailed(error, where=DOES_NOT_COMPILE.format(where, kind, name))


def find_invalid_objects(connection: oracledb.Connection) -> dict[tuple[str, str], str]:
    """Recompile the schema's invalid programs and views. Return the first error of the rest, by kind and name.

    An object may be invalid only because what it needs was created or changed later. Raises oracledb.Error.
    """
    with connection.cursor() as cursor:
        for kind, name in cursor.execute(INVALID).fetchall():
            object_type, _unused, body = kind.partition(" ")
            with suppress(oracledb.DatabaseError):
                cursor.execute(f'ALTER {object_type} "{name}" COMPILE {body}')
        invalid = {(kind, name): "INVALID" for kind, name in cursor.execute(INVALID).fetchall()}
        for kind, name, line, text in cursor.execute(ERRORS):
            if not name.startswith("BIN$"):  # the recycle bin
                invalid[kind, name] = _("{}, at its line {}").format(text.strip(), line)
    return invalid
