"""A part of a check that cannot be read hides no failure in another part, and a silent program is no pass."""

from unittest.mock import Mock

import pytest
from testinfra.backend.base import BaseBackend

from lab.health.checks import expiry, runbooks, system
from lab.health.checks.replica import check_database_can_start_here
from lab.health.server import HealthCheckTarget
from lab.plan.clause import ManualCommand
from tests.unit.health import test_checks
from tests.unit.health.test_failover import (
    CRASH,
    FAST_MONITOR,
    FENCER,
    HAPROXY,
    SCHEDULER,
    codes,
    run,
    simulation,
)

NOT_ROOT = {"id -u": "1000"}


def test_a_node_without_a_fence_device_is_reported_without_the_levels() -> None:
    answers = {"stonith_admin": '<r><list count="0"/></r>', "cibadmin": (1, "")}
    assert codes(run(FENCER, answers)) == "failover-without-fencing"


def test_a_stuck_simulation_is_no_missing_right_for_the_group_haclient() -> None:
    assert codes(run(SCHEDULER, {"id": "1000", "crm_simulate": (1, simulation(""))})) == "failover-blocked"


def test_a_monitor_that_cannot_be_simulated_does_not_hide_the_next(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(HealthCheckTarget, "list_monitor_intervals", lambda *_: [1000, 10000])
    answers = {FAST_MONITOR: (1, ""), "crm_simulate": simulation("")}
    assert codes(run(CRASH, answers)) == "not-asked crash-not-recovered"


def test_an_account_that_may_not_be_read_does_not_hide_an_expired_one(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(HealthCheckTarget, "list_runbook_commands", lambda *_: [ManualCommand((), "cat")])
    outputs = NOT_ROOT | {"id -un": "readiness", "getent": "x:/bin/sh"}
    outputs["chage -l root"] = "Account expires : Jan 02, 2020"

    def execute(line: str) -> Mock:
        stdout = outputs.get(line) or outputs.get(line.split()[0])
        return Mock(rc=int(stdout is None), stdout=stdout or "", stderr="")

    server = HealthCheckTarget(Mock(sudo=False), Mock(run=execute, backend=BaseBackend), [])
    assert codes(tuple(expiry.check_os_account_expiry(server, Mock()))) == "no-right expired"


def test_a_sudo_rule_that_may_not_be_read_does_not_hide_a_missing_program(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(HealthCheckTarget, "list_runbook_commands", lambda *_: [ManualCommand((), "sudo a && gone")])
    outputs = NOT_ROOT | {runbooks.FIND.command("sudo", ""): "/usr/bin/sudo", "stat": "755 0 root"}
    assert test_checks.codes(runbooks.check_runbook_commands_can_run, outputs) == "no-right program-missing"


def test_a_failed_haproxy_is_reported_although_its_unit_is_not_described() -> None:
    assert codes(run(HAPROXY, {"-x": (1, "failed\n")})) == "unit-failed"
    assert run(HAPROXY, {"-x": (1, "inactive\n")}) == ()


@pytest.mark.parametrize(
    ("answer", "expected"), [("", ""), ((1, "port-taken web"), "port-taken"), ((124, ""), "check-failed")]
)
def test_an_engine_that_does_not_say_whether_it_could_start_is_not_ready(answer, expected: str) -> None:
    assert codes(run(check_database_can_start_here, {"lab-engine": answer}, Mock())) == expected


def test_files_with_different_checksums_differ_if_they_cannot_be_shown() -> None:
    def make_server(name: str, checksum: str) -> Mock:
        server = Mock(replica=None)
        server.name = name
        server.run.side_effect = [Mock(stdout="/a\t644"), Mock(stdout=f"{checksum} /a"), Mock(rc=1, stdout_bytes=b"")]
        return server

    problems = system.list_differing_files(make_server("a", "1"), make_server("b", "2"), ("/a",))
    assert codes(tuple(problems)) == "servers-differ"
