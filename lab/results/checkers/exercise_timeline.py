"""Figures from an exercise's timeline: waiting times, phases of each level change, and paper forms.

The checkers, the dossier and the exercise's big screen all use them. docs/reference/contracts.md lists the marks.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass
from itertools import pairwise
from typing import Any, NamedTuple

from lab.results.run_data import TimelineEntry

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
    """

    department: str
    change: str
    seconds: float | None
    excused: bool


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
    setting: Mapping[str, Any]

    def marks_of_kind(self, kind: str, level_change: str | None = None) -> list[TimelineEntry]:
        """Return the timeline events of one kind.

        `level_change` limits the result to one change of the emergency level, such as "3 to 2".
        """
        return [mark for mark in self.marks if mark.kind == kind and level_change in (None, mark.detail.get("change"))]

    def time_of_first_event(self, kind: str, level_change: str) -> float | None:
        """Return the time of the first event of type `kind`, or None if there is no such event.

        Only events that belong to `level_change`, a change of emergency level such as "3 to 2", are searched.
        """
        return next((mark.time for mark in self.marks_of_kind(kind, level_change)), None)

    @property
    def level_change_names(self) -> list[str]:
        """The names of the exercise's changes of emergency level, such as "3 to 2".

        There is one change for each outage, and one for the return to normal operation.
        """
        return list(dict.fromkeys(mark.detail["change"] for mark in self.marks if mark.kind in ("outage", "declared")))

    def department_wait_times(self) -> Iterator[DepartmentOutageDuration]:
        """Yield, for each outage and department, the time until the department served its next patient."""
        for outage in self.marks_of_kind("outage"):
            change, later = (
                outage.detail["change"],
                [mark for mark in self.marks_of_kind("served") if mark.time > outage.time],
            )
            for name in self.setting["departments"]:
                served = next((mark.time - outage.time for mark in later if mark.detail["department"] == name), None)
                yield DepartmentOutageDuration(
                    name, change, served, change == TO_EMERGENCY and name in self.setting["inpatient"]
                )

    def phases(self, level_change: str) -> list[EmergencyPhaseInterval]:
        """List the phases (detect, decide and so on) that have begun in a change of the emergency level.

        If the participants skipped the action that ends a phase, their next action ends that phase.
        """
        outage, served = (
            self.time_of_first_event("outage", level_change),
            self.time_of_first_event("served", level_change),
        )
        if level_change == REPAIR:
            return _build_phases_from_times(
                ("detect", "switch"), [outage, self.time_of_first_event("reported", level_change), served]
            )
        declared, switched = (
            self.time_of_first_event("declared", level_change),
            self.time_of_first_event("switched", level_change),
        )
        if outage is None:
            spans = _build_phases_from_times(("return",), [declared, switched])
        else:
            boundary_times = [
                outage,
                self.time_of_first_event("reported", level_change),
                self.time_of_first_event("proposed", level_change),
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
        if self.time_of_first_event("outage", level_change) is None or any(span.end is None for span in spans):
            return None
        return sum((span.end or 0.0) - span.begin for span in spans)

    def reconcile_paper_forms(self, stored_keys: Collection[str] | None = None) -> PaperFormReconciliation:
        """Find the paper forms that were never entered into the system, or were entered more than once.

        `stored_keys` holds the keys of the operations in the database. If it is None, a form counts as entered
        when a participant reported entering it.
        """
        written = sorted(mark.detail["form"] for mark in self.marks_of_kind("written"))
        if stored_keys is None:
            entries = self.marks_of_kind("entered")
        else:  # an entry whose answer was lost counts too; a look-up leaves no operation
            entries = [mark for mark in self.marks_of_kind("entering") if mark.detail["key"] in stored_keys]
            entries += [mark for mark in self.marks_of_kind("entered") if not mark.detail["key"]]
        counts = Counter(mark.detail["form"] for mark in entries)
        return PaperFormReconciliation(
            written, [form for form in written if not counts[form]], [form for form in written if counts[form] > 1]
        )

    def latest_checklist_ticks(self) -> list[TimelineEntry]:
        """Return the most recent entry that the exercise's observers made for each checklist item."""
        return list({(mark.detail["of"], mark.clause): mark for mark in self.marks_of_kind("tick")}.values())

    def _time_all_departments_confirmed(self, level_change: str, since: float) -> float | None:
        """Return the time by which all departments had confirmed the announcement of a new emergency level.

        Only departments that joined the exercise before the time `since` count. Return None if one of those
        departments has not confirmed yet.
        """
        present = {mark.detail["department"] for mark in self.marks_of_kind("joined") if mark.time < since}
        confirmed = {
            mark.detail["department"]: mark.time for mark in reversed(self.marks_of_kind("confirmed", level_change))
        }
        wanted = present & set(self.setting["departments"])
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
