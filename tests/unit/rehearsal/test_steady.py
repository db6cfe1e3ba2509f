"""How long the steady state is waited for, and when all health checks run."""

from dataclasses import replace
from itertools import chain, repeat
from unittest.mock import MagicMock, Mock

import pytest

from lab.core.problems import Code, Problem, format_problem_lines
from lab.health.needed import as_warning
from lab.rehearsal.run import health
from lab.results.checkers.judge import compute_run_verdict
from lab.results.report.table import list_notes
from lab.results.run_data import RunData
from tests.stored_values import make_entry, with_metadata
from tests.unit.results.checkers.sound_run import sound_run

OFF, NO_FENCING, FAILED = [Code.SERVER_STATE("exited")], [Code.FENCING_OFF()], [Code.UNIT_FAILED("chrony")]


@pytest.mark.parametrize(
    ("quick", "full", "hold", "seconds", "full_checks"),
    [
        pytest.param([OFF, OFF], [], 0, 2, 1, id="no full check while a server boots"),
        pytest.param([], FAILED, 0, 9, 11, id="an error that only the full check finds"),
        pytest.param([NO_FENCING], NO_FENCING, 0, 0, 1, id="no wait for a permanent error"),
        pytest.param([], [], 5, 5, 1, id="the cluster may not have noticed yet"),
        pytest.param([OFF], [], 5, 2, 1, id="the cluster has noticed"),
    ],
)
def test_waiting_for_steady_state_checks_health_and_times_out(
    monkeypatch: pytest.MonkeyPatch, quick: list, full: list[Problem], hold: int, seconds: int, full_checks: int
) -> None:
    now, check = [0.0], Mock(return_value=Mock(errors=full))
    monkeypatch.setattr("time.monotonic", lambda: now[0])
    monkeypatch.setattr(
        "lab.core.wait._sleep_or_raise_on_cancel", lambda slept, what: now.__setitem__(0, now[0] + slept)
    )
    monkeypatch.setattr(health, "_run_quick_health_checks", Mock(side_effect=chain(quick, repeat([]))))
    monkeypatch.setattr(health, "run_replica_health_checks", check)
    assert health.wait_for_steady_state(Mock(), 9, hold) == format_problem_lines(full)
    assert (now[0], check.call_count) == (seconds, full_checks)


def test_the_quick_checks_do_not_run_just_before_the_full_set_that_includes_them(monkeypatch) -> None:
    calls, now = [], [0.0]
    monkeypatch.setattr("time.monotonic", lambda: now[0])
    monkeypatch.setattr("lab.core.wait._sleep_or_raise_on_cancel", lambda slept, _: now.__setitem__(0, now[0] + slept))
    monkeypatch.setattr(health, "_run_quick_health_checks", lambda _: calls.append(("quick", now[0])) or [])
    full = lambda *_, **__: calls.append(("full", now[0])) or Mock(errors=[])  # noqa: E731
    monkeypatch.setattr(health, "run_replica_health_checks", full)
    assert health.wait_for_steady_state(Mock(), 9, 2) == []
    assert calls == [("quick", 0), ("quick", 1), ("full", 2)]


@pytest.mark.parametrize(("errors", "timeouts_s"), [(FAILED, [10]), (OFF + FAILED, [10]), (OFF, [10, 110])])
def test_a_failed_unit_ends_the_first_wait_and_no_wait_is_silent(monkeypatch, errors: list, timeouts_s: list) -> None:
    wait = Mock(return_value=format_problem_lines(errors))
    monkeypatch.setattr(health, "wait_for_steady_state", wait)
    monkeypatch.setattr(health, "run_replica_health_checks", lambda lab, **options: Mock(errors=errors))
    messages: list[str] = []
    reasons = health.wait_unless_broken(MagicMock(), messages.append, lambda error: False, print)
    assert [call.args[1] for call in wait.call_args_list] == timeouts_s
    assert errors[-1].text in reasons[0]
    assert errors[-1].text in messages[0]


def test_a_warning_of_the_quick_checks_is_not_waited_for(monkeypatch: pytest.MonkeyPatch) -> None:
    result = Mock(problems=[as_warning(Code.RESOURCE_STOPPED("job"))])
    monkeypatch.setattr(health, "make_replica_health_check_targets", Mock())
    monkeypatch.setattr(health, "run_checks", lambda *_: [result])
    lab = Mock(status=lambda ask_servers: Mock(errors=[]))
    assert health.wait_for_steady_state(lab, 0, quick=True) == []


def test_a_run_on_an_unhealthy_replica_reports_only_that() -> None:
    health = make_entry(1, "steady", detail={"when": "before", "healthy": False, "reasons": ["chrony has failed"]})
    run = RunData(replace(sound_run().run, problem="no steady state"), sound_run().limits, timeline=(health,))
    cause, advice = list_notes(compute_run_verdict(run))
    assert "chrony has failed" in cause
    assert "no steady state" in advice


def test_a_fault_that_could_not_be_injected_is_the_only_complaint() -> None:
    run = sound_run()
    timeline = tuple(run.timeline_entries("steady", "workload", "sweep"))
    run = replace(with_metadata(run, problem="no effect"), timeline=timeline, samples=run.samples[:5])
    verdict = compute_run_verdict(run)
    assert list_notes(verdict) == ["completed: The rehearsal did not complete: no effect"]
    assert verdict.verdict == "unknown"
