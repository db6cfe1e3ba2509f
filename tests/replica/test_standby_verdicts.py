"""A failover's verdict names what was wrong at the second site, and judges the data even if the playbook fails."""

from dataclasses import replace

import pytest

from lab import Hospital
from lab.core.errors import StepFailed
from lab.core.wait import deliberate_sleep
from lab.provision import replicas
from lab.provision.connections import connect_as_system, find_dsn_of_site
from lab.provision.hospital import SiteReplica
from lab.rehearsal.runner import rehearse
from lab.rehearsal.suites.session import first_rehearsal_of_procedure
from lab.results.verdict import Finding, Outcome, Verdict
from tests.conftest import say
from tests.mutants.copies import wrap

pytestmark = [pytest.mark.lab, pytest.mark.thorough, pytest.mark.catalogue]
ADD_NOTES = "INSERT INTO his.ward_notes SELECT id FROM his.patients WHERE id <= 20"
OBJECTS = (
    "CREATE USER lis IDENTIFIED BY secret1",
    "CREATE SEQUENCE lis.raised_seq",
    "CREATE SEQUENCE lis.forgotten_seq",
    "CREATE SEQUENCE lis.short_seq MAXVALUE 9999",
    "CREATE TABLE his.ward_notes (id NUMBER(12) PRIMARY KEY)",
    ADD_NOTES,
)


def run_sql(lab: SiteReplica, site: str, *statements: str) -> None:
    with connect_as_system(lab, find_dsn_of_site(lab, site)) as session:
        for statement in statements:
            session.cursor().execute(statement)
        session.commit()


def lose_main_room(hospital: Hospital) -> None:
    hospital.inject("standby-transport-stopped", "standby", kind="change")
    deliberate_sleep(5)
    hospital.inject("power-loss", "main-room")
    hospital.wait_for_outage()


def require_finding(verdict: Verdict, checker: str, outcome: Outcome) -> Finding:
    finding = verdict.finding_of_checker(checker)
    assert finding, finding
    assert finding.verdict is outcome, finding
    return finding


def test_missing_rows_forgotten_wards_and_a_low_sequence_are_named(lab: SiteReplica) -> None:
    def body(hospital: Hospital) -> None:
        def damage_and_redirect_only_outpatients() -> str:
            run_sql(lab, "dr", "DELETE FROM his.ward_notes", "ALTER SEQUENCE lis.forgotten_seq RESTART START WITH 33")
            reply = hospital.context.clients.redirect("appserver-1", "standby-appserver")
            hospital.context.clients.wait_for_service("standby-appserver")
            return reply

        lose_main_room(hospital)
        hospital.standby.fail_over({"dr-failover-G": damage_and_redirect_only_outpatients})
        run_sql(lab, "dr", ADD_NOTES)
        hospital.standby.reinstate()
        hospital.standby.switch_over(to="main")

    replicas.add_second_site(lab, say)
    run_sql(lab, "main", *OBJECTS)
    deliberate_sleep(15)  # by then every engine has shipped them
    lab.exec("standby-server", ["touch", "/etc/planted.conf"])
    run = rehearse(Hospital(lab), first_rehearsal_of_procedure("dr-failover").without_time_limits(), body, say)
    assert run.error is None
    assert run.verdict.verdict is Outcome.FAIL
    (rows,) = require_finding(run.verdict, "copy-contents", Outcome.FAIL).details
    assert "ward_notes: 20 rows of the source are missing" in rows
    wards, sequence = require_finding(run.verdict, "new-primary", Outcome.FAIL).details
    assert wards.startswith("inpatient")
    assert "dr-failover-G" in wards
    assert "LIS.FORGOTTEN_SEQ" in sequence
    caveats = str(run.verdict.caveats)
    assert "LIS.SHORT_SEQ" in caveats
    assert "LIS.RAISED_SEQ" not in caveats
    assert "standby-server differed from its image" in caveats


def test_a_failover_that_fails_half_way_has_a_data_verdict(lab: SiteReplica) -> None:
    def body(hospital: Hospital) -> None:
        lose_main_room(hospital)
        hospital.standby.fail_over()

    replicas.add_second_site(lab, say)
    wrap("standby", "lab-failover", '[ "$1" = raise-sequences ] || exec "$real" "$@"; exit 2')(lab)
    scenario = replace(first_rehearsal_of_procedure("dr-failover").without_time_limits(), healthy_timeout_s=60.0)
    run = rehearse(Hospital(lab), scenario, body, say)
    assert isinstance(run.error, StepFailed)
    assert run.verdict.verdict is Outcome.FAIL
    assert require_finding(run.verdict, "lost-operations", Outcome.PASS).figures["lost"] > 0
    require_finding(run.verdict, "right-data", Outcome.PASS)
    assert "was not entered again" in require_finding(run.verdict, "failover-losses", Outcome.FAIL).details[0]
    assert [finding for finding in run.verdict.findings if "crashed" in finding.summary] == []
