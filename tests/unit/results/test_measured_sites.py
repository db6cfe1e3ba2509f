"""`lab measure` with two sites: targets that replace each other, losses of unknown length, and slowdowns."""

from collections.abc import Iterator
from dataclasses import replace
from typing import Any

import pytest

from lab.cli import main
from lab.results.checkers.judge import compute_run_verdict
from lab.results.history import LedgerRecord
from lab.results.measurement import DROPPED, GET, LOGON, SESSION
from lab.results.report.page import write_report
from lab.results.verdict import Finding

from .test_measurement import FAIL, OK, failure, make_run, served, store

STRINGS = {"#1": "HIS", "#2": "HIS_MAIN", "#3": "HIS_DR"}
PAGES = {"names": {"#1": "HIS", "#2": "http://main", "#3": "http://dr"}, "connect_strings": {"#1": "HIS"}}
GROUPS = [["#1"], ["#2", "#3"]]
NO_OR = [["#1"], ["#2"]]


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
    limits = {"rto_s": 60, "rpo_s": rpo_s}
    run_data = make_run(*parts, lost=lambda record: lost_from < record.time < 21, limits=limits, groups=None)
    assert main(["report", "--check", str(store(run_data, tmp_path))]) == status
    assert ("at least 20.0 s" in " ".join(capsys.readouterr().out.split())) == (lost_from == 0)


@pytest.mark.parametrize(("rpo_s", "verdict"), [(10, "unknown"), (30, "pass")])
def test_a_loss_may_have_begun_with_the_last_kept_row(rpo_s: int, verdict: str) -> None:
    parts = served(1, 0, 10), served(1, 30, 32), served(1, 40, 60, "B")
    limits = {"rto_s": 60, "rpo_s": rpo_s}
    run_data = make_run(*parts, lost=lambda record: 30 < record.time < 33, limits=limits)
    assert compute_run_verdict(run_data).verdict == verdict


# The attempts after ten answers of 0.6 s, the verdict, the longest outage, and whether a slowdown is named.
SLOWDOWNS: dict[str, tuple[Any, ...]] = {
    "after errors": ([-1] * 4 + [1.4] * 13 + [0.6], "pass", 4, True),
    "after a hang": ([6] + [1.4] * 13 + [0.6], "pass", 6, True),
    "until the end": ([-1] * 4 + [3], "pass", 4, True),
    "before the outage": ([1.4] * 13 + [-1] * 4 + [1.4], "pass", 4, True),
    "uneven": ([0.8, 1.7] * 30, "pass", 0, True),
    "two hangs": ([9, 9, 0.6], "fail", 18, False),
    "slower than the limit": ([16, 16, 16, 0.6], "fail", 48, False),
    "a hang at the end": ([1.4] * 30 + [99], "fail", None, True),
}


@pytest.mark.parametrize("name", SLOWDOWNS)
@pytest.mark.parametrize("kind", [GET, SESSION])
def test_a_slowdown_is_named_and_only_a_hang_is_an_outage(kind: str, name: str) -> None:
    durations, *expected = SLOWDOWNS[name]
    durations = [0.6] * 10 + durations
    if kind == GET:
        outage = judge_outage(served(1, 0, 60), answers(2, durations), groups=NO_OR, **PAGES)
    else:
        outage = judge_outage(answers(1, [1], LOGON), answers(1, durations, SESSION), groups=[["#1"]])
    assert [outage.verdict, outage.figures["outage_s"], "slow answers" in str(outage.details)] == expected


def test_repeated_hangs_of_a_session_are_one_outage() -> None:
    outage = judge_outage(answers(1, [1], LOGON), answers(1, [0.6] * 10 + [4, 0.5] * 5, SESSION))
    assert (outage.verdict, outage.figures["outage_s"]) == ("fail", 22)


EVERY_TENTH = ([0.2] * 9 + [2]) * 20
# A page's attempts, --timeout, the verdict, and the longest outage.
SLOW_PAGES: dict[str, tuple[Any, ...]] = {
    "every tenth": (EVERY_TENTH, 5, "pass", 0),
    "the end cuts a slow answer": ([0.2] * 16 + EVERY_TENTH, 5, "pass", 0),
    "every second": ([4.9, 0.5] * 5, 5, "pass", 0),
    "a longer time-out": ([0.2, 9, 9, 0.2], 10, "pass", 0),
    "beside an outage": (EVERY_TENTH[:50] + [-1] * 4 + EVERY_TENTH, 5, "pass", 4.2),
    "over the limit": ([2, 0.2, 20, 0.2], 30, "fail", 20),
    "a hang at the end": ([2] + [0.2] * 240 + [99], 30, "fail", None),
}


@pytest.mark.parametrize("name", SLOW_PAGES)
def test_a_pages_answer_within_the_timeout_is_service(name: str) -> None:
    durations, timeout_s, *expected = SLOW_PAGES[name]
    outage = judge_outage(served(1, 0, 60), answers(2, durations), groups=NO_OR, timeout_s=timeout_s, **PAGES)
    assert [outage.verdict, outage.figures["outage_s"]] == expected
    assert "slow answers" in str(outage.details)


@pytest.mark.parametrize(("error", "verdict"), [(None, "pass"), ("ReadTimeout", "fail")])
def test_a_pages_answer_after_the_end_decides_its_last_wait(error: str | None, verdict: str) -> None:
    last = LedgerRecord(62, FAIL if error else OK, "", GET, "", 1, "#2", {"sent": 57}, None, error)
    page = answers(2, [4] + [0.5] * 106 + [99])
    assert judge_outage(served(1, 0, 60), page, [last], groups=NO_OR, **PAGES).verdict == verdict


def serve_in_turn(databases: str) -> list[Iterator[LedgerRecord]]:
    """Let each database, named by one letter, serve for 8 s of its 10 s. The last one serves until the end."""
    parts = []
    for index, name in enumerate(databases):
        end = 60 if index == len(databases) - 1 else index * 10 + 8
        parts.append(served(1, index * 10, end, name))
    return parts


# The primaries, the period of the lost rows, --rpo, and the verdict.
RETURNS: dict[str, tuple[Any, ...]] = {
    "to the untouched primary": ("ABA", (9, 19), 300, "unknown"),
    "over the limit anyway": ("ABA", (9, 19), 5, "fail"),
    "from a copy with the same name": ("AAA", (9, 19), 300, "unknown"),
    "after a flashback": ("ABA", (5, 19), 300, "unknown"),
    "to a third site": ("ABC", (9, 19), 300, "unknown"),
    "after a good switchover": ("ABABA", (29, 39), 300, "unknown"),
    "after the end": ("AB", (9, 99), 300, "unknown"),
    "from a copy, after the end": ("AA", (9, 99), 300, "unknown"),
    "with the standby's rows": ("ABA", (5, 9), 300, "pass"),
    "with the standby's first rows": ("ABA", (15, 19), 300, "pass"),
    "with a new session during the lag": ("AABA", (5, 19), 300, "pass"),
}


@pytest.mark.parametrize("name", RETURNS)
def test_the_loss_of_a_discarded_primary_is_unknown(name: str) -> None:
    databases, (start, end), rpo_s, expected = RETURNS[name]
    parts = serve_in_turn(databases)
    limits = {"rto_s": 60, "rpo_s": rpo_s}
    run_data = make_run(*parts, lost=lambda record: start < record.time < end, limits=limits)
    final = {**run_data.final["primary"][0], "database": "C" if "C" in databases else "A"}
    verdict = compute_run_verdict(replace(run_data, final={"primary": (final,)}))
    assert verdict.verdict == expected
    assert ("was not measured" in verdict.findings[1].summary) == (expected != "pass")


def test_the_loss_of_a_primary_that_took_no_row_is_unknown() -> None:
    logons = (record for record in served(2, 12, 18, "B") if record.operation == LOGON)
    verdict = compute_run_verdict(make_run(served(1, 0, 10), logons, served(1, 20, 60)))
    assert (verdict.verdict, verdict.figures["lost"]) == ("unknown", None)


@pytest.mark.parametrize(
    ("periods", "text"),
    [
        ([(1, 0, 10), (1, 14, 60)], "the primary did not move: only A was seen"),
        ([(1, 0, 10), (1, 14, 60, "A", "2")], "the primary did not move: only A was seen"),
        ([(1, 0, 10), (1, 14, 60, "B")], "the primary moved from A to B"),
        ([(1, 0, 10), (2, 14, 30, "B"), (1, 34, 60)], "the primary moved from A to B, and is A again"),
        ([(1, 0, 10), (2, 14, 60)], "the primary may have moved"),
        ([(1, 0, 60), (2, 30, 50, "B")], "two databases took writes at once"),
        ([], "no primary was seen"),
    ],
)
def test_the_verdict_says_whether_the_primary_moved(periods: list, text: str, tmp_path, monkeypatch, capsys) -> None:
    for variable in ("LAB_RUNS", "LAB_STATE"):
        monkeypatch.setenv(variable, str(tmp_path))
    path = store(make_run(*(served(*period) for period in periods)), tmp_path)
    main(["report", "--check", str(path)])
    assert text in " ".join(capsys.readouterr().out.split())
    header, _end, body = write_report(path).read_text().partition("</header>")
    assert text in header
    assert 'class="chart"' in body


@pytest.mark.parametrize("limits", [{"rto_s": 15}, {}])
def test_or_without_an_outage_or_a_move_is_unknown(limits: dict) -> None:
    verdict = compute_run_verdict(make_run(served(1, 0, 60), refuse_logons("ORA-01033"), limits=limits))
    assert [finding.checker for finding in verdict.findings if finding.prevents_pass] == ["outage"]
    assert verdict.verdict == "unknown"
    assert "no switch was measured" in verdict.findings[0].summary


def refuse_logons(error: str) -> list[LedgerRecord]:
    return [LedgerRecord(time + 0.1, FAIL, "", LOGON, "", 1, "#2", {"sent": time}, None, error) for time in range(60)]


@pytest.mark.parametrize(("error", "red"), [("ORA-01033", []), ("DPY-6001", ["split-brain", "targets"])])
def test_a_standby_must_have_answered_if_only_as_mounted(error: str, red: list) -> None:
    verdict = compute_run_verdict(make_run(served(1, 0, 20), served(1, 23, 60), refuse_logons(error), instances=["1"]))
    assert [finding.checker for finding in verdict.findings if finding.prevents_pass] == red


@pytest.mark.parametrize(
    ("instances", "errors", "verdict"), [(["1"], [], "pass"), (None, [], "unknown"), (None, failure(21), "pass")]
)
def test_unknown_instances_matter_unless_a_session_failed(instances: list | None, errors: list, verdict: str) -> None:
    one = {"names": {"#1": "HIS"}, "connect_strings": {"#1": "HIS"}, "groups": [["#1"]]}
    run = make_run(served(1, 0, 20), errors, served(1, 23, 60), instances=instances, **one)
    assert compute_run_verdict(run).verdict == verdict
