"""The account, the targets, and the only call that logs on.

The driver is not patched, and gets the string as it is. But it waits for ever if a server accepts the connection and
then says nothing. Python's audit event `socket.connect` shows the socket, so that such a connection can be closed.
An Oracle client has its own sockets, so only its own time-outs end a logon.
"""

import ctypes
import re
import select
import socket
import sys
import threading
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import Any

import oracledb

from lab.core.errors import BadInput, LabError
from lab.core.privacy import mask_secrets
from lab.core.text import _
from lab.core.textfile import read_password_file
from lab.health.oracle_client import explain_thin_mode_limit, resolve_alias
from lab.health.refusals import raise_if_password_rejected_before, record_rejected_password
from lab.measure.statements import NAME, PROGRAM, read_identity
from lab.results.measurement import is_url
from lab.services.dbclient.loss import describe_error, find_ora_code

REFUSED = re.compile(r"ORA-(01005|01017|01045|28000|28001)")  # no or wrong password, no privilege, locked, expired
MAX_ABANDONED = 10  # in a row. A hanging server may keep a process for each, so the next call waits without a limit
SLOW_SERVER_S = 30.0  # the time-out for a server that is alive, but needs longer than --timeout for a logon
STEP_S, KEEPALIVE_S = 0.1, 10
Session = tuple[oracledb.Connection, dict[str, str]]  # with its identity
_this_thread = threading.local()


class Account:
    """The database account. A target that has refused it gets no further logon, so that it is not locked."""

    def __init__(self, user: str, password_file: Path) -> None:
        if not re.fullmatch(NAME, user):
            raise BadInput(
                _("The user's name is missing or not usable"),
                where="--user",
                todo=_("Give only the name, without quotes"),
            )
        self.user, self._file = user.upper(), password_file
        self.was_accepted = False
        self.password = read_password_file(password_file)

    def require_no_refusal(self, target: str) -> None:
        """Raise BadInput if this password file was refused for the target, also in an earlier command."""
        try:
            for name in (self.user, f"{self.user}@{target}"):
                raise_if_password_rejected_before(name, self._file)
        except BadInput:
            raise self._describe_refusal(self.user) from None

    def raise_if_refused(self, target: str, error: Exception) -> None:
        """Record a refusal, and raise BadInput. It holds for all targets, unless one has accepted the password."""
        if code := REFUSED.search(str(error)):
            with suppress(OSError):
                record_rejected_password(f"{self.user}@{target}" if self.was_accepted else self.user, self._file)
            raise self._describe_refusal(code[0]) from None

    def _describe_refusal(self, where: str) -> BadInput:
        todo = _("Correct {}, or `touch` it").format(self._file)
        return BadInput(_("The logon was refused, and is not tried again"), where=where, todo=todo)

    def describe(self, error: Exception) -> str:
        """Format an error as one line without secrets. An ORA code that the driver leaves out is added."""
        if isinstance(error, LabError):
            return error.format_one_line()
        if explanation := explain_thin_mode_limit(str(error)):
            return explanation
        text = re.sub(r" \(CONNECTION_ID=.*?\)| Help: \S+", "", describe_error(error))
        code = find_ora_code(error)
        return mask_secrets(text if code in text else f"{code} {text}", [self.password])[:300]

    def name_target(self, target: str) -> str:
        """Return a target's short name. Raises BadInput if the target is malformed, or has a password."""
        address = re.split("[?#]", target)[0] if is_url(target) else target
        if re.search(rf"(?i)@|(password|\bpwd)\s*=|^{re.escape(f'{self.user}/{self.password}')}", address):
            todo = _("Write only the address: what follows the @, without a password")
            raise BadInput(_("A target contains an @ or a password"), todo=todo)
        if is_url(target):
            return address
        try:
            if oracledb.is_thin_mode():  # an Oracle client knows more places for an alias
                oracledb.ConnectParams().parse_connect_string(resolve_alias(target))
        except (oracledb.Error, ValueError) as error:
            todo = _("Write host:port/service, (DESCRIPTION=…), or an alias from $TNS_ADMIN/tnsnames.ora")
            raise BadInput(_("A target cannot be used"), where=self.describe(error), todo=todo) from None
        parts = re.findall(r"(?i)\(\s*(?:HOST|SERVICE_NAME|SID)\s*=\s*([^\s()]+)", target)
        return "/".join(dict.fromkeys(parts)) or target.partition("?")[0]


class Connector:
    """Logons to one target, one at a time. `abandoned` counts the time-outs since the last success.

    After a logon has timed out, the next ones get SLOW_SERVER_S while `may_wait()` is true. The server may only be
    slow, and a refusal that is never awaited would lock the account.
    """

    def __init__(
        self, account: Account, target: str, timeout_s: float, stop: threading.Event, may_wait: Callable[[], bool]
    ) -> None:
        self._may_wait = may_wait
        self._is_slow = False
        self._account, self._target, self._timeout_s, self._stop = account, target, timeout_s, stop
        self._socket: socket.socket | None = None
        self._duplicate: socket.socket | None = None
        self._waited_s, self._lock = 0.0, threading.Lock()
        self.dsn = resolve_alias(target)
        self.abandoned = 0

    def connect(self) -> Session:
        """Log on, and read the role. Raises BadInput if the account is or was refused, or else the driver's error."""
        account, abandoned, connection = self._account, self.abandoned, None
        account.require_no_refusal(self._target)
        try:
            with self._watching():
                connection = oracledb.connect(
                    dsn=self.dsn, user=account.user, password=account.password, program=PROGRAM
                )
                account.was_accepted = True
                if not connection.thin:
                    connection.call_timeout = int(self._timeout_s * 1000)
                identity = read_identity(connection)
                self._is_slow = self._waited_s > self._timeout_s / 2
        except Exception as error:
            close(connection)
            account.raise_if_refused(self._target, error)
            if self.abandoned > abandoned:
                self._is_slow = True
                raise TimeoutError("logon timed out") from None
            raise
        self.abandoned, connection.call_timeout = 0, int(self._timeout_s * 1000)
        return connection, identity

    def on_socket(self, new: socket.socket) -> None:
        """Watch the socket that the driver is about to connect. After the end, stop its retries."""
        if self._stop.is_set():
            raise RuntimeError("logon cancelled")
        new.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)  # ends a wait without a limit if the server is gone
        for option in ("TCP_KEEPIDLE", "TCP_KEEPINTVL"):
            with suppress(AttributeError, OSError):  # older versions of Windows lack them
                new.setsockopt(socket.IPPROTO_TCP, getattr(socket, option), KEEPALIVE_S)
        self._replace_socket(new)

    def _replace_socket(self, new: socket.socket | None) -> None:
        with self._lock:
            if self._duplicate:
                self._duplicate.close()
            self._duplicate = new.dup() if new else None  # TLS detaches the original
            self._socket, self._waited_s = new, 0.0

    @contextmanager
    def _watching(self) -> Iterator[None]:
        done, _this_thread.connector = threading.Event(), self
        threading.Thread(target=self._close_silent_sockets, args=(done,), daemon=True).start()
        try:
            yield
        finally:
            done.set()
            _this_thread.connector = None
            self._replace_socket(None)

    def _close_silent_sockets(self, done: threading.Event) -> None:
        while not done.wait(STEP_S):
            with self._lock, suppress(OSError, ValueError):  # the driver has closed it
                watched = self._socket if self._socket and self._socket.fileno() >= 0 else self._duplicate
                # Only a connected socket can be written to and has a peer. Until then, the string's time-out applies.
                if not (watched and select.select([], [watched], [], 0)[1] and watched.getpeername()):
                    continue
                self._waited_s += STEP_S  # unlike the clock, this leaves out this machine's pauses
                is_patient = self._is_slow and self._waited_s < SLOW_SERVER_S and self._may_wait()
                if self._waited_s >= self._timeout_s and not is_patient and self.abandoned < MAX_ABANDONED:
                    self.abandoned, self._waited_s = self.abandoned + 1, 0.0
                    _interrupt(watched)


def _interrupt(connection: socket.socket) -> None:
    """End another thread's wait for data. On Windows, a shutdown alone does not."""
    connection.shutdown(socket.SHUT_RDWR)
    if sys.platform == "win32":
        ctypes.windll.kernel32.CancelIoEx(ctypes.c_void_p(connection.fileno()), None)


def close(connection: oracledb.Connection | None) -> None:
    """Close a connection, even a broken one."""
    with suppress(Exception):
        if connection:
            connection.close()


def _on_audit_event(event: str, arguments: tuple[Any, ...]) -> None:
    if event == "socket.connect" and (connector := getattr(_this_thread, "connector", None)):
        connector.on_socket(arguments[0])


sys.addaudithook(_on_audit_event)
