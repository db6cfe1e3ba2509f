"""`lab drill`."""

import click

from lab.cli.bilingual import echo
from lab.cli.commands.drill import course, instructor, trainee
from lab.cli.options import Options, add_common_options
from lab.core.text import _
from lab.site.sensitive import readable_sensitive_file_warnings


@click.group(
    commands=[*course.COMMANDS, *trainee.COMMANDS, *instructor.COMMANDS],
    invoke_without_command=True,
    help=_(
        "Practise the emergency plan: recover the replica from a simulated outage.\n\n"
        "Without a command, show where you are: the running drill, or your course and what comes next."
    ),
    epilog="\b\nExample:\n  lab drill\n  lab drill start --who wang --lang zh\n  lab drill done",
)
@course.WHO_OPTION
@add_common_options("lang", "json")
def command(options: Options, who: str) -> None:
    """Run `lab drill`: print the trainee's progress in the training course.

    If the user names a subcommand, pass `--lab`, `--who` and `--json` to that subcommand instead.
    """
    context = click.get_current_context()
    for warning in readable_sensitive_file_warnings() if context.invoked_subcommand in (None, "start") else ():
        echo(warning, err=True)
    if context.invoked_subcommand:  # options given before the subcommand apply to it
        given = {"lab": options.lab, "who": who, "json": options.json}
        context.default_map = {context.invoked_subcommand: {name: value for name, value in given.items() if value}}
    else:
        course.print_trainee_course_progress(options, who)
