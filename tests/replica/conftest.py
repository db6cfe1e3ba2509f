"""The shared replica, reset after each test that breaks it, and a way to rehearse on it."""

from collections.abc import Callable, Iterator
from pathlib import Path
from threading import Event

import pytest

from lab.provision import replicas
from lab.provision.hospital import SiteReplica
from lab.rehearsal.runner import RunResult
from lab.rehearsal.suites.marks import Rehearsal
from lab.rehearsal.suites.session import run_pytest
from lab.rehearsal.suites.suite import RehearsalSuitePlugin
from tests.conftest import say

collect_ignore = ["marked_site"]  # a site's own tests


def perform(
    lab: SiteReplica, *names: str, adjust: Callable[[Rehearsal], Rehearsal] = Rehearsal.without_time_limits
) -> list[RunResult]:
    """Run these rehearsals as one suite, in the plan's order. By default, their times are not judged."""
    day = RehearsalSuitePlugin(lab, say, lambda scenario: adjust(scenario) if scenario.name in names else None)
    say(run_pytest(day, "--tb=short", "-pno:cacheprovider"))
    runs = {scenario.name: day.runs[scenario.test] for scenario in day.planned}
    return [runs[name] for name in names]


@pytest.fixture(scope="session")
def runs(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Path]:
    """Provide the folder where the day's runs are stored."""
    with pytest.MonkeyPatch.context() as patch:
        place = tmp_path_factory.mktemp("runs")
        patch.setenv("LAB_RUNS", str(place))
        yield place


def reset_if_needed(replica: SiteReplica, needs_reset: Event) -> None:
    if needs_reset.is_set():
        replicas.down(replica)  # unlike a reset, this also removes a second site
        replicas.up(replica, say, new_data=True)
        needs_reset.clear()


@pytest.fixture
def steady_lab(
    replica: SiteReplica,
    needs_reset: Event,
    request: pytest.FixtureRequest,
    tmp_path: Path,
    monkeypatch: pytest.MonkeyPatch,
) -> Iterator[SiteReplica]:
    """Provide the replica in its steady state, to a test that leaves it so unless the test fails."""
    monkeypatch.setenv("LAB_RUNS", str(tmp_path / "runs"))
    reset_if_needed(replica, needs_reset)
    failures = request.session.testsfailed
    yield replica
    replica.reload_standby_setting()
    if request.session.testsfailed > failures:
        needs_reset.set()


@pytest.fixture
def lab(steady_lab: SiteReplica, needs_reset: Event) -> SiteReplica:
    """Provide the replica in its steady state, to a test that may leave it in any state."""
    needs_reset.set()
    return steady_lab
