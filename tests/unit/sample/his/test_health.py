"""A program that keeps failing exits and backs off; database outages and user errors do not count."""

from pathlib import Path

import pytest
from starlette.testclient import TestClient

from lab.sample.his.app import make_app
from lab.sample.his.health import LATENCY_WINDOW_S, HealthMiddleware, HealthMonitor
from lab.services.dbclient.settings import HisSettings


class Clock:
    def __init__(self) -> None:
        self.time = 100.0

    def __call__(self) -> float:
        return self.time


class Program:
    """Successive processes of a program that share saved state."""

    def __init__(self, memory: Path) -> None:
        self.memory, self.clock, self.ends = memory, Clock(), 0
        self.vitality = self.begin()

    def begin(self) -> HealthMonitor:
        self.vitality = HealthMonitor(3, self.memory, self._end, self.clock)
        return self.vitality

    def _end(self) -> None:
        self.ends += 1

    def fail(self, times: int = 3) -> None:
        for number in range(times):
            self.vitality.record_response_and_exit_if_failing(500, f"{self.ends}-{number}")


@pytest.fixture
def program(tmp_path: Path) -> Program:
    return Program(tmp_path / "ends")


def test_consecutive_errors_stop_the_program_once(program: Program) -> None:
    assert program.vitality.healthy
    program.fail(7)
    assert not program.vitality.healthy
    assert program.ends == 1
    program.vitality.record_response_and_exit_if_failing(201, "late")
    assert not program.vitality.healthy, "it has decided"


def test_two_clients_with_repeated_errors_stop_the_program(program: Program) -> None:
    for operation in ("a", "a", "a", "a", "b"):
        assert program.vitality.healthy
        program.vitality.record_response_and_exit_if_failing(500, operation)
    assert not program.vitality.healthy
    assert program.ends == 1


def test_one_failing_request_does_not_stop_the_program(program: Program) -> None:
    for _ in range(20):
        program.vitality.record_response_and_exit_if_failing(500, "poison")
    assert program.vitality.healthy
    assert not program.ends


@pytest.mark.parametrize("between", [201, 200, 409, 422])
def test_a_success_or_refusal_resets_the_error_streak(program: Program, between: int) -> None:
    program.fail(2)
    program.vitality.record_response_and_exit_if_failing(between, "good")
    program.fail(2)
    assert program.vitality.healthy
    assert not program.ends


def test_a_database_outage_is_not_a_program_error(program: Program) -> None:
    for number in range(20):
        program.vitality.record_response_and_exit_if_failing(503 if number % 2 else 504, str(number))
    assert program.vitality.healthy
    assert not program.ends


def test_backoff_grows_and_success_resets_it(program: Program) -> None:
    rests = []
    for _ in range(6):
        program.fail()
        program.begin()
        begin = program.clock.time
        while not program.vitality.healthy:
            program.clock.time += 1
        rests.append(program.clock.time - begin)
    assert rests == [5, 10, 20, 40, 60, 60]
    program.vitality.record_response_and_exit_if_failing(201, "good")
    assert program.begin().healthy


def test_slowness_is_the_fastest_recent_response(program: Program) -> None:
    vitality, seen = program.vitality, []
    for status, seconds in ((201, 0.01), (201, 0.9), (504, 2.0), (409, 0.5), (201, 0.6), (201, 0.7), (201, 0.8)):
        vitality.record_response_and_exit_if_failing(status, "any", seconds)
        seen.append(vitality.fastest_recent_response_s)
    assert seen == [None, None, None, None, None, 0.01, 0.5]
    program.clock.time += LATENCY_WINDOW_S + 1
    assert vitality.fastest_recent_response_s is None


@pytest.mark.parametrize("text", ["", "many", "-4"])
def test_an_unreadable_state_file_is_ignored(tmp_path: Path, text: str) -> None:
    (tmp_path / "ends").write_text(text)
    assert HealthMonitor(3, tmp_path / "ends").healthy
    assert HealthMonitor(3, tmp_path / "missing" / "ends").healthy


def test_the_application_says_that_it_is_not_alive(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    (tmp_path / "password").write_text("secret")
    app = make_app(HisSettings("127.0.0.1:1/X", "his", tmp_path / "password"))
    ends: list[bool] = []
    app.state.vitality = HealthMonitor(2, None, lambda: ends.append(True))

    async def broken(*_: object) -> None:
        raise RuntimeError("a bad release")

    monkeypatch.setattr(app.state.operations, "run", broken)
    client = TestClient(HealthMiddleware(app, app.state.vitality), raise_server_exceptions=False)
    assert client.get("/alive").status_code == 200
    body = {"prescription_id": 1, "cashier_id": 1}
    for number in range(2):
        assert client.post("/api/charges", json=body, headers={"Idempotency-Key": str(number)}).status_code == 500
    assert client.get("/alive").status_code == 503
    assert ends == [True]
