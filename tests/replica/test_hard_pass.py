"""Broken replicas that once passed, and the reasons that a red run gives."""

from dataclasses import replace

import pytest

from lab import Hospital
from lab.provision.hospital import SiteReplica
from lab.rehearsal.runner import rehearse
from lab.replica.faults.application_programs import HangApplicationFault
from lab.results.verdict import Outcome
from tests.conftest import say
from tests.mutants.live.crash import LAZY_COMMIT
from tests.mutants.live_runner import rehearse_mutant
from tests.mutants.replica import app_server, one_node, unrecoverable_node_failure

pytestmark = [pytest.mark.lab, pytest.mark.timeout(1800)]
AGENT = "/usr/lib/ocf/resource.d/lab/database"
BURN = "for n in 1 2 3 4 5 6; do timeout 20 sha256sum /dev/zero & done; wait"
PLANT = f"sed -i '/^  start)$/a {{}} # planted' {AGENT}"
UNPLANT = f"sed -i '/# planted/d' {AGENT}"


def test_a_database_that_acknowledges_commits_too_early_fails(steady_lab: SiteReplica) -> None:
    short = replace(LAZY_COMMIT, scenario=lambda: LAZY_COMMIT.scenario().without_time_limits())
    result = rehearse_mutant(steady_lab, short, say)
    assert result.killed, result.red


@pytest.mark.thorough
def test_a_start_that_burns_the_processors_fails_and_its_cleanup_is_in_time(steady_lab: SiteReplica) -> None:
    def fail_over(hospital: Hospital) -> None:
        failed = hospital.active
        successor = hospital.passive
        hospital.add_cleanup(lambda: successor.check_output(UNPLANT))
        successor.check_output(PLANT.format(BURN))
        failed.inject("kill-database")
        hospital.wait_for_failover(from_=failed)

    verdict = rehearse(Hospital(steady_lab), one_node("kill-database"), fail_over, say).verdict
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
def test_a_missing_failover_is_explained(steady_lab: SiteReplica, plant: str, undo: str, reason: str) -> None:
    def fail_over(hospital: Hospital) -> None:
        failed = hospital.active
        successor = hospital.passive
        hospital.add_cleanup(lambda: successor.check_output(f"{undo}; crm_resource --cleanup"))
        successor.check_output(plant)
        failed.inject("power-loss")
        hospital.wait_for_failover(from_=failed)

    run = rehearse(Hospital(steady_lab), replace(one_node(), recovery_timeout_s=25), fail_over, say)
    assert run.verdict.verdict is Outcome.FAIL
    assert reason in str(run.run.problem)
    assert any("pacemaker-controld" in log.read_text() for log in run.path.glob("logs/cluster-*-before-repair.log"))


@pytest.mark.thorough
def test_a_blocked_database_is_named_as_the_reason(lab: SiteReplica) -> None:
    def crash(hospital: Hospital) -> None:
        failed = hospital.active
        for monitor in ("database-monitor", "database-monitor-again"):
            failed.check_output("cibadmin --modify -o resources -X %s", f"<op id='{monitor}' on-fail='block'/>")
        failed.inject("kill-database")
        hospital.wait_for_failover(from_=failed)

    run = rehearse(Hospital(lab), unrecoverable_node_failure("kill-database"), crash, say)
    assert run.verdict.verdict is Outcome.FAIL
    assert "database has failed and is blocked" in str(run.run.problem)


PAUSE = "/run/his-01/pause"
# When that file appears, CE01 pauses in its next transaction, after the first write.
PAUSE_WITH_LOCKS = f"""
import os
claim = IdempotentOperationRunner._claim_idempotency_key

async def claim_and_pause(self, cursor, request):
    await claim(self, cursor, request)
    if os.environ["HIS_INSTANCE"] == "CE01" and os.path.exists("{PAUSE}"):
        os.remove("{PAUSE}")
        await asyncio.sleep(1.5)

IdempotentOperationRunner._claim_idempotency_key = claim_and_pause
"""


@pytest.mark.thorough
def test_a_program_that_hangs_with_locks_passes_with_a_finding(
    lab: SiteReplica, monkeypatch: pytest.MonkeyPatch
) -> None:
    for host in lab.topology.group("appservers"):
        lab.exec(host.name, ["tee", "-a", "/opt/his/lib/lab/services/dbclient/operations.py"], stdin=PAUSE_WITH_LOCKS)
    lab.exec("appserver-1", ["systemctl", "restart", "ce@01"], timeout=120)
    hang = HangApplicationFault.inject

    def hang_in_a_transaction(fault: HangApplicationFault, lab: SiteReplica, host: str) -> str:
        lab.exec(host, ["sh", "-c", f"touch {PAUSE}; while [ -e {PAUSE} ]; do sleep 0.02; done"])
        return hang(fault, lab, host)

    monkeypatch.setattr(HangApplicationFault, "inject", hang_in_a_transaction)
    scenario = app_server("hang-ce01", settle_s=12.0)  # longer than the RTO
    verdict = rehearse(Hospital(lab), scenario, scenario.call_test_function, say).verdict
    print(*verdict.caveats, sep="\n")
    assert [finding for finding in verdict.findings if finding.prevents_pass] == []
    assert any("kept its locks on HIS.OPERATIONS" in caveat for caveat in verdict.caveats)
