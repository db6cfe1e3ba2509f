"""One attempt to connect to the database and log on."""

from __future__ import annotations

from decimal import Decimal

import oracledb

from lab.services.dbclient.addresses import AddressSearch
from lab.services.dbclient.loss import ConnectionLossScope, classify_connection_loss
from lab.services.dbclient.settings import HisSettings


def _fetch_as_int_or_decimal(cursor: oracledb.AsyncCursor, metadata: oracledb.FetchInfo) -> oracledb.Var | None:
    """Fetch integer columns as int and other numbers as Decimal, so that money is never a float."""
    if metadata.type_code is not oracledb.DB_TYPE_NUMBER:
        return None
    is_integer = metadata.scale == 0 and bool(metadata.precision)
    return cursor.var(int if is_integer else Decimal, arraysize=cursor.arraysize)


class ConnectionFactory:
    """A factory for database connections."""

    def __init__(self, settings: HisSettings) -> None:
        self._settings = settings
        self._silent_addresses: set[str] = set()

    def forget_silent_addresses(self) -> None:
        """Make the next logon try all addresses again, in the order of the connect string."""
        self._silent_addresses = set()

    async def connect(self, timeout: float) -> oracledb.AsyncConnection:
        """Connect and log on, with `timeout` seconds for each address. Raises oracledb.Error, OSError, TimeoutError."""
        connection = await self._search_addresses(timeout)
        if not connection.is_healthy():  # setting a time-out on a connection that is lost crashes the driver
            raise ConnectionResetError("The database closed the connection after the logon")
        connection.call_timeout = int(self._settings.call_timeout * 1000)
        connection.outputtypehandler = _fetch_as_int_or_decimal
        return connection

    async def _search_addresses(self, timeout: float) -> oracledb.AsyncConnection:
        """Log on without the addresses that were silent last time. If that reaches no database, try them too."""
        skipped, self._silent_addresses = self._silent_addresses, set()
        search = AddressSearch(timeout, skipped, self._settings.connect_timeout)
        try:
            connection = await search.connect(self._settings.dsn, self._settings.user, self._settings.password)
        except oracledb.Error as error:
            if skipped and classify_connection_loss(error) is ConnectionLossScope.DATABASE:
                return await self._search_addresses(timeout)
            raise
        self._silent_addresses = search.silent_addresses
        return connection
