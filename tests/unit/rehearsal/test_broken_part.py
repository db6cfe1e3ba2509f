"""A part gets work before it is broken, and a part that stays idle has no clients on record."""

from typing import Any
from unittest.mock import Mock

import pytest

from lab.core.settings import LabSettings
from lab.core.topology import read_topology
from lab.rehearsal.run import faults
from lab.rehearsal.run.faults import SWITCH_PATH, BrokenPart
from lab.replica.docker.array import ArrayDisk, ArrayStatus
from lab.replica.faults.registry import get_fault_by_name
from lab.workload.config import UseProgramMessage

BOTH = ["appserver-1", "appserver-2"]


class Replica:
    """A replica and its clients. All requests go to CE01, all I/O goes over fabric 1, and disk 2 has failed."""

    def __init__(self) -> None:
        self.topology = read_topology(LabSettings(standby=True))
        self.used = {name: name for name in BOTH}
        self.requests = {"ce00": 500, "ce01": 500}
        self.program = "ce01"
        self.states = ["active", "ready"]
        self.can_move = True

    def exec(self, host: str, command: Any, **options: Any) -> Mock:
        if command == SWITCH_PATH and host == "dbserver-a" and self.can_move:
            self.states.reverse()
        self.requests[self.program] += 1
        return Mock(stdout="# pxname,svname,stot\nce,ce00,{ce00}\nce,ce01,{ce01}\n\n".format(**self.requests))

    def use_program(self, message: UseProgramMessage) -> None:
        if self.can_move:
            self.program = message.cookie.removeprefix("HIS_CE=")

    def array_status(self, topology: object) -> ArrayStatus:
        disks = (ArrayDisk(0, "", "in sync", None, None, ""), ArrayDisk(1, "", "failed", None, None, ""))
        paths = {f"array-controller-1 over fabric{number}": state for number, state in enumerate(self.states, 1)}
        return ArrayStatus("degraded", {"array-controller-1": "owner"}, disks, "dbserver-a", {"dbserver-a": paths})

    def put_to_work(self, fault: str, hosts: str) -> list[str]:
        sampler = Mock(active_node="dbserver-a")
        return BrokenPart(self, self, sampler, get_fault_by_name(fault), hosts.split()).put_to_work()


@pytest.fixture
def replica(monkeypatch: pytest.MonkeyPatch) -> Replica:
    replica = Replica()
    monkeypatch.setattr(faults, "array_status", replica.array_status)
    monkeypatch.setattr(faults, "read_controller_status", replica.array_status)
    monkeypatch.setattr(faults, "MOVING_S", 0)
    monkeypatch.setattr(faults, "REQUEST_TIMEOUT_S", 0)
    return replica


@pytest.mark.parametrize(
    ("fault", "hosts", "used_by"),
    [
        ("freeze", "dbserver-a", BOTH),
        ("freeze", "dbserver-b", []),
        ("freeze", "dbserver-b dbserver-a", BOTH),
        ("freeze", "appserver-2", ["appserver-2"]),
        ("freeze", "appserver-3 emergency-server standby-server", []),
        ("freeze", "array-controller-1", BOTH),
        ("freeze", "array-disk-1", BOTH),
        ("freeze", "array-controller-2 array-disk-2", []),
        ("cut-fabric1", "dbserver-a", BOTH),
        ("cut-fabric1", "dbserver-b array-controller-2", []),
        ("hang-ce01", "appserver-1", ["appserver-1"]),
    ],
)
def test_only_a_working_part_has_clients(replica: Replica, fault: str, hosts: str, used_by: list[str]) -> None:
    assert replica.put_to_work(fault, hosts) == used_by
    assert (replica.program, replica.states[0]) == ("ce01", "active"), "no work was moved"


@pytest.mark.parametrize("can_move", [True, False])
@pytest.mark.parametrize(("fault", "host"), [("cut-fabric2", "dbserver-a"), ("hang-ce00", "appserver-1")])
def test_an_idle_part_counts_only_if_work_reaches_it(replica: Replica, fault: str, host: str, can_move: bool) -> None:
    replica.can_move = can_move
    assert bool(replica.put_to_work(fault, host)) == can_move


def test_a_patched_program_gets_all_clients_of_its_server() -> None:
    clients = Mock(used=dict(zip(BOTH, BOTH, strict=True)))
    BrokenPart(Mock(), clients, Mock(), get_fault_by_name("slow-ce01"), BOTH).send_all_clients("appserver-2")
    clients.use_program.assert_called_once_with(UseProgramMessage("appserver-2", "HIS_CE=ce01", all_clients=True))


def test_the_main_site_is_idle_after_a_switchover(replica: Replica) -> None:
    replica.used = dict.fromkeys(BOTH, "standby-appserver")
    assert replica.put_to_work("freeze", "dbserver-a appserver-1 array-disk-1") == []
    assert replica.put_to_work("freeze", "standby-server") == ["standby-appserver"]
