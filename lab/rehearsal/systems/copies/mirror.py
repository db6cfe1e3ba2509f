"""Compare the array's disks byte by byte, from the lab machine and without any of the array's programs."""

import errno
import os
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path

from lab.core.errors import TimedOut
from lab.core.text import _
from lab.core.wait import wait_until
from lab.rehearsal.systems.copies.audit import UnreadableDatabaseCopy
from lab.replica.docker.servers import DISK_DIRECTORY
from lab.replica.faults.processes import PROC, get_container_init_pid
from lab.replica.handle import Replica
from lab.schema.tables.comparison import CopyComparison
from lab.services.array.block_store import BLOCK
from lab.services.array.metadata import DATA_OFFSET

CHUNK = 64 * BLOCK
TIMEOUT_S = 15.0  # for a write to reach both disks


def compare_disks(replica: Replica) -> CopyComparison:
    """Compare each mirrored disk of the disk array with the first disk, block by block.

    Raises UnreadableDatabaseCopy if a disk cannot be read.
    """
    first, *others = names = [host.name for host in replica.topology.group("disks")]
    result = CopyComparison()
    try:
        files = {
            name: PROC / f"{get_container_init_pid(replica, name)}/root{DISK_DIRECTORY}/platters" for name in names
        }
        for name in others:
            compared, different = compare_blocks(files[first], files[name])
            result.add_difference(name, "blocks", different).compared += compared
    except OSError as error:
        raise UnreadableDatabaseCopy(str(error)) from None
    return result


def compare_blocks(first: Path, second: Path, timeout_s: float = TIMEOUT_S) -> tuple[int, int]:
    """Compare two mirrored disk images, and return (number of blocks compared, number that differ).

    A write may have reached only one disk so far. A block therefore counts as different only if it stays
    different for `timeout_s` seconds. Raises OSError if a disk cannot be read.
    """
    with first.open("rb") as original, second.open("rb") as mirror:

        def differs(offset: int, length: int) -> bool:
            return os.pread(original.fileno(), length, offset) != os.pread(mirror.fileno(), length, offset)

        def settled() -> bool:
            blocks[:] = [block for block in blocks if differs(block, BLOCK)]
            return not blocks

        chunks = sorted({*_find_data_chunk_offsets(original.fileno()), *_find_data_chunk_offsets(mirror.fileno())})
        blocks = [block for chunk in chunks if differs(chunk, CHUNK) for block in range(chunk, chunk + CHUNK, BLOCK)]
        with suppress(TimedOut):
            wait_until(settled, timeout_s, _("the disks to be equal"))
    return len(chunks) * CHUNK // BLOCK, len(blocks)


def _find_data_chunk_offsets(file: int) -> Iterator[int]:
    """Yield the byte offset of each chunk that contains data in a sparse disk image file."""
    offset = DATA_OFFSET
    try:
        while True:
            offset = os.lseek(file, offset, os.SEEK_DATA) // CHUNK * CHUNK
            yield offset
            offset += CHUNK
    except OSError as error:
        if error.errno != errno.ENXIO:  # no more data
            raise
