"""The clients of your hospital, as a process in the place of the sample's desks (`lab/replica/workload/__main__.py`).

What is written as statements they do at the service address, as an application server does; what is written as a
request they ask of the application servers. Between them and either is a transport with the sample's contract: a key
for each operation, and an answer that says whether it was done, was not, or may have been.
"""

from __future__ import annotations

import asyncio
import json
from collections.abc import Mapping
from contextlib import AsyncExitStack
from dataclasses import dataclass, field, replace
from pathlib import Path
from random import Random
from typing import Any

import httpx
import oracledb

from lab.core.privacy import masked
from lab.replica.site.operation import KEY, LEDGER
from lab.replica.site.request import HttpRequest
from lab.replica.workload.__main__ import main
from lab.replica.workload.arrivals import Arrivals
from lab.replica.workload.client_pool import HOME, Carry, Hall, Station, Visit
from lab.replica.workload.config import Orders
from lab.replica.workload.executor import Counter
from lab.replica.workload.ledger import Ledger
from lab.services.dbclient.connections import Connections
from lab.services.dbclient.operations import Answer, Operations, Request
from lab.services.dbclient.refusals import Failed, NotDone, OutcomeUnknown, Refused
from lab.services.dbclient.settings import HisSettings

PROBE_WRITE = f"UPDATE {LEDGER} SET kind = kind WHERE op_key = :1"  # a real commit that changes no value
OWN_RULES = range(20_000, 21_000)  # errors that stored code raises: a rule of the application's says no


@dataclass(frozen=True)
class Account(HisSettings):
    """Whose password came with the orders, and is in no file."""

    secret: str = field(default="", repr=False)

    @property
    def password(self) -> str:
        """The same as long as the process lives."""
        return self.secret


class Application(httpx.AsyncBaseTransport):
    """Answers requests as the sample's application does, by the statements of the site's operations."""

    def __init__(self, operations: Operations, statements: Mapping[str, Any], probed_key: str = "") -> None:
        self._operations, self._statements, self._probed_key = operations, statements, probed_key

    async def handle_async_request(self, request: httpx.Request) -> httpx.Response:
        """`POST /<operation>`, with the values of its binds. 200: committed; 4xx, 503: certainly not done."""
        try:
            if request.method == "GET":
                await self._operations.check(self._probed_key, PROBE_WRITE)
                return httpx.Response(200, json={"status": "ok"})
            operation, key = request.url.path.strip("/"), request.headers["Idempotency-Key"]
            return httpx.Response(200, json=await self._do(Request(operation, key, json.loads(request.content))))
        except Refused as error:
            return _refusal(error.status, error.code, error.message)
        except NotDone as error:
            return _refusal(503, "not_done", str(error))
        except OutcomeUnknown as error:
            return _refusal(504, "outcome_unknown", str(error))
        except Failed as error:
            said = error.__cause__
            rule = isinstance(said, oracledb.Error) and said.args[0].code in OWN_RULES
            return _refusal(409 if rule else 500, "rule_broken" if rule else "failed", str(said))

    async def _do(self, request: Request) -> Answer:
        async def work(cursor: oracledb.AsyncCursor, request: Request) -> Answer:
            values = {**request.body, KEY: request.key}
            for statement, binds in self._statements[request.kind]:
                await cursor.execute(statement, {name: values[name] for name in binds})
            return {"values": values}  # kept with the key: the emergency server's day is carried over by them

        return await self._operations.run(request, work)


class Requests(httpx.AsyncBaseTransport):
    """Has the application servers answer, by the requests of the site's operations."""

    def __init__(self, requests: Mapping[str, HttpRequest]) -> None:
        self._requests, self._line = requests, httpx.AsyncHTTPTransport()

    async def handle_async_request(self, request: httpx.Request) -> httpx.Response:
        """`POST /<operation>`, with the values of its binds. 2xx: committed; 4xx, 503: certainly not done."""
        if request.method == "POST":  # the probe's GET goes to the application's health page as it is
            values = {**json.loads(request.content), KEY: request.headers["Idempotency-Key"]}
            template = self._requests[request.url.path.strip("/")]
            request = template.made(request.url, values, extensions=request.extensions)
        answer = await self._line.handle_async_request(request)
        said = (await answer.aread()).decode(errors="replace")
        if answer.is_success:
            return httpx.Response(200, json={"status": answer.status_code})
        return _refusal(answer.status_code, "refused", " ".join(said.split())[:200])

    async def aclose(self) -> None:
        """Hang up."""
        await self._line.aclose()


def _refusal(status: int, code: str, message: str) -> httpx.Response:
    return httpx.Response(status, json={"error": {"code": code, "message": masked(message)}})


@dataclass
class OperationDesk(Hall):
    """Where one kind of operation is asked for, as often as it comes. patients: its binds' values are their lists."""

    operation: str = ""

    def __post_init__(self) -> None:
        self.stations = (Station(self.operation, self._serve_one),)

    async def _serve_one(self, visit: Visit, window: int, carry: Carry) -> str:
        lists, random = self.patients.lists, self.patients.random
        await carry(self.operation, {name: random.choice(values) for name, values in lists.items()})
        return HOME


async def furnish(orders: Orders, ledger: Ledger, stack: AsyncExitStack) -> list[Hall]:
    """A window for each kind of operation, at each server where it is asked for."""
    pace, operations, halls = orders.pace, orders.own["operations"], list[Hall]()
    for name, address in orders.servers.items():
        asked = {kind: one for kind, one in operations.items() if name in one["at"]}
        if requests := {kind: HttpRequest(**one["request"]) for kind, one in asked.items() if one["request"]}:
            line = httpx.AsyncClient(transport=Requests(requests), base_url=address, timeout=pace.request_timeout)
        else:
            application = await _application(orders, address, asked, stack)
            line = httpx.AsyncClient(transport=application, base_url="http://application")
        await stack.enter_async_context(line)
        halls += [
            OperationDesk(
                name,
                orders.run,
                Arrivals(one["values"], Random(f"{orders.seed} {name} {kind}")),
                replace(pace, visits_per_second=1 / one["every"]),
                [Counter(name, line, ledger, pace, paths={kind: kind}) for _ in range(pace.windows)],
                operation=kind,
            )
            for kind, one in asked.items()
        ]
    return halls


async def _application(orders: Orders, dsn: str, asked: Mapping[str, Any], stack: AsyncExitStack) -> Application:
    """What does the statements of these operations in this database."""
    own, timeout = orders.own, orders.pace.request_timeout * 0.8
    account = Account(dsn, own["user"], Path(), request_timeout=timeout, secret=own["password"])
    connections = Connections(account)
    await connections.start()
    stack.push_async_callback(connections.stop)
    statements = {kind: one["statements"] for kind, one in asked.items()}
    return Application(Operations(connections, account, LEDGER), statements, own["probed_key"])


if __name__ == "__main__":
    asyncio.run(main(furnish))
