"""`lab faults`."""

from dataclasses import fields
from difflib import get_close_matches
from typing import Any

import click

from lab.cli.bilingual import option
from lab.cli.commands import heal, inject
from lab.cli.options import Options, add_common_options
from lab.cli.progress import progress
from lab.core.text import NEWLINE, SEMICOLON, Language, _, local
from lab.core.topology import Topology, read_topology
from lab.provision.hospital import SiteReplica
from lab.replica.faults.catalogue import load_fault_definitions
from lab.replica.faults.fault import Fault, RepairerRole
from lab.replica.faults.registry import describe_detected_faults, get_fault_by_name
from lab.training.drills.state import require_no_running_drill

REPAIRER_LABELS = {
    RepairerRole.ADMINISTRATOR: _("repaired by the administrator"),
    RepairerRole.ENGINEER: _("repaired by the engineer"),
    RepairerRole.SYSTEM: _("recovers by itself"),
}
OF_UNITS = _("stop:UNIT, kill:UNIT and hang:UNIT fit any systemd unit of any server, as in stop:keepalived")
ON, ANYWHERE, PLAN = _("on "), _("on any server"), _("plan ")
NO_SECOND_SITE = _("needs the standby: run `lab up --standby`")
NONE = _("no fault found")


class CommandGroupDefaultingToList(click.Group):
    """A command group that runs its subcommand `list` if the user names no subcommand."""

    def parse_args(self, ctx: click.Context, args: list[str]) -> list[str]:
        """Parse the arguments, with `list` as the default subcommand."""
        named = {*self.commands, *ctx.help_option_names} & set(args)
        misspelt = args and get_close_matches(args[0], self.commands, cutoff=0.75)  # click then suggests the command
        return super().parse_args(ctx, args if named or misspelt else ["list", *args])


command = CommandGroupDefaultingToList(
    commands={"inject": inject.command, "heal": heal.command},
    help=_("List, inject or heal faults. Without a command, list them."),
    epilog="\b\nExample:\n  lab faults\n  lab faults inject freeze active\n  lab faults --present\n  lab faults "
    "heal --all",
)


@command.command(
    "list",
    help=_(
        "List the faults that can be injected.\n\n"
        "For each fault: what happens, which servers can have it, who repairs it, and the clauses that it concerns."
    ),
    epilog="Example: lab faults power-loss --lang zh",
)
@click.argument("names", metavar="[FAULT]...", nargs=-1)
@option("--present", is_flag=True, help=_("List the faults that the replica has now."))
@add_common_options("lang", "json")
def list_faults_command(options: Options, names: tuple[str, ...], present: bool) -> None:
    """List the faults that can be injected, or with `--present` the faults that the replica has now."""
    settings, language = options.load_saved_lab_settings(), options.language
    faults = {name: get_fault_by_name(name, settings.site) for name in names} or load_fault_definitions(settings.site)
    if present:
        require_no_running_drill(settings)
        with progress(_("checking the servers"), quiet=options.json):
            detected = describe_detected_faults(SiteReplica(settings))
            present_now = [entry for entry in detected if not names or entry.split()[0] in faults]
        options.print_json_or_text({"present": present_now}, NEWLINE.join(present_now) or NONE.in_(language))
        return
    topology = read_topology(settings)
    answer = {name: _fault_as_dict(fault, topology) for name, fault in faults.items()}
    lines = [_format_fault_lines(fault, topology, language) for fault in faults.values()]
    lines += [] if names else [OF_UNITS.in_(language)]
    options.print_json_or_text({"faults": answer}, NEWLINE.join(lines))


def _fault_as_dict(fault: Fault, topology: Topology) -> dict[str, Any]:
    described = {str(language): local(fault.description, language) for language in Language}
    values = {field.name: getattr(fault, field.name) for field in fields(Fault)}
    return values | described | {"hosts": fault.applicable_hosts(topology)}


def _format_fault_lines(fault: Fault, topology: Topology, language: Language) -> str:
    hosts = fault.applicable_hosts(topology)
    where = ANYWHERE.in_(language) if hosts == list(topology.hosts) else ON.in_(language) + ", ".join(hosts)
    if not hosts:
        where = NO_SECOND_SITE.in_(language)
    plan = [PLAN.in_(language) + ", ".join(fault.clauses)] if fault.clauses else []
    facts = SEMICOLON.join([where, REPAIRER_LABELS[fault.mended_by].in_(language), *plan])
    return f"{fault.name:18} {local(fault.description, language)}\n{'':20} {facts}"
