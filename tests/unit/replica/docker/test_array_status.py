"""The array's status as text."""

from dataclasses import replace

from lab.cli.commands.status import _format_array_status
from lab.core.settings import LabSettings
from lab.core.topology import read_topology
from lab.replica.docker.array import ArrayDisk, ArrayStatus, array_status

CURRENT = ArrayDisk(0, "D1", "in sync", None, None, "")
PATHS = {"array-controller-1 over fabric1": "active", "array-controller-2 over fabric2": "standby"}
WHOLE = ArrayStatus(
    "healthy",
    {"array-controller-1": "owner", "array-controller-2": "standby"},
    (CURRENT, replace(CURRENT, slot=1, serial="D2")),
    "dbserver-a",
    {"dbserver-a": PATHS},
)


def test_a_healthy_array_has_no_problems() -> None:
    assert WHOLE.concerns == []


def test_every_missing_part_is_reported() -> None:
    silent = {"array-controller-1": "silent", "array-controller-2": "owner"}
    failed = replace(CURRENT, slot=1, state="failed", why="the connection is lost")
    cut = {"dbserver-a": {**PATHS, "array-controller-1 over fabric1": "failed"}}
    problems = replace(WHOLE, controllers=silent, disks=(CURRENT, failed), paths=cut, unequal=3).problems
    assert {str(problem.code): problem.host for problem in problems} == {
        "array-controller": "array-controller-1",
        "array-disk": "array-disk-2",
        "array-resync": "array-controller-2",
        "array-path": "dbserver-a",
    }
    assert replace(WHOLE, disks=()).problems[0].matches("array-down")


def test_a_rebuild_shows_how_far_it_is_and_how_long_it_takes() -> None:
    rebuilding = replace(CURRENT, slot=1, state="rebuilding", rebuilt=40.0, left_s=12.4)
    shown = _format_array_status(replace(WHOLE, health="rebuilding", disks=(CURRENT, rebuilding)))
    assert "rebuilding; array-controller-1 owner" in shown
    assert "disk 2 rebuilding, 40 %, 12 s left" in shown
    assert "array: disk 2 is rebuilding" in shown


def test_no_query_is_sent_without_a_running_controller() -> None:
    """Without the lab's networks the addresses would lead elsewhere."""
    status = array_status(read_topology(LabSettings("t")), running_hosts=())
    assert (status.health, set(status.controllers.values())) == ("failed", {"silent"})
