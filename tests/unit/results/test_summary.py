"""The sentences at the top of a report say only what the run's records show."""

import re
from dataclasses import replace
from pathlib import Path

import pytest
from rich.console import Console

from lab.core.text import Text
from lab.rehearsal.suites.session import collect_rehearsals
from lab.replica.faults.catalogue import load_fault_definitions
from lab.results.analysis.phases import list_recovery_milestones
from lab.results.checkers.judge import compute_run_verdict
from lab.results.metadata import RunMetadata
from lab.results.report.page import render_report_html
from lab.results.report.table import (
    VerdictTable,
    format_verdict_as_table_row,
    list_notes,
    list_table_footnotes,
    print_runs,
    print_trends,
    print_verdicts,
)
from lab.results.report.trend import trends_by_rehearsal
from lab.results.run_data import RunData, load_run_data
from lab.results.seal.runs import RunSignatureCheckResult
from lab.results.store import StoredRun
from lab.results.summary import FAULT_SENTENCES
from lab.results.verdict import Verdict
from tests.stored_values import make_entry, with_metadata
from tests.unit.results.checkers.recorded import unpack
from tests.unit.results.checkers.test_outage import EMERGENCY, OUT, WARDS, down, requests, run, served
from tests.unit.results.checkers.test_standby_checkers import RECORDING

STAGED, ALLOWED = "The test staged this loss", "a failover to the standby may lose 60 s"


@pytest.fixture(scope="module")
def failover(tmp_path_factory: pytest.TempPathFactory) -> RunData:
    return load_run_data(unpack(RECORDING, tmp_path_factory.mktemp("run")))


def judge(run_data: RunData, checker: str = "outage") -> Verdict:
    return compute_run_verdict(run_data, checkers=[checker])


def test_the_table_explains_a_loss_that_passes(failover: RunData) -> None:
    verdict = judge(failover, "lost-operations")
    for words in (STAGED, ALLOWED, "Staff entered {lost} of them again.".format(**verdict.figures)):
        assert words in verdict.summary["lost"]
    assert list_notes(verdict)[0] == "staged loss: the last 30.3 s of work; the limit is 60 s"


def test_a_loss_is_not_called_staged_allowed_or_entered_without_a_record(failover: RunData) -> None:
    healed = make_entry(failover.timeline_entries("change")[0].end, "heal", "standby-transport-stopped")
    other = replace(
        failover,
        timeline=(*failover.timeline, healed),
        history=tuple(record for record in failover.history if "-again-" not in record.key),
        limits=replace(failover.limits, rpo_s=1),
    )
    text = judge(other, "lost-operations").summary["lost"]
    assert STAGED not in text
    assert ALLOWED not in text
    assert "not allowed" in text
    assert "entered 0 of" in text


def test_what_was_not_judged_is_not_called_zero(failover: RunData) -> None:
    summary = judge(failover, "one-primary").summary
    assert "not judged" in summary["noticed"]
    assert "not checked" in summary["lost"]


def test_a_fallback_says_when_outpatients_could_work_and_that_the_wards_waited() -> None:
    verdict = judge(run(down(OUT, 10, 50) + down(WARDS, 10, 50) + served(EMERGENCY, 18, 50), rto_s=20))
    noticed = verdict.summary["noticed"]
    assert re.search(r"After 8\.[01] s, a fallback system served outpatients.*limit is 20 s", noticed)
    assert format_verdict_as_table_row(verdict)[2] == "40.00 / 3600"


def test_a_switchover_shows_its_longest_stop_and_no_outage() -> None:
    records = served(OUT, 0, 20) + requests(OUT, 20, 24, ok=False) + served(OUT, 24, 40) + served(OUT, 46)
    stops = make_entry(19, "planned_stop", until=25), make_entry(39, "planned_stop", until=47)
    row = format_verdict_as_table_row(judge(run(records + served(WARDS), *stops)))
    assert row[2:4] == ("none", "*6.00 / 60")


@pytest.mark.parametrize(("start", "end", "outage_s"), [(10.1, 10.2, 0), (29.1, 29.9, 0), (29.1, 31.9, 2.8)])
def test_slow_is_not_down_and_a_later_stall_is_not_the_recovery(start: float, end: float, outage_s: float) -> None:
    run_data = run(served(OUT, 0, start) + served(OUT, end) + served(WARDS))
    assert judge(run_data).figures["outage_s"] == pytest.approx(outage_s, rel=0.05)
    assert not list_recovery_milestones(run_data)


def test_every_chart_reaches_the_recovery_and_passed_checks_are_folded() -> None:
    run_data = run(down(OUT, 10, 50) + served(WARDS), rto_s=60)
    page = render_report_html(run_data, judge(run_data))
    assert page.count('text-anchor="middle">40<') == page.count("<svg") == 2
    assert "<details><summary>Passed: 1<" in page


@pytest.mark.parametrize("width", [80, 120, 250])
def test_every_table_shows_whole_figures_with_their_limit(width: int) -> None:
    verdict = judge(run(down(OUT, 10, 50) + served(WARDS), rto_s=60))
    runs, console = (
        [StoredRun(Path("3.1-one-node/20260101T000000Z"), RunMetadata(), verdict)],
        Console(width=width, record=True),
    )
    print_verdicts([verdict], console)
    print_runs(runs, console)
    print_trends(trends_by_rehearsal(runs, with_milestones=False), console)
    text = console.export_text()
    assert text.count("40.00 / 60") == 3
    assert "…" not in text


@pytest.mark.parametrize(("language", "words"), [("en", "staged loss"), ("zh", "有意制造")])
def test_the_list_explains_its_rows(
    failover: RunData, monkeypatch: pytest.MonkeyPatch, language: str, words: str
) -> None:
    monkeypatch.setenv("LAB_LANG", language)
    print_runs(
        [StoredRun(Path("a/b"), RunMetadata(), judge(failover, "lost-operations"))], console := Console(record=True)
    )
    assert words in console.export_text()


@pytest.mark.parametrize(("stopped_at", "idle"), [(15, True), (25, False)])
def test_a_restore_says_if_no_client_worked_after_the_backup(stopped_at: float, idle: bool) -> None:
    entries = make_entry(20, "step", clause="C"), make_entry(30, "loss"), make_entry(40, "restore")
    run_data = run(down(OUT, stopped_at, 50), *entries)
    owed = {"procedure": [], "inside": [], "backup": "C"}
    text = judge(with_metadata(run_data, owed=owed)).summary["lost"]
    assert "restored from its backup" in text
    assert ("would have been lost" in text) is idle


def test_a_changed_run_loses_its_stored_sentences() -> None:
    seal = RunSignatureCheckResult(changes=(Text("changed", ""),))
    assert not seal.downgrade_if_untrusted(judge(run(served(OUT)))).summary


def test_each_sentence_is_for_a_fault_that_exists() -> None:
    assert FAULT_SENTENCES.keys() <= load_fault_definitions().keys()


@pytest.mark.parametrize(("end", "words"), [(14, "4.0 s for outpatients; the limit is 10 s"), (20.04, "10.04 s for")])
def test_rounding_does_not_hide_a_missed_limit(end: float, words: str) -> None:
    assert words in judge(run(down(OUT, 10, end) + served(WARDS), rto_s=10)).summary["noticed"]


@pytest.mark.slow
def test_each_rehearsal_of_the_default_suite_is_one_line_of_100_columns() -> None:
    verdict = judge(run(down(OUT, 10, 50) + served(WARDS), rto_s=3600))
    suite = [rehearsal for rehearsal in collect_rehearsals() if rehearsal.daily]
    table = VerdictTable([rehearsal.name for rehearsal in suite], 100)
    for rehearsal in suite:
        shown = replace(verdict, procedure=rehearsal.procedure, trigger=rehearsal.label, target="")
        (line,) = (line for line in table.format_row(shown) if line.plain != rehearsal.procedure)
        assert line.cell_len <= 100


def test_what_was_not_checked_is_said_once_below_the_table() -> None:
    verdict = replace(judge(run(served(OUT))), procedure="a", trigger="b", target="", caveats=("no checks",))
    other = replace(verdict, trigger="c", caveats=("no checks", "looser limits"))
    assert list(list_table_footnotes([verdict, other]))[-2:] == ["note: no checks", "note: looser limits (a: c)"]


def test_the_legend_has_only_what_is_drawn() -> None:
    run_data = run(down(OUT, 10, 14) + served(WARDS))
    legend = render_report_html(run_data, judge(run_data)).partition('class="legend"')[2].partition("</ul>")[0]
    assert "outage" in legend
    assert not re.search("fallback|two nodes|planned stop|step", legend)
