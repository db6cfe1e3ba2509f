"""The desks' own process. The first line of standard input has its orders, each further line a notice; the desks close
when the input ends.

In a separate process, nothing else on this machine disturbs the desks' timing, and they never outlive the rehearsal
that opened them.
"""

from __future__ import annotations

import asyncio
import sys
from collections.abc import Sequence
from contextlib import AsyncExitStack, suppress
from itertools import cycle

from lab.core.errors import TimedOut
from lab.core.plugins import load_plugin
from lab.core.text import Text
from lab.core.wait import pace_async, wait_until_async
from lab.plan.areas import PROBE_INTERVAL_S
from lab.replica.workload.client_pool import Furnish, Hall, WorkloadPlugin
from lab.replica.workload.config import Notice, Orders, Page, Rest, read_notice, read_orders
from lab.replica.workload.ledger import Ledger
from lab.results.history import PROBE

RESTING = "resting"  # said on standard output
CLOSING_TIME = 6.0  # seconds in which requests already sent may still be answered


async def work(orders: Orders, closed: asyncio.Event, notices: asyncio.Queue[str], furnish: Furnish) -> None:
    """Keep the desks open until `closed`; requests already sent may then still be answered. notices: what
    `lab.replica.workload.config.read_notice` reads. furnish: makes the desks."""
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


async def main(furnish: Furnish | None = None) -> None:
    """Read the orders, open the desks, close them when standard input ends. furnish: by default the plug-in's."""
    orders = read_orders(sys.stdin.readline())
    closed, notices, loop = asyncio.Event(), asyncio.Queue[str](), asyncio.get_running_loop()

    def read() -> None:
        for line in sys.stdin:
            loop.call_soon_threadsafe(notices.put_nowait, line)

    loop.run_in_executor(None, read).add_done_callback(lambda _: closed.set())
    await work(orders, closed, notices, furnish or load_plugin(WorkloadPlugin).furnish)


if __name__ == "__main__":
    asyncio.run(main())
