"""The faults of one run: injecting and healing them, with their entries on the timeline."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field, replace

import oracledb

from lab.core.errors import LabError
from lab.core.text import Text, _
from lab.core.wait import wait_until
from lab.rehearsal.run.broken_part import BrokenPart
from lab.rehearsal.run.burst import BurstRecorder
from lab.rehearsal.run.clients import Clients
from lab.rehearsal.run.people import REPAIRED
from lab.rehearsal.run.record import RunRecord
from lab.rehearsal.run.sampler import DatabaseNodeSampler
from lab.rehearsal.run.scenario import Scenario
from lab.rehearsal.run.targets import IDLE_TARGETS, Target, resolve_target
from lab.replica.database import connect_as_system
from lab.replica.faults import registry
from lab.replica.faults.application_programs import HangApplicationFault
from lab.replica.health.checks.database import BLOCKERS, OBJECT
from lab.replica.site.hospital import SiteReplica
from lab.results.checkers.checker import WITH_PEOPLE
from lab.results.details import FaultDetail, SweepDetail
from lab.results.summary import name_servers
from lab.results.timeline import EntryKind, Kind

IDLE_S = 1  # a working program does not pause so long within a transaction
LOCKS_TIMEOUT_MS = 3000


@dataclass
class Faults:
    """The faults that a run has injected.

    Attributes:
        active: A (fault, host) pair for each fault that is not yet healed.
        injected_at: When the last fault began, in seconds since the start of the run.
    """

    replica: SiteReplica
    scenario: Scenario
    record: RunRecord
    clients: Clients
    sampler: DatabaseNodeSampler
    bursts: BurstRecorder
    active: list[tuple[str, str]] = field(default_factory=list)
    injected_at: float = 0.0

    def inject(self, fault: str, target: str, hosts: Sequence[str] = (), *, kind: str = "fault") -> float:
        """Inject a fault, confirm that it took effect, and return the time at which it began.

        Args:
            target: The role of the affected servers, such as "active".
            hosts: The names of the affected servers. If empty, `target` selects the servers.
            kind: The kind of timeline entry: "fault" if the RTO applies, "loss" for an additional failure
                during an outage, or "change".
        """
        self.clients.begin_disturbance()
        targets = hosts or self.resolve(target)
        definition = registry.get_fault_by_name(fault, self.replica.settings.site)
        idle = self.scenario.idle or target in IDLE_TARGETS
        detail = FaultDetail(fault=fault, title=definition.description, host=", ".join(targets), role=str(target))
        part = BrokenPart(self.replica, self.clients.process, self.sampler, definition, targets)
        if kind == Kind.FAULT and not idle and self.scenario.purpose not in WITH_PEOPLE:
            detail = replace(detail, used_by=part.put_to_work())
        self.record.say(_("{} on {}").format(Text(fault, definition.description), name_servers(detail)))
        proof = {}
        is_loss = kind == Kind.LOSS
        with self.bursts.around_fault(fault, targets, self.clients.process, rush=bool(detail.used_by), is_loss=is_loss):
            self.injected_at = self.record.now()
            registry.prepare_fault_on_hosts(self.replica, fault, targets)
            for host in targets:
                self.active.append((definition.name, host))
                proof[host] = registry.inject(self.replica, fault, host, send_work=part.send_all_clients)
        detail = replace(detail, proof=proof, idle=idle)
        self.record.add_timeline_entry(
            EntryKind(kind, FaultDetail), self.injected_at, detail, name=fault, until=self.record.now()
        )
        return self.injected_at

    def inject_or_undo(self, fault: str, target: str, hosts: Sequence[str]) -> None:
        """Inject a fault. If it does not take effect, undo it without a timeline entry, and raise the LabError."""
        earlier = len(self.active)
        try:
            self.inject(fault, target, hosts)
        except LabError:
            del self.active[earlier:]
            for host in hosts:
                registry.heal(self.replica, fault, host)
            raise

    @contextmanager
    def disturbance(self, name: str) -> Iterator[None]:
        """Record the block as a fault, which the caller must undo."""
        self.clients.begin_disturbance()
        with self.bursts.around_fault(name, (), self.clients.process):
            begin = self.record.now()
            yield
        detail = FaultDetail(fault=name, host="", role="")
        self.record.add_timeline_entry(Kind.FAULT, begin, detail, name=name, until=self.record.now())

    def resolve(self, target: str) -> list[str]:
        """Return the names of the servers that a fault's target, such as "active", refers to now.

        Raises TimedOut if the target is "active" or "passive" and no node has the database open.
        """
        needs_active = target in (Target.ACTIVE, Target.PASSIVE)
        active = (
            wait_until(
                lambda: self.sampler.active_node,
                30 + self.scenario.timing.misscount_s,
                _("one node to have the database open"),
            )
            if needs_active
            else None
        )
        return resolve_target(self.replica.topology, target, active or "")

    def heal(self, *fault_names: str, host: str = "", power_on: bool = False) -> str:
        """Remove the injected faults, and return the text "repaired".

        Args:
            fault_names: The names of the faults to remove. The default is all faults.
            host: The server whose faults are removed. The default is all servers.
            power_on: Whether to power on the servers that are off. Otherwise they stay off.
        """
        chosen = [
            (name, server)
            for name, server in self.active
            if (not fault_names or name in fault_names) and host in ("", server)
        ]
        for fault in dict.fromkeys(name for name, _unused in chosen):
            self.clients.finish_settling()
            hosts = [server for name, server in chosen if name == fault]
            is_hang = isinstance(registry.get_fault_by_name(fault, self.replica.settings.site), HangApplicationFault)
            locked_tables = read_locked_tables(self.replica, hosts) if is_hang else []
            begin = self.record.now()
            for server in hosts:
                registry.heal(self.replica, fault, server)
                self.active.remove((fault, server))
            detail = FaultDetail(fault=fault, host=", ".join(hosts), locked_tables=locked_tables)
            self.record.add_timeline_entry(Kind.HEAL, begin, detail, name=fault, until=self.record.now())
        if power_on:
            registry.start_stopped_servers(self.replica)
        return REPAIRED

    def record_leftovers(self) -> None:
        """Search the servers for faults that are still present, and add the result to the timeline."""
        now = self.record.now()
        detail = SweepDetail(left=registry.describe_detected_faults(self.replica))
        self.record.add_timeline_entry(Kind.SWEEP, now, detail, name="sweep")

    def find_failed_server(self) -> str:
        """Return the name of the server that a playbook should treat as failed.

        It is the server with the first unhealed fault. If that server is still the active database node,
        return the other node, which the cluster has fenced. Return an empty string if there is no fault.
        """
        faulty, active = self.active[0][1] if self.active else "", self.sampler.active_node
        others = [host.name for host in self.replica.topology.group("dbservers") if host.name != active]
        return others[0] if faulty and faulty == active else faulty


def read_locked_tables(replica: SiteReplica, servers: Sequence[str]) -> list[str]:
    """Return the tables in which idle sessions of these servers hold locks; none if the database does not say."""
    tables: set[str] = set()
    with suppress(oracledb.Error, OSError), connect_as_system(replica) as connection, connection.cursor() as cursor:
        connection.call_timeout = LOCKS_TIMEOUT_MS
        locks = cursor.execute(BLOCKERS, [IDLE_S, IDLE_S]).fetchall()
        for table_id, _sid, _serial, _user, _program, machine, *_rest in locks:
            if machine in servers:
                tables.update(name for (name,) in cursor.execute(OBJECT, [table_id]))
    return sorted(tables)
