"""The block device under which a server mounts the LUN."""

from __future__ import annotations

import asyncio
import subprocess
from pathlib import Path

from lab.services.array.wire import ArrayError

ATTACH_SCRIPT = Path(__file__).with_suffix(".sh")


async def attach_loop_device(file: Path) -> tuple[str, asyncio.subprocess.Process]:
    """Attach `file` to a Linux loop device, and return (device path, child process that holds it open).

    The caller must hold a reference to the child process, or asyncio ends that process. A child is used
    because this process must continue to answer I/O requests for the file. Raises ArrayError.
    """
    command = ["sh", str(ATTACH_SCRIPT), str(file)]
    keeper = await asyncio.create_subprocess_exec(*command, stdout=subprocess.PIPE, stderr=subprocess.PIPE)
    assert keeper.stdout is not None
    assert keeper.stderr is not None
    if device := (await keeper.stdout.readline()).decode().strip():
        return device, keeper
    problem = (await keeper.stderr.read()).decode().strip()
    raise ArrayError.unreachable(f"no loop device: {problem}")
