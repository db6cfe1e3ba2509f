"""The workload process, kept separate so that the lab does not disturb the clients' timing.

Standard input carries the configuration, then one control message per line. The process exits when the input ends.
"""

import asyncio
import sys
from collections.abc import Sequence
from contextlib import AsyncExitStack, suppress
from itertools import cycle, islice

from lab.core.errors import TimedOut
from lab.core.text import _
from lab.core.wait import deliberate_sleep_async, wait_until_async
from lab.results.history import PROBE
from lab.workload.client_pool import ClientGroup, ClientPool, PoolFactory
from lab.workload.config import (
    AbandonVisitsMessage,
    PauseClientsMessage,
    RedirectClientsMessage,
    ResumeClientsMessage,
    RushMessage,
    RushPhase,
    UseProgramMessage,
    WorkloadConfig,
    parse_message,
    parse_workload_config_json,
)
from lab.workload.ledger import WRITE_ERROR, ClientRequestLogWriter

PAUSED = "resting"  # printed when the clients have paused
RUSH_VISITS = 3
DRAIN_TIMEOUT_S = 6.0  # seconds in which requests already sent may still be answered


async def run_clients(
    config: WorkloadConfig, stop_event: asyncio.Event, control_messages: asyncio.Queue[str], create_pools: PoolFactory
) -> None:
    """Run the simulated clients until the event `stop_event` is set, then wait for pending requests.

    `create_pools` is the function that creates the clients. `control_messages` is a queue of control messages that
    pause, resume or redirect the clients.
    """

    def report_and_stop(error: OSError) -> None:
        print(f"{WRITE_ERROR}{error}", flush=True)  # standard error goes to the same disk
        stop_event.set()

    ledger = ClientRequestLogWriter(config.history, config.epoch, on_error=report_and_stop)
    try:
        async with AsyncExitStack() as stack:
            pools = await create_pools(config, ledger, stack)
            async with AsyncExitStack() as opened:
                for pool in pools:
                    await opened.enter_async_context(pool.open())
                reader = asyncio.create_task(_handle_control_messages(pools, ledger, control_messages, config.seed))
                groups = {pool.name: pool for pool in pools if config.probed and isinstance(pool, ClientPool)}
                for pool in groups.values():
                    opened.callback(asyncio.create_task(_send_availability_probes(pool, ledger)).cancel)
                await stop_event.wait()
                reader.cancel()
                await _pause_clients(pools, ledger)
    finally:
        ledger.close()


async def _send_availability_probes(pool: ClientPool, ledger: ClientRequestLogWriter) -> None:
    """Send test requests at a fixed rate to measure whether the service is available.

    The requests use the clients' connections, so they go to the server that the clients are using.
    """
    async with asyncio.TaskGroup() as requests:
        for number, executor in enumerate(cycle(pool.executors)):
            await ledger.working.wait()
            requests.create_task(executor.probe(f"{pool.name} {PROBE}", f"{pool.run}-{pool.name}-p{number}"))
            await deliberate_sleep_async(pool.pace.probe_interval)


async def _handle_control_messages(
    pools: Sequence[ClientGroup], ledger: ClientRequestLogWriter, control_messages: asyncio.Queue[str], seed: int
) -> None:
    while True:
        match parse_message(await control_messages.get()):
            case RedirectClientsMessage() as notice:
                for pool in pools:
                    pool.redirect(notice)
            case UseProgramMessage() as move:
                for pool in pools:
                    pool.use_program(move)
            case AbandonVisitsMessage(lost_keys):
                for pool in pools:
                    pool.abandon_visits(lost_keys)
            case RushMessage(phase):
                _rush([pool for pool in pools if isinstance(pool, ClientPool)], phase)
            case PauseClientsMessage(is_over):
                await _pause_clients(pools, ledger)
                if is_over:
                    ledger.close()
                print(PAUSED, flush=True)
            case ResumeClientsMessage() as page:
                for place, pool in enumerate(pools):
                    pool.run = page.run
                    if isinstance(pool, ClientPool):
                        pool.spread_over_programs()
                    if page.seed != seed:
                        pool.reseed_and_clear_visit_queues(f"{page.seed} {place}")
                seed = page.seed
                ledger.close()
                ledger.rotate(page.history, page.epoch)


def _rush(pools: Sequence[ClientPool], phase: RushPhase) -> None:
    """Share the extra visits among the pools. Those that take payments come first: a doubled one does most harm."""
    chosen = [pool for pool in pools if pool.payment_line] or [pool for pool in pools if pool.writes]
    for pool in islice(cycle(chosen), RUSH_VISITS):
        if phase == RushPhase.QUEUE:
            pool.queue_rush_visit()
        else:
            pool.serve_rush_visits()


async def _pause_clients(pools: Sequence[ClientGroup], ledger: ClientRequestLogWriter) -> None:
    """Pause the clients, and wait for pending requests."""
    ledger.working.clear()
    with suppress(TimedOut):
        await wait_until_async(
            lambda: _has_no_pending_requests(pools), DRAIN_TIMEOUT_S, _("the clients to finish"), interval=0.05
        )


async def _has_no_pending_requests(pools: Sequence[ClientGroup]) -> bool:
    return not any(pool.pending_requests for pool in pools)


async def main(create_pools: PoolFactory) -> None:
    """Run the simulated clients until standard input is closed.

    The first input line is the configuration, and later lines are control messages. `create_pools` is the
    function that creates the clients.
    """
    # A thread that reads the input would keep the process alive after its clients have stopped.
    lines = asyncio.StreamReader(limit=sys.maxsize)
    await asyncio.get_running_loop().connect_read_pipe(lambda: asyncio.StreamReaderProtocol(lines), sys.stdin)
    config = parse_workload_config_json((await lines.readline()).decode())
    closed = asyncio.Event()
    notices = asyncio.Queue[str]()

    async def read() -> None:
        async for line in lines:
            notices.put_nowait(line.decode())

    reader = asyncio.create_task(read())
    reader.add_done_callback(lambda _: closed.set())
    await run_clients(config, closed, notices, create_pools)
