"""A server under check: testinfra's host, its description, and the answers that several checks share."""

import json
import re
import shlex
import threading
from collections.abc import Callable, Mapping
from contextlib import suppress
from dataclasses import dataclass, field
from typing import Any, cast
from xml.etree import ElementTree

from testinfra.backend.base import CommandResult
from testinfra.host import Host

from lab.core.problems import Code, Problem
from lab.core.shell import describe_command
from lab.core.text import _
from lab.health.check import STANDBY, HealthCheckAborted, require_inventory_value
from lab.plan.clause import ManualCommand
from lab.plan.procedure import Procedure
from lab.plan.production import ProductionServerSettings
from lab.plan.servers import select_servers
from lab.provision.hospital import SiteReplica
from lab.results.metadata import RunMetadata

STATUS, OLD_STATUS = "crm_mon -1 --output-as=xml", "crm_mon -1 --as-xml"  # since Pacemaker 2.0.3, and before
NOT_FOUND = 127  # the shell's exit status
UNKNOWN_OPTION = re.compile(r"(?i)(unrecognized|unknown|invalid) option")


@dataclass(eq=False, repr=False)
class HealthCheckTarget:
    """A server during one run of the health checks. Command results are cached for that run.

    Attributes:
        described: The server's settings from the inventory.
        host: The testinfra connection to the server.
        site: All servers that are checked in this run.
        rehearsed: For each procedure id, the `run.json` data of its last passed rehearsal.
        replica: The replica that the server belongs to, or None for a production server.
        external: Problems of a replica's server that were found without logging on to it. They concern
            its power, the disk array, the standby or the test transaction.
        in_primary_site: False for a replica's server whose site should not serve clients now.
        saves_times: Whether the measured commit times are saved for later checks.
    """

    described: ProductionServerSettings
    host: Host
    site: list[HealthCheckTarget]
    rehearsed: Mapping[str, RunMetadata] = field(default_factory=dict)
    replica: SiteReplica | None = None
    external: tuple[Problem, ...] = ()
    in_primary_site: bool = True
    saves_times: bool = True
    _lock: threading.RLock = field(default_factory=threading.RLock)  # a node's checks also query its partner
    _answers: dict[object, Any] = field(default_factory=dict)

    @property
    def name(self) -> str:
        """The server's name in the inventory."""
        return self.described.name

    @property
    def timeout_s(self) -> int:
        """The time-out in seconds for requests to the server's BMC or database."""
        return 5 if self.replica else 10

    def compute_once[T](self, key: object, compute: Callable[[], T]) -> T:
        """Return the value cached under `key`. On first use, call `compute` and cache its result."""
        with self._lock:
            if key not in self._answers:
                self._answers[key] = compute()
            return cast(T, self._answers[key])

    def run(self, command: str, *args: str, root: bool = False, end_of_answer: str = "") -> CommandResult:
        """Run a shell command on the server, or return its cached result.

        Each `%s` in `command` is replaced with the next of `args`, quoted for the shell.
        Output that contains `end_of_answer` shows that the account had the right, whatever the exit status.

        Raises:
            HealthCheckAborted: The server is unreachable, or the command needs root and sudo is not permitted.
        """
        if self.unreachable_reason:
            raise HealthCheckAborted(Code.NOT_REACHED() if self.described.ssh else Code.NO_SSH())
        line = self.host.backend.quote(command, *args)
        if not root or self.logs_on_as_root:
            return self._run_cached_command(line)
        # a refused attempt would raise an alarm
        if self.described.sudo and self._run_cached_command(f"sudo -n -l {line}").rc == 0:
            return self._run_cached_command(f"sudo -n {line}")
        result = self._run_cached_command(line)  # the group haclient may be enough
        if not _has_answered(result, end_of_answer) and not _lacks_option(result):
            raise HealthCheckAborted(Code.NO_RIGHT(f"sudo {format_for_sudoers(line)}"))
        return result

    def _run_cached_command(self, line: str) -> CommandResult:
        return self.compute_once(line, lambda: self.host.run(line))

    def read_command_output(self, command: str, *args: str, root: bool = False) -> str:
        """Return what a command prints. Raises HealthCheckAborted unless it succeeds."""
        result = self.run(command, *args, root=root)
        if result.rc:
            raise HealthCheckAborted(Code.CHECK_FAILED(describe_command(command).split()[0], _first_error_line(result)))
        return str(result.stdout.strip())

    def ask(self, program: str, command: str, *args: str, root: bool = False, end_of_answer: str = "") -> str:
        """Return the output of a command that queries `program`, and whose failure says nothing about the server.

        Output that contains `end_of_answer` is returned whatever the exit status.

        Raises:
            HealthCheckAborted: The command failed or timed out. The health check is reported as "not checked".
        """
        try:
            result = self.run(command, *args, root=root, end_of_answer=end_of_answer)
        except OSError as error:
            raise HealthCheckAborted(Code.NOT_ASKED(program, error)) from None
        if _lacks_option(result):
            raise HealthCheckAborted(Code.PROGRAM_TOO_OLD(program))
        if not _has_answered(result, end_of_answer):
            raise HealthCheckAborted(Code.NOT_ASKED(program, _first_error_line(result)))
        return str(result.stdout.strip())

    def ask_for_xml(self, command: str, *args: str, end_of_answer: str = "") -> ElementTree.Element:
        """Run one of Pacemaker's tools as root. Raises HealthCheckAborted ("not checked") unless it prints XML."""
        program = command.split()[0]
        try:
            return ElementTree.fromstring(self.ask(program, command, *args, root=True, end_of_answer=end_of_answer))
        except ElementTree.ParseError:
            raise HealthCheckAborted(Code.ANSWER_NOT_UNDERSTOOD(program)) from None

    def run_validator(self, command: str) -> str:
        """Let a program test its files as root. Return its first complaint, or "". Raises HealthCheckAborted."""
        result = self.run(command, root=True)
        if result.rc == NOT_FOUND:
            raise HealthCheckAborted(Code.NOT_ASKED(command, _first_error_line(result)))
        return _first_error_line(result) if result.rc else ""

    def read_json_file(self, path: str, reader: str) -> dict[str, Any]:
        """Return the settings that the program `reader` starts with. Raises HealthCheckAborted if it would not."""
        try:
            return dict(json.loads(self.read_command_output("cat %s", path)))
        except (ValueError, TypeError) as error:
            raise HealthCheckAborted(Code.FILE_INVALID(path, reader, error)) from None

    def list_runbook_commands(self, procedure: Procedure) -> list[ManualCommand]:
        """List the commands that the procedure's runbook runs on this server or on any server of its group."""
        site = [peer.described for peer in self.site] or [self.described]
        commands = []
        for clause in procedure.clauses:
            if not clause.struck:
                commands += clause.list_commands("replica" if self.replica else "servers")

        def is_for_this_group(pattern: str) -> bool:
            return any(server.group == self.described.group for server in select_servers(pattern, site))

        return [self.described.adapt_manual_command(item) for item in commands if any(map(is_for_this_group, item.at))]

    def is_needed_by(self, procedure: Procedure) -> bool:
        """Tell whether the plan's own steps need this server.

        The lab's additions do not count: the emergency server is ready although a main application server is down.
        """
        return any(not command.added for command in self.list_runbook_commands(procedure))

    @property
    def logs_on_as_root(self) -> bool:
        """Whether the health checks log on to this server as root."""
        return self.read_command_output("id -u") == "0"

    @property
    def is_down(self) -> bool:
        """Whether the server is known to be powered off or frozen."""
        return any(problem.code is Code.SERVER_STATE for problem in self.external)

    @property
    def unreachable_reason(self) -> str:
        """The reason why commands cannot be run on the server, or "" if the server is reachable."""

        def log_on() -> str:
            try:
                return _first_error_line(result) if (result := self._run_cached_command("id -u")).rc else ""
            except OSError as error:
                return str(error) or Code.NOT_REACHED.message

        if not self.described.ssh:
            return Code.NO_SSH.message
        return Code.NOT_REACHED.message if self.is_down else self.compute_once("unreachable", log_on)

    @property
    def cluster_status_xml(self) -> ElementTree.Element:
        """The parsed XML output of `crm_mon` on this node.

        Raises:
            HealthCheckAborted: The inventory lists no cluster resources, or Pacemaker is not running.
        """
        require_inventory_value(self.described.cluster_resources, "cluster_resources")
        if self.run("systemctl is-active pacemaker").rc:
            raise HealthCheckAborted(Code.CLUSTER_STOPPED())
        command = OLD_STATUS if _lacks_option(self.run(STATUS, root=True)) else STATUS
        return self.compute_once("status", lambda: ElementTree.fromstring(self.read_command_output(command, root=True)))

    @property
    def has_both_nodes_online(self) -> bool:
        """Whether Pacemaker has at least two nodes online."""
        return len(self.cluster_status_xml.findall("nodes/node[@online='true']")) > 1

    def list_monitor_intervals(self, resource: str, node: str) -> list[int]:
        """List the intervals, in milliseconds, of the monitors that Pacemaker runs for a resource on a node."""
        history = f"node_history/node[@name='{node}']/resource_history[@id='{resource}']"
        monitors = self.cluster_status_xml.findall(f"{history}/*[@task='monitor'][@interval]")
        return sorted({int(monitor.attrib["interval"].removesuffix("ms")) for monitor in monitors} - {0})

    @property
    def active_database_nodes(self) -> list[str]:
        """The names of the nodes on which Pacemaker runs the database; empty if the status cannot be read."""
        if self.described.group == "dbservers" and (resources := self.described.cluster_resources):
            with suppress(HealthCheckAborted, OSError, ElementTree.ParseError):
                started = f"./resources//resource[@id='{resources[0]}'][@role='Started']/node"
                return [node.attrib["name"] for node in self.cluster_status_xml.findall(started)]
        return []

    @property
    def runs_primary_database(self) -> bool:
        """Whether the primary database runs on this server: the active node, or a replica's activated standby."""
        if self.replica and self.described.group in STANDBY:
            return self.in_primary_site
        return self.in_primary_site and any(self.name in node.active_database_nodes for node in self.site)

    @property
    def reachable_servers_in_same_group(self) -> list[HealthCheckTarget]:
        """The reachable servers in this server's inventory group, including this server.

        Raises:
            HealthCheckAborted: This server is unreachable.
        """
        self.run("id -u")
        return [
            peer for peer in self.site if peer.described.group == self.described.group and not peer.unreachable_reason
        ]


def _first_error_line(result: CommandResult) -> str:
    return str(result.stderr).strip().partition("\n")[0] or _("status {}").format(result.rc)


def _has_answered(result: CommandResult, end_of_answer: str) -> bool:
    return not result.rc or bool(end_of_answer and end_of_answer in result.stdout)


def _lacks_option(result: CommandResult) -> bool:
    return bool(result.rc and UNKNOWN_OPTION.search(result.stderr + result.stdout))


def format_for_sudoers(command: str) -> str:
    """Return a shell command as sudoers needs it: without quoting, and with no character that acts as a wildcard."""
    return re.sub(r"[][*?,:\\]", r"\\\g<0>", " ".join(shlex.split(command)))
