"""`lab prune`."""

import click

from lab.cli.bilingual import echo, option
from lab.cli.commands.check import TRUST
from lab.cli.options import Options, add_common_options
from lab.cli.output import convert_os_errors_to_bad_input
from lab.core.text import _, escaped
from lab.training.dossier.due import ValidRunCriteria
from lab.training.dossier.retention import delete_run, list_expired_runs


@click.command(
    help=_(
        "Delete the old runs of rehearsals.\n\nIt keeps each run that `lab due` counts, and all dossiers, drills, "
        "exercises, measurements and comparisons."
    ),
    epilog="Example: lab prune --keep-days 30 --dry-run",
)
@option(
    "--keep-days",
    type=click.IntRange(1, 36500),
    required=True,
    metavar="DAYS",
    help=_("Keep all runs of so many days."),
)
@option("--dry-run", is_flag=True, help=_("Only list the runs that would be deleted."))
@TRUST
@add_common_options("kind", "inventory")
def command(options: Options, keep_days: int, dry_run: bool) -> None:
    """Print and delete the expired runs of rehearsals."""
    with convert_os_errors_to_bad_input():
        runs = list_expired_runs(ValidRunCriteria(options.settings_for_new_lab()), keep_days)
        for run in runs:
            echo(escaped(str(run.path)))
            if not dry_run:
                delete_run(run)
    echo((_("runs that would be deleted: {}") if dry_run else _("runs deleted: {}")).format(len(runs)))
