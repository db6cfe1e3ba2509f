"""Try what the array needs of the kernel: a file system on a loop device over a FUSE file.

`lab doctor` runs this in a throwaway server, in a mount namespace of its own. Exit status: 0, or 1 with the reason.
"""

from __future__ import annotations

import asyncio
import subprocess
import sys
from pathlib import Path
from typing import cast

from lab.services.array.export import FuseLunFile
from lab.services.array.loop_device import attach_loop_device
from lab.services.array.paths import IoRequest, Multipath
from lab.services.array.wire import ArrayError

SCRIPT = Path(__file__).with_suffix(".sh")


class MemoryLun:
    """An in-memory LUN that replaces `Multipath` in the self-test."""

    size = 16 << 20

    def __init__(self) -> None:
        self._content = bytearray(self.size)

    def submit(self, io_request: IoRequest) -> None:
        """Perform an I/O request on the in-memory disk, and call the request's callback immediately."""
        self._content[io_request.offset : io_request.offset + len(io_request.body)] = io_request.body
        io_request.done(bytes(self._content[io_request.offset : io_request.offset + io_request.length]))


async def _run_selftest() -> int:
    file = Path("/run/selftest-lun")
    subprocess.call(["sh", SCRIPT, "make_loop_devices"])
    FuseLunFile(cast(Multipath, MemoryLun()), file, lambda: None).mount()
    device, keeper = await attach_loop_device(file)
    user = await asyncio.create_subprocess_exec("sh", SCRIPT, "write_and_read", device)
    status = await user.wait()
    keeper.kill()
    await keeper.wait()
    return min(status, 1)


if __name__ == "__main__":
    try:
        sys.exit(asyncio.run(_run_selftest()))
    except (ArrayError, OSError) as error:
        sys.exit(str(error))
