"""The values of an operation's bind variables, and the aliases that stand for them in the ledger.

The values may be real patients' data. They and the key of their aliases are only in this process's memory, so nothing
is left of them when it ends or is killed.
"""

import hmac
import secrets
from collections.abc import Collection, Iterator, Mapping
from contextlib import contextmanager
from typing import Any

import oracledb

from lab.core.errors import BadInput
from lab.core.privacy import HIDDEN, mask_patient_data
from lab.core.text import _
from lab.site.operation import ClientOperation

MAX_ROWS = 1000  # rows fetched from any of the site's queries
_KEY = secrets.token_bytes()
_values_by_alias: dict[str, Any] = {}


def make_alias(value: Any) -> str:
    """Return a keyed hash of the value, and remember the value for `resolve_aliases`."""
    alias = "~" + hmac.digest(_KEY, repr(value).encode(), "sha256").hex()[:16]
    _values_by_alias[alias] = value
    return alias


def resolve_aliases(request: Mapping[str, str]) -> dict[str, Any]:
    """Return the bind values of a request that is in the ledger of one of this process's runs."""
    return {name: _values_by_alias[alias] for name, alias in request.items()}


def format_masked_row(row: Mapping[str, Any], key_columns: Collection[str], operation_keys: Collection[str]) -> str:
    """Format a database row without its values, such as `id ~5f0c3a9e41d7b286, name ***`.

    A key has its alias, by which the ledger shows the operations that had it as a bind.

    Args:
        key_columns: The names of the schema's primary and foreign key columns, in lower case. Columns that are named
            `id` or `*_id` are keys too.
        operation_keys: The keys that the lab itself gave to operations. Only they stay readable.
    """
    shown = {}
    for name, value in row.items():
        if isinstance(value, str) and value in operation_keys:
            shown[name] = value
        elif name in key_columns or name.rpartition("_")[2] == "id":
            shown[name] = make_alias(value)
    return ", ".join(f"{name} {shown.get(name, HIDDEN)}" for name in {**shown, **row})


def list_bind_values(connection: oracledb.Connection, operation: ClientOperation, name: str) -> list[Any]:
    """Return the values from which simulated clients choose for the SQL bind variable `name`.

    The operation's file gives either a list of values or a SELECT that returns them.

    Raises:
        BadInput: The SELECT fails, there are no values, or a value is not a number, string or NULL.
    """
    source, where = operation.binds[name], f"operations/{operation.name}.sql: {name}"
    values = list(source)
    if isinstance(source, str):
        with convert_database_errors(where), connection.cursor() as cursor:
            cursor.execute(source)
            values = [row[0] for row in cursor.fetchmany(MAX_ROWS)]
    if not values:
        todo = _("Where your schema comes without its data, write `rows: 200` into site.yml")
        raise BadInput(_("{}: its SELECT returns no row").format(where), todo=todo)
    for value in values:
        if not isinstance(value, int | float | str | None):
            raise BadInput(
                _("{}: it is a {}").format(where, type(value).__name__),
                todo=_("Use texts, and e.g. TO_DATE in the operation"),
            )
    return values


@contextmanager
def convert_database_errors(where: str) -> Iterator[None]:
    """Convert database errors in the block to BadInput that names the file `where`."""
    try:
        yield
    except oracledb.DatabaseError as error:
        cause = mask_patient_data(str(error).splitlines()[0])
        raise BadInput(_("{}: the database refuses it").format(where), where=cause) from None
