"""The standby's faults and targets, with and without a second site."""

from pathlib import Path
from types import SimpleNamespace

import pytest

from lab import ShellFault
from lab.cli import main
from lab.core.settings import LabSettings
from lab.core.topology import read_topology
from lab.rehearsal.run.targets import CLASSES, resolve_target
from lab.replica.faults import registry

ONE_SITE = read_topology(LabSettings())
TWO_SITES = ONE_SITE.with_second_site


@pytest.fixture(autouse=True)
def empty_state(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("LAB_STATE", str(tmp_path))


@pytest.mark.parametrize("target", [*CLASSES, "passive", "main-room"])
def test_the_second_site_adds_no_server_to_a_target(target: str) -> None:
    assert resolve_target(TWO_SITES, target) == resolve_target(ONE_SITE, target)


def test_the_main_room_has_its_bmcs_but_not_the_emergency_server() -> None:
    room = resolve_target(TWO_SITES, "main-room")
    assert {"dbserver-b", "bmc-dbserver-b", "appserver-1", "array-controller-1", "array-disk-2"} <= set(room)
    assert not [name for name in room if "emergency" in name or "standby" in name]


@pytest.mark.parametrize(
    ("arguments", "status"),
    [
        ("archive-full", 0),
        ("inject archive-full active", 2),
        ("inject freeze standby", 2),
    ],
)
def test_without_a_second_site_the_command_says_how_to_add_it(
    arguments: str, status: int, capsys: pytest.CaptureFixture[str]
) -> None:
    assert main(["faults", *arguments.split()]) == status
    assert "lab up --standby" in "".join(capsys.readouterr())


def test_only_a_fault_that_was_healed_before_is_healed_again(monkeypatch: pytest.MonkeyPatch) -> None:
    lab, healed = SimpleNamespace(settings=TWO_SITES.settings, topology=TWO_SITES), []
    present = ("archive-gap", "standby-apply-stopped")
    monkeypatch.setattr(ShellFault, "leftovers", lambda fault, _: ["standby-server"] * (fault.name in present))
    monkeypatch.setattr(registry, "read_unhealed_faults_file", lambda _: [("archive-gap", "standby-server")])
    monkeypatch.setattr(registry, "heal", lambda _lab, name, _host: healed.append(name))
    monkeypatch.setattr("lab.replica.faults.processes.get_container_init_pid", lambda *_: 0)
    registry.finish_healing(lab)
    assert healed == ["standby-apply-stopped"]
