"""A fault made of three shell scripts: the easy way to write one."""

import shlex
import zlib
from typing import Any

from lab.core.errors import LabError, StepFailed
from lab.core.shell import ShellScript
from lab.core.text import _
from lab.core.topology import LAN
from lab.replica.docker.execution import CompletedCommand
from lab.replica.faults.fault import Fault
from lab.replica.faults.processes import file_exists_on_server, is_running
from lab.replica.handle import Replica

MARKER_DIRECTORY = "/var/lib/misc"
TIMEOUT_S = 60.0  # for one script
AFTER_REBOOT = ShellScript(__file__, "after_reboot.sh")


class ShellFault(Fault):
    """A fault that is injected, healed and detected by three shell scripts.

    The scripts run on the server as root in `bash -eu`. They can use these variables: $node (server name),
    $address (server's LAN address), $service_address (database's virtual IP address), $pair (addresses
    of both database nodes, separated by a comma), $vips and $scan (their VIPs and the SCAN addresses,
    separated by spaces).

    A marker file stays on the server until the fault is healed. The lab uses this file to find unhealed
    faults without running scripts on every server.

    Args:
        inject: The script that causes the fault.
        heal: The script that removes the fault. It must also succeed if the fault is already gone.
        shows: The script that detects and describes the fault. It must fail if the fault is absent.
        cluster: True if the fault can be detected and healed from either database node.
        restore: For a fault in memory that a real server would keep on disk: a script that runs after `inject`,
            and prints the command that causes the fault again. That command runs at each boot, until the repair.
        timeout_s: The seconds that each script may take.
        **fields: Further arguments for the base class `Fault`.
    """

    def __init__(
        self,
        *,
        inject: str,
        heal: str,
        shows: str,
        cluster: bool = False,
        restore: str = "",
        timeout_s: float = TIMEOUT_S,
        **fields: Any,
    ) -> None:
        if restore:
            unit = f"local-{zlib.crc32(fields['name'].encode()):08x}"  # does not reveal the fault
            inject += f'\n{AFTER_REBOOT.command("install", unit)} "$({restore})" {shlex.quote(shows)}'
            heal = f"{AFTER_REBOOT.command('remove', unit)}\n{heal}"
            fields["survives_reboot"] = True
        super().__init__(**fields)
        self._inject, self._heal, self._shows, self._cluster = inject, heal, shows, cluster
        self._timeout_s = timeout_s

    def inject(self, replica: Replica, host: str) -> None:
        """Run the shell script that causes the fault, unless the fault has already been injected.

        First create a marker file on the server, so that the lab can find and heal the fault later.
        """
        if self._is_marked_as_injected(replica, host) and self.describe_if_present(replica, host):
            return
        for server in self._running_affected_servers(replica, host):
            replica.exec(server, ["install", "-D", "/dev/null", self._marker_file_path(host)])
        self._run_script(replica, host, host, self._inject, error_text=_("cannot be injected"))

    def heal(self, replica: Replica, host: str) -> None:
        """Run the shell script that removes the fault.

        If the fault is then gone, delete the file that marks it as injected. For a cluster-wide fault,
        the script runs on both database nodes, because their configurations may differ.
        """
        if not self._is_marked_as_injected(replica, host) and not self.describe_if_present(replica, host):
            return
        servers, errors = self._running_affected_servers(replica, host), []
        for server in servers:
            try:
                self._run_script(replica, server, host, self._heal, error_text=_("cannot be healed"))
            except LabError as error:
                errors.append(error)
        if errors and len(errors) == len(servers):
            raise errors[0]
        if not self.describe_if_present(replica, host):
            for server in servers:
                # it may have been fenced since
                replica.exec(server, ["rm", "-f", self._marker_file_path(host)], check=False)

    def describe_if_present(self, replica: Replica, host: str) -> str:
        """Run the script that detects the fault. Return its output, or "" if the fault is absent."""
        for server in self._running_affected_servers(replica, host):
            result = self._run_script(replica, server, host, self._shows)
            if not result.status:
                return result.stdout.strip() or _("`{}` succeeds").format(self._shows)
        return ""

    def leftovers(self, replica: Replica) -> list[str]:
        """List the servers on which this fault was injected and is still present."""
        return [
            host
            for host in self.applicable_hosts(replica.topology)
            if self._is_marked_as_injected(replica, host) and self.describe_if_present(replica, host)
        ]

    def _list_affected_servers(self, replica: Replica, host: str) -> list[str]:
        return [node.name for node in replica.topology.group("dbservers")] if self._cluster else [host]

    def _running_affected_servers(self, replica: Replica, host: str) -> list[str]:
        return [server for server in self._list_affected_servers(replica, host) if is_running(replica, server)]

    def _is_marked_as_injected(self, replica: Replica, host: str) -> bool:
        return any(
            file_exists_on_server(replica, server, self._marker_file_path(host))
            for server in self._list_affected_servers(replica, host)
        )

    def _marker_file_path(self, host: str) -> str:
        """Return the path of the file that records that this fault was injected on the host.

        The file name is a hash, so that it does not reveal the fault to a trainee.
        """
        return f"{MARKER_DIRECTORY}/.{zlib.crc32(f'{self.name} {host}'.encode()):08x}"

    def _run_script(
        self, replica: Replica, server: str, host: str, script: str, error_text: str = ""
    ) -> CompletedCommand:
        """Run one of the fault's shell scripts on `server`, and return its exit status and output.

        `host` is the server that the fault targets. The script is sent on standard input, so that
        `pgrep -f` does not match the script itself.

        Raises:
            StepFailed: The script failed, and the caller gave an error text in `error_text`.
        """
        address = replica.topology.host(host).addresses.get(LAN, "")
        service = replica.topology.service_addresses["db_vip"]
        pair = ",".join(node.addresses[LAN] for node in replica.topology.group("dbservers"))
        vips, scan = " ".join(replica.topology.node_vips.values()), " ".join(replica.topology.scan_addresses)
        variables = f"node={host} address={address} vips='{vips}' scan='{scan}' pair={pair} service_address={service}"
        text = f"export {variables}; {script}"
        command = ["bash", "-euc", 'eval "$(cat)"']
        result = replica.exec(server, command, stdin=text, timeout=self._timeout_s, check=False)
        if error_text and result.status:
            output = result.stderr.strip() or result.stdout.strip() or _("exit status {}").format(result.status)
            raise StepFailed(_("{} {} on {}").format(self.name, error_text, server), where=output.splitlines()[-1])
        return result
