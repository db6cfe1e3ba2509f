"""Switching the running cluster to a timing profile, and back.

A profile is a block at the end of corosync.conf, so a node that reboots keeps it. A file in the lab's state folder
records that the block may be there, so that the next command can remove it if this one is killed.
"""

import re
from pathlib import Path

from lab.core.errors import StepFailed
from lab.core.shell import ShellScript
from lab.core.text import _
from lab.core.timing import TimingProfile
from lab.core.wait import deliberate_sleep, wait_until
from lab.replica.handle import Replica

CONFIGURATION = "/etc/corosync/corosync.conf"
BEGIN, END = "# BEGIN timing profile", "# END timing profile"
PAUSE_TIMER_S = TimingProfile.RAC.misscount_s / 5  # until this old timer expires, Corosync ignores membership messages
RELOAD = ShellScript(__file__, "reload_corosync.sh")
RELOAD_TIMEOUT_S = 90.0  # Corosync reloads nothing while it waits for a silent node


def apply_timing_profile(replica: Replica, profile: TimingProfile) -> None:
    """Make both nodes of a healthy cluster use a timing profile, without a restart. Raises LabError."""
    if profile is TimingProfile.DEFAULT:
        return
    block = format_profile_block(profile, _read_running_totem_settings(replica, _node_names(replica)[0]))
    _marker_file(replica).touch()
    _edit_block_and_reload(replica, "d", append=block)
    confirm_timing_profile(replica, profile)


def confirm_timing_profile(replica: Replica, profile: TimingProfile) -> None:
    """Raise StepFailed unless the running Corosync of each node has the token time-out that the profile sets."""
    for node in _node_names(replica) if profile.misscount_s else ():
        if (token := _read_running_totem_settings(replica, node)["token"]) != profile.misscount_s * 1000:
            raise StepFailed(
                _("Corosync does not run with the timing profile {}").format(profile),
                where=f"{node}: token {token}",
                todo=_("See `lab status`, or run `lab reset`"),
            )


def restore_default_timing(replica: Replica) -> list[str]:
    """Remove a timing profile from both nodes, which must be powered on. Raises LabError.

    Return a line that says so, or an empty list if no profile had been applied.
    """
    if not _marker_file(replica).exists():
        return []
    # The token goes first. Corosync 3.1.7 derives the ping times from the token that it had before the reload, so with
    # a single reload the pings would pause, both rings would go down, and a node would be fenced.
    _edit_block_and_reload(replica, "{/^token:/d}")
    deliberate_sleep(PAUSE_TIMER_S)
    _edit_block_and_reload(replica, "d")
    _marker_file(replica).unlink()
    return [_("restored the cluster's own time-outs")]


def format_profile_block(profile: TimingProfile, running: dict[str, int]) -> str:
    """Return the lines for corosync.conf that lengthen the token time-out and nothing else.

    Corosync derives its retransmission time and knet's ping times from the token. They keep their `running` values.
    Otherwise one lost packet would stop the cluster for 7 seconds, and one broken ring for 15.
    """
    lines = [
        BEGIN,
        "totem {",
        f"token: {profile.misscount_s * 1000}",
        f"token_retransmit: {running['token_retransmit']}",
    ]
    for link in sorted({name.split(".")[1] for name in running if name.startswith("interface.")}):
        pings = (
            f"{name}: {running[f'interface.{link}.{name}']}" for name in ("knet_ping_interval", "knet_ping_timeout")
        )
        lines += ["interface {", f"linknumber: {link}", *pings, "}"]
    return "\n".join([*lines, "}", END, ""])


def _edit_block_and_reload(replica: Replica, sed_command: str, append: str = "") -> None:
    """Edit the block on both nodes, and wait until each Corosync that runs has the token time-out of its file."""
    write = f"""sed -i '/^{BEGIN}/,/^{END}/{sed_command}' {CONFIGURATION} && printf %s "$0" >>{CONFIGURATION}"""
    for node in _node_names(replica):
        replica.exec(node, ["sh", "-c", write, append])
    wait_until(
        lambda: [replica.exec(node, RELOAD.argv(CONFIGURATION)) for node in _node_names(replica)],
        RELOAD_TIMEOUT_S,
        _("Corosync to reload its time-outs"),
    )


def _read_running_totem_settings(replica: Replica, node: str) -> dict[str, int]:
    output = replica.exec(node, ["corosync-cmapctl", "runtime.config.totem."]).stdout
    return {name: int(value) for name, value in re.findall(r"totem\.(\S+) \(u32\) = (\d+)", output)}


def _node_names(replica: Replica) -> list[str]:
    return [host.name for host in replica.topology.group("dbservers")]


def _marker_file(replica: Replica) -> Path:
    return replica.settings.state / "timing-profile-applied"
