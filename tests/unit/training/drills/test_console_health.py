"""The screen reports what `lab status` reports, and calls nothing healthy that was not checked recently."""

import json
import threading
from dataclasses import replace
from types import SimpleNamespace

import pytest

from lab.cli import main
from lab.cli.commands import heal
from lab.core.errors import LabError
from lab.core.problems import Code
from lab.replica.docker.lock import lab_lock
from lab.replica.docker.status import EmergencyServerStatus
from lab.replica.faults.registry import _write_unhealed_faults_file
from lab.training.console import monitor
from lab.training.console.words import WORDS

from .conftest import ledger_of


@pytest.fixture
def checks(view, monkeypatch):
    """Stand for the checks on the servers, which find `found`, and for the monitor's clock."""
    checks = SimpleNamespace(found=[], runs=0, now=0.0, seconds=0.0, saved_times=set())

    def run(replica, *, save_times, **_):
        checks.runs += 1
        checks.now += checks.seconds
        checks.saved_times.add(save_times)
        return replace(replica.status(), checked=tuple(checks.found))

    monkeypatch.setattr("lab.health.runner.run_replica_health_checks", run)
    monkeypatch.setattr(monitor, "monotonic", lambda: checks.now)
    view.look.seconds = view._status.seconds = -1
    return checks


def look_after_checks(view):
    view.look()
    if view.monitor.thread:
        view.monitor.thread.join()
    return view.look()


def tiles(screen) -> dict[str, tuple[str, str]]:
    return {node.host: (node.tone, node.state) for tier in screen.path for node in tier.nodes}


def marked(screen) -> set[str]:
    return {host for host, (tone, _state) in tiles(screen).items() if tone in ("warn", "ill")}


def assert_claims_nothing(screen, reason: str) -> None:
    assert screen.overall_status == ("idle", WORDS[reason])
    assert not [tile for tile in tiles(screen).values() if tile[0] == "well" or tile[1] == "Standing by"]


def test_a_healthy_lab_is_ready_only_after_the_checks(view, checks) -> None:
    assert_claims_nothing(view.look(), "checking")
    screen = look_after_checks(view)
    assert screen.overall_status == ("well", "The system is ready")
    assert tiles(screen)["dbserver-b"] == ("idle", "Standing by")
    assert tiles(screen)["dbserver-a"] == ("well", "Working")
    assert checks.saved_times == {False}, "viewing writes nothing"


@pytest.mark.parametrize(
    ("problem", "host", "tile"),
    [
        (Code.CLUSTER_STOPPED(host="dbserver-b"), "dbserver-b", ("ill", "Not ready")),
        (Code.UNPLUGGED("lan", host="dbserver-b"), "dbserver-b", ("ill", "Not ready")),
        (Code.UNPLUGGED("fabric1", host="dbserver-a"), "dbserver-a", ("warn", "Faulty")),
        (Code.UNIT_STOPPED("ce@00", host="appserver-1"), "appserver-1", ("warn", "Faulty")),
        (Code.UNPLUGGED("lan", host="emergency-server"), "emergency-server", ("ill", "Not ready")),
        (Code.PACKET_LOSS(0.2, host="dbserver-b"), "dbserver-b", ("warn", "Not ready")),
        (Code.UNIT_DISABLED("array", host="array-controller-2"), "array-controller-2", ("warn", "Faulty")),
        (Code.UNIT_STOPPED("bmc", host="bmc-dbserver-a"), "dbserver-a", ("warn", "Faulty")),
    ],
)
def test_a_problem_of_lab_status_marks_its_server(view, checks, monkeypatch, problem, host, tile) -> None:
    checks.found = [problem]
    monkeypatch.setattr("lab.cli.commands.status.SiteReplica", lambda _: view.replica)
    assert main(["status", "--metrics"]) == 1
    screen = look_after_checks(view)
    assert screen.overall_status == ("warn", "The system has a fault")
    assert marked(screen) == {host}
    assert tiles(screen)[host] == tile


@pytest.mark.parametrize(
    "copy", [None, EmergencyServerStatus(1, (Code.NIGHTLY_COPY("stored", "damaged", host="emergency-server"),), False)]
)
def test_a_bad_or_silent_copy_marks_the_emergency_server(view, checks, monkeypatch, copy) -> None:
    monkeypatch.setattr("lab.health.runner.read_emergency_server_status", lambda *_, verify: verify and copy)
    assert marked(look_after_checks(view)) == {"emergency-server"}


def test_a_spare_that_was_left_on_is_marked(view, checks, fake) -> None:
    fake.off.clear()
    assert marked(look_after_checks(view)) == {"appserver-3"}


def test_a_check_that_could_not_be_made_is_not_green(view, checks) -> None:
    checks.found = [Code.NOT_ASKED("crm_mon", "timeout", host="dbserver-b")]
    screen = look_after_checks(view)
    assert screen.overall_status == ("idle", WORDS["partly_checked"])
    assert tiles(screen)["dbserver-b"] == ("idle", "Unchecked")


def test_failed_checks_are_not_green(view, checks, monkeypatch) -> None:
    def fail(*_, **__):
        raise LabError("Docker refused")

    monkeypatch.setattr("lab.health.runner.run_replica_health_checks", fail)
    assert_claims_nothing(look_after_checks(view), "no_status")


def test_an_old_result_is_not_green_while_the_next_checks_hang(view, checks, monkeypatch) -> None:
    look_after_checks(view)
    release = threading.Event()
    monkeypatch.setattr(view.monitor, "_run_checks", lambda _: release.wait())
    checks.now += monitor.MAX_AGE_S + 1
    try:
        assert_claims_nothing(view.look(), "checking")
    finally:
        release.set()


def test_an_injected_fault_ends_the_green_at_once(view, checks, fake) -> None:
    look_after_checks(view)
    _write_unhealed_faults_file(fake, {("cluster-stopped", "dbserver-b")})
    checks.found = [Code.CLUSTER_STOPPED(host="dbserver-b")]
    assert_claims_nothing(view.look(), "checking")
    checks.now += monitor.PAUSE_AFTER_CHANGE_S
    assert marked(look_after_checks(view)) == {"dbserver-b"}


@pytest.mark.parametrize(("seconds", "pause_s"), [(1, 15), (10, 30)])
def test_the_checks_pause_however_often_a_page_asks(view, checks, seconds: int, pause_s: int) -> None:
    checks.seconds = seconds
    for _second in range(pause_s):
        look_after_checks(view)
        checks.now += 1
    assert checks.runs == 1
    look_after_checks(view)
    assert checks.runs == 2


def test_no_checks_run_during_a_rehearsal(view, checks, fake) -> None:
    look_after_checks(view)
    checks.now += monitor.PAUSE_S
    with lab_lock(fake.settings):
        assert_claims_nothing(look_after_checks(view), "paused")
        ledger_of(down=())
        assert_claims_nothing(look_after_checks(view), "paused")
        assert tiles(view.look())["dbserver-a"] == ("idle", "Serving")
        fake.off.add("dbserver-b")
        assert marked(view.look()) == {"dbserver-b"}
    assert checks.runs == 1


def test_a_drill_claims_nothing_until_it_shows_the_servers(view, checks, begin, fake) -> None:
    drill_state = begin("green-lamps").drill_state
    checks.found = [Code.MAINTENANCE_MODE(host="dbserver-b")]
    ledger_of(down=())
    with lab_lock(fake.settings):
        assert_claims_nothing(look_after_checks(view), "not_shown")
        drill_state.send_request("hint")
        screen = look_after_checks(view)
    assert screen.overall_status == ("warn", "Desks work, but there is a fault")
    assert marked(screen) == {"dbserver-b"}


def test_a_drill_without_hints_promises_none(view, begin) -> None:
    begin("back-from-lunch")
    assert "hint" not in view.look().instead_of_servers
    assert "when the drill has ended" in view.look().instead_of_servers


def test_a_lab_that_is_switched_off_is_not_up(view, fake) -> None:
    fake.off |= set(fake.topology.hosts)
    assert view.look().overall_status == ("idle", WORDS["down"])


@pytest.mark.parametrize(
    ("fault", "host", "is_recorded", "is_shown", "healed"),
    [
        ("freeze", "dbserver-a", False, False, False),
        ("slow-disk", "dbserver-a", False, True, False),  # it cannot have that fault
        ("power-loss", "appserver-3", False, True, False),  # a spare is always off
        ("kill-database", "dbserver-a", True, False, True),
        ("ce00-stopped", "appserver-1", False, True, True),  # stopped by hand
    ],
)
def test_only_a_fault_that_was_there_is_called_healed(
    fake, monkeypatch, capsys, fault: str, host: str, is_recorded: bool, is_shown: bool, healed: bool
) -> None:
    fake.client = None
    _write_unhealed_faults_file(fake, {(fault, host)} if is_recorded else set())
    definition = type(heal.registry.get_fault_by_name(fault))
    monkeypatch.setattr(definition, "describe_if_present", lambda *_: "present" if is_shown else "")
    monkeypatch.setattr(heal, "SiteReplica", lambda _: fake)
    monkeypatch.setattr(heal, "list_lab_containers", lambda *_: [])
    monkeypatch.setattr(heal.registry, "heal", lambda *_: None)
    monkeypatch.setattr(heal.registry, "start_stopped_servers", lambda _: [])
    assert main(["faults", "heal", fault, host]) == 0
    expected = f"healed {fault} on {host}" if healed else f"nothing to heal: {host} does not have {fault}"
    assert capsys.readouterr().out.strip() == expected
    main(["faults", "heal", fault, host, "--json"])
    assert bool(json.loads(capsys.readouterr().out)["healed"]) == healed
