"""Figures from an exercise's timeline: waiting times, phases of each level change, and paper forms.

The checkers, the dossier and the exercise's big screen all use them. `lab.results.timeline` lists the marks.
"""

from collections import Counter
from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass
from itertools import pairwise
from typing import NamedTuple

from lab.results.exercise_details import ChecklistDetail, InjectAnswerDetail, LevelChangeDetail
from lab.results.metadata import ExerciseSetting
from lab.results.records import Record, invalid_value_error
from lab.results.timeline import EntryKind, Kind, TimelineEntry, select_entries

REPAIR, TO_EMERGENCY, TO_PAPER = "3", "3 to 2", "2 to 1"  # what an outage calls for
HUMAN_PHASES = ("detect", "decide", "declare", "switch", "announce")


class EmergencyPhaseInterval(NamedTuple):
    """The start and end of one phase of an emergency response, such as "detect" or "decide".

    Times are seconds since the run began. `end` is None if the phase has not ended.
    """

    name: str
    begin: float
    end: float | None


class DepartmentOutageDuration(NamedTuple):
    """The time from a fault until a department served a patient again.

    `seconds` is None if it never did. `excused` means that the plan tells this department to wait.
    `skipped_fallback` means that it served that patient on a later system than the one for this outage.
    """

    department: str
    change: str
    seconds: float | None
    excused: bool
    skipped_fallback: bool


class PaperFormReconciliation(NamedTuple):
    """The serial numbers of the paper forms that staff filled in during an outage.

    Attributes:
        written: All forms that were filled in.
        missing: The forms that were never entered into the database.
        twice: The forms that were entered more than once.
    """

    written: list[str]
    missing: list[str]
    twice: list[str]


@dataclass(frozen=True)
class ExerciseTimeline:
    """The recorded events of an exercise, with methods that compute durations from them.

    Attributes:
        marks: The events, in order of time.
        setting: The exercise's configuration, from the key `exercise` in run.json.
    """

    marks: Sequence[TimelineEntry]
    setting: ExerciseSetting

    def marks_of_kind[Detail: Record](self, kind: EntryKind[Detail]) -> list[TimelineEntry[Detail]]:
        """Return the timeline events of one kind."""
        return select_entries(self.marks, kind)

    def marks_of_change(
        self, kind: EntryKind[LevelChangeDetail], level_change: str
    ) -> list[TimelineEntry[LevelChangeDetail]]:
        """Return the events of one kind that belong to a change of the emergency level, such as "3 to 2"."""
        return [mark for mark in self.marks_of_kind(kind) if mark.detail.change == level_change]

    def time_of_first_event(self, kind: EntryKind[LevelChangeDetail], level_change: str) -> float | None:
        """Return the time of the first event of type `kind`, or None if there is no such event.

        Only events that belong to `level_change`, a change of emergency level such as "3 to 2", are searched.
        """
        return next((mark.time for mark in self.marks_of_change(kind, level_change)), None)

    @property
    def level_change_names(self) -> list[str]:
        """The names of the exercise's changes of emergency level, such as "3 to 2".

        There is one change for each outage, and one for the return to normal operation.
        """
        marks = select_entries(self.marks, Kind.OUTAGE, Kind.DECLARED)
        return list(dict.fromkeys(mark.detail.change for mark in marks))

    @property
    def inject_answers(self) -> list[TimelineEntry[InjectAnswerDetail]]:
        """The participants' answers to surprise tasks."""
        return self.marks_of_kind(Kind.HANDLED)

    def department_wait_times(self) -> Iterator[DepartmentOutageDuration]:
        """Yield, for each outage and department, the time until the department served its next patient."""
        if not all(mark.detail.department for mark in self.marks_of_kind(Kind.SERVED)):
            raise invalid_value_error("timeline.json: served: department")
        for outage in self.marks_of_kind(Kind.OUTAGE):
            change, later = (
                outage.detail.change,
                [mark for mark in self.marks_of_kind(Kind.SERVED) if mark.time > outage.time],
            )
            for name in self.setting.departments:
                first = next((mark for mark in later if mark.detail.department == name), None)
                yield DepartmentOutageDuration(
                    name,
                    change,
                    first.time - outage.time if first else None,
                    excused=change == TO_EMERGENCY and name in self.setting.inpatient,
                    skipped_fallback=first is not None and change not in (REPAIR, first.detail.change),
                )

    @property
    def has_returned(self) -> bool:
        """Whether the exercise got as far as the return to the main system."""
        return any(mark.detail.change.endswith(" to 3") for mark in self.marks_of_kind(Kind.SWITCHED))

    def corrected_name(self, mark: TimelineEntry, name: str) -> str:
        """Return the name in a seat's entry, as that seat has corrected it since."""
        for later in self.marks_of_kind(Kind.SIGNED):
            if later.name == mark.name and later.time > mark.time and name and later.detail.replaces == name:
                name = later.detail.who
        return name

    def list_unconfirmed_departments(self, level_change: str) -> list[str]:
        """Return the departments that were present at a switch, and have not confirmed its notice."""
        switched = self.time_of_first_event(Kind.SWITCHED, level_change) or 0.0
        confirmed = {mark.detail.department for mark in self.marks_of_change(Kind.CONFIRMED, level_change)}
        return [name for name in self._list_present_departments(switched) if name not in confirmed]

    def _list_present_departments(self, time: float) -> list[str]:
        present = {mark.detail.department for mark in self.marks_of_kind(Kind.JOINED) if mark.time < time}
        return [name for name in self.setting.departments if name in present]

    def phases(self, level_change: str) -> list[EmergencyPhaseInterval]:
        """List the phases (detect, decide and so on) that have begun in a change of the emergency level.

        If the participants skipped the action that ends a phase, their next action ends that phase.
        """
        outage, served = (
            self.time_of_first_event(Kind.OUTAGE, level_change),
            self.time_of_first_event(Kind.SERVED, level_change),
        )
        if level_change == REPAIR:
            return _build_phases_from_times(
                ("detect", "switch"), [outage, self.time_of_first_event(Kind.REPORTED, level_change), served]
            )
        declared, switched = (
            self.time_of_first_event(Kind.DECLARED, level_change),
            self.time_of_first_event(Kind.SWITCHED, level_change),
        )
        if outage is None:
            spans = _build_phases_from_times(("return",), [declared, switched])
        else:
            boundary_times = [
                outage,
                self.time_of_first_event(Kind.REPORTED, level_change),
                self.time_of_first_event(Kind.PROPOSED, level_change),
                declared,
                switched,
            ]
            spans = _build_phases_from_times(HUMAN_PHASES[:-1], boundary_times)
        if switched is None:
            return spans
        return [
            *spans,
            EmergencyPhaseInterval("verify", switched, served),
            EmergencyPhaseInterval("announce", switched, self._time_all_departments_confirmed(level_change, switched)),
        ]

    def seconds_from_outage_to_announcement(self, level_change: str) -> float | None:
        """Return the total seconds that staff needed to detect an outage, respond and announce the change.

        Return None if a phase has not ended, or if `level_change` is the return to normal operation.
        """
        spans = [span for span in self.phases(level_change) if span.name in HUMAN_PHASES]
        if self.time_of_first_event(Kind.OUTAGE, level_change) is None or any(span.end is None for span in spans):
            return None
        return sum((span.end or 0.0) - span.begin for span in spans)

    def reconcile_paper_forms(self, stored_keys: Collection[str] | None = None) -> PaperFormReconciliation:
        """Find the paper forms that were never entered into the system, or were entered more than once.

        `stored_keys` holds the keys of the operations in the database. If it is None, a form counts as entered
        when a participant reported entering it.
        """
        numbers = set[str]()
        for mark in self.marks_of_kind(Kind.WRITTEN):
            numbers.discard(mark.detail.replaces)
            numbers.add(mark.detail.form)
        written = sorted(numbers)
        if stored_keys is None:
            entries = self.marks_of_kind(Kind.ENTERED)
        else:  # an entry whose answer was lost counts too; a look-up leaves no operation
            entries = [mark for mark in self.marks_of_kind(Kind.ENTERING) if mark.detail.key in stored_keys]
            entries += [mark for mark in self.marks_of_kind(Kind.ENTERED) if not mark.detail.key]
        counts = Counter(mark.detail.form for mark in entries)
        return PaperFormReconciliation(
            written, [form for form in written if not counts[form]], [form for form in written if counts[form] > 1]
        )

    def latest_checklist_ticks(self) -> list[TimelineEntry[ChecklistDetail]]:
        """Return the most recent entry that the exercise's observers made for each checklist item."""
        return list({(mark.detail.of, mark.clause): mark for mark in self.marks_of_kind(Kind.TICK)}.values())

    def _time_all_departments_confirmed(self, level_change: str, since: float) -> float | None:
        """Return the time by which all departments had confirmed the announcement of a new emergency level.

        Only departments that joined the exercise before the time `since` count. Return None if one of those
        departments has not confirmed yet.
        """
        confirmed = {
            mark.detail.department: mark.time for mark in reversed(self.marks_of_change(Kind.CONFIRMED, level_change))
        }
        wanted = set(self._list_present_departments(since))
        return max([since, *(confirmed[name] for name in wanted)]) if wanted <= confirmed.keys() else None


def _build_phases_from_times(
    names: Sequence[str], boundary_times: Sequence[float | None]
) -> list[EmergencyPhaseInterval]:
    ends = [
        min((moment for moment in boundary_times[index:] if moment is not None), default=None)
        for index in range(len(boundary_times))
    ]
    spans = zip(names, pairwise(ends), strict=True)
    return [EmergencyPhaseInterval(name, begin, end) for name, (begin, end) in spans if begin is not None]
