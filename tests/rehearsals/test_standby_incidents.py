"""Incidents of the standby, which the plan does not list: the service stays up, or `lab status` reports the cause."""

import json
import time

import oracledb
import pytest

from lab import Hospital, Server, _, rehearses, wait_until
from tests.rehearsals.support.checks import assert_active

pytestmark = rehearses(needs="standby")
DBSTANDBY = """$(sed -nE 's/.*"engine_command": "([^"]*)".*/\\1/p' /etc/lab-standby/settings.json)"""
NOT_THE_PRIMARY = 4  # an exit status of `lab-engine start`


def assert_follows_and_stays_closed(standby: Server) -> None:
    """Wait until the standby has applied a commit that is made after this call, and check that it cannot be opened."""
    since, answers = time.monotonic(), [""]

    def has_caught_up() -> bool:
        waited_s, status = time.monotonic() - since, standby.run("lab-standby status --json")
        answers.append(status.stdout + status.stderr)
        return status.succeeded and json.loads(status.stdout)["sites"]["dr"]["lag_s"] < waited_s

    wait_until(has_caught_up, 180, "the standby to catch up", interval=1, context=lambda: answers[-1])
    assert standby.service("lab-standby").is_running
    assert standby.run("lab-engine start").rc == NOT_THE_PRIMARY
    assert standby.check_output(f"{DBSTANDBY} role") == "standby"


def inject_and_wait_until_reported(hospital: Hospital, server: Server, fault: str) -> None:
    server.inject(fault)
    hospital.wait_for_status(hospital.symptom_of(fault))
    hospital.say(_("`lab status` reported {} after {:.1f} s").format(fault, hospital.now() - hospital.time_of("fault")))


@rehearses(label="six faults in turn, standby", takeover="forbidden", failed_attempts=0)
def test_no_client_notices_a_standby_that_is_killed_frozen_cut_off_or_rebooted(hospital: Hospital, active: Server):
    standby = hospital.server("standby")
    for fault in ("kill-database", "freeze", "cut-lan", "cut-site-link", "power-loss", "restart"):
        if fault in ("kill-database", "restart"):  # it recovers by itself
            standby.inject(fault)
        else:
            inject_and_wait_until_reported(hospital, standby, fault)
        hospital.hold_fault(3)
        assert_active(active)
        standby.heal()
        assert_follows_and_stays_closed(standby)


@rehearses(label="the standby follows a failover, pair", takeover="required", rto=15)
def test_the_standby_follows_when_the_pair_fails_over(hospital: Hospital, active: Server):
    active.inject("power-loss")
    assert_active(hospital.wait_for_failover(from_=active))
    assert_follows_and_stays_closed(hospital.server("standby"))


@rehearses(label="stopped apply and archive gap, standby", takeover="forbidden", failed_attempts=0)
def test_status_reports_stopped_apply_and_a_gap(hospital: Hospital, active: Server):
    standby = hospital.server("standby")
    for fault in ("standby-apply-stopped", "archive-gap"):
        inject_and_wait_until_reported(hospital, standby, fault)
        hospital.wait_for_status("standby-lag|standby-lag-unknown", on=standby)
        assert "Not ready for a switchover" in standby.run("lab-standby switchover --to dr").stderr
        assert_active(active)
        standby.heal()
        assert_follows_and_stays_closed(standby)


@rehearses(label="transport stays stopped, standby", takeover="forbidden", rto=60)
def test_stopped_transport_is_reported_and_then_fills_the_archive_area(hospital: Hospital, active: Server):
    inject_and_wait_until_reported(hospital, hospital.server("standby"), "standby-transport-stopped")
    if hospital.engine.limits_archive:  # other engines drop their oldest logs
        inject_and_wait_until_reported(hospital, active, "archive-full")
        hospital.wait_for_outage()
        with pytest.raises(oracledb.Error, match="ORA-00257"):
            hospital.connect()
    assert_active(active)  # the other node would have the same archive area
    hospital.heal()
    hospital.wait_for_service()
    assert_follows_and_stays_closed(hospital.server("standby"))


@rehearses(label="clients at the wrong site, standby", needs="standby departments", rto=180, move_s=180)
def test_clients_that_move_too_early_or_too_late_are_refused_and_lose_nothing(hospital: Hospital):
    standby, application = hospital.server("standby"), hospital.server("standby-appserver")
    homes, since = hospital.servers("appservers"), int(time.time())
    close_standby = "lab-standby edit --read-only off --apply on"
    hospital.add_cleanup(lambda: standby.run(close_standby))

    with hospital.disturbance(_("clients reach the read-only standby")):
        hospital.redirect_clients(*homes, use=application)
    hospital.wait_for_outage()
    # Apply stops only after the clients' last commit has arrived. Otherwise their lookups could get old answers.
    assert_follows_and_stays_closed(standby)
    standby.check_output("lab-standby edit --read-only on --apply off")
    refusals = f"journalctl --quiet --unit 'ce@*' --since @{since} | grep ORA-16000"
    wait_until(lambda: application.run(refusals).stdout, 60, "ORA-16000 in the application's log", interval=1)
    standby.check_output(close_standby)
    assert_follows_and_stays_closed(standby)

    standby.inject("switchover-interrupted", kind="loss")
    hospital.wait_for_status("standby-interrupted")
    standby.check_output("lab-standby switchover --to dr")
    hospital.wait_for_service()

    with hospital.disturbance(_("clients stay with the old site")):
        standby.check_output("lab-standby switchover --to main")
    hospital.wait_for_outage()
    assert_follows_and_stays_closed(standby)
    for home in homes:
        hospital.redirect_clients(home, use=home)
    hospital.wait_for_service()
