"""Switching a cold spare on for as long as Ansible configures it."""

from collections.abc import Collection, Iterator
from contextlib import contextmanager

from lab.replica.docker.boot import wait_booted
from lab.replica.docker.containers import SWITCHED_OFF, kill_containers
from lab.replica.handle import Replica


@contextmanager
def spares_switched_on(replica: Replica, names: Collection[str]) -> Iterator[None]:
    """Boot those of these servers that are cold spares and off, and switch them off after the block.

    Raises LabError.
    """
    spares = [name for name in names if replica.topology.host(name).is_cold_spare]
    off = [name for name in spares if replica.container(name).status in SWITCHED_OFF]
    try:
        for name in off:
            replica.container(name).start()
            wait_booted(replica.topology.host(name).container)
        yield
    finally:
        kill_containers(replica.client, map(replica.container, off))
