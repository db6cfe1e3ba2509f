"""Checks of a replica's SCAN: does it send clients to the node with the database, now and after a failover?"""

import re
import socket
import struct
from contextlib import suppress

from lab.core.problems import Code
from lab.health.check import ONE_NODE, PAIR, Check, Problems
from lab.health.checks.replica import LISTENER_PORT
from lab.health.server import HealthCheckTarget
from lab.replica.handle import Replica
from lab.replica.images.engines.registry import get_engine

SETTINGS = "/etc/scan-listener.json"
# A TNS CONNECT: the packet's length and type, the version, the SDU, and the length and offset of the descriptor.
CONNECT = struct.Struct(">H2xB3xH4xH8xHH46x")
ANSWER_TIMEOUT_S = 1


@Check(PAIR, [ONE_NODE], name="scan_settings")
def check_scan_listener_knows_both_nodes(server: HealthCheckTarget, replica: Replica) -> Problems:
    """Check that this node's SCAN listener has each node under that node's own VIP."""
    settings = server.read_json_file(SETTINGS, "SCAN")
    partner = next(name for name in replica.topology.node_vips if name != server.name)
    for key, node, right in (
        ("own_vip_name", server.name, f"{server.name}-vip"),
        ("peer_vip_name", partner, f"{partner}-vip"),
        ("peer_vip", partner, replica.topology.node_vips[partner]),
    ):
        if settings.get(key) != right:
            yield Code.SCAN_MISLEADS(node, settings.get(key), f"{SETTINGS}, {key}")


@Check(PAIR, [ONE_NODE], name="scan")
def check_scan_leads_to_open_instance(server: HealthCheckTarget, replica: Replica) -> Problems:
    """Check that each SCAN address redirects a client to the node that has the database."""
    if server.runs_primary_database:
        yield from find_wrong_redirects(replica, server.name)


def find_wrong_redirects(replica: Replica, active: str) -> Problems:
    """Ask each SCAN address for the database. Other checks report an address that is silent or refuses."""
    descriptor = f"(DESCRIPTION=(CONNECT_DATA=(SERVICE_NAME={get_engine(replica.settings.engine).service})))".encode()
    request = CONNECT.pack(CONNECT.size + len(descriptor), 1, 318, 8192, len(descriptor), CONNECT.size) + descriptor
    for address in replica.topology.scan_addresses:
        with suppress(OSError), socket.create_connection((address, LISTENER_PORT), ANSWER_TIMEOUT_S) as listener:
            listener.sendall(request)
            with listener.makefile("rb") as answer:
                target = re.search(r"\(HOST=([^)]+)\)", answer.read().decode("latin-1"))
            if target and target[1] != f"{active}-vip":
                yield Code.SCAN_MISLEADS(active, target[1], address)
