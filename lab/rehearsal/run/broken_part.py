"""The part that a fault is about to break: give it work, and say which clients depend on it.

The checker `faults-hit-work` judges the result. Clients stay with one program, and I/O stays on one storage path.
Neither returns after a fault, so without this module the same fault would next break an idle part.
"""

from __future__ import annotations

import csv
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass

from lab.core.errors import TimedOut
from lab.core.text import _
from lab.core.wait import deliberate_sleep, wait_until
from lab.rehearsal.run.sampler import DatabaseNodeSampler
from lab.rehearsal.run.targets import SWITCHES
from lab.replica.docker.array import PATH_NAME, array_status, read_controller_status
from lab.replica.faults.application_programs import ApplicationInstanceFault
from lab.replica.faults.cut_networks import UnplugNetworkCablesFault
from lab.replica.faults.fault import Fault
from lab.replica.site.hospital import SiteReplica
from lab.replica.workload.config import UseProgramMessage
from lab.replica.workload.process import WorkloadProcess

MOVING_S = 2.0  # after work was moved, so that the move is not measured as a part of the fault
REQUEST_TIMEOUT_S = 3.0  # a program without a request for so long is idle
MAX_MOVES = 8  # HAProxy sends clients back until its next check has found the program healthy
SWITCH_PATH = ("systemctl", "kill", "--kill-who=main", "--signal=USR1", "lab-array-host")
SHOW_STAT = """import socket
console = socket.socket(socket.AF_UNIX)
console.connect("/run/haproxy/admin.sock")
console.sendall(b"show stat\\n")
print(console.makefile().read())"""


@dataclass(frozen=True)
class BrokenPart:
    """What a fault breaks on its `hosts`: an application program, a storage path, or else the server itself."""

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
            self.clients.use_program(UseProgramMessage(host, cookie, all_clients=True))

    def _list_dependants(self, name: str) -> list[str]:
        """List the servers in use whose answers need this host."""
        topology = self.replica.topology
        host = topology.host(name)
        used = list(self.clients.used.values())
        if not self._holds_database(name):
            return [name] if name in used else []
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
            self.clients.use_program(UseProgramMessage(host, f"HIS_CE={program}"))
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
