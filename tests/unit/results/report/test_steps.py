"""The report shows each step as often as it was performed."""

from dataclasses import replace

from lab.plan.catalogue import read_emergency_plan
from lab.plan.limits import Limits
from lab.results.checkers.judge import compute_run_verdict
from lab.results.metadata import parse_metadata
from lab.results.report.page import render_report_html
from lab.results.report.steps import build_runbook_step_report_rows
from lab.results.run_data import RunData
from tests.stored_values import make_entry
from tests.unit.results.checkers.sound_run import sound_run


def test_a_switchover_and_back_lists_both_ways() -> None:
    clauses = ["dr-switchover-A", "dr-switchover-B"]
    steps = [make_entry(time, "step", clause=clause) for time, clause in enumerate(clauses * 2)]
    run_data = RunData(parse_metadata({"owed": {"procedure": clauses}}), Limits(), timeline=tuple(steps))
    rows = build_runbook_step_report_rows(run_data, read_emergency_plan())
    assert [(row.start, row.clause) for row in rows] == list(enumerate(clauses * 2))


def test_a_skipped_step_is_not_drawn() -> None:
    skipped = make_entry(5, "step", clause="3.1.2-C", until=6, detail={"status": "skipped"})
    run_data = replace(sound_run(), timeline=(*sound_run().timeline, skipped))
    assert "3.1.2-C" not in render_report_html(run_data, compute_run_verdict(run_data))
