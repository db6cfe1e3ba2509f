"""Running a user's SQL file in the replica's database."""

from __future__ import annotations

import logging
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

import oracledb

from lab.core.errors import StepFailed
from lab.core.privacy import mask_secrets
from lab.core.text import _
from lab.services.dbclient.script import split_statements

logger = logging.getLogger(__name__)
INVALID = """SELECT object_type, object_name FROM user_objects WHERE status = 'INVALID' AND object_name NOT LIKE 'BIN$%'
  AND object_type IN ('FUNCTION', 'PROCEDURE', 'TRIGGER', 'VIEW', 'PACKAGE', 'PACKAGE BODY', 'TYPE', 'TYPE BODY')"""
ERRORS = "SELECT type, name, line, text FROM user_errors WHERE attribute = 'ERROR' ORDER BY sequence DESC"


def run_sql_file_and_commit(connection: oracledb.Connection, script: Path) -> None:
    """Run an SQL file and commit. Raises StepFailed at the first error, without undoing earlier statements."""
    logger.info("running %s", script)
    for statement in split_statements(script.read_text(encoding="utf-8")):
        try:
            with connection.cursor() as cursor:
                cursor.execute(statement)
        except oracledb.DatabaseError as error:
            message = " ".join(line for line in str(error).splitlines()[:2] if not line.startswith("Help:"))
            raise StepFailed(message, where=format_sql_error_location(script, statement)) from None
    connection.commit()


def format_sql_error_location(script: Path, statement: str) -> str:
    """Return the file name and the start of a statement, for error messages."""
    return f"{script.name}: {' '.join(mask_secrets(statement).split())[:60]}"


@contextmanager
def require_nothing_newly_invalid(connection: oracledb.Connection, where: str) -> Iterator[None]:
    """Raise StepFailed if the block leaves a program or view invalid. `where` names the file that it runs."""
    invalid_before = find_invalid_objects(connection)
    yield
    for (kind, name), error in find_invalid_objects(connection).items():
        if (kind, name) not in invalid_before:
            raise StepFailed(error, where=_("{}: {} {} does not compile").format(where, kind, name))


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
