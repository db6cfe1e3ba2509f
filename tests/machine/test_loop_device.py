"""The block device under which a server mounts the LUN belongs to the machine, and must not outlive its server."""

import asyncio
import os
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

from lab.core.settings import PROJECT
from lab.core.wait import wait_until
from lab.services.array.loop_device import attach_loop_device
from lab.services.array.wire import ArrayError

pytestmark = pytest.mark.machine


def devices_over(file: Path) -> list[str]:
    command = ["losetup", "--noheadings", "--output", "NAME", "--associated", str(file)]
    return subprocess.run(command, capture_output=True, text=True, check=True).stdout.split()


def test_a_server_that_is_killed_before_it_mounts_the_lun_leaves_no_device(tmp_path: Path) -> None:
    lun = tmp_path / "lun"
    lun.write_bytes(bytes(1 << 20))

    async def killed() -> None:
        device, keeper = await attach_loop_device(lun)
        assert devices_over(lun) == [device]
        keeper.kill()
        await keeper.wait()

    asyncio.run(killed())
    wait_until(lambda: not devices_over(lun), 60, "the device to be gone")


def test_without_a_device_there_is_a_reason(tmp_path: Path) -> None:
    with pytest.raises(ArrayError, match="no loop device: .*nowhere"):
        asyncio.run(attach_loop_device(tmp_path / "nowhere"))


def test_the_lun_can_be_mounted_where_the_loop_driver_takes_the_cached_size(tmp_path: Path) -> None:
    """This `losetup` behaves like the kernels before 6.17; `make test-vm` tries the real ones."""
    script = f'[ $1 != --find ] || [ $(stat --cached=always -c %s $6) != 0 ] && exec {shutil.which("losetup")} "$@"'
    (tmp_path / "losetup").write_text(f"#!/bin/sh\n{script}\n")
    (tmp_path / "losetup").chmod(0o755)
    command = [sys.executable, "-m", "tests.vm.mounted_array"]
    environment = os.environ | {"PATH": f"{tmp_path}:{os.environ['PATH']}"}
    subprocess.run(["unshare", "--mount", *command], env=environment, cwd=PROJECT, check=True)
