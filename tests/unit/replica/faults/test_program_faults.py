"""The faults of an application server that run inside it: what they change in a program, and what they never fill."""

import os
import subprocess
import sys
from pathlib import Path

from lab.core.settings import PROJECT
from lab.replica.faults.full_disk import FILL, FILLER
from lab.sample.faults.broken_program import PATCHES

ASK = """
import asyncio, time
from lab.services.dbclient.operations import IdempotentOperationRunner
async def plain(*_): return "done"
async def main():
    begin = time.monotonic()
    answers = [await IdempotentOperationRunner.run(None, n, None) for n in range(3)]
    print(answers, time.monotonic() - begin, int(open('/proc/self/statm').read().split()[1]) >> 8)
asyncio.run(main())
"""
# What the patch is laid over answers at once and needs no database.
PLAIN = (
    "from lab.services.dbclient.operations import IdempotentOperationRunner\n"
    "async def _done(*_): return 'done'\nIdempotentOperationRunner.run = _done\n"
)


def patched(tmp_path: Path, name: str) -> subprocess.CompletedProcess[str]:
    """Start a program with this patch, as the fault does."""
    (tmp_path / "sitecustomize.py").write_text(PLAIN + (PATCHES / f"{name}.py").read_text())
    (tmp_path / "now").touch(exist_ok=True)
    environment = {**os.environ, "PYTHONPATH": f"{tmp_path}:{PROJECT}"}
    return subprocess.run([sys.executable, "-c", ASK], capture_output=True, text=True, env=environment, timeout=60)


def figures(done: subprocess.CompletedProcess[str]) -> tuple[float, int]:
    """Return seconds and MiB of three operations that were done."""
    assert done.stdout.startswith("['done', 'done', 'done']"), done.stderr
    seconds, mib = done.stdout.split("]")[1].split()
    return float(seconds), int(mib)


def test_a_broken_program_fails_every_operation(tmp_path: Path) -> None:
    done = patched(tmp_path, "errors")
    assert done.returncode == 1
    assert "hotfix 2217" in done.stderr


def test_a_slow_program_does_its_work_later(tmp_path: Path) -> None:
    assert figures(patched(tmp_path, "slow"))[0] >= 1.5


def test_a_leaking_program_does_its_work_and_grows(tmp_path: Path) -> None:
    slow, leak = figures(patched(tmp_path, "slow"))[1], figures(patched(tmp_path, "leak"))[1]
    assert leak - slow >= 40


def fill(place: Path) -> subprocess.CompletedProcess[str]:
    return subprocess.run(FILL.argv(FILLER, place), capture_output=True, text=True, timeout=60)


def test_the_machines_own_disk_is_never_filled(tmp_path: Path) -> None:
    done = fill(tmp_path)
    assert done.returncode == 3
    assert "no file system of the server's own" in done.stderr
    assert list(tmp_path.iterdir()) == []
