"""Multicast within a lab's network, which keepalived uses by default.

Docker's firewall drops every packet of an internal network whose destination is outside the subnet, multicast too.
Where the rule cannot be set, two servers may both take the client address, and `lab status` reports that.
"""

import re
import subprocess
from pathlib import Path

CHAIN = "DOCKER-USER"
RULE = "-d 224.0.0.0/4 -i {0} -o {0} -j ACCEPT"  # nothing leaves the bridge


def allow_multicast(network_id: str) -> None:
    """Let the servers of this Docker network reach each other by multicast."""
    rule = RULE.format(f"br-{network_id[:12]}")
    if rule not in _run_iptables("-S"):
        _run_iptables("-I", rule)


def remove_rules_of_removed_networks() -> None:
    """Remove what `allow_multicast` has added for networks that no longer exist."""
    for bridge, _same in re.findall(RULE.format("(br-[0-9a-f]{12})"), _run_iptables("-S")):
        if not Path("/sys/class/net", bridge).exists():
            _run_iptables("-D", RULE.format(bridge))


def _run_iptables(action: str, rule: str = "") -> str:
    try:
        command = ["iptables", "--wait", action, CHAIN, *rule.split()]
        return subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, text=True).stdout
    except FileNotFoundError:
        return ""
