"""`lab exercise`."""

import shlex
import sys
from collections.abc import Iterator
from ipaddress import IPv4Address
from pathlib import Path

import click

from lab.cli.bilingual import echo, option, use_language_from_arguments
from lab.cli.commands.drill.display import format_table
from lab.cli.commands.evidence import site_forms_folder
from lab.cli.options import Options, add_common_options
from lab.cli.output import convert_os_errors_to_bad_input
from lab.cli.progress import progress
from lab.core.errors import BadInput
from lab.core.installation import require_papers_extra
from lab.core.settings import selected_site_folder
from lab.core.text import Text, _, local
from lab.provision.hospital import SiteReplica
from lab.results.analysis.exercise_timeline import ExerciseTimeline
from lab.results.metadata import ExerciseSetting
from lab.results.report.table import print_verdicts
from lab.results.run_data import load_run_data
from lab.results.store import read_verdict_checking_signature
from lab.results.verdict import EXIT_STATUS, Outcome
from lab.site.loader import read_site
from lab.site.sensitive import readable_sensitive_file_warnings
from lab.site.site import Site
from lab.training.dossier import exercise_results
from lab.training.dossier.form import FormTable, Heading
from lab.training.dossier.selection import find_previous_exercise
from lab.training.dossier.word import LETTERHEAD
from lab.training.dossier.words import LINES
from lab.training.exercises import questions
from lab.training.exercises.folder import FILE, ExerciseFolder
from lab.training.exercises.launcher import (
    exercise_process_state,
    start_exercise_in_background,
    stop_exercise_and_wait,
    wait_for_exercise_end,
)
from lab.training.exercises.papers import PDF, write_printable_documents
from lab.training.exercises.words import format_message

FOLDER = click.argument("folder", type=click.Path(file_okay=False, path_type=Path), default="exercise")


@click.group(
    invoke_without_command=True,
    help=_(
        "Hold the yearly exercise: the departments' staff work at the replica's desks while it fails.\n\n"
        "Without a command, show whether one is open. FOLDER is `exercise` unless you name another. "
        "See docs/how-to/training.md."
    ),
    epilog="\b\nExample:\n  lab exercise new --lang zh\n  lab exercise try\n  lab exercise open\n  lab exercise close",
)
@add_common_options("lang", "json")
def command(options: Options) -> None:
    """Run `lab exercise`: print whether an emergency exercise with hospital staff is running.

    If the user names a subcommand, pass `--lab` and `--json` to that subcommand instead.
    """
    context = click.get_current_context()
    for warning in (
        readable_sensitive_file_warnings() if context.invoked_subcommand in (None, "new", "try", "open") else ()
    ):
        echo(warning, err=True)
    if context.invoked_subcommand:  # options given before the subcommand apply to it
        given = {"lab": options.lab, "json": options.json}
        context.default_map = {context.invoked_subcommand: {name: value for name, value in given.items() if value}}
        return
    drill_state = exercise_process_state(options.load_saved_lab_settings())
    facts, is_open = drill_state.read_drill_json(), drill_state.is_attempt_in_progress()
    if is_open:
        line = _("The exercise in {} is open.").format(facts["folder"])
    else:
        line = format_message(
            "status.busy" if drill_state.is_process_active() else "status.closed" if facts else "status.none"
        )
    options.print_json_or_text({"open": is_open, **{name: facts.get(name) for name in ("folder", "run")}}, line)


@command.command(
    "new",
    help=_("Answer ten questions, and get programme, script, sign-in sheet, role cards and observers' sheets."),
    epilog="Example: lab exercise new exercise-2027 --lang zh",
)
@FOLDER
@option("--defaults", is_flag=True, help=_("Ask nothing; take every default."))
@add_common_options("lang", "json")
def create_exercise_interactively(options: Options, folder: Path, defaults: bool) -> None:
    """Ask the user for the settings of a new emergency exercise, and write its documents to `folder`."""
    require_papers_extra()
    site = _read_selected_site()
    if folder.exists() and any(folder.iterdir()):
        todo = _("Name a new one, or edit its {} and run `lab exercise print`")
        raise BadInput(_("The folder is not empty"), where=str(folder), todo=todo.format(FILE))
    programme = questions.prompt_for_exercise_settings(
        site, (lambda _, default, __: default) if defaults else _prompt_for_answer
    )
    with convert_os_errors_to_bad_input():
        _write_exercise_documents(options, ExerciseFolder.create(folder, programme), folder)


@command.command(
    "print",
    help=_("Write the papers again, after a change of exercise.yml.\n\nThe earlier ones are kept, and the codes stay."),
    epilog="Example: lab exercise print exercise-2027",
)
@FOLDER
@add_common_options("lang", "json")
def regenerate_exercise_documents(options: Options, folder: Path) -> None:
    """Regenerate an exercise's documents."""
    require_papers_extra()
    with convert_os_errors_to_bad_input():
        _write_exercise_documents(options, ExerciseFolder.read(folder, _read_selected_site()), folder)


@command.command(
    "try",
    help=_(
        "Play the exercise with simulated people, and say which limits it breaks.\n\n"
        "It takes a few minutes, and serves no page. Exit status: 0 passed, 1 a limit was broken, 2 it could not be "
        "judged."
    ),
    epilog="Example: lab exercise try exercise-2027",
)
@FOLDER
@add_common_options("new", "lang", "json")
def run_with_simulated_participants(options: Options, folder: Path) -> int:
    """Run an exercise with simulated participants."""
    exercise, replica = ExerciseFolder.read(folder, _read_selected_site()), SiteReplica(options.settings_for_new_lab())
    with progress(quiet=options.json) as say:
        start_exercise_in_background(replica, exercise, say, trial=True)
        run = wait_for_exercise_end(exercise_process_state(replica.settings), say)
    return _show_exercise_result(options, run)


@command.command(
    "open",
    help=_(
        "Serve the participants' pages on the room's network, over TLS. The role cards have the access codes.\n\n"
        "It starts the replica if need be, and goes on in the background until it is closed."
    ),
    epilog="Example: lab exercise open exercise-2027",
)
@FOLDER
@add_common_options("new", "lang", "json")
def start_exercise_and_print_url(options: Options, folder: Path) -> None:
    """Start an exercise in the background, and print its URL."""
    exercise = ExerciseFolder.read(folder, _read_selected_site())
    with convert_os_errors_to_bad_input(), progress(quiet=options.json) as say:
        start_exercise_in_background(SiteReplica(options.settings_for_new_lab()), exercise, say)
    url, fingerprint = exercise.programme.url, exercise.certificate_fingerprint()
    lines = [
        _(
            "The exercise is open at {}, for {} cards.\nCertificate (SHA-256): {}\nScan the instructor's card to "
            "start. `lab exercise close` ends it."
        ).format(url, len(exercise.programme.seats), fingerprint),
        *_loopback_address_warnings(exercise),
    ]
    options.print_json_or_text({"url": url, "certificate": fingerprint}, LINES.join(lines))


@command.command(
    "close",
    help=_(
        "End the exercise at any stage, and show its result.\n\n"
        "The pages stop, the main system is restored, and the run is judged and sealed. Exit status: as for `try`."
    ),
    epilog="Example: lab exercise close",
)
@add_common_options("lang", "json")
def end_exercise_and_print_results(options: Options) -> int:
    """End the exercise, and print its results."""
    with progress(quiet=options.json) as say:
        run = stop_exercise_and_wait(exercise_process_state(options.load_saved_lab_settings()), say)
    return _show_exercise_result(options, run)


def _prompt_for_answer(question: str, default: str, previous_error: BadInput | None) -> str:
    """Read the user's answer to a question, and return `default` if the answer is empty.

    `previous_error` is the error that made the previous answer invalid, if any. On a terminal, this error is
    printed before the question. If the input comes from a pipe, the error is raised.
    """
    if not sys.stdin.isatty():
        if previous_error:
            raise previous_error
        return sys.stdin.readline().strip() or default
    if previous_error:
        echo(previous_error.format_one_line(), err=True)
    return str(click.prompt(local(question), default, err=True))


def _read_selected_site() -> Site:
    return read_site(selected_site_folder())


def _write_exercise_documents(options: Options, folder: ExerciseFolder, path_as_typed: Path) -> None:
    with use_language_from_arguments(["--lang", folder.programme.language]), progress(quiet=options.json) as say:
        earlier = write_printable_documents(
            folder, _read_selected_site().paper_forms_by_role, site_forms_folder() / LETTERHEAD, say
        )
    lines = [
        _(
            "papers: {0}\nThe Word files can be edited; {1} has them all. The cards' codes open the seats, so keep"
            " them private."
        ).format(folder.printouts_folder, PDF),
        *([_("The earlier papers are now in {}.").format(earlier)] if earlier else []),
    ]
    answer = {"folder": str(folder.path), "papers": sorted(map(str, folder.printouts_folder.iterdir()))}
    options.print_json_or_text(
        answer,
        LINES.join(
            [
                *lines,
                *_loopback_address_warnings(folder),
                _("Next: `lab exercise try {0}`, and on the day `lab exercise open {0}`.").format(
                    shlex.quote(str(path_as_typed))
                ),
            ]
        ),
    )


def _loopback_address_warnings(folder: ExerciseFolder) -> Iterator[Text]:
    if IPv4Address(folder.programme.address).is_loopback:
        yield _("Only this machine can reach {}. For phones, set `address` in {} and run `lab exercise print`.").format(
            folder.programme.url, folder.path / FILE
        )


def _show_exercise_result(options: Options, run_folder: Path) -> int:
    run_data, verdict = load_run_data(run_folder), read_verdict_checking_signature(run_folder)
    if verdict is None:
        raise BadInput(_("The run has no verdict"), where=str(run_folder))
    # A run that ended before the exercise began has no setting.
    setting = run_data.run.exercise or ExerciseSetting(departments=(), inpatient=(), trial=False)
    if not options.json:
        stored = exercise_results.list_stored_keys(run_data)
        last = exercise_results.load_timeline(find_previous_exercise(run_data.run))
        for block in exercise_results.build_result_tables(ExerciseTimeline(run_data.timeline, setting), last, stored):
            if isinstance(block, Heading | FormTable):
                echo(block.text if isinstance(block, Heading) else format_table(block.head, block.rows) + "\n")
        print_verdicts([verdict])
    further = [text for finding in verdict.findings if finding.prevents_pass for text in finding.details[1:10]]
    tried = format_message(f"tried.{Outcome.UNKNOWN if verdict.finding_of_checker('completed') else verdict.verdict}")
    lines = [
        *further,
        tried
        if setting.trial
        else _("`lab evidence {}` writes the papers to sign.").format(shlex.quote(str(run_folder))),
    ]
    options.print_json_or_text({"run": str(run_folder), **verdict.as_dict()}, LINES.join(lines))
    return EXIT_STATUS[verdict.verdict]
