"""The coordinator of a running exercise, and the actions that each role may post."""

import asyncio
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from datetime import UTC, datetime, timedelta, tzinfo
from typing import Literal

from pydantic import BaseModel, ConfigDict, Field

from lab.core.errors import BadInput
from lab.plan.paper.forms import Forms, generate_form_serial_numbers
from lab.results.analysis.exercise_timeline import ExerciseTimeline
from lab.results.exercise_details import (
    ChecklistDetail,
    FeedbackDetail,
    InjectAnswerDetail,
    InjectDetail,
    NoteDetail,
    ParticipantDetail,
    SignInDetail,
)
from lab.results.timeline import Kind
from lab.training.dossier.form import UNPRINTABLE
from lab.training.exercises import role_cards
from lab.training.exercises.desk import ParticipantServiceDesk, PatientVisit
from lab.training.exercises.programme import ExerciseConfig, ParticipantPosition, ParticipantRole
from lab.training.exercises.relay import ParticipantRequestProxy
from lab.training.exercises.state import ExerciseState
from lab.training.exercises.words import format_message
from lab.training.exercises.workplace import DepartmentApplicationInterface, Values, WaitingPatient

COMMON_ACTIONS = ("sign", "feedback")
ALLOWED_ACTIONS = {
    ParticipantRole.DESK: (*COMMON_ACTIONS, "handle", "report", "confirm", "line", "write", "rewrite", "enter"),
    ParticipantRole.COMMAND: (*COMMON_ACTIONS, "handle", "declare"),
    ParticipantRole.CENTRE: (*COMMON_ACTIONS, "handle", "assess", "tell"),
    ParticipantRole.OBSERVER: (*COMMON_ACTIONS, "tick", "note"),
    ParticipantRole.INSTRUCTOR: (*COMMON_ACTIONS, "begin", "hurry", "inject", "close"),
    ParticipantRole.SCREEN: (),
}


class SubmittedParticipantAction(BaseModel):
    """A participant's action, such as signing in or reporting a fault, as submitted by a web form."""

    model_config = ConfigDict(extra="forbid", str_strip_whitespace=True)

    what: str
    who: str = Field(default="", max_length=40)
    said: str = Field(default="", max_length=300)
    bad: str = Field(default="", max_length=300)
    about: str = Field(default="", max_length=40)
    item: str = Field(default="", max_length=40)
    number: int = Field(default=0, ge=0)
    kept: Literal["yes", "no"] = "yes"

    def required_field_text(self, name: str) -> str:
        """Return the text of the form field `name`, without line breaks or unprintable characters.

        Raise BadInput if the field is empty.
        """
        if value := UNPRINTABLE.sub("", " ".join(getattr(self, name).split())):
            return value
        raise BadInput(format_message("refused.empty"))


@dataclass
class ExerciseCoordinator:
    """The object that carries out the participants' actions and holds their desks during an exercise.

    Attributes:
        tell: A function that redirects clients to the emergency server. It blocks; it may raise LabError.
        close: A function that ends the exercise.
        last: The timeline of the previous exercise, for comparison.
        lab: The option `--lab NAME` to append to displayed commands. It is empty for the default lab.
        zone: The servers' time zone, which the record uses too.
    """

    exercise: ExerciseState
    relay: ParticipantRequestProxy
    forms: Forms
    tell: Callable[[], object]
    close: Callable[[], object]
    last: ExerciseTimeline | None = None
    lab: str = ""
    zone: tzinfo = UTC
    desks: dict[ParticipantPosition, ParticipantServiceDesk] = field(default_factory=dict)

    def __post_init__(self) -> None:
        self.zero = datetime.now(UTC) - timedelta(seconds=self.exercise.now())

    @property
    def programme(self) -> ExerciseConfig:
        """The exercise's configuration, as read from exercise.yml."""
        return self.exercise.programme

    def create_participant_service_desks(
        self, workplaces: Mapping[str, DepartmentApplicationInterface], reference_data: Values
    ) -> None:
        """Create a `ParticipantServiceDesk` for each participant who serves patients in the exercise.

        `workplaces` is keyed by department. `reference_data` is the application's reference data.
        """
        written: dict[str, WaitingPatient] = {}
        visits: list[PatientVisit] = []
        for seat in (seat for seat in self.programme.seats if seat.role is ParticipantRole.DESK):
            name, hours = seat.department, self.programme.departments[seat.department]
            packs = [generate_form_serial_numbers(form, name, hours, forms=self.forms) for form in self.forms[name]]
            self.desks[seat] = ParticipantServiceDesk(
                seat, workplaces[name], self.exercise, self.relay, reference_data, packs, written, visits
            )

    def role_card_lines(self, department: str) -> dict[str, list[str]]:
        """Return the ids of the instructions that a department must follow, grouped by exercise phase."""
        return role_cards.role_card_instruction_ids_by_phase(department, self.programme.level, self.forms)

    def format_local_time(self, elapsed_s: float) -> str:
        """Format seconds since the run's start as the servers' time."""
        return f"{(self.zero + timedelta(seconds=elapsed_s)).astimezone(self.zone):%H:%M:%S}"

    def record_participant_joined(self, participant: ParticipantPosition) -> None:
        """Record in the timeline that a participant has joined the exercise, unless it is already recorded."""
        if not self.exercise.has_timeline_mark("joined", participant):
            self.exercise.add_timeline_event(Kind.JOINED, ParticipantDetail(), participant)

    async def perform_action(self, participant: ParticipantPosition, action: SubmittedParticipantAction) -> None:
        """Perform an action that a participant submitted. Raise BadInput if they may not do it now."""
        if action.what not in ALLOWED_ACTIONS[participant.role]:
            raise BadInput(format_message("refused.role"))
        if action.what == "tell":
            self.exercise.require_emergency_switch_declared()
            await asyncio.to_thread(self.tell)
        else:
            self._build_action_handlers(participant, action)[action.what]()

    async def shut_down(self) -> None:
        """Wait briefly for pending requests of simulated staff, then close the request log and connections."""
        self.relay.ledger.working.clear()
        if busy := [desk.preparing for desk in self.desks.values() if desk.preparing and not desk.preparing.done()]:
            await asyncio.wait(busy, timeout=6)
        await self.relay.close()

    def _build_action_handlers(
        self, participant: ParticipantPosition, action: SubmittedParticipantAction
    ) -> dict[str, Callable[[], object]]:
        exercise = self.exercise
        return {
            "sign": lambda: exercise.add_timeline_event(
                Kind.SIGNED,
                SignInDetail(who=action.required_field_text("who"), replaces=exercise.signed_in_name(participant)),
                participant,
            ),
            "feedback": lambda: exercise.add_timeline_event(
                Kind.FEEDBACK,
                FeedbackDetail(said=(action.required_field_text("said"), action.required_field_text("bad"))),
                participant,
            ),
            "handle": lambda: self._answer_surprise_task(participant, action),
            "report": lambda: exercise.record_fault_report(participant),
            "confirm": lambda: self._acknowledge_level_change(participant, action.about),
            "line": lambda: self.desks[participant].line.update({exercise.current_role_card_part: action.number}),
            "write": lambda: self.desks[participant].record_paper_form(action.number, action.said),
            "rewrite": lambda: self.desks[participant].correct_last_form(action.said),
            "enter": lambda: self.desks[participant].begin_paper_form_entry(action.said),
            "declare": lambda: self._declare_emergency_level(participant, action),
            "assess": lambda: exercise.record_it_assessment(participant, action.required_field_text("said")),
            "tick": lambda: self._record_observer_checklist_answer(participant, action),
            "note": lambda: exercise.add_timeline_event(
                Kind.NOTED, NoteDetail(said=action.required_field_text("said")), participant
            ),
            "begin": exercise.begin,
            "hurry": exercise.reschedule_next_fault_to_now,
            "inject": lambda: self._send_surprise_task(participant, action),
            "close": self.close,
        }

    def _acknowledge_level_change(self, participant: ParticipantPosition, transition: str) -> None:
        if transition and transition == self.exercise.notice:
            self.exercise.add_timeline_event_once(Kind.CONFIRMED, participant, transition)

    def _declare_emergency_level(self, participant: ParticipantPosition, action: SubmittedParticipantAction) -> None:
        if action.number not in (1, 2, 3):
            raise BadInput(format_message("refused.role"))
        self.exercise.declare_emergency_level(
            participant, action.number, action.required_field_text("who"), action.required_field_text("said")
        )
        if self.exercise.signed_in_name(participant) != action.required_field_text("who"):
            detail = SignInDetail(who=action.required_field_text("who"))
            self.exercise.add_timeline_event(Kind.SIGNED, detail, participant)

    def _record_observer_checklist_answer(
        self, participant: ParticipantPosition, action: SubmittedParticipantAction
    ) -> None:
        watched = action.about in self.programme.departments_observed_by(participant)
        if not watched or not any(action.item in part for part in self.role_card_lines(action.about).values()):
            raise BadInput(format_message("refused.role"))
        detail = ChecklistDetail(of=action.about, kept=action.kept == "yes")
        self.exercise.add_timeline_event(Kind.TICK, detail, participant, action.item)

    def _send_surprise_task(self, participant: ParticipantPosition, action: SubmittedParticipantAction) -> None:
        if not any(
            recipient.department == action.about and "handle" in ALLOWED_ACTIONS[recipient.role]
            for recipient in self.programme.seats
        ):
            raise BadInput(format_message("refused.role"))
        detail = InjectDetail(to=action.about, said=action.required_field_text("said"))
        self.exercise.add_timeline_event(Kind.INJECT, detail, participant)

    def _answer_surprise_task(self, participant: ParticipantPosition, action: SubmittedParticipantAction) -> None:
        """A colleague may have been quicker. Both answers are kept."""
        injects = self.exercise.timeline.marks_of_kind(Kind.INJECT)
        if any(mark.detail.to == participant.department for mark in injects[action.number :][:1]):
            detail = InjectAnswerDetail(number=action.number, said=action.required_field_text("said"))
            self.exercise.add_timeline_event(Kind.HANDLED, detail, participant)

    def unanswered_surprise_tasks(self, participant: ParticipantPosition) -> dict[int, str]:
        """Return the instructor's surprise tasks that this participant's department has not answered yet.

        The result maps each task's number to its text.
        """
        afternoon = self.exercise.timeline
        answered = {entry.detail.number for entry in afternoon.marks_of_kind(Kind.HANDLED)}
        given = enumerate(entry.detail for entry in afternoon.marks_of_kind(Kind.INJECT))
        return {
            number: entry.said
            for number, entry in given
            if entry.to == participant.department and number not in answered
        }
