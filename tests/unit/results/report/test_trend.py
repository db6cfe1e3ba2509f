"""Runs compared with earlier ones, and the runs of several machines brought together."""

import json
import re
import shutil
from dataclasses import replace
from pathlib import Path

import pytest
from click.testing import CliRunner

from lab.cli import main
from lab.cli.commands import report
from lab.results import store
from lab.results.report.merge import import_runs_and_pick_per_rehearsal
from lab.results.report.page import write_report
from lab.results.report.trend import compare_outage_with_previous_run, trends_by_rehearsal
from lab.results.verdict import Finding, Outcome
from tests.stored_values import store_metadata
from tests.unit.results.checkers.stored_run import rehearsed

pytestmark = pytest.mark.slow


@pytest.fixture(autouse=True)
def runs(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    monkeypatch.setenv("LAB_RUNS", str(tmp_path / "runs"))
    return tmp_path / "runs"


def test_a_report_says_how_the_run_compares_with_the_last() -> None:
    rehearsed("2026-12-01T04:00:00+00:00", 5.0)
    assert "Compared with earlier" not in write_report(rehearsed("2025-01-01T04:00:00+00:00", 9.0).path).read_text()
    page = write_report(rehearsed("2026-12-02T04:00:00+00:00", 5.4).path).read_text()
    assert "0.4 s longer than in the last run, of 2026-12-01 04:00 (commit 67ba61a4)" in page
    assert page.count("<circle") == 3


def test_the_trend_has_every_run_with_its_circumstances() -> None:
    for day, outage in enumerate((5.0, 5.2, 8.0), 1):
        rehearsed(f"2026-12-0{day}T04:00:00+00:00", outage)
    result = CliRunner().invoke(report.command, ["--trend", "3.1-one-node", "--json"], standalone_mode=False)
    (rehearsal,) = json.loads(result.output)
    assert [run["outage_s"] for run in rehearsal["runs"]] == [5.0, 5.2, 8.0]
    assert rehearsal["runs"][0]["commit"] == "67ba61a4"
    assert rehearsal["runs"][0]["moments"]
    (points,) = trends_by_rehearsal(store.stored_runs()).values()
    assert compare_outage_with_previous_run(points).startswith("2.8 s longer")
    table = CliRunner().invoke(report.command, ["--trend"], standalone_mode=False).output
    assert "2026-12-03 04:00" in table
    assert "8.00" in table
    assert main(["report", "--trend", "3.1-both-nodes"]) == 2


WANTED = ["3.1-one-node: kill-database, active", "3.1-one-node: freeze, active"]


def part(runs: Path, number: int, trigger: str, red: str = "", hour: int = 4, **run: object) -> str:
    """Store a run of a day of two rehearsals on this machine of several. red: what is wrong with it."""
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("LAB_RUNS", place := str(runs.parent / f"part-{number}"))
        folder = rehearsed(f"2026-12-01T0{hour}:00:00+00:00", 5.0)
    verdict = store.read_verdict_checking_signature(folder.path)
    assert verdict
    if red:
        verdict = replace(verdict, verdict=Outcome.FAIL, findings=(Finding(red, Outcome.FAIL, "no"),))
    if red in ("starved", "unknown"):
        verdict = replace(verdict, verdict=Outcome.UNKNOWN, findings=(), starved=red == "starved")
    store_metadata(folder, trigger=trigger, wanted=WANTED, **run)
    if "state" in run:  # it was killed
        for name in ("verdict.json", "seal.json"):
            (folder.path / name).unlink()
        (folder.path / "run.json").write_text(json.dumps({"trigger": trigger, "wanted": WANTED, **run}))
    else:
        folder.save_verdict_and_sign(verdict)
    return place


def test_shards_merge_into_one_table_in_suite_order(runs: Path) -> None:
    parts = [part(runs, 1, "freeze"), part(runs, 2, "kill-database")]
    for _ in range(2):  # the second time, there is nothing to copy
        assert main(["report", "--merge", *parts]) == 0
        assert len(store.stored_runs()) == 2
    assert [run.run.trigger for run in import_runs_and_pick_per_rehearsal([*map(Path, parts)])[0]] == [
        "kill-database",
        "freeze",
    ]
    assert main(["report", "--merge", str(runs.parent)]) == 2


@pytest.mark.parametrize("other", [None, {"state": "running"}, {"engine": "oracle-xe"}, {"git": {"commit": "older"}}])
def test_missing_killed_or_other_build_runs_count_as_not_rehearsed(runs: Path, other: dict | None, capsys) -> None:
    parts = [part(runs, 1, "freeze"), *([part(runs, 2, "kill-database", **other)] if other else [])]
    assert main(["report", "--merge", *parts]) == 2
    assert f"not rehearsed: {WANTED[0]}" in capsys.readouterr().out


@pytest.mark.parametrize(
    ("first", "second", "status"),
    [("starved", "", 2), ("outage", "", 1), ("unknown", "", 2), ("lost-operations", "", 1), ("", "outage", 1)],
)
def test_a_later_pass_replaces_no_other_result(runs: Path, first: str, second: str, status: int) -> None:
    parts = [part(runs, 1, "freeze", first), part(runs, 2, "kill-database"), part(runs, 3, "freeze", second, hour=5)]
    assert main(["report", "--merge", *parts]) == status


def test_the_index_links_dated_folders_if_an_upload_has_made_latest_a_folder(runs: Path) -> None:
    parts = [part(runs, 1, "freeze"), part(runs, 2, "kill-database")]
    uploads = [shutil.copytree(folder, f"{folder}-uploaded") for folder in parts]
    assert main(["report", "--merge", *uploads]) == 0
    assert len(store.stored_runs()) == 2
    links = re.findall(r'href="([^"#]+report.html)', (runs / "index.html").read_text())
    assert {runs / link for link in links} == set(runs.glob("*/2*/report.html"))
