"""Step P at a site whose users work through an application."""

import json
from dataclasses import replace
from typing import Any

import pytest

from lab.results.checkers.data.operations import NOT_MERGED
from lab.results.checkers.judge import run_checker
from lab.results.history import LOCUST_USER, ClientRequestState, LedgerRecord
from lab.results.report.table import VerdictTable
from lab.results.verdict import Finding, Outcome, Unchecked, Verdict, verdict_from_dict
from tests.sample_site import CHECKERS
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


def compared(*differences, **values):
    """Return the record of a script's comparison."""
    return {"record": "merged again", "new": 0, "compared": 9, "differences": differences, **values}


def difference(problem, columns=(), declaration="may_differ"):
    return {"table": "accounts", "problem": problem, "rows": 3, "columns": columns, "declaration": declaration}


def format_row(finding):
    verdict = Verdict("3.2.1", "power-loss", "everything", "standin", Outcome.PASS, (finding,), {}, {})
    stored = verdict_from_dict(json.loads(json.dumps(verdict.as_dict())))
    return "\n".join(line.plain for line in VerdictTable([], 200).format_row(stored))


@pytest.mark.parametrize(
    "found, line",
    [
        (difference("missing"), "may_differ: [accounts]"),
        (difference("not-added-up", ["balance"], "latest_wins"), "latest_wins: [accounts.balance]"),
        (difference("overwritten", ["phone"], "latest_wins"), "latest_wins: [accounts]"),
        (difference("other-values", ["a", "b"]), "may_differ: [accounts.a, accounts.b]"),
        (difference("not-deleted", [], "primary_keys"), "primary_keys: [accounts.COLUMN]"),
    ],
)
def test_a_difference_fails_although_the_ledger_has_every_key_and_gives_its_declaration(found, line):
    merged, _lost = judge("abc", compared(found))
    assert (merged.verdict, merged.figures["missing"]) == (Outcome.FAIL, 3)
    assert merged.details[0].startswith("accounts")
    assert f"write `{line}` in its first comment" in merged.details[0]


def test_a_difference_that_the_second_merge_made_says_so():
    merged, _lost = judge("abc", compared(difference("extra"), is_second=True))
    assert (merged.verdict, merged.figures["missing"]) == (Outcome.FAIL, 0)
    assert merged.details[0].startswith("after a second merge: accounts: 3 rows too many")


def test_the_row_of_a_pass_names_the_declarations_and_a_declared_log_may_grow():
    merged, _lost = judge("abc", compared(new=1, declared=["may_differ: [log, lgo]"], unknown=["lgo"]))
    assert merged.verdict is Outcome.PASS
    assert "declared in merge.sql: may_differ: [log, lgo]; declared, but not in the schema: lgo" in format_row(merged)


def test_the_row_says_that_a_step_without_its_script_was_not_rehearsed():
    merged, _lost = judge("a", {"record": NOT_MERGED, "keys": "abc"})
    assert "step 3.2.1-P was not rehearsed: the site has no emergency/merge.sql" in format_row(merged)


def test_a_merge_of_which_everything_may_differ_is_unknown():
    merged, _lost = judge("abc", compared(compared=0))
    assert (merged.verdict, merged.unchecked, merged.figures["unchecked"]) == (Outcome.UNKNOWN, Unchecked.COULD_NOT, 2)


@pytest.mark.parametrize("old", [{"not_compared": ["task"]}, {"unclear_tables": {"log": "no-key"}}])
def test_what_release_3_0_could_not_compare_stays_unknown(old):
    assert judge("abc", {"record": "merged again", "new": 0, **old})[0].verdict is Outcome.UNKNOWN


def test_a_merge_whose_databases_were_not_read_is_unknown() -> None:
    assert judge("abc", {"record": "merged again", "new": 0, "unread": True})[0].verdict is Outcome.UNKNOWN


def test_a_second_merge_that_fails_is_no_pass() -> None:
    conflict = {"op_key": "merge.sql", "why": "statement 1: ORA-00001"}
    merged, _lost = judge("abc", {"record": "merged again", "new": 0, "conflicts": [conflict]})
    assert merged.verdict is Outcome.UNKNOWN
    assert "ORA-00001" in merged.summary
