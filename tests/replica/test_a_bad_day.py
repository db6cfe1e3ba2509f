"""The rehearsals of `make check`, one after the other on a sound replica, and a whole converge afterwards."""

from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path
from threading import Event

import pytest

from lab.core.settings import ANSIBLE
from lab.provision import replicas
from lab.provision.hospital import SiteReplica
from lab.rehearsal.runner import RunResult
from lab.rehearsal.suites.marks import Rehearsal
from lab.results.analysis.availability import AvailabilityState, compute_availability
from lab.results.run_data import load_run_data
from lab.results.store import stored_runs
from lab.results.verdict import Outcome, Verdict
from tests.replica.conftest import perform, reset_if_needed
from tests.replica.recount import agrees_with_verdict

pytestmark = [pytest.mark.lab, pytest.mark.timeout(3600)]
DAY = (
    "3.1.2-appservers: freeze, appserver-2",
    "dr-switchover: switchover and back",
)
RELAXED_LIMITS = ("rto_s", "undisturbed_s", "planned_stop_s", "move_s", "added_latency_s", "opening_s")
FACTOR = 3  # the gate must pass on a slow machine too


def adjust_for_gate(rehearsal: Rehearsal) -> Rehearsal:
    """Lengthen the time limits, and omit the runbook after an automatic failover, which `make test-all` runs."""
    longer = {name: getattr(rehearsal.limits, name) * FACTOR for name in (*RELAXED_LIMITS, "sample_gap_s")}
    return replace(rehearsal.without_optional_runbook(), limits=rehearsal.limits.with_overrides(longer))


@pytest.fixture(scope="module")
def bad_day(replica: SiteReplica, needs_reset: Event, runs: Path) -> Iterator[list[RunResult]]:
    reset_if_needed(replica, needs_reset)
    yield perform(replica, *DAY, adjust=adjust_for_gate)
    if replica.settings.standby and not replica.settings.keep_standby:
        replicas.remove_second_site(replica)


def not_passed(verdict: Verdict) -> list[str]:
    return [f"{f.checker}: {f.summary} {f.details[:5]}" for f in verdict.findings if f.prevents_pass]


def test_every_step_is_performed_and_nothing_is_lost(bad_day: list[RunResult]) -> None:
    assert {run.path: not_passed(run.verdict) for run in bad_day if run.verdict.verdict is not Outcome.PASS} == {}


def test_no_time_limit_is_over_three_times_the_plans(bad_day: list[RunResult]) -> None:
    for run in bad_day:
        plan = load_run_data(run.path).run.plan_limits
        assert [name for name in plan if name.endswith("_s") and run.verdict.limits[name] > 3 * plan[name]] == []


def test_every_rehearsal_has_its_own_run_and_report(bad_day: list[RunResult]) -> None:
    runs = [rehearsed.path for rehearsed in bad_day]
    assert len(set(runs)) == len(runs)
    assert set(runs) <= {run.path for run in stored_runs() if run.finished_or_unfinished == "finished"}
    assert all(rehearsed.report.is_file() for rehearsed in bad_day)


def test_the_figures_agree_with_a_recount_of_the_raw_ledger(bad_day: list[RunResult]) -> None:
    for run in bad_day:
        run_data = load_run_data(run.path)
        (workload,) = run_data.timeline_entries("workload")
        for group in compute_availability(run_data):
            assert sum(map(group.total_seconds_in, AvailabilityState)) == pytest.approx(workload.end - workload.time)
        assert agrees_with_verdict(run.path)


@pytest.mark.usefixtures("bad_day")
def test_a_whole_converge_of_both_sites_changes_nothing(replica: SiteReplica) -> None:
    result = replicas.apply(replica, ANSIBLE / "site.yml")
    reached = {task.host for task in result.tasks}
    assert reached == {host.name for host in replica.topology.with_second_site.hosts_without_cold_spares}
    assert [(task.host, task.name) for task in result.tasks if task.status == "changed"] == []
