"""Running a user's SQL file in the replica's database."""

from __future__ import annotations

import logging
import re
from collections.abc import Iterable
from contextlib import suppress
from pathlib import Path

import oracledb

from lab.core.errors import StepFailed
from lab.core.privacy import mask_secrets
from lab.core.text import _
from lab.services.dbclient.script import split_statements

logger = logging.getLogger(__name__)
PROGRAM = re.compile(
    r"CREATE\s+(?:OR\s+REPLACE\s+)?(?:(?:FORCE|(?:NON)?EDITIONABLE)\s+)*"
    r"(FUNCTION|PROCEDURE|TRIGGER|VIEW|PACKAGE|TYPE)\s+(BODY\s+)?(?:[\w$#\"]+\.)?(\"[^\"]+\"|[\w$#]+)",
    re.IGNORECASE,
)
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


def recompile_and_find_errors(
    connection: oracledb.Connection, statements: Iterable[tuple[Path, str]]
) -> dict[str, str]:
    """Recompile the invalid PL/SQL units and views of the statements, and return the remaining errors.

    `statements` are pairs of a file and a statement in it.
    The result maps each object's name to its first error and its file name. Recompiling is needed
    because an object may depend on another that was created later. Raises oracledb.Error.
    """
    with connection.cursor() as cursor:
        invalid = {(kind, name) for kind, name, *_ in cursor.execute(ERRORS).fetchall()}
        files = {program: script for program, script in _list_plsql_units(statements) if program in invalid}
        for kind, name in files:
            object_type, _unused, body = kind.partition(" ")
            with suppress(oracledb.DatabaseError):
                cursor.execute(f'ALTER {object_type} "{name}" COMPILE {body}')
        rows = cursor.execute(ERRORS).fetchall()
    template = _("{} ({}: {} {} does not compile, at its line {})")
    return {
        name: template.format(text.strip(), files[kind, name].name, kind, name, line)
        for kind, name, line, text in rows
        if (kind, name) in files
    }


def _list_plsql_units(statements: Iterable[tuple[Path, str]]) -> Iterable[tuple[tuple[str, str], Path]]:
    for script, sql in statements:
        if head := PROGRAM.match(sql):
            name = head[3].strip('"') if '"' in head[3] else head[3].upper()
            yield (head[1].upper() + (" BODY" if head[2] else ""), name), script
