"""What only watches a run. `OBSERVERS` lists it all, so a new observer does not touch `lifecycle.py`.

An observer is a function that takes the run's context, and returns a context manager. It watches while the block
runs. It stores what it saw on the timeline or in `context.record.folder`, or in final.json through `context.reads`.
"""

from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import AbstractContextManager, ExitStack, contextmanager, nullcontext
from dataclasses import replace
from enum import Enum, auto

from lab.health.versions import read_versions_and_timeouts_by_group
from lab.provision.application_servers import keep_application_logs
from lab.rehearsal.readings.environment import read_database_clients
from lab.rehearsal.run.context import RunContext
from lab.rehearsal.run.sampler import postpone_full_garbage_collections
from lab.rehearsal.systems.application_recovery import get_recovery
from lab.rehearsal.systems.copies.backup import watch_backups
from lab.rehearsal.systems.standby.sampler import sample_sites
from lab.replica.docker.pressure import ProcessorSampler, find_server_containers
from lab.results.run_data import CpuHistory

Observer = Callable[[RunContext], AbstractContextManager[object]]


class Span(Enum):
    """The part of a run that an observer watches."""

    ALL = auto()  # also the last clean-up, after which every server is on
    PHASES = auto()  # from the wait for the first steady state to the final reads
    WORKLOAD = auto()  # the same, without that wait
    WARM_UP = auto()  # the beginning of that, until the clients are served and the test body can begin


@contextmanager
def observe(context: RunContext, span: Span) -> Iterator[None]:
    """Let the span's observers watch the block. They begin in their order, and end in the reverse order."""
    with ExitStack() as stack:
        for observer in OBSERVERS[span]:
            stack.enter_context(observer(context))
        yield


def watch_application(context: RunContext) -> AbstractContextManager[None]:
    """Record how a site's own application follows its database. At the end, it reads the application's logs."""
    return get_recovery(context).recording()


def keep_logs(context: RunContext) -> AbstractContextManager[None]:
    """Store the log of the site's own application, if any, in the run's private folder."""
    replica, folder = context.replica, context.private_folder
    return keep_application_logs(replica, folder) if replica.site.application else nullcontext()


@contextmanager
def sample_processors(context: RunContext) -> Iterator[None]:
    """Sample the machine's processors while the block runs, and store the samples however it ends."""
    servers = find_server_containers(context.replica.settings.name)
    record = context.record
    sampler = ProcessorSampler(servers, record.now, lambda: record.is_checking)
    with sampler.sampling() as samples:
        try:
            yield
        finally:
            record.folder.write_json("cpu.json", CpuHistory(samples=samples).to_json(), indent=None)


@contextmanager
def sample_nodes(context: RunContext) -> Iterator[None]:
    """Sample which nodes have the database open."""
    with postpone_full_garbage_collections(), context.sampler.sampling():
        yield


@contextmanager
def read_versions(context: RunContext) -> Iterator[None]:
    """Read the servers' versions and time-outs while the block runs, and store them in run.json."""
    with ThreadPoolExecutor(1) as pool:
        versions = pool.submit(read_versions_and_timeouts_by_group, context.replica)
        clients = pool.submit(read_database_clients, context.replica, context.scenario.pace)
        yield
    context.record.folder.update_run_json(
        lambda run: replace(run, facts=versions.result(), database_clients=clients.result())
    )


OBSERVERS: dict[Span, list[Observer]] = {
    Span.ALL: [watch_application, keep_logs],
    Span.PHASES: [sample_processors],
    Span.WORKLOAD: [sample_nodes, sample_sites, watch_backups],
    Span.WARM_UP: [read_versions],
}
