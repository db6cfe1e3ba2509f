"""A site's operations: SQL files whose first comment gives their interval and binds in YAML."""

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from pydantic import Field

from lab.core.errors import BadInput
from lab.core.text import SEMICOLON, _
from lab.core.yamlfile import Seconds, StrictYamlModel, validate_as_type
from lab.core.yamlvalues import parse_yaml
from lab.schema.scripts.export_reader import add_mistyped_sign, read_export
from lab.schema.scripts.sql_text import find_header, read_sql_text
from lab.services.dbclient.script import COMMAND, remove_comments_and_strings

BIND = re.compile(r'"[^"]*"|(?<!:):([^\W\d_]\w*)')
QUERY = re.compile(r"(SELECT|WITH)\b", re.IGNORECASE)
FORBIDDEN_STATEMENT = re.compile(
    r"(COMMIT|ROLLBACK|CREATE|ALTER|DROP|TRUNCATE|RENAME|GRANT|REVOKE|COMMENT)\b", re.IGNORECASE
)
KEY = "lab_key"  # a bind that every operation has: its key in the ledger
MAX_INTERVAL_S = 10.0  # seconds between two of a kind: a rehearsal waits for some of each
NAME = re.compile(r"[a-z][a-z0-9_-]{0,29}")


@dataclass(frozen=True)
class ClientOperation:
    """One kind of transaction that the simulated clients repeat, as SQL or as an HTTP request.

    Attributes:
        every: The number of seconds between two executions.
        binds: For each bind variable, a list of possible values or a SELECT that returns such values.
        statements: The SQL statements, each paired with the names of its bind variables.
        paper: The staff role that records the operation on paper during an outage, if any.
        title: The title of the paper form.
        writes: False if it need not change a row, although it can.
    """

    name: str
    every: float
    binds: Mapping[str, str | Sequence[Any]]
    statements: tuple[tuple[str, tuple[str, ...]], ...] = ()
    paper: str = ""
    title: str = ""
    writes: bool = True

    @property
    def is_http(self) -> bool:
        """Whether the operation is sent to the application servers, so that its SQL is unknown."""
        return not self.statements


class SqlFileHeader(StrictYamlModel):
    """The YAML settings in the first comment of an operation's .sql file. `ClientOperation` explains the fields."""

    every: Seconds = Field(ge=0.05, le=MAX_INTERVAL_S)
    binds: dict[str, Any] | None = None
    paper: str = ""
    title: str = ""
    writes: bool = True

    @property
    def bind_sources_by_lowercase_name(self) -> dict[str, Any]:
        """A mapping from each SQL bind variable's lower-case name to its list of values or its SELECT."""
        return {name.lower(): value for name, value in (self.binds or {}).items()}


def read_client_operation_file(path: Path) -> ClientOperation:
    """Read the definition of one client transaction from a .sql file.

    The file name without its suffix becomes the operation's name.

    Raises:
        BadInput: The file is unreadable or invalid.
    """
    operation = _read_sql_operation(path)
    if problems := list(_find_operation_problems(operation)):
        raise BadInput(SEMICOLON.join(problems))
    return operation


def _read_sql_operation(path: Path) -> ClientOperation:
    statements = tuple((sql, list_bind_names(sql)) for sql in read_sql_statements(path, has_header=True))
    values = _parse_yaml_header(find_header(read_sql_text(path, has_header=True)))
    return ClientOperation(
        path.stem,
        values.every,
        values.bind_sources_by_lowercase_name,
        statements,
        paper=values.paper,
        title=values.title,
        writes=values.writes,
    )


def read_sql_statements(path: Path, *, has_header: bool = False) -> list[str]:
    """Read an SQL file's statements. Raises BadInput if it is empty, unreadable or needs SQL*Plus."""
    statements = [statement.sql for statement in read_export(path, has_header=has_header)]
    if not statements:
        raise BadInput(_("the file has no statement"))
    refuse_sqlplus_commands(statements)
    return statements


def refuse_sqlplus_commands(statements: Sequence[str]) -> None:
    """Raise BadInput if one of the statements is a command that only SQL*Plus can run."""
    for command in filter(COMMAND.match, statements):
        what = _("only SQL*Plus can run `{}`").format(command.split()[0])
        raise BadInput(what, todo=_("Remove the line, or write out what it stands for"))


def list_bind_names(statement: str) -> tuple[str, ...]:
    """Return a statement's distinct bind names, in lower case."""
    return tuple(dict.fromkeys(name.lower() for name in BIND.findall(remove_comments_and_strings(statement)) if name))


def _parse_yaml_header(text: str) -> SqlFileHeader:
    """Parse and validate the YAML in a file's first comment."""
    values = parse_yaml(text, SqlFileHeader)
    if not isinstance(values, dict) or not values:
        raise BadInput(_("`every` is missing"), todo=_("Begin the file with {}").format("/* every: 0.5 */"))
    return validate_as_type(SqlFileHeader, values)


def _find_operation_problems(operation: ClientOperation) -> Iterator[str]:
    if not NAME.fullmatch(operation.name):
        yield _("the file's name must be up to 30 of a-z, 0-9, '_' and '-', a letter first")
    for text, _unused in operation.statements:
        if forbidden := FORBIDDEN_STATEMENT.match(text):
            yield _("{} is not allowed in an operation: the lab commits it, with its own row in the ledger").format(
                forbidden.group().upper()
            )
    used = {bind for _, names in operation.statements for bind in names}
    for bind in sorted(used - operation.binds.keys() - {KEY}):
        yield _(":{} is not defined: add it to `binds`").format(bind)
    for bind, value in operation.binds.items():
        if bind not in used:
            yield add_mistyped_sign(_(":{} is never used").format(bind), "\n".join(dict(operation.statements)))
        elif not (QUERY.match(value.strip()) if isinstance(value, str) else isinstance(value, list) and value):
            yield _(":{} is neither a SELECT nor a list of values").format(bind)
