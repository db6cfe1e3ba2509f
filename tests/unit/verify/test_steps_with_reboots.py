"""Which servers `lab verify` reboots after the change and after its rollback, and what it makes of a failure."""

from types import SimpleNamespace

import pytest

from lab.core.problems import Code
from lab.verify.steps import apply
from tests.unit.verify.fake_replica import KEEPALIVE, FakeReplica, replace_everywhere

UNIT = "unit agent.service"


def enable_unit_without_starting_it(replica: FakeReplica, monkeypatch: pytest.MonkeyPatch) -> None:
    """The health checks of the run that applies the change find a new unit stopped on appserver-1."""
    problem = SimpleNamespace(code=Code.UNIT_STOPPED, host="appserver-1", subject="agent.service")
    run_body = replica.run_body

    def run_and_check_health(body, scenario):
        if scenario.trigger == apply.APPLYING:
            assert scenario.is_expected(problem)
        return run_body(body, scenario)

    monkeypatch.setattr(replica, "run_body", run_and_check_health)


def test_a_server_whose_new_unit_waits_for_a_boot_is_rebooted(sound: FakeReplica, monkeypatch) -> None:
    enable_unit_without_starting_it(sound, monkeypatch)
    assert sound.answer().startswith("GO  ")
    assert sound.events.count("reboot appserver-1") == 1


def test_a_unit_that_no_container_starts_is_not_tried(sound: FakeReplica, monkeypatch) -> None:
    enable_unit_without_starting_it(sound, monkeypatch)
    run, refusal = sound.exec, SimpleNamespace(stdout="Conditions failed.")
    sound.exec = lambda host, argv, **options: refusal if "agent.service" in argv else run(host, argv, **options)
    assert sound.answer().startswith("CANNOT TELL  agent.service cannot be tried on appserver-1")
    assert not any(sound.boots.values())


@pytest.fixture
def late(replica: FakeReplica) -> FakeReplica:
    """The change enables something that takes effect only at a boot, and so does its rollback."""

    def boot(host: str) -> None:
        replica.servers[host].pop(KEEPALIVE, None)
        if "enabled" in replica.servers[host]:
            replica.servers[host][KEEPALIVE] = "60"

    replica.on_build = lambda: replica.servers["dbserver-b"].update({UNIT: "active"})
    replica.on_apply = lambda: replica.servers["dbserver-b"].update(enabled="yes")
    replica.on_rollback = lambda: replica.servers["dbserver-b"].pop("enabled")
    replica.on_reboot = boot
    return replica


def test_what_came_with_a_reboot_may_go_with_one(late: FakeReplica) -> None:
    assert late.answer().startswith("GO  ")
    assert late.events[-2:] == ["roll back", "reboot dbserver-b"]


@pytest.mark.parametrize(("is_busy", "first"), [(False, "NO-GO  "), (True, "CANNOT TELL  ")])
def test_a_reboot_that_fails_after_the_rollback_counts(late: FakeReplica, monkeypatch, is_busy, first) -> None:
    replace_everywhere(monkeypatch, is_machine_busy=lambda _name: is_busy)
    boot = late.on_reboot
    late.on_reboot = lambda host: late.servers[host].pop(UNIT) if "roll back" in late.events else boot(host)
    report = late.verify()
    assert f"{report.decision.answer}  " == first
    [cause] = report.decision.causes
    assert "agent.service does not start after a reboot of dbserver-b [rolling it back: rebooting" in cause.message


def test_a_setting_that_changes_by_itself_reboots_no_server(sound: FakeReplica) -> None:
    def drift() -> None:
        sound.servers["appserver-1"]["sysctl kernel/counter"] = str(len(sound.events))

    serve, work = sound.serve_without_fault, sound.on_apply
    sound.serve_without_fault = lambda scenario: (drift(), serve(scenario))[1]
    sound.on_apply = lambda: (drift(), work())
    sound.verify()
    assert [event for event in sound.events if event.startswith("reboot")] == ["reboot dbserver-b"]
