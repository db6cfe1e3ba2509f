"""`lab status` warns of latent faults."""

import pytest

from lab.core.wait import wait_until
from lab.health.runner import run_replica_health_checks
from lab.provision.hospital import SiteReplica
from lab.replica.faults import registry
from tests.hosts.pair import find_pair

pytestmark = pytest.mark.lab


@pytest.mark.parametrize(
    ("fault", "where", "warning"),
    [
        ("account-locked", "active", "logon-refused:ORA-28000*"),
        pytest.param("port-taken", "passive", "port-taken:python3", marks=pytest.mark.thorough),
        pytest.param("disk-full", "appserver-1", "disk-full:/var/log", marks=pytest.mark.thorough),
    ],
)
def test_status_warns_of_a_latent_fault(lab: SiteReplica, fault: str, where: str, warning: str) -> None:
    pair = find_pair(lab)
    host = {"active": pair.active, "passive": pair.passive}.get(where, where)

    def warned() -> bool:
        return any(problem.matches(warning) for problem in run_replica_health_checks(lab, measure=False).problems)

    assert not warned()
    registry.inject(lab, fault, host)
    try:
        wait_until(warned, 60, f"a warning of {fault}")
    finally:
        registry.heal(lab, fault, host)
    wait_until(lambda: not warned(), 60, "the warning to go")
