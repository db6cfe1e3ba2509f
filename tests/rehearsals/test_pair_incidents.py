"""Cluster incidents that the plan does not list: the service stays up, or `lab status` reports the cause."""

import pytest

from lab import Hospital, Server, case, deliberate_sleep, rehearses, wait_until
from tests.rehearsals.support.checks import assert_active

pytestmark = rehearses("3.1-one-only")
NETWORK_FAULTS = (
    "port-blocked",
    "connections-full",
    "packet-loss-40",
    "wrong-vlan",
    "big-packets-lost",
    "cut-lan",
    "cut-fabric1",
)
FAILOVER_BLOCKERS = ("port-taken", "node-standby", "cluster-stopped")


@rehearses(label="ten faults in turn, passive", takeover="forbidden", failed_attempts=0)
def test_passive_node_faults_are_reported_without_an_outage(hospital: Hospital, active: Server, passive: Server):
    for fault in (*NETWORK_FAULTS, *FAILOVER_BLOCKERS):
        passive.inject(fault)
        hospital.hold_fault(6)
        hospital.wait_for_status(hospital.symptom_of(fault), on=passive)
        assert_active(active)
        passive.heal()


@rehearses(takeover="forbidden", failed_attempts=0)
@pytest.mark.parametrize("fault, target", [case("port-restricted", "active")])
def test_no_failover_when_only_the_passive_node_cannot_connect(hospital: Hospital, server: Server, fault: str):
    server.inject(fault)
    hospital.wait_for_status(hospital.symptom_of(fault))
    hospital.hold_fault()
    assert_active(server)


@rehearses(takeover="required", rto=15, recovers=True)
@pytest.mark.parametrize("fault, target", [case("port-blocked", "active"), case("wrong-vlan", "active")])
def test_failover_when_no_client_reaches_the_active_node(hospital: Hospital, server: Server, fault: str):
    server.inject(fault)
    assert_active(hospital.wait_for_failover(from_=server))
    hospital.wait_for_status(hospital.symptom_of(fault), on=server)


@rehearses(label="degraded network, active", rto=60)
def test_status_reports_a_degraded_network(hospital: Hospital):
    for fault in ("packet-loss-20", "big-packets-lost", "connections-full"):
        (server := hospital.active).inject(fault)
        hospital.wait_for_status(hospital.symptom_of(fault), on=server)
        server.heal()
        hospital.wait_for_service()


@rehearses(takeover="forbidden", rto=60)
@pytest.mark.parametrize("fault, target", [case("table-locked", "appserver-2")])
def test_status_reports_a_blocking_lock(hospital: Hospital, server: Server, fault: str):
    server.inject(fault)
    hospital.wait_for_status(hospital.symptom_of(fault))


@rehearses(rto=60)
@pytest.mark.parametrize("fault, target", [case("password-expired", "active")])
def test_status_reports_an_expired_password_after_failover(hospital: Hospital, server: Server, fault: str):
    server.inject(fault, kind="change")
    server.inject("kill-database")
    hospital.wait_for_outage()
    hospital.wait_for_status(hospital.symptom_of(fault))


@rehearses(label="both disks slow, array", takeover="forbidden", rto=90)
def test_no_failover_when_the_shared_storage_is_slow(hospital: Hospital, active: Server):
    hospital.inject("slow-disk", "array-disk")
    hospital.inject("slow-disk", "array-mirror", kind="loss")
    deliberate_sleep(20)  # longer than all the cluster's probes together
    hospital.wait_for_status("slow|storage-slow")
    assert_active(active)


@rehearses(label="six crashes, pair", rto=90)
def test_the_database_comes_back_after_crashing_again_and_again(hospital: Hospital):
    hospital.inject("kill-database", "active")
    for _ in range(5):  # each time as soon as it has a process, in the middle of its start
        wait_until(lambda: hospital.inject("kill-database", "active", kind="loss") is None, 90, "the next start")
    hospital.wait_for_service()


@rehearses(label="storage-full, active", rto=90, idle=True)  # the full disk may stop all work before the crash
def test_the_database_comes_back_once_the_shared_disk_has_room(hospital: Hospital, active: Server):
    active.inject("storage-full", kind="change")
    hospital.wait_for_status("disk-full")
    active.inject("kill-database")
    deliberate_sleep(10)
    wait_until(lambda: active.heal() is None, 60, "a node to mount the disk")
    hospital.wait_for_service()


@rehearses(label="third-vote-stopped then power-loss, active", rto=120)
def test_failover_waits_for_the_quorum_device(hospital: Hospital, active: Server):
    (witness := hospital.server("emergency-server")).inject("third-vote-stopped", kind="change")
    hospital.wait_for_status("quorum-device-lost")
    active.inject("power-loss")
    hospital.wait_for_outage()
    assert hospital.find_active() is None
    witness.heal()
    assert_active(hospital.wait_for_failover(from_=active))


@rehearses(label="cluster-stopped, pair", rto=120)
def test_status_reports_a_cluster_stopped_on_both_nodes(hospital: Hospital, active: Server, passive: Server):
    passive.inject("cluster-stopped", kind="change")
    active.inject("cluster-stopped")
    for node in (active, passive):
        hospital.wait_for_status("cluster-stopped", on=node)
