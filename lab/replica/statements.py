"""Running a user's SQL file in the replica's database."""

from __future__ import annotations

import re
from collections.abc import Iterable
from contextlib import suppress
from pathlib import Path

import oracledb

from lab.core.errors import StepFailed
from lab.core.text import Text
from lab.services.dbclient.script import split_statements

PROGRAM = re.compile(
    r"CREATE\s+(?:OR\s+REPLACE\s+)?(?:(?:FORCE|(?:NON)?EDITIONABLE)\s+)*"
    r"(FUNCTION|PROCEDURE|TRIGGER|VIEW|PACKAGE|TYPE)\s+(BODY\s+)?(?:[\w$#\"]+\.)?(\"[^\"]+\"|[\w$#]+)",
    re.IGNORECASE,
)
ERRORS = "SELECT type, name, line, text FROM user_errors WHERE attribute = 'ERROR' ORDER BY sequence DESC"


def run_script(connection: oracledb.Connection, script: Path) -> None:
    """Statement by statement, and commit; what went before a refused one stays. Raises StepFailed, which begins with
    the database's own error."""
    for statement in split_statements(script.read_text(encoding="utf-8")):
        try:
            with connection.cursor() as cursor:
                cursor.execute(statement)
        except oracledb.DatabaseError as error:
            said = " ".join(line for line in str(error).splitlines()[:2] if not line.startswith("Help:"))
            raise StepFailed(said, where=excerpt(script, statement)) from None
    connection.commit()


def excerpt(script: Path, statement: str) -> str:
    """`add.sql: ALTER TABLE patients …`."""
    return f"{script.name}: {' '.join(statement.split())[:60]}"


def uncompiled(connection: oracledb.Connection, scripts: Iterable[Path]) -> dict[str, str]:
    """Name -> first error and file, for the programs of these scripts that do not compile; Oracle creates them with a
    mere warning. Each is compiled once more first, since it may use later objects. Raises oracledb.Error."""
    with connection.cursor() as cursor:
        wrong = {(kind, name) for kind, name, *_ in cursor.execute(ERRORS).fetchall()}
        files = {program: script for script in scripts if wrong for program in _programs(script) if program in wrong}
        for kind, name in files:
            word, _, body = kind.partition(" ")
            with suppress(oracledb.DatabaseError):
                cursor.execute(f'ALTER {word} "{name}" COMPILE {body}')
        rows = cursor.execute(ERRORS).fetchall()
    words = Text("{} ({}: {} {} does not compile, at its line {})", "{}（{}：{} {} 无法编译，位于其第 {} 行）")
    return {
        name: words.format(text.strip(), files[kind, name].name, kind, name, line)
        for kind, name, line, text in rows
        if (kind, name) in files
    }


def _programs(script: Path) -> Iterable[tuple[str, str]]:
    for head in filter(None, map(PROGRAM.match, split_statements(script.read_text(encoding="utf-8")))):
        name = head[3].strip('"') if '"' in head[3] else head[3].upper()
        yield head[1].upper() + (" BODY" if head[2] else ""), name
