"""`lab stop`."""

import click

from lab.cli.options import Options, add_common_options
from lab.cli.progress import progress
from lab.core.errors import LabBusy
from lab.core.text import _
from lab.provision.hospital import SiteReplica
from lab.replica.docker.cleanup import switch_off_servers
from lab.replica.docker.lock import lab_lock
from lab.replica.handle import convert_docker_errors
from lab.training.drills.state import DrillState

SWITCHED_OFF = _("The lab {} is switched off, with its data. A rehearsal or `lab up` starts it again.")


@click.command(
    help=_("Switch the replica off, and keep its data.\n\n`lab up` starts it again, and `lab down` removes it."),
    epilog="Example: lab stop",
)
@add_common_options("json")
def command(options: Options) -> None:
    """Switch off all of the lab's containers."""
    replica = SiteReplica(options.load_saved_lab_settings())
    if DrillState.for_lab(replica.settings).is_process_active():
        todo = _("End it with `lab drill stop`, or an exercise with `lab exercise close`")
        raise LabBusy(_("A drill is under way"), todo=todo)
    with lab_lock(replica.settings), convert_docker_errors(), progress(quiet=options.json):
        count = switch_off_servers(replica.client, replica.topology)
    message = SWITCHED_OFF if count else _("Nothing was switched off: the lab {} has no servers from this folder.")
    name = replica.settings.name
    options.print_json_or_text({"lab": name, "containers": count}, message.format(name))
