"""`lab faults inject`."""

import click

from lab.cli.options import Options, add_common_options
from lab.cli.progress import progress
from lab.core.errors import BadInput
from lab.core.settings import DEFAULT_NAME
from lab.core.text import Text, _
from lab.provision.hospital import SiteReplica
from lab.rehearsal.run.targets import Target, resolve_target
from lab.replica.docker.lock import lab_lock
from lab.replica.docker.status import find_server_with_client_address
from lab.replica.faults import registry


@click.command(
    help=_("Inject a fault, and confirm that it took effect.\n\nHOST is a server's name or one of the targets below."),
    epilog="\b\n" + Target.help_text() + "\n\nExample: lab faults inject freeze active",
)
@click.argument("fault")
@click.argument("host")
@add_common_options("json")
def command(options: Options, fault: str, host: str) -> None:
    """Inject a fault, and print the command that heals it."""
    replica = SiteReplica(options.load_saved_lab_settings())
    if registry.get_fault_by_name(fault, replica.settings.site).needs_second_site:
        replica.topology.require_second_site(fault)
    with lab_lock(replica.settings), progress(_("injecting the fault"), quiet=options.json):
        hosts = _resolve_fault_target_hosts(replica, host)
        for name in hosts:
            replica.container(name)
        registry.prepare_fault_on_hosts(replica, fault, hosts)
        proof = {name: registry.inject(replica, fault, name) for name in hosts}
    lab_option = "" if replica.settings.name == DEFAULT_NAME else f" --lab {replica.settings.name}"
    heal_command = " && ".join(f"lab faults heal {fault} {name}{lab_option}" for name in hosts)
    if host == Target.MAIN_ROOM:
        heal_command = f"lab faults heal --all{lab_option}"
    confirmation = Text("", "").join(_("{} on {}: {}\n").format(fault, name, text) for name, text in proof.items())
    options.print_json_or_text(
        {"fault": fault, "hosts": hosts, "proof": proof}, _("{}to heal it: {}").format(confirmation, heal_command)
    )


def _resolve_fault_target_hosts(replica: SiteReplica, target: str) -> list[str]:
    if target == Target.CLIENT_ADDRESS:
        return resolve_target(
            replica.topology, target, find_server_with_client_address(replica.client, replica.topology) or ""
        )
    active = replica.find_active_node() if target in (Target.ACTIVE, Target.PASSIVE) else ""
    if active is None:
        raise BadInput(
            _("No node is {}").format(target), where=_("neither has the service address"), todo=_("See `lab status`")
        )
    return resolve_target(replica.topology, target, active)
