"""Plan 3.1.2: an application program fails and no client notices, or a whole server fails and its clients move."""

import oracledb
import pytest

from lab import Hospital, Server, case, rehearses
from tests.rehearsals.support.checks import assert_all_programs_run

pytestmark = rehearses(needs="application")
both_fail = rehearses("3.1.2-trigger-server", "3.1.2-A", "3.1.2-C")


@rehearses("3.1.2-trigger-program", "3.1.2-automatic")
@pytest.mark.parametrize(
    "fault, target",
    [
        case("kill-ce00", "appserver-1", daily=True),
        case("kill-ce01", "appserver-2"),
        # Found out by the second check that it misses, after 2.7 s at most. Quicker checks would mistake a busy one.
        case("hang-ce00", "appserver-2", added_latency_s=3),
        case("hang-ce01", "appserver-1", added_latency_s=3),
        # After five errors, its client is moved. It ends itself if a second operation fails.
        case("error-ce00", "appserver-1", added_latency_s=2),
        case("error-ce01", "appserver-2", added_latency_s=2),
        # It serves all the same, and the HttpServer gives it less to do.
        case("slow-ce00", "appserver-1", added_latency_s=1.5, failed_attempts=0),
        case("slow-ce01", "appserver-2", added_latency_s=1.5, failed_attempts=0),
        case("leak-ce00", "appserver-2", added_latency_s=3),
        case("leak-ce01", "appserver-1", added_latency_s=3),
        case("disk-full", "appserver-1", failed_attempts=0),
        case("bad-release", "appserver-2"),
        # Started again at once; the clients cannot connect until then.
        case("kill-httpserver", "appserver-1", rto=5, added_latency_s=3, failed_attempts=None),
    ],
)
def test_server_keeps_serving_when_one_program_fails(hospital: Hospital, server: Server, fault: str):
    server.inject(fault)
    hospital.wait_for_service()
    assert server.service("haproxy").is_running
    assert server.service("ce@00").is_running or server.service("ce@01").is_running


@rehearses("3.1.2-trigger-server", "3.1.2-A..B", needs="application appservers")
@pytest.mark.parametrize(
    "fault, target",
    [
        case("power-loss", "appserver-1", daily=True),
        case("freeze", "appserver-2"),
        case("cut-all-networks", "appserver-1"),
        case("httpserver-dead", "appserver-2"),
    ],
)
def test_clients_move_to_the_other_server_when_one_fails(hospital: Hospital, server: Server, fault: str):
    other = next(other for other in hospital.servers("appservers") if other != server)
    server.inject(fault)
    hospital.run_runbook("3.1.2-appservers", {"3.1.2-B": lambda: hospital.redirect_clients(server, use=other)})
    hospital.wait_for_service()
    assert not server.is_on
    assert_all_programs_run(other)
    move_back(hospital, server)


@both_fail
@rehearses(label="power-loss, appservers", daily=True)
def test_clients_move_to_the_spare_when_both_servers_fail(hospital: Hospital):
    spare = move_to_the_spare(hospital)
    assert_all_programs_run(spare)
    move_back(hospital, *hospital.servers("appservers"))


@both_fail
@rehearses(label="all three fail, appservers")
def test_clients_wait_for_the_repair_when_the_spare_fails_too(hospital: Hospital):
    spare = move_to_the_spare(hospital)
    hospital.hold_fault(15)  # the clients get their whole time for the move (move_s), or it cannot be judged
    spare.inject("power-loss", kind="loss")
    hospital.wait_for_outage()
    end_database_sessions(hospital, spare)
    move_back(hospital, *hospital.servers("appservers"))
    assert not spare.is_on


def move_to_the_spare(hospital: Hospital) -> Server:
    failed, spare = hospital.servers("appservers"), hospital.server("spares")
    assert not spare.is_on
    hospital.inject("power-loss", "appservers")
    hospital.wait_for_outage()
    steps, names = (
        {"3.1.2-C": lambda: hospital.redirect_clients(*failed, use=spare)},
        ",".join(server.name for server in failed),
    )
    hospital.run_runbook("3.1.2-appservers", steps, failed_server=names, other_server_failed_too="true")
    hospital.wait_for_service()
    return spare


def end_database_sessions(hospital: Hospital, server: Server) -> None:
    """Release a dead server's row locks, as step A does for the other two. They would block the clients."""
    with hospital.connect(as_system=True) as connection, connection.cursor() as cursor:
        cursor.execute("SELECT sid, serial# FROM v$session WHERE machine = :1", [server.name])
        for sid, serial in cursor.fetchall():
            try:
                cursor.execute(f"ALTER SYSTEM KILL SESSION '{sid},{serial}' IMMEDIATE")
            except oracledb.DatabaseError as error:
                assert str(error).startswith(("ORA-00030", "ORA-00031"))  # it has ended, or is marked for kill


def move_back(hospital: Hospital, *repaired: Server) -> None:
    hospital.heal(power_on=True)
    for server in repaired:
        server.wait_for_boot()
        assert server.service("haproxy").is_running
        hospital.redirect_clients(server, use=server)
