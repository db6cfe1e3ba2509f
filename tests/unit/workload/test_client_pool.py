"""The queues of the client pool."""

import asyncio
from contextlib import closing
from pathlib import Path
from unittest.mock import AsyncMock, Mock

import httpx
import pytest

from lab.core.wait import deliberate_sleep_async
from lab.results.history import read_ledger
from lab.sample.operations import PATHS
from lab.workload import clients as workload
from lab.workload.client_pool import END_OF_VISIT, ClientPool, PatientVisitStep, SendRequestCallback, Visit
from lab.workload.config import RateAndTimeouts, ResumeClientsMessage, RushPhase, UseProgramMessage
from lab.workload.executor import RequestExecutor
from lab.workload.ledger import ClientRequestLogWriter


def test_a_restart_clears_the_queues() -> None:
    pool = ClientPool(
        "appserver-1",
        "run",
        Mock(),
        RateAndTimeouts(),
        [],
        waiting={line: asyncio.Queue() for line in ("doctor", "pay")},
    )
    for number, line in enumerate([*pool.waiting.values()] * 2):
        line.put_nowait({"number": number})
    pool.reseed_and_clear_visit_queues("seed")
    assert [line.qsize() for line in pool.waiting.values()] == [0, 0]


@pytest.mark.parametrize("url", ["http://app", "http://10.0.0.1:80"])
def test_clients_that_left_a_failed_program_are_spread_again(url: str) -> None:
    def move_to_b(request: httpx.Request) -> httpx.Response:
        return httpx.Response(200, headers={"Set-Cookie": "CE=b; path=/; HttpOnly"}, text=request.headers["Cookie"])

    def list_sent_cookies() -> list[str]:
        return [asyncio.run(client.get("/api/desks")).text for client in clients]

    clients = [httpx.AsyncClient(transport=httpx.MockTransport(move_to_b), base_url=url) for _ in range(3)]
    executors = [RequestExecutor("app", client, Mock(), RateAndTimeouts(), PATHS) for client in clients]
    pool = ClientPool("app", "run", Mock(), RateAndTimeouts(), executors, sticky_cookies=("CE=a", "CE=b"))
    for _run in range(2):
        pool.spread_over_programs()
        assert list_sent_cookies() == ["CE=a", "CE=b", "CE=a"]
        assert list_sent_cookies() == ["CE=b"] * 3


@pytest.mark.parametrize(("server", "cookie"), [("app", "b"), ("other", None)])
def test_all_clients_of_the_named_server_can_be_moved_to_one_program(server: str, cookie: str | None) -> None:
    clients = [httpx.AsyncClient(base_url="http://app") for _ in range(3)]
    executors = [RequestExecutor("app", client, Mock(), RateAndTimeouts(), PATHS) for client in clients]
    pool = ClientPool("app", "run", Mock(), RateAndTimeouts(), executors, sticky_cookies=("CE=a", "CE=b"))
    pool.use_program(UseProgramMessage(server, "CE=b", all_clients=True))
    assert [client.cookies.get("CE") for client in clients] == [cookie] * 3


def test_the_next_run_spreads_the_clients_even_with_the_same_seed(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(workload, "parse_message", lambda _: ResumeClientsMessage("ledger", 0.0, "next", 1))
    pool, messages = Mock(ClientPool), Mock(get=AsyncMock(side_effect=["resume", EOFError]))
    with pytest.raises(EOFError):
        asyncio.run(workload._handle_control_messages([pool], Mock(), messages, seed=1))
    pool.spread_over_programs.assert_called_once()


@pytest.mark.parametrize(("lost_key", "attempts"), [("run-app-1-register", 1), ("run-app-11-register", 2)])
def test_only_a_visit_with_a_lost_operation_stops_retrying(tmp_path: Path, lost_key: str, attempts: int) -> None:
    statuses, ended = [200, 503, 200], asyncio.Event()

    def answer(request: httpx.Request) -> httpx.Response:
        if statuses[0] == 503:
            pool.abandon_visits([lost_key])
        return httpx.Response(statuses.pop(0), json={"id": 1})

    async def register_and_triage(visit: Visit, window: int, carry: SendRequestCallback) -> str:
        await carry("register", {})
        await carry("triage", {})
        ended.set()
        return END_OF_VISIT

    async def serve_one_visit() -> None:
        async with client, pool.open():
            await ended.wait()

    client = httpx.AsyncClient(transport=httpx.MockTransport(answer), base_url="http://app")
    pace, patients = (
        RateAndTimeouts(request_timeout=60, retry_after=0.01),
        Mock(seconds_to_next_arrival=lambda rate: 3600),
    )
    with closing(ClientRequestLogWriter(str(tmp_path / "ledger"), 0.0)) as ledger:
        executors = [RequestExecutor("app", client, ledger, pace, PATHS)]
        pool = ClientPool("app", "run", patients, pace, executors, (PatientVisitStep("all", register_and_triage),))
        asyncio.run(serve_one_visit())
    assert read_ledger(tmp_path / "ledger")[-1].attempt == attempts


def test_a_backlog_and_its_retries_do_not_keep_a_server_overloaded(tmp_path: Path) -> None:
    async def answer(request: httpx.Request) -> httpx.Response:
        await deliberate_sleep_async(0)
        parallel.append(executor.in_flight)
        return httpx.Response(503 if len(parallel) <= 20 else 200, json={"id": 1})

    async def send_backlog() -> list:
        return await asyncio.gather(*(executor.execute("client", "register", str(key), {}) for key in range(20)))

    parallel: list[int] = []
    client = httpx.AsyncClient(transport=httpx.MockTransport(answer), base_url="http://app")
    with closing(ClientRequestLogWriter(str(tmp_path / "ledger"), 0.0)) as ledger:
        executor = RequestExecutor("app", client, ledger, RateAndTimeouts(request_timeout=60, retry_after=0.001), PATHS)
        assert all(asyncio.run(send_backlog()))
    assert max(parallel) == 2


def test_extra_patients_pay_only_when_the_fault_comes() -> None:
    register = AsyncMock(return_value="pay")
    pay = AsyncMock(return_value=END_OF_VISIT)
    steps = (PatientVisitStep("register", register), PatientVisitStep("pay", pay))
    without_arrivals = Mock(ledger=Mock(working=asyncio.Event()))
    pool = ClientPool("app", "run", Mock(), RateAndTimeouts(), [without_arrivals], steps, payment_line="pay")

    async def rush() -> None:
        async with pool.open():
            for phase, payments in ((RushPhase.QUEUE, 0), (RushPhase.SERVE, workload.RUSH_VISITS)):
                workload._rush([pool], phase)
                for _turn in range(10):
                    await deliberate_sleep_async(0)
                assert (register.call_count, pay.call_count) == (workload.RUSH_VISITS, payments)

    asyncio.run(rush())


@pytest.mark.parametrize(("statuses", "phases"), [([201, 200], ["ok"]), ([201, 503, 200], ["info", "ok"])])
def test_a_payment_that_loses_its_answer_is_sent_again_and_is_in_doubt(statuses, phases, tmp_path: Path) -> None:
    answer = Mock(side_effect=[httpx.Response(status, json={"error": {"code": "not_done"}}) for status in statuses])
    client = httpx.AsyncClient(transport=httpx.MockTransport(answer), base_url="http://app")
    with closing(ClientRequestLogWriter(str(tmp_path / "ledger"), 0)) as ledger:
        executor = RequestExecutor("app", client, ledger, RateAndTimeouts(), PATHS)
        asyncio.run(executor.execute("cashier", "charge", "key", {}, loses_answer=Mock(side_effect=[True, False])))
    assert answer.call_count == len(statuses)
    assert [record.phase for record in read_ledger(tmp_path / "ledger")[1::2]] == phases
