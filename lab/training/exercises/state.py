"""The state machine of a running exercise."""

import random
import threading
from collections.abc import Callable
from dataclasses import dataclass, field, replace
from enum import StrEnum
from typing import TypeVar

from lab.core.errors import BadInput
from lab.results.analysis.exercise_timeline import REPAIR, TO_EMERGENCY, TO_PAPER, ExerciseTimeline
from lab.results.exercise_details import LevelChangeDetail, ParticipantDetail
from lab.results.metadata import ExerciseSetting
from lab.results.timeline import EntryKind, Kind, TimelineEntry
from lab.training.exercises import role_cards
from lab.training.exercises.programme import ExerciseConfig, ParticipantPosition
from lab.training.exercises.words import format_message

EventDetail = TypeVar("EventDetail", bound=ParticipantDetail)
MAX_MARKS_PER_SEAT = 500  # of one seat


class ExerciseStage(StrEnum):
    """The stages of an exercise, from the participants' sign-in to the return to the main system.

    WORKING means that staff use a fallback system. If another fault is injected in that stage, the
    exercise returns to the stage DOWN.
    """

    GATHERING = "gathering"
    CALM = "calm"
    DOWN = "down"
    DECLARED = "declared"
    WORKING = "working"
    RETURNING = "returning"
    BACK = "back"


class SystemInUse(StrEnum):
    """The system with which staff serve patients: the main system, the emergency server, paper or none."""

    MAIN = "main"
    EMERGENCY = "emergency"
    PAPER = "paper"
    NONE = "none"


@dataclass
class ExerciseState:
    """The state of a running exercise, shared by the web server and the thread that injects the faults.

    Attributes:
        now: A function that returns the seconds since the run started.
        change: The transition in progress: a repair, or a change of emergency level such as `3 to 2`.
        awaited_transition: The transition whose success is proved if a patient is served now. It may be empty.
        notice: The last transition that was announced to the participants.
        due: The time of the next fault, in seconds since the run started. None if none is scheduled.
    """

    programme: ExerciseConfig
    setting: ExerciseSetting
    now: Callable[[], float]
    step: ExerciseStage = ExerciseStage.GATHERING
    level: int = 3
    system: SystemInUse = SystemInUse.MAIN
    change: str = ""
    awaited_transition: str = ""
    notice: str = ""
    due: float | None = None
    marks: list[TimelineEntry] = field(default_factory=list)
    _lock: threading.Lock = field(default_factory=threading.Lock)

    @property
    def timeline(self) -> ExerciseTimeline:
        """The exercise's timeline so far."""
        return ExerciseTimeline(self.marks, self.setting)

    @property
    def action_required_for_next_fault(self) -> str:
        """The action that the next fault will require: a repair or a change of emergency level.

        It is an empty string if no more faults are planned.
        """
        return next(iter(self.programme.required_outage_responses[len(self.timeline.marks_of_kind(Kind.OUTAGE)) :]), "")

    @property
    def current_role_card_part(self) -> str:
        """The section of the participants' instructions that applies now.

        The sections are normal work, emergency server, work on paper, and recovery.
        """
        parts = {SystemInUse.EMERGENCY: role_cards.EMERGENCY, SystemInUse.PAPER: role_cards.PAPER}
        return (
            role_cards.BACK
            if self.step in (ExerciseStage.RETURNING, ExerciseStage.BACK)
            else parts.get(self.system, role_cards.CALM)
        )

    def add_timeline_event(
        self,
        kind: EntryKind[EventDetail],
        detail: EventDetail,
        participant: ParticipantPosition | None = None,
        clause: str = "",
    ) -> None:
        """Add an event with the current time to the exercise's timeline.

        Raise BadInput if the participant (`participant`) has already reached the maximum number of events.
        """
        if participant:
            detail = replace(detail, department=str(participant.department))
        if participant and sum(mark.name == participant.name for mark in self.marks) >= MAX_MARKS_PER_SEAT:
            raise BadInput(format_message("refused.flood"))
        with self._lock:  # the timeline would take two marks of the same moment for one
            time = round(max(self.now(), self.marks[-1].time + 0.001 if self.marks else 0), 3)
            self.marks.append(TimelineEntry(time, kind, participant.name if participant else "", clause, detail=detail))

    def has_timeline_mark(self, kind: str, participant: ParticipantPosition, transition: str | None = None) -> bool:
        """Return whether the timeline has an event of this kind from the participant (`participant`).

        If `transition` is given, only events of that repair or change of emergency level count.
        """
        details = [mark.detail for mark in self.marks if mark.kind == kind and mark.name == participant.name]
        if transition is None:
            return bool(details)
        return any(isinstance(detail, LevelChangeDetail) and detail.change == transition for detail in details)

    def add_timeline_event_once(
        self, kind: EntryKind[LevelChangeDetail], participant: ParticipantPosition, transition: str
    ) -> None:
        """Add an event to the timeline, unless it has one with the same kind, participant and `transition`.

        `transition` names a repair or a change of emergency level, such as `3 to 2`.
        """
        if not self.has_timeline_mark(kind, participant, transition):
            self.add_timeline_event(kind, LevelChangeDetail(change=transition), participant)

    def signed_in_name(self, participant: ParticipantPosition) -> str:
        """Return the name of the person who last signed in for this participant position, or "" if nobody did."""
        return next(
            (
                mark.detail.who
                for mark in reversed(self.timeline.marks_of_kind(Kind.SIGNED))
                if mark.name == participant.name
            ),
            "",
        )

    # ---- what people do; each raises BadInput if it is not the time for it

    def begin(self) -> None:
        """Start the exercise and schedule the first fault."""
        if self.step is ExerciseStage.GATHERING:
            self.step = ExerciseStage.CALM
            self._schedule_next_fault()

    def reschedule_next_fault_to_now(self) -> None:
        """Move the next fault's scheduled time to now, so that the fault is injected without further delay.

        Raise BadInput if no fault is scheduled.
        """
        _raise_bad_input_unless(self.due is not None, "no_fault")
        self.due = self.now()

    def record_fault_report(self, participant: ParticipantPosition) -> None:
        """Record in the timeline that a participant has reported a system failure.

        If there is no outage now, the report is recorded as a false alarm.
        """
        change = self.change if self.step in (ExerciseStage.DOWN, ExerciseStage.DECLARED) else ""
        self.add_timeline_event(Kind.REPORTED, LevelChangeDetail(change=change), participant)

    def record_it_assessment(self, participant: ParticipantPosition, assessment: str) -> None:
        """Record in the timeline what the IT department told the managers about the failure (`assessment`)."""
        detail = LevelChangeDetail(
            change=self.change if self.step is ExerciseStage.DOWN else "",
            who=self.signed_in_name(participant),
            said=assessment,
        )
        self.add_timeline_event(Kind.PROPOSED, detail, participant)

    def declare_emergency_level(
        self, participant: ParticipantPosition, level: int, decided_by: str, reason: str
    ) -> None:
        """Declare level 2 (use the emergency server), 1 (work on paper) or 3 (the emergency is over).

        `decided_by` made the decision, and `reason` is the reason. Raise BadInput if the level is not allowed now.
        """
        _raise_bad_input_unless(self.step not in (ExerciseStage.RETURNING, ExerciseStage.BACK), "over")
        if level == 3:
            mended = self.step is ExerciseStage.WORKING or (
                self.change == REPAIR and self.timeline.marks_of_kind(Kind.SERVED)
            )
            _raise_bad_input_unless(mended and not self.action_required_for_next_fault, "not_mended")
            self.change, self.awaited_transition, self.step = f"{self.level} to 3", "", ExerciseStage.RETURNING
        else:
            _raise_bad_input_unless(level < self.level, "declared")
            _raise_bad_input_unless(
                self.step is ExerciseStage.DOWN and self.change == f"{self.level} to {level}", f"level_{level}"
            )
            self.level, self.step = level, ExerciseStage.DECLARED
        detail = LevelChangeDetail(change=self.change, who=decided_by, said=reason)
        self.add_timeline_event(Kind.DECLARED, detail, participant)
        if self.change == TO_PAPER:
            self.record_system_switch(SystemInUse.PAPER)

    def require_emergency_switch_declared(self) -> None:
        """Raise BadInput unless the switch to the emergency server (level 2) is declared but not yet done."""
        _raise_bad_input_unless(self.step is ExerciseStage.DECLARED and self.change == TO_EMERGENCY, "not_declared")

    # ---- what the session does

    def record_outage_start(self) -> None:
        """Record the start of an outage, just before the fault is injected."""
        self.change, self.awaited_transition, self.due, self.step = (
            self.action_required_for_next_fault,
            "",
            None,
            ExerciseStage.DOWN,
        )
        self.add_timeline_event(Kind.OUTAGE, LevelChangeDetail(change=self.change))

    def start_watching_for_recovery(self) -> None:
        """Treat patients who are served from now on as proof that the main system has been repaired.

        Do nothing if the current fault requires a switch to a fallback system instead of a repair.
        """
        if self.change == REPAIR:
            self.awaited_transition = REPAIR

    def record_system_switch(self, system: SystemInUse) -> None:
        """Record that the participants now work with `system`, and show them a notice about the switch.

        If `system` is a fallback system and another fault is planned, also schedule that fault.
        """
        self.add_timeline_event(Kind.SWITCHED, LevelChangeDetail(change=self.change))
        self.system, self.awaited_transition, self.notice = system, self.change, self.change
        self.level, self.step = (
            (3, ExerciseStage.BACK) if system is SystemInUse.MAIN else (self.level, ExerciseStage.WORKING)
        )
        if self.step is ExerciseStage.WORKING and self.action_required_for_next_fault:
            self._schedule_next_fault()

    def _schedule_next_fault(self) -> None:
        self.due = self.now() + 60 * self.programme.calm * random.uniform(0.5, 1)


def _raise_bad_input_unless(condition: object, error_message: str) -> None:
    if not condition:
        raise BadInput(format_message(f"refused.{error_message}"))
