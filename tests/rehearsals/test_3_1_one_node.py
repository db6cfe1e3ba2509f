"""Plan 3.1: one of the two database servers fails, and the other one takes over by itself."""

import pytest

from lab import Hospital, Server, case, rehearses
from tests.rehearsals.support.checks import DATA, assert_has_the_database, assert_stands_by

pytestmark = rehearses(recovers=True)
HARDWARE = ("3.1-one-trigger-hardware", "3.1-one-only")
CRASH = ("3.1-one-trigger-crash", "3.1-one-trigger-bluescreen", "3.1-one-only")
DATABASE = ("3.1-one-trigger-database", "3.1-one-only")


@rehearses("3.1-one-automatic")
@pytest.mark.parametrize(
    "fault, target",
    [
        case("kill-database", "active", *DATABASE, daily=True),
        case("hang-database", "active", *DATABASE),
        case("cut-lan", "active", *HARDWARE),  # the cluster's own cables are sound
        case("port-closed", "active"),  # every program is well, and no client gets an answer
    ],
)
def test_the_database_cannot_serve_and_moves_to_the_other_server(hospital: Hospital, server: Server, fault: str):
    server.strike(fault)
    successor = hospital.taken_over(from_=server)
    assert_has_the_database(successor)
    assert not (server.is_on and server.mount_point(DATA).exists)


@rehearses(*HARDWARE, "3.1-one-automatic", "3.1-one-A..H", label="power-loss, active", daily=True)
def test_the_server_with_the_database_loses_its_power(hospital: Hospital):
    failed = hospital.active
    failed.strike("power-loss")
    successor = hospital.taken_over(from_=failed)
    assert_has_the_database(successor)
    assert not failed.is_on
    hospital.follow("3.1-one-node")
    assert_has_the_database(failed)  # since step H
    assert_stands_by(successor)


@rehearses("3.1-one-automatic")
@pytest.mark.parametrize(
    "fault, target",
    [
        case("freeze", "active", *CRASH, daily=True),
        case("cut-all-networks", "active", *HARDWARE),
        case("power-supply", "active", *HARDWARE),  # its BMC is dead too, so the disk array has to keep it out
    ],
)
def test_a_silent_server_is_fenced_before_the_other_takes_over(hospital: Hospital, server: Server, fault: str):
    server.strike(fault)
    successor = hospital.taken_over(from_=server)
    assert_has_the_database(successor)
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
def test_the_standby_fails_and_no_desk_notices(hospital: Hospital, active: Server, server: Server, fault: str):
    server.strike(fault)
    hospital.carry_on()
    assert_has_the_database(active)
    hospital.follow("3.1-one-node")
    assert_has_the_database(server)


@rehearses(takeover="forbidden")
@pytest.mark.parametrize(
    "fault, target",
    [
        case("bmc-dead", "active", failed_attempts=0),
        case("split-brain", "active"),  # each believes the other one dead: the standby has to lose
        case("address-conflict", "emergency-server"),  # another machine has taken the service address
    ],
)
def test_a_healthy_database_stays_where_it_is(hospital: Hospital, active: Server, server: Server, fault: str):
    server.strike(fault)
    hospital.carry_on()
    assert_has_the_database(active)


@pytest.mark.parametrize("fault, target", [case("cut-interconnect", "active"), case("cut-interconnect", "passive")])
def test_the_cluster_goes_on_with_one_of_its_two_rings(hospital: Hospital, server: Server, fault: str):
    server.strike(fault)
    hospital.carry_on()
    assert "disconnected" in hospital.active.run("corosync-cfgtool -s").stdout
    assert_has_the_database(hospital.active)


@rehearses(*DATABASE, "3.1-one-automatic", label="database, then its new node, active")
def test_the_successor_fails_before_the_first_server_was_looked_at(hospital: Hospital, active: Server):
    active.strike("kill-database")
    successor = hospital.taken_over(from_=active)
    successor.strike("power-loss")
    assert hospital.taken_over(from_=successor) == active
    assert_has_the_database(active)


@rehearses(label="switchover, active", takeover="required")
def test_the_administrator_moves_the_database_on_purpose(hospital: Hospital, active: Server):
    active.strike("switchover")
    assert_has_the_database(hospital.taken_over(from_=active))
    assert_stands_by(active)


@rehearses(takeover="required")
@pytest.mark.parametrize(
    "fault, target",
    [
        case("switchover", "active", label="power-loss then switchover"),
        case("power-loss", "active", label="power-loss then power-loss"),
    ],
)
def test_the_repaired_server_takes_the_database_back(hospital: Hospital, server: Server, fault: str):
    server.strike("power-loss")
    successor = hospital.taken_over(from_=server)
    hospital.repair()
    assert_stands_by(server)
    successor.strike(fault)
    assert hospital.taken_over(from_=successor) == server
    assert_has_the_database(server)
