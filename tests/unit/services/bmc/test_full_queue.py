"""A busy engine's queue is waited for: a BMC that gives up at once has the cluster believe that fencing failed."""

import socket
import threading
from pathlib import Path

import pytest

from lab.services.bmc.engine import UnixConnection


def test_the_bmc_waits_when_the_engine_queue_is_full(socket_folder: Path) -> None:
    path = str(socket_folder / "engine")
    with socket.socket(socket.AF_UNIX) as engine:
        engine.bind(path)
        engine.listen(0)
        waiting = socket.socket(socket.AF_UNIX)
        waiting.connect(path)
        with pytest.raises(BlockingIOError), socket.socket(socket.AF_UNIX) as impatient:
            impatient.setblocking(False)
            impatient.connect(path)
        connection = UnixConnection(path, 60)
        threading.Timer(0.2, lambda: engine.accept()[0].close()).start()
        connection.connect()
        connection.close()
        waiting.close()
