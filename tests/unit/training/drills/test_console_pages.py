"""The console's pages: double clicks, names, the lists of faults, reports and refusals."""

import re
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace
from pathlib import Path
from types import SimpleNamespace

import pytest
from markupsafe import escape
from starlette.testclient import TestClient

from lab.cli import main
from lab.core.text import VARIABLE
from lab.replica.docker.lock import lab_lock
from lab.replica.faults.catalogue import load_fault_definitions
from lab.replica.faults.registry import _write_unhealed_faults_file
from lab.results.report.page import render_report_html, write_report
from lab.results.run_data import load_run_data
from lab.results.seal import memory
from lab.results.store import read_verdict_checking_signature
from lab.training.console import classroom
from lab.training.console.app import ConsoleAccessTokens, make_app
from lab.training.console.fault_groups import group_faults
from tests.unit.results.checkers.stored_run import rehearsed
from tests.unit.training.drills.test_commands import store_in_sealed_run
from tests.unit.training.drills.test_drills import DRILLS, marked


@pytest.fixture
def browser(view) -> TestClient:
    browser = TestClient(make_app(view, ConsoleAccessTokens("look", "break"), ["testserver"]))
    browser.get("/?token=break")
    return browser


@pytest.fixture
def clock(monkeypatch) -> list[float]:
    now = [0.0]
    monkeypatch.setattr(classroom, "monotonic", lambda: now[0])
    return now


@pytest.fixture
def commands(monkeypatch) -> list[list[str]]:
    """Collect the `lab` commands that the page starts."""
    started = []
    monkeypatch.setattr(
        classroom.TraineeLabController,
        "_start_lab_command",
        lambda _, command, *__, **___: started.append(command) or "",
    )
    return started


def press(browser: TestClient, action: str, **form: str):
    return browser.post("/desk", json={"action": action, "lab": "hospital", **form}, headers={"X-Lab": "console"})


def double_click(browser: TestClient, action: str, **form: str) -> None:
    with ThreadPoolExecutor(2) as pool:
        first, second = pool.map(lambda _: press(browser, action, **form), range(2))
    assert first.status_code == 200
    assert first.json() == second.json()


def test_a_double_click_in_a_drill_acts_once(browser, begin, clock) -> None:
    drill_state = begin("last-gigabyte").drill_state
    fault = {"fault": "freeze", "target": "appserver-1"}
    for action, form in (("hint", {}), ("reveal", {}), ("inject", fault), ("heal", fault), ("inject", fault)):
        double_click(browser, action, **form)
    double_click(browser, "heal_added")
    kinds = [event.kind for event in drill_state.events()]
    assert kinds == ["fault", "hint", "looked", "added", "healed", "added", "healed"]


def test_a_later_click_gives_the_next_hint(browser, begin, clock) -> None:
    drill_state = begin("last-gigabyte").drill_state
    press(browser, "hint")
    clock[0] += classroom.DOUBLE_CLICK_S
    press(browser, "hint")
    assert len({event.what for event in drill_state.events() if event.kind == "hint"}) == 2


@pytest.mark.parametrize("action", ["start", "inject", "heal", "heal_added"])
def test_a_double_click_starts_one_command(browser, commands, clock, action: str) -> None:
    double_click(browser, action, who="Wang Fang", fault="freeze", target="appserver-1")
    assert len(commands) == 1


@pytest.mark.parametrize("name", ["", "   ", "\u3000", "\u200b"])
def test_no_drill_starts_without_a_name(browser, commands, name: str) -> None:
    answer = press(browser, "start", who=name)
    assert answer.status_code == 400
    assert "name is empty" in answer.json()["said"]
    assert not commands


def test_the_command_refuses_a_name_of_spaces(fake, capsys, monkeypatch) -> None:
    monkeypatch.setattr("lab.cli.commands.drill.course.start_drill_in_background", pytest.fail)
    assert main(["drill", "start", "--who", "  "]) == 2
    assert "name is empty" in capsys.readouterr().err


def test_the_instructor_sees_the_active_faults(browser, fake) -> None:
    assert "No fault is injected" in browser.get("/desk?live=true").text
    _write_unhealed_faults_file(fake, {("cut-lan", "dbserver-b")})
    assert "cut-lan on dbserver-b: the server" in browser.get("/desk?live=true").text
    assert "cut-lan" not in browser.get("/").text


@pytest.fixture
def repaired(monkeypatch):
    """The servers on which no fault is found any more."""
    hosts = set()
    monkeypatch.setattr(classroom, "REPAIR_CHECK_S", -1)
    fault = SimpleNamespace(describe_if_present=lambda _replica, host: "" if host in hosts else "present")
    monkeypatch.setattr(classroom, "get_fault_by_name", lambda *_: fault)
    return hosts


def test_a_drills_own_fault_is_listed_only_after_a_noted_look(repaired, browser, begin, fake) -> None:
    begin("nobody-noticed")
    press(browser, "inject", fault="freeze", target="appserver-1")
    _write_unhealed_faults_file(fake, set(fake.active))
    own = "{} on {}".format(*fake.active[0])
    page = browser.get("/desk?live=true").text
    assert "freeze on appserver-1" in page
    assert own not in page
    assert "No fault" not in page
    press(browser, "reveal")
    assert own in browser.get("/desk?live=true").text


def test_each_fault_is_offered_in_a_group_under_its_name(browser) -> None:
    faults = load_fault_definitions()
    groups = group_faults(faults.values())
    assert sorted(fault.name for members in groups.values() for fault in members) == list(faults)
    assert max(map(len, groups.values())) <= 30
    page = browser.get("/desk?lang=zh").text
    (cables,) = re.findall('<optgroup label="网线和防火墙">(.*?)</optgroup>', page, re.DOTALL)
    assert f">cut-lan – {faults['cut-lan'].description.zh}<" in cables


def read_files(folder: Path) -> dict:
    return {path: (path.stat().st_mtime_ns, path.is_file() and path.read_bytes()) for path in folder.rglob("*")}


@pytest.mark.parametrize(("server", "page"), [("en", "zh"), ("zh", "en")])
def test_viewing_only_caches_and_follows_the_page(browser, tmp_path, monkeypatch, server: str, page: str) -> None:
    monkeypatch.setattr(memory, "SETTLED_NS", 10**12)
    rehearsed("2026-12-01T04:00:00+00:00", 4.0)
    run = rehearsed("2026-12-02T04:00:00+00:00", 5.0).path
    monkeypatch.setenv(VARIABLE, page)
    expected = write_report(run).read_text()
    monkeypatch.setenv(VARIABLE, server)
    write_report(run)
    before = read_files(tmp_path)
    monkeypatch.setattr(memory, "SETTLED_NS", 0)  # the runs are now old enough to be remembered as intact
    links = re.findall('href="(/reports/.*?)"', browser.get(f"/trends?lang={page}").text)
    reports = [browser.get(link).text for link in links]
    assert reports[0] == expected
    assert [f'<html lang="{page}">' in report for report in reports] == [True] * 3
    assert browser.get("/").is_success
    assert browser.get("/desk").is_success
    changed = {path.relative_to(tmp_path).as_posix() for path, _ in read_files(tmp_path).items() ^ before.items()}
    assert changed == {"state", "state/cache", "state/cache/intact-runs.json", "state/cache/intact-runs.json.sig"}


@pytest.mark.parametrize("path", ["/", "/?token=break", "/desk", "/trends", "/reports/a/b"])
def test_an_address_from_before_a_restart_gets_a_page(browser, view, path: str) -> None:
    restarted = TestClient(make_app(view, ConsoleAccessTokens(), ["testserver"]), cookies=browser.cookies)
    answer = restarted.get(path)
    assert (answer.status_code, answer.headers["content-type"]) == (403, "text/html; charset=utf-8")
    assert "new address" in answer.text
    assert "新地址" in restarted.get(path, headers={"Accept-Language": "zh-CN"}).text
    assert "new address" in press(restarted, "hint").json()["said"]


@pytest.mark.parametrize(
    ("path", "reason"), [("/?lab=gone", "Unknown lab"), ("/reports/a/b", "no such page"), ("/x", "no such page")]
)
def test_a_wrong_address_gets_a_page(browser, path: str, reason: str) -> None:
    answer = browser.get(path)
    assert answer.is_client_error
    assert answer.text.startswith("<!doctype html>")
    assert reason in answer.text


def test_a_drills_report_does_not_say_pass() -> None:
    stored = rehearsed("2026-12-01T04:00:00+00:00", 4.0)
    run, verdict = load_run_data(stored.path), read_verdict_checking_signature(stored.path)
    assert 'class="verdict pass"' in render_report_html(run, verdict)
    page = render_report_html(replace(run, run=replace(run.run, purpose="drill")), verdict)
    assert 'class="verdict' not in page
    assert "That is not its score" in page


def test_an_added_fault_is_in_the_timeline_and_a_repaired_one_is_no_longer_listed(repaired, browser, begin, fake):
    begin("nobody-noticed")
    press(browser, "inject", fault="power-loss", target="appserver-1")
    _write_unhealed_faults_file(fake, {("power-loss", "appserver-1")})
    seat = browser.app.state.console.classroom.get_trainee_lab("")
    assert [text for _seconds, text in seat.current_status()["events"]][0].startswith("Fault on appserver-1")
    assert "power-loss on appserver-1" in "".join(seat.describe_active_faults())
    repaired.add("appserver-1")
    assert "power-loss on appserver-1" not in "".join(seat.describe_active_faults())


def test_the_instructor_sees_every_result_with_its_drill_and_date(browser):
    for who, drill in zip("ab", DRILLS, strict=False):
        assert f"<td>{who}</td>" not in browser.get("/desk?live=true").text
        store_in_sealed_run({"who": who, **marked(drill), "at": 1772690400, "zone": "+0800"})
    rows = re.findall("<tr><td>(.*?)</td><td>(.*?)</td><td></td><td>(.*?)</td>", browser.get("/desk?live=true").text)
    assert sorted(rows) == [
        ("2026-03-05 14:00 UTC+08:00", who, escape(drill.title)) for who, drill in zip("ab", DRILLS, strict=False)
    ]


def test_a_seat_says_that_another_command_uses_its_lab(browser, fake):
    seat = browser.app.state.console.classroom.get_trainee_lab("")
    before = seat.current_status()["state"]
    with lab_lock(fake.settings):
        assert seat.current_status()["state"] == "Busy: another command is using this lab"
    assert seat.current_status()["state"] == before


@pytest.mark.parametrize("host", ["appserver-1", "appserver-3"])
def test_a_heal_leaves_the_power_as_it_was_before_the_fault(browser, begin, fake, host):
    begin("nobody-noticed")
    off = set(fake.off)
    for action in ("inject", "heal"):
        assert press(browser, action, fault="power-loss", target=host).status_code == 200
    assert fake.off == off


def test_a_server_that_a_repeated_fault_switched_off_does_not_count_as_off_before(browser, begin, clock):
    session = begin("nobody-noticed")
    for clock[0] in (10, 20):
        press(browser, "inject", fault="power-loss", target="appserver-1")
    assert session.context.faults.active.count(("power-loss", "appserver-1")) == 2
    assert not session.injected_while_off


def test_a_lab_that_is_off_shows_no_result_and_says_when_it_is_being_built(browser, begin, fake, view):
    session = begin("nobody-noticed")
    session.drill_state.update_drill_json(result=marked(session.drill))
    view.look.seconds = view._status.seconds = -1
    assert "<h3>Wang Fang: 100 points" in browser.get("/desk").text
    fake.off |= set(fake.topology.hosts)
    assert "<h3>No drill. The servers are off" in browser.get("/desk").text
    assert "The lab is not up" in browser.get("/").text
    with lab_lock(fake.settings):
        assert "Busy: another command is using this lab" in browser.get("/").text


def test_the_trends_lead_back_to_the_seats_own_screen(browser):
    assert 'href="/trends?lang=en&amp;lab=hospital"' in browser.get("/?lab=hospital").text
    page = browser.get("/trends?lang=en&lab=hospital").text
    assert 'href="/?lang=en&amp;lab=hospital"' in page
    assert 'href="?lang=zh&amp;lab=hospital"' in page


def test_the_explanation_shows_commands_as_code(browser, begin):
    session = begin("nobody-noticed")
    session.drill_state.update_drill_json(result=marked(session.drill))
    page = browser.get("/desk?live=true").text
    assert "<code>lab drill answer" in page
    assert "`" not in page.partition("<details>")[2].partition("</details>")[0]
