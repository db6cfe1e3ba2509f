"""The hardware in a drill: what is broken, the power buttons, and the vendor's engineer."""

import threading
from contextlib import suppress
from dataclasses import dataclass, field

from lab.core.errors import LabError, StepFailed
from lab.core.text import Text, _
from lab.rehearsal.run.context import RunContext
from lab.rehearsal.systems import disk_array
from lab.replica.docker.array import rebuild_failed_disks
from lab.replica.docker.containers import SWITCHED_OFF
from lab.replica.faults.fault import RepairerRole
from lab.replica.faults.power_loss import cut_power
from lab.replica.faults.processes import get_container_init_pid
from lab.replica.faults.registry import get_fault_by_name
from lab.training.drills.drill import Drill
from lab.training.drills.spare_parts import PARTS, spare_part_for_fault
from lab.training.drills.state import DrillState

TRAVEL_S = 20.0  # seconds for each visit
ARRAY = "array"  # all its disks and controllers


@dataclass
class SimulatedEngineer:
    """The simulated hardware engineer, who replaces parts and switches servers on and off.

    Attributes:
        over: An event that is set when the drill ends.
        faults_without_damage: The injected faults that need no spare part, as (fault, host) pairs.
        visits: The repairs that were requested and are not finished, as (host, part) pairs.
    """

    context: RunContext
    drill: Drill
    drill_state: DrillState
    over: threading.Event
    faults_without_damage: list[tuple[str, str]] = field(default_factory=list)
    visits: list[tuple[str, str]] = field(default_factory=list)
    _init_pids: dict[tuple[str, str], int] = field(default_factory=dict)  # a new one shows a reboot
    _busy: threading.Lock = field(default_factory=threading.Lock)

    def parts_needed_by_fault(self, host: str) -> dict[str, str]:
        """Return a map from each unrepaired hardware fault on `host` to the spare part that repairs it."""
        replica = self.context.replica
        faults = [
            fault
            for fault, at in self.context.faults.active
            if at == host and (fault, at) not in self.faults_without_damage
        ]
        hardware = [
            fault
            for fault in faults
            if get_fault_by_name(fault, replica.settings.site).mended_by == RepairerRole.ENGINEER
        ]
        return {fault: spare_part_for_fault(fault, replica.topology.host(host).server_class) for fault in hardware}

    def schedule_repair_visit(self, host: str, part: str) -> float:
        """Ask the engineer to replace a part of a server, unless the same request is still pending.

        Return the maximum number of seconds until all pending repairs are finished.
        """
        if (host, part) not in self.visits:
            self.visits.append((host, part))
            self.drill_state.log_event("engineer", host, part)
            threading.Thread(
                target=self._simulate_repair_visit, args=(host, part), daemon=True, name="engineer"
            ).start()
        return TRAVEL_S * len(self.visits)

    def _simulate_repair_visit(self, host: str, part: str) -> None:
        needed = part in self.parts_needed_by_fault(host).values()  # now: the instructor may heal it meanwhile
        with self._busy:
            ended = self.over.wait(TRAVEL_S)
            try:
                if not needed:
                    self.drill_state.log_event("wasted", host, part)
                elif not ended:
                    self._replace_part(host, part)
            except LabError as error:
                self.context.record.say(error.format_one_line())
            finally:
                self.visits.remove((host, part))

    def _replace_part(self, host: str, part: str) -> None:
        if self.context.replica.container(host).status == "paused":
            cut_power(self.context.replica, host)
        for fault in [fault for fault, needed in self.parts_needed_by_fault(host).items() if needed == part]:
            self.context.faults.heal(fault, host=host)
        self.drill_state.log_event("repaired", host, part)
        if self.drill.repair != "leaves-off":
            self.switch_on(host)

    def switch_power(self, host: str, *, on: bool) -> Text:
        """Switch the server `host` on or off, and return a message for the trainee.

        If `host` is "array", switch all disks and controllers of the storage array.
        """
        replica = self.context.replica
        array = [member.name for group in ("disks", "controllers") for member in replica.topology.group(group)]
        self.drill_state.log_event("power-on" if on else "power-off", host)
        if on:
            return Text("\n", "\n").join(map(self.switch_on, array if host == ARRAY else [host]))
        disk_array.shut_down_array(replica) if host == ARRAY else cut_power(replica, host)
        return _("{} is off.").format(host)

    def switch_on(self, host: str) -> Text:
        """Start a server unless it is broken, and return a message for the trainee."""
        container = self.context.replica.container(host)
        if container.status not in SWITCHED_OFF:
            return _("{} is on already.").format(host)
        if parts := sorted(set(self.parts_needed_by_fault(host).values()) - {"cable"}):
            return _("{} does not start: {}.").format(host, PARTS[parts[0]].lamp)
        container.start()
        return _("{} is starting.").format(host)

    def keep_broken_cables_unplugged(self) -> None:
        """Pull a broken cable again after its server's reboot, which gives a container new cables."""
        replica = self.context.replica
        for fault, host in list(self.context.faults.active):
            if self.parts_needed_by_fault(host).get(fault) == "cable":
                pid = get_container_init_pid(replica, host)
                with suppress(LabError):  # it is starting or stopping; the next call tries again
                    if pid != self._init_pids.get((fault, host)):
                        get_fault_by_name(fault, replica.settings.site).inject(replica, host)
                        self._init_pids[fault, host] = pid

    def rebuild_mirror_if_disks_repaired(self) -> None:
        """Start rebuilding the storage array's disk mirror, unless a disk still needs to be replaced."""
        topology = self.context.replica.topology
        if not any(self.parts_needed_by_fault(disk.name) for disk in topology.group("disks")):
            with suppress(StepFailed):  # the disk is off, or still starting
                rebuild_failed_disks(topology)
