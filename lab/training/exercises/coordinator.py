"""Everything in the room of a running exercise, and what each role can do from its page."""

from __future__ import annotations

import asyncio
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from datetime import datetime, timedelta
from typing import Literal

from pydantic import BaseModel, ConfigDict, Field

from lab.core.errors import BadInput
from lab.plan.paper.forms import Forms, numbers
from lab.results.checkers.afternoon import Afternoon
from lab.training.dossier.form import UNPRINTABLE
from lab.training.exercises import role_cards
from lab.training.exercises.desk import StaffedDesk
from lab.training.exercises.programme import Programme, Role, Seat
from lab.training.exercises.relay import Relay
from lab.training.exercises.state import Course
from lab.training.exercises.words import words
from lab.training.exercises.workplace import Values, WaitingPatient, Workplace

ANYBODY = ("sign", "feedback")
ALLOWED = {
    Role.DESK: (*ANYBODY, "handle", "report", "confirm", "line", "write", "enter"),
    Role.COMMAND: (*ANYBODY, "handle", "declare"),
    Role.CENTRE: (*ANYBODY, "handle", "assess", "tell"),
    Role.OBSERVER: (*ANYBODY, "tick", "note"),
    Role.INSTRUCTOR: (*ANYBODY, "begin", "hurry", "inject", "close"),
    Role.SCREEN: (),
}


class PostedAction(BaseModel):
    """What a form of the exercise's own pages sends."""

    model_config = ConfigDict(extra="forbid", str_strip_whitespace=True)

    what: str
    who: str = Field(default="", max_length=40)
    said: str = Field(default="", max_length=300)
    bad: str = Field(default="", max_length=300)
    about: str = Field(default="", max_length=40)
    item: str = Field(default="", max_length=40)
    number: int = Field(default=0, ge=0)
    kept: Literal["yes", "no"] = "yes"

    def text(self, name: str) -> str:
        """A field that must be filled in, as one printable line. Raises BadInput."""
        if value := UNPRINTABLE.sub("", " ".join(getattr(self, name).split())):
            return value
        raise BadInput(words("refused.empty"))


@dataclass
class ExerciseHall:
    """tell: has the desks use the emergency server; it blocks, and raises LabError. close: ends the exercise. last: the
    exercise to compare with. lab: what must follow a command for it to mean this lab."""

    course: Course
    relay: Relay
    forms: Forms
    tell: Callable[[], object]
    close: Callable[[], object]
    last: Afternoon | None = None
    lab: str = ""
    desks: dict[Seat, StaffedDesk] = field(default_factory=dict)

    def __post_init__(self) -> None:
        self.zero = datetime.now() - timedelta(seconds=self.course.now())

    @property
    def programme(self) -> Programme:
        """The course's."""
        return self.course.programme

    def furnish(self, workplaces: Mapping[str, Workplace], lists: Values) -> None:
        """Make a desk for each of the programme's."""
        written: dict[str, WaitingPatient] = {}
        for seat in (one for one in self.programme.seats if one.role is Role.DESK):
            name, hours = seat.department, self.programme.departments[seat.department]
            pack = [one for form in self.forms[name][:1] for one in numbers(form, name, hours, forms=self.forms)]
            self.desks[seat] = StaffedDesk(seat, workplaces[name], self.course, self.relay, lists, pack, written)

    def card(self, department: str) -> dict[str, list[str]]:
        """See `lines.card`."""
        return role_cards.card(department, self.programme.level, self.forms)

    def clock(self, moment: float) -> str:
        """A moment of the run by this machine's clock."""
        return f"{self.zero + timedelta(seconds=moment):%H:%M:%S}"

    def join(self, seat: Seat) -> None:
        """A card was scanned, perhaps not for the first time."""
        if not self.course.has("joined", seat):
            self.course.note("joined", seat)

    async def act(self, seat: Seat, action: PostedAction) -> None:
        """Raises BadInput for what this seat may not do, or not now; LabError."""
        if action.what not in ALLOWED[seat.role]:
            raise BadInput(words("refused.role"))
        if action.what == "tell":
            self.course.require_emergency()
            await asyncio.to_thread(self.tell)
        else:
            self._actions(seat, action)[action.what]()

    async def leave(self) -> None:
        """Let the colleagues finish, and complete the ledger."""
        self.relay.ledger.working.clear()
        if busy := [one.preparing for one in self.desks.values() if one.preparing and not one.preparing.done()]:
            await asyncio.wait(busy, timeout=6)
        await self.relay.close()

    def _actions(self, seat: Seat, asked: PostedAction) -> dict[str, Callable[[], object]]:
        course = self.course
        return {
            "sign": lambda: course.note("signed", seat, who=asked.text("who")),
            "feedback": lambda: course.note("feedback", seat, said=[asked.text("said"), asked.text("bad")]),
            "handle": lambda: self._handle(seat, asked),
            "report": lambda: course.report(seat),
            "confirm": lambda: self._confirm(seat, asked.about),
            "line": lambda: self.desks[seat].line.update({course.part: asked.number}),
            "write": lambda: self.desks[seat].write(asked.number, asked.said),
            "enter": lambda: self.desks[seat].enter(asked.said),
            "declare": lambda: self._declare(seat, asked),
            "assess": lambda: course.assess(seat, asked.text("said")),
            "tick": lambda: self._tick(seat, asked),
            "note": lambda: course.note("noted", seat, said=asked.text("said")),
            "begin": course.begin,
            "hurry": course.hurry,
            "inject": lambda: self._inject(seat, asked),
            "close": self.close,
        }

    def _confirm(self, seat: Seat, change: str) -> None:
        if change and change == self.course.notice:
            self.course.once("confirmed", seat, change)

    def _declare(self, seat: Seat, asked: PostedAction) -> None:
        if asked.number not in (1, 2, 3):
            raise BadInput(words("refused.role"))
        self.course.declare(seat, asked.number, asked.text("who"), asked.text("said"))
        if self.course.who(seat) != asked.text("who"):
            self.course.note("signed", seat, who=asked.text("who"))

    def _tick(self, seat: Seat, asked: PostedAction) -> None:
        watched = asked.about in self.programme.watched_by(seat)
        if not watched or not any(asked.item in part for part in self.card(asked.about).values()):
            raise BadInput(words("refused.role"))
        self.course.note("tick", seat, asked.item, of=asked.about, kept=asked.kept == "yes")

    def _inject(self, seat: Seat, asked: PostedAction) -> None:
        if not any(one.department == asked.about and "handle" in ALLOWED[one.role] for one in self.programme.seats):
            raise BadInput(words("refused.role"))
        self.course.note("inject", seat, to=asked.about, said=asked.text("said"))

    def _handle(self, seat: Seat, asked: PostedAction) -> None:
        if asked.number in self.injects_for(seat):
            self.course.note("handled", seat, number=asked.number, said=asked.text("said"))

    def injects_for(self, seat: Seat) -> dict[int, str]:
        """Number -> words of the instructor's injects that this seat's department has not answered yet."""
        afternoon = self.course.afternoon
        done = {one.detail["number"] for one in afternoon.of("handled")}
        given = enumerate(one.detail for one in afternoon.of("inject"))
        return {number: one["said"] for number, one in given if one["to"] == seat.department and number not in done}
