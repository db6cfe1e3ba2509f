"""Cluster incidents that the plan does not list: the service stays up, or `lab status` reports the cause."""

import pytest

from lab import Hospital, Server, case, rehearses
from lab.core.wait import pace, wait_until
from lab.replica.faults.registry import fault_named
from tests.rehearsals.support.checks import assert_has_the_database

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


def symptom_of(fault: str) -> str:
    return fault_named(fault).symptom


@rehearses(label="ten faults in turn, passive", takeover="forbidden", failed_attempts=0)
def test_passive_node_faults_are_reported_without_an_outage(hospital: Hospital, active: Server, passive: Server):
    for fault in (*NETWORK_FAULTS, *FAILOVER_BLOCKERS):
        passive.strike(fault)
        hospital.carry_on(6)
        hospital.await_status(symptom_of(fault), on=passive)
        assert_has_the_database(active)
        passive.mend()


@rehearses(takeover="forbidden", failed_attempts=0)
@pytest.mark.parametrize("fault, target", [case("port-restricted", "active")])
def test_no_failover_when_only_the_passive_node_cannot_connect(hospital: Hospital, server: Server, fault: str):
    server.strike(fault)
    hospital.await_status(symptom_of(fault))
    hospital.carry_on()
    assert_has_the_database(server)


@rehearses(takeover="required", within=15, recovers=True)
@pytest.mark.parametrize("fault, target", [case("port-blocked", "active"), case("wrong-vlan", "active")])
def test_failover_when_no_client_reaches_the_active_node(hospital: Hospital, server: Server, fault: str):
    server.strike(fault)
    assert_has_the_database(hospital.taken_over(from_=server))
    hospital.await_status(symptom_of(fault), on=server)


@rehearses(label="degraded network, active", within=60)
def test_status_reports_a_degraded_network(hospital: Hospital):
    for fault in ("packet-loss-20", "big-packets-lost", "connections-full"):
        (server := hospital.active).strike(fault)
        hospital.await_status(symptom_of(fault), on=server)
        server.mend()
        hospital.await_service()


@rehearses(takeover="forbidden", within=60)
@pytest.mark.parametrize("fault, target", [case("table-locked", "appserver-2")])
def test_status_reports_a_blocking_lock(hospital: Hospital, server: Server, fault: str):
    server.strike(fault)
    hospital.await_status(symptom_of(fault))


@rehearses(within=60)
@pytest.mark.parametrize("fault, target", [case("password-expired", "active")])
def test_status_reports_an_expired_password_after_failover(hospital: Hospital, server: Server, fault: str):
    server.strike(fault, kind="change")
    server.strike("kill-database")
    hospital.await_silence()
    hospital.await_status(symptom_of(fault))


@rehearses(label="both disks slow, array", takeover="forbidden", within=90)
def test_no_failover_when_the_shared_storage_is_slow(hospital: Hospital, active: Server):
    hospital.strike("slow-disk", "array-disk")
    hospital.strike("slow-disk", "array-mirror", kind="loss")
    pace(20)  # longer than all the cluster's probes together
    hospital.await_status("slow|storage-slow")
    assert_has_the_database(active)


@rehearses(label="six crashes, pair", within=90)
def test_the_database_comes_back_after_crashing_again_and_again(hospital: Hospital):
    hospital.strike("kill-database", "active")
    for _ in range(5):  # each time as soon as it has a process, in the middle of its start
        wait_until(lambda: hospital.strike("kill-database", "active", kind="loss") is None, 90, "the next start")
    hospital.await_service()


@rehearses(label="storage-full, active", within=90)
def test_the_database_comes_back_once_the_shared_disk_has_room(hospital: Hospital, active: Server):
    active.strike("storage-full", kind="change")
    hospital.await_status("disk-full")
    active.strike("kill-database")
    pace(10)
    wait_until(lambda: active.mend() is None, 60, "a node to mount the disk")
    hospital.await_service()


@rehearses(label="third-vote-stopped then power-loss, active", within=120)
def test_failover_waits_for_the_quorum_device(hospital: Hospital, active: Server):
    (witness := hospital.server("emergency-server")).strike("third-vote-stopped", kind="change")
    hospital.await_status("quorum-device-lost")
    active.strike("power-loss")
    hospital.await_silence()
    assert hospital.lab.active() is None
    witness.mend()
    assert_has_the_database(hospital.taken_over(from_=active))


@rehearses(label="cluster-stopped, pair", within=120)
def test_status_reports_a_cluster_stopped_on_both_nodes(hospital: Hospital, active: Server, passive: Server):
    passive.strike("cluster-stopped", kind="change")
    active.strike("cluster-stopped")
    for node in (active, passive):
        hospital.await_status("cluster-stopped", on=node)
