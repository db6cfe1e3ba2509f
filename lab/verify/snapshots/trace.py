"""Whether a change has done anything on the replica. One that finds nothing to do here was not tried.

Ansible's "changed" does not tell: a script reports it whatever it did.
"""

from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from lab.core.text import _
from lab.replica.docker.facts import run_script_and_parse_settings
from lab.replica.handle import Replica
from lab.results.state_diff import Facts

STARTS = Path(__file__).with_name("starts.sh")
NOTHING_DONE = _(
    "the change altered, restarted and rebooted nothing here, so it was not tried. "
    "Check that its tasks find on the replica what they look for in production"
)


def read_starts(replica: Replica) -> Facts:
    """Return a mark of the last start or reload of each running service and cluster resource, by server."""
    hosts = replica.topology.hosts_without_cold_spares
    with ThreadPoolExecutor(4) as pool:
        starts = pool.map(lambda host: run_script_and_parse_settings(host, STARTS.read_text()), hosts)
        return dict(zip((host.name for host in hosts), starts, strict=True))


def find_restarts(before: Facts, after: Facts) -> Iterator[str]:
    """Yield what has been restarted, reloaded, moved or stopped between two results of `read_starts`.

    A reboot restarts everything. A service that has started on demand does not count.
    """
    for server, starts in before.items():
        yield from (f"{server}: {name}" for name, mark in starts.items() if after[server].get(name) != mark)
