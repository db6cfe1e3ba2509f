"""One person's desk: the patient in front of it, on the system or on paper, and the forms that are entered later."""

from __future__ import annotations

import asyncio
import random
import re
from collections.abc import Sequence
from dataclasses import dataclass, field
from functools import partial

import httpx

from lab.core.errors import BadInput, StepFailed
from lab.plan.areas import Area
from lab.training.dossier.words import cells
from lab.training.exercises.programme import Seat
from lab.training.exercises.relay import Relay, Route
from lab.training.exercises.state import Course, Step, System
from lab.training.exercises.words import words
from lab.training.exercises.workplace import Errand, Values, WaitingPatient, Workplace

RETRY = 3.0  # seconds until the colleagues try again to send a patient on


@dataclass
class DeskCase:
    """A patient at a desk. form: the number of the paper form that is being entered. errand: None on paper, and until
    the colleagues before this desk are done. stuck: they got no answer. keys: of the operations sent for it."""

    patient: WaitingPatient
    system: System
    form: str = ""
    errand: Errand | None = None
    stuck: bool = False
    keys: set[str] = field(default_factory=set)


@dataclass
class StaffedDesk:
    """Used in the web server's loop only. lists: see `Workplace.lists`. numbers: of the department's paper forms.
    written: the patient on each form that was used, shared by all desks. line: how many lines of each part of the
    role card were read."""

    seat: Seat
    workplace: Workplace
    course: Course
    relay: Relay
    lists: Values
    numbers: Sequence[str]
    written: dict[str, WaitingPatient]
    case: DeskCase | None = None
    served: int = 0
    line: dict[str, int] = field(default_factory=dict)
    preparing: asyncio.Task[None] | None = None
    _next_at: float = 0.0
    _keys: set[str] = field(default_factory=set)

    @property
    def system(self) -> System:
        """Inpatients wait while the emergency server is in use, and all desks while its day is merged."""
        course = self.course
        waits = self.workplace.area is Area.INPATIENT or course.step is Step.RETURNING
        return System.NONE if course.system is System.EMERGENCY and waits else course.system

    @property
    def route(self) -> Route | None:
        """None while its screen is dark."""
        system = self.system
        return self.relay.route(system, self.workplace.area) if system in (System.MAIN, System.EMERGENCY) else None

    @property
    def done(self) -> bool:
        """One patient proves that the main system is back; then there is time for forms and feedback."""
        return self.course.step is Step.BACK and self.course.has("served", self.seat, self.course.change)

    @property
    def blank(self) -> list[str]:
        """The department's forms that are left."""
        return [one for one in self.numbers if one not in self.written]

    @property
    def waits(self) -> bool:
        """Whether it has nothing to serve patients with: no system, or no form left."""
        return self.system is System.NONE or (self.system is System.PAPER and bool(self.numbers) and not self.blank)

    def attend(self) -> None:
        """Let the next patient come, if it is time. Called at each look at the page, so an empty desk gets none."""
        system, course = self.system, self.course
        if self.case and self.case.system is not system:  # the other system does not know the patient's papers
            self.case, self._next_at = DeskCase(self.case.patient, system), 0.0
        if course.now() < self._next_at or self.waits:
            return
        if not self.case and not self.done:
            self.case = DeskCase(self._newcomer(), system)
        route, idle = self.route, not self.preparing or self.preparing.done()
        if self.case and not self.case.errand and route and idle:
            self.preparing = asyncio.create_task(self._prepare(self.case, route))

    async def read(self, path: str, query: str = "") -> httpx.Response | None:
        """A page or a look-up that `Workplace.reads` allows; None without an answer."""
        case, counting, route = self.case, self.course.counting, self.route
        answer = await self.relay.read(route, f"{path}?{query}" if query else path) if route else None
        if answer and answer.is_success and case and case.errand and case.errand.path == path:
            self._finish(case, counting)
        return answer

    async def send(self, operation: str, path: str, given: str, body: Values) -> httpx.Response | None:
        """One attempt of an operation; None without an answer. given: the page's key. Raises BadInput."""
        case, counting, key = self.case, self.course.counting, self.relay.key(self.seat.name, given)
        if not (route := self.route):
            return None
        if case and case.errand and case.errand.path == path and key not in self._keys:
            if case.form:
                self.course.note("entering", self.seat, form=case.form, key=key)
            case.keys.add(key)
        self._keys.add(key)  # sent again later, it must not count for the next patient
        answer = await self.relay.send(route, self.seat.name, operation, path, key, body)
        if answer and answer.is_success and case and key in case.keys:
            self._finish(case, counting, key)
        return answer

    def write(self, patient: int, typed: str) -> None:
        """The patient with this number was served on paper, with that form. Raises BadInput."""
        case = self.case
        if not case or case.system is not System.PAPER or case.patient.number != patient:
            return  # a second tap
        if self.numbers:
            if (number := self._number(typed)) in self.written:
                raise BadInput(words("refused.form_used", number))
            self.course.note("written", self.seat, form=number)
            self.written[number] = case.patient
        self._finish(case, self.course.counting)

    def enter(self, typed: str) -> None:
        """Take up a form to enter it. Like a real system, this does not know whether it was entered before. Raises
        BadInput."""
        if self.course.step is not Step.BACK:
            raise BadInput(words("refused.not_back"))
        if (number := self._number(typed)) not in self.written:
            raise BadInput(words("refused.form_blank", number))
        if not self.case or self.case.form != number:
            self.case, self._next_at = DeskCase(self.written[number], System.MAIN, number), 0.0

    def _number(self, typed: str) -> str:
        """A form's whole number, also for its last digits."""
        text = typed.strip().upper()
        short = int(text) if re.fullmatch("[0-9]{1,6}", text) else None
        if found := next((one for one in self.numbers if text == one or short == int(one[3:])), None):
            return found
        raise BadInput(words("refused.form_unknown", *(self.numbers[:1] or "-"), *(self.numbers[-1:] or "-")))

    def _newcomer(self) -> WaitingPatient:
        sex, language = "FM"[self.served % 2], self.course.programme.language
        name, complaint = (random.choice(cells(words(key))).in_(language) for key in (f"names.{sex}", "complaints"))
        return WaitingPatient(self.served + 1, name, sex, complaint)

    async def _prepare(self, case: DeskCase, route: Route) -> None:
        try:
            carry = partial(self.relay.carry, route, self.seat.name)
            case.errand = await self.workplace.errand(case.patient, self.lists, carry)
        except StepFailed:
            case.stuck = True
            self._next_at = self.course.now() + RETRY if case is self.case else 0.0

    def _finish(self, case: DeskCase, counting: str, key: str = "") -> None:
        """counting: as it was when the request was sent; an answer from before the fault proves nothing."""
        if case is not self.case:
            return
        self.case, self.served = None, self.served + 1
        self._next_at = self.course.now() + self.course.programme.pause
        if case.form:
            self.course.note("entered", self.seat, form=case.form, key=key)
        if counting and counting == self.course.counting:
            self.course.once("served", self.seat, counting)
