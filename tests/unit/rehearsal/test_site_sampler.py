"""The sampler calls a site closed only if it has evidence for that."""

import time
from itertools import count
from unittest.mock import MagicMock, Mock

import oracledb
import pytest

from lab.core.settings import LabSettings
from lab.core.topology import read_topology
from lab.core.wait import wait_until
from lab.rehearsal.systems.standby import sampler
from lab.rehearsal.systems.standby.sampler import wait_for_standby
from lab.results.failovers import SITE_SAMPLES


@pytest.mark.parametrize(
    ("answer", "frozen", "writable", "closed"),
    [
        ("READ WRITE", False, ["dr"], ["main"]),
        ("READ ONLY", False, [], ["main", "dr"]),
        (oracledb.Error("ORA-01033: initialization or shutdown in progress"), False, [], ["main", "dr"]),
        (oracledb.Error("ORA-01017: invalid credential"), False, [], ["main"]),
        (TimeoutError("timed out"), False, [], ["main"]),
        (TimeoutError("timed out"), True, [], ["main", "dr"]),
    ],
)
def test_a_running_standby_server_is_sampled_by_its_answer(
    monkeypatch: pytest.MonkeyPatch, answer: str | Exception, frozen: bool, writable: list[str], closed: list[str]
) -> None:
    session = MagicMock()
    session.cursor().__enter__().execute.side_effect = (
        answer if isinstance(answer, Exception) else lambda sql: [[answer]]
    )
    monkeypatch.setattr(oracledb, "connect", lambda **account: session)
    monkeypatch.setattr(sampler, "is_running", lambda lab, host: not frozen)
    lab = MagicMock(topology=read_topology(LabSettings(standby=True)), database=Mock(dsn="pair:1521/XEPDB1"))
    sites = sampler.SiteSampler(lab, time.monotonic)
    for _ in range(2):
        sites._record_writable_sites(("standby-server",))
        wait_until(lambda: not sites._waiting_since, 60, "the answer", interval=0.005)
    last = sites.stop_and_list_samples()[SITE_SAMPLES][-1]
    assert (last["writable"], last["closed"]) == (writable, closed)


def test_a_run_waits_until_the_previous_runs_log_is_applied(monkeypatch: pytest.MonkeyPatch) -> None:
    lags = iter([6.0, 7.0, None, 9.0, 3.5, 4.5])  # the clock advances by a second for each of them
    broker = Mock(read_site_status=lambda *_: {"max_lag_s": 33, "lag_s": next(lags)})
    monkeypatch.setattr("lab.rehearsal.systems.standby.sampler.make_broker_client", lambda _: broker)
    monkeypatch.setattr("lab.rehearsal.systems.standby.sampler.PERIOD_S", 0.001)
    wait_for_standby(Mock(), count().__next__)
    assert list(lags) == [4.5]
