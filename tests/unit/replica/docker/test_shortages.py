"""Everything that is short is told at once; `lab up` stops at the first."""

import pytest

from lab.core.errors import MachineNotReady
from lab.core.settings import LabSettings
from lab.replica.docker.preflight import GIB, Machine, check, shortages

POOR = Machine(disk=GIB, disk_place="/", memory=GIB, cgroups=False, inotify=3, lacking=("/dev/fuse",))


def test_every_shortage_is_named_with_what_to_do() -> None:
    problems = list(shortages(POOR, LabSettings(), servers=15))
    assert len(problems) == 5 and all(one.todo for one in problems)


def test_a_machine_with_enough_of_everything_has_none() -> None:
    rich = Machine(disk=99 * GIB, disk_place="/", memory=99 * GIB, cgroups=True, inotify=999)
    assert not list(shortages(rich, LabSettings(), servers=15))


def test_the_first_one_is_raised() -> None:
    with pytest.raises(MachineNotReady, match="disk is nearly full"):
        check(POOR, LabSettings())
