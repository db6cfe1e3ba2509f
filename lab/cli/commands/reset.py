"""`lab reset`."""

import click

from lab.cli.options import Options, add_common_options
from lab.cli.progress import progress
from lab.core.text import _
from lab.provision import replicas
from lab.provision.hospital import SiteReplica


@click.command(
    help=_("Restore all servers and the initial data.\n\nEvery change made on a server or in a database is lost."),
    epilog="\b\nExample:\n  lab reset",
)
@add_common_options("json")
def command(options: Options) -> None:
    """Restore the replica's servers and initial data."""
    replica = SiteReplica(options.load_saved_lab_settings())
    with progress(quiet=options.json) as say:
        report = replicas.reset(replica, say)
    options.print_json_or_text(
        {"lab": replica.settings.name, "seconds": report.seconds},
        _("lab {}: reset in {:.1f} s").format(replica.settings.name, sum(report.seconds.values())),
    )
