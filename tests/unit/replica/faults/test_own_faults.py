"""A custom fault is one file: it is discovered, describes itself, and must verify its effect."""

import json
import os
import subprocess
from collections.abc import Sequence
from pathlib import Path
from typing import Any

import pytest
from click.testing import CliRunner

from lab.cli.commands.faults import command
from lab.core.errors import BadInput, StepFailed
from lab.core.settings import LabSettings
from lab.core.topology import read_topology
from lab.plan.catalogue import read_emergency_plan
from lab.replica.docker.execution import CompletedCommand
from lab.replica.faults import processes, registry, shell
from lab.replica.faults.catalogue import load_fault_definitions
from lab.site.loader import check_site

A, B, NAME = "dbserver-a", "dbserver-b", "only-in-this-test"
FAULT = {
    **{"name": NAME, "fits": ("dbserver",)},
    **{"inject": "echo raised on $node >>flag", "heal": "rm -f flag", "shows": "cat flag"},
}


class Pair:
    """Two servers that are folders of this machine, in a site's folder."""

    client = None

    def __init__(self, folder: Path) -> None:
        self.folder, self.running, self.settings = folder, {A, B}, LabSettings(site=str(folder))
        self.topology = read_topology(self.settings)
        for name in (A, B, "faults"):
            (folder / name).mkdir()

    def write(self, **changes: object) -> None:
        text = "from lab import ShellFault; from lab.core.text import Text\n"
        text += f"FAULT = ShellFault(description=Text('a flag is raised', '升旗'), **{FAULT | changes})\n"
        (self.folder / "faults" / "flag.py").write_text(text, encoding="utf-8")

    def has(self, host: str, path: str) -> bool:
        return host in self.running and (self.folder / host / path).exists()

    def exec(self, host: str, argv: Sequence[str], stdin: str = "", **_: Any) -> CompletedCommand:
        done = subprocess.run(argv, cwd=self.folder / host, input=stdin, capture_output=True, text=True, timeout=60)
        return CompletedCommand(done.returncode, done.stdout, done.stderr)

    def found(self) -> list[str]:
        return registry.get_fault_by_name(NAME, self.folder).leftovers(self)


@pytest.fixture
def pair(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Pair:
    monkeypatch.setenv("LAB_STATE", str(tmp_path / "state"))
    monkeypatch.setattr(shell, "MARKER_DIRECTORY", "marks")
    monkeypatch.setattr(shell, "file_exists_on_server", Pair.has)
    monkeypatch.setattr(shell, "is_running", lambda lab, host: host in lab.running)
    monkeypatch.setattr(registry, "get_container_init_pid", lambda *_: os.getpid())
    monkeypatch.setattr(registry, "find_container", lambda *_: "a container")
    monkeypatch.setattr(registry, "CONFIRM_TIMEOUT_S", 0)
    return Pair(tmp_path)


def test_one_file_is_a_fault_that_is_injected_proved_and_healed_twice(pair: Pair) -> None:
    pair.write()
    assert registry.inject(pair, NAME, A) == registry.inject(pair, NAME, A) == f"raised on {A}"
    assert pair.found() == [A]
    assert NAME not in load_fault_definitions()
    assert registry.heal_all(pair, find_unrecorded=False) == [f"{NAME} on {A}"]
    registry.heal(pair, NAME, A)
    assert not [path for path in (pair.folder / A).rglob("*") if path.is_file()]


@pytest.mark.parametrize(
    ("changes", "error"),
    [
        ({"inject": "true"}, "did not take effect on dbserver-a"),
        ({"shows": "pgrep -f no-such-program-anywhere"}, "did not take effect on dbserver-a"),
        ({"inject": "tuoch flag; true"}, "cannot be injected on dbserver-a.*tuoch"),
    ],
)
def test_an_ineffective_fault_is_an_error_and_stays_recorded(pair: Pair, changes: dict, error: str) -> None:
    pair.write(**changes)
    with pytest.raises(StepFailed, match=error):
        registry.inject(pair, NAME, A)
    assert registry.read_unhealed_faults_file(pair) == [(NAME, A)]


@pytest.mark.parametrize("name", ["kill-ce00", "hang-ce01", "kill-httpserver"])
def test_a_signal_that_reaches_no_process_is_an_error(pair: Pair, monkeypatch: pytest.MonkeyPatch, name: str) -> None:
    monkeypatch.setattr("lab.replica.faults.processes.get_container_init_pid", lambda *_: 0)
    with pytest.raises(StepFailed, match=f"{name} did not take effect on appserver-1"):
        registry.inject(pair, name, "appserver-1")


def test_a_process_that_keeps_running_fails_fault_verification(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(processes, "send_signal_to_processes", lambda *_: None)
    monkeypatch.setattr(processes, "CONFIRM_TIMEOUT_S", 0)
    assert (
        processes.kill_processes_and_confirm([os.getpid()], "pytest")
        == processes.suspend_processes_and_confirm([os.getpid()], "pytest")
        == ""
    )


def test_fencing_before_the_first_check_is_reported(pair: Pair, monkeypatch: pytest.MonkeyPatch) -> None:
    pair.write(shows="false")
    monkeypatch.setattr(registry, "has_process_exited", lambda _: True)
    assert registry.inject(pair, NAME, A) == registry.FENCED


def test_a_fault_that_survives_healing_is_detected_again(pair: Pair) -> None:
    pair.write(heal="true")
    registry.inject(pair, NAME, A)
    registry.heal(pair, NAME, A)
    assert pair.found() == [A]


def test_a_fault_is_detected_when_its_server_is_back_on(pair: Pair) -> None:
    pair.write()
    registry.inject(pair, NAME, A)
    pair.running = {B}
    registry.heal(pair, NAME, A)
    pair.running = {A, B}
    assert pair.found() == [A]


def test_a_cluster_fault_is_healed_from_the_surviving_node(pair: Pair) -> None:
    pair.write(inject="touch ../flag", heal="rm ../flag", shows="test -e ../flag", cluster=True)
    assert registry.inject(pair, NAME, A) == "`test -e ../flag` succeeds"
    pair.running = {B}
    assert pair.found() == [A]
    registry.heal(pair, NAME, A)
    pair.running = {A, B}
    assert pair.found() == []


@pytest.mark.parametrize(
    ("changes", "error"),
    [
        ({"name": "freeze"}, "the name is taken"),
        ({"name": "two words"}, "use only a-z"),
        ({"fits": "dbserver"}, "`fits` must be a tuple of dbserver"),
        ({"mended_by": "me"}, "`mended_by` must be one of"),
        ({"clauses": "3.2.1-A"}, "`clauses` must be a tuple"),
        ({"show": "true"}, "2: TypeError.*'show'"),
    ],
)
def test_a_mistake_is_reported_with_its_file(pair: Pair, changes: dict, error: str) -> None:
    pair.write(**changes)
    with pytest.raises(BadInput, match=f"^faults/flag.py:.*{error}") as raised:
        load_fault_definitions(pair.folder)
    assert raised.value.format_one_line() in check_site(pair.folder).problems


def test_a_file_without_a_fault_is_a_mistake(pair: Pair) -> None:
    (pair.folder / "faults" / "flag.py").touch()
    with pytest.raises(BadInput, match="defines no fault"):
        load_fault_definitions(pair.folder)


def test_lab_faults_shows_the_faults_description(pair: Pair) -> None:
    pair.write(mended_by="engineer", clauses=("3.2.1-A",))

    def shown(*words: str) -> str:
        return CliRunner().invoke(command, ["--lab", "x", *words], env={"LAB_SITE": str(pair.folder)}).output

    assert f"on {A}, {B}; repaired by the engineer; plan 3.2.1-A" in shown(NAME)
    assert "升旗" in shown("--lang", "zh")
    assert json.loads(shown("--json"))["faults"][NAME]["hosts"] == [A, B]


def test_the_clauses_that_faults_name_are_in_the_plan() -> None:
    clauses = {clause.id for procedure in read_emergency_plan().procedures.values() for clause in procedure.clauses}
    assert {clause for fault in load_fault_definitions().values() for clause in fault.clauses} <= clauses
