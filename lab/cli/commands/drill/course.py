"""The commands before and after a drill: the course, the start, the end and the questions."""

import getpass
import random
import time
from collections import defaultdict
from collections.abc import Mapping, Sequence

import click

from lab.cli.bilingual import option
from lab.cli.commands.drill.display import format_table, print_unread_and_get_drill_state
from lab.cli.commands.drill.trainee import print_remaining_drill_problems
from lab.cli.options import Options, add_common_options
from lab.cli.progress import progress
from lab.core.errors import BadInput
from lab.core.settings import selected_site_folder, state_root_folder
from lab.core.text import _, labelled
from lab.plan.catalogue import read_emergency_plan
from lab.provision.hospital import SiteReplica
from lab.site.loader import read_site
from lab.training.drills import register, words
from lab.training.drills.course import explain_missing, first_drill_not_passed, supported_drills
from lab.training.drills.debrief import (
    build_debriefing_text,
    feedback_for_quiz_answers,
    quiz_questions,
    recommend_next_drill,
)
from lab.training.drills.drill import Drill, get_drill_by_name, read_drills
from lab.training.drills.launcher import start_drill_in_background, wait_for_drill_result
from lab.training.drills.state import SECRET_EVENT_KINDS, DrillState

WHO_OPTION = option("--who", default="", help=_("The trainee's name. [default: this lab's last, or your user name]"))
COLUMN_TITLES = (*(_("no."), _("drill"), _("title"), _("difficulty")), *(_("plan's level"), _("minutes"), _("score")))
LEVELS = _(
    "Levels of the emergency plan: 3 (mildest) a spare part takes over, 2 the emergency server, 1 paper.\n"
    "`lab drill list` has every drill."
)
PROGRESS = _("{}: {} of the course's {} drills passed. Not you? Add `--who NAME`.")
SCORING_MESSAGE = _("checking that nothing was lost, and tidying up")


def available_drills() -> list[Drill]:
    """Return the training drills that can run with the selected site (a hospital's configuration)."""
    return supported_drills(read_site(selected_site_folder()))


def print_trainee_course_progress(options: Options, who: str) -> None:
    """Print how many drills of the training course the trainee has passed.

    If a drill is running, also print its incident ticket and events. Otherwise list the course's drills.
    """
    drill_state, drills, trainee = (
        DrillState.for_lab(options.load_saved_lab_settings()),
        available_drills(),
        _identify_trainee(options, who),
    )
    passed, course = _read_scores_of_passed_drills(trainee), [drill for drill in drills if drill.course]
    lines: list[str] = [PROGRESS.format(trainee["who"], sum(drill.id in passed for drill in course), len(course)), ""]
    if drill_state.is_process_active():
        lines += _format_drill_progress(drill_state, [drill for drill in drills if drill.id not in passed])
    else:
        lines += [_format_drill_table(course, passed), "", LEVELS, recommend_next_drill(drills, passed)]
    following = first_drill_not_passed(drills, passed)
    answer = {
        **trainee,
        "passed": passed,
        "next": following and following.id,
        "under_way": drill_state.is_process_active(),
    }
    options.print_json_or_prose(answer, words.LINES.join(lines))


def _format_drill_progress(drill_state: DrillState, remaining_drills: Sequence[Drill]) -> list[str]:
    facts = drill_state.require_running_drill()
    drill_state.pop_unread_notifications()  # mark them as read; the timeline below shows them
    events = [
        words.format_event_with_elapsed_time(facts["began"], event)
        for event in drill_state.events()
        if event.kind not in SECRET_EVENT_KINDS
    ]
    clock = _("Time so far: {}").format(words.format_minutes_seconds(time.time() - facts["began"]))
    following = first_drill_not_passed(remaining_drills, [facts["drill"]] if facts["announced"] else [])
    after = [_("After this one: {}").format(words.format_drill_heading(following))] if following else []
    return [words.format_drill_start_message(get_drill_by_name(facts["drill"]), facts), "", clock, *events, *after]


@click.command("list", help=_("List all drills, the course first."), epilog="Example: lab drill list --lang zh")
@WHO_OPTION
@add_common_options("lang", "json")
def list_drills_with_scores(options: Options, who: str) -> None:
    """List all drills with the trainee's scores."""
    drills = available_drills()
    answer = {drill.id: drill.model_dump(include={"procedure", "difficulty", "course", "par"}) for drill in drills}
    lines = [_format_drill_table(drills, _read_scores_of_passed_drills(_identify_trainee(options, who)))]
    site, by_reason = read_site(selected_site_folder()), defaultdict(list)
    for drill in read_drills():
        if missing := explain_missing(drill, site):
            by_reason[missing].append(drill.id)
    lines += [labelled(_("not offered"), labelled(", ".join(names), missing)) for missing, names in by_reason.items()]
    options.print_json_or_prose(answer, words.LINES.join(lines))


@click.command(
    "start",
    help=_("Begin your next drill, or the one with this name or number."),
    epilog="Example: lab drill start --lang zh --who wang --staff-number 0412",
)
@click.argument("name", metavar="[DRILL]", required=False)
@WHO_OPTION
@option("--staff-number", default="", help=_("For the training record; remembered."))
@option("--department", default="", help=_("For the training record; remembered.", context="department"))
@option("--instructor", default="", help=_("For the training record; remembered.", context="instructor"))
@option("--unannounced", is_flag=True, help=_("No ticket; without DRILL, chosen at random."))
@add_common_options("new", "lang", "json")
def start_drill_command(options: Options, name: str | None, who: str, unannounced: bool, **details: str) -> None:
    """Start a drill, and print the incident ticket that describes the problem to the trainee."""
    trainee, drills = _identify_trainee(options, who, **details), available_drills()
    if name and (missing := explain_missing(named := get_drill_by_name(name), read_site(selected_site_folder()))):
        raise BadInput(missing, where=named.id, todo=_("Choose one from `lab drill list`"))
    drill = (
        get_drill_by_name(name, drills)
        if name
        else _choose_drill(drills, _read_scores_of_passed_drills(trainee), at_random=unannounced)
    )
    replica = SiteReplica(options.settings_for_new_lab())
    with progress(quiet=options.json) as say:
        began = start_drill_in_background(replica, drill, trainee, options.language, say, announced=not unannounced)
    answer = {"drill": None if unannounced else drill.id, "began": began}
    options.print_json_or_prose(
        answer, words.format_drill_start_message(drill, DrillState.for_lab(replica.settings).read_drill_json())
    )


def _choose_drill(drills: Sequence[Drill], passed_scores: Mapping[str, int], *, at_random: bool) -> Drill:
    if not at_random and (drill := first_drill_not_passed(drills, passed_scores)):
        return drill
    fair = [drill for drill in drills if not drill.steps] or drills  # the others need their ticket
    return random.choice([drill for drill in fair if drill.id not in passed_scores] or fair)


@click.command(
    "done",
    help=_("Finish, and get the score and the explanation.\n\nExit status: 0 passed, 1 not."),
    epilog="Example: lab drill done",
)
@add_common_options("lang", "json")
def finish_and_score_drill(options: Options) -> int:
    """End the drill and print its score, if the trainee has fixed all problems.

    Otherwise print the remaining problems; the drill continues. Return 0 for a passed drill, else 1.
    """
    drill_state = print_unread_and_get_drill_state(options)
    with progress(quiet=options.json):
        state = drill_state.send_request("done")
    return (
        _wait_for_score_and_print_it(options, drill_state)
        if state["solved"]
        else print_remaining_drill_problems(options, state)
    )


@click.command("stop", help=_("Give up, and get the explanation."), epilog="Example: lab drill stop")
@option("--all", "everybody", is_flag=True, help=_("For the instructor: end the drills of all labs."))
@add_common_options("lang", "json")
def abort_running_drill(options: Options, everybody: bool) -> int:
    """Abort the drill that is running in this lab, or with `--all` the drills in every lab."""
    if not everybody:
        drill_state = print_unread_and_get_drill_state(options)
        drill_state.send_request("stop")
        return _wait_for_score_and_print_it(options, drill_state)
    rooms = {
        path.parent.name: DrillState(path)
        for path in sorted(state_root_folder().glob("*/drill"))
        if DrillState(path).is_attempt_in_progress()
    }
    for drill_state in rooms.values():
        drill_state.send_request("stop")
    with progress(quiet=options.json) as say:
        for name, drill_state in rooms.items():
            say(f"{name}: " + SCORING_MESSAGE)
            wait_for_drill_result(drill_state)
    ended = {name: drill_state.read_drill_json()["who"] for name, drill_state in rooms.items()}
    options.print_json_or_prose(ended, "\n".join(f"{name}: {who}" for name, who in ended.items()))
    return 0


@click.command(
    "review", help=_("Show the last drill's score and explanation again."), epilog="Example: lab drill review"
)
@add_common_options("lang", "json")
def show_last_drill_score(options: Options) -> None:
    """Print the score and the explanation of the last finished drill."""
    _print_score_and_explanation(options, _require_finished_drill(options))


@click.command("answer", help=_("Answer the last drill's questions."), epilog="Example: lab drill answer a c")
@click.argument("letters", nargs=-1, required=True)
@add_common_options("lang")
def check_quiz_answers(options: Options, letters: tuple[str, ...]) -> None:
    """Check the trainee's quiz answers."""
    quiz = quiz_questions(get_drill_by_name(_require_finished_drill(options).read_drill_json()["drill"]))
    options.print_json_or_prose({}, words.LINES.join(feedback_for_quiz_answers(quiz, "".join(letters))))


def _require_finished_drill(options: Options) -> DrillState:
    drill_state = DrillState.for_lab(options.load_saved_lab_settings())
    if "passed" not in drill_state.read_drill_json().get("result", {}):
        raise BadInput(_("There is no finished drill"), todo=_("See `lab drill`"))
    return drill_state


def _wait_for_score_and_print_it(options: Options, drill_state: DrillState) -> int:
    with progress(quiet=options.json) as say:
        say(SCORING_MESSAGE)
        result = wait_for_drill_result(drill_state)
    _print_score_and_explanation(options, drill_state)
    return 0 if result["passed"] else 1


def _print_score_and_explanation(options: Options, drill_state: DrillState) -> None:
    facts = drill_state.read_drill_json()
    drill, result = get_drill_by_name(facts["drill"]), facts["result"]
    following = recommend_next_drill(
        available_drills(), _read_scores_of_passed_drills(facts), None if result["passed"] else drill
    )
    options.print_json_or_prose(
        result, words.LINES.join([build_debriefing_text(drill, {**facts, **result}), "", following])
    )


def _identify_trainee(options: Options, who: str, **details: str) -> dict[str, str]:
    last = DrillState.for_lab(options.load_saved_lab_settings()).read_drill_json()
    who = who and register.parse_trainee_name(who)
    details = {name: value.strip() for name, value in details.items()}
    if not who and not details.get("staff_number"):
        details["staff_number"] = last.get("staff_number", "")
    return register.complete_trainee_details(who or last.get("who") or getpass.getuser(), **details)


def _read_scores_of_passed_drills(trainee: Mapping[str, str]) -> dict[str, int]:
    return register.best_scores_of_passed_drills(trainee["who"], trainee.get("staff_number", ""))


def _format_drill_table(drills: Sequence[Drill], passed_scores: Mapping[str, int]) -> str:
    def row(drill: Drill) -> tuple[object, ...]:
        levels = words.DIFFICULTY[drill.difficulty], read_emergency_plan().procedure(drill.procedure).level
        return drill.course or "", drill.id, drill.title, *levels, f"{drill.par:g}", passed_scores.get(drill.id, "")

    return format_table(COLUMN_TITLES, map(row, drills))


COMMANDS = (
    list_drills_with_scores,
    start_drill_command,
    finish_and_score_drill,
    abort_running_drill,
    show_last_drill_score,
    check_quiz_answers,
)
