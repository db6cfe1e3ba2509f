"""What a person types for a step of a procedure: the playbook's own command, and the same by hand on each server."""

from __future__ import annotations

import re
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import yaml

from lab.core.settings import DEFAULT_NAME, LabSettings
from lab.core.topology import read_topology
from lab.plan.clause import Clause, Hand
from lab.plan.procedure import Procedure, shown
from lab.plan.production import Description, read_production

HEADER = re.compile(r"^#   (ansible-playbook .*)$", re.MULTILINE)
RESET = {"On": "On", "Off": "ForceOff"}


@dataclass(frozen=True)
class Container:
    """A replica's server. bmc: URL of its system on its BMC, if it has one; authority: the certificate to trust."""

    name: str
    bmc: str
    authority: str

    def does(self, hand: Hand) -> str:
        """The whole command."""
        if not hand.power:
            return f"docker exec {'' if hand.user == 'root' else f'-u {hand.user} '}{self.name} {hand.run}"
        if not self.bmc:
            return f"docker {'start' if hand.power == 'On' else 'stop'} {self.name}"
        return _reset(self.bmc, "admin", self.authority, hand.power)


@dataclass(frozen=True)
class RealServer:
    """A server that people reach over SSH."""

    described: Description

    def does(self, hand: Hand) -> str:
        """The whole command, in the hospital's own words; empty where it has none."""
        server, own = self.described, self.described.own(hand)
        if hand.power:
            authority = str(shown(server.bmc_authority)) if server.bmc_authority else ""
            return server.bmc and _reset(server.bmc, server.bmc_user, authority, hand.power)
        port = f"-p {server.ansible_port} " if server.ansible_port else ""
        ssh = f"ssh {'-t ' if own.run.startswith('sudo ') else ''}{port}{own.user}@{server.ansible_host}"
        if hand.user != "root":  # only a login shell sets ORACLE_HOME and ORACLE_SID
            return own.run and f"{ssh} bash -l <<'END'\n{own.run}\nEND"
        escaped = re.sub(r'(["$`\\])', r"\\\1", own.run)  # for the shell on this side of SSH
        return own.run and f'{ssh} "{escaped}"'


@dataclass(frozen=True)
class DrillServer:
    """A replica's server as a trainee reaches it. option: what chooses the lab, with a space in front."""

    name: str
    option: str

    def does(self, hand: Hand) -> str:
        """The whole command."""
        if hand.power:
            return f"lab drill power{self.option} {self.name} {hand.power.lower()}"
        account = "" if hand.user == "root" else f"-- runuser -u {hand.user} -- "
        return f"lab shell{self.option} {self.name} {account}{hand.run}"


Servers = Mapping[str, Container | RealServer | DrillServer]


def in_a_drill(settings: LabSettings) -> Servers:
    """The servers of a trainee's lab."""
    option = "" if settings.name == DEFAULT_NAME else f" --lab {settings.name}"
    return {name: DrillServer(name, option) for name in read_topology(settings).hosts}


def replica(settings: LabSettings) -> Mapping[str, Container]:
    """The servers of a lab."""
    topology, servers, authority = read_topology(settings), {}, f".lab/{settings.name}/{settings.bmc_authority.name}"
    for host in topology.hosts.values():
        bmc = topology.hosts.get(str(host.vars.get("bmc")))
        system = f"https://{bmc.addresses['management']}/redfish/v1/Systems/{host.name}" if bmc else ""
        servers[host.name] = Container(host.container, system, authority)
    return servers


def real_servers(inventory: Path) -> Servers:
    """The servers of a description like production.example. Raises BadInput."""
    return {server.name: RealServer(server) for server in read_production(inventory)}


def playbook_command(procedure: Procedure, lab: str) -> str:
    """The command that runs the playbook on this lab, from its header if it has one; empty without a playbook."""
    if not procedure.playbook.is_file():
        return ""
    text = procedure.playbook.read_text(encoding="utf-8")
    failed = " -e failed_server=dbserver-a" if "failed_server" in text else ""
    plain = f"ansible-playbook -i .lab/hospital/inventory {shown(procedure.playbook)}{failed}"
    return (header[1] if (header := HEADER.search(text)) else plain).replace(".lab/hospital/", f".lab/{lab}/")


def step_tag(procedure: Procedure, clause: Clause) -> str:
    """The tag of the play that performs the clause; empty where people do it without one."""
    if not procedure.playbook.is_file():
        return ""
    for play in yaml.safe_load(procedure.playbook.read_text(encoding="utf-8")):
        if play["name"].startswith(f"{clause.id} ") and not _by_people(play):
            return str(play["tags"][0])
    return ""


def tags_without_struck(procedure: Procedure) -> tuple[str, ...]:
    """The first tag of every play but those of steps that are struck out; none where there is no such step. What a
    later step needs of a struck one has that step's tag, too."""
    struck = tuple(f"{clause.id} " for clause in procedure.clauses if clause.struck)
    if not struck or not procedure.playbook.is_file():
        return ()
    plays = yaml.safe_load(procedure.playbook.read_text(encoding="utf-8"))
    return tuple(str(play["tags"][0]) for play in plays if "tags" in play and not play["name"].startswith(struck))


def _by_people(play: Mapping[str, Any]) -> bool:
    return {role["role"] for role in play.get("roles", [])} == {"human_step"}


def _reset(system: str, user: str, authority: str, power: str) -> str:
    trusted = f"--cacert {authority} " if authority else ""
    body = f"""-H 'Content-Type: application/json' -d '{{"ResetType": "{RESET[power]}"}}'"""
    return f"curl {trusted}-u {user} {body} {system}/Actions/ComputerSystem.Reset"
