"""A connection pool that survives a failover and a busy database.

When the server is lost, all idle connections are dropped at once and a new one is made. A timeout drops only its own
connection, unless a separate check fails too. Only one logon runs at a time; requests queue for a connection.
"""

from __future__ import annotations

import asyncio
import logging
from collections import deque
from collections.abc import AsyncIterator, Coroutine
from contextlib import asynccontextmanager, suppress
from typing import Any

import oracledb

from lab.services.dbclient.logon import ConnectionFactory
from lab.services.dbclient.loss import ConnectionLossScope, classify_connection_loss, describe_error, find_ora_code
from lab.services.dbclient.refusals import RetryableNotExecutedError
from lab.services.dbclient.settings import BadSetting, HisSettings

log = logging.getLogger("his.connections")
CLOSE_TIMEOUT = 2.0  # s, beyond what the driver itself waits for
CHECK_TIMEOUT = 0.5  # s, for the ping or the logon that tells a busy database from a lost one
IDLE_RECONNECT_PAUSE = 1.0  # s, added to reconnect_every while no request waits
# Fractions of connect_timeout for successive attempts. A frozen server accepts but never replies, so most attempts
# are short, to end soon after a failover. Some are longer, for a server that is only slow.
CONNECT_TIMEOUT_FRACTIONS = (0.2, 0.2, 0.4, 0.2, 0.2, 0.4, 1.0)
MIN_TIME_FRACTION = 1 / 8  # a request is not started with less than this fraction of its timeout remaining
FAILURES = (oracledb.Error, OSError, TimeoutError, BadSetting)
# with the generation it belongs to: `_reset_pool_and_reconnect` begins a new one
PooledConnection = tuple[oracledb.AsyncConnection, int]


class ConnectionPool:
    """A small pool of database connections; see `acquire`."""

    def __init__(self, settings: HisSettings, logon: ConnectionFactory | None = None) -> None:
        self._settings = settings
        self._logon = logon or ConnectionFactory(settings)
        self._idle: list[oracledb.AsyncConnection] = []
        self._waiting: deque[asyncio.Future[PooledConnection]] = deque()
        self._slots = asyncio.Semaphore(settings.pool_size)
        self._logon_lock = asyncio.Lock()
        self._stopping = asyncio.Event()
        self._request_arrived = asyncio.Event()
        self._connected = False
        self._overloaded = False  # from a timeout until no request waits
        self._returned_connections = 0
        self._generation = 0
        self._connect_task: asyncio.Task[None] | None = None
        self._check_task: asyncio.Task[None] | None = None
        self._background: set[asyncio.Task[Any]] = set()
        self._refusal = ""
        self._logon_ora_code = ""
        self._logon_test_task: asyncio.Task[None] | None = None

    async def start(self) -> None:
        """Start connecting to the database in the background."""
        self._start_connecting()
        self._logon_test_task = asyncio.get_running_loop().create_task(self._check_logon_periodically())

    async def stop(self) -> None:
        """Close the idle connections and stop connecting."""
        self._stopping.set()
        for task in (self._connect_task, self._check_task, self._logon_test_task):
            if task:
                task.cancel()
        self._close_idle_connections()
        if self._background:
            await asyncio.wait(self._background, timeout=CLOSE_TIMEOUT)

    async def require_new_logon_succeeds(self) -> None:
        """Open and close a database connection, to test that the database accepts new logons.

        The application needs new logons after a failover. Raise RetryableNotExecutedError with the reason if the test
        fails.
        """
        try:
            connection = await self._logon.connect(self._settings.connect_timeout)
        except FAILURES as error:
            self._log_failed_logon(error)
            raise RetryableNotExecutedError(f"The database refuses new logons: {describe_error(error)}") from None
        self._refusal = ""
        self._close_in_background(connection)

    @asynccontextmanager
    async def acquire(self, deadline: float) -> AsyncIterator[oracledb.AsyncConnection]:
        """Yield a connection from the pool, and roll back its transaction if the `with` block raises.

        Raises:
            RetryableNotExecutedError: No connection became free early enough to finish before `deadline` (event loop
                time). A transaction that started later would time out, and its connection would be closed.
        """
        latest = deadline - self._settings.request_timeout * MIN_TIME_FRACTION
        await self._wait_for_pool_capacity(latest)
        try:
            connection, generation = await self._take_or_await_connection(latest)
            try:
                yield connection
            except BaseException as error:
                failure = (
                    error
                    if classify_connection_loss(error) is not ConnectionLossScope.NONE
                    else await self._roll_back(connection)
                )
                self._return_or_discard_connection(connection, generation, failure)
                raise
            self._return_or_discard_connection(connection, generation, None)
        finally:
            self._slots.release()

    async def _wait_for_pool_capacity(self, latest: float) -> None:
        if asyncio.get_running_loop().time() >= latest:
            raise RetryableNotExecutedError("The request has run out of time")
        try:
            async with asyncio.timeout_at(latest):
                await self._slots.acquire()
        except TimeoutError:
            raise RetryableNotExecutedError("All connections to the database are in use") from None

    async def _take_or_await_connection(self, latest: float) -> PooledConnection:
        if self._idle:
            return self._idle.pop(), self._generation
        waiter: asyncio.Future[PooledConnection] = asyncio.get_running_loop().create_future()
        self._waiting.append(waiter)
        self._request_arrived.set()
        self._start_connecting()
        try:
            async with asyncio.timeout_at(latest):
                return await waiter
        except BaseException as error:
            if waiter.done() and not waiter.cancelled():
                self._return_or_discard_connection(*waiter.result(), None)
            if isinstance(error, TimeoutError):
                reason = f" ({self._logon_ora_code})" if self._logon_ora_code else ""
                raise RetryableNotExecutedError(f"The database does not answer{reason}") from None
            raise

    def _return_or_discard_connection(
        self, connection: oracledb.AsyncConnection, generation: int, error: BaseException | None
    ) -> None:
        if error is not None:
            self._close_in_background(connection)
            if generation != self._generation or isinstance(error, asyncio.CancelledError):
                return
            if classify_connection_loss(error) is ConnectionLossScope.DATABASE:
                self._reset_pool_and_reconnect(error)
            else:
                self._overloaded = True
                self._start_database_check(error)
        elif generation != self._generation:
            self._close_in_background(connection)
        else:
            self._returned_connections += 1
            self._give_to_waiter_or_pool(connection)

    def _give_to_waiter_or_pool(self, connection: oracledb.AsyncConnection) -> None:
        """Give a connection to the caller that has waited longest, or keep it in the pool.

        In an overload the newest caller gets it. The oldest has too little time left, and its timeout would close the
        connection again, so the pool would never fill.
        """
        while self._waiting:
            waiter = self._waiting.pop() if self._overloaded else self._waiting.popleft()
            if not waiter.done():
                return waiter.set_result((connection, self._generation))
        self._overloaded = False
        if len(self._idle) < self._settings.pool_size:
            self._idle.append(connection)
        else:
            self._close_in_background(connection)

    async def _roll_back(self, connection: oracledb.AsyncConnection) -> BaseException | None:
        """Roll back the transaction, and return the error if that fails."""
        try:
            async with asyncio.timeout(self._settings.call_timeout):
                await connection.rollback()
        except FAILURES as error:
            return error
        return None

    def _reset_pool_and_reconnect(self, error: BaseException) -> None:
        log.warning("database lost instance=%s error=%s", self._settings.instance, describe_error(error))
        self._generation += 1
        self._logon.forget_silent_addresses()
        self._connected = False
        self._close_idle_connections()
        self._start_connecting()

    def _start_database_check(self, error: BaseException) -> None:
        """Start a background test of whether the database responds, unless such a test is already running.

        `error` is the connection error that caused the test. It is only logged.
        """
        if self._check_task is None or self._check_task.done():
            log.info("connection given up instance=%s error=%s", self._settings.instance, describe_error(error))
            self._check_task = asyncio.get_running_loop().create_task(self._reconnect_if_database_is_down())

    async def _reconnect_if_database_is_down(self) -> None:
        """Test whether the database responds. If it does not, close all idle connections and reconnect.

        The test pings an idle connection, or opens a new connection if no connection is idle.
        """
        generation = self._generation
        returned_before = self._returned_connections
        connection = self._idle.pop() if self._idle else None
        try:
            if connection is None:
                connection = await self._connect(min(CHECK_TIMEOUT, self._settings.connect_timeout))
            else:
                async with asyncio.timeout(CHECK_TIMEOUT):
                    await connection.ping()
        except FAILURES as error:
            if connection is not None:
                self._close_in_background(connection)
            elif self._returned_connections > returned_before:
                return  # other requests were answered during the logon, so the database is only busy
            if generation == self._generation:
                self._reset_pool_and_reconnect(error)
            return
        self._return_or_discard_connection(connection, generation, None)

    def _close_idle_connections(self) -> None:
        idle, self._idle = self._idle, []
        for connection in idle:
            self._close_in_background(connection)

    def _close_in_background(self, connection: oracledb.AsyncConnection) -> None:
        self._start_background_task(self._close(connection))

    async def _close(self, connection: oracledb.AsyncConnection) -> None:
        """Close a database connection, and ignore any error.

        The driver may wait for two call timeouts while it rolls back, so this method waits longer.
        """
        with suppress(Exception):
            async with asyncio.timeout(2 * self._settings.call_timeout + CLOSE_TIMEOUT):
                await connection.close()

    def _start_connecting(self) -> None:
        if self._connect_task is None or self._connect_task.done():
            self._connect_task = asyncio.get_running_loop().create_task(self._open_connections_while_needed())

    async def _open_connections_while_needed(self) -> None:
        """Open database connections until the pool is connected and no caller waits for a connection.

        Connections are opened one at a time. A failed attempt is repeated after a pause.
        """
        failures = 0
        while not self._connected or self._has_waiters():
            try:
                connection = await self._connect(self._connect_timeout(failures))
            except FAILURES as error:
                failures += 1
                self._log_failed_logon(error)
                await self._pause_before_next_logon()
            else:
                failures = 0
                self._add_new_connection_to_pool(connection)

    async def _pause_before_next_logon(self) -> None:
        """Pause longer until a request waits. In the standby's site, every logon fails until the next role change."""
        await self._sleep_unless_stopping(self._settings.reconnect_every)
        if not self._has_waiters():
            self._request_arrived.clear()
            with suppress(TimeoutError):
                async with asyncio.timeout(IDLE_RECONNECT_PAUSE):
                    await self._request_arrived.wait()

    def _connect_timeout(self, failures: int) -> float:
        share = 1.0 if self._connected else CONNECT_TIMEOUT_FRACTIONS[failures % len(CONNECT_TIMEOUT_FRACTIONS)]
        return self._settings.connect_timeout * share

    def _has_waiters(self) -> bool:
        return any(not waiter.done() for waiter in self._waiting)

    def _add_new_connection_to_pool(self, connection: oracledb.AsyncConnection) -> None:
        if not self._connected:
            log.info("database connected instance=%s", self._settings.instance)
        self._connected = True
        self._logon_ora_code = ""
        self._give_to_waiter_or_pool(connection)

    async def _connect(self, timeout: float) -> oracledb.AsyncConnection:
        async with self._logon_lock:
            return await self._logon.connect(timeout)

    async def _check_logon_periodically(self) -> None:
        """Test the logon regularly, to find a locked account or a changed password before a failover does."""
        while not self._stopping.is_set():
            await self._sleep_unless_stopping(self._settings.logon_every)
            if self._connected:
                with suppress(RetryableNotExecutedError):
                    await self.require_new_logon_succeeds()

    def _log_failed_logon(self, error: BaseException) -> None:
        """Write a failed database logon to the log.

        A rejected logon, such as a wrong password, is logged as a warning because an administrator must act.
        Other errors are logged at info level when the ORA code changes, and otherwise at debug level.
        """
        text = describe_error(error)
        expected = classify_connection_loss(error) is not ConnectionLossScope.NONE or text == self._refusal
        previous_code, self._logon_ora_code = self._logon_ora_code, find_ora_code(error)
        expected_level = logging.DEBUG if self._logon_ora_code == previous_code else logging.INFO
        log.log(
            expected_level if expected else logging.WARNING,
            "no logon instance=%s error=%s",
            self._settings.instance,
            text,
        )
        self._refusal = self._refusal if expected else text

    async def _sleep_unless_stopping(self, seconds: float) -> None:
        with suppress(TimeoutError):
            async with asyncio.timeout(seconds):
                await self._stopping.wait()

    def _start_background_task(self, work: Coroutine[Any, Any, None]) -> None:
        task = asyncio.get_running_loop().create_task(work)
        self._background.add(task)
        task.add_done_callback(self._background.discard)
