"""One disk: blocks, checksums, epochs."""

import os
import zlib
from pathlib import Path

import pytest

from lab.services.array.block_store import BLOCK, DiskBlockStore
from lab.services.array.wire import ArrayError, ReplyStatus

SIZE = 64 * BLOCK


def rot(folder: Path, block: int) -> None:
    with (folder / "platters").open("r+b") as file:
        file.seek(block * BLOCK + 7)
        file.write(b"rot")


def test_a_disk_keeps_what_was_written_over_a_restart(tmp_path: Path) -> None:
    first = DiskBlockStore(tmp_path, SIZE)
    body = os.urandom(2 * BLOCK)
    first.write(4 * BLOCK, body)
    first.flush()
    first.close()
    again = DiskBlockStore(tmp_path, SIZE)
    assert again.read(4 * BLOCK, 2 * BLOCK) == body
    assert again.read(0, BLOCK) == bytes(BLOCK)
    assert again.identity == first.identity


def test_power_loss_drops_only_unflushed_writes(tmp_path: Path) -> None:
    disk = DiskBlockStore(tmp_path, SIZE)
    disk.write(0, b"flushed".ljust(2 * BLOCK))
    disk.flush()
    disk.write(BLOCK, b"not yet".ljust(2 * BLOCK))
    assert disk.read(BLOCK, BLOCK).strip() == b"not yet"
    after = DiskBlockStore(tmp_path, SIZE)
    assert after.read(0, BLOCK).strip() == b"flushed"
    assert after.read(BLOCK, BLOCK).strip() == b""
    assert after.read(2 * BLOCK, BLOCK) == bytes(BLOCK)


def test_corruption_is_detected_in_the_affected_block_only(tmp_path: Path) -> None:
    disk = DiskBlockStore(tmp_path, SIZE)
    disk.write(0, os.urandom(3 * BLOCK))
    disk.flush()
    rot(tmp_path, 1)
    disk.read(0, BLOCK)
    disk.read(2 * BLOCK, BLOCK)
    for offset, length in ((BLOCK, BLOCK), (0, 3 * BLOCK)):
        with pytest.raises(ArrayError, match="block 1 ") as caught:
            disk.read(offset, length)
        assert caught.value.code is ReplyStatus.CORRUPT
    disk.write(BLOCK, bytes(BLOCK))
    assert disk.read(BLOCK, BLOCK) == bytes(BLOCK)


def test_corruption_in_an_unwritten_block_is_detected(tmp_path: Path) -> None:
    disk = DiskBlockStore(tmp_path, SIZE)
    rot(tmp_path, 5)
    with pytest.raises(ArrayError, match="block 5 "):
        disk.read(5 * BLOCK, BLOCK)


def test_a_disk_that_died_between_checksum_and_data_reads_as_before(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    disk = DiskBlockStore(tmp_path, SIZE)
    disk.write(0, b"old".ljust(BLOCK))
    disk.flush()
    disk.write(0, b"new".ljust(BLOCK))
    with monkeypatch.context() as patch:
        patch.setattr(os, "pwrite", lambda *_: 0)
        for _ in range(2):
            with pytest.raises(OSError):
                disk.flush()
    after = DiskBlockStore(tmp_path, SIZE)
    assert after.read(0, BLOCK).strip() == b"old"
    assert after.read(0, BLOCK).strip() == b"old"


def test_the_highest_epoch_writes_and_every_other_controller_is_fenced(tmp_path: Path) -> None:
    disk = DiskBlockStore(tmp_path, SIZE)
    assert disk.grant_write_access(1, "one")
    assert not disk.grant_write_access(1, "one")
    assert disk.grant_write_access(3, "two")
    for epoch, name in ((1, "one"), (2, "one"), (3, "one")):
        with pytest.raises(ArrayError, match="two has epoch 3") as caught:
            disk.grant_write_access(epoch, name)
        assert caught.value.code is ReplyStatus.FENCED
    assert DiskBlockStore(tmp_path, SIZE).identity.epoch == 3


@pytest.mark.parametrize(("offset", "length"), [(1, BLOCK), (0, 100), (0, 0), (SIZE, BLOCK), (SIZE - BLOCK, 2 * BLOCK)])
def test_invalid_block_ranges_are_refused(tmp_path: Path, offset: int, length: int) -> None:
    disk = DiskBlockStore(tmp_path, SIZE)
    with pytest.raises(ArrayError, match="not whole blocks of this disk"):
        disk.read(offset, length)
    with pytest.raises(ArrayError, match="not whole blocks of this disk"):
        disk.write(offset, bytes(length))


def test_a_wiped_disk_is_blank_and_keeps_its_name(tmp_path: Path) -> None:
    disk = DiskBlockStore(tmp_path, SIZE)
    disk.write(0, os.urandom(SIZE))
    disk.wipe()
    assert disk.read(0, SIZE) == bytes(SIZE)
    assert DiskBlockStore(tmp_path, SIZE).identity == disk.identity


def test_holes_are_known_and_what_is_verified_is_read(tmp_path: Path) -> None:
    disk = DiskBlockStore(tmp_path, SIZE)
    assert disk.find_next_data_offset(0) == SIZE
    disk.write(40 * BLOCK, b"x" * BLOCK)
    assert 0 < disk.find_next_data_offset(0) <= 40 * BLOCK
    assert disk.find_next_data_offset(60 * BLOCK) == SIZE
    assert disk.verify(40 * BLOCK, BLOCK) == zlib.crc32(b"x" * BLOCK)
    assert disk.verify(50 * BLOCK, BLOCK) == zlib.crc32(bytes(BLOCK))
    rot(tmp_path, 40)
    with pytest.raises(ArrayError, match="block 40 "):
        disk.verify(32 * BLOCK, 16 * BLOCK)
