"""Applying the numbered schema files, each once."""

from __future__ import annotations

import hashlib
import re
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

import oracledb

from lab.services.dbclient.script import split_statements

DIRECTORY = Path(__file__).parent
NO_SUCH_TABLE = 942
ALREADY_DONE = (955, 2264, 2443)  # the name of an object or a constraint is in use; the constraint is gone
UNIMPLEMENTED = 3001
STORED_CODE = 80  # files from this number on hold stored code, which the application can do without
SCHEMA_VERSION = """
CREATE TABLE schema_version (
  version     NUMBER(6)          NOT NULL,
  name        VARCHAR2(100 CHAR) NOT NULL,
  checksum    VARCHAR2(64 CHAR)  NOT NULL,
  applied_at  TIMESTAMP(6)       DEFAULT SYSTIMESTAMP NOT NULL,
  CONSTRAINT schema_version_pk PRIMARY KEY (version)
)"""


class SchemaSetupError(Exception):
    """An error raised when the database schema cannot be created, updated or filled with sample data.

    If an SQL statement failed, the message names the statement and its file.
    """


@dataclass(frozen=True)
class SchemaMigrationFile:
    """One numbered SQL file of the schema. `number` is the number at the start of the file's name."""

    number: int
    name: str
    text: str

    @property
    def checksum(self) -> str:
        """The SHA-256 of the file's text, to detect changes after it was applied."""
        return hashlib.sha256(self.text.encode()).hexdigest()


def read_schema_files(directory: Path = DIRECTORY) -> list[SchemaMigrationFile]:
    """Return all schema files in order. Raises SchemaSetupError if two have the same number."""
    versions = [
        SchemaMigrationFile(int(path.name[:3]), path.stem, path.read_text(encoding="utf-8"))
        for path in _list_schema_files(directory)
    ]
    numbers = [version.number for version in versions]
    if len(set(numbers)) != len(numbers):
        raise SchemaSetupError(f"Two schema files have the same number (in {directory})")
    return versions


def _list_schema_files(directory: Path) -> Iterator[Path]:
    return (path for path in sorted(directory.glob("*.sql")) if re.match(r"\d{3}_", path.name))


def read_applied_versions(connection: oracledb.Connection) -> dict[int, str]:
    """Return version number -> checksum for the applied schema files."""
    with connection.cursor() as cursor:
        try:
            cursor.execute("SELECT version, checksum FROM schema_version ORDER BY version")
        except oracledb.DatabaseError as error:
            if error.args[0].code != NO_SUCH_TABLE:
                raise
            return {}
        return {int(number): checksum for number, checksum in cursor}


class FeatureNotSupported(SchemaSetupError):
    """An error raised when the database does not support a statement of a schema file (ORA-03001).

    If the file holds optional stored code (PL/SQL), it is skipped. For other files the error is fatal.
    """


def apply_missing_schema_files(
    connection: oracledb.Connection, schema_files: list[SchemaMigrationFile]
) -> tuple[list[SchemaMigrationFile], list[str]]:
    """Run the schema files that have not been applied to the database yet.

    A file of stored code (PL/SQL) is skipped if the database does not support it. The next call tries
    that file again.

    Returns:
        The files that were applied, and one error message for each skipped file.

    Raises:
        SchemaSetupError: A statement failed, or a file was changed after it was applied.
    """
    checksums = read_applied_versions(connection)
    changed = [
        version.name for version in schema_files if checksums.get(version.number, version.checksum) != version.checksum
    ]
    if changed:
        raise SchemaSetupError(f"Changed after it was applied: {', '.join(changed)}. Put the change into a new file")
    missing = [version for version in schema_files if version.number not in checksums]
    if missing and not checksums:
        _create_version_table(connection)
    applied, refused = [], []
    for version in missing:
        try:
            _apply_schema_file(connection, version)
            applied.append(version)
        except FeatureNotSupported as error:
            if version.number < STORED_CODE:
                raise
            refused.append(str(error))
    return applied, refused


def _create_version_table(connection: oracledb.Connection) -> None:
    with connection.cursor() as cursor, ignore_object_already_exists_error():
        cursor.execute(SCHEMA_VERSION)


@contextmanager
def ignore_object_already_exists_error() -> Iterator[None]:
    """Ignore the errors of a statement that an earlier, interrupted schema installation has already run."""
    try:
        yield
    except oracledb.DatabaseError as error:
        if error.args[0].code not in ALREADY_DONE:
            raise


def _apply_schema_file(connection: oracledb.Connection, schema_file: SchemaMigrationFile) -> None:
    with connection.cursor() as cursor:
        for statement in split_statements(schema_file.text):
            headline = f"{schema_file.name}: {' '.join(statement.split())[:80]} …"
            try:
                with ignore_object_already_exists_error():
                    cursor.execute(statement)
            except oracledb.DatabaseError as error:
                kind = FeatureNotSupported if error.args[0].code == UNIMPLEMENTED else SchemaSetupError
                raise kind(f"{headline}: {error}") from None
            if cursor.warning:
                raise SchemaSetupError(f"{headline} does not compile: {cursor.warning}")
        cursor.execute(
            "INSERT INTO schema_version (version, name, checksum) VALUES (:1, :2, :3)",
            [schema_file.number, schema_file.name, schema_file.checksum],
        )
    connection.commit()
