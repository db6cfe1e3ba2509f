"""The results of an exercise with people as tables: for the dossier, the big screen and the terminal."""

from collections.abc import Iterator
from contextlib import suppress

from lab.core.errors import RunDataIncomplete
from lab.core.text import COLON, Text, _
from lab.results.analysis.exercise_timeline import HUMAN_PHASES, REPAIR, DepartmentOutageDuration, ExerciseTimeline
from lab.results.run_data import RunData, load_run_data
from lab.results.store import StoredRun
from lab.results.timeline import Kind, TimelineEntry
from lab.training.dossier.figures import format_level_change
from lab.training.dossier.form import Block, Heading, build_table
from lab.training.dossier.wording import WORDING
from lab.training.dossier.words import (
    LINES,
    NONE,
    department_display_name,
    format_message,
    join_unique,
    role_card_instruction_text,
)
from lab.training.drills.words import format_minutes_seconds

MAX_FORMS_SHOWN = 12  # in a cell; the verdict names them all


def load_timeline(run: StoredRun | None) -> ExerciseTimeline | None:
    """Load an exercise's timeline. Return None if the run is missing, unreadable or not an exercise."""
    if run and run.run.exercise:
        with suppress(RunDataIncomplete):
            return ExerciseTimeline(load_run_data(run.path).timeline, run.run.exercise)
    return None


def list_stored_keys(run_data: RunData) -> set[str]:
    """Return the keys of the operations that the database held at the end of a run."""
    return {row["op_key"] for row in (run_data.final or {}).get("operations", ())}


def build_result_tables(
    timeline: ExerciseTimeline, previous_timeline: ExerciseTimeline | None, stored_keys: set[str] | None = None
) -> Iterator[Block]:
    """Yield an exercise's result tables: department downtime, staff response times and paper forms.

    Args:
        timeline: The timeline of this exercise.
        previous_timeline: The timeline of the previous exercise, for comparison.
        stored_keys: The operation keys in the database, used to check that the paper forms were entered.
    """
    if not (outages := [mark.detail.change for mark in timeline.marks_of_kind(Kind.OUTAGE)]):
        return
    waits, before = (
        {wait[:2]: wait for wait in timeline.department_wait_times()} if timeline else {}
        for timeline in (timeline, previous_timeline)
    )
    rows = [
        (
            department_display_name(name),
            *(_format_wait_time(by_key.get((name, outage))) for outage in outages for by_key in (waits, before)),
        )
        for name in timeline.setting.departments
    ]
    yield Heading(_("From the fault to the first patient served again (min:s)"))
    yield (
        build_table(_("Department|This time|Last time"), (40, 30, 30), rows)
        if len(outages) == 1
        else build_table(_("Department|Main system lost|Last time|Network lost|Last time"), (28, *[18] * 4), rows)
    )
    yield Heading(_("The people's share of the RTO (min:s)"))
    yield build_table(
        _("Change|Notice|Decide|Declare|Switch|Tell|Total|Last time"),
        (23, *[11] * 7),
        [_staff_response_time_row(timeline, previous_timeline, outage) for outage in outages],
    )
    if (forms := timeline.reconcile_paper_forms(stored_keys)).written:
        yield Heading(_("Paper forms"))
        yield build_table(
            _("Written|Not entered|Entered twice"),
            (16, 42, 42),
            [(len(forms.written), *map(_format_paper_form_numbers, forms[1:]))],
        )


def build_observation_tables(timeline: ExerciseTimeline) -> Iterator[Block]:
    """Yield the observers' checklists and notes, and how staff handled events that the instructor added."""
    if ticks := timeline.latest_checklist_ticks():
        rows = [
            (
                department_display_name(mark.detail.of),
                role_card_instruction_text(mark.clause),
                format_message("met" if mark.detail.kept else "unmet"),
            )
            for mark in ticks
        ]
        yield from (Heading(_("Observers' sheets")), build_table(_("Department|Expected|Done"), (20, 68, 12), rows))
    if notes := timeline.marks_of_kind(Kind.NOTED):
        yield Heading(_("Observers' notes"))
        yield LINES.join(mark.detail.said for mark in notes)
    if injects := timeline.marks_of_kind(Kind.INJECT):
        yield Heading(_("Injects"))
        handled = []
        for number, inject in enumerate(injects):
            answers = [answer for answer in timeline.inject_answers if answer.detail.number == number]
            handling = join_unique((answer.detail.said for answer in answers), LINES) or _("not answered")
            took = format_minutes_seconds(answers[0].time - inject.time) if answers else NONE
            handled.append((department_display_name(inject.detail.to), inject.detail.said, handling, took))
        yield build_table(_("Department|Inject|Handling|Time (min:s)"), (16, 36, 36, 12), handled)


def build_feedback_table(timeline: ExerciseTimeline) -> Iterator[Block]:
    """Yield a table with the latest feedback from each participant of the exercise."""
    if last := {mark.name: mark for mark in timeline.marks_of_kind(Kind.FEEDBACK)}:
        rows = [(department_display_name(mark.detail.department), *mark.detail.said) for mark in last.values()]
        yield from (
            Heading(_("What the participants said")),
            build_table(_("Department|Went well|To improve"), (20, 40, 40), rows),
        )


def describe_exercise_event(timeline: ExerciseTimeline, entry: TimelineEntry, *, reveals: bool = True) -> str:
    """Describe an event of an exercise in one line. Return "" if no message is defined for its kind.

    Without `reveals`, a false alarm reads like any report: the participants must find that out themselves.
    """
    if f"told.{entry.kind}" not in WORDING:
        return ""
    detail = entry.as_kind(Kind.DECLARED).detail  # all kinds with such a text have this type of detail
    name = timeline.corrected_name(entry, detail.who or "")
    who = join_unique([department_display_name(detail.department), name], Text(" ", ""))
    if reveals and entry.kind == Kind.REPORTED and not detail.change:
        return _("{}: reported a fault, but there was none (false alarm)").format(who)
    level = "end" if detail.change[-1:] in ("", "3") else detail.change[-1]
    line = format_message(f"told.{entry.kind}", who, format_message(f"level.{level}"))
    return join_unique([line, detail.said or ""], COLON)


def _format_paper_form_numbers(serial_numbers: list[str]) -> str:
    return (
        join_unique(
            [
                *serial_numbers[:MAX_FORMS_SHOWN],
                _("{} more").format(len(serial_numbers) - MAX_FORMS_SHOWN) if serial_numbers[MAX_FORMS_SHOWN:] else "",
            ]
        )
        or NONE
    )


def _format_wait_time(outage: DepartmentOutageDuration | None) -> str:
    if outage and outage.excused:
        return _("waits by plan")
    if outage and outage.skipped_fallback:
        return _("served no patient")
    return NONE if outage is None or outage.seconds is None else format_minutes_seconds(outage.seconds)


def _staff_response_time_row(
    timeline: ExerciseTimeline, previous_timeline: ExerciseTimeline | None, level_change: str
) -> list[str]:
    took = {phase.name: phase.end - phase.begin for phase in timeline.phases(level_change) if phase.end is not None}
    figures = [
        *map(took.get, HUMAN_PHASES),
        timeline.seconds_from_outage_to_announcement(level_change),
        previous_timeline.seconds_from_outage_to_announcement(level_change) if previous_timeline else None,
    ]
    name = format_message("level.3") if level_change == REPAIR else format_level_change(level_change)
    return [name, *(NONE if figure is None else format_minutes_seconds(figure) for figure in figures)]
