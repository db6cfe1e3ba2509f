"""Faults on the clients' way to the database: connect string, SCAN, VIPs and open sessions (docs/design.md)."""

import signal
from typing import Any

from lab.core.shell import ShellScript
from lab.core.text import _
from lab.core.topology import SCAN_NAME
from lab.replica.faults import processes
from lab.replica.faults.fault import Fault, RepairerRole
from lab.replica.faults.filters import INPUT, OUTPUT, make_packet_drop_fault
from lab.replica.faults.shell import ShellFault
from lab.replica.handle import Replica

SCRIPT = ShellScript(__file__, "rac.sh")
PRINT_CONNECT_STRINGS = SCRIPT.command("print_connect_strings")
VIP_RESOURCE = "crm_resource --resource vip-$node"
SCAN_LISTENER = _("the SCAN listener")


def _make_connect_string_fault(sed_script: str, grep_arguments: str, **fields: Any) -> ShellFault:
    """Define a fault that edits the application's connect string with `sed_script`, and restarts its programs.

    The fault is present while `grep_arguments` select the string of the settings file or of a running program.
    """
    return ShellFault(
        inject=f'{SCRIPT.command("edit_connect_string")} "{sed_script}"',
        heal=SCRIPT.command("restore_connect_string"),
        shows=f"{SCRIPT.command('grep_edited_connect_string')} {grep_arguments}",
        fits=("appserver",),
        sample_only=True,
        **fields,
    )


class KillScanListenerFault(Fault):
    """A fault that kills a node's SCAN listener with SIGKILL, after which Pacemaker restarts it."""

    def inject(self, replica: Replica, host: str) -> str:
        """Kill the SCAN listener's process."""
        return processes.kill_processes_and_confirm(list_scan_listener_pids(replica, host), SCAN_LISTENER)


class HangScanListenerFault(Fault):
    """A fault that suspends a node's SCAN listener with SIGSTOP, so that clients connect but get no answer."""

    def inject(self, replica: Replica, host: str) -> str:
        """Suspend the SCAN listener's process."""
        return processes.suspend_processes_and_confirm(list_scan_listener_pids(replica, host), SCAN_LISTENER)

    def heal(self, replica: Replica, host: str) -> None:
        """Resume the SCAN listener's process."""
        processes.send_signal_to_processes(list_scan_listener_pids(replica, host), signal.SIGCONT)

    def describe_if_present(self, replica: Replica, host: str) -> str:
        """Return a message if the SCAN listener is suspended, or an empty string otherwise."""
        return processes.describe_suspended_processes(list_scan_listener_pids(replica, host), SCAN_LISTENER)


def list_scan_listener_pids(replica: Replica, host: str) -> list[int]:
    """List the PIDs of a node's SCAN listener, as seen from the Docker host."""
    pids = processes.list_server_pids(replica, host)
    return [pid for pid in pids if " -m lab.services.scan " in processes.read_process_command_line(pid)]


FAULTS = (
    _make_connect_string_fault(
        f"s/HOST=[^)]*/HOST=$({SCRIPT.command('active_vip_name')})/",
        f'-v "{SCAN_NAME}|db-vip|$service_address|${{scan// /|}}|a-vip.*b-vip|b-vip.*a-vip|${{vips/ /.*}}"',
        name="connect-string-one-node",
        description=_("the application's connect string names only the active node's VIP: it fails after a failover"),
        symptom="connect-string-weak:one-node",
    ),
    _make_connect_string_fault(
        "s/SERVICE_NAME=[^)]*/SID=XE/",
        "'[(] *SID *='",
        name="connect-string-sid",
        description=_("the application's connect string names a SID, which the SCAN listener refuses"),
        symptom="connect-string-weak:sid",
    ),
    _make_connect_string_fault(
        "s/([A-Z_]*CONNECT_TIMEOUT=[^)]*)//g",
        "-v CONNECT_TIMEOUT",
        name="connect-string-no-timeout",
        description=_("the application's connect string has no connect time-out"),
        symptom="connect-string-weak:no-connect-timeout",
    ),
    ShellFault(
        fits=("appserver",),
        inject=SCRIPT.command("hide_further_scan_addresses"),
        heal=f'{SCRIPT.command("restore_hosts")} "$scan"',
        shows=f"[ $(getent -s files hosts {SCAN_NAME} | wc -l) = 1 ] && getent -s files hosts {SCAN_NAME}",
        name="scan-one-address",
        description=_("the SCAN name is one line in the server's hosts file, so only one address is tried"),
        symptom=f"name-resolves-wrongly:{SCAN_NAME}",
    ),
    ShellFault(
        fits=("appserver",),
        inject=SCRIPT.command("hide_passive_vip"),
        heal=f'{SCRIPT.command("restore_hosts")} "$vips"',
        shows=SCRIPT.command("list_unnamed_vips"),
        name="vip-name-unknown",
        description=_("the server does not know the name of the passive node's VIP: it fails after a failover"),
        symptom="name-resolves-wrongly:*-vip",
    ),
    make_packet_drop_fault(
        "inet whitelist",
        f"{OUTPUT} ip daddr $passive_vip",
        setup_script=f"passive_vip=$({SCRIPT.command('passive_vip')})",
        fits="appserver",
        restore="""printf 'nft %q' "$(nft list table inet whitelist)" """,
        name="vip-blocked",
        description=_("a firewall keeps the server from reaching the passive node's VIP: it fails after a failover"),
        symptom="vip-unreachable",
    ),
    make_packet_drop_fault(
        "inet perimeter",
        f"{OUTPUT} ip daddr ${{scan%% *}}",
        fits="appserver",
        name="scan-address-blocked",
        description=_("a firewall drops the server's packets to the first SCAN address"),
        symptom="scan-listener-unreachable",
    ),
    make_packet_drop_fault(
        "inet stateful",
        f"{INPUT} tcp dport {{ $ports }}",
        f"{OUTPUT} tcp sport {{ $ports }}",
        setup_script=f"ports=$({SCRIPT.command('session_ports')})",
        fits="appserver",
        name="sessions-dropped",
        description=_("a firewall forgets the server's open database sessions: their calls hang, but new ones work"),
        symptom="dead-connections",
    ),
    ShellFault(
        name="vip-not-returned",
        description=_("the server's VIP moved to the other node, and is set to stay there"),
        symptom="vip-moved",
        fits=("dbserver",),
        cluster=True,
        inject=SCRIPT.command("move_vip_for_good"),
        heal=f"{VIP_RESOURCE} --clear --node $node; {VIP_RESOURCE} --meta --delete-parameter resource-stickiness",
        shows=f"{VIP_RESOURCE} --meta --get-parameter resource-stickiness | grep -q INF && {VIP_RESOURCE} --locate",
    ),
    KillScanListenerFault(
        name="kill-scan-listener",
        description=_("{} crashes").format(SCAN_LISTENER),
        symptom="resource-failed:scan-listener*",
        fits=("dbserver",),
        mended_by=RepairerRole.SYSTEM,
    ),
    HangScanListenerFault(
        name="hang-scan-listener",
        description=_("{} hangs and answers nothing").format(SCAN_LISTENER),
        symptom="resource-failed:scan-listener*",
        fits=("dbserver",),
        mended_by=RepairerRole.SYSTEM,
    ),
)
