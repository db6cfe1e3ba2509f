"""The way of a site's SQL operations through the application servers, in a drill or behind a balancer.

A desk first asks its application server's health page, and runs the operation only if that answers.
So it stands still when that server fails, and can be sent to another one, or to the second site.
"""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any

import httpx

from lab.core.topology import Topology
from lab.plan.areas import PROBE_PATH
from lab.results.history import LOCUST
from lab.site.site import DATABASE, Site

NOT_REDIRECTED = "application"  # the host in the URL of SQL clients that use their configured database


def build_workload_options(servers: Mapping[str, str], own: Mapping[str, Any]) -> dict[str, Any]:
    """Return the values of `WorkloadConfig` for a site's clients, whose settings are `own`."""
    every_visit = {
        server: [name for name, spec in own["operations"].items() if server in spec["at"]] for server in servers
    }
    for server in own.get("locust", {}).get("servers", ()):
        if server in servers:
            every_visit[server].append(LOCUST)
    return {"servers": servers, "own": own, "every_visit": every_visit, "has_lookups": bool(own.get("lookups"))}


def route_through_appservers(
    options: Mapping[str, Any], site: Site, topology: Topology, homes: Sequence[str]
) -> dict[str, Any]:
    """Return the options of a site's workload, with its SQL operations shared among the servers `homes`."""
    hosts = topology.all_hosts
    standby = next(host for host in hosts.values() if host.server_class == "standby").addresses["lan"]
    remote = [host for host in hosts.values() if host.server_class == "appserver" and host.is_in_second_site]
    own = dict(options["own"])
    for kind in ("operations", "lookups"):
        own[kind] = {
            name: {**spec, "at": list(homes), "every": spec["every"] * len(homes)} for name, spec in own[kind].items()
        }
    own["route"] = {
        "health": site.application_settings.health if site.application_settings else PROBE_PATH,
        "dsn": options["servers"][DATABASE],
        "databases": {host.addresses["lan"]: standby for host in remote},
    }
    return build_workload_options({home: topology.url_of(home) for home in homes}, own)


@dataclass
class AppserverTransport(httpx.AsyncBaseTransport):
    """A transport that passes a request on to the database of its application server's site, if that server works.

    Attributes:
        databases: The address of the database, for each application server of the second site.
    """

    sql: httpx.AsyncBaseTransport
    appservers: httpx.AsyncClient
    health: str
    databases: Mapping[str, str]

    async def handle_async_request(self, request: httpx.Request) -> httpx.Response:
        """Answer with 503, which means not done, unless the application server is healthy."""
        host = request.url.host
        try:
            (await self.appservers.get(f"http://{request.url.netloc.decode()}{self.health}")).raise_for_status()
        except httpx.HTTPError as error:
            return httpx.Response(503, json={"error": {"code": "not_done", "message": type(error).__name__}})
        request.url = request.url.copy_with(host=self.databases.get(host, NOT_REDIRECTED), port=None)
        return await self.sql.handle_async_request(request)
