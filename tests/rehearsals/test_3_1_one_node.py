"""Plan 3.1: one of the two database servers fails, and the other one takes over by itself."""

import pytest

from lab import Hospital, Server, case, rehearses
from tests.rehearsals.support.checks import DATA, assert_active, assert_passive

pytestmark = rehearses(recovers=True)
HARDWARE = ("3.1-one-trigger-hardware", "3.1-one-only")
CRASH = ("3.1-one-trigger-crash", "3.1-one-trigger-bluescreen", "3.1-one-only")
DATABASE = ("3.1-one-trigger-database", "3.1-one-only")


@rehearses("3.1-one-automatic")
@pytest.mark.parametrize(
    "fault, target",
    [
        case("kill-database", "active", *DATABASE, daily=True),
        case("hang-database", "active", *DATABASE, daily=True),
        case("cut-lan", "active", *HARDWARE, daily=True),  # the cluster's own cables are sound
        # Every program is healthy, but no client gets an answer. As with `port-blocked`, timers take 3.3 s to tell.
        case("port-closed", "active", rto=15),
    ],
)
def test_failover_when_the_database_cannot_serve(hospital: Hospital, server: Server, fault: str):
    server.inject(fault)
    successor = hospital.wait_for_failover(from_=server)
    assert_active(successor)
    assert not (server.is_on and server.mount_point(DATA).exists)


@rehearses(*HARDWARE, "3.1-one-automatic", "3.1-one-A..H", label="power-loss, active", daily=True)
def test_failover_when_the_active_node_loses_power(hospital: Hospital):
    failed = hospital.active
    failed.inject("power-loss")
    successor = hospital.wait_for_failover(from_=failed)
    assert_active(successor)
    assert not failed.is_on
    hospital.run_runbook("3.1-one-node")
    assert_active(failed)  # since step H
    assert_passive(successor)


@rehearses("3.1-one-automatic")
@pytest.mark.parametrize(
    "fault, target",
    [
        case("freeze", "active", *CRASH, daily=True),
        case("cut-all-networks", "active", *HARDWARE),
        # Its BMC is dead too, so the disk array has to keep it out.
        case("power-supply", "active", *HARDWARE, daily=True),
    ],
)
def test_unresponsive_node_is_fenced_before_failover(hospital: Hospital, server: Server, fault: str):
    server.inject(fault)
    successor = hospital.wait_for_failover(from_=server)
    assert_active(successor)
    assert not server.is_on


@rehearses("3.1-one-A..H", takeover="forbidden", failed_attempts=0)
@pytest.mark.parametrize(
    "fault, target",
    [
        case("power-loss", "passive", *HARDWARE),
        case("freeze", "passive", *CRASH),
        case("cut-all-networks", "passive", *HARDWARE),
    ],
)
def test_passive_node_failure_does_not_affect_clients(hospital: Hospital, active: Server, server: Server, fault: str):
    server.inject(fault)
    hospital.hold_fault()
    assert_active(active)
    hospital.run_runbook("3.1-one-node")
    assert_active(server)


@rehearses(takeover="forbidden")
@pytest.mark.parametrize(
    "fault, target",
    [
        case("bmc-dead", "active", failed_attempts=0),
        case("address-conflict", "emergency-server", daily=True),  # another machine has taken the service address
    ],
)
def test_no_failover_while_the_database_is_healthy(hospital: Hospital, active: Server, server: Server, fault: str):
    server.inject(fault)
    hospital.hold_fault()
    assert_active(active)


@rehearses(label="daily check, pair", takeover="forbidden", failed_attempts=0)
def test_the_daily_readiness_check_does_not_disturb_clients(hospital: Hospital, active: Server, passive: Server):
    with hospital.disturbance("daily check"):
        for node in (active, passive):
            node.check_output("systemctl start standby-check.service")
    hospital.hold_fault()
    assert_active(active)


@rehearses(label="split-brain, active", takeover="forbidden", daily=True)
def test_passive_node_is_fenced_when_the_nodes_lose_contact(hospital: Hospital, active: Server, passive: Server):
    active.inject("split-brain")
    hospital.hold_fault()
    assert not passive.is_on
    assert hospital.time_of("fenced") > hospital.time_of("fault")
    assert_active(active)


@pytest.mark.parametrize(
    "fault, target", [case("cut-interconnect", "active", daily=True), case("cut-interconnect", "passive")]
)
def test_cluster_survives_the_loss_of_one_ring(hospital: Hospital, server: Server, fault: str):
    server.inject(fault)
    hospital.hold_fault()
    assert "disconnected" in hospital.active.run("corosync-cfgtool -s").stdout
    assert_active(hospital.active)


@rehearses(*DATABASE, "3.1-one-automatic", label="database, then its new node, active")
def test_second_failover_returns_to_the_unrepaired_node(hospital: Hospital, active: Server):
    active.inject("kill-database")
    successor = hospital.wait_for_failover(from_=active)
    successor.inject("power-loss")
    assert hospital.wait_for_failover(from_=successor) == active
    assert_active(active)


@rehearses(*HARDWARE, "3.1-one-automatic", label="power-loss and repair, active", timing="rac")
def test_failover_waits_for_the_misscount_of_rac(hospital: Hospital, active: Server):
    active.inject("power-loss")
    assert_active(hospital.wait_for_failover(from_=active))
    assert hospital.time_of("fenced") - hospital.time_of("fault") > hospital.misscount_s - 1
    hospital.repair()
    assert_passive(active)


@rehearses(label="switchover, active", takeover="required")
def test_switchover_moves_the_database(hospital: Hospital, active: Server):
    active.inject("switchover")
    assert_active(hospital.wait_for_failover(from_=active))
    assert_passive(active)


@rehearses(takeover="required")
@pytest.mark.parametrize(
    "fault, target",
    [
        case("switchover", "active", label="power-loss then switchover"),
        case("power-loss", "active", label="power-loss then power-loss"),
    ],
)
def test_the_repaired_server_takes_the_database_back(hospital: Hospital, server: Server, fault: str):
    server.inject("power-loss")
    successor = hospital.wait_for_failover(from_=server)
    hospital.repair()
    assert_passive(server)
    successor.inject(fault)
    assert hospital.wait_for_failover(from_=successor) == server
    assert_active(server)
