"""One person's desk: the patient in front of it, on the system or on paper, and the forms that are entered later."""

import asyncio
import json
import random
import re
from collections.abc import Sequence
from dataclasses import dataclass, field
from functools import cached_property, partial

import httpx

from lab.core.errors import BadInput, StepFailed
from lab.core.text import COMMA, _
from lab.plan.areas import HospitalArea
from lab.results.exercise_details import FormEntryDetail, PaperFormDetail
from lab.results.timeline import Kind
from lab.training.dossier.words import split_row_into_cells
from lab.training.exercises.programme import ParticipantPosition
from lab.training.exercises.relay import ParticipantRequestProxy, RequestDestination
from lab.training.exercises.state import ExerciseStage, ExerciseState, SystemInUse
from lab.training.exercises.words import format_message
from lab.training.exercises.workplace import (
    DepartmentApplicationInterface,
    PatientTask,
    Values,
    WaitingPatient,
    normalise_typed_text,
)

PAPER_KEY = "PAPER-"  # begins the key of a request that names its paper form
RETRY_S = 3.0  # seconds until the colleagues try again to send a patient on


@dataclass
class PatientVisit:
    """A simulated patient's visit to a participant's service desk.

    Attributes:
        form: The number of the paper form that is being typed into the system after the outage, if any.
        errand: The task that the participant must do for the patient. It is None during work on paper,
            and until simulated staff have done the patient's earlier steps, such as registration.
        stuck: Whether those earlier steps failed because the system did not respond.
        keys: The idempotency keys of the operations sent for this visit.
    """

    patient: WaitingPatient
    system: SystemInUse
    form: str = ""
    errand: PatientTask | None = None
    stuck: bool = False
    keys: set[str] = field(default_factory=set)


@dataclass
class ParticipantServiceDesk:
    """A service desk at which one exercise participant serves simulated patients.

    Use this object only in the web server's event loop.

    Attributes:
        reference_data: The application's reference data: staff, schedules and catalogues.
        packs: The serial numbers of each kind of the department's paper forms.
        written: A map from each used form's serial number to its patient. All desks share this map.
        visits: The visits whose task has been shown, oldest first. All desks share this list.
        line: For each phase on the role card, how many instructions the participant has read.
    """

    seat: ParticipantPosition
    workplace: DepartmentApplicationInterface
    exercise: ExerciseState
    relay: ParticipantRequestProxy
    reference_data: Values
    packs: Sequence[Sequence[str]]
    written: dict[str, WaitingPatient]
    visits: list[PatientVisit]
    case: PatientVisit | None = None
    served: int = 0
    line: dict[str, int] = field(default_factory=dict)
    preparing: asyncio.Task[None] | None = None
    _next_at: float = 0.0
    _sent: dict[str, tuple[PatientVisit | None, str]] = field(default_factory=dict)  # by key: the visit and the form

    @cached_property
    def numbers(self) -> list[str]:
        """The serial numbers of all the department's paper forms, the usual kind first."""
        return [number for pack in self.packs for number in pack]

    @property
    def system_in_use(self) -> SystemInUse:
        """The system with which this participant serves patients now: MAIN, EMERGENCY, PAPER or NONE.

        NONE means that the participant must wait. Inpatient staff wait while the emergency server is in use,
        because it serves only outpatients. Outpatient staff wait during the return from the emergency server
        to the main system.
        """
        exercise = self.exercise
        waits = self.workplace.area is HospitalArea.INPATIENT or exercise.step is ExerciseStage.RETURNING
        return SystemInUse.NONE if exercise.system is SystemInUse.EMERGENCY and waits else exercise.system

    @property
    def route(self) -> RequestDestination | None:
        """The server to which this participant's HTTP requests are forwarded now.

        It is None while the participant works on paper or has no system to use.
        """
        system = self.system_in_use
        return (
            self.relay.destination_for_hospital_area(system, self.workplace.area)
            if system in (SystemInUse.MAIN, SystemInUse.EMERGENCY)
            else None
        )

    @property
    def has_served_after_recovery(self) -> bool:
        """Whether this desk has served a patient since the main system came back."""
        return self.exercise.step is ExerciseStage.BACK and self.exercise.has_timeline_mark(
            "served", self.seat, self.exercise.change
        )

    @property
    def unused_form_numbers(self) -> list[str]:
        """The serial numbers of the department's paper forms that have not been used for a patient yet."""
        return [number for number in self.numbers if number not in self.written]

    @property
    def is_unable_to_serve(self) -> bool:
        """Whether the desk cannot serve patients, because it has no system or has used all its paper forms."""
        return self.system_in_use is SystemInUse.NONE or (
            self.system_in_use is SystemInUse.PAPER and bool(self.numbers) and not self.unused_form_numbers
        )

    def assign_next_patient_if_due(self) -> None:
        """Give the desk its next simulated patient, if the pause after the last patient is over.

        Each load of the desk's web page calls this method, so a desk with no open page gets no patients.
        """
        system, exercise = self.system_in_use, self.exercise
        if self.case and self.case.system is not system:  # the other system does not know the patient's papers
            self.case, self._next_at = PatientVisit(self.case.patient, system), 0.0
        if exercise.now() < self._next_at or self.is_unable_to_serve:
            return
        if not self.case and not self.has_served_after_recovery:
            self.case = PatientVisit(self._generate_patient(), system)
        route, idle = self.route, not self.preparing or self.preparing.done()
        if self.case and not self.case.errand and route and idle:
            self.preparing = asyncio.create_task(self._prepare_patient_task(self.case, route))

    async def relay_get_request(self, path: str, query: str = "") -> httpx.Response | None:
        """Forward a GET request to the hospital's application. Return None if there is no response.

        The caller must first check the path with `DepartmentApplicationInterface.is_readable_path`.
        """
        case, counting, route = self.case, self.exercise.awaited_transition, self.route
        answer = await self.relay.send_get_request(route, f"{path}?{query}" if query else path) if route else None
        if answer and answer.is_success and case and case.errand and case.errand.path == path and case is self.case:
            self._record_entry(case.form, "")
            self._record_patient_served(case, counting)
        return answer

    async def forward_and_log_post_request(
        self, operation: str, path: str, browser_key: str, body: Values
    ) -> httpx.Response | None:
        """Forward a participant's POST request to the hospital's application, and log the attempt.

        `browser_key` is the idempotency key that the browser sent. Return None if there is no response.
        """
        if not (route := self.route):
            return None
        counting = self.exercise.awaited_transition
        # The page's key for a paper form is its number, also after a typing error was corrected.
        content = json.dumps(body, sort_keys=True) if browser_key.startswith(PAPER_KEY) else ""
        key = self.relay.derive_idempotency_key(self.seat.name, browser_key + content)
        if key not in self._sent:  # sent again later, it must not count for the next patient
            self._sent[key] = visit, form = self._find_visit_and_form(route.system, path, browser_key, body)
            if form:
                self.exercise.add_timeline_event(Kind.ENTERING, FormEntryDetail(form=form, key=key), self.seat)
            if visit:
                visit.keys.add(key)
        answer = await self.relay.send_and_record_attempt(route, self.seat.name, operation, path, key, body)
        if answer and answer.is_success:
            visit, form = self._sent[key]
            self._sent[key] = visit, ""  # the answer to a repetition is no second entry
            self._record_entry(form, key)
            if visit:
                self._record_patient_served(visit, counting)
        return answer

    def _find_visit_and_form(
        self, system: SystemInUse, path: str, browser_key: str, body: Values
    ) -> tuple[PatientVisit | None, str]:
        """Return the visit of the patient whom a request names, and the paper form that it enters, if any.

        A request enters the form of its patient. One with a form's number in the hospital's own field enters that
        form, unless the form's patient is another one in the database.
        """
        latest_first = (visit for visit in (self.case, *reversed(self.visits)) if visit and visit.system is system)
        visit = next((item for item in latest_first if item.errand and item.errand.is_done_by(path, body)), None)
        if visit and visit.form:
            return visit, visit.form
        if not browser_key.startswith(PAPER_KEY) or self.exercise.step is not ExerciseStage.BACK:
            return visit, ""
        number = self._find_form(browser_key.removeprefix(PAPER_KEY).partition("/")[0])
        has_own_patient = any(item.form == number for item in self.visits)
        return visit, number if number in self.written and not has_own_patient else ""

    def _record_entry(self, form: str, key: str) -> None:
        if form:
            self.exercise.add_timeline_event(Kind.ENTERED, FormEntryDetail(form=form, key=key), self.seat)

    def record_paper_form(self, patient_number: int, typed_serial: str) -> None:
        """Record that the current patient was served with a paper form.

        `typed_serial` is the form's serial number as the participant typed it. Raise BadInput if the number is
        unknown or already used.
        """
        case = self.case
        if not case or case.system is not SystemInUse.PAPER or case.patient.number != patient_number:
            return  # a second tap
        if self.numbers:
            self._write_form(typed_serial, case.patient)
        self._record_patient_served(case, self.exercise.awaited_transition)

    @property
    def correctable_form(self) -> str:
        """The number that this desk has typed last, until that form is being entered; otherwise empty."""
        marks = self.exercise.timeline.marks_of_kind(Kind.WRITTEN)
        number = next((mark.detail.form for mark in reversed(marks) if mark.name == self.seat.name), "")
        return "" if any(visit.form == number for visit in self.visits) else number

    def correct_last_form(self, typed_serial: str) -> None:
        """Give this desk's last paper form its right number. Raise BadInput if that is unknown or already used."""
        wrong = self.correctable_form
        if wrong and self._find_form(typed_serial) != wrong:
            self._write_form(typed_serial, self.written[wrong], replaces=wrong)
            del self.written[wrong]

    def _write_form(self, typed_serial: str, patient: WaitingPatient, replaces: str = "") -> None:
        if (number := self._resolve_full_form_serial_number(typed_serial)) in self.written:
            raise BadInput(format_message("refused.form_used", number))
        self.exercise.add_timeline_event(Kind.WRITTEN, PaperFormDetail(form=number, replaces=replaces), self.seat)
        self.written[number] = patient

    def begin_paper_form_entry(self, typed_serial: str) -> None:
        """Start entering the paper form with the serial number `typed_serial` into the recovered main system.

        Raise BadInput if the main system is not back yet, or if the form is unknown or unused. As in a real
        system, nothing prevents entering a form twice.
        """
        if self.exercise.step is not ExerciseStage.BACK:
            raise BadInput(format_message("refused.not_back"))
        if (number := self._resolve_full_form_serial_number(typed_serial)) not in self.written:
            raise BadInput(format_message("refused.form_blank", number))
        if not self.case or self.case.form != number:
            self.case, self._next_at = PatientVisit(self.written[number], SystemInUse.MAIN, number), 0.0

    def _resolve_full_form_serial_number(self, typed_serial: str) -> str:
        """Return a paper form's full serial number. `typed_serial` is the full number or its last digits.

        Raise BadInput if the department has no such form.
        """
        if number := self._find_form(typed_serial):
            return number
        ranges = COMMA.join(_("{} to {}", context="forms").format(pack[0], pack[-1]) for pack in self.packs)
        raise BadInput(format_message("refused.form_unknown", ranges or "-"))

    def _find_form(self, typed_serial: str) -> str:
        """Return the full number, or "". Digits alone mean the usual kind of form."""
        text = normalise_typed_text(typed_serial)
        short = int(text) if re.fullmatch("[0-9]{1,6}", text) else None
        return next((number for number in self.numbers if text == number or short == int(number[3:])), "")

    def _generate_patient(self) -> WaitingPatient:
        sex, language = "FM"[self.served % 2], self.exercise.programme.language
        name, complaint = (
            random.choice(split_row_into_cells(format_message(key))).in_(language)
            for key in (f"names.{sex}", "complaints")
        )
        return WaitingPatient(self.served + 1, name, sex, complaint)

    async def _prepare_patient_task(self, visit: PatientVisit, destination: RequestDestination) -> None:
        try:
            carry = partial(self.relay.send_as_simulated_staff, destination, self.seat.name)
            visit.errand = await self.workplace.prepare_patient_task(visit.patient, self.reference_data, carry)
            self.visits.append(visit)
        except StepFailed:
            visit.stuck = True
            self._next_at = self.exercise.now() + RETRY_S if visit is self.case else 0.0

    def _record_patient_served(self, visit: PatientVisit, transition: str) -> None:
        """Count the patient as served, and set the time at which the next patient arrives.

        `transition` names the repair or change of emergency level that was current when the request was sent.
        If it is still current, also record in the timeline that this participant can serve patients again.
        """
        if visit is not self.case:
            return
        self.case, self.served = None, self.served + 1
        self._next_at = self.exercise.now() + self.exercise.programme.pause
        if transition and transition == self.exercise.awaited_transition:
            self.exercise.add_timeline_event_once(Kind.SERVED, self.seat, transition)
