"""Step P at a site whose users work through an application."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

import pytest

from lab.results.checkers.data.operations import NOT_MERGED
from lab.results.checkers.judge import CHECKERS, run_checker
from lab.results.history import LOCUST_USER, ClientRequestState, LedgerRecord
from lab.results.verdict import Finding, Outcome, Unchecked
from tests.stored_values import with_metadata
from tests.unit.results.checkers.own_run import sound_own_run

SERVERS = {"a": "appserver-1", "b": "emergency-server", "c": "emergency-server"}  # by the request's key


def judge(in_main: str, *day: dict[str, Any]) -> tuple[Finding, ...]:
    """Return the findings `emergency-merged` and `lost-operations`, if the main database has these keys."""
    run = sound_own_run()
    history = tuple(
        LedgerRecord(1.0, ClientRequestState.OK, f"{server}{LOCUST_USER}1", "task", key, 1, server)
        for key, server in SERVERS.items()
    )
    final = {
        "operations": [{"op_key": key} for key in in_main],
        "emergency": [{"record": "merged again", "new": 0}, *day],
    }
    run = replace(with_metadata(run, locustfile={"has_keys": True}), history=history, final=final)
    return tuple(run_checker(name, CHECKERS[name], run) for name in ("emergency-merged", "lost-operations"))


def test_a_script_passes_only_if_it_merges_every_request() -> None:
    assert [finding.verdict for finding in judge("abc")] == [Outcome.PASS] * 2
    assert [finding.verdict for finding in judge("ab")] == [Outcome.FAIL] * 2


def test_without_a_script_the_requests_are_listed_and_not_lost() -> None:
    merged, lost = judge("a", {"record": NOT_MERGED, "keys": "abc"})
    assert (merged.verdict, lost.verdict) == (Outcome.NOT_CHECKED, Outcome.PASS)
    assert (merged.unchecked, merged.figures["unchecked"]) == (Unchecked.DOES_NOT_APPLY, 2)
    assert [line[-1] for line in merged.details] == ["b", "c"]


def test_a_missing_script_excuses_no_other_loss() -> None:
    assert judge("", {"record": NOT_MERGED, "keys": "abc"})[1].figures["lost"] == 1
    assert judge("a", {"record": NOT_MERGED, "keys": "ab"})[1].figures["lost"] == 1


def test_an_operation_whose_rows_are_missing_fails_although_the_ledger_has_its_key() -> None:
    merged, _lost = judge("abc", {"record": "merged again", "new": 0, "missing_keys": {"c": ["receipts"]}})
    assert (merged.verdict, merged.figures["missing"], merged.figures["unchecked"]) == (Outcome.FAIL, 1, 0)
    assert merged.details == ("not merged into receipts: task on emergency-server at 1.0 s: c",)


@pytest.mark.parametrize(
    "tables, advice",
    [({}, "for task: no new row"), ({"log": "no-key"}, "log. Store :lab_key"), ({"log": "large"}, "Load fewer")],
)
def test_an_operation_whose_rows_cannot_be_compared_is_unknown(tables: dict[str, str], advice: str) -> None:
    day = {"record": "merged again", "new": 0, "not_compared": ["task"], "unclear_tables": tables}
    merged, _lost = judge("abc", day)
    assert (merged.verdict, merged.unchecked, merged.figures["unchecked"]) == (Outcome.UNKNOWN, Unchecked.COULD_NOT, 2)
    assert advice in merged.summary


def test_a_merge_whose_databases_were_not_read_is_unknown() -> None:
    assert judge("abc", {"record": "merged again", "new": 0, "unread": True})[0].verdict is Outcome.UNKNOWN


def test_a_second_merge_that_fails_is_no_pass() -> None:
    conflict = {"op_key": "merge.sql", "why": "statement 1: ORA-00001"}
    merged, _lost = judge("abc", {"record": "merged again", "new": 0, "conflicts": [conflict]})
    assert merged.verdict is Outcome.UNKNOWN
    assert "ORA-00001" in merged.summary
