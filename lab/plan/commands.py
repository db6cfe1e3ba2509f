"""The commands that a runbook shows for each step: the playbook call, and the manual commands."""

import re
import shlex
from abc import ABC, abstractmethod
from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from lab.core.installation import adapt_playbook_command
from lab.core.settings import DEFAULT_NAME, LabSettings
from lab.core.site_servers import SiteServers
from lab.core.topology import LAN, read_topology
from lab.core.yamlfile import read_site_text
from lab.plan import runbook_words as words
from lab.plan.catalogue import EmergencyPlan, read_emergency_plan
from lab.plan.clause import Clause, ManualCommand
from lab.plan.procedure import Procedure, display_path
from lab.plan.production import PACEMAKER_COMMAND, ProductionServerSettings, read_production_inventory
from lab.plan.servers import GroupMember, select_servers

HEADER = re.compile(r"^#   (ansible-playbook .*)$", re.MULTILINE)
RESET = {"On": "On", "Off": "ForceOff"}
SHELL_SYNTAX = re.compile(r"[|&;<>$`*?~#(){}\[\]]|^\w+=")
# Programs, units and resources that real servers do not have.
REPLICA_ONLY = re.compile(r"(?<!\S)(lab-\w|/opt/his/programs|ce@0|emergency-nightly|g-db)")


@dataclass(frozen=True)
class CommandLine:
    """What a person types, and the remarks that follow as a comment. Without `text`, they say what to do instead."""

    text: str
    remarks: tuple[str, ...] = ()


@dataclass(frozen=True)
class CommandFormatter(ABC):
    """A formatter that writes the commands of a runbook for one server."""

    name: str
    groups: tuple[str, ...]

    @property
    def name_for_clients(self) -> str:
        """How a runbook names the server when clients are sent to it."""
        return self.name

    @property
    def has_pacemaker(self) -> bool:
        """Whether it is a database server that Pacemaker manages."""
        return "dbservers" in self.groups

    def needs(self, manual_command: ManualCommand) -> bool:
        """Tell whether the server needs a command of its group."""
        return True

    @abstractmethod
    def command_line(self, manual_command: ManualCommand) -> CommandLine:
        """Return the line that performs a manual command on this server."""

    def _quote_for_exec(self, run: str) -> str:
        """Return a command as arguments, so that its pipes and variables take effect on the server, and not here."""
        run = run.replace("{host}", self.name)
        return f"bash -c {_double_quote(run)}" if SHELL_SYNTAX.search(run) else run


@dataclass(frozen=True)
class ReplicaCommandFormatter(CommandFormatter):
    """A formatter that writes docker or curl commands for one server of the replica.

    Attributes:
        address: The server's address on the LAN, if it has one.
        bmc: The server's Redfish URL on its BMC. It is empty if the server has no BMC.
        authority: The path of the CA certificate that is used to verify the BMC.
    """

    container: str
    address: str
    bmc: str
    authority: str

    @property
    def name_for_clients(self) -> str:
        """The server's name and the URL of its application."""
        return f"{self.name} (`http://{self.address}/`)" if self.address else self.name

    def command_line(self, manual_command: ManualCommand) -> CommandLine:
        """Return the docker or curl command line that runs a manual command on this container."""
        if not manual_command.power:
            user_option = "" if manual_command.user == "root" else f"-u {shlex.quote(manual_command.user)} "
            return CommandLine(f"docker exec {user_option}{self.container} {self._quote_for_exec(manual_command.run)}")
        if not self.bmc:
            return CommandLine(f"docker {'start' if manual_command.power == 'On' else 'stop'} {self.container}")
        return CommandLine(_format_bmc_power_command(self.bmc, "admin", self.authority, manual_command))


@dataclass(frozen=True)
class ProductionCommandFormatter(CommandFormatter):
    """A formatter that writes ssh or curl commands for one production server."""

    described: ProductionServerSettings

    def command_line(self, manual_command: ManualCommand) -> CommandLine:
        """Return the ssh or curl command line for this server, or only remarks if it has no such command."""
        if manual_command.power:
            return self._format_power(manual_command)
        command = self.described.adapt_manual_command(manual_command)
        is_substituted = bool(self.described.find_substituted_start(manual_command.run))
        if not command.run or (not is_substituted and REPLICA_ONLY.search(manual_command.run)):
            original = manual_command.run.replace("{host}", self.name)
            return CommandLine("", (self.name, words.NO_COMMAND.format(original), words.NOT_REHEARSED))
        if not self.described.ssh:
            return CommandLine(command.run, (self.name, words.AT_CONSOLE, words.NOT_REHEARSED))
        line = self._format_ssh(command, login_shell=manual_command.user != "root")
        return CommandLine(line, (self.name, words.NOT_REHEARSED) if is_substituted else (self.name,))

    def needs(self, manual_command: ManualCommand) -> bool:
        """Tell whether the server needs a command of its group, which may be one for Pacemaker."""
        if not self.described.lacks_pacemaker_for(manual_command.run):
            return True
        own = self.described.adapt_manual_command(manual_command).run
        if own and not PACEMAKER_COMMAND.search(own):
            return True
        # The steps have sentences for RAC. Another cluster gets a gap for what the hospital's plan requires.
        return not (self.described.rac or manual_command.added)

    @property
    def has_pacemaker(self) -> bool:
        """Whether it is described as a database server with Pacemaker."""
        return super().has_pacemaker and self.described.has_pacemaker

    @property
    def name_for_clients(self) -> str:
        """The server's name, and its address if the inventory has one."""
        address = self.described.ansible_host
        return self.name if address == self.name else f"{self.name} ({address})"

    def _format_power(self, command: ManualCommand) -> CommandLine:
        server = self.described
        if not server.bmc:
            return CommandLine("", (self.name, describe_power_action(command)))
        authority = display_path(server.bmc_authority) if server.bmc_authority else ""
        return CommandLine(_format_bmc_power_command(server.bmc, server.bmc_user, authority, command), (self.name,))

    def _format_ssh(self, command: ManualCommand, *, login_shell: bool) -> str:
        server = self.described
        terminal = "-t" if login_shell or command.run.startswith("sudo ") else ""  # for a password prompt
        port = f"-p {server.ansible_port}" if server.ansible_port else ""
        options = shlex.join(shlex.split(server.ansible_ssh_common_args))  # as Ansible passes them, without a shell
        target = shlex.quote(f"{command.user}@{server.ansible_host}")
        ssh = " ".join(filter(None, ["ssh", terminal, port, options, target]))
        # Only a login shell sets ORACLE_HOME and ORACLE_SID.
        run = f"bash -lc {shlex.quote(command.run)}" if login_shell else command.run
        return f"{ssh} {_double_quote(run)}"


@dataclass(frozen=True)
class DrillCommandFormatter(CommandFormatter):
    """A formatter that writes the `lab` commands that a trainee types for one server.

    Attributes:
        option: The text ` --lab NAME` to add to each command. It is empty for the default lab.
    """

    option: str

    def command_line(self, manual_command: ManualCommand) -> CommandLine:
        """Return the `lab` command line that runs a manual command in a drill."""
        if manual_command.power:
            return CommandLine(f"lab drill power{self.option} {self.name} {manual_command.power.lower()}")
        account = "" if manual_command.user == "root" else f"-- runuser -u {shlex.quote(manual_command.user)} -- "
        return CommandLine(f"lab shell -n{self.option} {self.name} {account}{self._quote_for_exec(manual_command.run)}")


def describe_power_action(command: ManualCommand) -> str:
    """Say how to perform a power command without a BMC."""
    return words.SHUT_DOWN if command.graceful else words.POWER[command.power]


def drill_command_formatters(settings: LabSettings) -> Mapping[str, CommandFormatter]:
    """Map each server name to a formatter that writes runbook steps as `lab` commands for a trainee."""
    option = "" if settings.name == DEFAULT_NAME else f" --lab {settings.name}"
    hosts = read_topology(settings).all_hosts
    return {name: DrillCommandFormatter(name, host.groups, option) for name, host in hosts.items()}


def replica_command_formatters(settings: LabSettings) -> Mapping[str, ReplicaCommandFormatter]:
    """Map each replica server's name to a formatter that writes runbook steps as docker or curl commands."""
    hosts = read_topology(settings).all_hosts
    authority = display_path(settings.bmc_ca_file)
    servers = {}
    for name, host in hosts.items():
        bmc = hosts.get(str(host.vars.get("bmc")))
        system = f"https://{bmc.addresses['management']}/redfish/v1/Systems/{name}" if bmc else ""
        address = host.addresses.get(LAN, "")
        servers[name] = ReplicaCommandFormatter(name, host.groups, host.container, address, system, authority)
    return servers


def site_command_formatters(servers: SiteServers) -> Mapping[str, CommandFormatter]:
    """Map each server of a site's inventory/ to a formatter that writes runbook steps as ssh commands."""
    formatters = {}
    for name, host in servers["hosts"].items():
        groups = tuple(host["groups"])
        described = ProductionServerSettings(
            name=name, group=groups[0], groups=groups, ansible_host=host["address"] or name
        )
        formatters[name] = ProductionCommandFormatter(name, groups, described)
    return formatters


def production_command_formatters(inventory: Path, plan: EmergencyPlan | None = None) -> Mapping[str, CommandFormatter]:
    """Map each production server's name to a formatter that writes runbook steps as ssh or curl commands.

    Raises BadInput if the inventory is invalid.
    """
    servers = read_production_inventory(inventory)
    formatters = {}
    for server in servers:
        # One command cannot stand for two, such as both directions of a switchover. The page shows a gap instead.
        replaced = defaultdict(set)
        for command in _list_commands_for(server.name, servers, plan or read_emergency_plan()):
            replaced[server.find_substituted_start(command.run)].add(command.run.partition(" | ")[0])
        commands = {start: own if len(replaced[start]) < 2 else "" for start, own in server.commands.items()}
        described = server.model_copy(update={"commands": commands})
        formatters[server.name] = ProductionCommandFormatter(server.name, server.groups, described)
    return formatters


def list_commands_without_equivalent(inventory: Path, plan: EmergencyPlan) -> list[str]:
    """List the replica's commands for which a runbook can print nothing on some production server. Raises BadInput."""
    servers = list(production_command_formatters(inventory, plan).values())
    gaps = set()
    for server in servers:
        for command in _list_commands_for(server.name, servers, plan):
            if command.run and server.needs(command) and not server.command_line(command).text:
                gaps.add(command.run)
    return sorted(gaps)


def _list_commands_for(name: str, servers: Sequence[GroupMember], plan: EmergencyPlan) -> Iterator[ManualCommand]:
    """Yield the commands that the runbooks have for one of the production servers."""
    for clause in plan.clauses.values():
        for command in () if clause.struck else clause.list_commands("servers"):
            for pattern in command.at:
                if any(server.name == name for server in select_servers(pattern, servers)):
                    yield command


def playbook_command(procedure: Procedure, lab_name: str) -> str:
    """Return the `ansible-playbook` command line that runs a procedure.

    If the playbook's header comment contains a command line, that line is used. Return an empty string
    if the procedure has no playbook.
    """
    if not procedure.playbook.is_file():
        return ""
    text = read_site_text(procedure.playbook)
    failed = " -e failed_server=dbserver-a" if "failed_server" in text else ""
    plain = f"ansible-playbook -i .lab/hospital/inventory {shlex.quote(display_path(procedure.playbook))}{failed}"
    command = header[1] if (header := HEADER.search(text)) else plain
    return adapt_playbook_command(command.replace(".lab/hospital/", f".lab/{lab_name}/"))


def list_playbook_tags_of_step(procedure: Procedure, clause: Clause) -> list[str]:
    """Return the Ansible tags that run the step `clause`: its play, and the lab's own plays that follow it.

    The list is empty if a person must perform the step, or if the playbook has no tag for it.
    """
    plays = [play for play in procedure.list_plays_of_step(clause) if not is_manual_play(play)]
    return list(dict.fromkeys(filter(None, map(_get_first_tag, plays))))


def playbook_tags_of_non_excluded_steps(procedure: Procedure) -> tuple[str, ...]:
    """Return the Ansible tags of the procedure's steps that the hospital has not excluded.

    Return an empty tuple if no step is excluded, so that the whole playbook runs. If a later step needs
    a task of an excluded step, that task still runs, because it also has the later step's tag.
    """
    excluded = tuple(f"{clause.id} " for clause in procedure.clauses if clause.struck)
    if not excluded:
        return ()
    plays = [play for play in procedure.plays if not str(play.get("name")).startswith(excluded)]
    return tuple(filter(None, map(_get_first_tag, plays)))


def is_manual_play(play: Mapping[str, Any]) -> bool:
    """Tell whether a play does nothing but ask a person."""
    roles = list(play.get("roles") or ())
    for section in ("pre_tasks", "tasks", "post_tasks"):
        for task in play.get(section) or ():
            included = [value for key, value in task.items() if key.endswith(("import_role", "include_role"))]
            if not included and not any(key.endswith("set_fact") for key in task):
                return False
            roles += included
    return {role if isinstance(role, str) else role.get("role", role.get("name")) for role in roles} == {"human_step"}


def _get_first_tag(play: Mapping[str, Any]) -> str:
    tags = play.get("tags") or ""
    return str(tags[0] if isinstance(tags, list) else tags).partition(",")[0]


def _double_quote(text: str) -> str:
    """Quote a command as one word. Commands often contain single quotes, which `shlex` would make hard to type."""
    if "!" in text:  # in double quotes, a terminal's shell would put an earlier command in its place
        return shlex.quote(text)
    return '"' + re.sub(r'(["$`\\])', r"\\\1", text) + '"'


def _format_bmc_power_command(redfish_url: str, user: str, ca_file: str, command: ManualCommand) -> str:
    reset = "GracefulShutdown" if command.graceful else RESET[command.power]
    trusted = f"--cacert {shlex.quote(ca_file)} " if ca_file else ""
    body = f"""-H 'Content-Type: application/json' -d '{{"ResetType": "{reset}"}}'"""
    url = shlex.quote(f"{redfish_url}/Actions/ComputerSystem.Reset")
    return f"curl -f -m 30 {trusted}-u {shlex.quote(user)} {body} {url}"
