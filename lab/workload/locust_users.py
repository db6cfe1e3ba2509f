"""The users of a site's locustfile: their container, the relay to the application servers, and their ledger records.

The locustfile runs in a container without any network (`lab/services/locust_runner`). This module connects each of its
requests to the user's application server, whatever address the request names. So nothing else can be reached.
"""

import asyncio
import json
import os
import shutil
import socket
import sys
from asyncio import StreamReader, StreamWriter
from collections import Counter
from collections.abc import AsyncIterator, Callable, Iterator, Mapping, Sequence
from contextlib import asynccontextmanager, closing, contextmanager, suppress
from dataclasses import dataclass, field, replace
from pathlib import Path
from urllib.parse import urlsplit

from lab.core.privacy import mask_id_numbers_phones_emails
from lab.core.settings import PROJECT
from lab.core.temporary import temporary_locked_folder
from lab.results.history import LOCUST_USER, UNKEYED, ClientRequestState, LedgerRecord
from lab.workload.config import RedirectClientsMessage, UseProgramMessage
from lab.workload.ledger import ClientRequestLogWriter

RUNNER = PROJECT / "lab" / "services" / "locust_runner"
LOCUSTFILE = "locustfile.py"
LOCAL_HOSTS = ("localhost", "127.0.0.1")
CONNECT_TIMEOUT_S = 2.5
ISOLATION = ("--network=none", "--cap-drop=ALL", "--security-opt=no-new-privileges", "--read-only", "--memory=1g")
AGREED = b"+"


@dataclass(frozen=True)
class LocustConfig:
    """The settings with which a locustfile is run.

    Attributes:
        folder: The site's folder.
        image: A Docker image with the servers' Python.
        libraries: The folder with Locust and its libraries.
        labels: The container's Docker labels.
        servers: The base URL of each application server, by name.
        users: The number of users for each application server.
        hosts: The host names and addresses that lead to the user's application server.
        uses_keys: Whether the requests' keys can be looked up in the database.
    """

    folder: str
    image: str
    libraries: str
    labels: Mapping[str, str]
    servers: Mapping[str, str]
    users: int
    hosts: Sequence[str]
    uses_keys: bool


def list_locust_files(site_folder: Path) -> list[Path]:
    """List the locustfile and the files that it can read: the modules and CSV files beside it, and `workload/`."""
    paths = (path for pattern in ("*.py", "*.[cC][sS][vV]", "workload/**/*") for path in site_folder.glob(pattern))
    return sorted(
        path
        for path in paths
        if path.is_file() and path.suffix != ".pyc" and path.resolve().is_relative_to(site_folder.resolve())
    )


def classify_locust_outcome(
    status: int = 0, connections: int = 1, error: str = "", *, judged: bool = False
) -> tuple[ClientRequestState, str | None]:
    """Decide whether a user was told that a request was done, was told that it failed, or was left in doubt.

    Return that state and the error for the ledger.

    Args:
        status: The HTTP status, or 0 if there was no answer.
        connections: 0 if the request was never sent, and more than 1 if it was redirected.
        error: The failure that Locust or the locustfile reported, if any.
        judged: Whether the answer was complete, and the locustfile read it without an exception.
    """
    if not connections:
        return ClientRequestState.FAIL, "connection failed"
    if not status:
        return ClientRequestState.INFO, f"{'timeout' if 'Timeout' in error else 'connection'} {error}".strip()
    if judged and not error and status < 500:
        return ClientRequestState.OK, None
    # An HTTP error after a redirect belongs to the next page, and says nothing about the request itself.
    refused = judged if status < 400 else connections == 1 and (status < 500 or status == 503)
    return ClientRequestState.FAIL if refused else ClientRequestState.INFO, f"HTTP {status} {error}".strip()


def _exit_workload_process(last_line: str) -> None:
    print(last_line, file=sys.stderr, flush=True)
    os._exit(1)  # an ordinary exit would wait for the thread that reads standard input


@dataclass
class LocustUsers:
    """The users of a locustfile, as one group of clients of the workload process.

    Attributes:
        on_exit: The function that gets Locust's last line of error output, if Locust ends by itself.
        finished_tasks: How many tasks each user has finished, by the user's number.
        task_errors: The exceptions that the tasks raised, by the user's number.
        unknown_hosts: The hosts that requests named, and that lead nowhere.
    """

    config: LocustConfig
    ledger: ClientRequestLogWriter
    run: str
    on_exit: Callable[[str], None] = _exit_workload_process
    pending_requests: int = 0
    finished_tasks: dict[int, int] = field(default_factory=dict)
    task_errors: dict[int, Counter[str]] = field(default_factory=dict)
    unknown_hosts: set[str] = field(default_factory=set)
    _attempts: Counter[str] = field(default_factory=Counter)
    _redirects: dict[str, tuple[str, str]] = field(default_factory=dict)
    _next_cookies: dict[int, str] = field(default_factory=dict)
    _relays: dict[StreamWriter, str] = field(default_factory=dict)

    @asynccontextmanager
    async def open(self) -> AsyncIterator[None]:
        """Run Locust during the `async with` block. Its container also ends if this process is killed."""
        with _share_files_and_socket(Path(self.config.folder)) as (folder, listener):
            server, pipe = await asyncio.start_unix_server(self._serve, sock=listener), asyncio.subprocess.PIPE
            process = await asyncio.create_subprocess_exec(
                *self._build_docker_command(folder), stdin=pipe, stdout=asyncio.subprocess.DEVNULL, stderr=pipe
            )
            assert process.stdin
            assert process.stderr
            watcher = asyncio.create_task(self._report_exit(process.stderr))
            try:
                yield
            finally:
                watcher.cancel()
                process.stdin.close()
                await process.wait()
                server.close()

    def redirect(self, message: RedirectClientsMessage) -> None:
        """Send the users of one server to another one. They stop waiting for answers from the old one."""
        self._redirects[message.desks_of] = message.server, message.url
        for connection, home in self._relays.items():
            if home == message.desks_of:
                connection.close()

    def use_program(self, message: UseProgramMessage) -> None:
        """Replace users of a server, after their present task, by new ones who log in at this program."""
        users = [user for user in self.finished_tasks if self._find_servers_of_user(user)[1] == message.server]
        moved = users if message.all_clients else users[: (len(users) + 1) // 2]
        for user in moved:
            self._next_cookies[user] = message.cookie

    def abandon_visits(self, lost_keys: list[str]) -> None:
        """Do nothing, because only the locustfile knows which requests belong together."""

    def reseed_and_clear_visit_queues(self, seed: str) -> None:
        """Do nothing, because a seed would make the locustfile repeat its random keys."""

    def _build_docker_command(self, site_files: Path) -> list[str]:
        config = self.config
        mounts = {site_files: "site", config.libraries: "libraries", site_files.with_name("runner"): "runner"}
        return [
            *("docker", "run", "--rm", "--interactive", "--pull=never", "--log-driver=none", *ISOLATION),
            *(f"--label={name}={value}" for name, value in config.labels.items()),
            *(f"--volume={source}:/lab/{name}:ro" for source, name in mounts.items()),
            *(f"--user={os.geteuid()}", "--tmpfs=/tmp", "--workdir=/lab/site", "--env=PYTHONPATH=/lab/libraries:/lab"),
            *(config.image, "python3", "-P", "-m", "runner", str(len(config.servers)), str(config.users)),
        ]

    async def _report_exit(self, error_output: StreamReader) -> None:
        tail = b""
        while chunk := await error_output.read(4096):
            tail = (tail + chunk)[-4096:]
        self.on_exit(tail.decode(errors="replace").strip().rpartition("\n")[2])

    async def _serve(self, reader: StreamReader, writer: StreamWriter) -> None:
        """Handle one connection from the container. Closing it without an answer refuses its message."""
        with closing(writer), suppress(OSError, ValueError, asyncio.CancelledError):
            match json.loads(await reader.readline()):
                case {"kind": "request", "user": int(user), "name": str(name), "key": str(key)}:
                    return await self._record_request(user, name, key, reader, writer)
                case {"kind": "connect", "user": int(user), "host": str(host)}:
                    return await self._relay(user, host, reader, writer)
                case {"kind": "started", "users": int(count)}:
                    self.finished_tasks = dict.fromkeys(range(count), 0)
                case {"kind": "task", "user": int(user)}:
                    self.finished_tasks[user] += 1
                    return writer.write(AGREED + self._next_cookies.pop(user, "").encode())
                case {"kind": "error", "user": int(user), "error": str(error)}:
                    self.task_errors.setdefault(user, Counter())[error] += 1
            writer.write(AGREED)

    def _find_servers_of_user(self, user: int) -> tuple[str, str, str]:
        """Return the name of the user's usual server, and the name and URL of the server that is used now."""
        home, url = list(self.config.servers.items())[user % len(self.config.servers)]
        return home, *self._redirects.get(home, (home, url))

    async def _record_request(self, user: int, name: str, key: str, reader: StreamReader, writer: StreamWriter) -> None:
        """Write a request to the ledger, then allow it to be sent, and then write its outcome."""
        await self.ledger.working.wait()
        home, server, _url = self._find_servers_of_user(user)
        if not (key and self.config.uses_keys):
            key = f"{self.run}-{len(self._attempts)}{UNKEYED}"
        self._attempts[key] += 1
        now, client = self.ledger.elapsed_seconds, f"{home}{LOCUST_USER}{user + 1}"
        name = mask_id_numbers_phones_emails(name)[:100]
        record = LedgerRecord(now(), ClientRequestState.INVOKE, client, name, key, self._attempts[key], server)
        self.ledger.append(record)
        self.pending_requests += 1
        try:
            writer.write(AGREED)
            phase, error = classify_locust_outcome(**json.loads(await reader.readline() or "{}"))
            self.ledger.append(replace(record, time=now(), phase=phase, error=error))
        finally:
            self.pending_requests -= 1

    async def _relay(self, user: int, host: str, reader: StreamReader, writer: StreamWriter) -> None:
        """Connect the user to their application server, if the request names a host that leads there."""
        if host not in (*self.config.hosts, *LOCAL_HOSTS):
            self.unknown_hosts.add(host)
            return
        home, _server, url = self._find_servers_of_user(user)
        async with asyncio.timeout(CONNECT_TIMEOUT_S):
            answers, requests = await asyncio.open_connection(urlsplit(url).hostname, urlsplit(url).port or 80)
        writer.write(AGREED)
        self._relays[requests] = home
        try:
            await asyncio.gather(_copy_stream(reader, requests), _copy_stream(answers, writer))
        finally:
            del self._relays[requests]


async def _copy_stream(source: StreamReader, destination: StreamWriter) -> None:
    with closing(destination), suppress(OSError):
        while chunk := await source.read(65536):
            destination.write(chunk)
            await destination.drain()


@contextmanager
def _share_files_and_socket(site_folder: Path) -> Iterator[tuple[Path, socket.socket]]:
    """Yield a private folder with copies of Locust's files, and a socket in it. The folder `runner` is beside it."""
    with temporary_locked_folder("lab-locust-") as parent, socket.socket(socket.AF_UNIX) as listener:
        shutil.copytree(RUNNER, parent / "runner")
        folder = parent / "site"
        for path in list_locust_files(site_folder):
            copy = folder / path.relative_to(site_folder)
            copy.parent.mkdir(parents=True, exist_ok=True)
            shutil.copyfile(path, copy)
        descriptor = os.open(folder, os.O_PATH)  # with a long $TMPDIR, the folder's own path is too long for a socket
        try:
            listener.bind(f"/proc/self/fd/{descriptor}/lab.socket")
        finally:
            os.close(descriptor)
        yield folder, listener
