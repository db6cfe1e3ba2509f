"""The objects of one run. Tests use them through `hospital.py`, and `lifecycle.py` leads them through the phases."""

from collections.abc import Callable
from contextlib import ExitStack
from functools import cached_property, wraps
from pathlib import Path
from typing import Any, cast

from lab.provision.hospital import SiteReplica
from lab.rehearsal.run.burst import BurstRecorder
from lab.rehearsal.run.clients import Clients, Session
from lab.rehearsal.run.faults import Faults
from lab.rehearsal.run.health import Health
from lab.rehearsal.run.people import StaffLedger
from lab.rehearsal.run.record import Rows, RunRecord
from lab.rehearsal.run.runbook import Runbook
from lab.rehearsal.run.sampler import DatabaseNodeSampler
from lab.rehearsal.run.scenario import Scenario
from lab.results.history import LedgerFileWriter


class RunContext:
    """One run on a replica: its `clients`, `faults`, `runbook` and `health`, each of which owns its state.

    Attributes:
        session: What this run shares with the runs before and after it.
        after_test_actions: Functions that are called after the test body, unless it failed.
        test_cleanups: Those of `Hospital.add_cleanup`, which run when the faults are healed.
        reads: Functions that are called in order at the end, to collect data for the checkers.
        cleanups: Clean-up actions that run last, even if the run fails.
    """

    def __init__(self, replica: SiteReplica, scenario: Scenario, record: RunRecord, session: Session) -> None:
        self.replica = replica
        self.scenario = scenario
        self.record = record
        self.session = session

        self.after_test_actions: list[Callable[[], None]] = []
        self.test_cleanups: list[Callable[[], object]] = []
        self.reads: list[Callable[[], Rows]] = []
        self.cleanups = ExitStack()

        self.sampler = DatabaseNodeSampler(replica, record.now, record.store_node_sample)
        bursts = BurstRecorder(replica, record, self.sampler, self.cleanups)
        self.clients = Clients(replica, scenario, record, session)
        self.faults = Faults(replica, scenario, record, self.clients, self.sampler, bursts)
        self.runbook = Runbook(replica, record, self.clients, self.faults)
        self.health = Health(replica, scenario, record)
        self._parts: dict[object, Any] = {}

    @property
    def private_folder(self) -> Path:
        """The folder for this run's texts that may name patients. It is outside runs/, which pipelines upload."""
        run = self.record.folder.path
        return self.replica.settings.private_logs / run.parent.name / run.name

    @cached_property
    def staff_ledger(self) -> StaffLedger:
        """The writer that logs operations done manually by simulated staff in the run's operation log."""
        history = LedgerFileWriter(self.record.folder.ledger_path)
        self.cleanups.callback(history.close)
        return StaffLedger(history, self.record.now)


def once_per_run[T](create: Callable[[RunContext], T]) -> Callable[[RunContext], T]:
    """Make a function return the same object for a whole run. A system keeps its state so, outside the core."""

    @wraps(create)
    def get(context: RunContext) -> T:
        if create not in context._parts:
            context._parts[create] = create(context)
        return cast(T, context._parts[create])

    return get
