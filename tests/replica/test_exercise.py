"""`lab exercise` on a replica: a whole afternoon in real browsers, sixty desks at once, a stranger, and a kill."""

import asyncio
import json
import os
import shutil
import signal
import socket
import statistics
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path

import docx
import httpx
import pytest
import yaml

from lab.cli import main
from lab.core.errors import LabError
from lab.core.wait import wait_until
from lab.health.runner import run_replica_health_checks
from lab.provision.hospital import SiteReplica
from lab.results.history import ClientRequestState
from lab.results.run_data import load_run_data
from lab.results.store import read_verdict_checking_signature
from lab.training.exercises.folder import FILE, ExerciseFolder
from lab.training.exercises.launcher import exercise_process_state, stop_exercise_and_wait
from lab.training.exercises.server import bind_web_server_socket
from tests.conftest import say
from tests.replica.exercise_load import PATIENTS, load
from tests.sample_site import SAMPLE

CHROMIUM = shutil.which("chromium")
pytestmark = [pytest.mark.lab, pytest.mark.thorough, pytest.mark.timeout(3600)]
LIGHT = {"executable_path": CHROMIUM, "args": ["--disable-gpu", "--disable-smooth-scrolling"]}
# Run on a server: the status of each path, with the cookie of the card that is scanned first, if any.
VISIT = """
import json, ssl, sys, urllib.request as web
browser = web.build_opener(web.HTTPSHandler(context=ssl._create_unverified_context()), web.HTTPCookieProcessor())
def status(address):
    try:
        return browser.open(address, timeout=30).status
    except web.HTTPError as error:
        return error.code
print(json.dumps([status(address) for address in json.load(sys.stdin)]))
"""


@pytest.fixture
def new(lab: SiteReplica, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator:
    """Makes an exercise in Chinese with these values; whatever is left open is closed."""
    monkeypatch.setenv("LAB_NAME", lab.settings.name)

    def make(**values) -> ExerciseFolder:
        assert main(["exercise", "new", str(path := tmp_path / "exercise"), "--defaults", "--lang", "zh"]) == 0
        with socket.create_server(("127.0.0.1", 0)) as free:
            values = {"port": free.getsockname()[1], "pause": 8, **values}
        (path / FILE).write_text(yaml.safe_dump(yaml.safe_load((path / FILE).read_text()) | values, sort_keys=False))
        return ExerciseFolder.read(path, SAMPLE)

    yield make
    with suppress(LabError):
        stop_exercise_and_wait(exercise_process_state(lab.settings), say)


def addresses(folder: ExerciseFolder) -> dict[str, str]:
    return {seat.name: folder.sign_in_url(seat) for seat in folder.programme.seats}


def findings(lab: SiteReplica) -> tuple[Path, dict[str, tuple[str, ...]]]:
    """Return the closed exercise's run, and what did not pass."""
    run = stop_exercise_and_wait(exercise_process_state(lab.settings), say)
    return run, {
        finding.checker: (finding.summary, *finding.details)
        for finding in read_verdict_checking_signature(run).findings
        if finding.prevents_pass
    }


@pytest.mark.skipif(not CHROMIUM, reason="no chromium: apt-get install chromium")
@pytest.mark.catalogue
def test_ten_desks_fall_back_to_paper_and_return(lab: SiteReplica, new, tmp_path: Path) -> None:
    folder = new(minutes=dict.fromkeys(("served", "notice", "decide", "declare", "switch", "tell"), 60))
    assert main(["exercise", "open", str(folder.path)]) == 0
    asyncio.run(_afternoon(addresses(folder)))
    run, red = findings(lab)
    planted = ("form F06000002 was not entered", "form G01000001 was entered more than once")
    assert {name: detail[1:] for name, detail in red.items()} == {"forms-entered": planted}
    run_data = load_run_data(run)
    assert len(run_data.timeline_entries("joined")) == len(folder.programme.seats)
    assert any(
        record.desk == "staff cashier-1" and (record.response or {}).get("replayed") for record in run_data.history
    )
    with pytest.raises(httpx.ConnectError):
        httpx.get(folder.programme.url, verify=False, trust_env=False)

    assert main(["evidence", "--lang", "zh", "--out", str(out := tmp_path / "dossier")]) == 0
    assert main(["evidence", "verify", str(out)]) == 0
    papers = " ".join(docx.Document(str(document)).element.xml for document in out.glob("*.docx"))
    for words in (
        "RTO 中的人员用时",
        "F06000002",
        "手工单不好找",
        "王院长",
        "主系统今天无法修复",
        "观察员记录未做到",
        "登记信息，对账后处理",
    ):
        assert words in papers


async def _afternoon(cards: dict[str, str]) -> None:
    from playwright.async_api import async_playwright

    from tests.replica import exercise_people as people
    from tests.replica.exercise_leaders import Leaders

    habits = {
        "registration": {"mishap": people.closes_the_window, "entries": lambda forms: [*forms, forms[0]]},
        "doctor": {"mishap": people.scans_twice},
        "cashier": {"mishap": people.loses_the_network},
        "pharmacy": {"entries": lambda forms: forms[:1]},
        "records": {"thinking": 10},
        "imaging": {"thinking": 10},
    }
    async with async_playwright() as playwright, asyncio.TaskGroup() as group:
        desks = []
        for name in SAMPLE.paper_forms_by_role:
            browser = await playwright.chromium.launch(**LIGHT)
            desks.append(people.Person(browser, cards[f"{name}-1"], name, **habits.get(name, {})))
        working = [group.create_task(desk.work()) for desk in desks]
        leaders = await Leaders.join(await playwright.chromium.launch(**LIGHT), cards)
        await leaders.begin(desks)
        await leaders.level_two()
        await leaders.level_one(desks)
        await leaders.end(working)


@pytest.mark.catalogue
def test_sixty_desks_work_at_once_and_a_stranger_gets_nothing(lab: SiteReplica, new) -> None:
    with socket.socket(type=socket.SOCK_DGRAM) as probe:  # this machine's address on the replica's network
        probe.connect((lab.topology.host("appserver-2").addresses["lan"], 9))
        folder = new(
            level=3, pause=2, departments=dict.fromkeys(SAMPLE.paper_forms_by_role, 6), address=probe.getsockname()[0]
        )
    assert main(["exercise", "open", str(folder.path)]) == 0
    url, cards = folder.programme.url, addresses(folder)

    def visit(*places: str) -> list[int]:
        asked = json.dumps([place if place.startswith("https") else url + place for place in places])
        return json.loads(lab.exec("appserver-2", ["python3", "-c", VISIT], stdin=asked, timeout=120).stdout)

    own = ("/as/desk", "/files/exercise.js", "/desks/cashier", "/api/takings")
    others = ("/desks/doctor", "/api/patients/1/record", "/api/desks", "/health", "/as/instructor", "/as/screen")
    assert set(visit("/", "/c/aaaaaaaaaaaa", *own, *others)) == {403}
    assert visit(cards["cashier-1"], *own, *others) == [200] * 5 + [403] * len(others)

    seconds = asyncio.run(load(folder))
    for kind, some in seconds.items():
        cuts = statistics.quantiles(some, n=100)
        say(f"{kind}: {len(some)} requests, median {cuts[49]:.2f} s, p99 {cuts[98]:.2f} s, longest {max(some):.2f} s")
    run, red = findings(lab)
    assert red.keys() == {"workload-ran", "one-node-open", "departments-served"}, "these three need a fault"
    done = [
        record
        for record in load_run_data(run).history
        if record.desk.startswith("staff") and record.phase is ClientRequestState.OK
    ]
    assert len(done) == 54 * PATIENTS  # the records office only reads


@pytest.mark.table
@pytest.mark.parametrize("level", [1, 2, 3])
@pytest.mark.catalogue
def test_a_trial_keeps_the_limits_and_is_no_evidence(new, level: int) -> None:
    folder = new(level=level, minutes=dict.fromkeys(("served", "notice", "decide", "declare", "switch", "tell"), 60))
    assert main(["exercise", "try", str(folder.path)]) == 0
    assert main(["evidence"]) == 2


@pytest.mark.catalogue
def test_a_killed_exercise_opens_again_with_the_same_cards_and_closes_half_way(lab: SiteReplica, new, capsys) -> None:
    folder, drill_state = new(level=2), exercise_process_state(lab.settings)

    def open_and_strike() -> None:
        assert main(["exercise", "open", str(folder.path)]) == 0
        with httpx.Client(base_url=folder.programme.url, verify=False, trust_env=False, timeout=60) as instructor:
            instructor.get(addresses(folder)["instructor-1"])
            for what in ("begin", "hurry"):
                instructor.post("/as/instructor", json={"what": what}).raise_for_status()
        wait_until(
            lambda: load_run_data(Path(drill_state.read_drill_json()["run"])).timeline_entries("fault"),
            300,
            "the fault",
            interval=1,
        )

    open_and_strike()
    assert main(["exercise", "open", str(folder.path)]) == main(["drill", "done"]) == 2
    os.kill(drill_state.read_drill_json()["pid"], signal.SIGKILL)
    wait_until(
        lambda: not drill_state.is_process_active() and not bind_web_server_socket(folder).close(),
        60,
        "the process and its port to go",
    )
    assert main(["exercise", "close", "--lang", "en"]) == 2
    assert "ended unexpectedly" in capsys.readouterr().err
    open_and_strike()
    assert findings(lab)[1].keys() == {"departments-served", "level-changes"}
    assert not run_replica_health_checks(lab).errors
