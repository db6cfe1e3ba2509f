"""The desks' own process. The first line of standard input has its orders, each further line a notice; the desks close
when the input ends.

In a separate process, nothing else on this machine disturbs the desks' timing, and they never outlive the rehearsal
that opened them.
"""

from __future__ import annotations

import asyncio
import sys
from collections.abc import Awaitable, Callable, Sequence
from contextlib import AsyncExitStack, suppress
from itertools import cycle
from random import Random
from typing import Any

import httpx

from lab.errors import TimedOut
from lab.history import PROBE
from lab.text import Text
from lab.waiting import pace_async, wait_until_async
from lab.workload.areas import PROBE_INTERVAL_S, Area
from lab.workload.counter import Counter
from lab.workload.hall import Hall
from lab.workload.inpatients import Inpatients
from lab.workload.ledger import Ledger
from lab.workload.lookups import LookupClient
from lab.workload.orders import Notice, Orders, Page, Rest, read_notice, read_orders
from lab.workload.outpatients import Outpatients
from lab.workload.patients import Patients

RESTING = "resting"  # said on standard output
CLOSING_TIME = 6.0  # seconds in which requests already sent may still be answered
LISTS = {
    Area.OUTPATIENT: (
        "schedules",
        "registrars",
        "nurses",
        "examinations",
        "technicians",
        "cashiers",
        "pharmacists",
        "drugs",
    ),
    Area.INPATIENT: ("at_home", "registrars", "wards", "cashiers", "doctors", "examinations"),
}
HALLS: dict[Area, type[Hall]] = {Area.OUTPATIENT: Outpatients, Area.INPATIENT: Inpatients}
Furnish = Callable[[Orders, Ledger, AsyncExitStack], Awaitable[list[Hall]]]


async def hospital(orders: Orders, ledger: Ledger, stack: AsyncExitStack) -> list[Hall]:
    """The desks of every application server."""
    return [await _hall(orders, name, ledger, stack) for name in orders.servers]


async def work(orders: Orders, closed: asyncio.Event, notices: asyncio.Queue[str], furnish: Furnish = hospital) -> None:
    """Keep the desks open until `closed`; requests already sent may then still be answered. notices: what
    `lab.workload.orders.read_notice` reads. furnish: makes the desks."""
    ledger = Ledger(orders.history, orders.epoch)
    try:
        async with AsyncExitStack() as stack:
            halls = await furnish(orders, ledger, stack)
            async with AsyncExitStack() as opened:
                for hall in halls:
                    await opened.enter_async_context(hall.open())
                reading = asyncio.create_task(_read_notices(halls, ledger, notices, orders.seed))
                groups = {hall.name: hall for hall in halls if orders.probed}
                for hall in groups.values():
                    opened.callback(asyncio.create_task(_probe(hall, ledger)).cancel)
                await closed.wait()
                reading.cancel()
                await _rest(halls, ledger)
    finally:
        ledger.close()


async def _probe(hall: Hall, ledger: Ledger) -> None:
    """Send probes at a fixed rate, whatever the answers. They use the clients' connections, and so their address."""
    async with asyncio.TaskGroup() as requests:
        for number, counter in enumerate(cycle(hall.counters)):
            await ledger.working.wait()
            requests.create_task(counter.probe(f"{hall.name} {PROBE}", f"{hall.run}-{hall.name}-p{number}"))
            await pace_async(PROBE_INTERVAL_S)


async def _read_notices(halls: Sequence[Hall], ledger: Ledger, notices: asyncio.Queue[str], seed: int) -> None:
    while True:
        match read_notice(await notices.get()):
            case Notice() as notice:
                for counter in (one for hall in halls if hall.name == notice.desks_of for one in hall.counters):
                    counter.move(notice.server, notice.url)
            case Rest():
                await _rest(halls, ledger)
                ledger.close()
                print(RESTING, flush=True)
            case Page() as page:
                for place, hall in enumerate(halls):
                    hall.run = page.run
                    if page.seed != seed:
                        hall.begin_anew(f"{page.seed} {place}")
                seed = page.seed
                ledger.go_on_in(page.history, page.epoch)


async def _rest(halls: Sequence[Hall], ledger: Ledger) -> None:
    """Serve no more patients; requests that were already sent may still be answered."""
    ledger.working.clear()
    with suppress(TimedOut):
        await wait_until_async(
            lambda: _idle(halls), CLOSING_TIME, Text("the desks to finish", "各窗口办完业务"), interval=0.05
        )


async def _idle(halls: Sequence[Hall]) -> bool:
    return not any(counter.in_flight for hall in halls for counter in hall.counters)


async def _hall(orders: Orders, name: str, ledger: Ledger, stack: AsyncExitStack) -> Hall:
    url, pace = orders.servers[name], orders.pace
    clients = [
        await stack.enter_async_context(httpx.AsyncClient(base_url=url, timeout=pace.request_timeout, trust_env=False))
        for _ in range(pace.windows)
    ]
    area = orders.area(name)
    lists = await wait_until_async(
        lambda: _lists(clients[0], area),
        30,
        Text("{} to tell its desks what they need", "{} 返回窗口所需的数据").format(name),
    )
    assert lists is not None
    patients = Patients(lists, Random(f"{orders.seed} {name}"), pace.known_patients)
    counters = [Counter(name, client, ledger, pace) for client in clients]
    return HALLS[area](
        name, orders.run, patients, pace, counters, lookups=LookupClient(name) if orders.probed else None
    )


async def _lists(client: httpx.AsyncClient, area: Area) -> dict[str, Any] | None:
    answer = await client.get("/api/desks")
    lists: dict[str, Any] = answer.raise_for_status().json()
    missing = [name for name in LISTS[area] if not lists.get(name)]
    if missing:
        raise ValueError(f"no {', '.join(missing)}")
    return lists


async def main(furnish: Furnish = hospital) -> None:
    """Read the orders, open the desks, close them when standard input ends."""
    orders = read_orders(sys.stdin.readline())
    closed, notices, loop = asyncio.Event(), asyncio.Queue[str](), asyncio.get_running_loop()

    def read() -> None:
        for line in sys.stdin:
            loop.call_soon_threadsafe(notices.put_nowait, line)

    loop.run_in_executor(None, read).add_done_callback(lambda _: closed.set())
    await work(orders, closed, notices, furnish)


if __name__ == "__main__":
    asyncio.run(main())
