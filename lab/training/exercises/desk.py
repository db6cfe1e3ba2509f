"""One person's desk: the patient in front of it, on the system or on paper, and the forms that are entered later."""

import asyncio
import random
import re
from collections.abc import Sequence
from dataclasses import dataclass, field
from functools import partial

import httpx

from lab.core.errors import BadInput, StepFailed
from lab.plan.areas import HospitalArea
from lab.results.exercise_details import FormEntryDetail, PaperFormDetail
from lab.results.timeline import Kind
from lab.training.dossier.words import split_row_into_cells
from lab.training.exercises.programme import ParticipantPosition
from lab.training.exercises.relay import ParticipantRequestProxy, RequestDestination
from lab.training.exercises.state import ExerciseStage, ExerciseState, SystemInUse
from lab.training.exercises.words import format_message
from lab.training.exercises.workplace import DepartmentApplicationInterface, PatientTask, Values, WaitingPatient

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
        numbers: The serial numbers of the department's paper forms.
        written: A map from each used form's serial number to its patient. All desks share this map.
        line: For each phase on the role card, how many instructions the participant has read.
    """

    seat: ParticipantPosition
    workplace: DepartmentApplicationInterface
    exercise: ExerciseState
    relay: ParticipantRequestProxy
    reference_data: Values
    numbers: Sequence[str]
    written: dict[str, WaitingPatient]
    case: PatientVisit | None = None
    served: int = 0
    line: dict[str, int] = field(default_factory=dict)
    preparing: asyncio.Task[None] | None = None
    _next_at: float = 0.0
    _keys: set[str] = field(default_factory=set)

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
        if answer and answer.is_success and case and case.errand and case.errand.path == path:
            self._record_patient_served(case, counting)
        return answer

    async def forward_and_log_post_request(
        self, operation: str, path: str, browser_key: str, body: Values
    ) -> httpx.Response | None:
        """Forward a participant's POST request to the hospital's application, and log the attempt.

        `browser_key` is the idempotency key that the browser sent. Return None if there is no response.
        """
        case, counting, key = (
            self.case,
            self.exercise.awaited_transition,
            self.relay.derive_idempotency_key(self.seat.name, browser_key),
        )
        if not (route := self.route):
            return None
        if case and case.errand and case.errand.path == path and key not in self._keys:
            if case.form:
                self.exercise.add_timeline_event(Kind.ENTERING, FormEntryDetail(form=case.form, key=key), self.seat)
            case.keys.add(key)
        self._keys.add(key)  # sent again later, it must not count for the next patient
        answer = await self.relay.send_and_record_attempt(route, self.seat.name, operation, path, key, body)
        if answer and answer.is_success and case and key in case.keys:
            self._record_patient_served(case, counting, key)
        return answer

    def record_paper_form(self, patient_number: int, typed_serial: str) -> None:
        """Record that the current patient was served with a paper form.

        `typed_serial` is the form's serial number as the participant typed it. Raise BadInput if the number is
        unknown or already used.
        """
        case = self.case
        if not case or case.system is not SystemInUse.PAPER or case.patient.number != patient_number:
            return  # a second tap
        if self.numbers:
            if (number := self._resolve_full_form_serial_number(typed_serial)) in self.written:
                raise BadInput(format_message("refused.form_used", number))
            self.exercise.add_timeline_event(Kind.WRITTEN, PaperFormDetail(form=number), self.seat)
            self.written[number] = case.patient
        self._record_patient_served(case, self.exercise.awaited_transition)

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
        text = typed_serial.strip().upper()
        short = int(text) if re.fullmatch("[0-9]{1,6}", text) else None
        if match := next((number for number in self.numbers if text == number or short == int(number[3:])), None):
            return match
        raise BadInput(format_message("refused.form_unknown", *(self.numbers[:1] or "-"), *(self.numbers[-1:] or "-")))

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
        except StepFailed:
            visit.stuck = True
            self._next_at = self.exercise.now() + RETRY_S if visit is self.case else 0.0

    def _record_patient_served(self, visit: PatientVisit, transition: str, key: str = "") -> None:
        """Count the patient as served, and set the time at which the next patient arrives.

        `transition` names the repair or change of emergency level that was current when the request was sent.
        If it is still current, also record in the timeline that this participant can serve patients again.
        """
        if visit is not self.case:
            return
        self.case, self.served = None, self.served + 1
        self._next_at = self.exercise.now() + self.exercise.programme.pause
        if visit.form:
            self.exercise.add_timeline_event(Kind.ENTERED, FormEntryDetail(form=visit.form, key=key), self.seat)
        if transition and transition == self.exercise.awaited_transition:
            self.exercise.add_timeline_event_once(Kind.SERVED, self.seat, transition)
