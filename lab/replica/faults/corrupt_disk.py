"""Blocks of a disk are silently corrupted: they return wrong data, and no error."""

from lab.core.text import _
from lab.replica.docker.servers import DISK_DIRECTORY
from lab.replica.faults.fault import Fault, RepairerRole
from lab.replica.handle import Replica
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
    """A fault that overwrites random data blocks on one disk, without causing any I/O error.

    The lab does not undo this fault, because the array repairs the blocks from the mirror disk.
    """

    def inject(self, replica: Replica, host: str) -> str:
        """Overwrite random blocks, and report how many changed."""
        changed = replica.exec(host, ["python3", "-c", CORRUPT_SCRIPT], timeout=60).stdout.split()
        return _("{} written blocks read back differently").format(len(changed)) if changed else ""

    def describe_if_present(self, replica: Replica, host: str) -> str:
        """Always report the fault as present: only reading the whole disk could show that it is gone."""
        return _("not known to be corrected")

    def leftovers(self, replica: Replica) -> list[str]:
        """Return an empty list, because remaining corruption can be found only by reading the whole disk."""
        return []


FAULT = CorruptDisk(
    name="corrupt-disk",
    description=_("{} blocks on a disk of the array are silently corrupted").format(BLOCKS),
    fits=("disk",),
    mended_by=RepairerRole.ENGINEER,
    clauses=("3.1.1-trigger-disk",),
)
