"""Broken replicas that once passed, and the reasons that a red run gives."""

from __future__ import annotations

from dataclasses import replace

import pytest

from lab import Hospital
from lab.rehearsal.runner import run_and_store_rehearsal
from lab.replica.provision import Lab
from lab.results.verdict import Outcome
from tests.conftest import say
from tests.mutants.live.crash import LAZY_COMMIT
from tests.mutants.live_runner import rehearse_mutant
from tests.mutants.replica import one_node

pytestmark = [pytest.mark.lab, pytest.mark.timeout(1800)]
AGENT = "/usr/lib/ocf/resource.d/lab/database"
BURN = "for n in 1 2 3 4 5 6; do timeout 20 sha256sum /dev/zero & done; wait"
PLANT = f"sed -i '/^  start)$/a {{}} # planted' {AGENT}"
UNPLANT = f"sed -i '/# planted/d' {AGENT}"


def test_a_database_that_acknowledges_commits_too_early_fails(steady_lab: Lab) -> None:
    short = replace(LAZY_COMMIT, scenario=lambda: LAZY_COMMIT.scenario().without_time_limits())
    result = rehearse_mutant(steady_lab, short, say)
    assert result.killed, result.red


@pytest.mark.thorough
def test_a_start_that_burns_the_processors_fails_and_its_cleanup_is_in_time(steady_lab: Lab) -> None:
    def fail_over(hospital: Hospital) -> None:
        failed = hospital.active
        successor = hospital.passive
        hospital.add_cleanup(lambda: successor.check_output(UNPLANT))
        successor.check_output(PLANT.format(BURN))
        failed.inject("kill-database")
        hospital.wait_for_failover(from_=failed)

    verdict = run_and_store_rehearsal(steady_lab, one_node("kill-database"), fail_over, say).verdict
    assert [finding.checker for finding in verdict.findings if finding.prevents_pass] == ["outage"]
    assert verdict.verdict is Outcome.FAIL


@pytest.mark.thorough
@pytest.mark.parametrize(
    ("plant", "undo", "reason"),
    [
        (PLANT.format("exit 1"), UNPLANT, "the action database_start_0 failed"),
        ("crm_resource --ban -r vip -N $(hostname)", "crm_resource --clear -r vip", "constraint cli-ban-vip"),
    ],
    ids=["failed start", "constraint"],
)
def test_a_missing_failover_is_explained(steady_lab: Lab, plant: str, undo: str, reason: str) -> None:
    def fail_over(hospital: Hospital) -> None:
        failed = hospital.active
        successor = hospital.passive
        hospital.add_cleanup(lambda: successor.check_output(f"{undo}; crm_resource --cleanup"))
        successor.check_output(plant)
        failed.inject("power-loss")
        hospital.wait_for_failover(from_=failed)

    run = run_and_store_rehearsal(steady_lab, replace(one_node(), recovery=25), fail_over, say)
    assert run.verdict.verdict is Outcome.FAIL
    assert reason in str(run.run.problem)
    assert any("pacemaker-controld" in log.read_text() for log in run.path.glob("logs/cluster-*-before-repair.log"))
