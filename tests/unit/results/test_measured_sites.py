"""`lab measure` with two sites: targets that replace each other, losses of unknown length, and slowdowns."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

import pytest

from lab.cli import main
from lab.results.checkers.judge import compute_run_verdict
from lab.results.history import LedgerRecord
from lab.results.measurement import DROPPED, GET, LOGON, SESSION
from lab.results.verdict import Finding

from .test_measurement import FAIL, OK, make_run, served, store

STRINGS = {"#1": "HIS", "#2": "HIS_MAIN", "#3": "HIS_DR"}
PAGES = {"names": {"#1": "HIS", "#2": "http://main", "#3": "http://dr"}, "connect_strings": {"#1": "HIS"}}
GROUPS = [["#1"], ["#2", "#3"]]


def answers(target: int, durations: list[float], kind: str = GET) -> Iterator[LedgerRecord]:
    """Yield one attempt after the other for a minute. A negative duration ends with an error. The last is repeated."""
    sent = 0.0
    for seconds in durations + durations[-1:] * 600:
        time = sent + abs(seconds)
        if time > 60:
            return
        error = "refused" if seconds < 0 else None
        yield LedgerRecord(time, FAIL if error else OK, "", kind, "", 1, f"#{target}", {"sent": sent}, None, error)
        sent = time


def judge_outage(*parts, **values) -> Finding:
    return compute_run_verdict(make_run(*parts, **values)).findings[0]


@pytest.mark.parametrize(
    ("main_site", "other_site", "verdict", "outage_s"),
    [
        ([0.2] * 50 + [-1], [-1] * 14 + [0.2], "pass", 4.2),
        ([-1] * 14 + [0.2], [0.2] * 50 + [-1], "pass", 4.2),
        ([0.2] * 50 + [-1], [0.2], "pass", 0),
        ([0.2] * 50 + [-1], [-1] * 30 + [0.2], "fail", 20.2),
        ([0.2] * 50 + [-1], [-1], "fail", None),
        ([-1], [-1], "fail", None),
    ],
    ids=["switchover", "back", "both serve at first", "late", "never starts", "neither"],
)
def test_one_url_of_a_group_must_serve(main_site: list, other_site: list, verdict: str, outage_s: float) -> None:
    outage = judge_outage(served(1, 0, 60), answers(2, main_site), answers(3, other_site), groups=GROUPS, **PAGES)
    assert (outage.verdict, outage.figures["outage_s"]) == (verdict, outage_s)


@pytest.mark.parametrize(("groups", "verdict"), [([["#1"], ["#2"], ["#3"]], "fail"), (None, "unknown")])
def test_an_application_that_never_starts_is_no_pass(groups: list | None, verdict: str) -> None:
    parts = served(1, 0, 60), answers(2, [0.2]), answers(3, [-1])
    assert judge_outage(*parts, groups=groups, unusable_urls=["#3"], **PAGES).verdict == verdict


@pytest.mark.parametrize(("back", "verdict"), [(14, "pass"), (30, "fail"), (99, "fail")])
def test_the_clients_own_string_must_follow_the_primary(back: int, verdict: str) -> None:
    parts = served(1, 0, 10), served(1, back, 60, "B"), served(2, 0, 10), served(3, 14, 60, "B")
    assert judge_outage(*parts, names=STRINGS, connect_strings=STRINGS, groups=GROUPS).verdict == verdict


def test_three_sites_replace_each_other() -> None:
    parts = served(2, 0, 10), served(3, 14, 30, "B"), served(1, 37, 60, "C")
    outage = judge_outage(*parts, names=STRINGS, connect_strings=STRINGS, groups=[list(STRINGS)])
    assert (outage.verdict, outage.figures) == ("pass", {"outage_s": 7, "total_s": 11})


@pytest.mark.parametrize(
    ("back", "dropped_at", "verdict"),
    [(14, 5, "pass"), (40, 5, "unknown"), (99, 5, "unknown"), (99, 14, "unknown"), (99, 40, "fail")],
)
def test_a_dropped_target_may_have_served(back: int, dropped_at: int, verdict: str) -> None:
    drop = LedgerRecord(dropped_at, OK, "", DROPPED, "", 1, "", {"target": "#2", "reason": "ORA-01017"})
    assert judge_outage(served(1, 0, 10), served(1, back, 60), [drop]).verdict == verdict


@pytest.mark.parametrize(
    ("periods", "verdict"),
    [
        ([(1, 0, 10), (1, 14, 60)], "pass"),
        ([(1, 0, 10), (1, 14, 60, "B"), (2, 14, 60, "B")], "pass"),
        ([(1, 0, 10), (2, 14, 60, "B")], "unknown"),
        ([(1, 0, 10), (2, 30, 60, "B")], "fail"),
        ([(1, 0, 10), (2, 0, 10), (2, 14, 60)], "fail"),
    ],
)
def test_a_run_without_groups_keeps_its_verdict(periods: list, verdict: str) -> None:
    assert judge_outage(*(served(*period) for period in periods), groups=None).verdict == verdict


@pytest.mark.parametrize(("lost_from", "rpo_s", "status"), [(0, 300, 2), (0, 10, 1), (1, 300, 0)])
def test_a_stored_loss_with_the_first_row_never_passes(lost_from, rpo_s, status, tmp_path, monkeypatch, capsys) -> None:
    for variable in ("LAB_RUNS", "LAB_STATE"):
        monkeypatch.setenv(variable, str(tmp_path))
    parts = served(1, 0, 20), served(1, 25, 60, "B")
    run_data = make_run(*parts, lost=lambda record: lost_from < record.time < 21, limits={"rpo_s": rpo_s}, groups=None)
    assert main(["report", "--check", str(store(run_data, tmp_path))]) == status
    assert ("at least 20.0 s" in " ".join(capsys.readouterr().out.split())) == (lost_from == 0)


@pytest.mark.parametrize(("rpo_s", "verdict"), [(10, "unknown"), (30, "pass")])
def test_a_loss_may_have_begun_with_the_last_kept_row(rpo_s: int, verdict: str) -> None:
    parts = served(1, 0, 10), served(1, 30, 32), served(1, 40, 60, "B")
    run_data = make_run(*parts, lost=lambda record: 30 < record.time < 33, limits={"rpo_s": rpo_s})
    assert compute_run_verdict(run_data).verdict == verdict


# The attempts after ten answers of 0.6 s, the verdict, the longest outage, and whether a slowdown is named.
SLOWDOWNS: dict[str, tuple[Any, ...]] = {
    "after errors": ([-1] * 4 + [1.4] * 13 + [0.6], "pass", 4, True),
    "after a hang": ([4] + [1.4] * 13 + [0.6], "pass", 4, True),
    "until the end": ([-1] * 4 + [3], "pass", 4, True),
    "before the outage": ([1.4] * 13 + [-1] * 4 + [1.4], "pass", 4, True),
    "uneven": ([0.8, 1.7] * 30, "pass", 0, True),
    "two hangs": ([9, 9, 0.6], "fail", 18, False),
    "repeated hangs": ([4, 0.5] * 5, "fail", 22, False),
    "slower than the limit": ([16, 16, 16, 0.6], "fail", 48, False),
    "a hang at the end": ([1.4] * 30 + [99], "fail", None, True),
}


@pytest.mark.parametrize("name", SLOWDOWNS)
@pytest.mark.parametrize("kind", [GET, SESSION])
def test_a_slowdown_is_named_and_only_a_hang_is_an_outage(kind: str, name: str) -> None:
    durations, *expected = SLOWDOWNS[name]
    durations = [0.6] * 10 + durations
    if kind == GET:
        outage = judge_outage(served(1, 0, 60), answers(2, durations), groups=GROUPS, unusable_urls=["#3"], **PAGES)
    else:
        outage = judge_outage(answers(1, [1], LOGON), answers(1, durations, SESSION))
    assert [outage.verdict, outage.figures["outage_s"], "slow answers" in str(outage.details)] == expected
