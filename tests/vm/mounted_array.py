"""Write to ext4 on the array's LUN, through the kernel's loop and FUSE drivers, while its parts are killed and frozen.

It needs only root and the standard library, so that a bare virtual machine can run it.
"""

from __future__ import annotations

import asyncio
import json
import os
import subprocess
import sys
import tempfile
from collections.abc import Callable
from functools import partial
from pathlib import Path

from lab.core.wait import wait_until
from tests.integration.services.array.boxes import Array

BATCH = 20  # records before a fault, and after it


class MountedLun:
    """A database server's view of the array, and the records that were confirmed to it."""

    def __init__(self, array: Array) -> None:
        self.array, self.path, self.confirmed = array, array.folder / "mounted", list[bytes]()
        self.path.mkdir()

    async def attach(self, server: str, *, blank: bool = False) -> None:
        """Reserve and mount the LUN as this server."""
        await self.array.ask("reserve", initiator=server, preempt=True)
        settings, report, file = (self.array.folder / f"{server}.{kind}" for kind in ("json", "report", "lun"))
        paths = [self.array.at(f"controller-{number}") for number in (1, 2)]
        values = {"initiator": server, "paths": paths, "device": file, "report": report, "timing": self.array.timing}
        settings.write_text(json.dumps(values, default=str))
        namespaces = ["unshare", "--mount", "--pid", "--kill-child"]  # all its processes end together
        self.array.processes[server] = subprocess.Popen(
            [*namespaces, sys.executable, "-m", "lab.services.array", "host", settings]
        )
        device = wait_until(lambda: json.loads(report.read_text())["loop"], 120, "the loop device")
        if blank:
            subprocess.run(["mke2fs", "-q", "-t", "ext4", "-b", "4096", device], check=True)
        subprocess.run(["mount", device, self.path], check=True)

    def write(self) -> None:
        """Append a batch of records, each forced to the disks."""
        with (self.path / "records").open("ab", buffering=0) as file:
            for _ in range(BATCH):
                file.write(record := os.urandom(8192))
                os.fsync(file.fileno())
                self.confirmed.append(record)

    async def write_through(self, fault: Callable[[], None]) -> None:
        """Inject a fault while records are being written, and write more afterwards."""
        before = len(self.confirmed)
        writer = asyncio.get_running_loop().run_in_executor(None, self.write)
        wait_until(lambda: len(self.confirmed) > before, 120, "a write", interval=0.001)
        fault()
        await writer
        self.write()


async def rehearse(array: Array, lun: MountedLun) -> None:
    await array.healthy()
    await lun.attach("a", blank=True)
    for inject, heal in ((array.kill, array.start), (array.freeze, array.thaw)):
        for part in ((await array.owner())["controller"], "disk-2"):
            await lun.write_through(partial(inject, part))
            heal(part)
            if part == "disk-2":
                await array.ask("replace", slot=1)
            await array.healthy()
            print(f"{inject.__name__} {part}: {len(lun.confirmed)} records confirmed", flush=True)
    array.kill("a")
    subprocess.run(["umount", lun.path], check=True)
    await lun.attach("b")
    assert (lun.path / "records").read_bytes() == b"".join(lun.confirmed), "confirmed records are lost"
    print("kill server a: server b reads every record", flush=True)


def main() -> None:
    with tempfile.TemporaryDirectory() as folder:
        array = Array(Path(folder), timing={"silent": 3.0, "disks_start": 30.0})
        lun = MountedLun(array)
        try:
            array.start()
            asyncio.run(rehearse(array, lun))
        finally:
            subprocess.run(["umount", "--quiet", lun.path])
            array.stop()


if __name__ == "__main__":
    main()
