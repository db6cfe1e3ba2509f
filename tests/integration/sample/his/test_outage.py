"""The HIS while its database is slow, frozen, and taken over, over a real connection, on a busy processor."""

import asyncio
import logging
import multiprocessing
import os
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor, wait
from contextlib import contextmanager
from dataclasses import replace
from functools import partial
from uuid import uuid4

import oracledb
import pytest
from starlette.testclient import TestClient

from lab.core.wait import wait_until
from lab.sample.his.app import make_app
from lab.services.dbclient.connections import ConnectionPool
from standin.tests.wire.valve import Valve

from .hospital import Hospital, hospital_of_its_own

LONG = 60  # seconds


@pytest.fixture(scope="module")
def hospital(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Hospital]:
    with hospital_of_its_own(tmp_path_factory.mktemp("his") / "password") as hospital:
        yield hospital


@pytest.fixture
def valve(hospital: Hospital) -> Iterator[Valve]:
    with Valve(hospital.server.port) as valve:
        yield valve


@pytest.fixture
def program(hospital: Hospital, valve: Valve) -> Iterator[TestClient]:
    """Provide one program with the times of a real server, behind the valve."""
    settings = replace(hospital.settings, dsn=f"127.0.0.1:{valve.port}/XEPDB1", request_timeout=2.0, call_timeout=1.5)
    with TestClient(make_app(settings)) as client:
        wait_until(lambda: client.get("/health").status_code == 200, LONG, "the program's first connection")
        yield client


def _burn(until: float) -> None:
    os.nice(10)
    while time.monotonic() < until:
        sum(range(10_000))


@contextmanager
def busy_processor(seconds: float) -> Iterator[None]:
    burners = [multiprocessing.Process(target=_burn, args=(time.monotonic() + seconds,)) for _ in range(2)]
    for burner in burners:
        burner.start()
    yield
    for burner in burners:
        burner.join()


def healths(client: TestClient, count: int) -> list[int]:
    with ThreadPoolExecutor(count) as pool:
        return [response.status_code for response in pool.map(lambda _: client.get("/health"), range(count))]


def register(client: TestClient, hospital: Hospital, number: int) -> int:
    """Register the patient with this number, a little after the one before. Return the HTTP status."""
    time.sleep(number * 0.01)
    desks = hospital.desks
    body = {
        "schedule_id": desks["schedules"][0]["id"],
        "registrar_id": desks["registrars"][0],
        "patient_id": desks["patients"][number],
    }
    return client.post("/api/registrations", json=body, headers={"Idempotency-Key": uuid4().hex}).status_code


@pytest.mark.thorough
def test_timeouts_on_a_slow_database_do_not_become_an_outage(
    program: TestClient, valve: Valve, hospital: Hospital, caplog: pytest.LogCaptureFixture
) -> None:
    with busy_processor(4), caplog.at_level(logging.INFO, "his.connections"):
        valve.slow(0.4)
        with ThreadPoolExecutor(12) as pool:
            assert 503 in list(pool.map(partial(register, program, hospital), range(12)))
        valve.slow(0.0)
        wait_until(lambda: healths(program, 12) == [200] * 12, LONG, "everybody to be served again")
    assert "connection given up" in caplog.text
    assert caplog.text.count("database lost") <= 1


def test_a_frozen_database_causes_timeouts_but_no_logon_storm(program: TestClient, valve: Valve) -> None:
    healths(program, 8)
    valve.freeze()
    for _ in range(2):
        assert set(healths(program, 8)) <= {503}
    before = valve.accepted
    began = time.monotonic()
    healths(program, 8)
    assert valve.accepted - before <= 10 * (time.monotonic() - began)


def test_commits_resume_after_failover(program: TestClient, valve: Valve) -> None:
    healths(program, 8)
    valve.freeze()
    assert set(healths(program, 8)) <= {503}
    valve.open()
    wait_until(lambda: healths(program, 12) == [200] * 12, LONG, "commits after the takeover")


@pytest.mark.thorough
def test_a_stall_in_mid_transaction_leaves_no_lock_behind(
    program: TestClient, valve: Valve, hospital: Hospital
) -> None:
    """The database stands still for longer than the driver waits for its rollback, and then goes on as if nothing had
    been."""
    schedule = int(hospital.desks["schedules"][0]["id"])
    with ThreadPoolExecutor(8) as pool:
        under_way = [pool.submit(register, program, hospital, number) for number in range(8)]
        time.sleep(0.06)
        valve.freeze()
        assert {future.result() for future in under_way} & {503, 504}
        time.sleep(4.0)
        valve.thaw()
    wait_until(lambda: not locked(hospital, schedule), LONG, "the locks to be gone")
    wait_until(lambda: register(program, hospital, 0) == 201, LONG, "a registration")


def test_a_request_that_ends_while_its_call_is_being_broken_off_leaves_no_lock(
    program: TestClient, valve: Valve, hospital: Hospital
) -> None:
    """The cable is cut in mid-transaction. The call times out, then the request, and then the cable is back."""
    schedule = int(hospital.desks["schedules"][0]["id"])
    assert register(program, hospital, 9) == 201  # which makes the row
    pool = ConnectionPool(replace(hospital.settings, dsn=f"127.0.0.1:{valve.port}/XEPDB1", call_timeout=0.5))

    async def give_up_a_transaction() -> None:
        with pytest.raises(TimeoutError):
            async with pool.acquire(asyncio.get_running_loop().time() + 10 * LONG) as connection:
                await connection.execute("UPDATE queue_numbers SET issued = issued WHERE schedule_id = :1", [schedule])
                assert locked(hospital, schedule)
                valve.freeze()
                async with asyncio.timeout(0.75):
                    await connection.execute("SELECT 1 FROM dual")
        await asyncio.sleep(0.3)  # the pool has begun to close the connection
        valve.thaw()
        await asyncio.to_thread(wait_until, lambda: not locked(hospital, schedule), LONG, "the lock to be gone")
        await pool.stop()

    asyncio.run(give_up_a_transaction())


def locked(hospital: Hospital, schedule: int) -> bool:
    with hospital.connect() as connection, connection.cursor() as cursor:
        try:
            cursor.execute("SELECT issued FROM queue_numbers WHERE schedule_id = :1 FOR UPDATE NOWAIT", [schedule])
        except oracledb.DatabaseError as error:
            assert error.args[0].code == 54
            return True
        return False


def test_the_first_health_check_passes_although_another_server_inserts_its_row(hospital: Hospital) -> None:
    settings = replace(hospital.settings, instance="NEW", request_timeout=LONG, call_timeout=LONG)
    with TestClient(make_app(settings)) as client, hospital.connect() as other, ThreadPoolExecutor(1) as pool:
        other.cursor().execute("INSERT INTO health_checks (instance) VALUES ('NEW')")
        answer = pool.submit(client.get, "/health")
        assert not wait([answer], timeout=2).done
        other.commit()
        assert answer.result().status_code == 200
