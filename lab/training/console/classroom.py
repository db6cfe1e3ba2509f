"""The instructor's desk: every lab of this machine, and what the instructor can do to each."""

from __future__ import annotations

import subprocess
import sys
import threading
from dataclasses import dataclass, field
from typing import Any, Literal

from pydantic import BaseModel

from lab.core.errors import LabBusy
from lab.core.settings import chosen_site, state_root
from lab.core.text import Language, Text
from lab.replica.faults.catalogue import fault_title, read_faults
from lab.replica.provision import Lab
from lab.replica.site.loader import read_site, stored_settings
from lab.training.console.view import LabView
from lab.training.console.words import WORDS
from lab.training.drills import words
from lab.training.drills.course import drills_of
from lab.training.drills.debrief import VERDICTS
from lab.training.drills.drill import drill_named, require
from lab.training.drills.register import PERSONAL
from lab.training.drills.state import SECRET
from lab.training.drills.status_lights import role_of

SHOWN = 12  # of a trainee's events


class InstructorAction(BaseModel):
    """A form of the desk. action: the button that was pressed."""

    action: Literal["seat", "start", "stop", "hint", "reveal", "strike", "heal", "heal_added"]
    lab: str
    drill: str = ""
    who: str = ""
    staff_number: str = ""
    department: str = ""
    instructor: str = ""
    language: Language = Language.EN
    unannounced: bool = False
    text: str = ""
    fault: str = ""
    target: str = ""


@dataclass
class TraineeSeat:
    """One trainee's lab. said: the last line of the command that the desk ran on it last."""

    view: LabView
    said: str = ""
    _busy: threading.Lock = field(default_factory=threading.Lock)

    def choices(self) -> dict[str, Any]:
        """drills: name -> words; faults: name -> words, and the servers that can have it; hosts: name -> words."""
        topology, site = self.view.lab.topology, read_site(chosen_site())
        faults = [fault for fault in read_faults().values() if site.can_have(fault.name)]
        return {
            "drills": {
                one.id: (f"{one.course}. " if one.course else "") + words.heading(one) for one in drills_of(site)
            },
            "faults": {fault.name: (fault_title(fault.name), fault.hosts(topology)) for fault in faults},
            "hosts": {name: role_of(host) + f" ({name})" for name, host in topology.hosts.items()},
        }

    def now(self) -> dict[str, Any]:
        """What the trainee is doing, without the cause: `reveal` gives that, and is noted."""
        room = self.view.room
        facts, running = room.facts(), room.running()
        events = [
            (one.at - facts.get("began", one.at), words.told(one)) for one in room.events() if one.kind not in SECRET
        ]
        return {"state": self._state(facts), "began": facts.get("began") if running else 0, "events": events[-SHOWN:]}

    def _state(self, facts: dict[str, Any]) -> Text:
        if self.view.room.running():
            name = drill_named(facts["drill"]).title if facts["announced"] else WORDS["unannounced"]
            return WORDS["practises"].format(facts["who"], name)
        if self._busy.locked() or self.view.room.under_way():
            return WORDS["busy"]
        if result := facts.get("result"):
            return WORDS["result"].format(facts["who"], result["points"], VERDICTS[result.get("passed", False)])
        return WORDS["free"]

    def obey(self, order: InstructorAction, language: Language) -> str:
        """Carry the order out; the answer. During a drill its own process does it, which holds the lab. Raises
        LabError."""
        if order.action == "start":
            details = [f"--{name.replace('_', '-')}={getattr(order, name)}" for name in ("who", *PERSONAL)]
            details += ["--unannounced"] if order.unannounced else []
            return self._run(["drill", "start", "--json", *details], [order.drill], order.language, quiet=True)
        if order.action in ("strike", "heal", "heal_added") and not self.view.room.under_way():
            command = {"strike": ["inject"], "heal": ["heal"], "heal_added": ["heal", "--all"]}[order.action]
            return self._run(command, [] if "--all" in command else [order.fault, order.target], language)
        return self._in_the_drill(order)

    def _in_the_drill(self, order: InstructorAction) -> str:
        room = self.view.room
        match order.action:
            case "reveal":
                return words.LINES.join(words.told(event) for event in room.reveal() if event.kind in SECRET)
            case "hint":
                return WORDS["hinted" if room.ask("hint", text=order.text.strip()) else "no_hint"]
            case "heal" | "heal_added":
                which = {"fault": order.fault, "host": order.target} if order.action == "heal" else {}
                return WORDS["repaired" if room.ask("heal", **which) else "no_fault"]
            case "strike":
                room.ask("add", fault=order.fault, target=order.target)
            case "stop":
                room.ask("stop")
        return WORDS["done"]

    def _run(self, command: list[str], arguments: list[str], language: Language, *, quiet: bool = False) -> str:
        """As the command line does it, in the background: it may take minutes. quiet: keep only an error."""
        if not self._busy.acquire(blocking=False):
            raise LabBusy(WORDS["busy"])
        options = ["--lab", self.view.lab.settings.name, "--lang", language, "--", *filter(None, arguments)]

        def run() -> None:
            try:
                done = subprocess.run(
                    [sys.executable, "-m", "lab.cli", *command, *options], capture_output=True, text=True
                )
                self.said = done.stderr.strip().rpartition("\n")[2] if done.returncode else "" if quiet else done.stdout
            finally:
                self._busy.release()

        self.said = ""
        threading.Thread(target=run, daemon=True, name="desk").start()
        return ""


class Classroom:
    """The lab that `lab serve` was started for, and the other labs of the same hospital on this machine."""

    def __init__(self, view: LabView) -> None:
        self.own = view.lab.settings
        self._seats = {self.own.name: TraineeSeat(view)}

    def seats(self) -> dict[str, TraineeSeat]:
        """By the lab's name. Raises BadInput."""
        for name in sorted({path.parent.name for path in state_root().glob("*/lab.json")} - self._seats.keys()):
            if stored_settings(name).site == self.own.site:
                self.add(name)
        return dict(self._seats)

    def add(self, name: str) -> None:
        """A seat, whose lab is built with its first drill. Raises BadInput for a name that no lab can have."""
        settings = stored_settings(name)
        self._seats.setdefault(settings.name, TraineeSeat(LabView(Lab(settings))))

    def seat(self, name: str) -> TraineeSeat:
        """By default the own lab's. Raises BadInput."""
        seats = self.seats()
        require(name or self.own.name, list(seats), Text("lab", "演练环境"))
        return seats[name or self.own.name]
