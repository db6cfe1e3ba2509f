"""A site's locustfile: its settings, and a short trial that finds mistakes before the first fault."""

import asyncio
import tempfile
import time
from collections import Counter
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import closing, suppress
from dataclasses import replace
from pathlib import Path

from lab.core.errors import BadInput, TimedOut
from lab.core.text import COMMA, _
from lab.core.wait import wait_until_async
from lab.replica.docker.labels import docker_labels_for_lab_object
from lab.replica.handle import Replica
from lab.replica.images.payload import ensure_python_libraries_folder
from lab.results.history import ClientRequestState, LedgerRecord, first_success_per_keyed_operation, read_ledger
from lab.site.site import Site
from lab.workload.ledger import ClientRequestLogWriter
from lab.workload.locust_users import LOCUSTFILE, RUNNER, LocustConfig, LocustUsers

MIN_TASKS, MAX_TASKS = 3, 20  # of each user in a trial; the first answers of an application may be late
TRIAL_TIMEOUT_S = 90.0


def build_locust_config(replica: Replica, site: Site, homes: Mapping[str, str], server_count: int) -> LocustConfig:
    """Return the settings for running a site's locustfile. Raises StepFailed if Locust cannot be fetched.

    The users of `server_count` application servers are shared among the URLs `homes`.
    """
    assert site.workload
    image = replica.container(replica.topology.group("appservers")[0].name).attrs["Image"]
    return LocustConfig(
        folder=str(site.folder),
        image=image,
        libraries=str(ensure_python_libraries_folder(RUNNER / "requirements.lock", image)),
        labels=docker_labels_for_lab_object(replica.settings, "workload"),
        servers=homes,
        users=site.workload.users * server_count // len(homes),
        hosts=site.workload_hosts,
        uses_keys=bool(site.workload.kept),
    )


def require_locustfile_works(config: LocustConfig, read_stored_keys: Callable[[], list[str]]) -> None:
    """Run a few tasks at each server, and check that the database has each acknowledged key exactly once.

    Locust is started anew for each server, which reveals keys that begin again with each start.

    Raises:
        BadInput: A request or a task always fails, or the keys do not match the database.
    """
    for name, url in config.servers.items():
        earlier_keys = set(read_stored_keys())
        with tempfile.TemporaryDirectory() as folder:
            records = asyncio.run(_run_trial(replace(config, servers={name: url}, users=1), Path(folder, "ledger")))
        stored = Counter(read_stored_keys())
        for record in first_success_per_keyed_operation(records):
            if record.key in earlier_keys:
                what = _("{} uses a key that the database already had").format(record.operation)
                raise BadInput(what, where=LOCUSTFILE, todo=_("Make a new key each time, with uuid4().hex"))
            if stored[record.key] != 1:
                raise BadInput(
                    _("{} succeeded, but `kept` returns its key {} times").format(record.operation, stored[record.key]),
                    where=LOCUSTFILE,
                    todo=_("Correct `kept` or the key; if the answer was an error, call failure() on it"),
                )


async def _run_trial(config: LocustConfig, ledger_path: Path) -> list[LedgerRecord]:
    last_lines: list[str] = []
    ledger = ClientRequestLogWriter(str(ledger_path), time.monotonic())
    users = LocustUsers(config, ledger, "trial", last_lines.append)

    async def is_decided() -> bool:
        has_problem = any(_find_trial_problems(users, read_ledger(ledger_path)))
        enough = min(users.finished_tasks.values(), default=0) >= (MAX_TASKS if has_problem else MIN_TASKS)
        return bool(enough or last_lines or users.unknown_hosts)

    with closing(ledger):
        async with users.open():
            with suppress(TimedOut):
                await wait_until_async(is_decided, TRIAL_TIMEOUT_S, LOCUSTFILE, interval=0.2)
            records = read_ledger(ledger_path)
    if last_lines:
        raise BadInput(_("Locust cannot run locustfile.py"), where=last_lines[0], todo=_("Correct the file"))
    for what, todo in _find_trial_problems(users, records):
        raise BadInput(what, where=LOCUSTFILE, todo=todo)
    return records


def _find_trial_problems(users: LocustUsers, records: Sequence[LedgerRecord]) -> Iterator[tuple[str, str]]:
    """Yield a description and an advice for each problem, the most likely cause first."""
    if users.unknown_hosts:
        yield (
            _("Requests to {} lead nowhere").format(COMMA.join(sorted(users.unknown_hosts))),
            _("Add your application's names to `workload: hosts` in site.yml, and remove requests to other systems"),
        )
    working = {record.operation for record in records if record.phase is ClientRequestState.OK}
    for record in records:
        if record.error and record.operation not in working:
            yield (
                _("{} fails without any fault: {}").format(record.operation, record.error),
                _("Correct or remove the request; a recorded token or id must be taken from an earlier answer"),
            )
    for user, errors in users.task_errors.items():
        if 2 * errors.total() >= users.finished_tasks[user]:
            yield _("A task raises {}").format(errors.most_common(1)[0][0]), _("Correct the file")
    for key, count in Counter(record.key for record in records if record.phase is ClientRequestState.OK).items():
        if count > 1:
            yield (
                _("Several requests succeed with the key {}").format(key),
                _("Give a new key only to the request that stores it"),
            )
    if not working:
        yield _("No request was answered"), _("Send requests with self.client")
    if users.config.uses_keys and not first_success_per_keyed_operation(records):
        yield _("site.yml has `kept`, but no request has a key"), _("Pass context=dict(key=...) in a frequent task")
