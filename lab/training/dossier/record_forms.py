"""Forms 06 to 08: who was there and what happened (GB/T 38645-2020, tables A.7 and A.8)."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from datetime import datetime

from lab.core.text import COLON, SEMICOLON, _
from lab.plan.engine_note import SIMULATED
from lab.results.checkers.attempts import attempts
from lab.results.checkers.procedure import OFFLINE_DECISION
from lab.results.run_data import Mark
from lab.results.seal.runs import SEAL_DISCLAIMER
from lab.training.dossier import exercise_results
from lab.training.dossier.exercise import Exercise
from lab.training.dossier.figures import format_level_change, lost_money
from lab.training.dossier.form import Block, Heading, fields, overview, signatures, table
from lab.training.dossier.plan_forms import healthy
from lab.training.dossier.run_summary import RunSummary, fault_text
from lab.training.dossier.words import (
    LINES,
    NONE,
    display_name,
    format_clause_id,
    format_datetime,
    format_seconds,
    join_unique,
    servers,
    split_cells,
    with_servers,
    words,
)
from lab.training.drills.words import describe_event

SIGN_IN_LINES = 14
MAX_COMMAND_CHARS = 300  # of a typed command; shell.txt has all of it


def sign_in(exercise: Exercise) -> Iterator[Block]:
    """Yield the sign-in sheet, whose signatures confirm the key's fingerprint and the records' digest."""
    yield fields(
        words("sign_in.head"), exercise.title, exercise.period, exercise.details.place, exercise.signer, exercise.digest
    )
    yield _(
        "By signing, I confirm that I attended, and that the fingerprint and digest above are those shown on "
        "the screen. {}"
    ).format(SEAL_DISCLAIMER)
    rows = [
        (person.name, person.department, split_cells(words(f"group.{person.group}"))[0]) for person in exercise.people
    ]
    yield table(
        _("Name|Department|Role|In|Out|Signature"),
        (16, 20, 18, 12, 12, 22),
        rows,
        blank=max(2, SIGN_IN_LINES - len(rows)),
    )


def incidents(exercise: Exercise) -> Iterator[Block]:
    """Yield an incident report (table A.7) for each run."""
    yield _("EXERCISE. These incidents were staged; no real patient was affected.")
    yield fields(_("Organisation|Telephone, fax|Issued by|Contact (with mobile)"), exercise.details.hospital)
    for summary in exercise.summaries:
        yield Heading(summary.heading)
        when = (
            _("{}, on the replica").format(format_datetime(summary.at(summary.faults[0].time)))
            if summary.faults
            else NONE
        )
        story = _log(summary, steps=False) or [NONE]
        cause = _("Injected for the exercise: {}").format(
            join_unique(map(fault_text, summary.faults), SEMICOLON) or NONE
        )
        yield fields(
            _(
                "Reported at, by|Time and place|What happened|Who was affected, how badly, and the loss|Cause and "
                "nature|Measures and their effect|Help needed from others"
            ),
            "",
            when,
            LINES.join(story),
            _impact(summary),
            cause,
            _measures(summary),
        )


def record(exercise: Exercise) -> Iterator[Block]:
    """Yield the exercise record (table A.8): each run in the standard's four phases."""
    yield from overview(exercise)
    yield _("Means of recording: text, logged automatically. {}").format(exercise.performers)
    for summary in exercise.summaries:
        yield Heading(summary.heading)
        yield table(
            _("Phase|From, to|Course of the exercise|Participants' performance|Deviations and their handling"),
            (12, 10, 48, 14, 16),
            _phases(summary),
        )
        yield from exercise_results.observations(summary.afternoon) if summary.afternoon else ()
    yield signatures(_("Recorded by"))


def _impact(summary: RunSummary) -> str:
    failed, figures, money = (
        [attempt for attempt in attempts(summary.run_data.history) if attempt.bad],
        summary.verdict.figures,
        lost_money(summary),
    )
    whom = _("Desks using: {}; operations held up: {}").format(
        servers(sorted(attempt.server for attempt in failed)), len({attempt.key for attempt in failed})
    )
    lines = [
        whom if failed else _("No request failed at any desk"),
        _("no recovery was measured")
        if summary.outage is None
        else _("longest outage {}").format(format_seconds(summary.outage)),
    ]
    lines += (
        [_("main system stopped for a further {} during the procedure").format(format_seconds(summary.stopped))]
        if summary.stopped
        else []
    )
    lines += [SIMULATED] if summary.stopped or figures.get("simulated") else []
    lines += (
        []
        if figures["lost"] is None
        else [_("{} operations confirmed, {} lost").format(figures["operations"], figures["lost"])]
    )
    return SEMICOLON.join(lines if money is None else [*lines, _("money lost {} yuan").format(f"{money:.2f}")])


def _measures(summary: RunSummary) -> str:
    done = join_unique(format_clause_id(mark.clause) for mark in summary.steps if mark.detail.get("status") == "ok")
    by = _("Steps performed: {}.").format(done) if done else _("No manual step of the plan was performed.")
    if summary.afternoon:
        declared = map(exercise_results.describe_mark, summary.afternoon.of("declared"))
        by = _("{}.").format(join_unique(declared, SEMICOLON) or NONE)
    return _("{} Result: {}.").format(
        words("by.trainee", summary.record["who"]) if summary.record else by, words(f"outcome.{summary.outcome}")
    )


def _phases(summary: RunSummary) -> Iterator[Sequence[str]]:
    run_data, names = (summary.run_data, split_cells(_("Preparation|Execution|End|Recovery")))
    acts = [mark for mark in run_data.timeline if _describe_mark(summary, mark) or mark.kind in ("entered", "feedback")]
    begin = min((mark.time for mark in acts), default=run_data.end)
    end = max([begin, *(mark.end for mark in acts), summary.record.get("at", 0) - summary.at(0).timestamp()])
    broken_off = bool(summary.verdict.finding("completed") or summary.verdict.finding("assertions"))
    ending = "record.broken_off" if broken_off or (summary.record and not summary.record["solved"]) else "record.ended"
    mark = (
        _("{}: {} points; hints: {}").format(summary.record["who"], summary.record["points"], summary.record["hints"])
        if summary.record
        else ""
    )
    yield names[0], _span(summary, 0, begin), words("record.ready" if healthy(summary, "before") else "record.unready")
    yield (
        names[1],
        _span(summary, begin, end),
        LINES.join(_log(summary, steps=True)),
        mark,
        LINES.join(text for text, _ in summary.findings),
    )
    yield names[2], f"{summary.at(end):%H:%M:%S}", words(ending)
    yield (
        names[3],
        _span(summary, end, run_data.end),
        words("record.well" if healthy(summary, "after") else "record.unwell"),
    )


def _span(summary: RunSummary, begin: float, end: float) -> str:
    return f"{summary.at(begin):%H:%M:%S}\n{summary.at(end):%H:%M:%S}"


def _log(summary: RunSummary, *, steps: bool) -> list[str]:
    """Return a run's events as timestamped lines; with `steps`, also every step and command."""
    marks = [mark for mark in summary.run_data.timeline if mark.kind != "step" or (steps and mark in summary.steps)]
    marks = [mark for mark in marks if steps or mark.kind not in ("typed", "reported")]
    lines = [(summary.at(mark.time), _describe_mark(summary, mark)) for mark in marks]
    for event in summary.events:
        if event.kind != "fault" and (steps or event.kind not in ("typed", "hint", "looked")):
            typed = _("typed on {}: {}").format(display_name("host", event.where), event.what[:MAX_COMMAND_CHARS])
            lines.append(
                (
                    datetime.fromtimestamp(event.at, summary.zone),
                    typed if event.kind == "typed" else with_servers(describe_event(event)),
                )
            )
    return [f"{at:%H:%M:%S} " + text for at, text in sorted(lines, key=lambda line: line[0]) if text]


def _describe_mark(summary: RunSummary, mark: Mark) -> str:
    if mark.kind in ("fault", "loss"):
        return fault_text(mark)
    if mark.kind == "step":
        how = "step.ok" if mark.detail.get("status") == "ok" else "step.failed"
        return words(
            how, format_clause_id(mark.clause), summary.who(mark.clause), format_seconds(round(mark.end - mark.time, 1))
        )
    if mark.kind == "typed":
        return _("typed on {}: {}").format(
            display_name("host", mark.detail["host"]), mark.detail["said"][:MAX_COMMAND_CHARS]
        )
    if summary.afternoon and "change" in mark.detail:
        return exercise_results.describe_mark(mark)
    if mark.kind == "phase" and mark.name in ("declare", "return"):
        return format_level_change(mark.detail["change"]) + COLON + words(f"phase.{mark.name}")
    if mark.kind == "decision":
        return words("decided.desktop" if mark.name == OFFLINE_DECISION else "decided.emergency")
    if mark.kind == "address_change":
        return words("mark.address_change", servers([mark.detail["desks_of"]]), servers([mark.detail["to"]]))
    if mark.kind == "night":
        return words("night.failed" if mark.detail.get("failed") else "night.ok")
    if mark.kind in ("detected", "fenced", "takeover", "restore") or (mark.kind == "heal" and not summary.record):
        return words(f"mark.{mark.kind}", servers(str(mark.detail.get("to") or mark.detail.get("host")).split(", ")))
    return ""
