"""A drill as trainee and instructor meet it on the command line."""

import json
import os
import shutil
import subprocess
import threading
from collections.abc import Callable
from datetime import UTC, datetime
from pathlib import Path
from types import SimpleNamespace

import pypdfium2
import pytest

from lab.cli import main
from lab.cli.commands.shell import HISTORY_ENV, bash_command_with_history_logging
from lab.core.errors import LabNotRunning
from lab.core.settings import make_settings, runs_root_folder
from lab.core.wait import wait_until
from lab.results.report.follower import LiveClientRequestStats
from lab.results.seal.runs import sign_run_files
from lab.results.seal.signature import signing_key
from lab.results.store import create_dated_folder
from lab.training.drills import record, register
from lab.training.drills.drill import get_drill_by_name
from lab.training.drills.session import DrillSession
from lab.training.drills.shells import log_shell_history
from lab.training.drills.state import DrillState

from .conftest import Begin, FakeLab, ledger_of
from .test_drills import DRILLS, marked

Typed = Callable[..., str]


@pytest.fixture
def typed(fake: FakeLab, capsys: pytest.CaptureFixture[str]) -> Typed:
    def run(line: str, status: int = 0) -> str:
        ended, output = main(line.split()), "".join(capsys.readouterr())
        assert ended == status, output
        return output

    return run


def store_in_sealed_run(result: dict) -> Path:
    run = create_dated_folder(runs_root_folder() / "drills" / "3.1-one-node", datetime.now(UTC))
    (run / "run.json").write_text(json.dumps({"trigger": run.name}))
    sign_run_files(run, signing_key())
    assert register.store_drill_result({**result, "run": str(run)})
    return run


def test_the_course_resumes_after_the_passed_drills(typed: Typed) -> None:
    store_in_sealed_run({"who": "li", **marked(DRILLS[0])})
    store_in_sealed_run({"who": "li", **marked(DRILLS[1], "rescued")})
    assert "Next: Nobody has noticed" in typed("drill --who li")
    assert "已合格 0 题" in typed("drill --who zhao --lang zh")


def test_a_drill_can_be_chosen_by_its_number(typed: Typed) -> None:
    assert get_drill_by_name("1").course == 1
    assert "Use one of 1, 2, 3" in typed("drill start 777", 2)


def test_a_running_drill_is_shown_again_in_its_language(typed: Typed, begin: Begin) -> None:
    drill = begin("ping-works", lang="zh").drill
    assert drill.hints[0].zh in typed("drill hint")
    assert drill.hints[1].zh in typed("drill hint")
    assert "没有更多" in typed("drill hint")
    output = typed("drill")
    assert drill.ticket.zh in output
    assert drill.hints[0].zh in output
    assert "发生故障" not in output


def test_a_finished_drill_does_not_choose_the_language(typed: Typed, fake: FakeLab) -> None:
    DrillState.for_lab(fake.settings).update_drill_json(lang="zh", result={})
    assert "drills passed" in typed("drill")
    assert "Unknown fault" in typed("faults zzz", 2)


def test_status_lights_show_the_location_but_not_the_cause(typed: Typed, begin: Begin) -> None:
    drill_state = begin("seat-taken").drill_state
    for line in ("status", "status --json", "drill check", "drill done --json"):
        output = typed(line, 1)
        assert "amber" in output
        assert "no light at all" in output
        assert "taken" not in output
    assert "another program" in typed("drill look --instructor")
    assert drill_state.events()[-1].kind == "looked"


def test_the_check_begins_with_what_is_red(typed: Typed, begin: Begin, fake: FakeLab) -> None:
    begin("nobody-noticed")
    fake.inject_or_undo("port-taken", "active", ["dbserver-a"])
    heading, first, *others, last = typed("drill check", 1).splitlines()
    assert (heading, last) == ("Still wrong:", "All departments can work now.")
    assert "no light at all" in first
    assert "amber" in "".join(others)


def test_only_the_right_part_on_the_right_server_repairs(typed: Typed, begin: Begin, fake: FakeLab) -> None:
    session = begin("nobody-noticed")
    assert "which part" in typed("drill call dbserver-b", 2)
    assert "Unknown part" in typed("drill call dbserver-b fan", 2)
    assert "does not start" in typed("drill power dbserver-b on")
    fake.off.remove("dbserver-b")  # behind the drill's back
    for call, status in (("dbserver-a power-supply", 1), ("dbserver-b cable", 1), ("dbserver-b 电源", 0)):
        typed(f"drill call {call}")
        wait_until(lambda: not session.engineer.visits, 60, "the visit")
        typed("drill check", status)
    assert [event.kind for event in session.drill_state.events()].count("wasted") == 2


def test_a_session_goes_from_the_fault_to_the_steps_left_out(
    typed: Typed, fake: FakeLab, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(DrillState, "is_process_active", lambda _: True)
    monkeypatch.setattr("lab.training.drills.engineer.TRAVEL_S", 0)
    monkeypatch.setattr("lab.training.drills.engineer.rebuild_failed_disks", lambda _: [])
    monkeypatch.setattr(
        fake, "record", SimpleNamespace(folder=SimpleNamespace(path=ledger_of([])), now=lambda: 1), raising=False
    )
    drill_state = DrillState.for_lab(fake.settings)
    drill_state.update_drill_json(announced=True, zone="")
    session = DrillSession(fake, get_drill_by_name("wrong-address"), drill_state)
    story = threading.Thread(target=session._run_session, args=(SimpleNamespace(context=fake),), daemon=True)
    story.start()
    wait_until(drill_state.is_attempt_in_progress, 60, "the drill")
    typed("drill done", 1)
    typed("drill call appserver-2 power-supply")
    wait_until(lambda: drill_state.send_request("done")["solved"], 60, "the repair")
    story.join()
    assert session.work.solved
    assert session.work.skipped_steps == ["3.1.2-B"]
    assert "scored" in typed("drill hint", 2)


def test_help_disabled_in_a_drill_is_refused_with_the_reason(typed: Typed, begin: Begin) -> None:
    begin("asleep", lang="zh")
    assert "厂商工程师在另一家医院" in typed("drill call dbserver-a cable", 2)


def test_a_department_calls_when_its_windows_stop_and_when_they_work_again(typed: Typed, begin: Begin) -> None:
    session = begin("wrong-address", announced=False)
    session.track_client_outages(LiveClientRequestStats(ledger_of(down=["appserver-2"])))
    assert "Wards call: the system is down" in typed("drill check", 1)
    assert session.work.standstill == 40
    session.track_client_outages(LiveClientRequestStats(ledger_of(down=[])))
    assert [call.kind for call in session.drill_state.pop_unread_notifications()] == ["served"]


@pytest.mark.parametrize(("handed_over_s", "calls"), [(49, ["idle"]), (51, [])])
def test_a_stop_after_the_ticket_rings_and_is_recorded(
    begin: Begin, fake: FakeLab, monkeypatch: pytest.MonkeyPatch, handed_over_s: float, calls: list[str]
) -> None:
    monkeypatch.setattr("lab.training.drills.session.observe_application", lambda *_: None)
    vars(fake).update(record=SimpleNamespace(now=lambda: 90))
    session = begin("nobody-noticed")
    session.handed_over_s = handed_over_s
    session.track_client_outages(LiveClientRequestStats(ledger_of(down=["appserver-2"])))
    assert [call.kind for call in session.drill_state.pop_unread_notifications()] == calls
    assert [stop.seconds for stop in session.work.stops.values()] == [40] * len(calls)


def test_what_is_typed_without_a_prompt_is_in_the_timeline_once(tmp_path: Path) -> None:
    kept, drill_state = {**HISTORY_ENV, "HISTFILE": str(tmp_path / "kept")}, DrillState(tmp_path)
    for words, stdin in ((("ls", "/no such"), ""), ((), "cd /\nexit 3\n")):
        subprocess.run(
            bash_command_with_history_logging(words, has_terminal=False),
            env={**os.environ, **kept},
            input=stdin,
            text=True,
        )
    (drill_state.shell_host_markers_folder / "dbserver-a").mkdir(parents=True)
    lab = SimpleNamespace(exec=lambda *_, **__: SimpleNamespace(stdout=(tmp_path / "kept").read_text()))
    for began, count in ((1e10, 0), (1e9, 3), (1e9, 3)):
        log_shell_history(lab, drill_state, began)
        assert [event.what for event in drill_state.events()] == ["ls '/no such'", "cd /", "exit 3"][:count]


def test_commands_need_a_running_drill(tmp_path: Path) -> None:
    drill_state = DrillState(tmp_path)
    drill_state.update_drill_json(pid=1, drill="gone-quiet")  # a process of that number lives, and is another one
    with pytest.raises(LabNotRunning, match="lab drill start"):
        drill_state.send_request("check")


def test_the_instructor_ends_every_drill(typed: Typed, begin: Begin, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(
        DrillState,
        "send_request",
        lambda drill_state, _: drill_state.update_drill_json(result=marked(DRILLS[0], solved=False)),
    )
    for lab, who in (("one", "wang"), ("two", "li")):
        DrillState.for_lab(make_settings(lab)).update_drill_json(who=who, drill="asleep", began=1.0)
    assert "one: wang\ntwo: li\n" in typed("drill stop --all")
    assert "`lab drill start asleep --lab two`" in typed("drill --lab two review")


def test_the_record_has_each_persons_best_attempt(typed: Typed, tmp_path: Path) -> None:
    write = f"drill register --lang zh --hospital 江滨医院 --out {tmp_path}/record.pdf"
    for number, kinds in (("", ["rescued"]), ("0412", ["hint", "looked"]), ("0977", ["rescued"])):
        person = register.complete_trainee_details(
            "王芳", staff_number=number, department="信息中心", instructor="<赵>"
        )
        store_in_sealed_run({**person, **marked(get_drill_by_name("night-shift"), *kinds)})
    rows = [
        (row["staff_number"], row["points"], row["passed"], row["attempts"])
        for row in record.best_attempt_rows(register.read_drill_results())
    ]
    assert rows == [("0412", "90", "passed *", "2"), ("0977", "50", "not passed", "1")]
    assert "没有演练记录" in typed(f"{write} --who li", 2)
    assert not (tmp_path / "record.pdf").exists()
    typed(write)
    page = pypdfium2.PdfDocument(tmp_path / "record.pdf")[0].get_textpage().get_text_bounded()
    assert all(
        word in page for word in ("江滨医院", "信息中心", "0412", "3.1.1", "不合格", "<赵>", "本人签名", "standin")
    )
    assert "--force" in typed(write, 2)


def test_only_sealed_runs_are_in_the_record(typed: Typed) -> None:
    honest, edited, unsealed, hidden = (store_in_sealed_run({"who": who, **marked(DRILLS[0])}) for who in "abcd")
    shutil.copytree(honest, honest.with_name("2-copy"))
    (edited / "drill.json").write_text((edited / "drill.json").read_text().replace('"b"', '"forger"'))
    (unsealed / "seal.json").unlink()
    (hidden / "drill.json").unlink()
    assert [entry["who"] for entry in register.read_drill_results()] == ["a"]
    assert typed("drill register").count("left out") == 3
    assert not register.store_drill_result({"run": str(unsealed)})


def test_a_line_of_the_old_register_is_marked_and_changes_no_confirmed_result(typed: Typed) -> None:
    sealed = {"who": "li", **marked(DRILLS[0], "rescued")}
    run = store_in_sealed_run(sealed)
    better = {"who": "li", **marked(DRILLS[0]), "at": 99, "staff_number": "7", "unconfirmed": False}
    damaged = [[], {"who": "li"}, *({**better, key: value} for key, value in (("at", 1e30), ("zone", "x"), ("zh", 1)))]
    lines = [*map(json.dumps, [sealed, better, better, *damaged]), "", '{"who": "\xff']
    (run.parents[1] / "register.jsonl").write_bytes("\n".join(lines).encode("latin-1"))
    rows = record.best_attempt_rows(register.read_training_record("li", lambda _: None))
    assert [(row["staff_number"], row["passed"], row["attempts"]) for row in rows] == [
        ("", "not passed", "1"),
        ("7", "passed, unconfirmed", "1"),
    ]
    assert typed("drill register").count("the line is damaged") == len(damaged) + 1
    assert "未经确认" in typed("drill register --lang zh")
    assert "没有演练记录" in typed("drill register --who wang --lang zh", 2)
    assert not register.best_scores_of_passed_drills("li")


@pytest.mark.parametrize(("pressure", "told"), [(0.9, ["opened", "idle", "busy"]), (0.1, ["opened", "idle"])])
def test_failover_and_machine_overload_are_noted(
    fake: FakeLab, begin: Begin, monkeypatch: pytest.MonkeyPatch, pressure: float, told: list[str]
) -> None:
    session = begin("wrong-address", announced=False)
    run = SimpleNamespace(folder=SimpleNamespace(path=ledger_of(["appserver-2"])), now=lambda: 90)
    vars(fake).update(record=run, injected_at=0)
    monkeypatch.setattr(
        "lab.training.drills.session.CpuWaitTimeMeter", lambda: SimpleNamespace(cpu_wait_fraction=pressure)
    )
    monkeypatch.setattr("lab.training.drills.session.log_shell_history", lambda *_: None)
    before = len(session.drill_state.events())
    session.over.set()
    session._monitor_until_drill_ends("dbserver-b")
    assert [event.kind for event in session.drill_state.events()[before:]] == told
