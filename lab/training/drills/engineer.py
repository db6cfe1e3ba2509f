"""The hardware in a drill: what is broken, the power buttons, and the vendor's engineer."""

from __future__ import annotations

import threading
from contextlib import suppress
from dataclasses import dataclass, field

from lab.core.errors import LabError, StepFailed
from lab.core.text import Text
from lab.rehearsal import array_power
from lab.rehearsal.context import Stage
from lab.replica.docker.array import replace_failed
from lab.replica.docker.containers import SWITCHED_OFF
from lab.replica.faults.fault import Mender
from lab.replica.faults.power_loss import cut_power
from lab.replica.faults.registry import fault_named
from lab.training.drills.drill import Drill
from lab.training.drills.spare_parts import PARTS, part_for
from lab.training.drills.state import Room

TRAVEL = 20.0  # seconds for each visit
ARRAY = "array"  # all its disks and controllers


@dataclass
class Engineer:
    """over: set when the drill ends. undamaged: (fault, host) that broke nothing. visits: (host, part) to come."""

    stage: Stage
    drill: Drill
    room: Room
    over: threading.Event
    undamaged: list[tuple[str, str]] = field(default_factory=list)
    visits: list[tuple[str, str]] = field(default_factory=list)
    _busy: threading.Lock = field(default_factory=threading.Lock)

    def broken(self, host: str) -> dict[str, str]:
        """This server's hardware faults that are not repaired yet, each with its part."""
        lab = self.stage.lab
        faults = [fault for fault, at in self.stage.struck if at == host and (fault, at) not in self.undamaged]
        hardware = [one for one in faults if fault_named(one, lab.settings.site).mended_by == Mender.ENGINEER]
        return {fault: part_for(fault, lab.topology.host(host).server_class) for fault in hardware}

    def call(self, host: str, part: str) -> float:
        """Order a visit, unless it is ordered already; the seconds until all visits are made, at most."""
        if (host, part) not in self.visits:
            self.visits.append((host, part))
            self.room.log_event("engineer", host, part)
            threading.Thread(target=self._travel, args=(host, part), daemon=True, name="engineer").start()
        return TRAVEL * len(self.visits)

    def _travel(self, host: str, part: str) -> None:
        needed = part in self.broken(host).values()  # now: the instructor may heal it meanwhile
        with self._busy:
            ended = self.over.wait(TRAVEL)
            try:
                if not needed:
                    self.room.log_event("wasted", host, part)
                elif not ended:
                    self._replace(host, part)
            except LabError as error:
                self.stage.record.say(error.line())
            finally:
                self.visits.remove((host, part))

    def _replace(self, host: str, part: str) -> None:
        if self.stage.lab.container(host).status == "paused":
            cut_power(self.stage.lab, host)
        for fault in [fault for fault, needed in self.broken(host).items() if needed == part]:
            self.stage.repair(fault, host=host)
        self.room.log_event("repaired", host, part)
        if self.drill.repair != "leaves-off":
            self.switch_on(host)

    def power(self, host: str, *, on: bool) -> Text:
        """Press the power button of a server, or of the whole `array`; what is seen then. Raises LabError."""
        lab = self.stage.lab
        array = [one.name for group in ("disks", "controllers") for one in lab.topology.group(group)]
        self.room.log_event("power-on" if on else "power-off", host)
        if on:
            return Text("\n", "\n").join(map(self.switch_on, array if host == ARRAY else [host]))
        array_power.shut_down(lab) if host == ARRAY else cut_power(lab, host)
        return Text("{} is off.", "{} 已关机。").format(host)

    def switch_on(self, host: str) -> Text:
        """Start a server that is off, unless it is broken; what is seen then."""
        container = self.stage.lab.container(host)
        if container.status not in SWITCHED_OFF:
            return Text("{} is on already.", "{} 本来就开着。").format(host)
        if parts := sorted(set(self.broken(host).values()) - {"cable"}):
            return Text("{} does not start: {}.", "{} 无法开机：{}。").format(host, PARTS[parts[0]].lamp)
        container.start()
        return Text("{} is starting.", "{} 正在启动。").format(host)

    def take_disks_in(self) -> None:
        """Have the array rebuild its mirror as soon as it runs with sound disks, however it was switched on."""
        topology = self.stage.lab.topology
        if not any(self.broken(disk.name) for disk in topology.group("disks")):
            with suppress(StepFailed):  # the disk is off, or still starting
                replace_failed(topology)
