"""`lab faults heal`."""

import click

from lab.cli.bilingual import option
from lab.cli.options import Options, add_common_options
from lab.cli.progress import progress
from lab.core.errors import BadInput, StepFailed
from lab.core.text import NEWLINE, SEMICOLON, _
from lab.provision.hospital import SiteReplica
from lab.rehearsal.run.health import SETTLING_SECONDS, clear_cluster_failures, wait_for_steady_state
from lab.replica.cluster_timing import restore_default_timing
from lab.replica.docker.cleanup import list_lab_containers
from lab.replica.docker.containers import SWITCHED_OFF
from lab.replica.docker.lock import lab_lock
from lab.replica.docker.standby import complete_standby_setup
from lab.replica.faults import registry


@click.command(
    help=_(
        "Heal one fault, or all of them.\n\n"
        "Servers that are off are switched on. With --all, also wait until the replica is healthy again."
    ),
    epilog="Example: lab faults heal --all",
)
@click.argument("fault", required=False)
@click.argument("host", required=False)
@option(
    "--all", "everything", is_flag=True, help=_("Heal every fault, including any that a killed command left behind.")
)
@add_common_options("json")
def command(options: Options, fault: str | None, host: str | None, everything: bool) -> None:
    """Heal one fault or all, and start the servers that are off."""
    replica = SiteReplica(options.load_saved_lab_settings())
    if everything == bool(fault) or bool(fault) != bool(host):
        raise BadInput(_("Say what to heal"), todo=_("Give FAULT and HOST, or --all"))
    host = host and replica.topology.host(host).name
    standby_steps: list[str] = []
    with lab_lock(replica.settings), progress(_("healing the replica"), quiet=options.json):
        for proxy in list_lab_containers(replica.client, replica.settings, "proxy"):
            proxy.start()  # it is off after `make start`, and no BMC works without it
        healed = registry.heal_all(replica) if everything else _heal_fault(replica, str(fault), str(host))
        started = registry.start_stopped_servers(replica)
        if fault and host in started and registry.get_fault_by_name(fault, replica.settings.site).survives_reboot:
            registry.wait_for_boot(replica, str(host))  # which heals it
        restored = restore_default_timing(replica) if everything else []
        clear_cluster_failures(replica)
        if everything:
            if replica.settings.standby:  # it does not reinstate, which would delete what only the old primary has
                complete_standby_setup(replica.topology, standby_steps.append)
            _wait_until_healthy_or_raise(replica, stable_for_s=SETTLING_SECONDS if healed or started else 0.0)
    lines = [_("healed {}").format(item) for item in healed] + [_("switched on {}").format(name) for name in started]
    if fault and not healed:
        lines.insert(0, _("nothing to heal: {1} does not have {0}").format(fault, host))
    options.print_json_or_text(
        {"healed": healed, "switched_on": started} | ({"standby": standby_steps} if standby_steps else {}),
        NEWLINE.join([*lines, *restored, *standby_steps]) or _("nothing to heal"),
    )


def _wait_until_healthy_or_raise(replica: SiteReplica, stable_for_s: float) -> None:
    reasons = wait_for_steady_state(replica, stay_healthy_s=stable_for_s, power_on=True)
    if reasons:
        raise StepFailed(
            _("Healed, but the replica is not steady"),
            where=SEMICOLON.join(reasons[:3]),
            todo=_("See `lab status`, or run `lab reset`"),
        )


def _heal_fault(replica: SiteReplica, fault: str, host: str) -> list[str]:
    """Heal a fault, and return its line for the output; none if the server did not have it."""
    definition = registry.get_fault_by_name(fault, replica.settings.site)
    is_on = replica.container(host).status not in SWITCHED_OFF
    was_present = (fault, host) in registry.read_unhealed_faults_file(replica) or (
        is_on
        and host in definition.applicable_hosts(replica.topology)
        and definition.describe_if_present(replica, host)
    )
    registry.heal(replica, fault, host)
    return [_("{} on {}").format(fault, host)] if was_present else []
