"""`runs/index.html`, built from stored runs."""

import json
from dataclasses import replace
from pathlib import Path

import pytest

from lab.cli import main
from lab.rehearsal.suites import overview
from lab.results.report.page import write_report
from lab.results.store import read_verdict_ignoring_signature
from lab.results.verdict import Finding, Outcome
from tests.stored_values import store_metadata
from tests.unit.results.checkers.stored_run import rehearsed
from tests.unit.training.dossier.conftest import ended, move_to, recording

pytestmark = pytest.mark.slow


@pytest.fixture(autouse=True)
def own_machine(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    move_to(tmp_path, monkeypatch)


def store_run(day: int, failure: str = "", **values: object) -> Path:
    folder = rehearsed(f"2026-12-{day:02}T04:00:00+00:00", float(day))
    verdict = read_verdict_ignoring_signature(folder.path)
    assert verdict
    if failure:
        verdict = replace(verdict, verdict=Outcome.FAIL, findings=(Finding("outage", Outcome.FAIL, failure),))
    store_metadata(folder, **values)
    folder.save_verdict_and_sign(verdict)
    return folder.path


def render(run: Path | None = None, errors: tuple[str, ...] = ()) -> str:
    return overview.write_overview([("<i>name", run)], errors)[0].read_text()


@pytest.mark.thorough
def test_a_row_has_a_timeline_a_relative_link_and_proved_clauses() -> None:
    write_report(run := ended(recording("site-failover")))
    page = render(run)
    assert "<title>pass" in page
    assert '<rect class="outage"' in page
    assert "SHA256:" in page
    assert '<b>dr-failover-A</b> <a href="site-failover/recorded/report.html">covered' in page
    assert "not covered" in page


def test_a_failure_is_explained_and_escaped() -> None:
    page = render(store_run(1, "<script>"))
    assert "<title>fail" in page
    assert "&lt;script&gt;" in page
    assert "<script>" not in page
    assert "<i>name" not in page


def test_a_missing_run_or_an_error_prevents_a_pass() -> None:
    assert "<title>unknown" in render(store_run(1), errors=("teardown failed",))
    assert "<title>unknown" in render()


def test_other_rehearsals_are_listed_but_count_only_after_a_rebuild() -> None:
    store_run(1, "too slow", trigger="other")
    page = render(store_run(2))
    assert "<title>pass" in page
    assert "too slow" in page
    assert main(["report", "--index"]) == 1


def test_a_shard_is_not_taken_for_the_whole_suite() -> None:
    assert "only a part of a suite" in render(store_run(1, wanted=["elsewhere"]))
    assert main(["report", "--index"]) == 2


def test_the_trend_has_only_the_last_comparable_runs(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(overview, "TREND_RUNS", 2)
    for day, values in enumerate([{}, {}, {"engine": "oracle-xe"}, {"hospital": "B"}, {"machine": "large"}], 1):
        store_run(day, **values)
    page = render(store_run(9))
    assert page.count("<circle") == 2
    assert "7.0 s longer" in page


@pytest.mark.parametrize("name", ["run.json", "verdict.json", "history.jsonl"])
def test_a_damaged_run_fails_and_is_shown_once(name: str, capsys: pytest.CaptureFixture[str]) -> None:
    (store_run(1) / name).write_text("[")
    assert main(["report", "--index", "--json"]) == 1
    page = Path(json.loads(capsys.readouterr().out)["index"]).read_text()
    assert "changed after it was recorded" in page
    assert page.count('scope="row"') == 1


def test_all_linked_reports_get_the_overviews_language(monkeypatch: pytest.MonkeyPatch) -> None:
    runs = [store_run(1, trigger="other"), store_run(2)]
    reports = [write_report(run) for run in runs]
    for language in ("zh", "en"):
        monkeypatch.setenv("LAB_LANG", language)
        render(runs[1])
        assert all(f'<html lang="{language}">' in report.read_text() for report in reports)
