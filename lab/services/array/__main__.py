"""`python -m lab.services.array disk|controller|host SETTINGS` serves; `… ask ADDRESS,… OPERATION [NAME=VALUE…]`
manages; `… format IMAGE FOLDER…` makes disks with the image's content.

A database server's Python may be 3.9: what only the array's own servers need is imported where it is needed.

Exit status: 0 done; 1 refused or failed, with one line; 2 wrong usage or settings.
"""

from __future__ import annotations

import asyncio
import contextlib
import json
import signal
import sys
from collections.abc import Callable, Coroutine
from pathlib import Path
from typing import Any

from lab.services.array.console import ask_owner, every_status
from lab.services.array.export import LunFile
from lab.services.array.log import say
from lab.services.array.loop_device import hold
from lab.services.array.paths import Multipath
from lab.services.array.settings import (
    BadSettings,
    HostSettings,
    address,
    controller_settings,
    disk_settings,
    host_settings,
    read_document,
)
from lab.services.array.systemd import notify
from lab.services.array.wire import ArrayError, Service, listen

REPORT_EVERY = 0.5
PATIENCE = 30.0  # seconds until the first path


async def _serve(service: Service, addresses: tuple[tuple[str, int], ...], *more: Coroutine[Any, Any, None]) -> None:
    for one in addresses:
        await listen(service, one)
    notify("READY=1")
    await asyncio.gather(*more, asyncio.Event().wait())


def _disk(path: Path) -> Coroutine[Any, Any, None]:
    from lab.services.array.block_store import Platters
    from lab.services.array.disk import Disk

    settings = disk_settings(read_document(path))
    disk = Disk(Platters(settings.folder, settings.size))
    say(f"disk {disk.platters.identity.serial}, epoch {disk.platters.identity.epoch}")
    return _serve(disk, settings.listen)


def _controller(path: Path) -> Coroutine[Any, Any, None]:
    from lab.services.array.controller import Controller

    settings = controller_settings(read_document(path))
    controller = Controller(settings)
    return _serve(controller, settings.listen, controller.run())


async def _host(path: Path) -> None:
    settings = host_settings(read_document(path))
    multipath, gone = Multipath(settings), asyncio.Event()
    watching = asyncio.ensure_future(multipath.run())
    try:
        await asyncio.wait_for(multipath.ready.wait(), PATIENCE)
    except asyncio.TimeoutError:  # noqa: UP041  the same from 3.11 on
        raise ArrayError.unreachable("no path leads to the controller that owns the array") from None
    if multipath.fenced:
        raise ArrayError.unreachable(multipath.fenced)
    LunFile(multipath, settings.device, gone.set).mount()
    loop_device, _keeper = await hold(settings.device)
    _report(settings, multipath, loop_device)
    notify("READY=1")
    while not gone.is_set():
        _report(settings, multipath, loop_device)
        with contextlib.suppress(asyncio.TimeoutError):
            await asyncio.wait_for(gone.wait(), REPORT_EVERY)
    watching.cancel()


def _report(settings: HostSettings, multipath: Multipath, loop_device: str) -> None:
    beside = settings.report.with_suffix(".new")
    beside.write_text(json.dumps({**multipath.report(), "loop": loop_device}))
    beside.replace(settings.report)


async def _ask(words: list[str]) -> None:
    addresses = tuple(map(address, words[0].split(",")))
    if words[1] == "status":
        print(json.dumps(await every_status(addresses)))
        return
    values = dict(word.split("=", 1) for word in words[2:])
    print(json.dumps(await ask_owner(addresses, {"op": words[1], **values})))


SERVERS: dict[str, Callable[[Path], Coroutine[Any, Any, None]]] = {
    "disk": _disk,
    "controller": _controller,
    "host": _host,
}


def main(words: list[str]) -> int:
    """The command line."""
    try:
        if words[:1] == ["ask"] and len(words) >= 3:
            asyncio.run(_ask(words[1:]))
        elif words[:1] == ["format"] and len(words) >= 3:
            from lab.services.array.disk_format import format_disks

            format_disks(Path(words[1]), [Path(word) for word in words[2:]])
        elif len(words) == 2 and words[0] in SERVERS:
            signal.signal(signal.SIGTERM, lambda *_: sys.exit(0))
            asyncio.run(SERVERS[words[0]](Path(words[1])))
        else:
            print(__doc__, file=sys.stderr)
            return 2
    except (BadSettings, ValueError) as error:
        say(f"bad settings: {error}")
        return 2
    except (ArrayError, OSError) as error:
        say(str(error))
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
