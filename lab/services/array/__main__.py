"""The disk array's command line: `python -m lab.services.array COMMAND`.

disk|controller|host SETTINGS            run a service; SIGUSR1 moves a host's I/O to another path
ask ADDRESS,… OPERATION [NAME=VALUE…]    send a management request
format IMAGE FOLDER…                     create disks with the image's content

Exit status: 0 done; 1 refused or failed, with one line; 2 wrong usage or settings.
Modules that only the array's servers need are imported late, because a database server may have Python 3.9.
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

from lab.core.atomic import write_atomically
from lab.services.array.console import controller_statuses, send_to_owning_controller
from lab.services.array.export import FuseLunFile
from lab.services.array.log import log_line
from lab.services.array.loop_device import attach_loop_device
from lab.services.array.paths import Multipath
from lab.services.array.settings import (
    BadSettings,
    MultipathSettings,
    parse_address,
    parse_controller_settings,
    parse_disk_settings,
    parse_multipath_settings,
    read_settings_json,
)
from lab.services.array.systemd import notify
from lab.services.array.wire import ArrayError, ArrayRequestHandler, listen

REPORT_INTERVAL_S = 0.5
FIRST_PATH_TIMEOUT_S = 30.0


async def _serve(
    service: ArrayRequestHandler, addresses: tuple[tuple[str, int], ...], *tasks: Coroutine[Any, Any, None]
) -> None:
    for endpoint in addresses:
        await listen(service, endpoint)
    notify("READY=1")
    await asyncio.gather(*tasks, asyncio.Event().wait())


def _run_disk_service(path: Path) -> Coroutine[Any, Any, None]:
    from lab.services.array.block_store import DiskBlockStore
    from lab.services.array.disk import DiskNetworkService

    settings = parse_disk_settings(read_settings_json(path))
    disk = DiskNetworkService(DiskBlockStore(settings.folder, settings.size))
    log_line(f"disk {disk.platters.identity.serial}, epoch {disk.platters.identity.epoch}")
    return _serve(disk, settings.listen)


def _run_controller_service(path: Path) -> Coroutine[Any, Any, None]:
    from lab.services.array.controller import Controller

    settings = parse_controller_settings(read_settings_json(path))
    controller = Controller(settings)
    return _serve(controller, settings.listen, controller.run())


async def _run_multipath_service(path: Path) -> None:
    settings = parse_multipath_settings(read_settings_json(path))
    multipath, unmounted = Multipath(settings), asyncio.Event()
    monitor = asyncio.ensure_future(multipath.run())
    asyncio.get_running_loop().add_signal_handler(signal.SIGUSR1, multipath.switch_path)
    try:
        await asyncio.wait_for(multipath.ready.wait(), FIRST_PATH_TIMEOUT_S)
    except asyncio.TimeoutError:  # noqa: UP041  the same from 3.11 on
        raise ArrayError.unreachable("no path leads to the controller that owns the array") from None
    if multipath.fenced:
        raise ArrayError.unreachable(multipath.fenced)
    FuseLunFile(multipath, settings.device, unmounted.set).mount()
    loop_device, _keeper = await attach_loop_device(settings.device)
    _write_multipath_report(settings, multipath, loop_device)
    notify("READY=1")
    while not unmounted.is_set():
        _write_multipath_report(settings, multipath, loop_device)
        with contextlib.suppress(asyncio.TimeoutError):
            await asyncio.wait_for(unmounted.wait(), REPORT_INTERVAL_S)
    monitor.cancel()


def _write_multipath_report(settings: MultipathSettings, multipath: Multipath, loop_device: str) -> None:
    write_atomically(settings.report, json.dumps({**multipath.report(), "loop": loop_device}))


async def _run_management_command(arguments: list[str]) -> None:
    addresses = tuple(map(parse_address, arguments[0].split(",")))
    if arguments[1] == "status":
        print(json.dumps(await controller_statuses(addresses)))
        return
    values = dict(argument.split("=", 1) for argument in arguments[2:])
    print(json.dumps(await send_to_owning_controller(addresses, {"op": arguments[1], **values})))


SERVERS: dict[str, Callable[[Path], Coroutine[Any, Any, None]]] = {
    "disk": _run_disk_service,
    "controller": _run_controller_service,
    "host": _run_multipath_service,
}


def main(arguments: list[str]) -> int:
    """Run the command line, and return the exit status."""
    try:
        if arguments[:1] == ["ask"] and len(arguments) >= 3:
            asyncio.run(_run_management_command(arguments[1:]))
        elif arguments[:1] == ["format"] and len(arguments) >= 3:
            from lab.services.array.disk_format import create_disks_from_lun_image

            create_disks_from_lun_image(Path(arguments[1]), [Path(argument) for argument in arguments[2:]])
        elif len(arguments) == 2 and arguments[0] in SERVERS:
            signal.signal(signal.SIGTERM, lambda *_: sys.exit(0))
            asyncio.run(SERVERS[arguments[0]](Path(arguments[1])))
        else:
            print(__doc__, file=sys.stderr)
            return 2
    except (BadSettings, ValueError) as error:
        log_line(f"bad settings: {error}")
        return 2
    except (ArrayError, OSError) as error:
        log_line(str(error))
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
