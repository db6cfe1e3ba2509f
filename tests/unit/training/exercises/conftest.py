"""An exercise's room without a replica: two fake applications, the real gateway, and a real ledger."""

import re
import time
from collections.abc import Iterator
from contextlib import ExitStack
from dataclasses import dataclass
from pathlib import Path

import pytest
from fastapi.testclient import TestClient

from lab.core.wait import wait_until
from lab.results.history import LedgerRecord, load_write_request_records
from lab.sample.operations import PATHS
from lab.sample.workplaces import WORKPLACES
from lab.training.exercises.coordinator import ExerciseCoordinator
from lab.training.exercises.desk import ParticipantServiceDesk
from lab.training.exercises.folder import FILE, ExerciseFolder
from lab.training.exercises.gateway import ExerciseWebGateway
from lab.training.exercises.relay import ParticipantRequestProxy
from lab.training.exercises.state import ExerciseState, SystemInUse
from lab.workload.config import RateAndTimeouts
from lab.workload.ledger import ClientRequestLogWriter
from tests.sample_site import SAMPLE
from tests.unit.workload.fake_his import LISTS, FakeHis, fake_his

RUN = "0a1b2c3d-4e5f"


@dataclass
class ExerciseDriver:
    """An exercise under test. browser: has no cookie of its own; each request brings that of its seat."""

    folder: ExerciseFolder
    coordinator: ExerciseCoordinator
    browser: TestClient
    systems: dict[SystemInUse, FakeHis]

    def __post_init__(self) -> None:
        self.exercise, self.seats = self.coordinator.exercise, {seat.name: seat for seat in self.folder.programme.seats}
        self.cookies: dict[str, str] = {}

    def ask(self, seat: str, path: str, body: object = None, **headers: str):
        if seat not in self.cookies:
            scanned = self.browser.get(self.folder.sign_in_url(self.seats[seat]))
            self.cookies[seat] = scanned.headers["set-cookie"].partition(";")[0]
            self.browser.cookies.clear()
        headers = {"cookie": self.cookies[seat], **{name.replace("_", "-"): value for name, value in headers.items()}}
        return self.browser.request("GET" if body is None else "POST", path, json=body, headers=headers)

    def page(self, seat: str) -> str:
        return self.ask(seat, f"/as/{self.seats[seat].role}").raise_for_status().text

    def do(self, seat: str, what: str, **values: object) -> str:
        """Perform an action; return the reason for a refusal, or an empty string."""
        answer = self.ask(seat, f"/as/{self.seats[seat].role}", {"what": what, **values})
        return "" if answer.status_code == 204 else answer.json()["error"]["message"]

    def desk(self, seat: str) -> ParticipantServiceDesk:
        return self.coordinator.desks[self.seats[seat]]

    def errand(self, seat: str):
        wait_until(lambda: "<dl" in self.page(seat), 60, "a patient", interval=0.01)
        return self.desk(seat).case.errand

    def serve(self, seat: str, key: str = ""):
        errand = self.errand(seat)
        return self.ask(seat, errand.path, errand.body, idempotency_key=key or str(time.monotonic_ns()))

    def inject(self) -> None:
        self.exercise.record_outage_start()
        self.exercise.start_watching_for_recovery()

    def declare(self, level: int) -> str:
        return self.do("command-1", "declare", number=level, who="王院长", said="修不好")

    def go_down_to_paper(self) -> None:
        self.inject()
        assert self.declare(2) == self.do("information-centre-1", "tell") == ""
        self.inject()
        assert self.declare(1) == ""

    @property
    def ledger(self) -> list[LedgerRecord]:
        return load_write_request_records(self.folder.path / "history.jsonl")


@pytest.fixture
def folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch, request: pytest.FixtureRequest) -> ExerciseFolder:
    """An exercise in Chinese. Its parameter, if any, has the departments."""
    for name, value in {"STATE": tmp_path / "state", "RUNS": tmp_path / "runs", "LANG": "en"}.items():
        monkeypatch.setenv(f"LAB_{name}", str(value))
    text = Path(__file__).with_name(FILE).read_text(encoding="utf-8")
    text = re.sub("departments: .*", f"departments: {request.param}", text) if hasattr(request, "param") else text
    (tmp_path / FILE).write_text(text, encoding="utf-8")
    return ExerciseFolder.read(tmp_path, SAMPLE)


@pytest.fixture(scope="module")
def applications() -> Iterator[dict[SystemInUse, FakeHis]]:
    with ExitStack() as stack:
        yield {system: stack.enter_context(fake_his()) for system in (SystemInUse.MAIN, SystemInUse.EMERGENCY)}


@pytest.fixture
def hall(
    folder: ExerciseFolder, applications: dict[SystemInUse, FakeHis], monkeypatch: pytest.MonkeyPatch
) -> ExerciseCoordinator:
    monkeypatch.setattr(
        "lab.training.exercises.relay.COLLEAGUE_PACE",
        RateAndTimeouts(request_timeout=60, retry_after=0.01, patience=0.01),
    )
    for application in applications.values():
        application.mode, application.rows = "ok", {}
    ledger = ClientRequestLogWriter(str(folder.path / "history.jsonl"), time.monotonic())
    exercise = ExerciseState(
        folder.programme, folder.programme.build_run_json_entry(SAMPLE, trial=False), ledger.elapsed_seconds
    )
    relay = ParticipantRequestProxy(ledger, RUN, lambda system, _: (system.value, applications[system].url), PATHS)
    made = ExerciseCoordinator(
        exercise,
        relay,
        SAMPLE.paper_forms_by_role,
        lambda: exercise.record_system_switch(SystemInUse.EMERGENCY),
        lambda: None,
    )
    made.create_participant_service_desks(WORKPLACES, LISTS)
    return made


@pytest.fixture
def room(
    folder: ExerciseFolder, hall: ExerciseCoordinator, applications: dict[SystemInUse, FakeHis]
) -> Iterator[ExerciseDriver]:
    app = ExerciseWebGateway(
        hall, {seat: folder.participant_sign_in_code(seat) for seat in folder.programme.seats}
    ).create_web_app()
    with TestClient(app, folder.programme.url, follow_redirects=False) as browser:
        yield ExerciseDriver(folder, hall, browser, applications)
        browser.portal.call(hall.shut_down)
