"""Slow processors excuse neither a time-out nor a loss."""

from dataclasses import replace

import pytest

from lab import Hospital
from lab.provision.hospital import SiteReplica
from lab.rehearsal.hospital import RehearsalBody
from lab.rehearsal.runner import rehearse
from lab.rehearsal.suites.session import first_rehearsal_of_procedure
from lab.results.verdict import Outcome
from lab.workload.config import MIN_LOAD_SHARE
from tests.bench.throttle import slow_processors
from tests.conftest import say

pytestmark = [pytest.mark.lab, pytest.mark.thorough, pytest.mark.catalogue, pytest.mark.timeout(1800)]
AGENT = "/usr/lib/ocf/resource.d/lab/storage"


def list_failures(lab: SiteReplica, slowness: float, load_share: float, body: RehearsalBody) -> list[str]:
    """Run the body under the plan's limits, require the verdict "fail", and return the checkers that failed."""
    scenario = replace(first_rehearsal_of_procedure("3.1-one-node", "kill-database", "active"), load_share=load_share)
    with slow_processors(slowness, say):
        verdict = rehearse(Hospital(lab), scenario, body, say).verdict
    say(str(verdict.figures))
    assert verdict.verdict is Outcome.FAIL, verdict.findings[0]
    return [finding.checker for finding in verdict.findings if finding.verdict is Outcome.FAIL]


def test_a_failover_that_waits_ten_seconds_fails(steady_lab: SiteReplica) -> None:
    def fail_over_late(hospital: Hospital) -> None:
        failed = hospital.active
        hospital.passive.check_output("sed -i 's/ start) /&sleep 10; /' %s", AGENT)
        failed.inject("kill-database")
        hospital.wait_for_failover(from_=failed).check_output("sed -i 's/sleep 10; //' %s", AGENT)

    assert list_failures(steady_lab, 1.9, 0.4, fail_over_late) == ["outage"]


def test_a_loss_fails_on_a_machine_that_is_twice_as_slow(lab: SiteReplica) -> None:
    def lose_a_row(hospital: Hospital) -> None:
        failed = hospital.active
        failed.inject("kill-database")
        hospital.wait_for_failover(from_=failed)
        with hospital.connect() as database:
            database.cursor().execute("DELETE FROM triages WHERE id = (SELECT MAX(id) FROM triages)")
            database.commit()

    assert "lost-operations" in list_failures(lab, 3.8, MIN_LOAD_SHARE, lose_a_row)
