"""Resynchronization of the mirror, on fake disks without latency."""

import asyncio
from dataclasses import dataclass
from typing import Any

from lab.services.array.intent import WriteIntentMap
from lab.services.array.maintenance import SelfRepairingMirror
from lab.services.array.metadata import DATA_OFFSET, REGION, ArrayMetadataVersion, DiskSyncState
from lab.services.array.mirror import MirrorMember
from lab.services.array.settings import ArrayTimeouts
from lab.services.array.wire import ArrayError, ArrayRequestType, ReplyStatus


@dataclass
class Disk:
    """A fake link to a disk. broken: it takes none of the LUN's data."""

    broken: bool

    def request(
        self, command: ArrayRequestType, offset: int = 0, length: int = 0, body: bytes = b""
    ) -> asyncio.Future[bytes]:
        answer: asyncio.Future[bytes] = asyncio.get_running_loop().create_future()
        if self.broken and offset >= DATA_OFFSET:
            answer.set_exception(ArrayError(ReplyStatus.IO, "the connection is lost"))
        else:
            answer.set_result(bytes(length))
        return answer

    def close(self) -> None:
        pass


def test_a_resync_comes_to_its_end_though_a_disk_fails_in_the_middle() -> None:
    async def resynced() -> SelfRepairingMirror:
        links: list[Any] = [Disk(broken=False), Disk(broken=True)]
        members = [
            MirrorMember(n, ("127.0.0.1", 1), state=DiskSyncState.IN_SYNC, link=link) for n, link in enumerate(links)
        ]
        size = 3 * REGION
        mirror = SelfRepairingMirror(
            "me", members, ArrayMetadataVersion("", 1, 1, ()), size, ArrayTimeouts(), WriteIntentMap(size, [b"\1\1\1"])
        )
        mirror.start_recovery()
        await asyncio.gather(*asyncio.all_tasks() - {asyncio.current_task()})
        return mirror

    mirror = asyncio.run(resynced())
    assert [member.state for member in mirror.members] == [DiskSyncState.IN_SYNC, DiskSyncState.FAILED]
    assert mirror.to_resync == 0
