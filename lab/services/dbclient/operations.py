"""One operation = one Oracle transaction with an idempotency key.

The key's row in OPERATIONS is written first and holds the answer at the commit: a second request with the same key
waits on that row and then gets the same answer, on whichever application server it arrives.
"""

from __future__ import annotations

import asyncio
import hashlib
import json
from collections.abc import Awaitable, Callable
from contextlib import suppress
from dataclasses import dataclass
from typing import Any

import oracledb

from lab.services.dbclient.connections import ConnectionPool
from lab.services.dbclient.failures import RejectedOperationTracker
from lab.services.dbclient.loss import ConnectionLossScope, classify_connection_loss, describe_error
from lab.services.dbclient.refusals import (
    CommitOutcomeUnknown,
    RequestRefusedError,
    RetryableNotExecutedError,
    to_client_error,
)
from lab.services.dbclient.settings import HisSettings

Answer = dict[str, Any]
UNIQUE_VIOLATED = 1
OPERATION_KEY = "OPERATIONS_PK"
BEGIN = "INSERT INTO {table} (op_key, kind, request_hash, instance) VALUES (:op_key, :kind, :hash, :instance)"
FINISH = "UPDATE {table} SET answer = :answer WHERE op_key = :op_key"
SELECT_STORED_ANSWER = "SELECT kind, request_hash, answer FROM {table} WHERE op_key = :op_key"


@dataclass(frozen=True)
class Request:
    """A request for one operation: its `kind` (such as `register`), idempotency `key` and JSON `body`."""

    kind: str
    key: str
    body: dict[str, Any]

    @property
    def hash(self) -> str:
        """The SHA-256 hash of the request's operation type and JSON body.

        The hash is used to detect two different requests that have the same idempotency key.
        """
        return hashlib.sha256(json.dumps([self.kind, self.body], sort_keys=True).encode()).hexdigest()


class ResultAlreadyStored(Exception):
    """An internal exception for a repeated request whose transaction was already committed."""


TransactionBody = Callable[[oracledb.AsyncCursor, Request], Awaitable[Answer]]


class IdempotentOperationRunner:
    """A transaction runner that commits each request at most once, even if the client repeats it.

    Each request has a unique id, the idempotency key. The keys and the results are stored in `table`.
    """

    def __init__(self, connections: ConnectionPool, settings: HisSettings, table: str = "operations") -> None:
        self._connections = connections
        self._settings = settings
        self._failures = RejectedOperationTracker(settings.memory and settings.memory.with_name("failures.json"))
        self._check_lock = asyncio.Lock()
        self._checks_received = 0
        self._checks_proven = 0  # the checks up to this number came before a write that has committed
        self._begin, self._finish, self._stored = (
            text.format(table=table) for text in (BEGIN, FINISH, SELECT_STORED_ANSWER)
        )

    async def run(self, request: Request, work: TransactionBody) -> Answer:
        """Run `work` in one transaction, and return its result.

        If a request with the same idempotency key was already committed, return the stored result instead.
        After a temporary failure, such as a lost connection, retry once within the request timeout.

        Raises RequestRefusedError, RetryableNotExecutedError, StatementFailed or CommitOutcomeUnknown.
        """
        deadline = asyncio.get_running_loop().time() + self._settings.request_timeout
        failure: Exception = RetryableNotExecutedError("The database does not answer")
        commit_sent = False
        for _ in range(2):
            try:
                with self._failures.record_outcome(request.kind, request.key):
                    return await self._try_operation_once(request, work, deadline)
            except CommitOutcomeUnknown as error:
                failure, commit_sent = error, True
            except RetryableNotExecutedError as error:
                failure = error
        if commit_sent:
            raise CommitOutcomeUnknown(str(failure))
        raise failure

    async def read(self, work: Callable[[oracledb.AsyncCursor], Awaitable[Answer]]) -> Answer:
        """Run `work` once, and roll back. Raises RetryableNotExecutedError or StatementFailed."""
        deadline = asyncio.get_running_loop().time() + self._settings.request_timeout
        try:
            async with self._connections.acquire(deadline) as connection, asyncio.timeout_at(deadline):
                with connection.cursor() as cursor:
                    answer = await work(cursor)
                await connection.rollback()
                return answer
        except (oracledb.Error, OSError, TimeoutError) as error:
            raise to_client_error(error) from error

    async def _try_operation_once(self, request: Request, work: TransactionBody, deadline: float) -> Answer:
        commit_sent = False
        try:
            async with self._connections.acquire(deadline) as connection, asyncio.timeout_at(deadline):
                answer = await self._execute_and_store_result(connection, request, work)
                commit_sent = True
                await connection.commit()
                return {**answer, "replayed": False}
        except ResultAlreadyStored:
            return await self._read_stored_result(request, deadline)
        except (oracledb.Error, OSError, TimeoutError) as error:
            if commit_sent:
                raise CommitOutcomeUnknown("The commit was not confirmed") from error
            raise to_client_error(error) from error

    async def _execute_and_store_result(
        self, connection: oracledb.AsyncConnection, request: Request, work: TransactionBody
    ) -> Answer:
        with connection.cursor() as cursor:
            await self._claim_idempotency_key(cursor, request)
            result = await work(cursor, request)
            answer = {**result, "op_key": request.key, "instance": self._settings.instance}
            await cursor.execute(self._finish, answer=json.dumps(answer, ensure_ascii=False), op_key=request.key)
        return answer

    async def _claim_idempotency_key(self, cursor: oracledb.AsyncCursor, request: Request) -> None:
        values = {"op_key": request.key, "kind": request.kind, "hash": request.hash}
        try:
            await cursor.execute(self._begin, {**values, "instance": self._settings.instance})
        except oracledb.IntegrityError as error:
            if error.args[0].code == UNIQUE_VIOLATED and OPERATION_KEY in str(error).upper():
                raise ResultAlreadyStored from None
            raise

    async def _read_stored_result(self, request: Request, deadline: float) -> Answer:
        try:
            async with self._connections.acquire(deadline) as connection, asyncio.timeout_at(deadline):
                with connection.cursor() as cursor:
                    await cursor.execute(self._stored, op_key=request.key)
                    row = await cursor.fetchone()
        except (oracledb.Error, OSError, TimeoutError, RetryableNotExecutedError) as error:
            raise CommitOutcomeUnknown("The operation is stored but its answer could not be read") from error
        if row is None:
            raise RetryableNotExecutedError("Another request with the same key was rolled back")
        if (row[0], row[1]) != (request.kind, request.hash):
            raise RequestRefusedError(409, "key_reused", "This Idempotency-Key was used for another request")
        return {**json.loads(row[2]), "replayed": True}

    async def commit_test_write(self, key: str, *statements: str) -> None:
        """Commit one small write as a health check. Retry once if the database connection was lost.

        It also retries if another server has inserted the same row just now, which happens on a new database.
        One write runs at a time, so that checks cannot use all connections of the pool. It answers all checks that
        were waiting when it began. Otherwise frequent checks would queue until they time out and close connections.
        The write uses autocommit, so that no row stays locked if this server loses power.

        Args:
            key: The value of the only bind variable in each statement.
            statements: SQL statements, which run in order until a statement changes a row.

        Raises:
            RetryableNotExecutedError: Nothing was committed in time.
        """
        deadline = asyncio.get_running_loop().time() + self._settings.request_timeout
        self._checks_received += 1
        number = self._checks_received
        async with self._check_lock:  # its holder has an earlier deadline
            if number > self._checks_proven:
                received_before_write = self._checks_received
                await self._write_with_one_retry(key, statements, deadline)
                self._checks_proven = received_before_write

    async def _write_with_one_retry(self, key: str, statements: tuple[str, ...], deadline: float) -> None:
        for last in (False, True):
            try:
                return await self._execute_until_a_row_changes(key, statements, deadline)
            except (oracledb.Error, OSError) as error:
                is_lost = classify_connection_loss(error) is ConnectionLossScope.DATABASE
                if last or not (is_lost or isinstance(error, oracledb.IntegrityError)):
                    raise RetryableNotExecutedError(describe_error(error)) from error

    async def _execute_until_a_row_changes(self, key: str, statements: tuple[str, ...], deadline: float) -> None:
        async with self._connections.acquire(deadline) as connection, asyncio.timeout_at(deadline):
            connection.autocommit = True
            try:
                with connection.cursor() as cursor:
                    for statement in statements:
                        await cursor.execute(statement, [key])
                        if cursor.rowcount:
                            return
            finally:
                with suppress(oracledb.Error):  # a lost connection is not used again
                    connection.autocommit = False
        raise RetryableNotExecutedError("The check changed no row")
