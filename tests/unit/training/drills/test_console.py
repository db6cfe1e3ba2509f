"""The console lets in any browser that has its address, and counts the patients from the ledger."""

import json
import shutil
from dataclasses import asdict
from pathlib import Path

import pytest
from starlette.testclient import TestClient

from lab.core.errors import LabError
from lab.core.settings import LabSettings, save_lab_settings
from lab.provision import built
from lab.results.history import ClientRequestState, LedgerRecord
from lab.results.report import follower as ledger
from lab.results.report.follower import LiveClientRequestStats, find_folder_of_run_in_progress
from lab.training.console.app import ConsoleAccessTokens, make_app
from lab.training.console.classroom import TraineeLabController
from lab.training.console.view import CachedLabStatusView
from tests.unit.results.checkers.stored_run import rehearsed
from tests.unit.training.drills.conftest import Begin, ledger_of
from tests.unit.training.drills.test_drills import marked

BASE = "http://127.0.0.1"
TOKENS = ConsoleAccessTokens("look", "break")


@pytest.fixture
def browser(view: CachedLabStatusView) -> TestClient:
    return TestClient(make_app(view, TOKENS, ["127.0.0.1"]), base_url=BASE)


def test_access_requires_the_printed_url(browser: TestClient) -> None:
    for path in ("/", "/desk", "/?token=guess", "/reports/3.1-one-node/latest"):
        assert browser.get(path).status_code == 403
    assert browser.get("/", headers={"Host": "elsewhere.example"}).status_code == 400


def test_the_page_is_in_both_languages(browser: TestClient) -> None:
    assert "Last rehearsals" in browser.get("/?token=look").text
    chinese = browser.get("/?lang=zh").text
    assert "最近的演练" in chinese
    assert 'lang="zh"' in chinese


def test_only_the_instructor_has_the_control_page(browser: TestClient) -> None:
    order = {"action": "seat", "lab": "second"}
    browser.get("/?token=look")
    assert browser.get("/desk").status_code == 403
    assert browser.post("/desk", json=order, headers={"X-Lab": "console"}).status_code == 403
    assert browser.get("/?token=break").url.path == "/desk"
    assert browser.post("/desk", json=order).status_code == 403, "a form of another page cannot send the header"


def test_the_token_is_checked_before_the_body_is_read(browser: TestClient) -> None:
    answer = browser.post("/desk", content=b"{", headers={"content-type": "application/json", "X-Lab": "console"})
    assert answer.status_code in (401, 403)


def test_the_instructor_injects_heals_and_hints_during_a_drill(browser: TestClient, begin: Begin) -> None:
    def press(action: str, **form: str) -> str:
        order = {"action": action, "lab": "hospital", **form}
        return browser.post("/desk?lang=zh", json=order, headers={"X-Lab": "console"}).json()["said"]

    session = begin("nobody-noticed")
    browser.get("/?token=break")
    assert "可选：array-disk-1" in press("inject", fault="slow-disk", target="appserver-1")
    press("inject", fault="freeze", target="appserver-1")
    assert "蓝屏" in press("reveal")
    press("heal_added")
    press("hint", text="<b>look</b>")
    assert session.context.faults.active == session.trouble
    assert [event.kind for event in session.drill_state.events()] == ["fault", "added", "looked", "healed", "hint"]
    assert "../x" in press("seat", lab="../x")
    assert press("seat", lab="second")
    assert browser.get("/desk").text.count("Start the drill") == 2
    desk = browser.get("/desk?live=true").text
    assert "&lt;b&gt;look" in desk
    assert "now-second" in desk
    assert "loses power" not in desk


def test_a_report_is_served_and_nothing_else(
    browser: TestClient, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("LAB_RUNS", str(tmp_path / "runs"))
    run = rehearsed("2026-12-01T04:00:00+00:00", 5.0).path
    (run / "report.html").write_text("a forged report")
    (tmp_path / "report.html").write_text("a secret")
    browser.get("/?token=look")
    report = browser.get(f"/reports/3.1-one-node/{run.name}")
    assert "<svg" in report.text
    assert report.headers["X-Content-Type-Options"] == "nosniff"
    assert report.headers["Content-Security-Policy"].startswith("default-src 'none'; style-src")
    assert browser.get("/reports/%2e%2e/%2e").status_code == 404


@pytest.mark.parametrize("announced", [True, False])
def test_the_screen_shows_the_effect_and_never_the_cause(browser: TestClient, begin: Begin, announced: bool) -> None:
    session = begin("seat-taken", announced=announced)
    session.drill_state.send_request("hint")
    ledger_of(down=("appserver-1", "appserver-2"))
    browser.get("/?token=break")  # the projector may well be the instructor's
    page = browser.get("/").text
    assert "Every desk is down" in page
    assert "41 waiting" in page
    assert 'class="database broken"' in page
    assert ("The seat is taken" in page) == announced
    assert not [
        word for word in ("seat-taken", "port-taken", "another program", "lab-engine", "node fails") if word in page
    ]


@pytest.mark.parametrize("drill", ["seat-taken", "wrong-address", "nobody-noticed", "red-lamp"])
def test_no_server_is_shown_before_a_hint(
    browser: TestClient, view: CachedLabStatusView, begin: Begin, drill: str
) -> None:
    drill_state, view.look.seconds = begin(drill, announced=False).drill_state, -1
    drill_state.log_event("opened", "dbserver-b")
    ledger_of(down=())
    browser.get("/?token=break")
    pages = browser.get("/").text + browser.get("/desk?live=true").text + repr(view.look())
    assert "there is a fault" in pages
    assert "after the first hint" in pages
    assert not [word for word in ("broken", "dbserver", "appserver", "array") if word in pages]
    drill_state.send_request("hint")
    assert '<li class="ill">' in browser.get("/").text


def test_no_server_is_shown_while_a_drill_is_prepared(view: CachedLabStatusView, begin: Begin) -> None:
    view.drill_state.update_drill_json(drill="seat-taken")
    assert not view.look().path


def test_an_error_names_no_server_before_a_hint(view: CachedLabStatusView, begin: Begin) -> None:
    def fail(**_: object) -> None:
        raise LabError("dbserver-a does not answer")

    begin("seat-taken")
    view.replica.status = fail
    assert "not known" in view.look().problem
    assert "dbserver" not in repr(view.look())


def test_the_instructor_gets_the_explanation_after_the_drill(browser: TestClient, begin: Begin) -> None:
    session = begin("nobody-noticed")
    assert "srvctl" not in browser.get("/?token=break").text
    session.drill_state.update_drill_json(result=marked(session.drill))
    page = browser.get("/desk?lang=zh&live=true").text
    assert "未在本环境运行过" in page
    assert "srvctl status database -db &lt;db&gt;" in page
    assert "dbserver-b" in browser.get("/").text
    session.drill_state.update_drill_json(drill="removed")
    assert "Unknown drill" in browser.get("/desk?live=true").text


def line(time: float, phase: str, key: str) -> str:
    return (
        json.dumps(
            asdict(
                LedgerRecord(time, ClientRequestState(phase), "appserver-1 cashier 1", "charge", key, 1, "appserver-1")
            )
        )
        + "\n"
    )


def test_waiting_patients_are_counted_as_the_ledger_grows(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("LAB_RUNS", str(tmp_path))
    run = tmp_path / "3.1-one-node" / "20260101T000000Z"
    run.mkdir(parents=True)
    (run / "run.json").write_text('{"state": "running", "lab": "first"}')
    history = run / "history.jsonl"
    half = line(9, "ok", "b")
    history.write_text(line(1, "invoke", "a") + line(2, "ok", "a") + line(3, "invoke", "b") + half[:10])
    other = shutil.copytree(run, run.with_name(f"{run.name}-2"))
    (other / "run.json").write_text((run / "run.json").read_text().replace('"first"', '"third"'))
    assert [find_folder_of_run_in_progress(name) for name in ("first", "third")] == [run, other]
    assert find_folder_of_run_in_progress("second") is None
    follower = LiveClientRequestStats(run)
    assert follower.refresh_from_ledger()["appserver-1"].served == 1
    with history.open("a") as file:
        file.write(half[10:] + line(9, "invoke", "c") + line(19, "invoke", "d"))
    hall = follower.refresh_from_ledger()["appserver-1"]
    assert (hall.served, hall.unanswered_count_in_current_outage, hall.current_outage_s, hall.waited_s) == (2, 2, 10, 7)
    assert hall.answers_per_second[-10] == 1
    assert len(hall.answers_per_second) == ledger.WINDOW_S
    with history.open("a") as file:
        file.write(line(20, "ok", "c"))
    hall = follower.refresh_from_ledger()["appserver-1"]
    assert (hall.unanswered_count_in_current_outage, hall.current_outage_s, hall.total_outage_s) == (0, 0, 11)


def test_outages_are_shown_from_run_to_run(
    browser: TestClient, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("LAB_RUNS", str(tmp_path))
    browser.get("/?token=look")
    assert "No rehearsal has two runs yet." in browser.get("/trends").text
    rehearsed("2026-12-01T04:00:00+00:00", 4.0)
    rehearsed("2026-12-02T04:00:00+00:00", 5.5)
    page = browser.get("/trends?lang=zh").text
    assert "长 1.5 秒" in page
    assert page.count("<circle") == 2
    assert "单个数据库节点故障" in page
    assert "<td>2026-12-02 " in page
    assert "<td>5.5</td><td>0</td>" in page


def test_a_removed_lab_leaves_no_seat(browser: TestClient) -> None:
    settings = LabSettings("tests-1234")
    save_lab_settings(settings)
    (settings.state / built.FILE).touch()
    assert settings.name in browser.get("/?token=break").text
    (settings.state / built.FILE).unlink()
    assert settings.name not in browser.get("/desk").text


def test_a_seat_is_removed_with_its_lab_but_not_the_consoles_own(browser, monkeypatch):
    def press(action, lab):
        return browser.post("/desk", json={"action": action, "lab": lab}, headers={"X-Lab": "console"})

    commands = []
    monkeypatch.setattr(TraineeLabController, "_start_lab_command", lambda _, *more, **__: commands.append(more) or "")
    browser.get("/?token=break")
    press("seat", "second")
    assert browser.get("/desk").text.count("Remove this seat") == 1
    assert [press("remove", name).status_code for name in ("hospital", "second")] == [400, 200]
    assert [command for command, *_ in commands] == [["down"]]
    assert 'data-lab="second"' not in browser.get("/desk").text
