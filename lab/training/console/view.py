"""What the training room's screen shows. Trainees see it, so during a drill it knows no more than lamps do."""

from __future__ import annotations

import json
import threading
import time
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from functools import partial
from pathlib import Path
from typing import Any, Generic, TypeVar

from lab.core.errors import LabError
from lab.core.text import COLON
from lab.plan.catalogue import read_catalogue
from lab.rehearsal.sampler import open_nodes
from lab.replica.faults.catalogue import fault_title
from lab.replica.provision import Lab
from lab.results.report.follower import DeskGroup, Follower, under_way
from lab.training.console.screen import AreaStatus, Screen, path_of
from lab.training.console.words import WORDS
from lab.training.drills import words
from lab.training.drills.drill import drill_named
from lab.training.drills.state import Room

T = TypeVar("T")
PUBLIC = ("idle", "served", "engineer", "repaired", "wasted", "told", "power-on", "power-off")  # events of a drill


@dataclass
class Cached(Generic[T]):
    """An answer that is asked for again only after so many seconds, however many browsers want it."""

    ask: Callable[[], T]
    seconds: float
    _value: T = field(init=False)
    _asked: float = -1e9
    _lock: threading.Lock = field(default_factory=threading.Lock)

    def __call__(self) -> T:
        with self._lock:
            if time.monotonic() - self._asked > self.seconds:
                self._value, self._asked = self.ask(), time.monotonic()
            return self._value


class LabView:
    """Looks at one lab, again and again. look: gives its `Screen`."""

    def __init__(self, lab: Lab) -> None:
        self.lab, self.room = lab, Room.of(lab.settings)
        self.look, self._emergency = Cached(self._look, 1), Cached(lab.emergency_status, 30)
        self._status = Cached(partial(lab.status, ask_servers=False), 2)
        self._follower: Follower | None = None

    def _look(self) -> Screen:
        try:
            status = self._status()
            if not status.up:
                return Screen(problem=WORDS["down"])
            run = under_way(self.lab.settings.name)
            path = path_of(self.lab.topology, status, open_nodes(self.lab), self._emergency())
            return Screen(path=path, areas=self._areas(run) if run else [], **self._story(run))
        except LabError as error:
            return Screen(problem=error.line())

    def _story(self, run: Path | None) -> dict[str, Any]:
        facts = self.room.facts()
        if self.room.running():
            events = [(one.at - facts["began"], words.told(one)) for one in self.room.events() if one.kind in PUBLIC]
            name = drill_named(facts["drill"]).title if facts["announced"] else WORDS["unannounced"]
            return {"title": WORDS["practises"].format(facts["who"], name), "began": facts["began"], "events": events}
        if run is None or run.parent.parent.name == "drills":  # a drill's folder and marks would give it away
            return {}
        return {"title": read_catalogue().title(run.parent.name), "events": _marks(run)}

    def _areas(self, run: Path) -> list[AreaStatus]:
        if self._follower is None or self._follower.run != run:
            self._follower = Follower(run)
        halls = self._follower.look()
        if self.lab.settings.site:
            own = {name: hall for name, hall in halls.items() if name in ("database", *self.lab.topology.hosts)}
            return [_area(words.AREAS["own"] + f" ({name})", hall, 0) for name, hall in sorted(own.items())]
        rate = json.loads((run / "run.json").read_bytes())["parameters"]["pace"]["visits_per_second"]
        return [_area(name, hall, rate) for area, name in words.AREAS.items() if (hall := self._serving(area, halls))]

    def _serving(self, area: str, halls: Mapping[str, DeskGroup]) -> DeskGroup | None:
        """The outpatients have two sets of desks on an emergency day: those count that were served last."""
        hosts = [host.name for host in self.lab.topology.hosts.values() if host.vars.get("serves") == area]
        return max((halls[name] for name in hosts if name in halls), key=lambda one: one.series[::-1], default=None)


def _area(name: str, hall: DeskGroup, rate: float) -> AreaStatus:
    """rate: patients who join the queue each second, served or not."""
    since = time.time() - hall.down_s if hall.down_s else 0.0
    return AreaStatus(name, since, hall.waiting + round(rate * hall.down_s), hall.served, hall.series)


def _marks(run: Path) -> list[tuple[float, str]]:
    try:
        marks = json.loads((run / "timeline.json").read_bytes())
    except (OSError, ValueError):
        return []
    return [(mark["time"], _told(mark)) for mark in marks if mark["kind"] in ("step", "fault", "loss", "heal")]


def _told(mark: Mapping[str, Any]) -> str:
    if clause := read_catalogue().clauses.get(mark["clause"]):
        return clause.text
    what = WORDS["repaired"] if mark["kind"] == "heal" else fault_title(mark["name"])
    return COLON.join(filter(None, [mark["detail"].get("host"), what]))
