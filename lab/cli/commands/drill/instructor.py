"""The commands of instructors, and of those who write drills."""

from pathlib import Path

import click

from lab.cli.bilingual import echo, option
from lab.cli.commands.drill.course import available_drills
from lab.cli.options import Options, add_common_options
from lab.cli.output import FORCE, write_new_file
from lab.cli.progress import progress
from lab.core.errors import BadInput
from lab.core.text import SEMICOLON, _
from lab.plan.letterhead import hospital_name
from lab.provision.hospital import SiteReplica
from lab.results.report.table import print_table, wide_console
from lab.training.drills import record, register, words
from lab.training.drills.drill import get_drill_by_name
from lab.training.drills.selftest import try_wrong_actions_then_solution
from lab.training.drills.state import DrillState


@click.command(
    "look",
    help=_("For the instructor: the cause, and what was typed.\n\nThis access is noted in the training record."),
    epilog="Example: lab drill look --instructor --add power-loss passive",
)
@option("--instructor", is_flag=True, required=True, expose_value=False, help=_("Confirm that you are the instructor."))
@option("--add", nargs=2, metavar="FAULT TARGET", help=_("Inject one more fault."))
@option("--heal", nargs=2, metavar="FAULT SERVER", help=_("Heal a fault."))
@add_common_options("lang", "json")
def change_faults_and_show_events(options: Options, add: tuple[str, str] | None, heal: tuple[str, str] | None) -> None:
    """Show the instructor all events of the running drill, including faults hidden from the trainee.

    Before that, inject the fault given in `add` and repair the fault given in `heal`, if any.
    """
    drill_state = DrillState.for_lab(options.load_saved_lab_settings())  # leaves the trainee's notifications unread
    with progress(quiet=options.json):
        if add:
            drill_state.send_request("add", fault=add[0], target=add[1])
        if heal and not drill_state.send_request("heal", fault=heal[0], host=heal[1]):
            raise BadInput(_("{1} does not have {0}").format(*heal))
    facts, events = drill_state.require_running_drill(), drill_state.read_all_events_and_log_access()
    lines = [
        f"{facts['who']}: {facts['drill']}",
        *(words.format_event_with_elapsed_time(facts["began"], event) for event in events),
    ]
    options.print_json_or_text({**facts, "events": events}, words.LINES.join(lines))


@click.command(
    "register",
    help=_("Show the training record, or write it as a PDF to sign."),
    epilog="Example: lab drill register --out record.pdf --lang zh",
)
@option("--who", default="", help=_("Only this person's drills."))
@option("--out", type=click.Path(path_type=Path, dir_okay=False), help=_("PDF file to write."))
@option("--hospital", default="", help=_("The hospital's name. [default: the title in site.yml]"))
@FORCE
@add_common_options("lang", "json")
def print_trainee_results_table(options: Options, who: str, out: Path | None, hospital: str, force: bool) -> None:
    """Print a table of the trainees' drill results, or write it to the PDF file `out`."""
    entries = register.read_training_record(who, warn=lambda text: echo(text, err=True))
    if not entries and (who or out):
        todo = _("`lab drill register` lists all trainees")
        raise BadInput(_("No drill is on record"), where=who, todo=todo)
    rows = record.best_attempt_rows(entries)
    if out:
        output: str = write_new_file(
            out, record.render_training_record_pdf(entries, hospital or hospital_name(), options.language), force=force
        )
    else:
        console = wide_console()
        with console.capture() as captured:
            print_table(console, [head for head, _ in record.COLUMNS.values()], [list(row.values()) for row in rows])
        output = words.LINES.join([captured.get().rstrip(), *record.list_notes(rows)])
    options.print_json_or_text({"record": rows}, output)


@click.command(
    "selftest",
    help=_(
        "For authors: test the drills.\n\nThe solution must score 100, and the wrong actions must not solve it. "
        "Exit status: 0 all sound, 1 not."
    ),
    epilog="Example: lab drill selftest gone-quiet",
)
@click.argument("names", metavar="[DRILL]...", nargs=-1)
@add_common_options("new", "json")
def selftest_drills_command(options: Options, names: tuple[str, ...]) -> int:
    """Test training drills by solving them automatically, and print the defects of each drill.

    Return the exit status: 1 if a drill has a defect, otherwise 0.
    """
    drills = [get_drill_by_name(name, available_drills()) for name in names] or available_drills()
    replica, results = SiteReplica(options.settings_for_new_lab()), {}
    with progress(quiet=options.json) as say:
        for drill in drills:
            results[drill.id] = try_wrong_actions_then_solution(replica, drill, say)
            if not options.json:
                echo(f"{drill.id:24} " + (SEMICOLON.join(results[drill.id]) or _("sound")))
    if options.json:
        options.print_json_or_text(results, "")
    return 1 if any(results.values()) else 0


COMMANDS = (change_faults_and_show_events, print_trainee_results_table, selftest_drills_command)
