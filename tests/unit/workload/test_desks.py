"""The clients against a fake HIS: their requests, their records, and stopping."""

import resource
import time
from collections.abc import Callable
from dataclasses import replace
from pathlib import Path

import pytest

from lab.core.errors import BadInput, StepFailed
from lab.core.wait import wait_until
from lab.plan.areas import HospitalArea
from lab.results.history import (
    ClientRequestState,
    LedgerRecord,
    first_success_per_operation,
    load_write_request_records,
    read_ledger,
)
from lab.sample.operations import COMMON_OPERATIONS, OPERATION_TABLES, PATHS
from lab.workload.config import (
    RateAndTimeouts,
    RedirectClientsMessage,
    ResumeClientsMessage,
    WorkloadConfig,
    parse_workload_config_json,
)
from lab.workload.process import ClientsCrashed, WorkloadProcess

from .fake_his import FakeHis, fake_his

pytestmark = pytest.mark.slow
OUTPATIENT = {operation for operation in PATHS if operation not in COMMON_OPERATIONS[HospitalArea.INPATIENT]}
QUICK = RateAndTimeouts(visits_per_second=20, request_timeout=10, retry_after=0.05)
IMPATIENT = replace(QUICK, request_timeout=0.3)
LONG = 60  # seconds


def _desks(
    tmp_path: Path, server: FakeHis, pace: RateAndTimeouts = QUICK, area: HospitalArea = HospitalArea.OUTPATIENT
) -> WorkloadProcess:
    history, areas = str(tmp_path / "history.jsonl"), {"appserver-1": area}
    every_visit = {"appserver-1": COMMON_OPERATIONS[area]}
    config = WorkloadConfig({"appserver-1": server.url}, time.monotonic(), history, "t1", 1, pace, areas, every_visit)
    return WorkloadProcess(config, tmp_path / "desks.log", "lab.sample.clients")


def _records(clients: WorkloadProcess, wanted: Callable[[LedgerRecord], bool]) -> list[LedgerRecord]:
    path = Path(clients.config.history)
    return [record for record in (load_write_request_records(path) if path.exists() else []) if wanted(record)]


@pytest.mark.parametrize("area", HospitalArea)
def test_patients_walk_through_every_department(tmp_path: Path, area: HospitalArea) -> None:
    wanted = OUTPATIENT if area is HospitalArea.OUTPATIENT else set(COMMON_OPERATIONS[area])
    with fake_his() as his, _desks(tmp_path, his, area=area) as clients:
        assert clients.expected_operations(["appserver-1"]) == {
            ("appserver-1", operation) for operation in COMMON_OPERATIONS[area]
        }
        wait_until(
            lambda: all(clients.count_acknowledged()["appserver-1", operation] >= 2 for operation in wanted),
            LONG,
            "two patients to be served",
        )
    answers = first_success_per_operation(load_write_request_records(tmp_path / "history.jsonl"))
    assert {record.operation for record in answers} == wanted
    assert {record.key for record in answers} == set(his.rows)


def test_expected_load_follows_redirected_clients(tmp_path: Path) -> None:
    with fake_his() as his, _desks(tmp_path, his) as clients:
        clients.redirect(RedirectClientsMessage("appserver-1", "appserver-3", his.url))
        assert clients.expected_operations(["appserver-1"]) == set()
        assert ("appserver-3", "charge") in clients.expected_operations(["appserver-3"])
        wait_until(
            lambda: clients.count_acknowledged()["appserver-3", "register"] >= 1, LONG, "a registration over there"
        )


def test_every_operation_has_an_area_a_path_and_a_table() -> None:
    assert set(PATHS) == set(OPERATION_TABLES) == OUTPATIENT | set(COMMON_OPERATIONS[HospitalArea.INPATIENT])


def test_every_request_has_an_outcome_after_clients_stop(tmp_path: Path) -> None:
    with fake_his() as his, _desks(tmp_path, his) as clients:
        wait_until(lambda: clients.count_acknowledged()["appserver-1", "register"] >= 5, LONG, "five registrations")
    records = load_write_request_records(tmp_path / "history.jsonl")
    sent = {(r.key, r.attempt) for r in records if r.phase is ClientRequestState.INVOKE}
    assert sent == {(r.key, r.attempt) for r in records if r.phase is not ClientRequestState.INVOKE}


def test_paused_clients_resume_in_the_next_ledger(tmp_path: Path) -> None:
    crowded = replace(QUICK, visits_per_second=200)  # so that there is always a line
    with fake_his() as his, _desks(tmp_path, his, crowded) as clients:
        wait_until(lambda: clients.count_acknowledged()["appserver-1", "charge"] >= 3, 60, "three charges")
        clients.pause()
        done, whole = len(his.rows), (tmp_path / "history.jsonl").read_bytes()
        assert {
            record.key for record in first_success_per_operation(load_write_request_records(tmp_path / "history.jsonl"))
        } == set(his.rows)
        clients.resume(ResumeClientsMessage(str(tmp_path / "next.jsonl"), time.monotonic() - 3600, "t2"))
        wait_until(
            lambda: _records(clients, lambda r: r.phase is ClientRequestState.OK and r.key[:2] == "t2"),
            60,
            "a newcomer",
        )
    assert (tmp_path / "history.jsonl").read_bytes() == whole
    later = first_success_per_operation(load_write_request_records(tmp_path / "next.jsonl"))
    assert len(later) == len(his.rows) - done, "it has a clock of its own"
    assert later[0].time > 3600, "it has a clock of its own"
    assert {record.key[:2] for record in later} == {"t1", "t2"}, "who was in line is served first"


def test_reseeded_clients_send_the_same_patients_regardless_of_history(tmp_path: Path) -> None:
    def sent_after(served: int) -> set[str]:
        (folder := tmp_path / str(served)).mkdir()
        with fake_his() as his, _desks(folder, his) as clients:
            wait_until(lambda: clients.count_acknowledged()["appserver-1", "register"] >= served, LONG, "registrations")
            clients.pause()
            clients.resume(ResumeClientsMessage(str(folder / "next.jsonl"), time.monotonic(), "t2", seed=2))
            wait_until(lambda: clients.count_acknowledged()["appserver-1", "register"] >= 12, LONG, "twelve more")
        return {
            str(record.request) for record in _records(clients, lambda r: r.operation == "register" and bool(r.request))
        }

    named = {request for request in sent_after(1) & sent_after(20) if "name" in request}
    assert len(named) >= 2, "only a patient who was at a window already may differ"


def test_a_503_is_certainly_not_done_and_sent_again_with_the_same_key(tmp_path: Path) -> None:
    with fake_his() as his, _desks(tmp_path, his) as clients:
        his.mode = "503"
        failed = wait_until(lambda: _records(clients, lambda r: r.phase is ClientRequestState.FAIL), LONG, "a refusal")
        his.mode = "ok"
        key = failed[0].key
        again = wait_until(
            lambda: _records(clients, lambda r: r.key == key and r.phase is ClientRequestState.OK), LONG, "the retry"
        )
    assert (failed[0].error or "").startswith("503")
    assert again[0].attempt > 1


def test_no_response_is_unknown_until_the_retry_confirms_it(tmp_path: Path) -> None:
    with fake_his() as his, _desks(tmp_path, his, IMPATIENT) as clients:
        his.mode = "silent"
        unknown = wait_until(
            lambda: _records(clients, lambda r: r.phase is ClientRequestState.INFO), LONG, "a time-out"
        )
        his.mode = "ok"
        key = unknown[0].key
        learnt = wait_until(
            lambda: _records(clients, lambda r: r.key == key and r.phase is ClientRequestState.OK), LONG, "the retry"
        )
    assert (unknown[0].error or "").startswith("timeout")
    assert learnt[0].response is not None
    assert learnt[0].response["replayed"] is True


def test_a_rule_of_business_is_never_tried_again(tmp_path: Path) -> None:
    with fake_his() as his, _desks(tmp_path, his) as clients:
        his.mode = "409"
        refused = wait_until(lambda: _records(clients, lambda r: r.phase is ClientRequestState.FAIL), LONG, "a refusal")
    key = refused[0].key
    assert len([r for r in load_write_request_records(tmp_path / "history.jsonl") if r.key == key]) == 2


def test_a_server_that_is_gone_gives_certain_failures(tmp_path: Path) -> None:
    with fake_his() as his, _desks(tmp_path, his) as clients:
        wait_until(lambda: clients.count_acknowledged()["appserver-1", "register"] >= 1, LONG, "one registration")
        his.shutdown()
        his.server_close()
        outcome = wait_until(
            lambda: _records(clients, lambda r: "ConnectError" in (r.error or "")), LONG, "a refused connection"
        )
    assert outcome[0].phase is ClientRequestState.FAIL


def test_clients_killed_by_a_signal_report_the_signal(tmp_path: Path) -> None:
    with fake_his() as his:
        url_of_nothing = his.url
    config = WorkloadConfig(
        {"appserver-1": url_of_nothing},
        time.monotonic(),
        str(tmp_path / "h.jsonl"),
        areas={"appserver-1": HospitalArea.OUTPATIENT},
    )
    with WorkloadProcess(config, tmp_path / "desks.log", "lab.sample.clients") as clients:
        assert clients._process is not None
        clients._process.kill()
        clients._process.wait()
        with pytest.raises(ClientsCrashed, match="SIGKILL"):
            clients.count_acknowledged()


def test_workload_config_survives_serialization() -> None:
    config = WorkloadConfig({"appserver-1": "http://127.0.0.1:1"}, 12.5, "/tmp/h", "r", 7, QUICK)
    assert parse_workload_config_json(config.as_json()) == config


def test_a_zero_pace_is_refused() -> None:
    with pytest.raises(BadInput, match="visits_per_second"):
        RateAndTimeouts(visits_per_second=0)


def test_lookups_are_repeated_and_recorded_apart_from_business(tmp_path: Path) -> None:
    def paths() -> list[str]:
        requests = (record.request for record in read_ledger(tmp_path / "history.jsonl"))
        return [request["path"] for request in requests if request.get("view") == "record"]

    with fake_his() as his:
        clients = _desks(tmp_path, his)
        with replace(clients, config=replace(clients.config, probed=True)):
            wait_until(lambda: len(set(sent := paths())) < len(sent), LONG, "a repeated lookup")
    assert {record.operation for record in load_write_request_records(tmp_path / "history.jsonl")} <= OUTPATIENT


@pytest.mark.parametrize("moment", ["serving", "pausing", "closing"])
def test_clients_that_cannot_write_their_ledger_stop_and_report_it(tmp_path: Path, moment: str) -> None:
    errors: list[str] = []
    ledger = tmp_path / "history.jsonl"
    with fake_his() as his, replace(_desks(tmp_path, his), on_write_error=errors.append) as clients:
        wait_until(lambda: clients.count_acknowledged().total() > 10, LONG, "some operations")
        size = ledger.stat().st_size + (100 if moment == "serving" else 0)
        resource.prlimit(clients._process.pid, resource.RLIMIT_FSIZE, (size, size))
        if moment == "serving":
            with pytest.raises(StepFailed, match="The ledger could not be written"):
                wait_until(lambda: not clients.read_records(), LONG, "the clients to stop")
        if moment == "pausing":
            with pytest.raises(StepFailed):
                clients.pause()
    assert errors == ["[Errno 27] File too large"]
    assert ledger.read_bytes().endswith(b"}\n")
    assert b'{"end"' not in ledger.read_bytes()
