"""The debriefing after a drill: score, explanation, quiz and next drill."""

import re
import shlex
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from lab.core.errors import BadInput
from lab.core.installation import adapt_playbook_command
from lab.core.text import COLON, COMMA, SEMICOLON, Text, _
from lab.plan.catalogue import read_emergency_plan
from lab.plan.oracle_notes import HEADING, NOT_RUN, read_oracle_notes
from lab.training.drills.course import first_drill_not_passed
from lab.training.drills.drill import Drill, TraineeAction
from lab.training.drills.lesson import PostDrillExplanation, QuizQuestion, load_teaching_principles
from lab.training.drills.score import PASS_SCORE
from lab.training.drills.state import DrillTimelineEvent
from lab.training.drills.steps import replace_host_aliases, split_and_resolve_aliases
from lab.training.drills.stops import MAX_STOP_S, Stop, StopCause
from lab.training.drills.words import (
    AREAS,
    LINES,
    format_drill_heading,
    format_event_with_elapsed_time,
    format_minutes_seconds,
)

VERDICTS = {True: _("passed", context="drills"), False: _("not passed")}
SCORE_LINE = _("Score: {points}/100, {verdict} ({least} to pass) · operations lost: {lost} · engine: {engine}")
SCORE_BREAKDOWN = _(
    "  Patients {waiting}/50: outage {down} ({allowed} allowed); patients waited {waited_minutes} min in all, "
    "including normal service\n"
    "  Handling {handling}/50: {deductions}"
)
PENALTY_LABELS = {
    "hint": _("hints"),
    "step": _("steps"),
    "wasted": _("needless visits"),
    "rescued": _("solved by the instructor"),
    "late": _("over time"),
}
UNSOLVED = _("It was not solved: the drill was stopped, or ran out, before `lab drill done` confirmed the repair.")
VOID = _("The training machine was overloaded, so this attempt cannot be judged, and does not count. Repeat it.")
NOT_RECORDED = _("This attempt is not in the training record, because its run could not be sealed. See `lab doctor`.")
STOPPED_DESKS = _("Failed: you caused an outage of {:.1f} s ({}). The limit is {:g} s.")
STOP_LINE = _("{area}: a new outage began at {at}, and lasted {seconds:.1f} s{cause}")
STOP_CAUSES = {
    StopCause.TRAINEE: "",
    StopCause.ALLOWED: _(" (this drill allows it)"),
    StopCause.INSTRUCTOR: _(" (after the instructor's fault)"),
    StopCause.OVERLOAD: _(" (not counted: the training machine was overloaded)"),
}
NOTICE_AFTER_STOP = _(
    "The system stopped during our work. Check whether your last entry was saved before you repeat it."
)
STEPS = {
    "missed": _("  Left out: {} {}"),
    "early": _("  Out of order: {} {}"),
}


def build_debriefing_text(drill: Drill, drill_result: Mapping[str, Any]) -> Text:
    """Build the text shown after a drill: score, timeline, explanation, solution, notes on Oracle and quiz.

    `drill_result` is the stored result of the trainee's attempt.
    """
    timeline = [
        format_event_with_elapsed_time(drill_result["began"], DrillTimelineEvent(*event))
        for event in drill_result["events"]
    ]
    on_oracle = [line for name in drill.on_oracle for line in read_oracle_notes()[name].format_lines()]
    stops = [Stop(**stop) for stop in drill_result.get("stops", ())]
    lesson = drill.lesson
    if lesson and stops and drill.goes_unnoticed:  # now there is something to tell
        lesson = lesson.model_copy(update={"notice": NOTICE_AFTER_STOP})
    sections: list[Sequence[str]] = [
        list(_format_first_lines(drill_result, stops)),
        [format_drill_heading(drill), *_format_score_and_penalties(drill, drill_result)],
        [_format_stop(stop, drill_result["began"]) for stop in stops],
        [_("What happened:"), *timeline],
        list(_format_drill_explanation(lesson)) if lesson else [],
        [_("Model answer:"), *("  " + line for line in solution_as_commands(drill, drill_result["names"]))],
        [COLON.join([HEADING, NOT_RUN]), *on_oracle] if on_oracle else [],
        list(_format_quiz(quiz_questions(drill))),
    ]
    return (LINES + LINES).join(LINES.join(lines) for lines in sections if lines)


def _format_first_lines(drill_result: Mapping[str, Any], stops: Sequence[Stop]) -> Iterator[Text]:
    """Yield what matters more than the score."""
    if harmful := [stop for stop in stops if stop.fails_drill]:
        areas = COMMA.join(dict.fromkeys(AREAS[stop.area] for stop in harmful))
        yield STOPPED_DESKS.format(max(stop.seconds for stop in harmful), areas, MAX_STOP_S)
    if drill_result.get("void"):
        yield VOID
    if drill_result.get("recorded") is False:
        yield NOT_RECORDED


def _format_stop(stop: Stop, began: float) -> Text:
    at = format_minutes_seconds(stop.at - began)
    return STOP_LINE.format(area=AREAS[stop.area], at=at, seconds=stop.seconds, cause=STOP_CAUSES[stop.cause])


def _format_score_and_penalties(drill: Drill, drill_result: Mapping[str, Any]) -> Iterator[Text]:
    lost = "?" if drill_result["lost"] is None else drill_result["lost"]
    yield SCORE_LINE.format(
        **{**drill_result, "lost": lost}, verdict=VERDICTS[drill_result["passed"]], least=PASS_SCORE
    )
    if not drill_result["solved"]:
        yield "  " + (SEMICOLON.join(drill_result["harm"]) or UNSOLVED)
        return
    if drill_result["points"] < drill_result["waiting"] + drill_result["handling"]:  # the first line says why
        return
    took = _("took {} ({} allowed)").format(
        format_minutes_seconds(drill_result["seconds"]), format_minutes_seconds(60 * drill.par)
    )
    deductions = COMMA.join(
        [took, *(PENALTY_LABELS[name] + f" -{cost}" for name, cost in drill_result["costs"].items())]
    )
    yield SCORE_BREAKDOWN.format(
        **drill_result,
        down=format_minutes_seconds(drill_result["standstill_s"]),
        allowed=format_minutes_seconds(drill.allowed_outage_s),
        deductions=deductions,
    )
    for kind, template in STEPS.items():
        yield from (template.format(name, read_emergency_plan().clause(name).text) for name in drill_result[kind])


def _format_drill_explanation(explanation: PostDrillExplanation) -> Iterator[Text]:
    parts = {
        _("Cause"): explanation.cause,
        _("How it shows"): explanation.signs,
        _("Principle"): load_teaching_principles()[explanation.principle].text,
        _("Emergency plan, clause {}").format(explanation.clause): read_emergency_plan()
        .clause(explanation.clause)
        .text,
        _("What to tell the departments"): explanation.notice,
    }
    return map(COLON.join, parts.items())


def solution_as_commands(drill: Drill, host_by_alias: Mapping[str, str]) -> list[str]:
    """Return the drill's solution as the commands that a trainee would type.

    `host_by_alias` maps the server aliases in the drill's file to host names.
    """
    commands = [line for act in drill.solution for line in _format_action_as_commands(act, host_by_alias)]
    return [*commands, drill.lesson.answer] if drill.lesson and drill.lesson.answer else commands


def _format_action_as_commands(action: TraineeAction, host_by_alias: Mapping[str, str]) -> Iterator[str]:
    for verb in ("call", "power", "tell"):
        if arguments := getattr(action, verb):
            yield f"`lab drill {verb} {' '.join(split_and_resolve_aliases(arguments, host_by_alias))}`"
    # a script that reads answers for the selftest; the lesson has it in words
    if action.run and "$(" not in action.run:
        yield f"`{adapt_playbook_command(replace_host_aliases(action.run, host_by_alias))}`"
    command = replace_host_aliases(action.do or action.until, host_by_alias)
    command = f"sh -c {shlex.quote(command)}" if re.search(r"[;|&]", command) else command
    for host in split_and_resolve_aliases(action.at, host_by_alias):
        yield f"`lab shell -n {host} {command}`" + (_(" (until it succeeds)") if action.until else "")


def quiz_questions(drill: Drill) -> list[QuizQuestion]:
    """Return the drill's quiz questions, at most three."""
    return load_teaching_principles()[drill.lesson.principle].questions if drill.lesson else []


def _format_quiz(questions: Sequence[QuizQuestion]) -> Iterator[str]:
    if questions:
        intro = _("Test yourself (not scored). Give a letter for each question: {}")
        yield intro.format(_format_quiz_answer_usage(questions))
    for number, question in enumerate(questions, 1):
        yield f"  {number}. " + question.ask
        yield from (f"     {letter}) " + choice for letter, choice in question.choices.items())


def _format_quiz_answer_usage(questions: Sequence[QuizQuestion]) -> Text:
    return Text("`lab drill answer{}`", "`lab drill answer{} --lang zh`").format(
        Text("", "").join([_(" LETTER")] * len(questions))
    )


def feedback_for_quiz_answers(questions: Sequence[QuizQuestion], letters: str) -> Iterator[Text]:
    """Yield a message for each quiz question that says whether the trainee's answer is right, and why.

    `letters` must have one valid answer letter for each question. Otherwise, raise BadInput.
    """
    pairs = list(zip(questions, letters.lower(), strict=False))
    if len(letters) != len(questions) or any(letter not in question.choices for question, letter in pairs):
        raise BadInput(_("Give one of its letters for each question"), todo=_format_quiz_answer_usage(questions))
    for number, (question, letter) in enumerate(pairs, 1):
        right = question.choices[letter] == question.right
        feedback = _("Right") if right else _("No, the answer is")
        yield _("{}. {}: {}. {}").format(number, feedback, question.right, question.why)


def recommend_next_drill(
    drills: Sequence[Drill], passed_scores: Mapping[str, int], failed_drill: Drill | None = None
) -> Text:
    """Return a message that tells the trainee which drill to do next.

    If `failed_drill` is given, recommend repeating that drill. Otherwise, recommend the first drill that the
    trainee has not passed.
    """
    if failed_drill:
        return _("Next: try it again with `lab drill start {}`.").format(failed_drill.id)
    if drill := first_drill_not_passed(drills, passed_scores):
        return _("Next: {}. `lab drill start` begins it.").format(format_drill_heading(drill))
    return _("All passed. Keep in practice: `lab drill start --unannounced`.")
