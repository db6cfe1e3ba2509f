"""The reason why a site's connect string does not reach a database that is running."""

import re
import socket
import struct
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager

from lab.core.connect_review import ADDRESS_WEAKNESSES, NODES, SERVICE_ADDRESS, TAF, VIPS
from lab.core.connect_string import DEFAULT_PORT
from lab.core.errors import TimedOut
from lab.core.text import SEMICOLON, _, labelled
from lab.replica.handle import Replica
from lab.site.connection import SiteConnection
from lab.site.loader import read_site

TIMEOUT_S = 2.0
CONNECT_PACKET, REFUSE_PACKET, DATA_OFFSET = 1, 4, 74
REFUSED, SILENT = _("connection refused"), _("no answer")


@contextmanager
def explain_timeout_with_connect_string(replica: Replica) -> Iterator[None]:
    """If the block raises TimedOut and the site's connect string is the cause, put that cause into the error."""
    try:
        yield
    except TimedOut as error:
        connection = read_site(replica.settings.site).connection
        if connection and (reason := diagnose_connect_string(connection, replica.topology.addresses_by_name)):
            raise TimedOut(reason, where=error.what, todo=_("Run `lab site check`")) from None
        raise


def diagnose_connect_string(connection: SiteConnection, addresses: Mapping[str, Sequence[str]]) -> str:
    """Try each address of the string, and return a message with the answers.

    The message is empty if the string is not at fault: an address accepts it, or the pair has no database.
    `addresses` has the IP addresses of each name of the replica.
    """
    if ask_listener(addresses[SERVICE_ADDRESS][0], DEFAULT_PORT, "(SERVICE_NAME=XEPDB1)"):
        return ""
    answers = []
    for description in connection.string.descriptor.find_all("DESCRIPTION", skip=TAF):
        service = str(next(description.find_all("SERVICE_NAME", "SID", skip=TAF)))
        for address in description.find_all("ADDRESS", skip=TAF):
            name, port = connection.get_replica_name(address.get("HOST")), int(address.get("PORT") or DEFAULT_PORT)
            for ip_address in addresses[name]:
                if not (answer := ask_listener(ip_address, port, service)):
                    return ""
                if answer == REFUSED and name in (*VIPS, *NODES):
                    answer = _("connection refused, because the database is on the other node")
                answers.append(labelled(_("{} ({})").format(address.get("HOST"), name), answer))
    return _("The database is running, but the connect string does not reach it: {}").format(
        SEMICOLON.join([*dict.fromkeys(answers), *connection.list_weaknesses(ADDRESS_WEAKNESSES)[:1]])
    )


def ask_listener(ip_address: str, port: int, connect_data: str) -> str:
    """Send a TNS connect request without logging on. Return why it fails, or "" if it is accepted or redirected."""
    data = f"(DESCRIPTION=(CONNECT_DATA={connect_data}))".encode()
    # The newest and oldest protocol version, options, SDU, TDU, characteristics, turnaround and byte order.
    constants = (314, 300, 0, 8192, 32767, 0x4F98, 0, 1)
    header = struct.pack(">H2xB3x10H", DATA_OFFSET + len(data), CONNECT_PACKET, *constants, len(data), DATA_OFFSET)
    try:
        with socket.create_connection((ip_address, port), TIMEOUT_S) as listener:
            listener.sendall(header.ljust(DATA_OFFSET, b"\0") + data)
            answer = listener.recv(4096)
    except OSError as error:
        return REFUSED if isinstance(error, ConnectionError) else SILENT
    if code := re.search(rb"\(ERR=(\d+)\)", answer):
        return f"ORA-{int(code[1]):05}"
    return REFUSED if answer[4:5] in (b"", bytes([REFUSE_PACKET])) else ""
