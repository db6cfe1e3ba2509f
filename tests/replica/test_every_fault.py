"""Every fault of the catalogue is injected, proved, named by `lab status` and healed on a replica without desks; a
new one joins by itself."""

from collections.abc import Callable, Iterator
from threading import Event
from uuid import uuid4

import httpx
import pytest

from lab.core.capabilities import CAPABILITIES
from lab.core.problems import Problem, format_problem_lines
from lab.core.topology import LAN
from lab.core.wait import wait_until
from lab.health.runner import run_replica_health_checks
from lab.provision import replicas
from lab.provision.hospital import SiteReplica
from lab.rehearsal.run.health import clear_cluster_failures, wait_for_steady_state
from lab.rehearsal.systems.emergency.server import UNIT
from lab.replica.docker.array import read_controller_status
from lab.replica.faults import registry
from lab.replica.faults.application_programs import ApplicationInstanceFault
from lab.replica.faults.catalogue import load_fault_definitions
from lab.replica.faults.fault import Fault
from lab.sample.his.health import LATENCY_SAMPLES
from lab.sample.operations import PATHS

pytestmark = [pytest.mark.lab, pytest.mark.thorough, pytest.mark.usefixtures("steady_lab")]
# These wait there for a takeover. The database has the port on the other node, and its agents are in use.
ON_THE_STANDBY = ("port-taken", "oracle-home-moved", "agent-missing", "agent-not-executable", "mount-type-wrong")
NIGHTLY = {"3.2.1-A", "3.2.1-B", "3.2.1-C"}  # the clauses of faults that lie in wait for the nightly copy


def victim(lab: SiteReplica, fault: Fault) -> str:
    """Return the active node or the array's owner where the fault fits it, or else the first server that it fits."""
    hosts = fault.applicable_hosts(lab.topology)
    active = wait_until(lab.find_active_node, 60, "a node to have the database")
    if fault.name in ON_THE_STANDBY:
        hosts.remove(active)
    if active in hosts:
        return active
    # An earlier test may have left the disks with either controller.
    owner = read_controller_status(lab.topology).owning_controller
    return owner if owner in hosts else hosts[0]


@pytest.fixture(scope="module", autouse=True)
def reset_afterwards(needs_reset: Event) -> Iterator[None]:
    """The faults follow each other on one replica, which keeps its second site once a fault has needed it."""
    yield
    needs_reset.set()


@pytest.mark.table
@pytest.mark.parametrize(
    "fault",
    sorted(load_fault_definitions().values(), key=lambda fault: fault.needs_second_site),
    ids=lambda fault: fault.name,
)
@pytest.mark.catalogue
def test_fault_is_verified_and_heals_without_leftovers(replica: SiteReplica, fault: Fault) -> None:
    if fault.name == "archive-full" and not CAPABILITIES[replica.settings.engine].limits_archive:
        pytest.skip("this engine has no limit for its archive area")
    if fault.needs_second_site:
        replicas.add_second_site(replica)
    host = victim(replica, fault)
    try:
        proof = registry.inject(replica, fault.name, host)
        print(f"{fault.name} on {host}: {proof}")
        if fault.needs_work:
            work_for(replica, fault, host)
        night_for(replica, fault)
        if fault.symptom:
            wait_for_status(replica, lambda problems: any(p.matches(fault.symptom) for p in problems), fault.symptom)
    finally:
        registry.heal(replica, fault.name, host)
        registry.heal(replica, fault.name, host)
        night_for(replica, fault)
        unsteady = recover(replica)
    assert proof
    assert not unsteady
    assert registry.describe_detected_faults(replica) == []
    wait_for_status(replica, lambda problems: not problems, "to find nothing wrong")


@pytest.mark.parametrize("name", ["standby-apply-stopped", "archive-gap", "cut-site-link"])
@pytest.mark.catalogue
def test_fault_that_is_healed_while_the_standby_is_off_is_gone_after_its_start(replica: SiteReplica, name: str) -> None:
    replicas.add_second_site(replica)
    try:
        registry.inject(replica, name, "standby-server")
        registry.inject(replica, "power-loss", "standby-server")
    finally:
        registry.heal_all(replica)
        unsteady = recover(replica)
    assert not unsteady
    assert registry.describe_detected_faults(replica) == []


def work_for(lab: SiteReplica, fault: Fault, host: str) -> None:
    """Send operations that the broken program must refuse, so that they change no data."""
    assert isinstance(fault, ApplicationInstanceFault)
    url = f"http://{lab.topology.host(host).addresses[LAN]}{PATHS['charge']}"

    def took_effect() -> str:
        for _ in range(LATENCY_SAMPLES):
            headers = {"Idempotency-Key": uuid4().hex, "Cookie": f"HIS_CE={fault.instance.lower()}"}
            httpx.post(url, json={"prescription_id": 999_999_999, "cashier_id": 1}, headers=headers)
        return fault.describe_effect(lab, host)

    wait_until(took_effect, 60, f"{fault.name} to take effect")


def night_for(lab: SiteReplica, fault: Fault) -> None:
    if NIGHTLY.intersection(fault.clauses):
        lab.exec(lab.topology.group("emergency")[0].name, ["systemctl", "start", UNIT], timeout=300, check=False)


def wait_for_status(lab: SiteReplica, wanted: Callable[[list[Problem]], object], what: str) -> None:
    problems: list[Problem] = []

    def look() -> object:
        problems[:] = run_replica_health_checks(lab).problems
        return wanted(problems)

    seconds = 30 + CAPABILITIES[lab.settings.engine].shipping_s
    wait_until(
        look, seconds, f"`lab status` {what}", interval=1, context=lambda: "; ".join(format_problem_lines(problems))
    )


def recover(lab: SiteReplica) -> list[str]:
    """Recover the replica, or return why it does not become steady.

    The cluster may note a failure only after the fault has been healed.
    """
    for _ in range(15):
        clear_cluster_failures(lab)
        if not (reasons := wait_for_steady_state(lab, 8, stay_healthy_s=2, power_on=True)):
            break
    return reasons
