"""The kinds of "not checked": what each does to the verdict, the table and the loss."""

import ast
import inspect
from dataclasses import replace
from shutil import copytree

import pytest
from rich.console import Console

from lab.cli import main
from lab.core.settings import PROJECT
from lab.plan.limits import FailoverExpectation
from lab.results.checkers import judge
from lab.results.checkers.cleanup import check_speed_restored
from lab.results.checkers.headline import combine_headlines
from lab.results.checkers.judge import GENERAL_CHECKERS, compute_run_verdict
from lab.results.report.table import format_verdict_as_table_row, print_verdicts
from lab.results.verdict import Finding, Outcome, Unchecked, verdict_from_dict
from tests.mutants.mutations import with_rows
from tests.sample_site import CHECKERS
from tests.stored_values import with_metadata
from tests.unit.results.checkers.own_run import sound_own_run
from tests.unit.results.checkers.sound_run import FAULT_AT, sound_run

NEED_KEYS = ["lost-operations", "nothing-doubled", "refused-stayed-out"]


def keyless_run(**values):
    """Return a run whose locustfile has no keys. No failover is required, since none of its users would notice it."""
    run = sound_own_run()
    limits = replace(run.limits, takeover=FailoverExpectation.ALLOWED)
    return with_metadata(replace(run, limits=limits), limits=limits.as_dict(), locustfile={"has_keys": False}, **values)


def print_table(verdict):
    console = Console(width=250)
    with console.capture() as capture:
        print_verdicts([verdict], console)
    return capture.get()


def test_what_does_not_apply_changes_neither_verdict_nor_row():
    verdict = compute_run_verdict(with_rows(sound_own_run(), "questions", []))
    assert verdict.finding_of_checker("own-checks").unchecked is Unchecked.DOES_NOT_APPLY
    assert verdict.verdict is Outcome.PASS
    assert "not checked" not in print_table(verdict)


def test_what_is_beyond_the_lab_passes_and_marks_the_row():
    run = sound_own_run()
    assert run.state
    verdict = compute_run_verdict(replace(run, state=replace(run.state, tables={})))
    assert verdict.verdict is Outcome.PASS
    row, mark = print_table(verdict).splitlines()[3:5]
    assert "pass" in row
    assert mark == "    not checked, not supported: data-kept"
    assert verdict_from_dict(verdict.as_dict()).describe_unchecked() == verdict.describe_unchecked()


def test_what_could_not_be_checked_is_unknown_and_says_what_to_add():
    verdict = compute_run_verdict(keyless_run())
    assert verdict.verdict is Outcome.UNKNOWN
    assert [finding.checker for finding in verdict.findings if finding.prevents_pass] == NEED_KEYS
    assert format_verdict_as_table_row(verdict)[-1] == "-"
    assert "Add `workload: kept`" in print_table(verdict)
    assert f"accept_unchecked: [{', '.join(NEED_KEYS)}]" in print_table(verdict)


def test_a_site_accepts_only_the_checkers_that_it_names():
    assert compute_run_verdict(keyless_run(accept_unchecked=NEED_KEYS[:2])).verdict is Outcome.UNKNOWN
    verdict = compute_run_verdict(keyless_run(accept_unchecked=NEED_KEYS))
    assert verdict.verdict is Outcome.PASS
    assert verdict.figures["lost"] is None
    assert f"  not checked, accepted in site.yml: {', '.join(NEED_KEYS)}\n" in print_table(verdict)


def test_accepting_excuses_neither_a_loss_nor_missing_evidence():
    run = with_metadata(sound_own_run(), accept_unchecked=list(CHECKERS))
    assert compute_run_verdict(with_rows(run, "operations", run.final_rows("operations")[1:])).verdict is Outcome.FAIL
    assert compute_run_verdict(replace(run, final=None)).verdict is Outcome.UNKNOWN


@pytest.mark.parametrize("checker", ["as-before", "takeover", "no-failures"])
def test_a_failed_query_of_the_lab_is_unknown(checker):
    verdict = compute_run_verdict(with_metadata(sound_own_run(), failed_queries={checker: ["ORA-00942"]}))
    assert verdict.verdict is Outcome.UNKNOWN
    assert verdict.finding_of_checker(checker).details[0] == "ORA-00942"


def test_a_checker_that_names_no_kind_cannot_leave_a_run_green(monkeypatch):
    silent = replace(CHECKERS["own-checks"], check=lambda run: Finding("", Outcome.NOT_CHECKED, "skipped"))
    monkeypatch.setitem(GENERAL_CHECKERS, "own-checks", silent)
    assert compute_run_verdict(sound_own_run()).verdict is Outcome.UNKNOWN


@pytest.mark.parametrize(("moves", "expected"), [(True, Unchecked.DOES_NOT_APPLY), (False, Unchecked.COULD_NOT)])
def test_a_server_without_later_answers_is_excused_only_if_its_clients_moved(moves, expected):
    run = sound_run()
    history = []
    for record in run.history:
        if record.server != "appserver-1" or record.time < FAULT_AT:
            history.append(record)
        elif moves:
            history.append(replace(record, server="spare", desk="appserver-1 cashier"))
    assert check_speed_restored(replace(run, history=tuple(history))).unchecked is expected


@pytest.mark.parametrize(
    ("in_ledger", "outcome", "figures", "lost"),
    [
        (0, Outcome.PASS, {"missing": 0, "unchecked": 0}, 0),
        (0, Outcome.FAIL, {"missing": 37, "unchecked": 0}, 37),
        (1, Outcome.FAIL, {"missing": 1, "unchecked": 0}, 1),
        (0, Outcome.UNKNOWN, {"missing": 0, "unchecked": 37}, None),
        (0, Outcome.UNKNOWN, {"missing": 0, "unchecked": 0}, None),
        (0, Outcome.UNKNOWN, {}, None),
        (0, Outcome.NOT_CHECKED, {"missing": 0, "unchecked": 37}, None),
        (2, Outcome.NOT_CHECKED, {"missing": 0, "unchecked": 37}, 2),
    ],
)
def test_no_loss_of_0_for_a_merge_that_nothing_looked_for(in_ledger, outcome, figures, lost):
    merge = CHECKERS["emergency-merged"].headline(Finding("emergency-merged", outcome, "", figures))
    assert combine_headlines([{"operations": in_ledger}, merge])["lost"] == lost


def test_the_judge_names_no_checker():
    texts = {node.value for node in ast.walk(ast.parse(inspect.getsource(judge))) if isinstance(node, ast.Constant)}
    assert not texts & CHECKERS.keys()


def test_site_check_refuses_a_misspelt_checker(tmp_path, capsys):
    folder = copytree(PROJECT / "lab/site/example", tmp_path / "site")
    with (folder / "site.yml").open("a") as file:
        file.write("accept_unchecked: [data-kept, emergency-merge]\n")
    assert main(["site", "check", str(folder)]) == 2
    (line,) = (line for line in capsys.readouterr().out.splitlines() if "accept_unchecked" in line)
    assert "'emergency-merge'" in line
    assert "emergency-merged" in line
