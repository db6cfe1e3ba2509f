"""The storage of one disk: its blocks, their checksums, and which controller may write.

Each 4 KiB block has checksums of its new and its previous content, so it stays valid after a crash between writing the
checksum and the data. A block that matches neither is reported as corrupt.

Writes stay in memory until they are flushed, as in a real disk's cache, so a power failure loses them.
"""

from __future__ import annotations

import json
import mmap
import os
import secrets
import zlib
from collections.abc import Iterator
from dataclasses import asdict, dataclass
from pathlib import Path

from lab.core.atomic import write_atomically
from lab.services.array.wire import ArrayError, ReplyStatus

BLOCK = 4096
ZERO_BLOCK_CRC = zlib.crc32(bytes(BLOCK))  # stored sums are relative to it: a block never written has the sum 0
CHECKSUM_BYTES = 8  # bytes: two CRC-32
CACHE_BLOCKS = 4096  # blocks; a fuller cache is written out without a flush


@dataclass(frozen=True)
class DiskSerialAndOwner:
    """A disk's serial number, and the name and epoch of the only controller that may write to the disk.

    The epoch is a number that increases each time a controller takes ownership of the disks.
    """

    serial: str
    epoch: int = 0
    controller: str = ""


class DiskBlockStore:
    """The data blocks and checksums of one simulated disk, stored as files in a folder.

    `size` is the disk's size in bytes. It must be a multiple of the block size (4,096 bytes).
    """

    def __init__(self, folder: Path, size: int) -> None:
        """Open the disk in this folder, or create a blank one. Raises OSError, ValueError."""
        if size % BLOCK or size <= 0:
            raise ValueError(f"a disk consists of blocks of {BLOCK} bytes, which {size} bytes are not")
        folder.mkdir(parents=True, exist_ok=True)
        folder.chmod(0o700)  # a volume comes with a mode of its own
        self.size = size
        self._label = folder / "disk.json"
        self._data = _open_with_size(folder / "platters", size)
        self._sums_file = _open_with_size(folder / "checksums", size // BLOCK * CHECKSUM_BYTES)
        self._map = mmap.mmap(self._sums_file, size // BLOCK * CHECKSUM_BYTES)
        self._sums = memoryview(self._map).cast("I")
        self._cache: dict[int, bytes] = {}  # number of a block -> what is not on the medium yet
        self.identity = self._read_or_create_disk_identity()

    def _read_or_create_disk_identity(self) -> DiskSerialAndOwner:
        try:
            return DiskSerialAndOwner(**json.loads(self._label.read_text()))
        except FileNotFoundError:
            identity = DiskSerialAndOwner(f"D{secrets.token_hex(4).upper()}")
            self._save_serial_and_owner(identity)
            return identity

    def _save_serial_and_owner(self, identity: DiskSerialAndOwner) -> None:
        write_atomically(self._label, json.dumps(asdict(identity)))
        self.identity = identity

    def grant_write_access(self, epoch: int, controller: str) -> bool:
        """Make `controller` the only controller that may write to this disk.

        `epoch` is a number that increases with each change of owner. Return True if it is higher than the
        disk's stored epoch, and False if this controller already has access with this epoch.

        Raises:
            ArrayError: FENCED if the epoch is lower than the stored epoch, or belongs to another controller.
        """
        current = self.identity
        if epoch < current.epoch or (epoch == current.epoch and controller != current.controller):
            raise ArrayError(ReplyStatus.FENCED, f"{current.controller} has epoch {current.epoch}")
        if epoch == current.epoch:
            return False
        self._save_serial_and_owner(DiskSerialAndOwner(current.serial, epoch, controller))
        return True

    def read(self, offset: int, length: int) -> bytes:
        """Read and verify blocks. Raises ArrayError: CORRUPT for a wrong checksum, BAD_REQUEST for an invalid range."""
        self._require_valid_block_range(offset, length)
        data = os.pread(self._data, length, offset)
        blocks = range(offset // BLOCK, (offset + length) // BLOCK)
        if self._cache and any(number in self._cache for number in blocks):
            data = b"".join(
                self._cache.get(number, data[begin : begin + BLOCK])
                for number, begin in zip(blocks, range(0, length, BLOCK), strict=True)
            )
        view = memoryview(data)
        for number, begin in zip(blocks, range(0, length, BLOCK), strict=True):
            if number in self._cache:
                continue
            checksum = zlib.crc32(view[begin : begin + BLOCK]) ^ ZERO_BLOCK_CRC
            if checksum != self._sums[2 * number]:
                if checksum != self._sums[2 * number + 1]:
                    raise ArrayError(ReplyStatus.CORRUPT, f"block {number} does not match its checksum")
                self._sums[2 * number] = checksum
        return data

    def verify(self, offset: int, length: int) -> int:
        """Verify the block checksums of a byte range, and return the CRC-32 of the whole range.

        A range that was never written counts as zeros. Raises ArrayError for a corrupt or invalid range.
        """
        self._require_valid_block_range(offset, length)
        if self.find_next_data_offset(offset) >= offset + length:
            return zlib.crc32(bytes(length))
        return zlib.crc32(self.read(offset, length))

    def find_next_data_offset(self, offset: int) -> int:
        """Return the first byte position at or after `offset` where the disk has written data.

        Return the disk's size if no data follows. The write cache is first written to the disk's files.
        """
        self.write_cache_to_files()
        try:
            return os.lseek(self._data, offset, os.SEEK_DATA)
        except OSError:
            return self.size

    def write(self, offset: int, data: bytes) -> None:
        """Write whole blocks to the disk's cache. Raises ArrayError (BAD_REQUEST), OSError."""
        self._require_valid_block_range(offset, len(data))
        view = memoryview(data)
        for number, begin in enumerate(range(0, len(data), BLOCK), offset // BLOCK):
            self._cache[number] = bytes(view[begin : begin + BLOCK])
        if len(self._cache) > CACHE_BLOCKS:
            self.write_cache_to_files()

    def write_cache_to_files(self) -> None:
        """Write the blocks cached in memory to the simulated disk's files, and empty the cache.

        The caller must then call `fdatasync_without_cache_flush` to make the data durable. Raises OSError.
        """
        for first, data in _group_adjacent_blocks(self._cache):
            sums = self._sums
            for number, begin in enumerate(range(0, len(data), BLOCK), first):
                checksum = zlib.crc32(data[begin : begin + BLOCK]) ^ ZERO_BLOCK_CRC
                if checksum != sums[2 * number]:  # on a retry, keep the checksum of the old data
                    sums[2 * number + 1], sums[2 * number] = sums[2 * number], checksum
            if os.pwrite(self._data, data, first * BLOCK) != len(data):
                raise OSError("the disk accepted less than was written")
        self._cache.clear()

    def fdatasync_without_cache_flush(self) -> None:
        """Call fdatasync on the disk's files. Blocks that are still in the write cache are not saved.

        It is safe to call this during reads and writes. Raises OSError.
        """
        os.fdatasync(self._data)
        os.fdatasync(self._sums_file)  # not `mmap.flush`, during which no other thread of Python runs

    def flush(self) -> None:
        """Make all writes so far durable. Raises OSError."""
        self.write_cache_to_files()
        self.fdatasync_without_cache_flush()

    def wipe(self) -> None:
        """Erase the disk's data, keeping its serial number."""
        self._cache.clear()
        for file, size in ((self._data, self.size), (self._sums_file, len(self._map))):
            os.ftruncate(file, 0)
            os.ftruncate(file, size)

    def close(self) -> None:
        """Write out the cache and close the disk's files."""
        self.write_cache_to_files()
        self._sums.release()
        self._map.close()
        os.close(self._data)
        os.close(self._sums_file)

    def _require_valid_block_range(self, offset: int, length: int) -> None:
        if offset % BLOCK or length % BLOCK or length <= 0 or offset + length > self.size:
            raise ArrayError(ReplyStatus.BAD_REQUEST, f"{length} bytes at {offset} are not whole blocks of this disk")


def _group_adjacent_blocks(cache: dict[int, bytes]) -> Iterator[tuple[int, bytes]]:
    """Join cached blocks that have consecutive numbers, and yield (first block number, data) per group."""
    run: list[bytes] = []
    first = 0
    for number in sorted(cache):
        if run and number != first + len(run):
            yield first, b"".join(run)
            run = []
        first = first if run else number
        run.append(cache[number])
    if run:
        yield first, b"".join(run)


def _open_with_size(path: Path, size: int) -> int:
    file = os.open(path, os.O_RDWR | os.O_CREAT | os.O_CLOEXEC, 0o600)
    if os.fstat(file).st_size < size:
        os.ftruncate(file, size)
    return file
