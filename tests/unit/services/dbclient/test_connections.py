"""The pool of connections when the database is busy, frozen, refusing, or back again."""

import asyncio
from collections.abc import AsyncIterator, Callable, Coroutine
from contextlib import asynccontextmanager
from pathlib import Path
from typing import Any

import pytest

from lab.services.dbclient.connections import ConnectionPool
from lab.services.dbclient.operations import IdempotentOperationRunner
from lab.services.dbclient.refusals import RetryableNotExecutedError
from lab.services.dbclient.settings import HisSettings

from . import jumping_clock
from .fake_logon import FakeDatabase

SETTINGS = HisSettings("nowhere", "his", Path("none"), pool_size=8, connect_timeout=1.0, reconnect_every=0.02)


def now() -> float:
    return asyncio.get_running_loop().time()


@asynccontextmanager
async def opened(database: FakeDatabase, settings: HisSettings = SETTINGS) -> AsyncIterator[ConnectionPool]:
    connections = ConnectionPool(settings, database)
    await connections.start()
    try:
        yield connections
    finally:
        await connections.stop()


def in_loop(test: Callable[[], Coroutine[Any, Any, None]]) -> Callable[[], None]:
    def run() -> None:
        jumping_clock.run(test())

    run.__name__, run.__doc__ = test.__name__, test.__doc__
    return run


async def use(connections: ConnectionPool, seconds: float = 0.0, error: BaseException | None = None) -> Any:
    async with connections.acquire(now() + 2) as connection:
        if seconds:
            await asyncio.wait([asyncio.ensure_future(asyncio.Event().wait())], timeout=seconds)
        if error:
            raise error
        return connection


@in_loop
async def test_a_request_timeout_drops_only_its_connection() -> None:
    database = FakeDatabase()
    async with opened(database) as connections:
        await asyncio.gather(*(use(connections, 0.1) for _ in range(4)))
        before = database.logons
        with pytest.raises(TimeoutError):
            await use(connections, error=TimeoutError())
        await asyncio.gather(*(use(connections, 0.02) for _ in range(3)))
        assert (database.pings, database.logons) == (1, before)
        assert sum(connection.closed for connection in database.made) == 1


@in_loop
async def test_concurrent_timeouts_trigger_one_check() -> None:
    database = FakeDatabase()
    async with opened(database) as connections:
        await asyncio.gather(*(use(connections, 0.2) for _ in range(8)))
        out_of_time = asyncio.Event()

        async def run_out() -> None:
            async with connections.acquire(now() + 2):
                await out_of_time.wait()
                raise TimeoutError

        endings = [asyncio.ensure_future(run_out()) for _ in range(7)]
        await asyncio.sleep(0)
        out_of_time.set()
        await asyncio.gather(*endings, return_exceptions=True)
        await use(connections)
        assert database.pings <= 1
        assert database.most_at_once == 1


@in_loop
async def test_a_frozen_database_is_found_out_and_all_its_connections_dropped() -> None:
    database = FakeDatabase()
    async with opened(database) as connections:
        await asyncio.gather(*(use(connections, 0.1) for _ in range(4)))
        old = list(database.made)
        database.answers.clear()
        with pytest.raises(TimeoutError):
            await use(connections, error=TimeoutError())
        began = now()
        while not all(connection.closed for connection in old) and now() - began < 2:
            await asyncio.gather(_refused_or_stuck(connections, database), return_exceptions=True)
        assert all(connection.closed for connection in old)
        database.answers.set()
        assert await use(connections) not in old


async def _refused_or_stuck(connections: ConnectionPool, database: FakeDatabase) -> None:
    async with connections.acquire(now() + 0.6), asyncio.timeout(0.2):
        await database.answer()


@in_loop
async def test_a_closed_connection_takes_the_idle_ones_with_it_at_once() -> None:
    database = FakeDatabase()
    async with opened(database) as connections:
        await asyncio.gather(*(use(connections, 0.1) for _ in range(4)))
        old = list(database.made)
        with pytest.raises(ConnectionResetError):
            await use(connections, error=ConnectionResetError())
        assert await use(connections) not in old
        assert database.pings == 0


@in_loop
async def test_an_idle_program_says_that_it_commits_after_a_failover() -> None:
    """Its connections died with the old node, and no request has used one since."""
    database = FakeDatabase()
    async with opened(database) as connections:
        await asyncio.gather(*(use(connections, 0.1) for _ in range(4)))
        for connection in database.made:
            connection.dead = True
        await IdempotentOperationRunner(connections, SETTINGS).commit_test_write(
            "CE00", "UPDATE health_checks SET checked_at = NULL WHERE instance = :1"
        )
        assert database.commits == 1


@in_loop
async def test_waiting_requests_share_one_logon_and_returned_connections() -> None:
    database = FakeDatabase(seconds=0.05)
    async with opened(database) as connections:
        await asyncio.gather(*(use(connections, 0.005) for _ in range(40)))
        assert database.most_at_once == 1
        assert database.logons <= 8


@in_loop
async def test_the_first_request_is_served_soon_after_the_database_answers_again() -> None:
    database = FakeDatabase()
    database.refuses = True
    async with opened(database) as connections:
        waiting = asyncio.ensure_future(use(connections))
        await asyncio.wait([waiting], timeout=0.5)
        assert database.logons == 0
        database.refuses, began = False, now()
        await waiting
        assert now() - began < 0.2


@in_loop
async def test_a_logon_slower_than_the_first_tries_succeeds_in_the_end() -> None:
    database = FakeDatabase(seconds=0.3)
    async with opened(database) as connections:
        await use(connections)
        assert database.logons >= 3
        assert database.most_at_once == 1


@in_loop
async def test_a_request_without_time_left_is_not_begun() -> None:
    database = FakeDatabase()
    async with opened(database) as connections:
        await use(connections)
        with pytest.raises(RetryableNotExecutedError, match="run out of time"):
            async with connections.acquire(now()):
                pytest.fail("it was begun")
        assert not database.made[0].closed


@in_loop
async def test_a_connection_that_arrives_as_its_request_gives_up_is_kept() -> None:
    database = FakeDatabase(seconds=0.05)
    async with opened(database) as connections:
        given_up = asyncio.ensure_future(use(connections))
        await asyncio.wait([given_up], timeout=0.01)
        given_up.cancel()
        await asyncio.gather(given_up, return_exceptions=True)
        await use(connections)
        assert database.logons == 1


@in_loop
async def test_close_waits_for_the_drivers_own_timeout() -> None:
    database = FakeDatabase()
    async with opened(database) as connections:
        kept = await use(connections)
        kept.closing_takes = 2 * SETTINGS.call_timeout + 0.3
        with pytest.raises(TimeoutError):
            await use(connections, error=TimeoutError())
        async with asyncio.timeout(kept.closing_takes + 2):
            while not kept.closed:
                await asyncio.sleep(0.05)


@in_loop
async def test_a_slow_logon_does_not_cost_the_connections_that_still_answer() -> None:
    database = FakeDatabase()
    async with opened(database) as connections:
        await asyncio.gather(*(use(connections, 0.1) for _ in range(2)))
        database.seconds = 0.7
        working = asyncio.ensure_future(use(connections, 0.3))
        with pytest.raises(TimeoutError):
            await use(connections, 0.1, TimeoutError())
        await asyncio.sleep(2)
        assert not (await working).closed


@in_loop
async def test_requests_are_served_in_their_order_again_after_an_overload() -> None:
    database = FakeDatabase(seconds=0.1)
    order = []

    async def request(number: int) -> None:
        await use(connections, 0.001)
        order.append(number)

    async with opened(database) as connections:
        with pytest.raises(TimeoutError):
            await use(connections, error=TimeoutError())
        await asyncio.sleep(1)
        await asyncio.gather(*map(request, range(5)))
    assert order == [0, 1, 2, 3, 4]


@pytest.mark.parametrize(("clients", "logon_s", "work_s"), [(14, 0.7, 0.6), (30, 0.25, 0.6), (30, 0.7, 0.3)])
def test_the_pool_recovers_from_a_backlog_on_a_slow_database(clients: int, logon_s: float, work_s: float) -> None:
    """As after a switchover: the pool is empty, and all clients have work. A full pool can serve them all in time."""
    failed_after_s = []

    async def send_requests(connections: ConnectionPool, delay: float) -> None:
        began = now()
        await asyncio.sleep(delay)
        while now() - began < 60:
            deadline = now() + 2
            try:
                async with connections.acquire(deadline), asyncio.timeout_at(deadline):
                    await asyncio.sleep(work_s * (10 if now() - began < 3 else 1))
            except TimeoutError, RetryableNotExecutedError:
                failed_after_s.append(now() - began)
                await asyncio.sleep(0.2)

    async def run() -> None:
        async with opened(FakeDatabase(logon_s), HisSettings("nowhere", "his", Path("none"))) as connections:
            await asyncio.gather(*(send_requests(connections, 2 * number / clients) for number in range(clients)))

    jumping_clock.run(run())
    assert max(failed_after_s) < 40


@in_loop
async def test_a_program_without_requests_rarely_tries_a_closed_database() -> None:
    database = FakeDatabase()
    database.refuses = True
    async with opened(database) as connections:
        with pytest.raises(RetryableNotExecutedError):
            await use(connections)  # the last request before the clients leave for the other site
        database.refusals = 0
        await asyncio.sleep(10)
        assert database.refusals <= 11
        database.refuses = False
        await asyncio.sleep(2)
        assert database.logons == 1


@pytest.mark.parametrize("idle_s", [0.01, 0.1, 0.5, 5.3])
def test_the_first_request_of_an_idle_program_does_not_wait_for_its_next_try(idle_s: float) -> None:
    async def run() -> None:
        database = FakeDatabase()
        database.refuses = True
        async with opened(database) as connections:
            await asyncio.sleep(idle_s)
            database.refuses = False
            async with asyncio.timeout(0.1):
                await use(connections)

    jumping_clock.run(run())


async def check_health(runner: IdempotentOperationRunner, delay: float) -> None:
    await asyncio.sleep(delay)
    await runner.commit_test_write("CE00", "UPDATE health_checks SET checked_at = NULL WHERE instance = :1")


@pytest.mark.parametrize("commit_s", [0.1, 0.3, 0.9])
def test_health_checks_that_come_faster_than_commits_neither_fail_nor_cost_connections(commit_s: float) -> None:
    """As in the second site, where one server gets the probes of all client groups."""

    async def run() -> None:
        database = FakeDatabase()
        database.statement_s = commit_s
        async with opened(database) as connections:
            runner = IdempotentOperationRunner(connections, SETTINGS)
            await asyncio.gather(*(check_health(runner, 0.06 * number) for number in range(100)))
            assert database.logons == 1

    jumping_clock.run(run())


@in_loop
async def test_a_health_check_does_not_rely_on_an_earlier_or_a_failed_write() -> None:
    database = FakeDatabase()
    database.statement_s = 0.5
    async with opened(database) as connections:
        runner = IdempotentOperationRunner(connections, SETTINGS)
        checks = asyncio.gather(*(check_health(runner, delay) for delay in (0, 0.2, 0.3)), return_exceptions=True)
        await asyncio.sleep(0.1)
        database.statement_s = 60
        first, *later = await checks
    assert first is None
    assert all(isinstance(outcome, RetryableNotExecutedError) for outcome in later)
