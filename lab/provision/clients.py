"""The workload process for a site's operations.

SQL operations go to the database. The users of a locustfile send their requests to the application servers.
"""

import asyncio
import json
import logging
from collections.abc import Mapping
from contextlib import AsyncExitStack
from dataclasses import dataclass, field, replace
from pathlib import Path
from random import Random
from typing import Any

import httpx
import oracledb

from lab.core.privacy import mask_patient_data
from lab.plan.areas import PROBE_PATH
from lab.provision.desks import NOT_REDIRECTED, AppserverTransport
from lab.provision.logon import SiteConnectionFactory, resolve_only_replica_names
from lab.schema.scripts.sql_text import DML
from lab.schema.tables.queries import LEDGER
from lab.services.dbclient.connections import ConnectionPool
from lab.services.dbclient.operations import Answer, IdempotentOperationRunner, Request
from lab.services.dbclient.refusals import (
    CommitOutcomeUnknown,
    RequestRefusedError,
    RetryableNotExecutedError,
    StatementFailed,
)
from lab.services.dbclient.settings import HisSettings
from lab.site.operation import KEY
from lab.workload.arrivals import PatientArrivalGenerator
from lab.workload.client_pool import (
    END_OF_VISIT,
    ClientGroup,
    ClientPool,
    PatientVisitStep,
    SendRequestCallback,
    Visit,
)
from lab.workload.clients import main
from lab.workload.config import WorkloadConfig
from lab.workload.executor import RequestExecutor
from lab.workload.ledger import ClientRequestLogWriter
from lab.workload.locust_users import LocustConfig, LocustUsers

PROBE_WRITE = f"UPDATE {LEDGER} SET kind = kind WHERE op_key = :1"  # a real commit that changes no value
LOOKUPS = "/lookups/"  # how the path of a lookup begins
FIRST_ROWS = 100  # of a lookup, as on a screen
APPLICATION_ERRORS = range(20_000, 21_000)  # ORA-20000 to ORA-20999: stored code rejects the operation


@dataclass(frozen=True)
class InMemoryPasswordSettings(HisSettings):
    """Connection settings whose password is held in memory instead of a file."""

    secret: str = field(default="", repr=False)

    @property
    def password(self) -> str:
        """The database password."""
        return self.secret


class HttpToSqlTransport(httpx.AsyncBaseTransport):
    """An httpx transport that runs SQL in the database instead of sending a request to a web server.

    It lets the simulated clients use the same code for SQL transactions and HTTP requests.
    The clients write requests and answers to the ledger, so they send aliases and never see a bind's value.
    """

    def __init__(self, operations: IdempotentOperationRunner, specs: Mapping[str, Any], probed_key: str = "") -> None:
        self._operations, self._specs, self._probed_key = operations, specs, probed_key

    async def handle_async_request(self, request: httpx.Request) -> httpx.Response:
        """Run the SQL transaction named in the request's path, and return the outcome as an HTTP response.

        Status 200 means committed, 4xx and 503 mean not committed, and 504 means that the outcome is
        unknown. A GET request is a lookup, or only commits a test write.
        """
        try:
            if request.url.path == PROBE_PATH and request.method == "GET":
                await self._operations.commit_test_write(self._probed_key, PROBE_WRITE)
                return httpx.Response(200, json={"status": "ok"})
            if request.method == "GET":
                return httpx.Response(200, json=await self._look_up(request.url))
            operation, key = request.url.path.strip("/"), request.headers["Idempotency-Key"]
            return httpx.Response(
                200, json=await self._execute_operation(Request(operation, key, json.loads(request.content)))
            )
        except RequestRefusedError as error:
            return _error_response(error.status, error.code, error.message)
        except RetryableNotExecutedError as error:
            return _error_response(503, "not_done", str(error))
        except CommitOutcomeUnknown as error:
            return _error_response(504, "outcome_unknown", str(error))
        except StatementFailed as error:
            cause = error.__cause__
            rule = isinstance(cause, oracledb.Error) and cause.args[0].code in APPLICATION_ERRORS
            return _error_response(409 if rule else 500, "rule_broken" if rule else "failed", str(cause))

    async def _look_up(self, url: httpx.URL) -> Answer:
        spec = self._specs[url.path.removeprefix(LOOKUPS)]
        values = {name: spec["values"][alias] for name, alias in url.params.items()} | {KEY: ""}

        async def work(cursor: oracledb.AsyncCursor) -> Answer:
            rows = 0
            for statement, binds in spec["statements"]:
                await cursor.execute(statement, {name: values[name] for name in binds})
                rows += len(await cursor.fetchmany(FIRST_ROWS)) if cursor.description else 0
            return {"rows": rows}

        return await self._operations.read(work)

    async def _execute_operation(self, request: Request) -> Answer:
        async def work(cursor: oracledb.AsyncCursor, request: Request) -> Answer:
            spec = self._specs[request.kind]
            values = {name: spec["values"][alias] for name, alias in request.body.items()} | {KEY: request.key}
            rows = 0
            for statement, binds in spec["statements"]:
                await cursor.execute(statement, {name: values[name] for name in binds})
                rows += cursor.rowcount if DML.match(statement) else 0
            return {"values": values, "rows": rows}  # stored with the key, for the merge and for effects.py

        answer = await self._operations.run(request, work)
        del answer["values"]
        return answer


class RedirectableSqlTransport(httpx.AsyncBaseTransport):
    """A transport that runs SQL on the database at the request's host, so that clients can follow a change of site."""

    def __init__(self, config: WorkloadConfig, dsn: str, specs: Mapping[str, Any], stack: AsyncExitStack) -> None:
        self._config, self._dsn, self._specs, self._stack = config, dsn, specs, stack
        self._transports: dict[str, HttpToSqlTransport] = {}
        self._opening = asyncio.Lock()

    async def open_transport(self, host: str) -> HttpToSqlTransport:
        """Return the transport for a database host. The first call for a host opens its connection pool."""
        dsn = self._dsn if host == NOT_REDIRECTED else f"{host}:{self._dsn.partition(':')[2]}"
        if logon := self._config.own.get("logon"):
            dsn = logon["descriptors"].get(dsn.partition(":")[0], dsn)
        async with self._opening:
            if dsn not in self._transports:
                self._transports[dsn] = await _open_sql_transport(self._config, dsn, self._specs, self._stack)
        return self._transports[dsn]

    async def handle_async_request(self, request: httpx.Request) -> httpx.Response:
        """Pass the request to the transport for its host."""
        return await (await self.open_transport(request.url.host)).handle_async_request(request)


def _error_response(status: int, code: str, message: str) -> httpx.Response:
    return httpx.Response(status, json={"error": {"code": code, "message": mask_patient_data(message)}})


@dataclass
class SingleOperationClientPool(ClientPool):
    """A pool of simulated clients that repeat one operation with randomly chosen bind values."""

    operation: str = ""

    def __post_init__(self) -> None:
        self.visit_steps = (PatientVisitStep(self.operation, self._run_with_random_binds),)

    async def _run_with_random_binds(self, visit: Visit, client_number: int, send_request: SendRequestCallback) -> str:
        lists, random = self.patients.lists, self.patients.random
        await send_request(self.operation, {name: random.choice(values) for name, values in lists.items()})
        return END_OF_VISIT


@dataclass
class LookupClientPool(SingleOperationClientPool):
    """A pool of simulated clients that repeat one lookup. The ledger has it as a read, not as business."""

    writes: bool = False

    async def _run_with_random_binds(self, visit: Visit, client_number: int, send_request: SendRequestCallback) -> str:
        binds = {name: self.patients.random.choice(values) for name, values in self.patients.lists.items()}
        request = {"view": self.operation, "path": str(httpx.URL(LOOKUPS + self.operation, params=binds))}
        client, key = f"{self.name} {self.operation} {client_number}", f"{visit['visit']}-{self.operation}"
        await self.executors[client_number - 1].read(client, key, request, httpx.Response.json)
        return END_OF_VISIT


async def create_simulated_client_pools(
    config: WorkloadConfig, ledger: ClientRequestLogWriter, stack: AsyncExitStack
) -> list[ClientGroup]:
    """Create one group of simulated clients for each configured pair of transaction type and server."""
    pace, lookups, pools = config.pace, config.own.get("lookups", {}), list[ClientGroup]()
    operations, route = config.own["operations"] | lookups, config.own.get("route")
    if logon := config.own.get("logon"):
        resolve_only_replica_names(logon["addresses"])
    for name, address in config.servers.items():
        specs = {kind: spec for kind, spec in operations.items() if name in spec["at"]}
        if not specs:
            continue
        application = RedirectableSqlTransport(config, route["dsn"] if route else address, specs, stack)
        await application.open_transport(NOT_REDIRECTED)
        if route:
            appservers = await stack.enter_async_context(
                httpx.AsyncClient(trust_env=False, timeout=pace.sql_request_timeout)
            )
            transport = AppserverTransport(application, appservers, route["health"], route["databases"])
            client = httpx.AsyncClient(transport=transport, base_url=address)
        else:
            client = httpx.AsyncClient(transport=application, base_url=f"http://{NOT_REDIRECTED}")
        await stack.enter_async_context(client)
        pools += [
            (LookupClientPool if kind in lookups else SingleOperationClientPool)(
                name,
                config.run,
                PatientArrivalGenerator(spec["aliases"], Random(f"{config.seed} {name} {kind}")),
                replace(pace, visits_per_second=1 / spec["every"]),
                [RequestExecutor(name, client, ledger, pace, paths={kind: kind}) for _ in range(pace.windows)],
                operation=kind,
            )
            for kind, spec in specs.items()
        ]
    if locust := config.own.get("locust"):
        pools.append(LocustUsers(LocustConfig(**locust), ledger, config.run))
    return pools


async def _open_sql_transport(
    config: WorkloadConfig, dsn: str, specs: Mapping[str, Any], stack: AsyncExitStack
) -> HttpToSqlTransport:
    """Open a database connection pool, and return an adapter that runs client requests as SQL.

    `specs` holds the SQL statements of each transaction type. The pool closes when `stack` closes.
    """
    site_config, timeout = config.own, config.pace.sql_request_timeout
    account = InMemoryPasswordSettings(
        dsn, site_config["user"], Path(), request_timeout=timeout, secret=site_config["password"]
    )
    logon = site_config.get("logon")
    connections = ConnectionPool(account, SiteConnectionFactory(account, logon["timeout_s"]) if logon else None)
    await connections.start()
    stack.push_async_callback(connections.stop)
    return HttpToSqlTransport(IdempotentOperationRunner(connections, account, LEDGER), specs, site_config["probed_key"])


class MaskingFormatter(logging.Formatter):
    """The format of the clients' log, which is stored with the run."""

    def format(self, record: logging.LogRecord) -> str:
        """Return the record without the values that a database error quotes."""
        return mask_patient_data(super().format(record))


if __name__ == "__main__":
    handler = logging.StreamHandler()
    handler.setFormatter(MaskingFormatter())
    logging.getLogger().addHandler(handler)
    asyncio.run(main(create_simulated_client_pools))
