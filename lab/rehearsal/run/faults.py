"""The faults of one run: injecting and healing them, with their entries on the timeline."""

import csv
from collections.abc import Iterator, Sequence
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field, replace

import oracledb

from lab.core.errors import LabError, TimedOut
from lab.core.site_servers import APPSERVERS, CLIENT_ADDRESS
from lab.core.text import Text, _
from lab.core.wait import deliberate_sleep, wait_until
from lab.health.checks.database import BLOCKERS, OBJECT
from lab.provision.connections import connect_as_system
from lab.provision.hospital import SiteReplica
from lab.rehearsal.run.burst import BurstRecorder
from lab.rehearsal.run.clients import Clients
from lab.rehearsal.run.people import REPAIRED
from lab.rehearsal.run.record import RunRecord
from lab.rehearsal.run.sampler import DatabaseNodeSampler
from lab.rehearsal.run.scenario import Scenario
from lab.rehearsal.run.targets import IDLE_TARGETS, SWITCHES, Target, resolve_target
from lab.replica.docker.array import PATH_NAME, array_status, read_controller_status
from lab.replica.docker.status import find_server_with_client_address
from lab.replica.faults import registry
from lab.replica.faults.application_programs import ApplicationInstanceFault, HangApplicationFault
from lab.replica.faults.cut_networks import UnplugNetworkCablesFault
from lab.replica.faults.fault import Fault
from lab.results.checkers.checker import WITH_PEOPLE
from lab.results.details import FaultDetail, SweepDetail
from lab.results.summary import name_servers
from lab.results.timeline import EntryKind, Kind
from lab.workload.config import UseProgramMessage
from lab.workload.process import WorkloadProcess

IDLE_S = 1  # a working program does not pause so long within a transaction
LOCKS_TIMEOUT_MS = 3000
MOVING_S = 2.0  # after work was moved, so that the move is not measured as a part of the fault
REQUEST_TIMEOUT_S = 3.0  # a program without a request for so long is idle
MAX_MOVES = 8  # HAProxy sends clients back until its next check has found the program healthy
SWITCH_PATH = ("systemctl", "kill", "--kill-who=main", "--signal=USR1", "lab-array-host")
SHOW_STAT = """import socket
console = socket.socket(socket.AF_UNIX)
console.connect("/run/haproxy/admin.sock")
console.sendall(b"show stat\\n")
print(console.makefile().read())"""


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
        entry = EntryKind(kind, FaultDetail)
        self.record.add_timeline_entry(entry, self.injected_at, detail, name=fault, until=self.record.now())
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
        active: str | None = ""
        if target in (Target.ACTIVE, Target.PASSIVE):
            timeout_s = 30 + self.scenario.timing.misscount_s
            active = wait_until(lambda: self.sampler.active_node, timeout_s, _("one node to have the database open"))
        elif target == Target.CLIENT_ADDRESS:
            active = find_server_with_client_address(self.replica.client, self.replica.topology)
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


@dataclass(frozen=True)
class BrokenPart:
    """What a fault breaks on its `hosts`: an application program, a storage path, or else the server itself.

    Clients stay with one program, and I/O on one path. Neither returns after a fault, so the same fault would next
    break an idle part, unless work is moved to it. The checker `faults-hit-work` judges the result.
    """

    replica: SiteReplica
    clients: WorkloadProcess
    sampler: DatabaseNodeSampler
    fault: Fault
    hosts: Sequence[str]

    def put_to_work(self) -> list[str]:
        """Move work to the part if it is an idle program or path. Raises LabError if a server does not answer.

        Returns:
            The servers, as the ledger names them, whose clients now depend on the part. Empty if it is idle.
        """
        servers: set[str] = set()
        for host in self.hosts:
            dependants = self._list_dependants(host)
            if dependants and self._use_program(host):
                servers.update(dependants)
        return sorted(servers) if servers and self._use_path() else []

    def send_all_clients(self, host: str) -> None:
        """Move all clients of a host to the fault's program, if it has one.

        Patching a program restarts it. At a low rate, it is a matter of chance which clients use it after that.
        """
        if isinstance(self.fault, ApplicationInstanceFault):
            cookie = f"HIS_CE={self.fault.instance.lower()}"
            self.clients.use_program(UseProgramMessage(self._find_home(host), cookie, all_clients=True))

    def _find_home(self, name: str) -> str:
        """Return the name of a host in the ledger, which is CLIENT_ADDRESS for those that the clients reach by it.

        These are the server that has the address and, if that is a balancer, all application servers.
        """
        topology = self.replica.topology
        if CLIENT_ADDRESS not in self.clients.used.values():
            return name
        owner = find_server_with_client_address(self.replica.client, topology)
        is_behind = owner and APPSERVERS in topology.host(name).groups and APPSERVERS not in topology.host(owner).groups
        return CLIENT_ADDRESS if name == owner or is_behind else name

    def _list_dependants(self, name: str) -> list[str]:
        """List the servers in use whose answers need this host."""
        topology = self.replica.topology
        host = topology.host(name)
        used = list(self.clients.used.values())
        if not self._holds_database(name):
            return [home] if (home := self._find_home(name)) in used else []
        second_site = [other.name for other in topology.hosts.values() if other.is_in_second_site]
        if host.is_in_second_site:
            return [server for server in used if server in second_site]
        elsewhere = second_site + [other.name for other in topology.group("emergency")]
        return [server for server in used if server not in elsewhere]

    def _holds_database(self, name: str) -> bool:
        """Tell whether every commit at the host's site passes through this host."""
        topology = self.replica.topology
        server_class = topology.host(name).server_class
        if server_class == "dbserver":
            return name == self.sampler.active_node
        if server_class == "controller":
            return name == read_controller_status(topology).owning_controller
        if server_class == "disk":
            slot = [disk.name for disk in topology.group("disks")].index(name)
            return any(disk.slot == slot and disk.state != "failed" for disk in read_controller_status(topology).disks)
        return server_class == "standby"

    def _use_program(self, host: str) -> bool:
        """Move clients to the fault's program until it gets requests. Return False if that fails."""
        if not isinstance(self.fault, ApplicationInstanceFault):
            return True
        program = self.fault.instance.lower()
        for _move in range(MAX_MOVES):
            if self._gets_requests(host, program):
                return True
            self.clients.use_program(UseProgramMessage(self._find_home(host), f"HIS_CE={program}"))
            deliberate_sleep(MOVING_S)
        return self._gets_requests(host, program)

    def _gets_requests(self, host: str, program: str) -> bool:
        def count_requests() -> int:
            table = self.replica.exec(host, ["python3", "-IS", "-c", SHOW_STAT], timeout=10).stdout
            return sum(int(row["stot"]) for row in csv.DictReader(table.splitlines()) if row["svname"] == program)

        before = count_requests()
        with suppress(TimedOut):
            return wait_until(lambda: count_requests() > before, REQUEST_TIMEOUT_S, _("a request"), interval=0.3)
        return False

    def _use_path(self) -> bool:
        """Move the I/O to the fault's storage switch. Return False if that fails."""
        networks = self.fault.networks if isinstance(self.fault, UnplugNetworkCablesFault) else ()
        if len(networks) != 1 or networks[0] not in SWITCHES:
            return True
        node, state = self._read_path_state(networks[0])
        if state == "ready":
            self.replica.exec(node, SWITCH_PATH)
            deliberate_sleep(MOVING_S)
            node, state = self._read_path_state(networks[0])
        return state == "active"

    def _read_path_state(self, switch: str) -> tuple[str, str]:
        """Return the node that uses the array, and the state of its path over this switch to the owning controller."""
        status = array_status(self.replica.topology)
        paths = (status.paths or {}).get(status.reserved_by, {})
        return status.reserved_by, paths.get(PATH_NAME.format(status.owning_controller, switch), "")
