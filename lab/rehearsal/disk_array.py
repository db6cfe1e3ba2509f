"""The disk array in a rehearsal of plan 3.1.1: how it is before, during and after a fault, and who sees to it."""

from __future__ import annotations

import io
import json
import secrets
import tarfile
from contextlib import suppress
from dataclasses import dataclass
from typing import Any

from lab.core.errors import StepFailed
from lab.core.text import Text
from lab.core.wait import pace, wait_until
from lab.rehearsal import array_power
from lab.rehearsal.context import Stage, Steps
from lab.rehearsal.copies.mirror import compare_disks
from lab.rehearsal.targets import Target
from lab.replica.docker.array import (
    HEALTHY,
    REBUILDING,
    ArrayStatus,
    array_status,
    console_status,
    replace_failed,
    scrub,
    set_rebuild_rate,
)
from lab.replica.docker.servers import PLATTERS
from lab.replica.faults import registry

NOTICE_SECONDS = 30.0
REBUILD_SECONDS = 600.0
SLOW_REBUILD = 4 << 20  # bytes a second: long enough to be struck
CORRUPT = "corrupt-disk"


@dataclass
class DiskArray:
    """Puts the array's states on the timeline, for the judge."""

    stage: Stage
    _before: ArrayStatus | None = None
    _target: str = ""

    def fail(self, fault: str, target: str, *, serves: bool = True) -> None:
        """Strike a part, and wait until the array knows what it lacks. serves: and until every desk is served."""
        if self._before is None:
            self.look("before")
            self.stage.endings.append(self._finish)
        self._target = target
        self.stage.strike(fault, target)
        wait_until(
            lambda: self._concerns(fault), NOTICE_SECONDS, Text("the array to detect its fault", "磁盘阵列发现故障")
        )
        if serves:
            self.stage.await_service()
        self.look("failed", self._concerns(fault))

    def begin_rebuild(self) -> None:
        """Put a blank disk into the slot, and have it filled slowly enough for another part to fail meanwhile."""
        self._replace_part()
        registry.switch_on(self.stage.lab)
        set_rebuild_rate(self.stage.lab.topology, SLOW_REBUILD)
        wait_until(self._take_in, NOTICE_SECONDS, Text("the rebuild to begin", "重建开始"), interval=0.2)
        self.look("rebuilding")

    def stand_still(self, seconds: float) -> None:
        """Nothing serves the data for so long; then the parts are repaired, and every desk is served again."""
        pace(seconds)
        self.stage.repair_and_start()
        self.stage.await_service()

    def _finish(self) -> None:
        """Mend in service what the story has not replaced, and compare the disks."""
        done = {mark.clause for mark in self.stage.record.folder.timeline if mark.detail.get("status") == "ok"}
        if "3.1.1-K" not in done:
            self.stage.repair_and_start()
            self.until_healthy()
        if "3.1.1-L" not in done:  # with it, the desks have worked elsewhere
            self.stage.await_service(meanwhile=True)
        self.stage.copies.note("mirror", "LUN", lambda: compare_disks(self.stage.lab))  # before a scrub repairs them
        if "3.1.1-L" not in done:
            self.stage.record.mark("scrub", self.stage.record.now(), name="scrub", **scrub(self.stage.lab.topology))
        self.look("after")

    def look(self, when: str, concerns: list[str] | None = None) -> None:
        """Put on the timeline how the array is. concerns: instead of those that its console shows now."""
        status = array_status(self.stage.lab.topology)
        self._before = self._before or status
        detail = {**status.as_dict(), "concerns": status.concerns if concerns is None else concerns}
        self.stage.record.mark("array", self.stage.record.now(), name=when, **detail)

    def steps(self) -> Steps:
        """What those do who see to the array."""
        return {
            "3.1.1-A": lambda: Text("the spare part has arrived", "备件已到"),
            "3.1.1-B": lambda: "tonight",
            "3.1.1-F": lambda: array_power.shut_down(self.stage.lab),
            "3.1.1-G": self._replace_part,
            "3.1.1-H": lambda: array_power.start(self.stage.lab),
            "3.1.1-K": self.until_healthy,
        }

    def until_healthy(self) -> str:
        """Until all is rebuilt; a failed disk is taken in again. Raises TimedOut."""
        record, topology = self.stage.record, self.stage.lab.topology
        begin = record.now()

        def healthy() -> bool:
            status = array_status(topology)
            if any(disk.state == "failed" for disk in status.disks):
                replace_failed(topology)
            return status.health == HEALTHY and not status.concerns

        wait_until(healthy, REBUILD_SECONDS, Text("the array to be healthy", "磁盘阵列恢复正常"), interval=0.5)
        record.mark("rebuild", begin, name="rebuild", until=record.now())
        return Text("the array was healthy after {:.0f} s", "磁盘阵列在 {:.0f} 秒后恢复正常").format(
            record.now() - begin
        )

    def _replace_part(self) -> str:
        """A blank disk with another serial number in the slot; any other part as good as new."""
        self.stage.repair()
        if self._target != Target.DISK:
            return Text("the part has been replaced", "部件已更换")
        serial = f"D{secrets.token_hex(4).upper()}"
        disk = self.stage.lab.topology.group("disks")[0].name
        self.stage.lab.container(disk).put_archive(PLATTERS, _one_file("disk.json", {"serial": serial}))
        return Text("disk 1 has been replaced by {}", "1 号盘已更换为 {}").format(serial)

    def _take_in(self) -> bool:
        with suppress(StepFailed):  # the disk may still be starting
            replace_failed(self.stage.lab.topology)
        return console_status(self.stage.lab.topology).health == REBUILDING

    def _concerns(self, fault: str) -> list[str]:
        """What the array's console says is wrong, and what the array has done about it since the first look."""
        if fault == CORRUPT:  # undetected until the disks are compared
            scrub(self.stage.lab.topology)
        status, before = array_status(self.stage.lab.topology), self._before
        concerns = status.concerns
        if before is not None and status.epoch > before.epoch:
            concerns.append(Text("array: {} has taken it over", "磁盘阵列：已由 {} 接管").format(status.owner))
        if before is not None and status.corrected > before.corrected:
            concerns.append(
                Text("array: {} bytes corrected from the mirror", "磁盘阵列：已用镜像纠正 {} 字节").format(
                    status.corrected - before.corrected
                )
            )
        return concerns


def _one_file(name: str, content: dict[str, Any]) -> bytes:
    text, archive = json.dumps(content).encode(), io.BytesIO()
    with tarfile.open(fileobj=archive, mode="w") as tar:
        entry = tarfile.TarInfo(name)
        entry.size, entry.mode = len(text), 0o600
        tar.addfile(entry, io.BytesIO(text))
    return archive.getvalue()
