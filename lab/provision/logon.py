"""How the simulated SQL clients, which run outside the replica's servers, log on with a site's connect string."""

import asyncio
import socket
from collections.abc import Awaitable, Callable, Mapping, Sequence
from typing import Any

import oracledb

from lab.core.connect_review import SERVICE_ADDRESS, STANDBY, read_connect_timeout_s
from lab.core.connect_string import ConnectString, Parameter
from lab.services.dbclient.addresses import AddressSearch
from lab.services.dbclient.logon import ConnectionFactory
from lab.services.dbclient.settings import HisSettings
from lab.site.connection import SiteConnection

DRIVER_DEFAULT_TIMEOUT_S = 20.0  # python-oracledb's
ROUTING_PARAMETERS = {
    *("DESCRIPTION", "ADDRESS_LIST", "ADDRESS", "PROTOCOL", "HOST", "PORT", "LOAD_BALANCE", "FAILOVER"),
    *("CONNECT_DATA", "SERVICE_NAME", "SID", "INSTANCE_NAME"),
}


def build_logon_config(connection: SiteConnection, addresses: Mapping[str, Sequence[str]]) -> dict[str, Any]:
    """Return the clients' descriptor for each site's database address, their time-out and the replica's addresses."""

    def format_descriptor(string: ConnectString) -> str:
        return str(_keep_routing_parameters(string.replace_hosts(connection.get_replica_name).descriptor))

    return {
        "descriptors": {
            addresses[SERVICE_ADDRESS][0]: format_descriptor(connection.string),
            addresses[STANDBY][0]: format_descriptor(connection.string_for_second_site),
        },
        "timeout_s": read_connect_timeout_s(connection.string) or DRIVER_DEFAULT_TIMEOUT_S,
        "addresses": addresses,
    }


def _keep_routing_parameters(parameter: Parameter) -> Parameter:
    """Return a descriptor with only ROUTING_PARAMETERS. python-oracledb rejects some options of other drivers."""
    children = (_keep_routing_parameters(child) for child in parameter.children if child.name in ROUTING_PARAMETERS)
    return Parameter(parameter.name, parameter.value.strip("\"'"), tuple(children))


def resolve_only_replica_names(addresses: Mapping[str, Sequence[str]]) -> None:
    """Make this process resolve host names with `addresses` alone, so that it never asks the hospital's DNS."""
    original = socket.getaddrinfo

    def getaddrinfo(host: Any, port: Any, family: int = 0, type: int = 0, proto: int = 0, flags: int = 0) -> list[Any]:
        return [
            result
            for address in addresses.get(str(host).lower(), [host])
            for result in original(address, port, family, type, proto, flags | socket.AI_NUMERICHOST)
        ]

    socket.getaddrinfo = getaddrinfo


class SiteConnectionFactory(ConnectionFactory):
    """A factory whose every logon waits for a silent address as long as the connect string says, as drivers do."""

    def __init__(self, settings: HisSettings, tcp_timeout_s: float) -> None:
        super().__init__(settings)
        self._tcp_timeout_s = tcp_timeout_s

    async def _search_addresses(self, timeout: float) -> oracledb.AsyncConnection:
        search = _FixedTimeoutSearch(timeout, set())
        search.tcp_timeout_s = self._tcp_timeout_s
        return await search.connect(self._settings.dsn, self._settings.user, self._settings.password)


class _FixedTimeoutSearch(AddressSearch):
    tcp_timeout_s: float

    async def dial(self, address: str, open_socket: Callable[[], Awaitable[Any]], max_timeout_s: float) -> Any:
        if address in self.silent_addresses or self._logon_timeout.expired():
            return await super().dial(address, open_socket, max_timeout_s)
        self._current_address = address
        self._logon_timeout.reschedule(None)
        try:
            async with asyncio.timeout(self.tcp_timeout_s):
                return await open_socket()
        except TimeoutError:
            raise ConnectionError(f"{address} does not answer (similar to ORA-12170)") from None
        finally:
            self._logon_timeout.reschedule(asyncio.get_running_loop().time() + self._timeout_s)
