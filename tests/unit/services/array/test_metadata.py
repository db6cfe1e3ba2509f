"""The array's record on its disks, and the map of regions in doubt."""

import asyncio
from dataclasses import replace

import pytest

from lab.services.array.block_store import BLOCK
from lab.services.array.intent import WriteIntentMap
from lab.services.array.metadata import (
    INTENT_OFFSET,
    METADATA_OFFSETS,
    REGION,
    ArrayMetadataVersion,
    DiskSyncState,
    SavedMirrorDiskState,
    newest_metadata,
    parse_metadata_block,
)

STATE = ArrayMetadataVersion(
    "u",
    7,
    3,
    (SavedMirrorDiskState("D1", DiskSyncState.IN_SYNC), SavedMirrorDiskState("D2", DiskSyncState.REBUILDING, 4096)),
    "a",
)
SIZE = 5 * REGION


def test_state_round_trips_through_the_disk() -> None:
    assert parse_metadata_block(STATE.to_disk_block()) == STATE
    assert len(STATE.to_disk_block()) == BLOCK


def test_a_torn_block_counts_for_nothing_and_the_one_before_is_whole() -> None:
    later = replace(STATE, generation=8)
    torn = later.to_disk_block()[:50] + bytes(BLOCK - 50)
    assert parse_metadata_block(torn) is None
    assert newest_metadata([torn, STATE.to_disk_block(), bytes(BLOCK)]) == STATE
    assert newest_metadata([later.to_disk_block(), STATE.to_disk_block()]) == later
    assert newest_metadata([bytes(BLOCK)]) is None


def test_two_generations_never_share_a_place() -> None:
    places = [replace(STATE, generation=number).metadata_offset_on_disk for number in range(4)]
    assert all(place != other for place, other in zip(places, places[1:], strict=False))
    assert set(places) == set(METADATA_OFFSETS)


def test_a_state_too_large_for_its_block_is_refused() -> None:
    with pytest.raises(ValueError, match="larger than a block"):
        replace(STATE, reserved_by="x" * BLOCK).to_disk_block()


class Disks:
    """Fake disks that store the blocks of the region map."""

    def __init__(self) -> None:
        self.written: list[tuple[int, bytes]] = []

    async def put(self, offset: int, block: bytes) -> None:
        await asyncio.sleep(0)
        self.written.append((offset, block))

    async def flush(self) -> None:
        await asyncio.sleep(0)

    @property
    def marks(self) -> list[int]:
        """The regions marked on the disks."""
        return [number for number, mark in enumerate(self.written[-1][1]) if mark] if self.written else []


def test_a_region_is_marked_on_the_disks_before_it_is_written() -> None:
    async def story() -> None:
        disks, intent = Disks(), WriteIntentMap(SIZE)
        async with intent.mark_regions_dirty_during_write(REGION - BLOCK, 2 * BLOCK, disks.put):
            assert disks.marks == [0, 1]
            assert disks.written[0][0] == INTENT_OFFSET
        async with intent.mark_regions_dirty_during_write(0, BLOCK, disks.put):
            assert len(disks.written) == 1, "marked already"

    asyncio.run(story())


def test_an_idle_region_is_unmarked() -> None:
    async def story() -> None:
        disks, intent = Disks(), WriteIntentMap(SIZE)
        async with intent.mark_regions_dirty_during_write(0, BLOCK, disks.put):
            await intent.clear_idle_marks(0, disks.put, disks.flush)
            assert disks.marks == [0], "somebody writes"
        await intent.clear_idle_marks(60, disks.put, disks.flush)
        assert disks.marks == [0], "too early"
        await intent.clear_idle_marks(0, disks.put, disks.flush)
        assert disks.marks == intent.dirty_region_indexes() == []

    asyncio.run(story())


def test_a_write_during_unmarking_marks_the_region_again() -> None:
    async def story() -> None:
        disks, intent = Disks(), WriteIntentMap(SIZE)
        async with intent.mark_regions_dirty_during_write(0, BLOCK, disks.put):
            pass

        async def write() -> None:
            async with intent.mark_regions_dirty_during_write(0, BLOCK, disks.put):
                assert disks.marks == [0]

        await asyncio.gather(intent.clear_idle_marks(0, disks.put, disks.flush), write())
        assert disks.marks == intent.dirty_region_indexes() == [0]

    asyncio.run(story())


def test_the_next_owner_knows_the_marks_of_every_disk() -> None:
    first_block, other = bytearray(BLOCK), bytearray(BLOCK)
    first_block[1] = other[4] = 1
    assert WriteIntentMap(SIZE, [bytes(first_block), bytes(other)]).dirty_region_indexes() == [1, 4]
