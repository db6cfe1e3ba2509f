"""The stored run, its HTML report and the commands over it."""

import io
import json
import re
from dataclasses import asdict, replace
from pathlib import Path

import pytest
from click.testing import CliRunner
from rich.console import Console

from lab.cli import main
from lab.cli.commands import report
from lab.results import store
from lab.results.checkers.judge import compute_run_verdict
from lab.results.metadata import RunMetadata
from lab.results.report.page import render_report_html
from lab.results.report.table import format_verdict_as_table_row, print_verdicts
from lab.results.run_data import RunData, load_run_data
from lab.results.verdict import Verdict
from tests.stored_values import make_entry, with_detail, with_metadata
from tests.unit.results.checkers.sound_run import sound_run
from tests.unit.results.checkers.stored_run import write

HOSTILE = "</script><script>alert(1)</script><b x=\"'&"


@pytest.fixture
def stored(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> store.RunFolderWriter:
    monkeypatch.setenv("LAB_RUNS", str(tmp_path))
    return write(sound_run())


def test_a_stored_run_gets_the_same_verdict(stored: store.RunFolderWriter) -> None:
    seen, read = compute_run_verdict(sound_run()), compute_run_verdict(load_run_data(stored.path))
    assert asdict(read) == asdict(seen)


def test_a_killed_run_stays_readable_and_is_listed_as_unfinished(stored: store.RunFolderWriter) -> None:
    with stored.ledger_path.open("a") as file:
        file.write('{"time": 61.0, "pha')
    (listed,) = store.stored_runs()
    assert listed.finished_or_unfinished == "unfinished"
    assert load_run_data(stored.path).history == sound_run().history


def test_a_finished_run_is_the_latest(stored: store.RunFolderWriter) -> None:
    stored.save_verdict_and_sign(compute_run_verdict(load_run_data(stored.path)))
    assert store.find_run(None) == store.find_run("3.1-one-node") == stored.path.resolve()
    assert [run.finished_or_unfinished for run in store.stored_runs()] == ["finished"]


def test_two_runs_in_one_second_have_two_folders(stored: store.RunFolderWriter) -> None:
    assert len({stored.path, *(write(sound_run()).path for _ in range(2))}) == 3


def test_check_judges_again_and_says_so_with_its_exit_status(stored: store.RunFolderWriter) -> None:
    stored.save_verdict_and_sign(compute_run_verdict(sound_run()))
    assert main(["report", "--check", str(stored.path)]) == 0
    stored.write_final_rows({**(sound_run().final or {}), "registrations": ()})
    assert main(["report", "--check", str(stored.path)]) == 1
    unfinished = write(sound_run())
    (unfinished.path / "final.json").unlink()
    assert main(["report", "--check", str(unfinished.path)]) == 2


def test_report_builds_the_page_again(stored: store.RunFolderWriter) -> None:
    stored.save_verdict_and_sign(compute_run_verdict(sound_run()))
    result = CliRunner().invoke(report.command, [str(stored.path), "--json"], standalone_mode=False)
    assert Path(json.loads(result.output)["report"]).read_text().startswith("<!doctype html>")


def test_an_unknown_run_gives_a_one_line_error(
    stored: store.RunFolderWriter, capsys: pytest.CaptureFixture[str]
) -> None:
    assert main(["report", "--check", "nowhere"]) == 2
    assert capsys.readouterr().err.startswith("lab: No stored run 'nowhere'")


def test_the_page_needs_no_network_and_shows_every_step_checker_and_figure() -> None:
    run = sound_run()
    page = render_report_html(run, compute_run_verdict(run))
    assert not re.search(r"(src|href)=|https?://|@import|url\(", page)
    for words in (
        "3.1-one-H",
        "proved-backup",
        "simulated engineer",
        "failover dbserver-b +3.9 s",
    ):
        assert words in page


def test_the_page_names_the_image_that_the_verdict_is_about() -> None:
    run = sound_run()
    assert "oracle@sha256:1" in render_report_html(
        with_metadata(run, image="oracle@sha256:1"), compute_run_verdict(run)
    )


def test_a_hostile_name_is_escaped_everywhere() -> None:
    run = sound_run()
    mark = make_entry(21.0, "fault", HOSTILE, detail={"fault": HOSTILE, "host": HOSTILE})
    step = make_entry(55.0, "step", HOSTILE, HOSTILE, 56.0, {"status": HOSTILE, "answered_by": HOSTILE})
    history = tuple(replace(r, server=HOSTILE, error=HOSTILE) if r.time > 40 else r for r in run.history)
    bad = replace(with_metadata(run, engine=HOSTILE), timeline=(*run.timeline, mark, step), history=history)
    page = render_report_html(bad, compute_run_verdict(bad))
    assert "<script" not in page
    assert "<b x=" not in page
    assert "&lt;script&gt;" in page


def test_a_nearly_empty_run_still_gets_a_report() -> None:
    run = RunData(RunMetadata(procedure="gone", engine="none"), sound_run().limits)
    page = render_report_html(run, compute_run_verdict(run))
    assert "Why it did not pass" in page


def test_the_table_says_what_was_not_measured() -> None:
    assert format_verdict_as_table_row(compute_run_verdict(sound_run(), checkers=["invoice-numbers"]))[2:4] == (
        "-",
        "-",
    )


def test_load_sensitive_failures_show_the_machine_load() -> None:
    run = sound_run()
    busy = tuple(with_detail(mark, cpu_pressure=0.87) if mark.kind == "workload" else mark for mark in run.timeline)
    passed = compute_run_verdict(replace(run, timeline=busy))
    lost = compute_run_verdict(replace(run, timeline=busy, final={**(run.final or {}), "registrations": ()}))
    slow = compute_run_verdict(replace(run, timeline=busy, limits=run.limits.with_overrides({"rto_s": 0.001})))
    assert "87%" in render_report_html(run, passed)
    assert "87%" not in shown(passed)
    assert "87%" not in shown(lost)
    assert "(CPU pressure 87%), so the plan cannot be judged. Stop other work" in shown(slow)


def test_unknown_machine_load_is_omitted() -> None:
    failed = compute_run_verdict(replace(sound_run(), final={**(sound_run().final or {}), "registrations": ()}))
    assert "waited for a processor" not in shown(failed) + render_report_html(sound_run(), failed)


def shown(verdict: Verdict) -> str:
    console = Console(width=200, record=True, file=io.StringIO())
    print_verdicts([verdict], console)
    return console.export_text()


@pytest.mark.parametrize(("language", "title"), [("en", "Cluster safety"), ("zh", "集群安全")])
def test_each_finding_is_listed_once_under_six_headings(
    language: str, title: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("LAB_LANG", language)
    run = sound_run()
    verdict = compute_run_verdict(with_metadata(run, assertion="wrong node", problem="interrupted"))
    groups = re.findall(r'scope="rowgroup"[^>]*>(.*?)</th>(.*?)</tbody>', render_report_html(run, verdict), re.DOTALL)
    listed: dict[str, list[str]] = {}
    for heading, rows in groups:
        listed.setdefault(heading, []).extend(re.findall(r'scope="row">(.*?)<', rows))
    assert len(listed) == 6
    assert listed[title] == ["one-node-open", "storage-lock", "takeover"]
    assert sorted(sum(listed.values(), [])) == sorted(finding.checker for finding in verdict.findings)
