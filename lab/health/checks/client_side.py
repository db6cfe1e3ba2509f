"""Checks from a replica's application servers: could they reach the database of their site, on any node?"""

import re

from lab.core.connect_review import Weakness, review_connect_string
from lab.core.connect_string import parse_connect_string
from lab.core.problems import Code
from lab.core.shell import ShellScript
from lab.core.topology import LAN, SCAN_NAME
from lab.health.check import APPSERVERS, Check, Problems
from lab.health.server import HealthCheckTarget
from lab.replica.faults.rac import PRINT_CONNECT_STRINGS
from lab.replica.handle import Replica
from lab.replica.images.engines.registry import get_engine

NETWORK = ShellScript(__file__, "network.sh")
RETRANSMITTING_SOCKET = re.compile(r"([\d.]+)\]?:\d+ +timer:\((?:on|persist),[^,]*,(\d+)\)")
DEAD_AFTER_RETRANSMISSIONS = 3


@Check(APPSERVERS, name="connect_string")
def check_connect_string_survives_failover(server: HealthCheckTarget, replica: Replica) -> Problems:
    """Check that the connect strings of the sample's programs, as saved and as running, survive a failover.

    RETRY_COUNT is not required, because their connection pool repeats a failed logon itself. They use no JDBC.
    """
    names = {address: name.replace("_", "-") for name, address in replica.topology.service_addresses.items()}
    names |= {node.addresses[LAN]: node.name for node in replica.topology.group("dbservers")}
    for text in server.read_command_output(PRINT_CONNECT_STRINGS).splitlines():
        if replica.topology.host(server.name).is_in_second_site:
            yield from _require_standby_server(text, replica)
            continue
        for weakness, message in review_connect_string(parse_connect_string(text), names).items():
            if weakness not in (Weakness.NO_RETRY, Weakness.DRIVER_DEPENDENT):
                yield Code.CONNECT_STRING_WEAK(weakness, message)


def _require_standby_server(text: str, replica: Replica) -> Problems:
    string, standby = parse_connect_string(text), replica.topology.group("standby")[0]
    named = {**replica.topology.raw["vars"], **standby.vars}["db_engine_services"]
    services = {get_engine(replica.settings.engine).service, *named}
    known = {"HOST": {standby.name.upper(), standby.addresses[LAN]}, "PORT": {"1521"}, "SERVICE_NAME": services}
    for keyword, values in known.items():
        if not values & set(map(str.upper, given := string.list_values(keyword))):
            yield Code.WRONG_DATABASE(f"{keyword}={','.join(given)}")


@Check(APPSERVERS, name="database_names")
def check_scan_and_vip_names_resolve(server: HealthCheckTarget, replica: Replica) -> Problems:
    """Check that the SCAN name has all its addresses, and that the VIP names in its redirects have the right ones."""
    expected = {f"{node}-vip": {vip} for node, vip in replica.topology.node_vips.items()}
    expected[SCAN_NAME] = set(replica.topology.scan_addresses)
    hosts = replica.topology.hosts.values()
    expected |= {host.name: {host.addresses[LAN]} for host in hosts if "standby" in host.groups}
    entries = [line.split() for line in server.run(f"getent -s files hosts {' '.join(expected)}").stdout.splitlines()]
    for name, addresses in expected.items():
        if (actual := {address for address, *names in entries if name in names}) != addresses:
            yield Code.NAME_RESOLVES_WRONGLY(name, ", ".join(sorted(actual)), ", ".join(sorted(addresses)))


@Check(APPSERVERS, measures=True, name="database_addresses")
def check_scan_listeners_and_vips_answer(server: HealthCheckTarget, replica: Replica) -> Problems:
    """Check that this server gets an answer from each SCAN listener and both VIPs, or from the standby server."""
    if replica.topology.host(server.name).is_in_second_site:
        address = replica.topology.group("standby")[0].addresses[LAN]
        if not server.read_command_output(NETWORK.command("list_answering", "", address)):
            yield Code.STANDBY_SERVER_UNREACHABLE(address)
    else:
        scan, vips = replica.topology.scan_addresses, replica.topology.node_vips
        command = NETWORK.command("list_answering", " ".join(scan), " ".join(vips.values()))
        answering = server.read_command_output(command).split()
        yield from (Code.SCAN_LISTENER_UNREACHABLE(address) for address in scan if address not in answering)
        yield from (Code.VIP_UNREACHABLE(node) for node, vip in vips.items() if vip not in answering)


@Check(APPSERVERS, measures=True, name="database_connections")
def check_no_dead_database_connections(server: HealthCheckTarget, replica: Replica) -> Problems:
    """Check that the database acknowledges the data that this server sends on its connections."""
    standby = replica.topology.with_second_site.group("standby")[0]
    databases = {*replica.topology.service_addresses.values(), standby.addresses[LAN]}
    for address, count in RETRANSMITTING_SOCKET.findall(server.read_command_output("ss -Htno exclude syn-sent")):
        if address in databases and int(count) >= DEAD_AFTER_RETRANSMISSIONS:
            yield Code.DEAD_CONNECTIONS(address)
