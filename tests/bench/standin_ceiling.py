"""How near to psycopg's single rows any server in between could come on this machine.

psycopg through a relay that only copies bytes tells what one process more costs; the processor time of both drivers
tells what Oracle's takes more than psycopg, whatever answers it.
"""

from __future__ import annotations

import time
from dataclasses import dataclass
from statistics import median
from typing import Any

from tests.bench import standin_loads as loads


@dataclass(frozen=True)
class Turn:
    """Seconds per query, elapsed or driver CPU, for psycopg (direct and relayed) and Oracle's driver."""

    plain: float
    relayed: float
    plain_driver: float
    oracle_driver: float


def take_turn(ours: Any, plain: Any, relayed: Any) -> Turn:
    """Time queries on Oracle's driver, and on psycopg directly and through the relay."""
    straight, plain_driver = _timed(plain, "%s")
    through, _ = _timed(relayed, "%s")
    _, oracle_driver = _timed(ours, ":")
    return Turn(straight, through, plain_driver, oracle_driver)


def _timed(connection: Any, mark: str) -> tuple[float, float]:
    begin = time.process_time()
    rate = loads.single_rows(connection, mark)
    return 1 / rate, (time.process_time() - begin) / loads.QUERIES


def ceiling_figures(turns: list[Turn], wanted: float) -> dict[str, float]:
    """Return the medians of the turns.

    plain, relayed: queries a second; ratio: of psycopg to itself through the relay; *_driver_us: processor time of a
    query in the driver; best: what Oracle's driver would reach of psycopg's rate through the relay; room_us: what a
    server that does more than the relay may take for a query to be at the ratio wanted.
    """
    return {
        "plain": round(median(1 / turn.plain for turn in turns), 1),
        "relayed": round(median(1 / turn.relayed for turn in turns), 1),
        "ratio": round(median(turn.plain / turn.relayed for turn in turns), 2),
        "plain_driver_us": round(median(1e6 * turn.plain_driver for turn in turns), 1),
        "oracle_driver_us": round(median(1e6 * turn.oracle_driver for turn in turns), 1),
        "best": round(median(turn.plain / _least(turn) for turn in turns), 2),
        "room_us": round(median(1e6 * (turn.plain / wanted - _least(turn)) for turn in turns), 1),
    }


def _least(turn: Turn) -> float:
    """Return seconds of a query of Oracle's driver through a server that takes no longer than the relay."""
    return turn.relayed + max(turn.oracle_driver - turn.plain_driver, 0.0)


def ceiling_lines(figures: dict[str, float], wanted: float) -> list[str]:
    """Format the results as lines of text."""
    return [
        f"psycopg through a relay that only copies {figures['relayed']:.0f}/s, directly {figures['plain']:.0f}/s, "
        f"ratio {figures['ratio']:.2f}",
        f"a query takes Oracle's driver {figures['oracle_driver_us']:.0f} us and psycopg "
        f"{figures['plain_driver_us']:.0f} us of processor time",
        f"through that relay Oracle's driver would reach a ratio of {figures['best']:.2f}; for {wanted:g} a server may "
        f"work {figures['room_us']:.0f} us on a query",
    ]
