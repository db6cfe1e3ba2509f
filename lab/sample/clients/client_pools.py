"""The sample hospital's client pools."""

from contextlib import AsyncExitStack
from random import Random
from typing import Any

import httpx

from lab.core.text import _
from lab.core.wait import wait_until_async
from lab.plan.areas import HospitalArea
from lab.sample.clients.inpatients import InpatientClientPool
from lab.sample.clients.lookups import LookupClient
from lab.sample.clients.outpatients import OutpatientClientPool
from lab.sample.clients.patients import RandomRequestBodyBuilder
from lab.sample.operations import PATHS
from lab.workload.client_pool import ClientPool
from lab.workload.config import WorkloadConfig
from lab.workload.executor import RequestExecutor
from lab.workload.ledger import ClientRequestLogWriter
from lab.workload.transport import ExclusiveConnectionTransport

STICKY_COOKIES = ("HIS_CE=ce00", "HIS_CE=ce01")  # as in haproxy.cfg of the role app_server
REQUIRED_LISTS = {
    HospitalArea.OUTPATIENT: (
        "schedules",
        "registrars",
        "nurses",
        "examinations",
        "technicians",
        "cashiers",
        "pharmacists",
        "drugs",
    ),
    HospitalArea.INPATIENT: ("at_home", "registrars", "wards", "cashiers", "doctors", "examinations"),
}
POOL_CLASSES: dict[HospitalArea, type[ClientPool]] = {
    HospitalArea.OUTPATIENT: OutpatientClientPool,
    HospitalArea.INPATIENT: InpatientClientPool,
}


async def create_client_pools(
    config: WorkloadConfig, ledger: ClientRequestLogWriter, stack: AsyncExitStack
) -> list[ClientPool]:
    """Create one group of simulated clients for each application server."""
    return [await _create_pool(config, name, ledger, stack) for name in config.servers]


async def _create_pool(
    config: WorkloadConfig, server_name: str, ledger: ClientRequestLogWriter, stack: AsyncExitStack
) -> ClientPool:
    url, pace = config.servers[server_name], config.pace
    clients = [
        await stack.enter_async_context(
            httpx.AsyncClient(
                base_url=url, timeout=pace.request_timeout, trust_env=False, transport=ExclusiveConnectionTransport()
            )
        )
        for _ in range(pace.windows)
    ]
    area = HospitalArea(config.areas[server_name])
    lists = await wait_until_async(
        lambda: _fetch_reference_lists(clients[0], area),
        30,
        _("{} to return the clients' reference lists").format(server_name),
    )
    assert lists is not None
    patients = RandomRequestBodyBuilder(lists, Random(f"{config.seed} {server_name}"), pace.known_patients)
    counters = [RequestExecutor(server_name, client, ledger, pace, PATHS) for client in clients]
    lookups = LookupClient(server_name) if config.probed else None
    return POOL_CLASSES[area](
        server_name, config.run, patients, pace, counters, lookups=lookups, sticky_cookies=STICKY_COOKIES
    )


async def _fetch_reference_lists(client: httpx.AsyncClient, area: HospitalArea) -> dict[str, Any] | None:
    answer = await client.get("/api/desks")
    lists: dict[str, Any] = answer.raise_for_status().json()
    missing = [name for name in REQUIRED_LISTS[area] if not lists.get(name)]
    if missing:
        raise ValueError(f"no {', '.join(missing)}")
    return lists
