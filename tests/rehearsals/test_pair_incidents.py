"""What pairs meet in other hospitals and the plan does not list: the service stays, or `lab status` says why not."""

import pytest

from lab import Hospital, Server, case, rehearses
from lab.core.wait import pace, wait_until
from lab.replica.faults.registry import fault_named
from tests.rehearsals.support.checks import assert_has_the_database

pytestmark = rehearses("3.1-one-only")
SICK = (
    "port-blocked",
    "connections-full",
    "packet-loss-40",
    "wrong-vlan",
    "big-packets-lost",
    "cut-lan",
    "cut-fabric1",
)
UNFIT = ("port-taken", "node-standby", "cluster-stopped")


def symptom_of(fault: str) -> str:
    return fault_named(fault).symptom


@rehearses(label="sick in ten ways, passive", takeover="forbidden", failed_attempts=0)
def test_nothing_that_is_wrong_with_the_standby_touches_the_service(
    hospital: Hospital, active: Server, passive: Server
):
    for fault in (*SICK, *UNFIT):
        passive.strike(fault)
        hospital.carry_on(6)
        hospital.await_status(symptom_of(fault), on=passive)
        assert_has_the_database(active)
        passive.mend()


@rehearses(takeover="forbidden", failed_attempts=0)
@pytest.mark.parametrize("fault, target", [case("port-restricted", "active")])
def test_the_standby_alone_is_no_witness_against_the_database(hospital: Hospital, server: Server, fault: str):
    server.strike(fault)
    hospital.await_status(symptom_of(fault))
    hospital.carry_on()
    assert_has_the_database(server)


@rehearses(takeover="required", within=15, recovers=True)
@pytest.mark.parametrize("fault, target", [case("port-blocked", "active"), case("wrong-vlan", "active")])
def test_the_database_leaves_a_server_that_no_client_reaches(hospital: Hospital, server: Server, fault: str):
    server.strike(fault)
    assert_has_the_database(hospital.taken_over(from_=server))
    hospital.await_status(symptom_of(fault), on=server)


@rehearses(label="sick network, active", within=60)
def test_a_network_that_half_works_is_named(hospital: Hospital):
    for fault in ("packet-loss-20", "big-packets-lost", "connections-full"):
        (server := hospital.active).strike(fault)
        hospital.await_status(symptom_of(fault), on=server)
        server.mend()
        hospital.await_service()


@rehearses(takeover="forbidden", within=60)
@pytest.mark.parametrize("fault, target", [case("table-locked", "appserver-2")])
def test_the_holder_of_a_lock_is_named(hospital: Hospital, server: Server, fault: str):
    server.strike(fault)
    hospital.await_status(symptom_of(fault))


@rehearses(within=60)
@pytest.mark.parametrize("fault, target", [case("password-expired", "active")])
def test_an_expired_password_is_named_after_the_takeover_too(hospital: Hospital, server: Server, fault: str):
    server.strike(fault, kind="change")
    server.strike("kill-database")
    hospital.await_silence()
    hospital.await_status(symptom_of(fault))


@rehearses(label="both disks slow, array", takeover="forbidden", within=90)
def test_the_database_does_not_move_for_a_fault_that_both_nodes_share(hospital: Hospital, active: Server):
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
def test_without_the_third_vote_a_takeover_waits_for_it(hospital: Hospital, active: Server):
    (witness := hospital.server("emergency-server")).strike("third-vote-stopped", kind="change")
    hospital.await_status("quorum-device-lost")
    active.strike("power-loss")
    hospital.await_silence()
    assert hospital.lab.active() is None
    witness.mend()
    assert_has_the_database(hospital.taken_over(from_=active))


@rehearses(label="cluster-stopped, pair", within=120)
def test_a_cluster_that_is_stopped_on_both_nodes_is_named(hospital: Hospital, active: Server, passive: Server):
    passive.strike("cluster-stopped", kind="change")
    active.strike("cluster-stopped")
    for node in (active, passive):
        hospital.await_status("cluster-stopped", on=node)
