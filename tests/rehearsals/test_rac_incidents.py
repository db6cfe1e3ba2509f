"""What goes wrong between RAC's clients and their database: the service stays up, or `lab status` reports the cause."""

from contextlib import suppress

import oracledb
import pytest

from lab import Hospital, Server, case, deliberate_sleep, rehearses, wait_until
from tests.rehearsals.support.checks import assert_active

# Only the sample's application is known to connect through SCAN, and says why a logon fails.
pytestmark = [rehearses(needs="departments"), pytest.mark.thorough]
RESTART_PROGRAMS = "systemctl try-restart ce@00; systemctl try-restart ce@01"


def inject_and_wait_until_reported(hospital: Hospital, server: Server, fault: str, kind: str = "fault") -> None:
    server.inject(fault, kind=kind)
    hospital.wait_for_status(hospital.symptom_of(fault), on=server)


def try_new_logon(hospital: Hospital, appserver: str) -> str:
    """Make the application open a new session. Return its error, or an empty string if that succeeded."""
    status, body = hospital.server(appserver).http_get("/health/logon")
    return "" if status == 200 else f"{status} {body.decode()}"


def assert_only_appserver_1_is_down(hospital: Hospital) -> None:
    hospital.wait_for_service(on=hospital.server("appserver-2"))
    since = hospital.now()
    deliberate_sleep(5)
    assert hospital.serving_since(since) == {"appserver-2"}
    assert (error := try_new_logon(hospital, "appserver-1"))
    hospital.say(f"appserver-1: {error}")


def has_own_vip(node: Server) -> bool:
    return bool(node.check_output("ip addr show to %s", node.vip))


def scan_listener_pids(node: Server) -> set[str]:
    return set(node.run_test("pgrep -f ' -m lab[.]services[.]scan '").stdout.split())


@rehearses(label="failback, active", takeover="required")
def test_vip_returns_after_a_repair_but_the_service_must_be_moved(hospital: Hospital, active: Server, passive: Server):
    active.inject("power-loss")
    hospital.wait_for_failover(from_=active)
    hospital.repair()
    assert has_own_vip(active)
    assert_active(passive)
    passive.inject("switchover")
    assert hospital.wait_for_failover(from_=passive) == active


@rehearses(takeover="required", rto=90)
@pytest.mark.parametrize(
    "fault, target",
    [case(fault, "appserver-1") for fault in ("connect-string-one-node", "vip-name-unknown", "vip-blocked")],
)
def test_latent_fault_is_reported_and_stops_the_server_at_a_failover(hospital: Hospital, server: Server, fault: str):
    inject_and_wait_until_reported(hospital, server, fault, "change")
    assert not try_new_logon(hospital, server.name)
    hospital.inject("power-loss", "active")
    assert_only_appserver_1_is_down(hospital)
    server.heal()
    hospital.wait_for_service()


@rehearses(takeover="forbidden", rto=90)
@pytest.mark.parametrize("fault, target", [case("connect-string-sid", "appserver-1")])
def test_scan_listener_refuses_a_sid(hospital: Hospital, server: Server, fault: str):
    inject_and_wait_until_reported(hospital, server, fault)
    assert_only_appserver_1_is_down(hospital)
    assert "ORA-12505" in try_new_logon(hospital, server.name)
    server.heal()
    hospital.wait_for_service()


@rehearses(takeover="forbidden", rto=90)
@pytest.mark.parametrize("fault, target", [case("scan-one-address", "appserver-1")])
def test_silent_scan_address_stops_only_the_server_that_knows_no_other(hospital: Hospital, server: Server, fault: str):
    inject_and_wait_until_reported(hospital, server, fault, "change")
    inject_and_wait_until_reported(hospital, hospital.server("appserver-2"), "connect-string-no-timeout", "change")
    hospital.inject("scan-address-blocked", "appservers")
    hospital.wait_for_status("scan-listener-unreachable", on=server)
    for appserver in hospital.servers("appservers"):
        appserver.check_output(RESTART_PROGRAMS)  # open sessions do not need SCAN
    assert_only_appserver_1_is_down(hospital)
    hospital.heal(fault)
    hospital.wait_for_service()


@rehearses(takeover="forbidden", rto=30)
@pytest.mark.parametrize("fault, target", [case("sessions-dropped", "appserver-1")])
def test_pool_replaces_dead_connections(hospital: Hospital, server: Server, fault: str):
    with hospital.connect(as_system=True) as connection, connection.cursor() as cursor:
        server.inject(fault)
        sessions = cursor.execute("SELECT sid, serial# FROM v$session WHERE machine = :1", [server.name]).fetchall()
        assert sessions
        for sid, serial in sessions:  # they would keep their row locks; the firewall hides their end from the pool
            with suppress(oracledb.DatabaseError):  # it has ended already, or is marked for kill
                cursor.execute(f"ALTER SYSTEM KILL SESSION '{sid},{serial}' IMMEDIATE")
    hospital.wait_for_status("dead-connections", on=server)
    hospital.wait_for_service()


@rehearses(takeover="required", rto=90)
@pytest.mark.parametrize("fault, target", [case("vip-not-returned", "passive")])
def test_node_without_its_vip_serves_no_client(hospital: Hospital, active: Server, server: Server, fault: str):
    inject_and_wait_until_reported(hospital, server, fault, "change")
    # A client with both VIPs in its string still tries the moved one. Its refusal is no reason for a failover.
    be_refused = f"for _ in {{1..50}}; do ! (: </dev/tcp/{server.vip}/1521) || exit; sleep 0.2; done"
    hospital.server("appserver-1").check_output("bash -c %s", be_refused)
    assert_active(active)
    active.inject("switchover")
    wait_until(lambda: hospital.find_active() == server, 60, "the database to move")
    hospital.wait_for_outage()
    assert_active(server)
    assert not has_own_vip(server)
    assert try_new_logon(hospital, "appserver-1")
    server.heal()
    hospital.wait_for_service()


@rehearses(label="SCAN listeners crash and hang, pair", takeover="forbidden")
def test_failed_scan_listener_is_restarted_without_a_failover(hospital: Hospital, active: Server, passive: Server):
    def fail_and_wait_for_restart(node: Server, fault: str) -> None:
        old_pids = scan_listener_pids(node)
        inject_and_wait_until_reported(hospital, node, fault)
        wait_until(lambda: scan_listener_pids(node) - old_pids, 60, "a new listener")
        wait_until(lambda: not try_new_logon(hospital, "appserver-1"), 60, "a new logon")

    fail_and_wait_for_restart(passive, "kill-scan-listener")
    fail_and_wait_for_restart(active, "hang-scan-listener")


@rehearses(takeover="forbidden")
@pytest.mark.parametrize("fault, target", [case("scan-listeners-disabled", "active")])
def test_without_scan_listeners_only_new_logons_fail(hospital: Hospital, server: Server, fault: str):
    inject_and_wait_until_reported(hospital, server, fault)
    hospital.wait_for_status("scan-listener-unreachable")
    wait_until(lambda: try_new_logon(hospital, "appserver-1"), 60, "a new logon to fail")
    hospital.wait_for_service()
