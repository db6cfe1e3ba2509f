"""The commands that a runbook shows for each step: the playbook call, and the manual commands."""

from __future__ import annotations

import re
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import yaml

from lab.core.installation import adapt_playbook_command
from lab.core.settings import DEFAULT_NAME, LabSettings
from lab.core.topology import read_topology
from lab.core.yamlfile import LOADER
from lab.plan.clause import Clause, ManualCommand
from lab.plan.procedure import Procedure, display_path
from lab.plan.production import ProductionServerSettings, read_production_inventory

HEADER = re.compile(r"^#   (ansible-playbook .*)$", re.MULTILINE)
RESET = {"On": "On", "Off": "ForceOff"}


@dataclass(frozen=True)
class ReplicaCommandFormatter:
    """A formatter that writes runbook steps as docker or curl commands for one server of the replica.

    Attributes:
        bmc: The server's Redfish URL on its BMC. It is empty if the server has no BMC.
        authority: The path of the CA certificate that is used to verify the BMC.
    """

    name: str
    bmc: str
    authority: str

    def command_line(self, manual_command: ManualCommand) -> str:
        """Return the docker or curl command line that runs a manual command on this container."""
        if not manual_command.power:
            user_option = "" if manual_command.user == "root" else f"-u {manual_command.user} "
            return f"docker exec {user_option}{self.name} {manual_command.run}"
        if not self.bmc:
            return f"docker {'start' if manual_command.power == 'On' else 'stop'} {self.name}"
        return _format_bmc_power_command(self.bmc, "admin", self.authority, manual_command.power)


@dataclass(frozen=True)
class ProductionCommandFormatter:
    """A formatter that writes runbook steps as ssh or curl commands for one production server."""

    described: ProductionServerSettings

    def command_line(self, manual_command: ManualCommand) -> str:
        """Return the ssh or curl command line that performs a manual step on this production server.

        Return an empty string if the server has no equivalent command, or has no BMC for a power command.
        """
        server, command = self.described, self.described.adapt_manual_command(manual_command)
        if manual_command.power:
            authority = str(display_path(server.bmc_authority)) if server.bmc_authority else ""
            return server.bmc and _format_bmc_power_command(
                server.bmc, server.bmc_user, authority, manual_command.power
            )
        port = f"-p {server.ansible_port} " if server.ansible_port else ""
        ssh = f"ssh {'-t ' if command.run.startswith('sudo ') else ''}{port}{command.user}@{server.ansible_host}"
        if manual_command.user != "root":  # only a login shell sets ORACLE_HOME and ORACLE_SID
            return command.run and f"{ssh} bash -l <<'END'\n{command.run}\nEND"
        escaped = re.sub(r'(["$`\\])', r"\\\1", command.run)  # for the shell on this side of SSH
        return command.run and f'{ssh} "{escaped}"'


@dataclass(frozen=True)
class DrillCommandFormatter:
    """A formatter that writes runbook steps for one server as the `lab` commands that a trainee types.

    Attributes:
        option: The text ` --lab NAME` to add to each command. It is empty for the default lab.
    """

    name: str
    option: str

    def command_line(self, manual_command: ManualCommand) -> str:
        """Return the `lab` command line that runs a manual command in a drill."""
        if manual_command.power:
            return f"lab drill power{self.option} {self.name} {manual_command.power.lower()}"
        account = "" if manual_command.user == "root" else f"-- runuser -u {manual_command.user} -- "
        return f"lab shell{self.option} {self.name} {account}{manual_command.run}"


Servers = Mapping[str, ReplicaCommandFormatter | ProductionCommandFormatter | DrillCommandFormatter]


def drill_command_formatters(settings: LabSettings) -> Servers:
    """Map each server name to a formatter that writes runbook steps as `lab` commands for a trainee."""
    option = "" if settings.name == DEFAULT_NAME else f" --lab {settings.name}"
    return {name: DrillCommandFormatter(name, option) for name in read_topology(settings).all_hosts}


def replica_command_formatters(settings: LabSettings) -> Mapping[str, ReplicaCommandFormatter]:
    """Map each replica server's name to a formatter that writes runbook steps as docker or curl commands."""
    topology, servers, authority = read_topology(settings), {}, f".lab/{settings.name}/{settings.bmc_ca_file.name}"
    for host in topology.all_hosts.values():
        bmc = topology.all_hosts.get(str(host.vars.get("bmc")))
        system = f"https://{bmc.addresses['management']}/redfish/v1/Systems/{host.name}" if bmc else ""
        servers[host.name] = ReplicaCommandFormatter(host.container, system, authority)
    return servers


def production_command_formatters(inventory: Path) -> Servers:
    """Map each production server's name to a formatter that writes runbook steps as ssh or curl commands.

    Raises BadInput if the inventory is invalid.
    """
    return {server.name: ProductionCommandFormatter(server) for server in read_production_inventory(inventory)}


def playbook_command(procedure: Procedure, lab_name: str) -> str:
    """Return the `ansible-playbook` command line that runs a procedure.

    If the playbook's header comment contains a command line, that line is used. Return an empty string
    if the procedure has no playbook.
    """
    if not procedure.playbook.is_file():
        return ""
    text = procedure.playbook.read_text(encoding="utf-8")
    failed = " -e failed_server=dbserver-a" if "failed_server" in text else ""
    plain = f"ansible-playbook -i .lab/hospital/inventory {display_path(procedure.playbook)}{failed}"
    command = header[1] if (header := HEADER.search(text)) else plain
    return adapt_playbook_command(command.replace(".lab/hospital/", f".lab/{lab_name}/"))


def playbook_tag_for_step(procedure: Procedure, clause: Clause) -> str:
    """Return the Ansible tag that runs only the step `clause` of the procedure's playbook.

    Return an empty string if a person must perform the step, or if the playbook does not contain it.
    """
    if not procedure.playbook.is_file():
        return ""
    for play in yaml.load(procedure.playbook.read_text(encoding="utf-8"), LOADER):
        if play["name"].startswith(f"{clause.id} ") and not _is_manual_step(play):
            return str(play["tags"][0])
    return ""


def playbook_tags_of_non_excluded_steps(procedure: Procedure) -> tuple[str, ...]:
    """Return the Ansible tags of the procedure's steps that the hospital has not excluded.

    Return an empty tuple if no step is excluded, so that the whole playbook runs. If a later step needs
    a task of an excluded step, that task still runs, because it also has the later step's tag.
    """
    excluded = tuple(f"{clause.id} " for clause in procedure.clauses if clause.struck)
    if not excluded or not procedure.playbook.is_file():
        return ()
    plays = yaml.load(procedure.playbook.read_text(encoding="utf-8"), LOADER)
    return tuple(str(play["tags"][0]) for play in plays if "tags" in play and not play["name"].startswith(excluded))


def _is_manual_step(play: Mapping[str, Any]) -> bool:
    return {role["role"] for role in play.get("roles", [])} == {"human_step"}


def _format_bmc_power_command(redfish_url: str, user: str, ca_file: str, power: str) -> str:
    trusted = f"--cacert {ca_file} " if ca_file else ""
    body = f"""-H 'Content-Type: application/json' -d '{{"ResetType": "{RESET[power]}"}}'"""
    return f"curl {trusted}-u {user} {body} {redfish_url}/Actions/ComputerSystem.Reset"
