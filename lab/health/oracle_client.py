"""What `lab ready` and `lab measure` need beyond python-oracledb's thin mode, such as an installed Oracle client."""

import asyncio
import os
import re
import threading
from collections.abc import AsyncIterator, Callable, Sequence
from concurrent.futures import Future
from contextlib import asynccontextmanager, suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import oracledb

from lab.core.connect_string import ALIAS
from lab.core.errors import BadInput, MachineNotReady, format_valid_choices_hint
from lab.core.text import _
from lab.core.tnsnames import TNSNAMES, read_tnsnames

LIBRARY_PATH = "PATH" if os.name == "nt" else "LD_LIBRARY_PATH"
TCP_TIMEOUT_S = 3  # for each address, unless the connect string has its own
THIN_MODE_LIMITS = {
    "DPY-3001": _("the database requires a feature such as native network encryption or checksums"),
    "DPY-3010": _("the database is Oracle 11g or older"),
    "DPY-3015": _("the account has only an old 10G password verifier; setting its password again may be enough"),
}


def explain_thin_mode_limit(message: str) -> str:
    """Return the cause and the remedy if the driver's error says that it needs an Oracle client, or else ""."""
    for code, cause in THIN_MODE_LIMITS.items():
        if code in message:
            return _("{}: {}. Install an Oracle client, and add --oracle-client").format(code, cause)
    return ""


def resolve_alias(dsn: str) -> str:
    """Return an alias's entry in $TNS_ADMIN/tnsnames.ora, and any other string as it is. Raises BadInput.

    Thin mode reads that file only in this machine's encoding, so a comment in GBK stops it.
    """
    folder = oracledb.defaults.config_dir
    if not (folder and oracledb.is_thin_mode() and re.fullmatch(ALIAS, dsn)):
        return dsn
    entries = read_tnsnames(Path(folder, TNSNAMES)).entries
    if dsn.upper() not in entries:
        todo = format_valid_choices_hint(filter(None, entries)) if entries else _("Name its folder in TNS_ADMIN")
        raise BadInput(_("tnsnames.ora has no alias {}").format(dsn), where=folder, todo=todo)
    entry = entries[dsn.upper()]
    if isinstance(entry, BadInput):
        raise entry
    return entry


def load_oracle_client() -> None:
    """Make this process use the installed Oracle client. Call it before the first logon. Raises MachineNotReady."""
    try:
        oracledb.init_oracle_client()
    except oracledb.Error as error:
        raise MachineNotReady(
            _("The Oracle client cannot be loaded"),
            where=str(error).splitlines()[0],
            todo=_("Install Oracle Instant Client, and name its folder in {}").format(LIBRARY_PATH),
        ) from None


@dataclass(frozen=True)
class ClientSession:
    """The part of `oracledb.AsyncConnection` that the checks use, on a connection whose calls block."""

    connection: oracledb.Connection
    version: str

    async def fetchall(self, query: str, parameters: Sequence[object] = ()) -> Any:
        """Return all rows of a query. Raises oracledb.Error."""
        return await _call_in_thread(lambda: self.connection.cursor().execute(query, list(parameters)).fetchall())


def sum_waits_for_silent_addresses(dsn: str) -> float:
    """Return the seconds that a logon takes longer if only the last address of a connect string answers."""
    parameters = oracledb.ConnectParams(tcp_connect_timeout=TCP_TIMEOUT_S)
    with suppress(oracledb.Error):  # the logon reports it, unless an Oracle client understands it
        parameters.parse_connect_string(dsn)
    hosts, waits = parameters.host, parameters.tcp_connect_timeout
    longest = max(waits) if isinstance(waits, list) else waits
    return (len(hosts) - 1) * longest if isinstance(hosts, list) else 0


@asynccontextmanager
async def connect_in_thread(dsn: str, timeout_s: int, **logon: Any) -> AsyncIterator[Any]:
    """Yield a session like `oracledb.connect_async`, which needs thin mode, and stays at a silent first address.

    The database stops a query after `timeout_s`, also if the caller has given up. Raises oracledb.Error.
    """
    connection = await _call_in_thread(lambda: oracledb.connect(dsn, tcp_connect_timeout=TCP_TIMEOUT_S, **logon))
    connection.call_timeout = (timeout_s + 1) * 1000  # after the caller's own limit
    yield ClientSession(connection, await _call_in_thread(lambda: connection.version))
    await _call_in_thread(connection.close)  # after an error this could hang; the driver then closes it later


async def _call_in_thread(function: Callable[[], Any]) -> Any:
    """Call a function in a daemon thread. With `asyncio.to_thread`, a hanging call would outlast any time-out."""
    result: Future[Any] = Future()

    def call() -> None:
        try:
            result.set_result(function())
        except Exception as error:
            result.set_exception(error)

    result.set_running_or_notify_cancel()
    threading.Thread(target=call, daemon=True).start()
    return await asyncio.wrap_future(result)
