"""Every statement that `lab measure` sends. The guide lists them for the DBA."""

import re
from dataclasses import dataclass
from typing import Any

import oracledb

from lab.core.errors import BadInput
from lab.core.text import _

ROLE = "SELECT db_unique_name, database_role, open_mode FROM v$database"
PING = "SELECT 1 FROM dual"
CLIENTS = "SELECT DISTINCT program, machine FROM gv$session WHERE type = 'USER'"
INSTANCES = "SELECT instance_name FROM gv$instance WHERE status = 'OPEN'"
TABLES = "SELECT table_name FROM all_tables WHERE owner = :1 AND table_name = :2 AND temporary = 'N'"
TRIGGERS = "SELECT trigger_name FROM all_triggers WHERE table_owner = :1 AND table_name = :2"
COLUMNS = "SELECT * FROM {} WHERE 1 = 0"
INSERT = "INSERT INTO {} (lab_run, lab_row) VALUES (:1, :2)"
ROWS = "SELECT lab_row FROM {} WHERE lab_run = :1"
DDL = "CREATE TABLE {} (lab_run VARCHAR2(32), lab_row NUMBER(12), PRIMARY KEY (lab_run, lab_row))"  # only printed
SHAPE = [("LAB_RUN", oracledb.DB_TYPE_VARCHAR, 32), ("LAB_ROW", oracledb.DB_TYPE_NUMBER, (12, 0))]
NAME = r"[A-Za-z][A-Za-z0-9_$#]{0,127}"
PROGRAM = "lab-measure"
NO_CLIENT = re.compile(rf"(?i){PROGRAM}|oracle.* \(\w{{4}}\)")  # jobs and parallel servers have the type USER too
NOT_GRANTED = ("ORA-00942", "ORA-01031", "ORA-41900")


def query(connection: oracledb.Connection, statement: str, *values: object) -> list[Any]:
    """Return all rows of a query. Raises oracledb.Error."""
    with connection.cursor() as cursor:
        cursor.arraysize = 1000
        cursor.execute(statement, values)
        return list(cursor)


def read_identity(connection: oracledb.Connection) -> dict[str, str]:
    """Return the session's `database`, `instance` and `role`. Raises BadInput if the grant is missing."""
    try:
        ((database, role, open_mode),) = query(connection, ROLE)
    except oracledb.Error as error:
        if not str(error).startswith(NOT_GRANTED):
            raise
        raise BadInput(
            _("The account cannot tell a primary from a standby"),
            todo=_("Ask the DBA to run: {};").format(f"GRANT SELECT ON sys.v_$database TO {connection.username}"),
        ) from None
    return {"database": database, "instance": connection.instance_name, "role": f"{role}, {open_mode}"}


def is_primary(identity: dict[str, str]) -> bool:
    """Return whether this database serves. A snapshot standby does not, although it accepts writes."""
    return identity["role"] == "PRIMARY, READ WRITE"


def read_instances(connection: oracledb.Connection) -> list[str] | None:
    """Return the names of the open instances in upper case, or None if the account may not read them."""
    rows = _query_if_granted(connection, INSTANCES)
    return None if rows is None else sorted(name.upper() for (name,) in rows)


def _query_if_granted(connection: oracledb.Connection, statement: str) -> list[Any] | None:
    try:
        return query(connection, statement)
    except oracledb.Error as error:
        if not str(error).startswith(NOT_GRANTED):
            raise
        return None


def read_clients(connection: oracledb.Connection) -> list[str] | None:
    """Return `program (machine)` for all connected clients, or None if the account may not read them."""
    if (rows := _query_if_granted(connection, CLIENTS)) is None:
        return None
    return [
        f"{program or '?'} ({machine or '?'})" for program, machine in rows if not NO_CLIENT.fullmatch(str(program))
    ]


@dataclass(frozen=True)
class ProbeTable:
    """The one table that gets rows. `str()` returns its full, quoted name, so no public synonym can replace it."""

    owner: str
    name: str

    @classmethod
    def parse(cls, text: str, user: str) -> ProbeTable:
        """Parse `TABLE` or `OWNER.TABLE`. Raises BadInput."""
        if not (match := re.fullmatch(rf"({NAME})\.({NAME})", text if "." in text else f"{user}.{text}")):
            raise BadInput(_("Not a table's name"), where=text, todo=_("Write TABLE or OWNER.TABLE, without quotes"))
        return cls(match[1].upper(), match[2].upper())

    def __str__(self) -> str:
        return f'"{self.owner}"."{self.name}"'

    def require_plain_table(self, connection: oracledb.Connection) -> None:
        """Raise BadInput unless this is a permanent table without triggers, and has the right columns."""
        if not query(connection, TABLES, self.owner, self.name):
            raise self._refusal(_("The account sees no permanent table of this name"))
        if query(connection, TRIGGERS, self.owner, self.name):
            raise self._refusal(_("The table has a trigger, so choose another name"))
        self.require_shape(connection)

    def require_shape(self, connection: oracledb.Connection) -> None:
        """Raise BadInput if the columns differ from the DDL's. It reads no dictionary view: those can be slow."""
        with connection.cursor() as cursor:
            cursor.execute(COLUMNS.format(self))
            shape = [
                (name, kind, (precision, scale) if precision else size)
                for name, kind, size, _bytes, precision, scale, _nullable in cursor.description or ()
            ]
        if shape != SHAPE:
            raise self._refusal(_("The table has other columns, so choose another name"))

    def _refusal(self, what: str) -> BadInput:
        return BadInput(what, where=str(self), todo=_("Ask the DBA to run: {};").format(DDL.format(self)))
