"""The queues of the client pool."""

from __future__ import annotations

import asyncio
from unittest.mock import Mock

from lab.replica.workload.client_pool import Hall
from lab.replica.workload.config import Pace


def test_a_restart_clears_the_queues() -> None:
    hall = Hall("appserver-1", "run", Mock(), Pace(), [], waiting={line: asyncio.Queue() for line in ("doctor", "pay")})
    for number, line in enumerate([*hall.waiting.values()] * 2):
        line.put_nowait({"number": number})
    hall.begin_anew("seed")
    assert [line.qsize() for line in hall.waiting.values()] == [0, 0]
