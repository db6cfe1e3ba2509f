"""Which missing rows of a commit burst fail a run, and when a burst proves nothing."""

from dataclasses import replace
from typing import Any

import pytest

from lab.results.checkers.data.commits import BURSTS, SCHEMA_WITH_BURSTS, CommitBurst, check_lost_commits
from lab.results.checkers.judge import compute_run_verdict, list_applicable_checkers
from lab.results.failovers import list_site_failovers
from lab.results.run_data import RunData
from lab.results.verdict import Outcome
from tests.mutants.mutations import with_rows
from tests.stored_values import make_entry, with_metadata
from tests.unit.results.checkers.recorded import recorded
from tests.unit.results.checkers.sound_run import BACK_AT, FAULT_AT, sound_run


def burst_at(time: float = FAULT_AT, **changes: object) -> CommitBurst:
    """Return a burst of ten commits that ends at this time, without a loss."""
    burst = CommitBurst(
        fault="power-loss",
        began=time - 0.6,
        servers=["appserver-1"],
        fault_began=time,
        fault_ended=time + 0.1,
        acknowledged=[time - 0.5 + number / 20 for number in range(10)],
        missing=[],
    )
    return replace(burst, **changes)


def with_bursts(run: RunData, *bursts: CommitBurst) -> RunData:
    run = with_metadata(run, schema=SCHEMA_WITH_BURSTS)
    return with_rows(run, BURSTS, [burst.to_json() for burst in bursts])


@pytest.mark.parametrize(
    ("bursts", "expected"),
    [
        pytest.param([burst_at()], Outcome.PASS, id="all are there"),
        pytest.param([burst_at(missing=[9])], Outcome.FAIL, id="the last is missing"),
        pytest.param([burst_at(acknowledged=[])], Outcome.UNKNOWN, id="no commit"),
        pytest.param([burst_at(acknowledged=[BACK_AT])], Outcome.UNKNOWN, id="the logon came too late"),
        pytest.param([burst_at(failed_at=FAULT_AT - 0.01)], Outcome.UNKNOWN, id="an error before the fault"),
        pytest.param([burst_at(missing=None)], Outcome.UNKNOWN, id="not read"),
        pytest.param([burst_at(), burst_at(FAULT_AT + 3, acknowledged=[])], Outcome.PASS, id="it was down already"),
        pytest.param([burst_at(), burst_at(BACK_AT + 3, acknowledged=[])], Outcome.UNKNOWN, id="it was back"),
        pytest.param([burst_at(acknowledged=[]), burst_at(20, missing=[0])], Outcome.FAIL, id="a loss comes first"),
        pytest.param([burst_at(acknowledged=[9.5, 12.5], fault_ended=20)], Outcome.UNKNOWN, id="over too soon"),
        pytest.param([burst_at(acknowledged=[9.5, 12.5], fault_ended=20, is_extended=True)], Outcome.PASS, id="hung"),
        pytest.param([], Outcome.NOT_CHECKED, id="no fault of the database"),
    ],
)
def test_a_failover_within_the_pair(bursts: list[CommitBurst], expected: Outcome) -> None:
    assert check_lost_commits(with_bursts(sound_run(), *bursts)).verdict is expected


NO_ROOM: dict[str, Any] = {"acknowledged": [], "error": "ORA-01653: unable to extend table in tablespace USERS"}
NO_SESSION: dict[str, Any] = {"acknowledged": [], "error": "ORA-00018: maximum number of sessions exceeded"}


@pytest.mark.parametrize(
    ("bursts", "expected"),
    [
        pytest.param([burst_at(), burst_at(BACK_AT + 3, **NO_ROOM)], Outcome.NOT_CHECKED, id="filled by the run"),
        pytest.param([burst_at(**NO_ROOM)], Outcome.UNKNOWN, id="full before the run filled it"),
        pytest.param([burst_at(), burst_at(BACK_AT + 6, **NO_ROOM)], Outcome.UNKNOWN, id="full after the heal"),
        pytest.param([burst_at(), burst_at(BACK_AT + 3, **NO_SESSION)], Outcome.UNKNOWN, id="another error"),
        pytest.param([burst_at(missing=[9]), burst_at(BACK_AT + 3, **NO_ROOM)], Outcome.FAIL, id="a loss before"),
        pytest.param([burst_at(), burst_at(BACK_AT + 3, error=NO_ROOM["error"])], Outcome.PASS, id="full afterwards"),
    ],
)
def test_a_full_disk_that_still_serves_clients(bursts: list[CommitBurst], expected: Outcome) -> None:
    run = with_bursts(sound_run(), *bursts)
    filled = replace(run.faults[0], name="storage-full", kind="change", time=BACK_AT + 1, until=BACK_AT + 1)
    healed = replace(make_entry(BACK_AT + 4, "heal"), name="storage-full")
    assert check_lost_commits(replace(run, timeline=(*run.timeline, filled, healed))).verdict is expected


def test_a_disk_that_is_full_after_another_fault_is_no_excuse() -> None:
    run = with_bursts(sound_run(), burst_at(), burst_at(BACK_AT + 3, **NO_ROOM))
    assert check_lost_commits(run).verdict is Outcome.UNKNOWN


def test_a_loss_is_in_the_verdicts_figure_and_summary() -> None:
    verdict = compute_run_verdict(with_bursts(sound_run(), burst_at(missing=[8, 9])))
    assert verdict.figures["lost"] == 2
    assert verdict.summary["lost"].startswith("The database lost 2 of the 10 test commits")


def test_a_run_without_the_record_is_unknown_unless_it_is_older() -> None:
    assert "lost-commits" not in list_applicable_checkers(sound_run())
    run = with_metadata(sound_run(), schema=SCHEMA_WITH_BURSTS)
    assert compute_run_verdict(run, ["lost-commits"]).verdict is Outcome.UNKNOWN


@pytest.mark.parametrize(("restored_at", "expected"), [(30, Outcome.NOT_CHECKED), (5, Outcome.FAIL)])
def test_only_commits_before_a_restore_are_not_checked(restored_at: float, expected: Outcome) -> None:
    run = with_bursts(sound_run(), burst_at(missing=[9]))
    run = replace(run, timeline=(*run.timeline, make_entry(restored_at, "restore")))
    assert check_lost_commits(run).verdict is expected


def test_a_site_failover_may_lose_only_a_tail_within_its_limit() -> None:
    run = recorded("site-failover")
    (failover,) = list_site_failovers(run)
    crash = run.faults[0].time

    def judge(*bursts: CommitBurst, rpo_s: float = run.limits.rpo_s) -> Outcome:
        limited = replace(run, limits=replace(run.limits, rpo_s=rpo_s))
        return check_lost_commits(with_bursts(limited, *bursts)).verdict

    tail = burst_at(crash, missing=list(range(10)))
    assert judge(tail) is Outcome.PASS
    assert judge(tail, rpo_s=5) is Outcome.FAIL
    assert judge(burst_at(crash, missing=[5])) is Outcome.FAIL
    assert judge(burst_at(failover.kept_until - 1, missing=[9]), tail) is Outcome.FAIL
    assert judge(tail, burst_at(failover.time + 9, missing=[9])) is Outcome.FAIL
