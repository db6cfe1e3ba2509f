"""A controller of the array: one of the pair owns the disks and serves the LUN, the other one waits to take over.

The owner is the one the disks obey (the highest epoch). A controller that was frozen and thaws finds itself fenced. The
two ask for each other on every network that they share, so that a broken one does not make two owners, each with a disk
of its own. The LUN belongs to the initiator that has reserved it; another takes it over when the holder is gone, or
preempts it.
"""

from __future__ import annotations

import asyncio
import json
import time
from collections.abc import Awaitable, Callable
from dataclasses import asdict
from typing import Any

from lab.core.atomic import write_atomically
from lab.services.array.assembly import DiskMissing, LastKnownMetadataVersion, take_over_disks_and_open_mirror
from lab.services.array.log import log_line
from lab.services.array.maintenance import SelfRepairingMirror
from lab.services.array.metadata import ArrayMetadataVersion, DiskSyncState
from lab.services.array.mirror import MirrorMember
from lab.services.array.settings import ControllerSettings
from lab.services.array.wire import (
    Address,
    ArrayError,
    ArrayRequest,
    ArrayRequestType,
    ClientConnection,
    ReplyStatus,
    ServerSideConnection,
    connect,
)

Values = dict[str, Any]
NVRAM = "nvram.json"
CLEAR_MARKS_EVERY = 8  # checks


class Controller:
    """One of the disk array's two controllers."""

    def __init__(self, settings: ControllerSettings) -> None:
        self.settings = settings
        self.sessions: set[ServerSideConnection] = set()
        self._mirror: SelfRepairingMirror | None = None
        self._ownership_lock = asyncio.Lock()
        self._last_seen: dict[str, float] = {}  # initiator -> monotonic time
        self._peer: Values = {}
        self._peer_seen = time.monotonic()
        self._work: dict[asyncio.Task[None], ServerSideConnection] = {}
        self._waits_since: float | None = None
        self._cut_off = False  # the disks do not let this controller own the array, however long it waits
        self.why = "not yet"
        settings.state.mkdir(parents=True, exist_ok=True)
        self._remembered = self._load_last_known_metadata_version()

    @property
    def mirror(self) -> SelfRepairingMirror | None:
        """The set of mirrored disks that this controller manages, or None while the controller is the standby."""
        return self._mirror if self._mirror is not None and not self._mirror.ended else None

    @property
    def role(self) -> str:
        """The controller's role: `owner` or `standby`."""
        return "owner" if self.mirror else "standby"

    # ---- what survives a restart

    def _load_last_known_metadata_version(self) -> LastKnownMetadataVersion:
        try:
            return LastKnownMetadataVersion(**json.loads((self.settings.state / NVRAM).read_text()))
        except (FileNotFoundError, ValueError, TypeError):
            return LastKnownMetadataVersion()

    def _save_metadata_version_if_newer(self, generation: int, epoch: int) -> None:
        if generation <= self._remembered.generation:
            return
        self._remembered = LastKnownMetadataVersion(generation, epoch)
        write_atomically(self.settings.state / NVRAM, json.dumps(asdict(self._remembered)))

    def _on_metadata_changed(self, metadata: ArrayMetadataVersion) -> None:
        self._save_metadata_version_if_newer(metadata.generation, metadata.epoch)

    # ---- owner or standby

    async def run(self) -> None:
        """Monitor the other controller, and take over the array if it fails."""
        await asyncio.gather(*map(self._monitor_other_controller, self.settings.peers), self._monitor_ownership())

    async def _monitor_other_controller(self, address: Address) -> None:
        link: ClientConnection | None = None
        while True:
            try:
                if link is None or link.closed:
                    link = await connect(address, 0.7)
                self._peer = await link.request_json(ArrayRequestType.PING, {"controller": self.settings.name}, 0.7)
                self._peer_seen = time.monotonic()
                self._save_metadata_version_if_newer(self._peer["generation"], self._peer["epoch"])
            except (ArrayError, KeyError):
                if link is not None:
                    link.close()
                link = None
            await asyncio.sleep(self.settings.timing.ping)

    async def _monitor_ownership(self) -> None:
        check_count = 0
        while True:
            check_count += 1
            try:
                await self._take_keep_or_give_up_ownership(check_count)
            except (ArrayError, OSError) as error:
                if str(error) != self.why:
                    log_line(f"does not own the array: {error}")
                self.why, self._cut_off = str(error), not isinstance(error, DiskMissing)
            await asyncio.sleep(self.settings.timing.ping)

    async def _take_keep_or_give_up_ownership(self, check_count: int) -> None:
        mirror = self.mirror
        if mirror is not None:
            if (
                self._is_peer_alive
                and self._peer.get("epoch", 0) > mirror.state.epoch
                and self._peer["role"] == "owner"
            ):
                mirror.give_up_ownership("the other controller has a higher epoch")
            elif check_count % CLEAR_MARKS_EVERY == 0:
                await mirror.clear_idle_marks()
            return
        if not self._is_peer_alive:
            await self.become_active_controller("the other controller does not answer")
        elif self._peer.get("role") == "owner":
            self._waits_since = None
        elif self._peer and (self.settings.preferred or self._peer["cut_off"]):
            await self.become_active_controller("the array has no owner")

    @property
    def _is_peer_alive(self) -> bool:
        return time.monotonic() - self._peer_seen < self.settings.timing.peer

    async def become_active_controller(self, reason: str) -> None:
        """Make this controller the active controller (owner) of the disk array, and start the disks' recovery.

        `reason` is the reason to log. Raises ArrayError if the required up-to-date disks are not available.
        """
        async with self._ownership_lock:
            if self.mirror is not None:
                return
            begin = time.monotonic()
            mirror = await take_over_disks_and_open_mirror(
                self.settings, self._remembered, allow_degraded=self._has_wait_for_missing_disks_expired(begin)
            )
            self._waits_since = None
            mirror.on_change = self._on_metadata_changed
            self._on_metadata_changed(mirror.state)
            self._mirror, self.why, self._cut_off = mirror, "", False
            self._last_seen = {mirror.state.reserved_by: begin}
            mirror.start_recovery()
            states = ", ".join(member.state for member in mirror.members)
            log_line(
                f"owns the array ({reason}) at epoch {mirror.state.epoch} after "
                f"{time.monotonic() - begin:.2f} s: {states}"
            )

    def _has_wait_for_missing_disks_expired(self, now: float) -> bool:
        """Return whether the controller has waited long enough for disks that do not answer yet.

        The first call starts the timer. After the timeout, the controller may run without those disks.
        """
        self._waits_since = self._waits_since or now
        return now - self._waits_since > self.settings.timing.disks_start

    # ---- requests

    def handle(self, session: ServerSideConnection, request: ArrayRequest) -> None:
        """Start a background task that answers an I/O, login, ping or management request to this controller."""
        task = asyncio.get_running_loop().create_task(self._answer_request(session, request))
        self._work[task] = session
        task.add_done_callback(self._work.pop)

    async def _answer_request(self, session: ServerSideConnection, request: ArrayRequest) -> None:
        try:
            session.reply(request.tag, body=await self._dispatch(session, request))
        except ArrayError as error:
            session.reply_with_error(request.tag, error)
        except Exception as error:  # a defect of ours must not leave the initiator waiting for ever
            log_line(f"defect: {error!r}")
            session.reply_with_error(request.tag, ArrayError(ReplyStatus.IO, repr(error)))

    async def _dispatch(self, session: ServerSideConnection, request: ArrayRequest) -> bytes:
        if request.command in (ArrayRequestType.READ, ArrayRequestType.WRITE, ArrayRequestType.FLUSH):
            return await self._serve_lun_io(session, request)
        params = request.parse_json_body()
        if request.command == ArrayRequestType.PING:
            return json.dumps(self._build_ping_reply(params)).encode()
        if request.command == ArrayRequestType.LOGIN:
            return json.dumps(await self._log_in_initiator(session, params)).encode()
        return json.dumps(await self._run_management_command(params)).encode()

    async def _serve_lun_io(self, session: ServerSideConnection, request: ArrayRequest) -> bytes:
        mirror = self._get_mirror_or_raise_not_owner()
        if session.closed or session.granted.get("epoch") != mirror.state.epoch:
            raise ArrayError(ReplyStatus.NOT_OWNER, "log in again")
        if session.granted["initiator"] != mirror.state.reserved_by:
            raise ArrayError(ReplyStatus.RESERVED, f"reserved by {mirror.state.reserved_by or 'no server'}")
        if request.command == ArrayRequestType.READ:
            return await mirror.read(request.offset, request.length)
        if request.command == ArrayRequestType.WRITE:
            await mirror.write(request.offset, request.body)
        else:
            await mirror.flush()
        return b""

    def _get_mirror_or_raise_not_owner(self) -> SelfRepairingMirror:
        if self.mirror is None:
            raise ArrayError(ReplyStatus.NOT_OWNER, self.why or "the other controller owns the array")
        return self.mirror

    def _build_ping_reply(self, params: Values) -> Values:
        if "initiator" in params:
            self._last_seen[params["initiator"]] = time.monotonic()
        state = {**asdict(self._remembered), "cut_off": self._cut_off}
        return {"controller": self.settings.name, "role": self.role, **state}

    async def _log_in_initiator(self, session: ServerSideConnection, params: Values) -> Values:
        """Log in the database server (initiator) that has reserved the LUN.

        Its other sessions are closed, so that their old requests cannot be applied later.
        """
        mirror = self._get_mirror_or_raise_not_owner()
        initiator = str(params.get("initiator", ""))
        if not initiator or initiator != mirror.state.reserved_by:
            raise ArrayError(ReplyStatus.RESERVED, f"reserved by {mirror.state.reserved_by or 'no server'}")
        await self._end_sessions(lambda other: other is not session)
        session.granted = {"initiator": initiator, "epoch": mirror.state.epoch, "via": params.get("via", "")}
        self._last_seen[initiator] = time.monotonic()
        return {"size": mirror.size, "disks": [member.started for member in mirror.in_sync_disks]}

    # ---- management

    async def _run_management_command(self, params: Values) -> Values:
        operations: dict[str, Callable[[Values], Awaitable[Values]]] = {
            "status": self._status,
            "take-over": self._take_over_on_request,
            "reserve": self._reserve_lun,
            "release": self._release_lun,
            "replace": self._replace_disk,
            "rebuild-rate": self._set_rebuild_rate,
            "scrub": self._scrub_mirror,
        }
        if params.get("op") not in operations:
            raise ArrayError(ReplyStatus.BAD_REQUEST, f"a controller cannot {params.get('op')!r}")
        return await operations[params["op"]](params)

    async def _take_over_on_request(self, _: Values) -> Values:
        await self.become_active_controller("asked to")
        return {"role": self.role}

    async def _reserve_lun(self, params: Values) -> Values:
        """Reserve the LUN for the database server named in `params["initiator"]`.

        Like a SCSI-3 persistent reservation, it never lapses: this raises ArrayError if another server holds it.
        `params["preempt"]` takes it by force, and `params["if_silent_s"]` from a holder that was silent for so long.
        """
        mirror, initiator = self._get_mirror_or_raise_not_owner(), str(params["initiator"])
        holder = mirror.state.reserved_by
        if holder not in ("", initiator):
            silent_s = time.monotonic() - self._last_seen.get(holder, 0.0)
            if not params.get("preempt") and silent_s < float(params.get("if_silent_s", "inf")):
                raise ArrayError(ReplyStatus.RESERVED, f"reserved by {holder}, seen {silent_s:.1f} s ago")
        if holder != initiator:
            await mirror.update_metadata(reserved_by=initiator)
            await self._end_sessions(lambda session: session.granted["initiator"] != initiator)
            log_line(f"reserved by {initiator}, before by {holder or 'no server'}")
        self._last_seen[initiator] = time.monotonic()
        return {"reserved_by": initiator, "before": holder}

    async def _release_lun(self, params: Values) -> Values:
        mirror = self._get_mirror_or_raise_not_owner()
        if mirror.state.reserved_by == params["initiator"]:
            await mirror.update_metadata(reserved_by="")
            await self._end_sessions(lambda _: True)
        return {"reserved_by": mirror.state.reserved_by}

    async def _end_sessions(self, matches: Callable[[ServerSideConnection], bool]) -> None:
        """Close the logged-in sessions for which `matches` is True, and wait until their requests finish.

        The wait also covers running requests of matching sessions that have already disconnected.
        """
        pending = [task for task, session in self._work.items() if session.granted and matches(session)]
        for session in list(self.sessions):
            if session.granted and matches(session):
                session.close()
        if pending:
            await asyncio.wait(pending)

    async def _replace_disk(self, params: Values) -> Values:
        mirror = self._get_mirror_or_raise_not_owner()
        slot = int(params["slot"])
        if not 0 <= slot < len(mirror.members):
            raise ArrayError(ReplyStatus.BAD_REQUEST, f"there is no slot {slot}")
        return {"slot": slot, "serial": await mirror.replace_disk(slot)}

    async def _set_rebuild_rate(self, params: Values) -> Values:
        mirror, rate = self._get_mirror_or_raise_not_owner(), int(params["bytes_per_s"])
        if rate < 0:
            raise ArrayError(ReplyStatus.BAD_REQUEST, f"a rebuild cannot copy {rate} bytes a second")
        mirror.rebuild_rate = rate
        return {"bytes_per_s": rate}

    async def _scrub_mirror(self, _: Values) -> Values:
        return dict(await self._get_mirror_or_raise_not_owner().verify_and_repair_disks())

    async def _status(self, _: Values) -> Values:
        """Return the controller's status.

        The key `health` has the health of the array, or "standby" if this controller does not own the array.
        """
        mirror = self.mirror
        status: Values = {
            "controller": self.settings.name,
            "role": self.role,
            "peer": "answers" if self._is_peer_alive else "silent",
            "why": self.why,
        }
        if mirror is None:
            return {**status, "health": "standby"}
        silent_s = time.monotonic() - self._last_seen.get(mirror.state.reserved_by, 0.0)
        paths = [session.granted for session in self.sessions if session.granted]
        return {**status, **_describe_mirror_health(mirror), "holder_silent_s": round(silent_s, 2), "paths": paths}


def _describe_mirror_health(mirror: SelfRepairingMirror) -> Values:
    disks = [
        {
            "slot": member.slot,
            "serial": member.serial,
            "state": member.state,
            "why": member.why,
            "lag_s": round(member.lateness.total_lag_s, 3),
            "io": member.meter.statistics(),
            **_estimate_rebuild_progress(member, mirror.size),
        }
        for member in mirror.members
    ]
    states = {member.state for member in mirror.members}
    health = (
        "healthy"
        if states == {DiskSyncState.IN_SYNC}
        else "rebuilding"
        if DiskSyncState.REBUILDING in states
        else "degraded"
    )
    return {
        "health": health,
        "epoch": mirror.state.epoch,
        "generation": mirror.state.generation,
        "reserved_by": mirror.state.reserved_by,
        "disks": disks,
        "regions_to_resync": mirror.to_resync,
        "corrected": mirror.corrected,
        "size": mirror.size,
    }


def _estimate_rebuild_progress(member: MirrorMember, size: int) -> Values:
    """Return a rebuild's progress in per cent and its estimated remaining seconds."""
    if member.state is not DiskSyncState.REBUILDING:
        return {"rebuilt": None, "left_s": None}
    copied, seconds = member.rebuilt_to - member.rebuild_from, time.monotonic() - member.rebuild_since
    remaining_s = round((size - member.rebuilt_to) * seconds / copied, 1) if copied else None
    return {"rebuilt": round(100 * member.rebuilt_to / size, 1), "left_s": remaining_s}
