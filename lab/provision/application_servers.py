"""Starting and stopping a site's application on the application servers, and reading its log."""

import io
import re
import tarfile
from collections.abc import Iterator, Sequence
from contextlib import contextmanager, suppress
from pathlib import Path

from docker.errors import DockerException

from lab.core.errors import LabError, ServiceFailedPermanently, TimedOut
from lab.core.ownership import replace_file
from lab.core.privacy import mask_id_numbers_phones_emails, mask_secrets
from lab.core.settings import make_state_folder
from lab.core.text import _
from lab.core.wait import wait_until
from lab.replica.docker.secrets import read_secrets
from lab.replica.docker.status import can_appserver_commit_transaction, http_get
from lab.replica.handle import Replica
from lab.site.application import SERVER_CLASSES, SiteApplicationSettings

PROGRAMS = ("ce@00", "ce@01")  # the application's, on each of its servers
LOG_FILE = "/var/cache/application/output.log"
MAX_EXITS, LINES_SHOWN, MAX_LINE_LENGTH = 3, 20, 400
JOURNAL_PREFIX = re.compile(r"^\d{4}-\S+ ce0\d\[\d+\]: ")
NOT_SHOWN = re.compile(r"\s*(at \S+\(.*|\.\.\. \d+ .*|\S+ systemd\[1\]: (?!.*(exited|OOM)).*)?")


@contextmanager
def temporarily_stop_application(replica: Replica, servers: Sequence[str]) -> Iterator[None]:
    """Stop the hospital application on these servers, and start it when the `with` block ends."""
    for server in servers:
        replica.exec(server, ["systemctl", "stop", *PROGRAMS])
    try:
        yield
    finally:
        for server in servers:
            replica.exec(server, ["systemctl", "start", "--no-block", *PROGRAMS])


def let_application_create_schema(
    replica: Replica, server: str, application: SiteApplicationSettings, *, stop_afterwards: bool
) -> None:
    """Start a single program and wait for it, so that no two create the same tables. Raises LabError."""
    replica.exec(server, ["systemctl", "start", "--no-block", PROGRAMS[0]])
    wait_for_application(replica, server, application)
    if stop_afterwards:
        replica.exec(server, ["systemctl", "stop", PROGRAMS[0]])


def wait_for_application(replica: Replica, server: str, application: SiteApplicationSettings) -> None:
    """Wait until the application answers on this server. The database must be running.

    Raises:
        TimedOut: It keeps exiting, or does not answer in time. The error has the last lines of its log.
    """

    def count_exits() -> int:
        return int(replica.exec(server, ["systemctl", "show", "--value", "-p", "NRestarts", PROGRAMS[0]]).stdout)

    def answers() -> bool:
        if count_exits() >= earlier_exits + MAX_EXITS:
            raise ServiceFailedPermanently(_("it exited {} times").format(MAX_EXITS))
        return can_appserver_commit_transaction(replica.topology, server)

    earlier_exits = count_exits()
    try:
        wait_until(answers, application.start_timeout_s, server, interval=1)
        return
    except ServiceFailedPermanently as error:
        reason, todo = error.what, _("Its last lines are above. Correct `application` in site.yml, or its files")
    except TimedOut:
        reason = _("after {} s, {}").format(application.start_timeout_s, _describe_answer(replica, server, application))
        todo = _("Its last lines are above. Check `port`, `health` and `start_timeout_s` in site.yml")
    lines = select_last_lines(_decode_and_mask(replica, _read_log(replica, server)))
    raise TimedOut(_("Your application does not start on {}").format(server), where=reason, todo=todo, log=lines)


def _describe_answer(replica: Replica, server: str, application: SiteApplicationSettings) -> str:
    sockets = replica.exec(server, ["ss", "-Hltn"]).stdout
    ports, wanted = re.findall(r"(?<!127\.0\.0\.11):(\d+) ", sockets), str(application.find_port() or 8000)
    if wanted not in ports:
        return _("port {} is closed; the server's open ports are {}").format(wanted, ", ".join(sorted(set(ports))))
    status = http_get(replica.topology, server, "/health")[0]
    return _("the result of GET {} is: {}").format(application.health or "/", status or _("no answer"))


def select_last_lines(log: str) -> str:
    """Return the last different lines of a log, without Java's stack frames, which would hide the cause."""
    lines = (JOURNAL_PREFIX.sub("", line)[:MAX_LINE_LENGTH] for line in reversed(log.splitlines()))
    shown = dict.fromkeys(line for line in lines if not NOT_SHOWN.fullmatch(re.sub(r"^\S+: (?=\s)", "", line)))
    return "\n".join(reversed([*shown][:LINES_SHOWN]))


@contextmanager
def keep_application_logs(replica: Replica, folder: Path) -> Iterator[None]:
    """Write what the application logs during the `with` block into `folder`, as HOST.log for each server.

    Names in it cannot be masked, so the folder must be a private one.
    """
    servers = [host.name for host in replica.topology.hosts.values() if host.server_class in SERVER_CLASSES]
    earlier = {server: _read_log(replica, server) for server in servers}
    try:
        yield
    finally:
        make_state_folder(folder)
        for server in servers:
            if log := _read_log(replica, server):
                text = _decode_and_mask(replica, log.removeprefix(earlier[server]))
                replace_file(folder / f"{server}.log", text, 0o600)


def _read_log(replica: Replica, server: str) -> bytes:
    """Read the application's log, even if the server is off. It is empty if the application has never run there."""
    with suppress(LabError, DockerException, KeyError):
        chunks = replica.container(server).get_archive(LOG_FILE)[0]
        with tarfile.open(fileobj=io.BytesIO(b"".join(chunks))) as archive:
            return file.read() if (file := archive.extractfile(Path(LOG_FILE).name)) else b""
    return b""


def _decode_and_mask(replica: Replica, log: bytes) -> str:
    passwords = [read_secrets(replica.settings.secrets)[name] for name in ("his_password", "copy_password")]
    return mask_id_numbers_phones_emails(mask_secrets(log.decode(errors="replace"), passwords))
