"""Continuous checks of the pair: where the database runs, and that the storage refuses a second owner."""

import gc
import threading
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from functools import partial

from lab.core.errors import LabError
from lab.provision.connections import DatabaseProcessScanner, find_nodes_running_database
from lab.replica.handle import Replica
from lab.results.run_data import NodeStateSample

PERIOD_S = 0.2
LOCK_PERIOD_S = 5.0
UNREACHABLE_GC_THRESHOLD = 2**31 - 1


@contextmanager
def postpone_full_garbage_collections() -> Iterator[None]:
    """Collect only young objects in this block.

    A full collection stops the samplers' threads too. Late in a suite, on a busy machine, it leaves a gap in their
    samples, and a long gap makes the verdict "unknown".
    """
    young, middle, old = gc.get_threshold()
    gc.set_threshold(young, middle, UNREACHABLE_GC_THRESHOLD)
    try:
        yield
    finally:
        gc.set_threshold(young, middle, old)


@dataclass
class DatabaseNodeSampler:
    """Background threads that sample which nodes have the database open, every PERIOD_S seconds.

    Every LOCK_PERIOD_S seconds, the passive node tries to take the storage, which must be refused. `now` returns the
    seconds since the run began; `store_sample` receives each sample.
    """

    replica: Replica
    now: Callable[[], float]
    store_sample: Callable[[NodeStateSample], None]
    last: NodeStateSample | None = None
    _stop: threading.Event = field(default_factory=threading.Event)

    @contextmanager
    def sampling(self) -> Iterator[None]:
        """Sample while the block runs."""
        poll = partial(self._poll_nodes_running_database, DatabaseProcessScanner(self.replica))
        threads = [threading.Thread(target=work, daemon=True) for work in (poll, self._sample_storage_lock_loop)]
        for thread in threads:
            thread.start()
        try:
            yield
        finally:
            self._stop.set()
            for thread in threads:
                thread.join(timeout=15)

    @property
    def active_node(self) -> str | None:
        """The one node that had the database open at the last sample."""
        return self.last.open[0] if self.last and len(self.last.open) == 1 else None

    def _poll_nodes_running_database(self, scanner: DatabaseProcessScanner) -> None:
        while not self._stop.is_set():
            begin = self.now()
            try:
                self.last = NodeStateSample(round(begin, 3), scanner.find_nodes_running_database())
                self.store_sample(self.last)
            except LabError, OSError:
                pass  # no sample: the checker sees the gap
            self._stop.wait(max(0.02, PERIOD_S - (self.now() - begin)))

    def _sample_storage_lock_loop(self) -> None:
        while not self._stop.wait(LOCK_PERIOD_S):
            sample = self._probe_storage_lock()
            if sample is not None:
                self.store_sample(sample)

    def _probe_storage_lock(self) -> NodeStateSample | None:
        """Test whether the shared storage refuses the passive node, and return the result as a sample.

        Return None if the test gave no clear result, or if the active node changed during the test.
        """
        owner = self.active_node
        others = [host.name for host in self.replica.topology.group("dbservers") if host.name != owner]
        if owner is None or not others or self.replica.container(others[0]).status != "running":
            return None
        begin = self.now()
        try:
            result = self.replica.exec(others[0], ["lab-storage", "probe"], timeout=5, check=False)
            open_after = find_nodes_running_database(self.replica)
        except LabError, OSError:
            return None
        if open_after != (owner,) or result.status not in (0, 1):
            return None
        return NodeStateSample(round(begin, 3), (owner,), result.status == 1)
