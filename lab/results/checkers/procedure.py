"""Procedure: checkers for the plan's steps, decisions and safeguards."""

from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator
from itertools import groupby, pairwise
from typing import Any

from lab.core.errors import RunDataIncomplete
from lab.core.terms import translate_status_word
from lab.core.text import COMMA, Text, _, labelled
from lab.plan.catalogue import read_emergency_plan
from lab.results.analysis.exercise_timeline import ExerciseTimeline
from lab.results.checkers.checker import (
    MISHAPS,
    CheckerCategory,
    Scope,
    checker,
    get_run_purpose,
    run_uses_offline_pcs_and_paper,
    uses_the_emergency_system,
)
from lab.results.details import AttemptDetail, PhaseDetail, ReplyCode, StepDetail
from lab.results.history import EMERGENCY_SERVER, first_success_per_operation
from lab.results.run_data import Row, RunData
from lab.results.timeline import Kind, TimelineEntry
from lab.results.verdict import Finding, Miss, Outcome


@checker(CheckerCategory.PROCEDURE, _("Was every step done, in order?"), scope=Scope.WHOLE_RUN)
def check_steps_in_order(run_data: RunData) -> Finding:
    """Check that every required runbook step was done once, successfully and in the plan's order.

    A step must not begin before the previous step of its procedure has ended. A manual step must be
    confirmed. A step must not report a repair before the fault was removed. The check passes if the
    rehearsal requires no steps.
    """
    required = run_data.required_steps
    wanted = (*required.procedure, *required.inside)
    steps = {mark.clause: mark for mark in run_data.timeline_entries(Kind.STEP) if not mark.detail.repetition}
    problems: list[str] = [_("{} was not performed").format(clause) for clause in wanted if clause not in steps]
    performed = [steps[clause] for clause in wanted if clause in steps]
    executions = [mark for mark in run_data.timeline_entries(Kind.STEP) if mark.clause in wanted]
    problems += [
        text
        for mark in executions
        if (text := _describe_failed_or_unconfirmed_step(mark) or _describe_false_repair_report(mark, run_data))
    ]
    plays = Counter((mark.clause, mark.name) for mark in executions if not mark.detail.repetition)
    problems += _find_repeated_step_problems(executions, wanted)
    problems += [
        _("{} was done {} times").format(clause, times)
        for (clause, _unused), times in plays.items()
        if times > wanted.count(clause)
    ]
    for _unused, inside in groupby(required.inside, key=_section_number_of_clause):
        problems += _find_steps_out_of_order([steps[clause] for clause in inside if clause in steps])
    problems += _find_steps_out_of_order([steps[clause] for clause in required.procedure if clause in steps])
    unplayed = [mark.clause for mark in performed if mark.detail.reply_code == ReplyCode.NOT_PERFORMED]
    played = len(performed) - len(unplayed)
    summary = _("{0} of {1} steps performed, {2} problems").format(played, len(wanted), len(problems))
    if unplayed:
        summary = _("{}; only confirmed: {}").format(summary, ", ".join(unplayed))
    return Finding(
        "steps-in-order",
        Outcome.FAIL if problems else Outcome.PASS,
        summary if wanted else _("no procedure rehearsed"),
        {"steps": len(performed), "seconds": round(sum(mark.end - mark.time for mark in performed), 1)},
        tuple(problems),
    )


def _section_number_of_clause(clause_id: str) -> str:
    """Return a clause's section of the plan: 3.2.1 for 3.2.1-F, and dr-failover for dr-failover-A."""
    return clause_id.partition("-")[0] if clause_id[0].isdigit() else clause_id.rpartition("-")[0]


def _find_repeated_step_problems(
    steps: list[TimelineEntry[StepDetail]], required_steps: tuple[str, ...]
) -> Iterator[Text]:
    """Yield a message for each step that is missing, doubled or out of order when a procedure is run again."""
    repetitions = defaultdict[tuple[str, int], list[TimelineEntry]](list)
    for mark in steps:
        if number := mark.detail.repetition:
            repetitions[_section_number_of_clause(mark.clause), number].append(mark)
    for (section, _unused), marks in repetitions.items():
        times = Counter(mark.clause for mark in marks)
        for clause in required_steps:
            if _section_number_of_clause(clause) == section and times[clause] != 1:
                yield _("{} was done {} times").format(clause, times[clause])
        yield from _find_steps_out_of_order(sorted(marks, key=lambda mark: required_steps.index(mark.clause)))


def _find_steps_out_of_order(steps: Iterable[TimelineEntry]) -> list[Text]:
    return [
        _("{} began before {} had ended").format(after.clause, before.clause)
        for before, after in pairwise(steps)
        if after.time < before.end
    ]


def _describe_false_repair_report(step: TimelineEntry[StepDetail], run_data: RunData) -> str:
    """Return an error message if a step reported "repaired" before the fault was removed, or else ""."""
    if (step.detail.reply_code or step.detail.said) != ReplyCode.REPAIRED:  # older runs have only the word
        return ""
    injected = {mark.name for mark in run_data.timeline_entries(Kind.FAULT) if mark.time < step.time}
    healed = {mark.name for mark in run_data.timeline_entries(Kind.HEAL) if mark.time <= step.end}
    later = (injected - healed) & {mark.name for mark in run_data.timeline_entries(Kind.HEAL)}
    return _("{} ended before {} was repaired").format(step.clause, ", ".join(sorted(later))) if later else ""


def _describe_failed_or_unconfirmed_step(entry: TimelineEntry[StepDetail]) -> str:
    if entry.detail.status != "ok":
        return _("{} ended {}").format(
            entry.clause, translate_status_word(entry.detail.status or _("without a result"))
        )
    if entry.until is None:
        return _("{} never ended").format(entry.clause)
    if entry.detail.human and not entry.detail.answered_by:
        return _("{} is a manual step and was not confirmed").format(entry.clause)
    return ""


ESCALATION_PHASES = ("detect", "decide", "declare", "switch", "verify", "announce")
RECOVERY_PHASES = ("return", "verify", "announce")
SIGNED_PHASES = ("decide", "declare")


def phase_names_for_level_change(level_change: str) -> tuple[str, ...]:
    """Return the names of the phases, such as "detect", that a change of emergency level must have.

    `level_change` is text such as "3 to 2", where level 1 is the most serious. An escalation and a recovery
    have different phases. Raises ValueError if the text has another format.
    """
    before, _, after = level_change.partition(" to ")
    return ESCALATION_PHASES if int(after) < int(before) else RECOVERY_PHASES


@checker(
    CheckerCategory.PROCEDURE,
    _("Was each change of level decided and completed in time?"),
    when=lambda run: bool(run.limits.level_changes),
    drills=True,
)
def check_level_changes(run_data: RunData) -> Finding:
    """Check that each change of the emergency level was authorised and completed in time.

    The changes in `limits.level_changes` must happen in order. Each phase of a change (detect, decide and
    so on) must finish within its time limit. Decisions and declarations must name the responsible person
    and the evidence. The result is "unknown" if the run expects no change of level.
    """
    limits, phases = run_data.limits, run_data.timeline_entries(Kind.PHASE)
    if not limits.level_changes:
        raise RunDataIncomplete(_("This rehearsal has no change of level"))
    problems, seconds = [], {}
    begun: list[float] = []
    misses = []
    for change in limits.level_changes:
        phase_of = {mark.name: mark for mark in phases if mark.detail.change == change}
        for name in phase_names_for_level_change(change):
            mark = phase_of.get(name)
            if mark is None or mark.until is None:
                problems.append(_describe_unfinished_phase(run_data, change, name, has_begun=mark is not None))
                continue
            seconds[f"{change}, {name}"] = round(mark.until - mark.time, 1)
            limit_s = getattr(limits, f"{name}_s")
            problems += [labelled(change, text) for text in _find_level_change_phase_problems(mark, limit_s)]
            if mark.until - mark.time > limit_s:
                misses.append(Miss(mark.time, mark.until, limit_s))
        begun += [min(mark.time for mark in phase_of.values())] if phase_of else []
    problems += [] if begun == sorted(begun) else [_("the changes came in the wrong order")]
    return Finding(
        "level-changes",
        Outcome.FAIL if problems else Outcome.PASS,
        _("{}: {} phases, {} problems").format(", ".join(limits.level_changes), len(seconds), len(problems)),
        seconds,
        tuple(problems),
        tuple(misses) if len(misses) == len(problems) else (),
    )


def _describe_unfinished_phase(run_data: RunData, change: str, name: str, *, has_begun: bool) -> Text:
    setting, roles = run_data.run.exercise, read_emergency_plan().roles
    timeline = ExerciseTimeline(run_data.timeline, setting) if setting and has_begun and name == "announce" else None
    if timeline and (silent := timeline.list_unconfirmed_departments(change)):
        names = COMMA.join(roles.get(department, department) for department in silent)
        return _("{}: the notice was not confirmed by {}").format(change, names)
    state = _("never ended") if has_begun else _("did not happen")
    return _("{}: {} {}").format(change, translate_status_word(name), state)


def _find_level_change_phase_problems(entry: TimelineEntry[PhaseDetail], limit_s: float) -> list[Text]:
    took = (entry.until or entry.time) - entry.time
    problems = (
        [_("{} took {:.1f} s, budget {:g} s").format(translate_status_word(entry.name), took, limit_s)]
        if took > limit_s
        else []
    )
    if entry.name in SIGNED_PHASES:
        problems += (
            [] if entry.detail.who else [_("{}: does not say who did it").format(translate_status_word(entry.name))]
        )
        problems += (
            [] if entry.detail.evidence else [_("{}: gives no evidence").format(translate_status_word(entry.name))]
        )
    return problems


MIN_OUTAGE_S = 5.0
OFFLINE_SERVER_PREFIXES = ("PC", "paper")  # of `server` in the ledger
OFFLINE_DECISION = "use the desktop system"


@checker(
    CheckerCategory.PROCEDURE,
    _("Was offline work declared before it began?"),
    "3.3.1-not-soon",
    run_uses_offline_pcs_and_paper,
    name="declared",
)
def check_offline_work_declared_first(run_data: RunData) -> Finding:
    """Check that the decision to use offline PCs and paper came after the fault and before their use.

    The decision must name the person who made it, and the outage must already have lasted MIN_OUTAGE_S
    seconds. The result is "unknown" if neither PCs nor paper were used.
    """
    fault = run_data.faults[0].time
    charges = [
        record.time
        for record in first_success_per_operation(run_data.history)
        if record.server.startswith(OFFLINE_SERVER_PREFIXES)
    ]
    if not charges:
        raise RunDataIncomplete(_("Nothing was charged on a PC or written on paper"))
    first = min(charges)
    decisions = [
        mark
        for mark in run_data.timeline_entries(Kind.DECISION)
        if mark.time >= fault and mark.name == OFFLINE_DECISION
    ]
    problems = [] if decisions else [_("no decision to use the desktop system is on record")]
    for mark in decisions:
        silence = mark.detail.silent_s or 0.0
        problems += [] if mark.detail.who else [_("the decision does not say who made it")]
        problems += [_("decided after only {:.1f} s of outage").format(silence)] if silence < MIN_OUTAGE_S else []
    if decisions and first < decisions[0].time:
        problems.append(_("charged at {:.1f} s, decided at {:.1f} s").format(first, decisions[0].time))
    decided = decisions[0].time - fault if decisions else None
    return Finding(
        "declared",
        Outcome.FAIL if problems else Outcome.PASS,
        _("first charge on a PC {:.1f} s after the fault, {} problems").format(first - fault, len(problems)),
        {"decided_s": None if decided is None else round(decided, 1), "first_charge_s": round(first - fault, 1)},
        tuple(problems),
    )


EMERGENCY_SOURCE = "EMERGENCY"  # the `source` of its rows
EMERGENCY_DECISION = "use the emergency system"
SEQUENCE_OFFSET = 100_000
REQUIRED_OPENING_FIELDS = ("who", "declared", "opened", "closed", "merged")


@checker(
    CheckerCategory.PROCEDURE,
    _("Was the emergency system opened properly and in time?"),
    "3.2.1",
    uses_the_emergency_system,
)
def check_emergency_opened(run_data: RunData) -> Finding:
    """Check that the emergency database was opened correctly and in time, then closed and merged back.

    The emergency database is a copy of the main database. The declaration of the emergency must state the
    copy's age. At opening, the copy must hold no business transactions of the main system, and each
    sequence must be advanced by SEQUENCE_OFFSET increments. Work must begin within `opening_s` seconds
    after the declaration. The result is "unknown" if the opening was not recorded.
    """
    day = {str(row["record"]): row for row in run_data.final_rows("emergency")}
    if missing := [name for name in ("opened copy", "opening") if name not in day]:
        raise RunDataIncomplete(_("The record of the day on the emergency system lacks {}").format(", ".join(missing)))
    begin, figures, misses = _declaration_problems_and_metrics(run_data)
    problems = [
        *begin,
        *_find_emergency_db_opening_problems(day["opened copy"]),
        *(_("not on record: {}").format(name) for name in REQUIRED_OPENING_FIELDS if not day["opening"].get(name)),
    ]
    return Finding(
        "emergency-opened",
        Outcome.FAIL if problems else Outcome.PASS,
        _("first operation {} s after the declaration, copy {} s old (RPO), {} rules broken").format(
            figures["opening_s"], figures["copy_age_s"], len(problems)
        ),
        figures,
        tuple(problems),
        misses if len(misses) == len(problems) else (),
    )


def _declaration_problems_and_metrics(run_data: RunData) -> tuple[list[Text], dict[str, Any], tuple[Miss, ...]]:
    fault = run_data.faults[0].time
    decisions = [
        mark
        for mark in run_data.timeline_entries(Kind.DECISION)
        if mark.time >= fault and mark.name == EMERGENCY_DECISION
    ]
    works = [
        record.time for record in first_success_per_operation(run_data.history) if record.server == EMERGENCY_SERVER
    ]
    figures: dict[str, Any] = {"opening_s": None, "copy_age_s": None}
    if not decisions or not works:
        return (
            [_("the emergency was never declared") if not decisions else _("nothing was done on the emergency system")],
            figures,
            (),
        )
    decision, first = decisions[0], min(works)
    age = decision.detail.copy_age_s
    figures = {"opening_s": round(first - decision.time, 1), "copy_age_s": age}
    problems = [] if decision.detail.who else [_("the declaration does not say who made it")]
    problems += [] if age is not None else [_("the declaration does not give the age of the copy")]
    problems += [_("work began before the declaration")] if first < decision.time else []
    late, limit = first - decision.time, run_data.limits.opening_s
    if late <= limit:
        return problems, figures, ()
    problems.append(_("work began {:.1f} s after the declaration, limit {:g} s").format(late, limit))
    return problems, figures, (Miss(decision.time, first, limit),)


def _find_emergency_db_opening_problems(row: Row) -> list[Text]:
    problems = (
        [_("it was opened with {} rows of the main system's business").format(row["business"])]
        if row["business"]
        else []
    )
    problems += [] if row["raised"] or row.get("sequences") == 0 else [_("no sequence is on record")]
    return problems + [
        _("the sequence {} was raised by {:g}, not {}").format(name, by, SEQUENCE_OFFSET)
        for name, by in row["raised"].items()
        if by != SEQUENCE_OFFSET
    ]


REFUSED, LISTED, BROKEN_OFF, AGAIN = "refused", "listed", "broken off", "done again"
ERROR_PREFIX = "lab-emergency: "
# Prefix of a mishap's name -> the minimum number of tries.
REQUIRED_MISHAPS = {
    "declared while the main system is up": 1,
    "split business merged": 1,
    "declared with a stale copy": 1,
    "declared twice": 1,
    "opened before the declaration": 1,
    "the raising of the sequences killed": 3,
    "opened twice": 1,
    "sequences raised again": 1,
    "tables emptied again": 1,
    "a night while it is in use": 1,
    "merged before it is closed": 1,
    "the merge broken off in the middle": 2,
    "the day gone on with": 1,
    "merged with empty shelves": 1,
}


@checker(
    CheckerCategory.PROCEDURE,
    _("Were operators' mistakes refused or reported?"),
    "3.2.1",
    lambda run: get_run_purpose(run) == MISHAPS or bool(run.timeline_entries(Kind.ATTEMPT)),
    name="mishaps",
)
def check_operator_mistakes_handled(run_data: RunData) -> Finding:
    """Check that the run simulated all required operator mistakes, and that each was handled safely.

    A forbidden command must be refused with a clear message. A data conflict must be listed. An
    interrupted command must report failure. The result is "unknown" if no mistake was simulated.
    """
    tried = run_data.timeline_entries(Kind.ATTEMPT)
    if not tried:
        raise RunDataIncomplete(_("No mishap was tried"))
    problems = [labelled(mark.name, text) for mark in tried if (text := _describe_mishandled_operator_mistake(mark))]
    for name, minimum in REQUIRED_MISHAPS.items():
        times = sum(mark.name.startswith(name) for mark in tried)
        problems += [_("{}: tried {} times, not {}").format(name, times, minimum)] if times < minimum else []
    return Finding(
        "mishaps",
        Outcome.FAIL if problems else Outcome.PASS,
        _("{} mishaps, {} handled wrongly").format(len(tried), len(problems)),
        {"mishaps": len(tried)},
        tuple(problems),
    )


def _describe_mishandled_operator_mistake(entry: TimelineEntry[AttemptDetail]) -> str:
    status, output = entry.detail.status, entry.detail.said
    match entry.detail.wanted:
        case "refused":
            if status != 2:
                return _("it was not refused (exit status {})").format(status)
            return (
                ""
                if output.startswith(ERROR_PREFIX)
                else _("it was refused without a clear message: {}").format(output[:80])
            )
        case "listed":
            return "" if status == 1 else _("nothing was listed (exit status {})").format(status)
        case "broken off":
            return "" if status else _("it reported success")
    return "" if status == 0 else _("it failed (exit status {}): {}").format(status, output[:80])
