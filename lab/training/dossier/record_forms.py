"""Forms 06 to 08: who was there and what happened (GB/T 38645-2020, tables A.7 and A.8)."""

from collections.abc import Iterator, Sequence
from datetime import datetime

from lab.core.text import SEMICOLON, _, labelled
from lab.results.seal.runs import SEAL_DISCLAIMER
from lab.results.timeline import Kind
from lab.training.dossier import exercise_results
from lab.training.dossier.departures import list_departures_briefly
from lab.training.dossier.events import MAX_COMMAND_CHARS, describe_timeline_entry
from lab.training.dossier.exercise import ExerciseAuditFormData
from lab.training.dossier.figures import sum_money_of_lost_operations
from lab.training.dossier.form import (
    Block,
    Heading,
    build_label_value_table,
    build_overview_section,
    build_signature_table,
    build_table,
)
from lab.training.dossier.plan_forms import has_passed_health_checks
from lab.training.dossier.run_summary import RunSummary, describe_fault_and_servers
from lab.training.dossier.wording import WORDING
from lab.training.dossier.words import (
    LINES,
    NONE,
    display_name,
    format_clause_id,
    format_datetime,
    format_message,
    join_unique,
    split_row_into_cells,
    translate_host_names,
)
from lab.training.drills.words import describe_event

SIGN_IN_LINES = 14


def build_sign_in_sheet(form_data: ExerciseAuditFormData) -> Iterator[Block]:
    """Yield the attendance sheet of the exercise.

    It shows the signing key's fingerprint and a hash of the records. Participants confirm both by signing.
    """
    yield build_label_value_table(
        format_message("sign_in.head"),
        form_data.title,
        form_data.time_range_text,
        form_data.details.place,
        form_data.signer,
        form_data.digest,
    )
    yield _(
        "By signing, I confirm that I attended, and that the fingerprint and digest above are those shown on "
        "the screen. {}"
    ).format(SEAL_DISCLAIMER)
    rows = [
        (person.name, person.department, split_row_into_cells(format_message(f"group.{person.group}"))[0])
        for person in form_data.participants
    ]
    yield build_table(
        _("Name|Department|Role|In|Out|Signature"),
        (16, 20, 18, 12, 12, 22),
        rows,
        blank_rows=max(2, SIGN_IN_LINES - len(rows)),
    )


def build_incident_reports(form_data: ExerciseAuditFormData) -> Iterator[Block]:
    """Yield the content of the form that reports each simulated incident's cause, impact and handling.

    The form follows table A.7 of the standard GB/T 38645-2020.
    """
    yield _("EXERCISE. These incidents were staged; no real patient was affected.")
    yield form_data.performed_by_text
    yield build_label_value_table(
        _("Organisation|Telephone, fax|Issued by|Contact (with mobile)"), form_data.details.hospital
    )
    for summary in form_data.summaries:
        yield Heading(summary.heading)
        when = (
            _("{}, on the replica").format(format_datetime(summary.to_server_time(summary.faults[0].time)))
            if summary.faults
            else NONE
        )
        story = _format_event_log(summary, include_steps=False) or [NONE]
        cause = _("Staged for the exercise: {}").format(
            join_unique(map(describe_fault_and_servers, summary.staged), SEMICOLON) or NONE
        )
        yield build_label_value_table(
            _(
                "Reported at, by|Time and place|What happened|Who was affected, how badly, and the loss|Cause and "
                "nature|Measures and their effect|Help needed from others"
            ),
            "",
            when,
            LINES.join(story),
            _describe_impact_on_clients(summary),
            cause,
            _describe_actions_taken(summary),
        )


def build_exercise_event_log_form(form_data: ExerciseAuditFormData) -> Iterator[Block]:
    """Yield the content of the form that records what happened in each run of the exercise.

    Each run is divided into preparation, execution, end and recovery (GB/T 38645-2020, table A.8).
    """
    yield from build_overview_section(form_data)
    yield _("Means of recording: text, logged automatically. {}").format(form_data.performed_by_text)
    for summary in form_data.summaries:
        yield Heading(summary.heading)
        yield build_table(
            _("Phase|From, to|Course of the exercise|Participants' performance|Deviations and their handling"),
            (12, 10, 48, 14, 16),
            _build_exercise_phase_table_rows(summary),
        )
        yield from (
            exercise_results.build_observation_tables(summary.exercise_timeline) if summary.exercise_timeline else ()
        )
    yield build_signature_table(_("Recorded by"))


def _describe_impact_on_clients(summary: RunSummary) -> str:
    sentences, money = summary.verdict.summary, sum_money_of_lost_operations(summary)
    lines = [sentences.get("noticed", NONE)]
    if summary.trainee_drill_record or summary.exercise_timeline:
        lines = [labelled(_("Longest outage"), summary.outages_text)]
    elif not summary.had_people and (summary.verdict.figures.get("simulated") or summary.had_planned_stop):
        lines.append(_("The lab simulated the people's steps in these times; real staff need longer."))
    lines.append(sentences.get("lost", NONE))
    if money:
        lines.append(
            _("The lost operations were worth {:,.2f} yuan, counting any that were entered again.").format(money)
        )
    return translate_host_names(LINES.join(lines))


def _describe_actions_taken(summary: RunSummary) -> str:
    done = join_unique(format_clause_id(mark.clause) for mark in summary.steps if mark.detail.status == "ok")
    by = _("Steps that the lab performed: {}.").format(done)
    by = by if done else _("No manual step of the plan was completed.")
    if failed := join_unique(format_clause_id(m.clause) for m in summary.steps if m.detail.status == "failed"):
        by = _("{} Failed: {}.").format(by, failed)
    if summary.exercise_timeline:
        declared = (describe_timeline_entry(summary, mark) for mark in summary.run_data.timeline_entries(Kind.DECLARED))
        by = _("{}.").format(join_unique(declared, SEMICOLON) or NONE)
    return _("{} Result: {}.").format(
        format_message("by.trainee", summary.trainee_drill_record["who"]) if summary.trainee_drill_record else by,
        format_message(f"outcome.{summary.outcome}"),
    )


def _build_exercise_phase_table_rows(summary: RunSummary) -> Iterator[Sequence[str]]:
    run_data, names = (summary.run_data, split_row_into_cells(_("Preparation|Execution|End|Recovery")))
    acts = [
        mark
        for mark in run_data.timeline
        if describe_timeline_entry(summary, mark) or mark.kind in ("entered", "feedback")
    ]
    begin = min((mark.time for mark in acts), default=run_data.end)
    end = max(
        [
            begin,
            *(mark.end for mark in acts),
            summary.trainee_drill_record.get("at", 0) - summary.to_server_time(0).timestamp(),
        ]
    )
    broken_off = bool(
        summary.verdict.finding_of_checker("completed")
        or summary.verdict.finding_of_checker("assertions")
        or (summary.exercise_timeline and not summary.exercise_timeline.has_returned)
    )
    ending = (
        "record.broken_off"
        if broken_off or (summary.trainee_drill_record and not summary.trainee_drill_record["solved"])
        else "record.ended"
    )
    mark = (
        _("{}: {} points; hints: {}").format(
            summary.trainee_drill_record["who"],
            summary.trainee_drill_record["points"],
            summary.trainee_drill_record["hints"],
        )
        if summary.trainee_drill_record
        else ""
    )
    yield (
        names[0],
        _format_time_range(summary, 0, begin),
        format_message("record.ready" if has_passed_health_checks(summary, "before") else "record.unready"),
    )
    yield (
        names[1],
        _format_time_range(summary, begin, end),
        LINES.join(_format_event_log(summary, include_steps=True)),
        mark,
        LINES.join([*(text for text, _ in summary.findings), *list_departures_briefly(summary)]),
    )
    yield names[2], f"{summary.to_server_time(end):%H:%M:%S}", format_message(ending)
    yield (
        names[3],
        _format_time_range(summary, end, run_data.end),
        format_message("record.well" if has_passed_health_checks(summary, "after") else "record.unwell"),
    )


def _format_time_range(summary: RunSummary, begin: float, end: float) -> str:
    return f"{summary.to_server_time(begin):%H:%M:%S}\n{summary.to_server_time(end):%H:%M:%S}"


def _format_event_log(summary: RunSummary, *, include_steps: bool) -> list[str]:
    """Return one line of text for each event of a run, with its time, in time order.

    If `include_steps` is true, also include the runbook steps, the hints and the commands that people typed.
    """
    marks = [
        mark for mark in summary.run_data.timeline if mark.kind != "step" or (include_steps and mark in summary.steps)
    ]
    marks = [mark for mark in marks if include_steps or mark.kind not in ("typed", "reported", "phase")]
    lines = [(summary.to_server_time(mark.time), describe_timeline_entry(summary, mark)) for mark in marks]
    for event in summary.events:
        if event.kind not in ("fault", "added") and (include_steps or event.kind not in ("typed", "hint", "looked")):
            typed = WORDING["mark.typed"].format(
                host=display_name("host", event.where), said=event.what[:MAX_COMMAND_CHARS]
            )
            lines.append(
                (
                    datetime.fromtimestamp(event.at, summary.zone),
                    typed if event.kind == "typed" else translate_host_names(describe_event(event)),
                )
            )
    return [f"{at:%H:%M:%S} " + text for at, text in sorted(lines, key=lambda line: line[0]) if text]
