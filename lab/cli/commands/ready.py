"""`lab ready`."""

from contextlib import nullcontext

import click
from rich.console import Console

from lab.cli.bilingual import echo, option
from lab.cli.options import Options, add_common_options
from lab.cli.progress import progress
from lab.core.errors import BadInput, LabNotRunning
from lab.core.text import _
from lab.health import targets
from lab.health.oracle_client import load_oracle_client
from lab.health.readiness import RecoveryReadinessReport
from lab.health.server import HealthCheckTarget
from lab.plan.production import default_production_inventory, list_notes_on_inventory
from lab.provision.hospital import SiteReplica
from lab.replica.docker import programs


@click.command(
    help=_(
        "Could each procedure of the plan be carried out on your real servers right now?\n\n"
        "It only reads, over SSH, and needs no replica (docs/how-to/real-servers.md). Drift since the last rehearsal, "
        "wrong clocks and what expires within a month are warnings.\n\n"
        "Exit status: 0 yes, 1 a procedure could not be carried out, "
        "2 no procedure could be checked, a right or an answer is missing, or bad input."
    ),
    epilog="Example: lab ready --inventory ansible/inventory/production --lang zh",
)
@option("--replica", is_flag=True, help=_("Check the running replica instead; --lab implies this."))
@option("--metrics", is_flag=True, help=_("Print metrics in Prometheus' text format."))
@option("--oracle-client", is_flag=True, help=_("Log on through the installed Oracle client (thick mode)."))
@add_common_options("inventory", "lang", "json")
def command(options: Options, replica: bool, metrics: bool, oracle_client: bool) -> int:
    """Check, without changing anything, whether the servers are ready for each emergency procedure.

    Print the results, and return the exit status.
    """
    if oracle_client:
        load_oracle_client()
    with (
        progress(_("checking the servers"), quiet=options.json or metrics),
        nullcontext(_list_replica_servers(options))
        if replica or options.lab
        else targets.connect_production_servers(options.inventory) as servers,
    ):
        if not servers[0].replica:
            for sentence in list_notes_on_inventory(options.inventory or default_production_inventory()):
                echo(sentence, err=True)
        if any(server.described.ssh and not server.replica for server in servers):
            programs.require_installed("ssh")
        readiness = RecoveryReadinessReport.check_servers(servers)
    if metrics:
        echo(readiness.format_prometheus_metrics())
    elif options.json:
        options.print_json_or_text(readiness.as_dict(), "")
    else:
        console = Console(markup=False, emoji=False, highlight=False, width=None if Console().is_terminal else 160)
        for part in readiness.format_report_lines():
            console.print(part, soft_wrap=isinstance(part, str))
    return readiness.exit_status


def _list_replica_servers(options: Options) -> list[HealthCheckTarget]:
    programs.require_installed("docker")
    if options.inventory:
        raise BadInput(_("--inventory describes real servers"), todo=_("Leave out --replica and --lab"))
    replica = SiteReplica(options.load_saved_lab_settings())
    if (status := replica.status()).is_switched_off:
        raise LabNotRunning(_("Lab {!r} is not up").format(replica.settings.name), todo=_("Run `lab up`"))
    return targets.make_replica_health_check_targets(replica, status, targets.find_last_passed_rehearsals())
