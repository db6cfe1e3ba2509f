"""Why a replica does not start: failed cluster resources and systemd units, with their last log lines."""

import time
from collections.abc import Callable, Iterator
from contextlib import suppress
from dataclasses import dataclass, field
from xml.etree import ElementTree as ET

from lab.core.errors import LabError, ServiceFailedPermanently, TimedOut
from lab.core.text import COMMA, Say, Text, _
from lab.core.topology import Host, Topology
from lab.core.wait import wait_until
from lab.replica.docker.execution import run_in_container

SERVICE = ("storage", "database", "vip")  # the cluster's resources
CHECK_INTERVAL_S = 5.0
CRASH_LOOP = 5  # restarts
LOG_LINES = 6
# Group of servers -> units and resources. If one of them has failed on every server of the group, nothing can serve.
# The application is not among them: it may exit again and again until the database is there.
ESSENTIAL = {
    "disks": ("disk-array.service",),
    "controllers": ("disk-array.service",),
    "dbservers": ("corosync.service", "pacemaker.service", *SERVICE),
    "appservers": ("haproxy.service",),
}
UNITS = "systemctl show --state=failed,auto-restart --property=Id,ActiveState,NRestarts,Job '*.service'"
RESOURCE_LOG = "grep -hE '{}_start_0.*(error output|stderr)' /var/log/pacemaker/pacemaker.log"
TODO = _("`lab status` says what is wrong, and `lab reset` restores the hospital's initial data")


@dataclass(frozen=True)
class ServiceStartFailure:
    """A systemd unit or cluster resource that does not start on a server."""

    host: Host
    name: str

    def summary(self) -> Text:
        """Return a short message of the form `<service name> failed on <server name>`."""
        return _("{} failed on {}").format(self.name, self.host.name)

    def read_log_tail(self) -> str:
        """Return the last log lines of the failed unit or resource, below a heading that names the failure."""
        journal = f"journalctl --no-pager --output=cat --lines=30 _SYSTEMD_UNIT={self.name}"
        lines = _read_script_output(
            self.host, RESOURCE_LOG.format(self.name) if self.name in SERVICE else journal
        ).splitlines()
        return "\n  ".join([f"{self.summary()}:", *lines[-LOG_LINES:]])


@dataclass
class ReplicaStartupMonitor:
    """A monitor that looks for failed services while it waits for the replica to start.

    Attributes:
        since: A Unix time. Earlier failures of cluster resources are ignored, because the cluster will
            try to start those resources again.
    """

    topology: Topology
    say: Say
    since: float = field(default_factory=time.time)
    _reported: set[str] = field(default_factory=set)

    def wait(self, condition: Callable[[], object], timeout_s: float, what: str) -> None:
        """Wait until `condition` returns true, and check regularly for services that failed to start.

        Both errors below include the last log lines of the failed services.

        Raises:
            ServiceFailedPermanently: An essential service has failed on every server of a group.
            TimedOut: The condition is still false after `timeout_s` seconds.
        """
        checked = time.monotonic()

        def probe() -> object:
            nonlocal checked
            if time.monotonic() - checked > CHECK_INTERVAL_S:
                self._warn_or_raise_on_failed_services()
                checked = time.monotonic()
            return condition()

        try:
            wait_until(probe, timeout_s, what)
        except TimedOut as error:
            raise _make_startup_error(TimedOut, error.what, self._find_start_failures(since=0), error.where) from None

    def _warn_or_raise_on_failed_services(self) -> None:
        failures = self._find_start_failures(self.since)
        for group, names in ESSENTIAL.items():
            failed = {failure.host.name for failure in failures if failure.name in names}
            if all(host.name in failed for host in self.topology.group(group)):
                raise _make_startup_error(ServiceFailedPermanently, _("The replica cannot start"), failures)
        for failure in failures:
            if failure.summary() not in self._reported:
                self._reported.add(failure.summary())
                self.say(_("warning: {}").format(failure.read_log_tail()))

    def _find_start_failures(self, since: float) -> list[ServiceStartFailure]:
        hosts = [host for host in self.topology.hosts_without_cold_spares if host.server_class != "bmc"]
        failures = [
            ServiceStartFailure(host, unit)
            for host in hosts
            for unit in parse_failed_systemd_units(_read_script_output(host, UNITS))
        ]
        for host in self.topology.group("dbservers"):
            status = _read_script_output(host, "cibadmin --query --scope status")
            failures += [
                ServiceStartFailure(host, name) for name in parse_failed_pacemaker_resources(status, host.name, since)
            ]
        return failures


def parse_failed_systemd_units(output: str) -> Iterator[str]:
    """Parse the output of `systemctl show`, and yield the units that have failed or keep crashing.

    A failed unit does not count if systemd is about to start it again.
    """
    for block in filter(None, output.strip().split("\n\n")):
        unit = dict(line.partition("=")[::2] for line in block.splitlines())
        if (unit["ActiveState"] == "failed" and not unit.get("Job")) or int(unit["NRestarts"]) >= CRASH_LOOP:
            yield unit["Id"]


def parse_failed_pacemaker_resources(status_xml: str, node: str, since: float) -> Iterator[str]:
    """Yield the names of the Pacemaker resources that failed to start on `node`.

    `status_xml` is the XML output of `cibadmin --query --scope status`. Failures before the Unix time
    `since` are ignored.
    """
    with suppress(ET.ParseError):  # the cluster is not up yet
        for name in SERVICE:
            path = f"node_state[@uname='{node}']//lrm_rsc_op[@id='{name}_last_failure_0'][@operation='start']"
            if any(
                int(start.get("last-rc-change", 0)) >= int(since) for start in ET.fromstring(status_xml).findall(path)
            ):
                yield name


def _make_startup_error(
    error_class: type[LabError], message: str, failures: list[ServiceStartFailure], default_where: str = ""
) -> LabError:
    where = COMMA.join(failure.summary() for failure in failures) or default_where
    return error_class(message, where=where, todo=TODO, log="\n".join(failure.read_log_tail() for failure in failures))


def _read_script_output(host: Host, script: str) -> str:
    with suppress(LabError):
        return run_in_container(host.container, ["sh", "-c", script], timeout=10).stdout
    return ""
