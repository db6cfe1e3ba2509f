"""A rehearsal that is ended in the middle leaves no fault and no process behind, and the next one starts."""

import os
import resource
import signal
import subprocess
import sys
from collections.abc import Callable, Iterator
from contextlib import suppress
from pathlib import Path

import pytest

from lab.core.settings import PROJECT
from lab.core.wait import wait_until
from lab.provision import replicas
from lab.provision.hospital import SiteReplica
from lab.rehearsal.run.health import wait_for_steady_state
from lab.replica.faults import registry
from lab.results.store import stored_runs
from lab.results.verdict import Outcome
from tests.replica.conftest import perform

pytestmark = [pytest.mark.lab, pytest.mark.thorough]
Start = Callable[..., subprocess.Popen[bytes]]


@pytest.fixture
def lab(steady_lab: SiteReplica) -> SiteReplica:
    """Each test ends with a healed replica, so none needs a reset."""
    return steady_lab


def command(lab: SiteReplica, *words: str) -> list[str]:
    return [sys.executable, "-m", "lab.cli", *words, "--lab", lab.settings.name]


@pytest.fixture
def start(lab: SiteReplica, tmp_path: Path) -> Iterator[Start]:
    """Starts `lab rehearse` as a terminal does, in a process group of its own; its output goes to `said`."""
    started: list[subprocess.Popen[bytes]] = []

    def begin(*words: str) -> subprocess.Popen[bytes]:
        with (tmp_path / "said").open("wb") as output_file:
            process = subprocess.Popen(
                command(lab, "rehearse", *words),
                stdout=output_file,
                stderr=output_file,
                start_new_session=True,
                cwd=PROJECT,
            )
        started.append(process)
        return process

    yield begin
    for process in started:
        with suppress(ProcessLookupError):
            os.killpg(process.pid, signal.SIGKILL)
        process.wait()


def processes_of(runs: str) -> list[str]:
    """Return the command lines of all processes but ours that know this folder of runs from their environment."""
    processes = []
    for path in Path("/proc").glob("[0-9]*"):
        with suppress(OSError):
            inherited = f"LAB_RUNS={runs}\0".encode() in (path / "environ").read_bytes()
            if inherited and int(path.name) != os.getpid():
                processes.append((path / "cmdline").read_bytes().replace(b"\0", b" ").decode())
    return processes


def wait_said(tmp_path: Path, process: subprocess.Popen[bytes], words: str) -> None:
    """Wait until the command prints this text; fail if it exits first."""

    output_file = tmp_path / "said"
    wait_until(
        lambda: words in output_file.read_text() or process.poll() is not None, 150, f"the rehearsal to say {words!r}"
    )
    assert words in output_file.read_text(), output_file.read_text()


def all_gone() -> bool:
    return not processes_of(os.environ["LAB_RUNS"])


@pytest.mark.catalogue
def test_ctrl_c_in_the_middle_of_the_procedure_heals_at_once(lab: SiteReplica, start: Start, tmp_path: Path) -> None:
    process = start("3.1-one-node", "--trigger", "freeze", "--target", "passive")
    wait_said(tmp_path, process, "step 3.1-one-A")
    assert registry.read_unhealed_faults_file(lab)
    os.killpg(process.pid, signal.SIGINT)
    assert process.wait(60) == 130, (tmp_path / "said").read_text()
    assert "lab: interrupted" in (tmp_path / "said").read_text()
    assert registry.describe_detected_faults(lab) == []
    wait_until(all_gone, 60, "every process of the rehearsal to be gone")
    assert [run.finished_or_unfinished for run in stored_runs()] == ["unfinished"]
    replicas.up(lab)


def test_a_closed_terminal_heals_the_fault(lab: SiteReplica, start: Start, tmp_path: Path) -> None:
    process = start("3.1-one-node", "--trigger", "cut-lan", "--target", "active")
    wait_said(tmp_path, process, "cut-lan on")
    wait_until(lambda: registry.describe_detected_faults(lab), 60, "the cable to be out")
    os.killpg(process.pid, signal.SIGHUP)
    assert process.wait(120) == 130, (tmp_path / "said").read_text()
    assert registry.describe_detected_faults(lab) == []
    assert 'errors="1"' in Path(os.environ["LAB_RUNS"], "junit.xml").read_text()
    replicas.up(lab)


def test_a_rehearsal_passes_after_a_kill_with_a_cut_cable(lab: SiteReplica, start: Start, tmp_path: Path) -> None:
    process = start("3.1-one-node", "--trigger", "cut-lan", "--target", "active")
    wait_said(tmp_path, process, "cut-lan on")
    wait_until(lambda: registry.describe_detected_faults(lab), 60, "the cable to be out")
    process.kill()
    process.wait()
    assert 'errors="1"' in Path(os.environ["LAB_RUNS"], "junit.xml").read_text()
    subprocess.run(command(lab, "faults", "heal", "--all"), check=True, cwd=PROJECT)
    (done,) = perform(lab, "3.1-one-node: kill-database, active")
    assert done.verdict.verdict is Outcome.PASS, done.verdict.findings


def test_a_ledger_that_cannot_be_written_gives_unknown(lab: SiteReplica, start: Start, tmp_path: Path) -> None:
    process = start("3.1-one-node", "--trigger", "kill-database", "--target", "active")
    wait_said(tmp_path, process, "kill-database on")
    children = Path(f"/proc/{process.pid}/task/{process.pid}/children").read_text().split()
    (clients,) = (pid for pid in children if b"lab.sample.clients" in Path(f"/proc/{pid}/cmdline").read_bytes())
    resource.prlimit(int(clients), resource.RLIMIT_FSIZE, (1, 1))
    assert process.wait(300) == 2, (tmp_path / "said").read_text()
    (run,) = stored_runs()
    (finding,) = run.verdict.findings
    assert "could not write its ledger" in finding.summary
    replicas.up(lab)


@pytest.mark.catalogue
def test_services_that_an_aborted_procedure_stopped_are_started_by_the_next_up(lab: SiteReplica) -> None:
    names = [host.name for host in lab.topology.group("appservers")]
    for name in names:
        lab.exec(name, ["systemctl", "stop", "haproxy", "ce@00", "ce@01"])
    assert lab.status().serving == ()
    replicas.up(lab)
    wait_until(
        lambda: sorted(lab.status(ask_servers=False).serving) == sorted(names), 10, "both application servers to serve"
    )


def test_kill_9_in_the_middle_is_healed_by_the_next_command(lab: SiteReplica, start: Start, tmp_path: Path) -> None:
    process = start("3.1-one-node", "--trigger", "freeze", "--target", "passive")
    wait_said(tmp_path, process, "freeze on")
    ((fault, host),) = wait_until(lambda: registry.read_unhealed_faults_file(lab), 60, "the fault to be on record")
    second = subprocess.run(command(lab, "rehearse"), capture_output=True, text=True, cwd=PROJECT)
    assert second.returncode == 2, second.stderr
    assert "in use" in second.stderr.splitlines()[-1], second.stderr
    assert "Traceback" not in second.stderr
    process.kill()
    process.wait()
    wait_until(all_gone, 30, "every process of the rehearsal to be gone")
    healed = subprocess.run(command(lab, "faults", "heal", "--all"), capture_output=True, text=True, cwd=PROJECT)
    assert healed.returncode == 0, healed
    assert f"healed {fault} on {host}" in healed.stdout, healed
    assert registry.describe_detected_faults(lab) == []
    assert wait_for_steady_state(lab) == []


@pytest.mark.catalogue
def test_a_rehearsal_passes_after_a_killed_one(lab: SiteReplica) -> None:
    active = lab.find_active_node()
    passive = next(host.name for host in lab.topology.group("dbservers") if host.name != active)
    registry.inject(lab, "cut-all-networks", passive)
    (done,) = perform(lab, "3.1-one-node: kill-database, active")
    assert done.verdict.verdict is Outcome.PASS, done.verdict.findings
