"""The measured times of a runbook, taken from stored runs."""

from dataclasses import replace
from pathlib import Path

import pytest
from markdown_it import MarkdownIt

from lab.core.errors import BadInput
from lab.plan.catalogue import read_emergency_plan
from lab.results import store
from lab.results.checkers.judge import compute_run_verdict
from lab.results.report.measurements import format_measured_times
from lab.results.report.page import render_report_html
from lab.results.run_data import RunData
from tests.stored_values import with_metadata
from tests.unit.results.checkers.sound_run import PERSONS, sound_run
from tests.unit.results.checkers.stored_run import write

CATALOGUE = read_emergency_plan()
PROCEDURE = CATALOGUE.procedure("3.1-one-node")


@pytest.fixture(autouse=True)
def runs(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("LAB_RUNS", str(tmp_path))


def _stored(run_data: RunData) -> None:
    write(run_data).save_verdict_and_sign(compute_run_verdict(run_data))


def _times() -> str:
    return format_measured_times(CATALOGUE, PROCEDURE, store.stored_runs(PROCEDURE.id))


def test_times_come_from_the_runs_that_passed() -> None:
    _stored(sound_run())
    text = _times()
    (step,) = (mark for mark in sound_run().timeline_entries("step") if mark.clause == "3.1-one-D")
    assert step.until is not None
    seconds = f"{step.until - step.time:.1f}"
    assert f"| {PERSONS[0]} | depends on people | | 1 |" in text
    assert f"| {step.clause} | {seconds} | {seconds} | 1 |" in text
    assert "| power-loss | active | " in text
    assert "stand-in" in text
    assert "patched python-oracledb" in text


def test_a_triggers_name_stays_in_its_cell() -> None:
    _stored(with_metadata(sound_run(), trigger="cut <a|b>"))
    assert "<td>cut &lt;a|b&gt;</td>\n<td>active</td>" in MarkdownIt().enable("table").render(_times())


def test_a_run_that_failed_gives_no_times() -> None:
    story = sound_run()
    _stored(replace(story, history=()))
    with pytest.raises(BadInput, match="No passed run"):
        _times()


def test_engines_are_not_mixed() -> None:
    story = sound_run()
    _stored(story)
    _stored(with_metadata(story, engine="oracle-xe", trigger="freeze"))
    with pytest.raises(BadInput, match="several database engines"):
        _times()


def test_nested_procedures_have_no_times_of_their_own() -> None:
    with pytest.raises(BadInput, match="no rehearsal of its own"):
        format_measured_times(CATALOGUE, CATALOGUE.procedure("4.2-departments"), [])


APPLICATION = {"site": "ours", "database_clients": [{"is_site_application": True}]}
HIKARI = {"names": ["HikariCP"], "settings": [["read", "socketTimeout=3000 (his.yml)", 3]]}


@pytest.mark.parametrize(
    ("values", "expected", "is_patched"),
    [
        ({"database_clients": [{"is_site_application": False, "timeouts_s": {"call_timeout": 7}}]}, "call 7.", True),
        ({**APPLICATION, "pool": HIKARI}, "HikariCP, socketTimeout=3000", False),
        (APPLICATION, "time-outs are not known", False),
        ({"engine": "oracle-xe"}, "time-outs are not known", True),
        ({"site": "ours"}, "did not record which database client", False),
    ],
)
def test_the_report_names_the_client_that_ran(values: dict, expected: str, is_patched: bool) -> None:
    run_data = with_metadata(sound_run(), **values)
    text = render_report_html(run_data, compute_run_verdict(run_data))
    assert expected in text
    assert "s own driver" not in text
    assert ("patched python-oracledb" in text) == is_patched
