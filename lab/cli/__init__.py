"""The `lab` command: a group of thin commands, one module each under lab/cli/commands."""

import gc
import importlib
import io
import os
import sys
from contextlib import suppress
from functools import partial
from pathlib import Path
from typing import Any

import click

from lab.cli.bilingual import (
    HELP_OPTION,
    BilingualOption,
    echo,
    option,
    translate_help_and_add_lang_option,
    use_language_from_arguments,
)
from lab.core.errors import LabError, wrap_unexpected_error
from lab.core.installation import expand_resource_paths, is_unix, require_linux
from lab.core.interruption import discard_output, handle_termination_as_ctrl_c
from lab.core.settings import DISTRIBUTION, IS_INSTALLED, PROJECT, RESOURCES
from lab.core.text import _, local

# Each command is the `command` of the module of its name in lab/cli/commands, which is imported only when it is used.
GROUPS = {
    _("Rehearse"): {
        "rehearse": _("Rehearse the emergency plan on the replica."),
        "up": _("Build and start the replica."),
        "converge": _("Apply edited roles to the running servers."),
        "stop": _("Switch the replica off, and keep its data."),
        "down": _("Remove the replica."),
        "site": _("Use your hospital instead of the sample."),
    },
    _("Verify"): {
        "verify": _("Find out whether a change is safe."),
        "ready": _("Check, read-only, that the plan would work on your servers."),
        "measure": _("Measure a failover of your real database."),
        "evidence": _("Write an exercise's papers for signing, or verify them."),
        "due": _("List the plan clauses that are overdue for a rehearsal."),
    },
    _("Practise"): {
        "drill": _("Practise recovering from a simulated outage."),
        "exercise": _("Hold the yearly exercise with all departments."),
        "faults": _("List, inject or heal faults."),
        "shell": _("Open a shell on a server."),
    },
    _("Look"): {
        "status": _("Show the state of every server."),
        "serve": _("Watch the hospital in a browser."),
        "report": _("Show, compare or check stored runs."),
        "plan": _("Show the plan; print its runbooks and paper forms."),
    },
    _("Maintain"): {
        "doctor": _("Check that the lab can run on this machine."),
        "bundle": _("Pack the lab for a machine without a network."),
        "reset": _("Restore the initial data and a healthy replica."),
        "prune": _("Delete the old runs of rehearsals."),
    },
}
LISTED = [name for group in GROUPS.values() for name in group]
ON_WINDOWS = ("measure", "report")
COMMANDS = {name: f"lab.cli.commands.{name}" for name in LISTED}
if not IS_INSTALLED:
    COMMANDS["bench"] = "tests.bench.commands"  # for developers (`make bench`), and so in no group
HELP = _(
    "Rehearse a hospital's IT emergency plan on a replica.\n\n\b\nExample:\n"
    "  lab rehearse    build the replica and run the default suite\n"
    "  lab down        remove the replica"
)


class LazyImportCommandGroup(click.Group):
    """A group that imports each command on first use, so that `lab --help` and completion stay fast."""

    def list_commands(self, ctx: click.Context) -> list[str]:
        """Return the names of the visible commands."""
        return LISTED

    def format_commands(self, ctx: click.Context, formatter: click.HelpFormatter) -> None:
        """Write the help's command list in sections, without importing the commands."""
        for title, group in GROUPS.items():
            with formatter.section(local(title)):
                formatter.write_dl([(f"{name:8}", local(line)) for name, line in group.items()])
        if IS_INSTALLED:
            formatter.write("\n" + local(_("docs/, ansible/ and changes/ are in {}").format(RESOURCES)) + "\n")

    def resolve_command(
        self, ctx: click.Context, args: list[str]
    ) -> tuple[str | None, click.Command | None, list[str]]:
        """Find the command, or suggest the nearest names. click would suggest only commands that are imported."""
        try:
            return super().resolve_command(ctx, args)
        except click.NoSuchCommand as error:
            raise click.NoSuchCommand(error.command_name, possibilities=LISTED, ctx=ctx) from None

    def get_command(self, ctx: click.Context, cmd_name: str) -> click.Command | None:
        """Import and translate a command. Return None for an unknown name."""
        if cmd_name not in COMMANDS:
            return None
        if cmd_name not in ON_WINDOWS:
            require_linux(cmd_name)
        sys.path.append(str(PROJECT))  # the checkout, for tests/
        module = importlib.import_module(COMMANDS[cmd_name])
        return translate_help_and_add_lang_option(module.command)


def _select_site(_context: click.Context, _option: click.Parameter, site: Path | None) -> None:
    if site is not None:
        os.environ["LAB_SITE"] = str(site.resolve())  # child processes inherit it


site_option = partial(
    option,
    "--site",
    type=click.Path(file_okay=False, exists=True, path_type=Path),
    callback=_select_site,
    expose_value=False,
    help=_("Your hospital's folder, from `lab site new`. [default: $LAB_SITE, or the sample]"),
)


@click.group(cls=LazyImportCommandGroup, help=HELP, context_settings={**HELP_OPTION, "max_content_width": 110})
@click.version_option(package_name=DISTRIBUTION, cls=BilingualOption, help=_("Show the version and exit."))
@site_option(envvar="LAB_SITE")
@option("-v", "--verbose", is_flag=True, help=_("Log each command, task and wait on standard error."))
@click.pass_context
def cli(context: click.Context, verbose: bool) -> None:
    """Define `lab`, the group of all commands."""
    if verbose:
        from lab.cli.verbose import log_to_standard_error  # slow to import

        context.with_resource(log_to_standard_error())


def main(argv: list[str] | None = None) -> int | Any:
    """Run the `lab` command and return its exit status.

    0: success. 1: a failed rehearsal or an unhealthy host. 2: bad input, an error or no verdict. 130: interrupted.
    """
    if argv is None:
        handle_termination_as_ctrl_c()
        if isinstance(sys.stdout, io.TextIOWrapper):  # on Windows, a file or a pipe may not take Chinese text
            sys.stdout.reconfigure(errors="backslashreplace")
        gc.set_threshold(50_000)  # imports, ledgers and snapshots make many objects, and few of them are garbage
    with use_language_from_arguments(sys.argv[1:] if argv is None else argv):
        try:
            return _run_command_line(argv)
        except Exception as error:
            with suppress(OSError):  # standard error may be on the full disk too
                echo("lab: " + wrap_unexpected_error(error).format_one_line(), err=True)
            return 2
        finally:
            _flush_or_discard_stdout_stderr()
            if argv is None:
                gc.freeze()  # or else the exit would search all objects for garbage, which takes 0.2 s


def _flush_or_discard_stdout_stderr() -> None:
    """Discard output that cannot be flushed, so that Python does not fail on it again at exit."""
    for stream in (sys.stdout, sys.stderr):
        try:
            stream.flush()
        except OSError:
            discard_output(stream)


def _run_command_line(argv: list[str] | None) -> int:
    try:
        result = translate_help_and_add_lang_option(cli).main(args=argv, standalone_mode=False)
        return result if isinstance(result, int) else 0
    except LabError as error:
        if error.log:
            echo(error.log, err=True)
        echo(f"lab: {expand_resource_paths(_translate(argv, error.format_one_line()))}", err=True)
        return error.exit_status
    except click.exceptions.Abort:
        echo(_("lab: interrupted"), err=True)
        return 130
    except click.ClickException as error:
        _note_wrong_options(sys.argv[1:] if argv is None else argv, error)
        error.show()
        return 2
    except KeyboardInterrupt:
        echo(_("lab: interrupted"), err=True)
        return 130


def _note_wrong_options(words: list[str], error: click.ClickException) -> None:
    """Tell `lab rehearse` that it was refused, because a pipeline will read its files all the same."""
    context = click.Context(cli, resilient_parsing=True, ignore_unknown_options=True, allow_interspersed_args=False)
    arguments = cli.make_parser(context).parse_args(list(words))[1]
    if arguments[:1] == ["rehearse"] and is_unix():
        importlib.import_module(COMMANDS["rehearse"]).note_wrong_options(arguments[1:], error.format_message())


def _translate(argv: list[str] | None, text: str) -> str:
    """Translate a message into the language that the command line selects."""
    if not is_unix():  # there is no replica whose drill could have chosen the language
        return local(text)
    from lab.cli.options import language_from_arguments  # slow to import

    return local(text, language_from_arguments(sys.argv[1:] if argv is None else argv))
