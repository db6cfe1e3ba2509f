"""`lab doctor` asks for the memory of its own servers, and `lab up` for that of a replica."""

from unittest.mock import MagicMock, Mock

import pytest
from click.testing import CliRunner, Result

from lab.cli import cli
from lab.cli.commands import doctor
from lab.core.errors import MachineNotReady
from lab.core.settings import LabSettings
from lab.provision.hospital import SiteReplica
from lab.replica.docker import preflight
from lab.replica.docker.preflight import GIB, MachineResources

FREE_RUNNER_GIB = 6.5  # of 7.75 GiB in all, with room for the system and the runner's own programs


def run_doctor(monkeypatch: pytest.MonkeyPatch, engine: str, available_gib: float) -> Result:
    """Run `lab doctor` on an empty machine with so much memory, where every trial passes."""
    client = MagicMock()
    client.containers.list.return_value = []
    client.images.list.return_value = []
    machine = MachineResources(99 * GIB, "/", int(available_gib * GIB), cgroups=True)
    monkeypatch.setattr(SiteReplica, "client", client)
    monkeypatch.setattr(doctor, "connect", Mock(return_value=client))
    monkeypatch.setattr(preflight, "measure_free_resources", Mock(return_value=machine))
    monkeypatch.setattr(preflight, "install_tools_and_raise_inotify_limit", Mock())
    for name in (
        "list_subnets_used_outside_lab",
        "find_or_pull_image",
        "find_machine_problems",
        "_smoke_test_database_engine",
    ):
        monkeypatch.setattr(doctor, name, Mock(return_value=[]))
    return CliRunner().invoke(cli, ["doctor", "--engine", engine, "--size", "tiny"], catch_exceptions=False)


@pytest.mark.parametrize("engine", ["oracle-xe", "oracle-free"])
def test_the_doctor_fits_a_free_runner_and_says_that_a_replica_does_not(monkeypatch, engine: str) -> None:
    output = run_doctor(monkeypatch, engine, FREE_RUNNER_GIB).stdout
    assert "yes: " in output
    assert "`lab up` needs 8 GiB" in output
    assert "can begin" not in output
    settings = LabSettings(engine=engine)
    needs = preflight.estimate_remaining_needs(SiteReplica.client, settings)
    with pytest.raises(MachineNotReady, match="8 GiB needed"):
        preflight.require_enough_resources(preflight.measure_free_resources(SiteReplica.client), settings, needs=needs)


@pytest.mark.parametrize(
    ("engine", "available_gib", "words"),
    [("oracle-xe", 4.5, "5 GiB needed"), ("oracle-xe", 8, "can begin"), ("standin", 1.5, "2 GiB needed")],
)
def test_the_answer_follows_the_available_memory(monkeypatch, engine: str, available_gib: float, words: str) -> None:
    assert words in run_doctor(monkeypatch, engine, available_gib).stdout


def test_the_doctor_names_the_kernels_switch_for_cpu_pressure(monkeypatch) -> None:
    for fraction in (None, 0.0):
        monkeypatch.setattr(doctor.CpuWaitTimeMeter, "cpu_wait_fraction", fraction)
        assert ("psi=1" in run_doctor(monkeypatch, "standin", 16).stdout) == (fraction is None)
