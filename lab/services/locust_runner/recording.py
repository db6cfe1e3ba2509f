"""Changes to Locust's two HTTP clients: each request is announced to the lab, and travels through the lab's relay.

The container has no network. Its only way out is one Unix socket, which `lab/workload/locust_users.py` serves.
Each connection to it begins with a line of JSON. This module replaces private methods of the libraries, whose
versions are fixed in `requirements.lock`.
"""

from __future__ import annotations

import inspect
import json
import re
from contextlib import suppress
from dataclasses import dataclass
from functools import partialmethod
from typing import Any
from urllib.parse import urlsplit
from urllib.request import Request

from gevent import local, socket
from geventhttpclient.connectionpool import ConnectionPool
from locust import clients
from locust.contrib import fasthttp
from urllib3.connection import HTTPConnection, HTTPSConnection

SOCKET = "/lab/site/lab.socket"
DEFAULT_TIMEOUT_S = 60.0  # FastHttpUser has this by itself; HttpUser would wait for ever
CONTEXT_NAME = "lab_request"
PLAIN_SEGMENT = re.compile(r"[A-Za-z_.-]{0,40}|v\d")
_sending = local.local()  # its attribute `request` is the request that this greenlet is sending


def send_to_lab(timeout_s: float | None = None, **message: Any) -> Any:
    """Send a message on a new connection, and return that connection. Raises OSError if the lab does not agree."""
    connection = socket.socket(socket.AF_UNIX)
    try:
        connection.connect(SOCKET)
        connection.settimeout(timeout_s)
        connection.sendall(json.dumps(message).encode() + b"\n")
        if not connection.recv(1):
            raise ConnectionRefusedError("The application server cannot be reached")
    except BaseException:
        connection.close()
        raise
    return connection


@dataclass
class AnnouncedRequest:
    """A request that is in the ledger, and whose outcome the lab is waiting for.

    Attributes:
        channel: The connection on which the outcome is reported.
        user: The number of the user who sends the request.
        cookie: The `NAME=value` that leads to the program which the lab chose for this user, if any.
        connections: How many connections were made. There is one more for each HTTP redirect.
        next_host: The host for which one connection may be made now. This prevents the libraries' own retries.
    """

    channel: Any
    user: int
    cookie: str = ""
    connections: int = 0
    next_host: str = ""

    def report(self, response: Any, error: BaseException | None, *, judged: bool = True) -> None:
        """Tell the lab the outcome, once. `judged` is false if the locustfile crashed while it read the answer."""
        status = getattr(response, "status_code", 0) or 0
        cut_off = status < 400 and isinstance(error, fasthttp.FAILURE_EXCEPTIONS)
        outcome = {
            "status": status,
            "connections": self.connections,
            "judged": judged and not cut_off,
            # An error's message may quote the answer, so only its class and Oracle's codes are passed on.
            "error": " ".join([type(error).__name__, *re.findall(r"ORA-\d{5}", str(error))[:3]]) if error else "",
        }
        with suppress(OSError), self.channel:
            self.channel.sendall(json.dumps(outcome).encode() + b"\n")


def record_all_requests(events: Any) -> None:
    """Change HttpUser and FastHttpUser, so that the lab records and relays every request."""
    for owner, name, wrapper in (
        (clients.HttpSession, "request", _announce_and_send),
        (fasthttp.FastHttpSession, "request", _announce_and_send),
        (clients.HttpSession, "send", _send_on_new_connection),
        (fasthttp.LocustUserAgent, "_urlopen", _send_on_new_connection),
        (clients.ResponseContextManager, "__exit__", _leave_response_block),
        (fasthttp.ResponseContextManager, "__exit__", _leave_response_block),
    ):
        setattr(owner, name, partialmethod(wrapper, getattr(owner, name)))
    ConnectionPool._create_socket = lambda pool: _connect_to_relay(pool.connection_timeout, pool.network_timeout)
    ConnectionPool._is_socket_alive = lambda pool, connection: False
    HTTPConnection.connect = HTTPSConnection.connect = _connect_without_tls  # type: ignore[method-assign,assignment]
    events.request.add_listener(_report_outcome)


def _announce_and_send(session: Any, send: Any, *args: Any, **options: Any) -> Any:
    call = inspect.signature(send).bind(session, *args, **options)
    given, user = call.arguments, getattr(session.user, "lab_number", 0)
    context = {**(session.user.context() if session.user else {}), **given.get("context", {})}
    name = given.get("name") or session.request_name or _path_without_values(session._build_url(given["url"]))
    key = "" if context.get("key") is None else str(context["key"])
    channel = send_to_lab(kind="request", user=user, name=f"{given['method'].upper()} {name}", key=key)
    request = _sending.request = AnnouncedRequest(channel, user, getattr(session.user, "lab_cookie", ""))
    given["context"] = {**context, CONTEXT_NAME: request}
    try:
        return send(*call.args, **call.kwargs)
    except BaseException as error:
        request.report(None, error)
        raise
    finally:
        _sending.request = None


def _path_without_values(url: str) -> str:
    """Return a URL's path without its query and session id, and with `*` for each part that may be an id."""
    segments = (segment.partition(";")[0] for segment in urlsplit(url).path.split("/"))
    return "/".join(segment if PLAIN_SEGMENT.fullmatch(segment) else "*" for segment in segments)


def _send_on_new_connection(client: Any, send: Any, message: Any, **options: Any) -> Any:
    url = urlsplit(str(message.url))
    _get_current_request().next_host = url.hostname or ""
    message.headers["Connection"] = "close"
    _replace_recorded_cookies(client, message)
    if url.scheme == "https":  # as a load balancer does that ends TLS
        message.headers["X-Forwarded-Proto"] = "https"
    if isinstance(client, clients.HttpSession):
        options.update(timeout=options.get("timeout") or DEFAULT_TIMEOUT_S, verify=False, cert=None, proxies={})
    return send(client, message, **options)


def _replace_recorded_cookies(client: Any, message: Any) -> None:
    """Send the cookies that the replica has set. Both libraries would omit them if a recording has a Cookie header.

    The lab's choice of a program is treated like a recorded cookie, so that HAProxy can replace it after a failure.
    """
    recorded = "; ".join(filter(None, (_get_current_request().cookie, message.headers.get("Cookie"))))
    if not recorded:
        return
    plain_request = Request(str(message.url))
    (client.cookies if isinstance(client, clients.HttpSession) else client.cookiejar).add_cookie_header(plain_request)
    current = [cookie for cookie in plain_request.get_header("Cookie", "").split("; ") if cookie]
    names = {cookie.partition("=")[0] for cookie in current}
    others = (cookie for cookie in map(str.strip, recorded.split(";")) if cookie.partition("=")[0] not in names)
    message.headers["Cookie"] = "; ".join([*current, *dict.fromkeys(others)])


class RequestWithoutLocustClient(Exception):
    """The error for a request that is not sent with `self.client`, and that the ledger would therefore miss."""


def _get_current_request() -> AnnouncedRequest:
    request: AnnouncedRequest | None = getattr(_sending, "request", None)
    if request is None:
        raise RequestWithoutLocustClient
    return request


def _connect_to_relay(connect_timeout_s: float, read_timeout_s: float) -> Any:
    request = _get_current_request()
    host, request.next_host = request.next_host, ""
    if not host:
        raise ConnectionResetError("The connection broke, and the request is not repeated")
    connection = send_to_lab(connect_timeout_s, kind="connect", user=request.user, host=host)
    connection.settimeout(read_timeout_s)
    request.connections += 1
    return connection


def _connect_without_tls(connection: Any) -> None:
    connection.sock, connection.is_verified = _connect_to_relay(connection.timeout, connection.timeout), True


def _report_outcome(context: Any = None, response: Any = None, exception: Any = None, **_others: Any) -> None:
    if request := (context or {}).get(CONTEXT_NAME):
        request.report(response, exception)


def _leave_response_block(response: Any, leave: Any, kind: Any, error: Any, trace: Any) -> Any:
    """Report the outcome also if an exception leaves a `with` block, in which case Locust fires no event."""
    try:
        return leave(response, kind, error, trace)
    finally:
        response.request_meta["context"][CONTEXT_NAME].report(response, error, judged=False)
