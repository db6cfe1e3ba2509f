"""Which faults apply to which servers, and which count as active."""

from pathlib import Path
from types import SimpleNamespace
from typing import cast

import pytest

from lab.core.errors import BadInput
from lab.core.settings import LabSettings
from lab.core.topology import read_topology
from lab.rehearsal.suites.session import collect_rehearsals
from lab.replica.faults import processes, registry
from lab.replica.handle import Replica

RUNNING = {"dbserver-a": 10, "dbserver-b": 20}


@pytest.fixture
def lab(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Replica:
    """The pair runs, with the database on the first node, and no signal arrives anywhere."""
    monkeypatch.setenv("LAB_STATE", str(tmp_path))
    monkeypatch.setattr(processes, "list_database_pids", lambda lab, host: [7] if host == "dbserver-a" else [])
    monkeypatch.setattr("lab.replica.faults.database.suspend_processes_and_confirm", lambda pids, whose: "stopped")
    monkeypatch.setattr(registry, "get_container_init_pid", lambda lab, host: RUNNING.get(host, 0))
    monkeypatch.setattr("lab.replica.faults.power_loss.get_container_init_pid", lambda lab, host: RUNNING.get(host, 0))
    monkeypatch.setattr(registry, "_detect_present_faults", lambda lab: [])
    settings = LabSettings()
    return cast(Replica, SimpleNamespace(settings=settings, topology=read_topology(settings)))


def test_a_database_that_is_open_elsewhere_cannot_hang_here(lab: Replica) -> None:
    with pytest.raises(BadInput, match=r"not open on dbserver-b.*Use dbserver-a"):
        registry.inject(lab, "hang-database", "dbserver-b")
    assert registry.read_unhealed_faults_file(lab) == []
    registry.inject(lab, "hang-database", "dbserver-a")
    assert registry.read_unhealed_faults_file(lab) == [("hang-database", "dbserver-a")]


def test_a_server_of_another_class_is_refused_with_those_that_fit(lab: Replica) -> None:
    with pytest.raises(BadInput, match="appserver-1 cannot have corrupt-disk.*Use one of array-disk-1"):
        registry.inject(lab, "corrupt-disk", "appserver-1")
    assert registry.read_unhealed_faults_file(lab) == []


def test_a_manually_repaired_fault_is_no_longer_active(lab: Replica) -> None:
    registry._write_unhealed_faults_file(lab, {("power-loss", "dbserver-a"), ("power-loss", "appserver-1")})
    assert registry.describe_detected_faults(lab) == ["power-loss on appserver-1"], "the other one has been switched on"


def test_every_fault_that_the_plan_rehearses_fits_its_servers(lab: Replica) -> None:
    classes = {"array-disk": "disk", "array-mirror": "disk", "active": "dbserver", "passive": "dbserver"}
    for scenario in (scenario for scenario in collect_rehearsals() if "fault" in scenario.parameters):
        fits, target = registry.get_fault_by_name(scenario.parameters["fault"]).fits, scenario.target
        known = classes.get(target) or (target in lab.topology.hosts and lab.topology.host(target).server_class)
        assert not fits or not known or known in fits, scenario.name
