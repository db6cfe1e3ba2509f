"""Connecting past the addresses of a connect string that do not answer.

With asyncio, python-oracledb 26.2 ignores TRANSPORT_CONNECT_TIMEOUT and reports only the last address's error.
This module adds the time limits. The driver still chooses the addresses and follows the redirects.
"""

from __future__ import annotations

import asyncio
from collections.abc import Awaitable, Callable
from contextvars import ContextVar
from functools import cache, partial
from typing import Any

import oracledb
from oracledb import thin_impl  # type: ignore[attr-defined]

from lab.services.dbclient.driver_guard import ClosingConnection, patch_driver_against_crash

MIN_TCP_TIMEOUT_S = 0.2  # the kernel answers for a busy listener too
TCP_TIMEOUT_FRACTION = 1 / 4
LISTENER_REFUSAL_CODES = {"DPY-6000", "DPY-6001", "DPY-6003"}
_current_search: ContextVar[AddressSearch] = ContextVar("address_search")


class AddressSearch:
    """One pass through the addresses of a connect string, which waits only once for each silent address.

    A server that has begun to answer gets `busy_timeout_s` for each further step of the logon.

    Attributes:
        silent_addresses: The "host:port" addresses that did not answer in time. They are skipped.
        protocol: The driver's object that has opened the last TCP connection.
    """

    protocol: Any

    def __init__(self, timeout_per_address_s: float, silent_addresses: set[str], busy_timeout_s: float = 0) -> None:
        patch_driver_against_crash()
        _patch_driver_tcp_connect()
        self.silent_addresses = set(silent_addresses)
        self._timeout_s = timeout_per_address_s
        self._busy_timeout_s = max(busy_timeout_s, timeout_per_address_s)
        self._logon_timeout = asyncio.timeout(None)
        self._current_address = ""
        self._listener_refusal: BaseException | None = None

    async def connect(self, dsn: str, user: str, password: str) -> oracledb.AsyncConnection:
        """Log on at the first address that accepts the connection.

        If none does, raise the first listener's refusal (such as ORA-12514), or else the last network error.
        """
        parameters = oracledb.ConnectParams(user=user, password=password)
        parameters.parse_connect_string(dsn)
        for description in parameters._impl.description_list.children:
            description.retry_count = 0  # the pool repeats the whole search, with shorter pauses
        token = _current_search.set(self)
        try:
            return await self._connect_past_frozen_listeners(parameters)
        except oracledb.Error as error:
            if error.args[0].full_code == "DPY-6005" and self._listener_refusal:
                raise self._listener_refusal from None
            raise
        finally:
            _current_search.reset(token)

    async def _connect_past_frozen_listeners(self, parameters: oracledb.ConnectParams) -> oracledb.AsyncConnection:
        """Log on. If an address accepts TCP but the logon takes too long, start again without that address."""
        while True:
            try:
                async with asyncio.timeout(self._timeout_s) as self._logon_timeout:
                    connection: ClosingConnection = await oracledb.connect_async(
                        params=parameters,
                        conn_class=ClosingConnection,
                        round_trip_callback=lambda _name: self._end_round_trip,
                    )
            except TimeoutError:
                if self._current_address in self.silent_addresses:
                    raise
                self.silent_addresses.add(self._current_address)
            else:
                connection.round_trip_callback = None
                connection.wire = self.protocol.wire
                return connection

    def _end_round_trip(self, error: BaseException | None) -> None:
        if not (isinstance(error, BaseException) or self._logon_timeout.expired()):
            # This server is not frozen. A logon that is given up would cost it the same work, and be repeated.
            self._logon_timeout.reschedule(asyncio.get_running_loop().time() + self._busy_timeout_s)
        if isinstance(error, oracledb.Error) and error.args[0].full_code in LISTENER_REFUSAL_CODES:
            self._listener_refusal = self._listener_refusal or error

    async def dial(self, address: str, open_socket: Callable[[], Awaitable[Any]], max_timeout_s: float) -> Any:
        """Open a TCP connection for the driver, or raise OSError so that the driver tries its next address."""
        if address not in self.silent_addresses and not self._logon_timeout.expired():
            self._current_address = address
            self._logon_timeout.reschedule(asyncio.get_running_loop().time() + self._timeout_s)
            timeout_s = max(MIN_TCP_TIMEOUT_S, min(max_timeout_s, self._timeout_s * TCP_TIMEOUT_FRACTION))
            try:
                async with asyncio.timeout(timeout_s):
                    return await open_socket()
            except TimeoutError:
                self.silent_addresses.add(address)
        raise ConnectionError(f"{address} does not answer (similar to ORA-12170)")


@cache
def _patch_driver_tcp_connect() -> None:
    """Make the driver open its TCP connections through the current task's AddressSearch, if there is one."""

    async def connect_tcp(self: Any, parameters: Any, description: Any, address: Any, host: str, port: int) -> Any:
        original = partial(thin_impl.BaseAsyncProtocol._connect_tcp, self, parameters, description, address, host, port)
        if search := _current_search.get(None):
            search.protocol = self
            return await search.dial(f"{host}:{port}", original, description.tcp_connect_timeout)
        return await original()

    thin_impl.AsyncProtocol._connect_tcp = connect_tcp
