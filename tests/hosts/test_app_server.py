"""The application servers: one program may stop unnoticed, both may not."""

import json
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor

import httpx
import pytest

from lab.core.wait import wait_until
from lab.provision.hospital import SiteReplica
from lab.sample.faults.bad_release import BROKEN, SCRIPT
from lab.sample.faults.broken_program import FAULTS
from lab.sample.operations import PATHS

pytestmark = pytest.mark.lab
SERVER = "appserver-1"
PROGRAMS = ("ce@00", "ce@01")
AFTERWARDS = 1.5  # seconds: longer than the checks need to find a program dead
KILLS = 3
AT_MOST_ONE = ([], [504])  # what was sent in the moment in which a program closes


@pytest.fixture
def desk(lab: SiteReplica) -> Iterator[httpx.Client]:
    """Provide a client of one application server, which has both its programs again afterwards."""
    address = lab.topology.hosts[SERVER].addresses["lan"]
    try:
        with httpx.Client(base_url=f"http://{address}", timeout=6, trust_env=False) as client:
            yield client
            lab.exec(SERVER, ["systemctl", "start", *PROGRAMS])
            wait_until(lambda: instances(client) == {"CE00", "CE01"}, 60, "both programs behind the HttpServer")
    finally:
        lab.exec(SERVER, ["systemctl", "start", *PROGRAMS])


def health(client: httpx.Client) -> httpx.Response:
    """Send a test transaction through the HttpServer as a new client."""
    client.cookies.clear()
    return client.get("/health")


def instances(client: httpx.Client) -> set[str]:
    return {str(health(client).json().get("instance")) for _ in range(6)}


def outcome(client: httpx.Client) -> int:
    """Return a request's status, treating a broken connection like a 504."""
    try:
        return health(client).status_code
    except httpx.RemoteProtocolError:
        return 504


def during(lab: SiteReplica, desk: httpx.Client, command: list[str]) -> list[int]:
    """Collect request statuses before, during and after a command on the server."""
    with ThreadPoolExecutor(1) as pool:
        running = pool.submit(lab.exec, SERVER, command)
        answers = [outcome(desk) for _ in range(60)]
        while not running.done():
            answers.append(outcome(desk))
        running.result()
    end = time.monotonic() + AFTERWARDS
    while time.monotonic() < end:
        answers.append(outcome(desk))
    return answers


def not_done(answers: list[int]) -> list[int]:
    """Return the unsuccessful statuses."""
    return [status for status in answers if status != 200]


def thinks(lab: SiteReplica, program: str) -> str:
    """Return a program's state according to the HttpServer."""
    return lab.exec(SERVER, ["/opt/his/httpserver", "state", program[-2:]]).stdout.strip()


def test_no_request_fails_while_one_program_is_stopped(lab: SiteReplica, desk: httpx.Client) -> None:
    assert set(during(lab, desk, ["systemctl", "stop", "ce@00"])) == {200}
    assert thinks(lab, "ce@00") == "DRAIN", "neither found dead nor taken for well"
    assert set(during(lab, desk, ["systemctl", "start", "ce@00"])) == {200}
    assert thinks(lab, "ce@00") == "UP"


def test_a_sticky_client_leaves_a_program_before_it_stops(lab: SiteReplica, desk: httpx.Client) -> None:
    wait_until(lambda: health(desk).json().get("instance") == "CE00", 60, "the cookie of CE00")
    try:
        lab.exec(SERVER, ["/opt/his/httpserver", "out", "00"])
        assert desk.get("/alive").json()["instance"] == "CE01"
    finally:
        lab.exec(SERVER, ["/opt/his/httpserver", "in", "00"])
    assert desk.cookies["HIS_CE"] == "ce01"
    assert "set-cookie" not in desk.get("/alive", headers={"Cookie": "HIS_CE=ce00"}).headers, "it keeps clients again"


def test_both_programs_are_restarted_one_by_one(lab: SiteReplica, desk: httpx.Client) -> None:
    assert not_done(during(lab, desk, ["/opt/his/release", "restart"])) in AT_MOST_ONE


def test_a_broken_release_is_rolled_back(lab: SiteReplica, desk: httpx.Client) -> None:
    status = json.loads(lab.exec(SERVER, ["/opt/his/release", "status"]).stdout)
    try:
        answers = during(lab, desk, SCRIPT.argv("inject", BROKEN))
    finally:
        lab.exec(SERVER, SCRIPT.argv("heal", BROKEN), timeout=180)
    assert not_done(answers) in AT_MOST_ONE
    assert json.loads(lab.exec(SERVER, ["/opt/his/release", "status"]).stdout) == status


def found_dead(lab: SiteReplica, program: str) -> int:
    """Return how often the HttpServer's checks found a program dead."""
    log = lab.exec(SERVER, ["journalctl", "-u", "haproxy", "-o", "cat", "--no-pager"]).stdout
    return log.count(f"Server ce/ce{program[-2:]} is DOWN")


def test_a_killed_program_costs_at_most_the_request_it_was_doing(lab: SiteReplica, desk: httpx.Client) -> None:
    times = []
    for _ in range(KILLS):
        before = found_dead(lab, "ce@01")
        answers = during(lab, desk, ["systemctl", "kill", "-s", "KILL", "ce@01"])
        wait_until(lambda: instances(desk) == {"CE00", "CE01"}, 60, "the killed program to be back")
        assert not_done(answers) in AT_MOST_ONE
        times.append(found_dead(lab, "ce@01") - before)
    assert 0 in times, "its unit tells the HttpServer before the checks find out, which may cost another request"


def test_a_program_in_backoff_gets_no_requests(lab: SiteReplica, desk: httpx.Client) -> None:
    """Simulate the backoff of a program that exited after repeated errors."""
    served: list[set[str]] = []
    try:
        lab.exec(SERVER, ["sh", "-c", "echo 1 > /run/his-01/ends && systemctl --no-block restart ce@01"])
        wait_until(lambda: thinks(lab, "ce@01") == "DRAIN", 60, "the program to be taken out")
        wait_until(lambda: served.append(instances(desk)) or thinks(lab, "ce@01") == "UP", 30, "its rest to end")
    finally:
        lab.exec(SERVER, ["rm", "-f", "/run/his-01/ends"])
    assert len(served) > 1, served
    assert all(names == {"CE00"} for names in served[:-1]), served


def test_the_only_client_of_a_failing_program_is_moved_to_the_other(lab: SiteReplica, desk: httpx.Client) -> None:
    """No second operation fails, so the program does not end itself."""
    (fault,) = [fault for fault in FAULTS if fault.name == "error-ce01"]
    unknown_prescription = {"prescription_id": 999_999_999, "cashier_id": 1}
    statuses = []
    try:
        fault.inject(lab, SERVER)
        wait_until(lambda: health(desk).json().get("instance") == "CE01", 60, "the cookie of CE01")
        for _ in range(6):
            answer = desk.post(PATHS["charge"], json=unknown_prescription, headers={"Idempotency-Key": "1" * 32})
            statuses.append(answer.status_code)
        assert thinks(lab, "ce@01") == "UP"
    finally:
        fault.heal(lab, SERVER)
    assert statuses == [500] * 5 + [404]


def test_with_both_programs_stopped_requests_fail_as_not_done(lab: SiteReplica, desk: httpx.Client) -> None:
    lab.exec(SERVER, ["systemctl", "stop", *PROGRAMS])
    answer = health(desk)
    assert answer.status_code == 503
    assert answer.json()["error"]["code"] == "not_done"


def test_the_password_is_readable_by_the_programs_only(lab: SiteReplica) -> None:
    access = lab.exec(SERVER, ["stat", "-c", "%a %U:%G", "/etc/his/password", "/etc/his/ce.env"]).stdout
    assert access.split("\n")[:2] == ["640 root:his", "640 root:his"]


def test_a_planned_stop_answers_the_request_in_progress(lab: SiteReplica, desk: httpx.Client) -> None:
    def body() -> Iterator[bytes]:
        yield b"{"
        lab.exec(SERVER, ["sh", "-c", "sleep 0.2; systemctl stop --no-block haproxy; sleep 0.5"])
        yield b"}"

    try:
        assert desk.post(PATHS["register"], content=body(), headers={"Idempotency-Key": "0" * 32}).is_client_error
    finally:
        lab.exec(SERVER, ["systemctl", "start", "haproxy"])
