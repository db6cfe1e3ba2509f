"""`lab up`."""

from dataclasses import replace

import click

from lab.cli.bilingual import option
from lab.cli.options import Options, add_common_options
from lab.cli.progress import progress
from lab.core.errors import BadInput
from lab.core.text import _
from lab.plan.production import default_production_inventory, describe_replica_shape
from lab.provision import replicas
from lab.provision.hospital import SiteReplica
from lab.site.loader import read_site


@click.command(
    help=_("Build and start the replica, or repair one that is half built or partly down."),
    epilog="\b\nExample:\n  lab up --lab training --size tiny",
)
@option("--standby/--no-standby", default=None, help=_("Add or remove the standby database and its data centre."))
@add_common_options("new", "json")
def command(options: Options, standby: bool | None) -> None:
    """Build, start or repair the replica."""
    settings = options.settings_for_new_lab()
    # The next command would add a site's standby again.
    without_standby = replace(settings, standby=False, keep_standby=False)
    if standby is False and read_site(settings.site).apply_to_settings(without_standby).standby:
        raise BadInput(_("Your site has a standby"), todo=_("Write `standby: false` in site.yml first"))
    replica = SiteReplica(replace(settings, standby=True, keep_standby=True) if standby else settings)
    with progress(quiet=options.json) as say:
        if inventory := options.inventory or default_production_inventory():
            for sentence in describe_replica_shape(inventory):
                say(sentence)
        report = replicas.up(replica, say)
        if standby is False and replica.settings.standby:
            replicas.remove_second_site(replica, say)
    warnings = replica.topology.warnings
    options.print_json_or_text(
        {"lab": replica.settings.name, "started": report.started, "seconds": report.seconds, "warnings": warnings},
        _("lab {}: up, {} servers started in {:.1f} s").format(
            replica.settings.name, len(report.started), sum(report.seconds.values())
        ),
    )
