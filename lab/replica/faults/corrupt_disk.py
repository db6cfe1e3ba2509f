"""Blocks of a disk are silently corrupted: they return wrong data, and no error."""

from __future__ import annotations

from lab.core.text import Text
from lab.replica.docker.servers import DISK_DIRECTORY
from lab.replica.faults.fault import Fault, Repairer, Replica
from lab.services.array.block_store import BLOCK
from lab.services.array.metadata import DATA_OFFSET

BLOCKS = 64
CORRUPT_SCRIPT = f"""
import os, random
file = os.open("{DISK_DIRECTORY}/platters", os.O_RDWR)
size, written, at = os.fstat(file).st_size, [], {DATA_OFFSET}
while at < size:
    try:
        begin = os.lseek(file, at, os.SEEK_DATA)
    except OSError:
        break
    at = os.lseek(file, begin, os.SEEK_HOLE)
    written += range(-(-begin // {BLOCK}) * {BLOCK}, at - {BLOCK} + 1, {BLOCK})
for block in random.SystemRandom().sample(written, min({BLOCKS}, len(written))):
    before = os.pread(file, {BLOCK}, block)
    os.pwrite(file, os.urandom({BLOCK}), block)
    if os.pread(file, {BLOCK}, block) != before:
        print(block)
"""


class CorruptDisk(Fault):
    """Silent corruption of random used blocks. It needs no healing: the array corrects them from the mirror."""

    def inject(self, lab: Replica, host: str) -> str:
        """Overwrite random blocks, and report how many changed."""
        changed = lab.exec(host, ["python3", "-c", CORRUPT_SCRIPT], timeout=60).stdout.split()
        return (
            Text(
                f"{len(changed)} written blocks read back differently", f"{len(changed)} 个数据块读出的内容与写入的不同"
            )
            if changed
            else ""
        )

    def shows(self, lab: Replica, host: str) -> str:
        """Report the fault as present while it is recorded; only a scrub could detect it."""
        return Text("not known to be corrected", "尚未确认已纠正")

    def leftovers(self, lab: Replica) -> list[str]:
        """Return no servers: the corruption is invisible without a scrub."""
        return []


FAULT = CorruptDisk(
    name="corrupt-disk",
    en=f"{BLOCKS} blocks on a disk of the array are silently corrupted",
    zh=f"阵列中一块磁盘的 {BLOCKS} 个数据块静默损坏",
    fits=("disk",),
    mended_by=Repairer.ENGINEER,
    clauses=("3.1.1-trigger-disk",),
)
