"""Multipath on a database server: one path to the array is in use, and the others are monitored.

When a path fails, pending I/O is sent again on the next. Without any path, I/O fails after `no_path` seconds. After the
server has lost its reservation, all I/O fails at once and permanently.

Writes are kept until they are flushed, and repeated if a disk has lost power and so its cache. (NFS does the same with
uncommitted writes: RFC 1813, 3.3.21.)
"""

from __future__ import annotations

import asyncio
import time
from collections.abc import Callable
from dataclasses import dataclass, field, replace
from typing import Any, Optional

from lab.services.array.log import log_line
from lab.services.array.meter import IoStatistics
from lab.services.array.settings import MultipathSettings
from lab.services.array.wire import (
    Address,
    ArrayError,
    ArrayRequestType,
    ClientConnection,
    ReplyStatus,
    await_reply,
    connect,
)

IoCallback = Callable[[Optional[bytes]], None]  # noqa: UP045  what was read, b"" after a write, None after an error
RETRY_CODES = frozenset({ReplyStatus.IO, ReplyStatus.NOT_OWNER})
TAKE_OVER_AFTER_S = 2.0  # seconds without an owner until a controller is asked to take over
TAKE_OVER_TIMEOUT_S = 5
MAX_UNFLUSHED_BYTES = 64 << 20  # more bytes than this trigger a flush


@dataclass
class ControllerNetworkPath:
    """One network path from a database server to a disk array controller.

    `answer` is the controller's reply to the last ping.
    """

    address: Address
    link: ClientConnection | None = None
    answer: dict[str, Any] = field(default_factory=dict)

    @property
    def is_up(self) -> bool:
        """Whether the controller answers on this path."""
        return self.link is not None and not self.link.closed and bool(self.answer)

    @property
    def reaches_owning_controller(self) -> bool:
        """Whether this path leads to the controller that owns the array."""
        return self.is_up and self.answer.get("role") == "owner"


@dataclass(frozen=True)
class IoRequest:
    """A read, write or flush request that the disk array has not completed yet.

    Attributes:
        since: When the request was created, on the monotonic clock.
        covers: The sequence number of the last write that was acknowledged before this request.
            A flush makes all writes up to that number durable.
    """

    command: ArrayRequestType
    offset: int
    length: int
    body: bytes
    done: IoCallback
    since: float = field(default_factory=time.monotonic)
    covers: int = 0


class Multipath:
    """One server's access to the LUN over redundant paths.

    Attributes:
        fenced: Why the server has lost the LUN; empty if it has not.
        stalled: The longest time without a path, in seconds.
    """

    def __init__(self, settings: MultipathSettings) -> None:
        self.settings = settings
        self.paths = [ControllerNetworkPath(address) for address in settings.paths]
        self.used: ControllerNetworkPath | None = None
        self.fenced = ""
        self.size = 0
        self.stalled = 0.0
        self.meter = IoStatistics()
        self.ready = asyncio.Event()
        self._work: dict[int, IoRequest] = {}
        self._number = 0
        self._unflushed: dict[int, IoRequest] = {}  # writes in the order in which they were acknowledged
        self._unflushed_bytes = self._acknowledged = 0
        self._powered: set[str] = set()  # power-on ids of the disks in sync at the last login
        self._no_path_since = time.monotonic()
        self._choosing = False
        self._tasks: set[asyncio.Task[None]] = set()

    # ---- input and output

    def submit(self, io_request: IoRequest) -> None:
        """Send an I/O request to the disk array, or queue the request until a network path works.

        If this server has lost its reservation of the LUN, the request fails immediately.
        """
        if self.fenced:
            io_request.done(None)
            return
        self._number += 1
        self._work[self._number] = replace(io_request, covers=self._acknowledged)
        self._send_on_active_path(self._number)

    def _send_on_active_path(self, request_number: int) -> None:
        path, work = self.used, self._work.get(request_number)
        if path is None or path.link is None or work is None:
            return
        link = path.link
        future = link.request(work.command, work.offset, work.length, work.body)
        future.add_done_callback(lambda answer: self._handle_io_reply(request_number, path, link, answer))

    def _handle_io_reply(
        self,
        request_number: int,
        path: ControllerNetworkPath,
        connection: ClientConnection,
        reply: asyncio.Future[bytes],
    ) -> None:
        error = reply.exception()
        if error is None:
            if work := self._work.pop(request_number, None):
                self.meter.record_duration(work.command, time.monotonic() - work.since)
                self._update_unflushed_writes(work)
                work.done(reply.result())
        elif isinstance(error, ArrayError) and error.code is ReplyStatus.RESERVED:
            self._fail_all_io_after_fencing(str(error))
        elif isinstance(error, ArrayError) and error.code in RETRY_CODES:
            if path.link is connection:
                self._close_path_and_fail_over(path, str(error))
        elif work := self._work.pop(request_number, None):
            log_line(
                f"{work.command.name.lower()} of {work.length or len(work.body)} bytes at {work.offset} failed: {error}"
            )
            work.done(None)

    def _update_unflushed_writes(self, completed: IoRequest) -> None:
        if completed.command is ArrayRequestType.WRITE:
            self._acknowledged += 1
            self._unflushed[self._acknowledged] = completed
            self._unflushed_bytes += len(completed.body)
            if self._unflushed_bytes - len(completed.body) <= MAX_UNFLUSHED_BYTES < self._unflushed_bytes:
                self.submit(IoRequest(ArrayRequestType.FLUSH, 0, 0, b"", lambda _: None))
        elif completed.command is ArrayRequestType.FLUSH:
            while self._unflushed and (first := next(iter(self._unflushed))) <= completed.covers:
                self._unflushed_bytes -= len(self._unflushed.pop(first).body)

    async def _resend_unflushed_writes(self, connection: ClientConnection) -> None:
        """Send the unflushed writes to the disk array again, because a disk may have lost its cache.

        The writes are sent one at a time, because two writes may change the same bytes.
        """
        if self._unflushed:
            log_line(f"disks lost power: {len(self._unflushed)} writes are repeated")
        for work in list(self._unflushed.values()):
            await await_reply(
                connection.request(ArrayRequestType.WRITE, work.offset, 0, work.body), self.settings.timing.disk
            )

    def _fail_all_io_after_fencing(self, reason: str) -> None:
        if not self.fenced:
            log_line(f"has lost the LUN: {reason}")
        self.fenced = reason
        self._fail_pending_requests()
        self.ready.set()

    def _fail_pending_requests(self) -> None:
        work, self._work = self._work, {}
        for request in work.values():
            request.done(None)

    # ---- paths

    async def run(self) -> None:
        """Monitor all network paths to the disk array, and switch paths when the active path fails.

        The method runs until its task is cancelled.
        """
        await asyncio.gather(*(self._monitor_path(path) for path in self.paths))

    def switch_path(self) -> None:
        """Move the I/O to another working path, as `multipathd switch` does. Do nothing if there is none."""
        others = [path for path in self.paths if path is not self.used and path.reaches_owning_controller]
        if self.used is not None and others:
            self._close_path_and_fail_over(self.used, "another path was requested")

    async def _monitor_path(self, path: ControllerNetworkPath) -> None:
        timing = self.settings.timing
        while True:
            try:
                if path.link is None or path.link.closed:
                    path.link = await connect(path.address, 1.0)
                    path.link.on_lost = lambda _: self._close_path_and_fail_over(path, "the connection is lost")
                params = {"initiator": self.settings.initiator}
                path.answer = await path.link.request_json(ArrayRequestType.PING, params, timing.path)
                if path is self.used and not path.reaches_owning_controller:
                    self._close_path_and_fail_over(path, "its controller no longer owns the array")
            except ArrayError as error:
                self._close_path_and_fail_over(path, str(error))
            if self.used is None and not self.fenced:
                await self._select_path()
            await asyncio.sleep(timing.ping)

    def _close_path_and_fail_over(self, path: ControllerNetworkPath, reason: str) -> None:
        if path.link is not None:
            path.link.close()
        path.link, path.answer = None, {}
        if self.used is path:
            log_line(f"leaves the path to {path.address[0]}: {reason}")
            self.used, self._no_path_since = None, time.monotonic()
            task = asyncio.get_running_loop().create_task(self._select_path())
            self._tasks.add(task)
            task.add_done_callback(self._tasks.discard)

    async def _select_path(self) -> None:
        """Select the first working path to the controller that owns the disk array.

        If no such path exists for TAKE_OVER_AFTER_S seconds, ask a controller to become the owner.
        After the `no_path` timeout, fail all pending I/O requests.
        """
        if self._choosing or self.used is not None or self.fenced:
            return
        self._choosing = True
        try:
            for path in self.paths:
                if path.reaches_owning_controller and await self._log_in_and_activate_path(path):
                    return
            no_path_s = time.monotonic() - self._no_path_since
            if no_path_s > TAKE_OVER_AFTER_S:
                await self._request_controller_failover()
            if no_path_s > self.settings.timing.no_path and self._work:
                log_line(f"no path for {no_path_s:.0f} s: input and output fail")
                self._fail_pending_requests()
        finally:
            self._choosing = False

    async def _log_in_and_activate_path(self, path: ControllerNetworkPath) -> bool:
        link = path.link
        if link is None:
            return False
        try:
            params = {"initiator": self.settings.initiator, "via": path.address[0]}
            lun = await link.request_json(ArrayRequestType.LOGIN, params, self.settings.timing.path)
            self.size, powered = int(lun["size"]), set(lun["disks"])
            if not powered <= self._powered:
                await self._resend_unflushed_writes(link)
        except ArrayError as error:
            if error.code is ReplyStatus.RESERVED:
                self._fail_all_io_after_fencing(str(error))
            else:
                self._close_path_and_fail_over(path, str(error))
            return False
        if path.link is not link:
            return False
        no_path_s = time.monotonic() - self._no_path_since
        if self.ready.is_set():
            self.stalled = max(self.stalled, no_path_s)
        self._powered = powered
        log_line(f"uses the path to {path.address[0]} after {no_path_s:.2f} s; {len(self._work)} under way")
        self.used = path
        self.ready.set()
        for number in list(self._work):
            self._send_on_active_path(number)
        return True

    async def _request_controller_failover(self) -> None:
        for path in self.paths:
            if path.is_up and path.link is not None:
                try:
                    await path.link.request_json(ArrayRequestType.MANAGE, {"op": "take-over"}, TAKE_OVER_TIMEOUT_S)
                    return
                except ArrayError as error:
                    log_line(f"{path.address[0]} does not take over: {error}")

    def report(self) -> dict[str, Any]:
        """Return the path states and I/O statistics as plain values."""
        states = [
            {
                "address": path.address[0],
                "state": "active"
                if path is self.used
                else "ready"
                if path.reaches_owning_controller
                else "standby"
                if path.is_up
                else "failed",
                "controller": path.answer.get("controller"),
            }
            for path in self.paths
        ]
        return {
            "initiator": self.settings.initiator,
            "paths": states,
            "fenced": self.fenced,
            "waiting": len(self._work),
            "longest_without_path_s": round(self.stalled, 2),
            "io": self.meter.statistics(),
        }
