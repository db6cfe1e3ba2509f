"""What a change may break among the objects that production has, and that the replica has left out."""

import re
from collections.abc import Iterable, Iterator, Sequence, Set
from contextlib import contextmanager

import oracledb

from lab.core.errors import StepFailed
from lab.core.text import _
from lab.provision.hospital import HospitalDatabase
from lab.schema.scripts.export_reader import FLAGS, ExportedStatement
from lab.schema.scripts.left_out import LeftOut
from lab.schema.scripts.references import OBJECT, ROW_KINDS, find_names, find_references, list_words
from lab.services.dbclient.script import remove_comments

Names = Set[tuple[str, str]]  # an object with one of its columns, or with ""
NAMES = "SELECT table_name, column_name FROM user_tab_columns UNION ALL SELECT object_name, NULL FROM user_objects"
ALTER_TABLE = re.compile(rf"\bALTER\s+TABLE\b\s*{OBJECT}", FLAGS)
ALL_COLUMNS = re.compile(r"(SELECT\s*|\.)\*|%ROWTYPE|\bINTO\s+[^\s(]+\s+(VALUES|SELECT)\b", FLAGS)


def read_names(database: HospitalDatabase) -> Names:
    """Read the schema's objects and columns from the data dictionary. Raises StepFailed."""
    with open_session(database) as connection:
        return {(name, column or "") for name, column in connection.cursor().execute(NAMES)}


@contextmanager
def open_session(database: HospitalDatabase) -> Iterator[oracledb.Connection]:
    """Yield a session of the schema's owner. A database error raises StepFailed."""
    user, password = database.account
    try:
        with oracledb.connect(user=user, password=password, dsn=database.dsn, tcp_connect_timeout=3) as connection:
            yield connection
    except oracledb.Error as error:
        raise StepFailed(str(error).splitlines()[0]) from None


def find_altered_incomplete_tables(texts: Iterable[str], changed: Names, left_out: Sequence[LeftOut]) -> Iterator[str]:
    """Yield a message for each left-out part of an altered table: in production, the ALTER may collide with it.

    A table is altered if the SQL in `texts` says so, or if one of its columns is in `changed`, as by a changelog.
    """
    tables = {name for name, column in changed if column}
    for text in texts:
        tables |= find_names(ALTER_TABLE, remove_comments(text))
    for item in left_out:
        if item.kind not in ROW_KINDS and not item.kind.endswith("TRIGGER"):
            for table in sorted(tables.intersection(item.tables)):
                message = _("the change alters {}, which was loaded without {}. Correct that statement first")
                yield message.format(table, item.describe())


def find_hidden_effects(
    gone: Names, left_out: Sequence[LeftOut], statements: Sequence[ExportedStatement]
) -> Iterator[str]:
    """Yield a message for each left-out object that uses a name which the change has dropped or renamed."""
    definitions = {statement.subject: statement.sql for statement in statements if statement.verb == "CREATE"}
    for item in left_out:
        definition = definitions.get((item.kind, item.name), "")  # that of a Data Pump file is unknown
        references = find_references(definition)
        used = references.relations | references.programs | set(item.tables if item.kind == "TRIGGER" else ())
        uses_all_columns = not definition or ALL_COLUMNS.search(definition)
        for name, column in sorted(gone):
            if name in used and (not column or uses_all_columns or column in list_words(definition)):
                message = _("without {}, the left-out {} may no longer work")
                yield message.format(f"{name}.{column}".rstrip("."), item.describe())
                break
