"""The clients. Each is one thread that makes one call at a time, so the load cannot grow while calls hang.

Only a target's logon client logs on. Its connection becomes an open session if its instance has none, or if one has
failed. Otherwise the reader of GV$SESSION gets it, if that needs one.
"""

import itertools
import logging
import ssl
import threading
import time
from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass
from functools import partial
from queue import Empty, SimpleQueue

import httpx
import oracledb

from lab.core.errors import BadInput
from lab.measure import statements
from lab.measure.logon import MAX_ABANDONED, Account, Connector, Session, close
from lab.measure.recorder import ClientState, Recorder
from lab.measure.statements import ProbeTable
from lab.results.measurement import CLIENTS, DROPPED, GET, LOGON, PERIODS_S, SESSION, STALL_S, overdue_after_s

logger = logging.getLogger(__name__)
RETRY_S, CLIENTS_PERIOD_S = 0.2, 10.0
MAX_SESSIONS = 4  # that stay open, for one target
DISCOVERY_S = 3.0  # of quick logons at the start, so that a load balancer soon leads to every instance
MAX_BODY_BYTES = 2_000_000
StartThread = Callable[[Callable[[], None]], object]


class Handover:
    """A place where one thread waits for a session from another."""

    def __init__(self) -> None:
        self._queue, self._wanted = SimpleQueue[Session](), threading.Semaphore()

    def offer(self, session: Session) -> bool:
        """Pass the session on if one is wanted, and return whether it was."""
        if wanted := self._wanted.acquire(blocking=False):
            self._queue.put(session)
        return wanted

    def sessions(self, stop: threading.Event, rest_s: float) -> Iterator[Session]:
        """Yield sessions until the end. Each is closed `rest_s` before the next is wanted."""
        while not stop.is_set():
            with suppress(Empty):
                session = self._queue.get(timeout=RETRY_S)
                try:
                    yield session
                finally:
                    close(session[0])
                stop.wait(rest_s)
                self._wanted.release()


@dataclass
class OpenSession:
    """A session of one target.

    Attributes:
        is_extra: Whether its instance has a session already. It then only shows that a failed one can be replaced.
        committing: The time and the row of a COMMIT that has no answer yet.
    """

    number: int
    connection: oracledb.Connection
    identity: dict[str, str]
    is_extra: bool
    answers: int = 0
    committing: tuple[float, str] | None = None

    @property
    def place(self) -> str:
        """The names of its database and instance."""
        return f"{self.identity['database']} {self.identity['instance']}"


class DatabaseProbe:
    """The clients of one connect string: one for new logons, and an open session on each instance.

    Attributes:
        first_session: The session of the logon before the run, if the target served then.
        stop: Set when the measurement ends, or when this target cannot be measured any more.
    """

    def __init__(self, key: str, target: str, account: Account, table: ProbeTable | None, timeout_s: float) -> None:
        self.key = key
        self.stop = threading.Event()
        self.connector = Connector(account, target, timeout_s, self.stop, may_wait=lambda: not self.session.failing)
        self.session = ClientState(key, SESSION, overdue_after_s(SESSION, timeout_s))
        self.logon = ClientState(key, LOGON, overdue_after_s(LOGON, timeout_s))
        self.is_dropped = False
        self.first_session: Session | None = None
        self.open_sessions: list[OpenSession] = []
        self._account = account
        self._table = table
        self._timeout_s = timeout_s
        self._numbers = itertools.count(1)
        self._lock = threading.Lock()
        self._session_lost = False
        self._abandoned = Counter[str]()  # time-outs in a row, by place

    def drop(self, recorder: Recorder, error: BadInput) -> None:
        """Stop measuring this target. The others go on."""
        if not self.stop.is_set():
            self.logon.error = error.format_one_line()
            recorder.note(DROPPED, target=self.key, reason=self.logon.error)
            self.stop.set()
            self.is_dropped = True

    def keep_logging_on(
        self, recorder: Recorder, partners: Sequence[DatabaseProbe], reader: Handover, start: StartThread
    ) -> None:
        """Log on once a second, and every RETRY_S at the start and while the end of an outage is awaited.

        `partners` are the targets that replace this one. There is no outage while one of them serves.
        """
        if self.first_session:
            self._keep_open_if_needed(recorder, self.first_session, start)
        while not self.stop.is_set():
            sent = recorder.now()
            session = self._log_on(recorder, sent)
            if session and not self._keep_open_if_needed(recorder, session, start) and not reader.offer(session):
                close(session[0])
            self.stop.wait(sent + RETRY_S - recorder.now())
            while (now := recorder.now()) < sent + PERIODS_S[LOGON] and not self._is_urgent(now, partners):
                if self.stop.wait(min(PERIODS_S[SESSION], sent + PERIODS_S[LOGON] - now)):
                    return

    def record_unanswered_calls(self, recorder: Recorder) -> None:
        """Record the calls that still hang after the end."""
        for session in list(self.open_sessions):
            sent, row = session.committing or (self.session.answered, "")
            recorder.record(self.session, sent, "no answer", row=row, in_doubt=bool(row), session=session.number)

    def _is_urgent(self, now: float, partners: Sequence[DatabaseProbe]) -> bool:
        if not self.logon.failing:
            return self._session_lost or now < DISCOVERY_S
        return not any(partner.session.is_served(now) and not partner.logon.failing for partner in partners)

    def _log_on(self, recorder: Recorder, sent: float) -> Session | None:
        """Log on, record the result, and return the session if its database serves."""
        logger.debug("logging on to %s", self.key)
        try:
            connection, identity = self.connector.connect()
        except BadInput as error:
            self.drop(recorder, error)
            return None
        except Exception as error:  # on a broken connection, the driver also raises errors that are not its own
            if not self.stop.is_set():
                self.logon.where = ""
                recorder.record(self.logon, sent, self._account.describe(error))
            return None
        self.logon.where = f"{identity['database']} {identity['role']}"
        if statements.is_primary(identity):
            recorder.record(self.logon, sent, None, identity)
            return connection, identity
        recorder.record(self.logon, sent, identity["role"], identity)
        close(connection)
        return None

    def _keep_open_if_needed(self, recorder: Recorder, new: Session, start: StartThread) -> bool:
        connection, identity = new
        with self._lock:
            neighbours = [session for session in self.open_sessions if session.identity == identity]
            is_needed = not neighbours or (self.session.failing and all(session.answers for session in neighbours))
            if not is_needed or len(self.open_sessions) >= MAX_SESSIONS or self.stop.is_set():
                return False
            session = OpenSession(next(self._numbers), connection, identity, is_extra=bool(neighbours))
            self._session_lost = False
            self._set_open_sessions([*self.open_sessions, session])
        start(partial(self._keep_calling, recorder, session))
        return True

    def _set_open_sessions(self, sessions: list[OpenSession]) -> None:
        self.open_sessions = sessions
        self.session.where = ", ".join(sorted({session.place for session in sessions}))

    def _keep_calling(self, recorder: Recorder, session: OpenSession) -> None:
        """Use a session until a call fails."""
        try:
            sent = recorder.now()
            while self._call(recorder, session, sent) and not session.is_extra:
                session.answers += 1
                if self.stop.wait(sent + PERIODS_S[SESSION] - recorder.now()):
                    break
                sent = recorder.now()
        except BadInput as error:
            self.drop(recorder, error)
        finally:
            close(session.connection)
            with self._lock:
                self._set_open_sessions([other for other in self.open_sessions if other is not session])
                # A statement that always fails must not speed up the logons.
                self._session_lost = self.session.failing and (self._session_lost or session.answers > 0)

    def _call(self, recorder: Recorder, session: OpenSession, sent: float) -> bool:
        connection = session.connection
        row = ""
        failure = None
        is_new = not session.answers
        try:
            may_time_out = self._abandoned[session.place] < MAX_ABANDONED
            connection.call_timeout = int(self._timeout_s * 1000) if may_time_out else 0
            if self._table:
                if is_new:
                    self._table.require_shape(connection)
                row = str(next(recorder.row_numbers))
                with connection.cursor() as cursor:
                    run_key = recorder.folder.run.as_measurement().key
                    cursor.execute(statements.INSERT.format(self._table), [run_key, int(row)])
                session.committing = sent, row
                connection.commit()
            else:
                statements.query(connection, statements.PING)
            if not connection.thin and recorder.now() - sent > STALL_S:  # TAF may have moved it without an error
                session.identity = statements.read_identity(connection)
                is_new = True
        except BadInput:
            raise
        except Exception as error:
            failure = self._account.describe(error)
        in_doubt = bool(failure and session.committing)
        session.committing = None
        if not failure:
            self._abandoned[session.place] = 0
        elif recorder.now() - sent >= self._timeout_s:
            self._abandoned[session.place] += 1
        identity = session.identity if is_new else None
        last = {"last": True} if session.is_extra else {}
        recorder.record(self.session, sent, failure, identity, row, in_doubt, session=session.number, **last)
        return not failure


def keep_reading_clients(recorder: Recorder, handover: Handover, stop: threading.Event) -> None:
    """Record which clients came and went. This has its own thread, because GV$ views can hang in a failover."""
    known, failures = set[str](), 0
    for connection, _identity in handover.sessions(stop, CLIENTS_PERIOD_S):
        try:
            clients, failures = statements.read_clients(connection), 0
        except Exception:
            clients, failures = None, failures + 1
        if clients is not None:
            recorder.note(CLIENTS, came=sorted(set(clients) - known), went=sorted(known - set(clients)))
            known = set(clients)
        elif failures in (0, MAX_ABANDONED):  # the grant is missing, or the view keeps hanging
            return


class UrlProbe:
    """The client of one URL. Only a whole answer with status 2xx, and with the `expected` text, is service."""

    def __init__(self, key: str, url: str, expected: str, timeout_s: float) -> None:
        self.key = key
        self.client = ClientState(key, GET, overdue_after_s(GET, timeout_s))
        self._url = url
        self._expected = expected
        self._timeout_s = timeout_s
        self._http = httpx.Client(
            timeout=timeout_s,
            trust_env=False,
            verify=ssl.create_default_context(),
            limits=httpx.Limits(max_keepalive_connections=0),  # as for a new user, who needs a new connection
        )

    def keep_getting(self, recorder: Recorder, stop: threading.Event) -> None:
        """Send requests until the end."""
        while not stop.is_set():
            sent = recorder.now()
            recorder.record(self.client, sent, self.get())
            stop.wait(sent + PERIODS_S[GET] - recorder.now())

    def get(self) -> str | None:
        """Send one request, and return why it was not served, or None."""
        deadline = time.monotonic() + self._timeout_s
        body = bytearray()
        try:
            with self._http.stream("GET", self._url) as response:
                if not response.is_success:  # a redirect may lead to a page that needs no database
                    return f"HTTP {response.status_code}" + (" (a redirect)" if response.is_redirect else "")
                for part in response.iter_bytes():
                    body += part
                    if len(body) > MAX_BODY_BYTES:
                        return "the page is too large"
                    if time.monotonic() > deadline:
                        return "ReadTimeout"
        except (httpx.HTTPError, httpx.InvalidURL) as error:
            return type(error).__name__  # its text may quote the URL's query
        encodings = (response.encoding or "utf-8", "gb18030")  # old pages name GBK only in their HTML
        has_text = any(self._expected in body.decode(encoding, "replace") for encoding in encodings)
        return None if has_text else "the expected text is missing"
