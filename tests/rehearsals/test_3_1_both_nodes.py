"""Plan 3.1: both database servers fail. Nothing takes over by itself, and people bring the service back."""

import pytest

from lab import Hospital, case, rehearses
from tests.rehearsals.support.checks import PROGRAMS, assert_active, assert_passive, running_programs

pytestmark = rehearses("3.1-both-trigger")
UNTIL_I = ("3.1-both-A..G", "3.1-both-I")
IN_VAIN = "the array presents no disk: it needs the vendor"


@rehearses("3.1-both-A..H")
@pytest.mark.parametrize("fault, target", [case("power-loss", "pair", daily=True), case("freeze", "pair")])
def test_both_servers_fail_and_are_started_one_after_the_other(hospital: Hospital, fault: str, target: str):
    def restart_the_array() -> str:
        hospital.heal()
        hospital.array.shut_down()
        return hospital.array.start()

    hospital.inject(fault, target)
    hospital.wait_for_outage()
    hospital.run_runbook("3.1-both-nodes", {"3.1-both-C": restart_the_array})
    assert_active(hospital.active)
    assert_passive(hospital.passive)


@rehearses(label="only one server comes back, pair")
def test_single_node_starts_with_the_quorum_device(hospital: Hospital):
    dead, survivor = hospital.servers("pair")
    hospital.inject("power-loss", "pair")
    hospital.wait_for_outage()
    survivor.heal()
    hospital.wait_for_service()
    assert_active(survivor)
    assert not dead.is_on


@rehearses(*UNTIL_I, "3.2.1-trigger", "3.2.1-F..Q", label="storage-lost, pair", daily="fallback")
def test_lost_storage_falls_back_to_the_emergency_server(hospital: Hospital):
    with hospital.emergency_day() as day:
        hospital.inject("storage-lost", "pair")
        hospital.wait_for_outage()
        steps = {"3.1-both-C": lambda: hospital.skip_step(IN_VAIN), "3.1-both-I": day.run_procedure}
        hospital.run_runbook("3.1-both-nodes", steps)
    assert_active(hospital.active)
    assert running_programs(hospital.server("emergency-server")) == ()


@rehearses(*UNTIL_I, label="both nodes down, fall back to paper", needs="paper", daily=True)
@rehearses("3.3.1-trigger-storage", "3.3.1-not-soon", "3.3.1-before-export", "3.3.1-before-prices", "3.3.1-A..H")
def test_lost_storage_falls_back_to_paper(hospital: Hospital):
    day = hospital.offline_day()

    def repair() -> str:
        hospital.heal()
        hospital.wait_for_database()
        for server in hospital.servers("appservers"):
            assert running_programs(server) == ()  # since step A
            server.start_services(*PROGRAMS)
        return day.repair_main_system()

    hospital.inject("storage-lost", "pair")
    hospital.wait_for_outage()
    steps = {
        "3.1-both-C": lambda: hospital.skip_step(IN_VAIN),
        "3.1-both-I": lambda: day.run_procedure({"repair": repair}),
    }
    hospital.run_runbook("3.1-both-nodes", steps, synchronise_patience="5")
    assert_active(hospital.active)
