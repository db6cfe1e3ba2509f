"""The verdicts of hand-written ledgers of `lab measure`, its input, and how other commands take such a run."""

import json
import re
from collections.abc import Iterator
from dataclasses import replace
from itertools import accumulate, pairwise
from pathlib import Path

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from lab.cli import main
from lab.plan.limits import Limits
from lab.results.checkers.judge import compute_run_verdict
from lab.results.history import ClientRequestState, LedgerFileWriter, LedgerRecord
from lab.results.measurement import CLIENTS, END, GET, LOGON, PAUSE, SESSION, Measurement
from lab.results.metadata import parse_metadata
from lab.results.run_data import RunData
from lab.results.store import create_run_folder, stored_runs
from lab.training.dossier.selection import list_runs_usable_as_evidence
from tests.stored_values import make_entry, with_metadata

OK, FAIL, INFO = ClientRequestState.OK, ClientRequestState.FAIL, ClientRequestState.INFO


def served(target: int, start: float, end: float, database: str = "A", instance: str = "1") -> Iterator[LedgerRecord]:
    identity = {"database": database, "instance": instance, "role": "PRIMARY, READ WRITE"}
    tenths = range(round(start * 10), round(end * 10) + 1)
    for tenth in tenths:
        time = tenth / 10 + 0.01
        if (tenth - tenths[0]) % 10 == 0:
            yield LedgerRecord(time, OK, "", LOGON, "", 1, f"#{target}", {"sent": tenth / 10}, identity)
        request = {"sent": tenth / 10, "session": int(instance) - 1}
        first = identity if tenth == tenths[0] else None
        yield LedgerRecord(time, OK, "", SESSION, str(tenth * 10 + target), 1, f"#{target}", request, first)


def failure(time: float, error: str = "ORA-03113", kind: str = SESSION, row: str = "") -> list[LedgerRecord]:
    return [LedgerRecord(time, INFO if row else FAIL, "", kind, row, 1, "#1", {"sent": time - 0.05}, None, error)]


def make_run(*parts, lost=lambda record: False, pause=None, end=60.0, **values) -> RunData:
    """Make a run with the targets `#1 or #2` and a limit of 15 s. `values` replace those of its run.json.

    If `#2` has no records, it is a mounted standby.
    """
    records = [record for part in parts for record in part]
    if "names" not in values and not any(record.server == "#2" for record in records):
        records.append(LedgerRecord(0.1, FAIL, "", LOGON, "", 1, "#2", {"sent": 0.05}, None, "ORA-01033"))
    records.sort(key=lambda record: record.time)
    names = {"#1": "HIS_SCAN", "#2": "HIS_DR"}
    run = {"purpose": "measure", "trigger": "with writes", "target": "HIS_SCAN HIS_DR", "engine": "external"}
    run |= {"names": names, "connect_strings": names, "table": "P.T", "timeout_s": 5, "limits": {"rto_s": 15}}
    run |= {"groups": [["#1", "#2"]], "instances": []}
    run |= {"clock": "2026-12-29T09:00:00+08:00", "machine": "pc", "user": "P", "key": "k", **values}
    rows = [int(record.key) for record in records if record.key and not lost(record)]
    return RunData(
        parse_metadata(run),
        Limits(),
        (*records, LedgerRecord(end + 0.02, OK, "", END, "", 1, "")),
        (make_entry(pause[0], PAUSE, until=pause[1]),) if pause else (),
        final={"primary": ({"target": "#1", "rows": rows, "clients": []},)},
    )


def store(run_data: RunData, runs: Path) -> Path:
    folder = create_run_folder(replace(run_data.run, procedure="measure", real_data=False), runs / "real")
    ledger = LedgerFileWriter(folder.ledger_path)
    for record in run_data.history:
        ledger.append(record)
    ledger.close()
    folder.write_final_rows(run_data.final)
    folder.save_verdict_and_sign(compute_run_verdict(run_data))
    return folder.path


# The periods of service, a pause, the verdict, and the longest outage.
OUTAGES: dict[str, tuple] = {
    "quiet, with a standby": ([(1, 0, 60)], None, "unknown", 0),
    "a hang without an error": ([(1, 0, 20), (1, 23, 60)], None, "pass", 3),
    "over the limit": ([(1, 0, 20), (1, 36, 60)], None, "fail", 16),
    "not ended": ([(1, 0, 58)], None, "fail", None),
    "never served": ([], None, "fail", None),
    "down at the start": ([(1, 20, 60)], None, "fail", 20),
    "switchover and back": ([(1, 0, 10), (2, 14, 40, "B"), (1, 47, 60)], None, "pass", 7),
    "a quick switchover and back": ([(1, 0, 10), (2, 12, 20, "B"), (1, 23, 60)], None, "pass", 3),
    "only the standby's string serves": ([(1, 0, 10), (2, 14, 60, "B")], None, "pass", 4),
    "the switch back": ([(2, 0, 10, "B"), (1, 14, 60)], None, "pass", 4),
    "both strings follow": ([(1, 0, 10), (1, 14, 60, "B"), (2, 14, 60, "B")], None, "pass", 4),
    "the clients' string follows there and back": (
        [(1, 0, 10), (1, 14, 40, "B"), (2, 14, 40, "B"), (1, 44, 60)],
        None,
        "pass",
        4,
    ),
    "a late start": ([(1, 2, 20), (1, 24, 60, "B"), (2, 24, 60, "B")], None, "pass", 4),
    "the new site is not stable": ([(1, 0, 10), (2, 19, 21, "B"), (2, 30, 60, "B")], None, "fail", 20),
    "a short return": ([(1, 0, 10), (1, 19, 22), (1, 31, 60)], None, "fail", 21),
    "a short return, and then none": ([(1, 0, 47), (1, 51, 53)], None, "fail", None),
    "two outages": ([(1, 0, 10), (1, 19, 30), (1, 39, 60)], None, "pass", 9),
    "only just back": ([(1, 0, 50), (1, 58, 60)], None, "unknown", 8),
    "a pause just after an outage": ([(1, 0, 10), (1, 20, 22), (1, 32, 60)], (22, 32), "unknown", 10),
    "the new site fails too": ([(1, 0, 10), (2, 14, 40, "B")], None, "fail", None),
    "a pause": ([(1, 0, 20), (1, 30, 60)], (20, 30), "unknown", 0),
    "a pause over the limit": ([(1, 0, 20), (1, 40, 60)], (20, 40), "unknown", 0),
    "a pause in an outage": ([(1, 0, 20), (1, 40, 60)], (25, 35), "unknown", 10),
    "two instances": ([(1, 0, 60), (2, 0, 60, "A", "2")], None, "unknown", 0),
    "two databases": ([(1, 0, 60), (2, 50, 60, "B")], None, "fail", 0),
}


@pytest.mark.parametrize("name", OUTAGES)
def test_the_verdict_follows_from_the_periods_of_service(name: str) -> None:
    periods, pause, *expected = OUTAGES[name]
    verdict = compute_run_verdict(make_run(*(served(*period) for period in periods), pause=pause))
    assert [verdict.verdict, verdict.figures["outage_s"]] == expected


@pytest.mark.parametrize("name", ["quiet, with a standby", "a pause", "two instances"])
def test_a_time_without_an_outage_passes_if_no_switch_was_expected(name: str) -> None:
    periods, pause, *_with_or = OUTAGES[name]
    groups = [[f"#{period[0]}"] for period in periods]
    verdict = compute_run_verdict(make_run(*(served(*period) for period in periods), pause=pause, groups=groups))
    assert (verdict.verdict, verdict.figures["outage_s"]) == ("pass", 0)


@pytest.mark.parametrize(("last_answer", "expected"), [(55, "unknown"), (40, "fail")])
def test_a_ledger_that_breaks_off_in_an_outage_fails_only_above_the_limit(last_answer: int, expected: str) -> None:
    run_data = make_run(served(1, 0, last_answer), failure(last_answer + 0.1), failure(60, kind=LOGON))
    assert compute_run_verdict(run_data).verdict == "fail"
    assert compute_run_verdict(replace(run_data, history=run_data.history[:-1])).verdict == expected


def test_five_cuts_are_one_outage_and_their_total_is_shown() -> None:
    returns = [served(1, 2 + 8.8 * number - 0.8, 2 + 8.8 * number) for number in range(1, 5)]
    outage = compute_run_verdict(make_run(served(1, 0, 2), *returns, served(1, 45.2, 60))).findings[0]
    assert (outage.verdict, outage.figures) == ("fail", {"outage_s": 43.2, "total_s": 40.0})


@settings(deadline=None, database=None)
@given(
    cuts=st.lists(st.tuples(st.integers(12, 200), st.integers(0, 90), st.booleans()), min_size=1, max_size=6),
    limit_s=st.integers(2, 40),
    bystander=st.sampled_from(["none", "instance", "string", "standby"]),
)
def test_random_cuts_never_pass_above_the_limit(cuts: list, limit_s: int, bystander: str) -> None:
    """Each cut is (its tenths of a second, the tenths of service after it, whether the session gets an error)."""
    parts = [served(1, 0, 6)]
    truth = "+" * 60  # one sign for each tenth of a second
    for down, up, has_error in cuts:
        start = len(truth) / 10
        truth += "-" * down + "+" * up
        parts += [failure(start + 0.2) * has_error, served(1, start + down / 10, len(truth) / 10)]
        if bystander == "standby":
            parts.append(served(2, start + 0.5, start + down / 10 - 0.5, "B"))
    end = len(truth) / 10
    parts.append({"instance": served(1, 0, end, instance="2"), "string": served(2, 0, end)}.get(bystander, ()))
    groups = [["#1"], ["#2"]] if bystander in ("string", "standby") else [["#1", "#2"]]
    verdict = compute_run_verdict(make_run(*parts, end=end, groups=groups, limits={"rto_s": limit_s})).verdict

    def is_within_limit(stable_tenths: int) -> bool:
        outages = re.split(rf"\+{{{stable_tenths},}}", truth)
        return not outages[-1] and max(map(len, outages)) <= limit_s * 10

    assert is_within_limit(50) or verdict != "pass"
    assert not is_within_limit(51) or verdict == "pass" or bystander == "standby"


@pytest.mark.parametrize(
    ("logons_s", "pending_s", "verdict"),
    [
        ([9, 20, 9], 15, "pass"),
        ([9], 19, "pass"),
        ([], 15, "pass"),
        ([20, *[1] * 12], 7, "pass"),
        ([9, 40], 8, "fail"),
        ([1] * 12, 15, "fail"),
    ],
)
def test_slow_logons_beside_a_working_session_are_named(logons_s: list[int], pending_s: int, verdict: str) -> None:
    times = list(accumulate([11, 9, *logons_s]))
    end = times[-1] + pending_s
    logon = next(served(1, 0, 0))
    logons = [replace(logon, time=answered, request={"sent": sent}) for sent, answered in pairwise(times)]
    session = (record for record in served(1, 20, end) if record.operation == SESSION)
    run_data = make_run(served(1, 0, 10), failure(10.2), logons, session, end=end, limits={"rto_s": 30})
    outage = compute_run_verdict(run_data).findings[0]
    assert outage.verdict == verdict
    assert verdict == "fail" or any("slow logons" in line for line in outage.details)


@pytest.mark.parametrize(
    ("losses", "rpo_s", "verdict"),
    [
        ([(18.4, 21)], 2, "pass"),
        ([(18.4, 21)], 1, "fail"),
        ([(20, 21)], 0, "fail"),
        ([(18.4, 21), (38.4, 41)], 2, "pass"),
        ([(5, 6)], 60, "fail"),
    ],
    ids=["within", "over", "one row", "two failovers", "a hole"],
)
def test_a_loss_is_judged_against_the_rpo(losses: list, rpo_s: int, verdict: str) -> None:
    def is_lost(record: LedgerRecord) -> bool:
        return any(start < record.time < end for start, end in losses)

    parts = served(1, 0, 20), served(1, 25, 40, "B"), served(1, 45, 60)
    limits = {"rto_s": 15, "rpo_s": rpo_s}
    assert compute_run_verdict(make_run(*parts, lost=is_lost, limits=limits)).verdict == verdict


@pytest.mark.parametrize(
    ("values", "reason"),
    [
        ({"table": None, "limits": {}}, "figures, but no pass"),
        ({"limits": {}}, "figures, but no pass"),
        ({"limits": {"rpo_s": 5}}, "figures, but no pass"),
        ({"planned_s": 1800}, "before the 1800 s"),
        ({"instances": ["1", "HIS2"]}, "instance HIS2 was not reached"),
    ],
)
def test_what_was_not_judged_or_not_watched_is_no_pass(values: dict, reason: str) -> None:
    verdict = compute_run_verdict(make_run(served(1, 0, 60), **values))
    assert verdict.verdict == "unknown"
    assert reason in repr(verdict.findings)


def test_a_long_outage_without_a_limit_is_no_pass() -> None:
    verdict = compute_run_verdict(make_run(served(1, 0, 10), served(1, 1810, 1820), end=1820, limits={}))
    assert verdict.verdict == "unknown"
    assert verdict.figures["outage_s"] == 1800


def test_the_stall_of_a_surviving_instance_says_nothing_about_an_unwatched_one() -> None:
    run_data = make_run(served(1, 0, 20), served(1, 22, 60), instances=["1", "2"])
    assert compute_run_verdict(run_data).verdict == "unknown"


def test_a_pause_beside_a_loss_may_hide_a_larger_one() -> None:
    parts = served(1, 0, 10), served(1, 30, 32), served(1, 36, 60, "B")
    limits = {"rto_s": 60, "rpo_s": 5}
    run_data = make_run(*parts, lost=lambda record: 30 < record.time < 33, pause=(10, 30), limits=limits)
    assert compute_run_verdict(run_data).verdict == "unknown"


@pytest.mark.parametrize(
    ("pause", "rpo_s", "verdict"),
    [((20, 30), 5, "unknown"), ((20, 30), 15, "pass"), ((25, 35), 5, "pass"), ((17.3, 18), 2.5, "unknown")],
    ids=["after it", "within the limit", "apart from it", "a short one before it"],
)
def test_a_pause_counts_for_a_loss_that_it_touches(pause: tuple, rpo_s: float, verdict: str) -> None:
    parts = served(1, 0, 20), served(1, 36, 60, "B")
    limits = {"rto_s": 60, "rpo_s": rpo_s}
    run_data = make_run(*parts, lost=lambda record: 18 < record.time < 21, pause=pause, limits=limits)
    assert compute_run_verdict(run_data).verdict == verdict


def test_an_error_after_the_end_starts_no_outage() -> None:
    assert compute_run_verdict(make_run(served(1, 0, 60), failure(60.1), groups=[["#1"]])).verdict == "pass"


def test_an_error_is_an_outage_of_its_own_client_unless_a_pause_explains_it() -> None:
    run_data = make_run(served(1, 0, 20), served(1, 30, 60), failure(30), failure(40.5, kind=LOGON), pause=(20, 30))
    assert [(outage.kind, round(outage.start)) for outage in Measurement(run_data).outages] == [(LOGON, 40)]


def test_a_url_that_answered_only_before_the_run_is_no_standby() -> None:
    run_data = make_run(served(1, 0, 60))
    (outage,) = Measurement(with_metadata(run_data, connect_strings={"#1": "x"}, groups=[["#1"], ["#2"]])).outages
    assert (outage.kind, outage.ended) == (GET, False)


def test_a_racs_last_commits_are_lost_and_a_commit_in_doubt_is_not() -> None:
    parts = [served(target, *period) for target in (1, 2) for period in ((0, 20), (30, 60))]
    errors = failure(21, row="9"), failure(22, "ORA-12514", LOGON), failure(23, "ORA-01033", LOGON)
    verdict = compute_run_verdict(make_run(*parts, *errors, lost=lambda record: 17 < record.time < 25))
    _outage, loss, split_brain, _clients, _targets, events = verdict.findings
    assert loss.figures == {"lost": 62, "lost_span_s": 3.0, "in_doubt": 1}
    assert "is not there" in loss.details[-1]
    assert (loss.verdict, split_brain.verdict) == ("fail", "pass")
    assert [line.split()[-2] for line in events.details if "ORA-" in line] == ["ORA-03113", "ORA-12514", "ORA-01033"]


def test_only_clients_from_just_before_the_outage_are_missed() -> None:
    readings = [
        LedgerRecord(time, OK, "", CLIENTS, "", 1, "", {"came": came, "went": went})
        for time, came, went in ((1, ["early"], []), (11, ["ward"], ["early"]), (41, ["late"], ["ward"]))
    ]
    assert Measurement(make_run(served(1, 0, 20), served(1, 30, 60), readings)).list_clients_before() == {"ward"}


@pytest.mark.parametrize("damage", [{"final": None}, {"written": 3}, {"altered": ("final.json",)}])
def test_missing_data_is_no_pass(damage: dict) -> None:
    assert compute_run_verdict(replace(make_run(served(1, 0, 60)), **damage)).verdict == "unknown"


@pytest.fixture
def folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    for variable in ("LAB_RUNS", "LAB_STATE"):
        monkeypatch.setenv(variable, str(tmp_path))
    return tmp_path


@pytest.mark.parametrize(
    "words",
    [
        *(["h/s", "--table", name] for name in ("t; DROP TABLE x", "t@link", 'a"."b', "a.b.c", "", "t\n")),
        *(
            [target]
            for target in ("u/hidden9@h/s", "probe/hidden9", "h/s?wallet_password=hidden9", "(DESC", "http://h")
        ),
        ["h/s", "http://u:hidden9@h/"],
        ["h/s", "--user", "probe/hidden9"],
        ["h/s", "--for", "nan"],
        ["h/s", "--rpo", "5"],
        ["h/s", "--expect", "ok"],
        ["h/s", "http://h/", "--expect", ""],
        ["h/s"] * 9,
        *map(str.split, ("or h/s", "h/s OR", "h/s or or i/s", "h/s or http://h/")),
    ],
)
def test_bad_input_gets_one_line_before_any_logon(words: list[str], folder: Path, capsys) -> None:
    (folder / "password").write_text("hidden9")
    assert main(["measure", "--user", "probe", "--password-file", str(folder / "password"), *words]) == 2
    output, error = capsys.readouterr()
    assert (output, error.count("\n")) == ("", 1)
    assert "hidden9" not in error
    assert "Unexpected" not in error


@pytest.mark.thorough
@pytest.mark.parametrize("language", ["en", "zh"])
def test_report_trend_and_evidence_take_the_run_but_it_is_no_rehearsal(folder: Path, capsys, language: str) -> None:
    for back in (25, 30):
        path = store(make_run(served(1, 0, 20), failure(21, "ORA-03113: <b>"), served(1, back, 60, "B")), folder)
    assert stored_runs() == list_runs_usable_as_evidence() == []
    assert main(["report", "--trend", "--json"]) == 0
    assert [run["outage_s"] for run in json.loads(capsys.readouterr().out)[0]["runs"]] == [5, 10]
    papers = folder / "papers"
    for line in ("report", "report --check measure", f"evidence measure --out {papers}", f"evidence verify {papers}"):
        assert main([*line.split(), "--lang", language]) == 0
    assert "ORA-03113: &lt;b&gt;" in (path / "report.html").read_text()
    (path / "final.json").write_text((path / "final.json").read_text().replace("[1, ", "["))
    assert [main(words) for words in (["report"], ["report", "--check"], ["evidence"])] == [1, 1, 2]
