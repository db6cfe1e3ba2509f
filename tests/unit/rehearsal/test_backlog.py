"""In place of the night, the simulated administrator waits until the clients have caught up."""

from math import inf
from unittest.mock import Mock

import pytest

from lab.plan.catalogue import read_emergency_plan
from lab.rehearsal.run import clients
from lab.rehearsal.run.runbook import Runbook
from lab.results.analysis.attempts import ClientRequestAttempt
from lab.results.history import ClientRequestState


@pytest.mark.parametrize(
    ("invoked", "ended", "phase", "expected"),
    [
        pytest.param(9.0, 9.1, "ok", True, id="quick"),
        pytest.param(9.9, inf, "info", True, id="just sent"),
        pytest.param(4.0, 7.0, "fail", True, id="failed earlier"),
        pytest.param(7.5, 9.0, "ok", False, id="slow"),
        pytest.param(9.0, 9.1, "fail", False, id="failed"),
        pytest.param(4.0, inf, "info", False, id="still waiting"),
    ],
)
def test_only_a_recent_delay_or_failure_is_a_backlog(invoked: float, ended: float, phase: str, expected: bool) -> None:
    attempt = ClientRequestAttempt("appserver-1", "charge", "key", invoked, ended, ClientRequestState(phase), "")
    assert clients.is_served_promptly([attempt], now=10.0) is expected


@pytest.mark.parametrize(("timeout_s", "readings"), [(60, 2), (0, 1)], ids=["clears", "goes on after the time-out"])
def test_the_night_step_waits_for_the_backlog(timeout_s: float, readings: int, monkeypatch: pytest.MonkeyPatch) -> None:
    is_served = Mock(side_effect=[False, True])
    monkeypatch.setattr(clients, "is_served_promptly", is_served)
    monkeypatch.setattr(clients, "BACKLOG_TIMEOUT_S", timeout_s)
    waiting = clients.Clients(Mock(), Mock(), Mock(), Mock())
    waiting.process = Mock(read_records=list)
    actions = Runbook(Mock(), Mock(), waiting, Mock()).list_staff_actions(
        read_emergency_plan().procedure("3.1-one-node"), None
    )
    assert actions["3.1-one-F"]() == "done"
    assert is_served.call_count == readings
