"""The clients' work before their response times are measured, on a simulated clock."""

from contextlib import contextmanager
from unittest.mock import MagicMock

import pytest

from lab.core.errors import TimedOut
from lab.results.history import ClientRequestState, LedgerRecord
from lab.verify.replica.trial_replica import wait_for_enough_answers
from tests.unit.verify.fake_replica import replace_everywhere


def find_start_of_measurement(monkeypatch: pytest.MonkeyPatch, answer_s) -> int:
    """Return the second at which measuring begins, if a request sent at second `t` takes `answer_s(t)` seconds."""
    ledger, starts, hospital = [], [], MagicMock()

    def now() -> int:
        return len(ledger) // 2

    def wait_until(probe, timeout_s, *_what, **_options) -> None:
        end = now() + timeout_s
        while not probe():
            if (sent := now()) >= end:
                raise TimedOut("too long")
            for time, phase in ((sent, ClientRequestState.INVOKE), (sent + answer_s(sent), ClientRequestState.OK)):
                ledger.append(LedgerRecord(time, phase, "", "pay", str(sent), 1, "appserver-1"))

    @contextmanager
    def disturbance(_name):
        starts.append(now())
        yield

    hospital.disturbance = disturbance
    hospital.context.record.now = now
    hospital.context.clients.process.read_records = lambda: ledger
    replace_everywhere(monkeypatch, wait_until=wait_until, _measure_cores_in_use=MagicMock())
    wait_for_enough_answers(hospital)
    return starts[0]


@pytest.mark.parametrize(
    ("answer_s", "earliest", "latest"),
    [
        (lambda t: 0.005 + 0.01 * (t < 10), 30, 30),
        (lambda t: 0.5, 30, 30),
        (lambda t: 0.4 if t < 20 else 0.02, 31, 50),
        (lambda t: max(0.02, 0.9 - t / 70), 62, 90),
        (lambda t: 20 * 0.97**t, 120, 120),
    ],
    ids=["noise", "always slow", "slow at first", "faster for a minute", "faster for ever"],
)
def test_measuring_begins_when_the_answers_stop_getting_faster(monkeypatch, answer_s, earliest, latest) -> None:
    assert earliest <= find_start_of_measurement(monkeypatch, answer_s) <= latest
