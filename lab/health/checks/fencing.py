"""Checks of fencing: could each node switch off the other one, and no other server?"""

import re
from urllib.parse import urlsplit
from xml.etree.ElementTree import Element

from lab.core.problems import Code
from lab.health.check import (
    ONE_NODE,
    PACEMAKER,
    PAIR,
    Check,
    HealthCheckAborted,
    Problems,
    require_inventory_value,
)
from lab.health.checks.failover import find_node_to_replace
from lab.health.needed import READ_RULES
from lab.health.parameters import read_parameters
from lab.health.server import NOT_FOUND, HealthCheckTarget

LIST_FENCE_DEVICES = "stonith_admin --output-as=xml --list %s"  # docs/how-to/real-servers.md allows it in sudoers
HTTPS_PORT = 443
SELECTS_A_SERVER = {"plug", "port", "pcmk_host_map"}  # of a power switch or a hypervisor, which serves several


@Check(PAIR, [ONE_NODE], cluster=PACEMAKER, name="fencing")
def check_fence_agent_reads_power(server: HealthCheckTarget) -> Problems:
    """Check that this node's fence agent can read the other node's power state.

    `stonith_admin --query` cannot do this: it exits with 0 even if the agent fails (Pacemaker 2.1.5).
    """
    if server.has_both_nodes_online and (
        status := server.run(require_inventory_value(server.described.fence_test, "fence_test"), root=True).rc
    ):
        if status != NOT_FOUND:
            yield Code.CANNOT_FENCE()
        elif "fence_test" in server.described.model_fields_set:
            yield Code.NOT_ASKED("fence_test", Code.PATH_MISSING(server.described.fence_test).text)
        else:
            yield Code.NOT_DESCRIBED("fence_test")


@Check(PAIR, [ONE_NODE], cluster=PACEMAKER, name="failover_fencing")
def check_fencer_has_device_for_active_node(server: HealthCheckTarget) -> Problems:
    """Check that Pacemaker's fencer could use a device against the active node, or all devices of a fencing level."""
    active = find_node_to_replace(server)
    if not active:
        return
    devices = set()
    for peer in server.reachable_servers_in_same_group:
        if peer.name != active:
            devices |= _list_fence_devices(peer, active)
    if not devices:
        yield Code.FAILOVER_WITHOUT_FENCING(active)
        return
    levels = [
        set(re.split(r"[,\s]+", level.attrib["devices"]))
        for level in server.ask_for_xml(READ_RULES).iter("fencing-level")
        if _is_level_for_node(server.cluster_status_xml, level, active)
    ]
    if levels and not any(level <= devices for level in levels):
        yield Code.FAILOVER_WITHOUT_FENCING(active)


@Check(PAIR, [ONE_NODE], cluster=PACEMAKER, name="fence_targets")
def check_fence_devices_reach_their_node(server: HealthCheckTarget) -> Problems:
    """Check that each fence device with an address reaches the BMC of the node that it is to switch off."""
    if server.has_both_nodes_online:
        for node in server.site:
            if node.described.group in PAIR and node is not server:
                yield from _compare_devices_with_bmc(server, node)


def _compare_devices_with_bmc(server: HealthCheckTarget, node: HealthCheckTarget) -> Problems:
    parameters = read_parameters(server)
    is_shown = False
    undecided = []
    for device in sorted(_list_fence_devices(server, node.name)):
        settings = parameters[device]
        if not (address := settings.get("ip") or settings.get("ipaddr")):
            continue  # it fences by the node's name, as through the storage
        reached = [peer.name for peer in server.site if _is_bmc(server, address, settings, peer.described.bmc)]
        if node.name in reached:
            is_shown = True
        elif server.name in reached:
            yield Code.FENCES_SURVIVOR(device, node.name, server.name)
        elif not reached and (SELECTS_A_SERVER & settings.keys() or not node.described.bmc):
            undecided.append(device)
        else:
            found = reached[0] if reached else address + settings.get("systems_uri", "")
            yield Code.FENCES_OTHER_SERVER(device, node.name, found, node.described.bmc)
    if undecided and not is_shown:
        yield Code.FENCE_TARGET_NOT_KNOWN(", ".join(undecided))


def _is_bmc(server: HealthCheckTarget, address: str, settings: dict[str, str], bmc: str) -> bool:
    """Tell whether a device's settings lead to a described BMC. A name is resolved on the node, as the agent does."""
    url = urlsplit(bmc)
    if not url.hostname or _resolve(server, address).isdisjoint(_resolve(server, url.hostname)):
        return False
    if "systems_uri" not in settings:  # another protocol than Redfish, with its own port
        return True
    is_same_port = settings.get("ipport", str(HTTPS_PORT)) == str(url.port or HTTPS_PORT)
    return is_same_port and settings["systems_uri"].strip("/").lower() == url.path.strip("/").lower()


def _resolve(server: HealthCheckTarget, name: str) -> set[str]:
    lines = [] if re.fullmatch(r"[\d.]+", name) else server.run("getent ahosts %s", name).stdout.splitlines()
    return {name.lower(), *(line.split()[0] for line in lines)}


def _list_fence_devices(server: HealthCheckTarget, target: str) -> set[str]:
    """Return the devices with which this node's fencer could fence `target`."""
    devices = server.ask_for_xml(LIST_FENCE_DEVICES, target).find("*[@count]")
    if devices is None:
        raise HealthCheckAborted(Code.ANSWER_NOT_UNDERSTOOD("stonith_admin"))
    return {device.text or "" for device in devices}


def _is_level_for_node(cluster: Element, level: Element, node: str) -> bool:
    """Tell whether a fencing level selects a node: by its name, by a pattern, or by a node attribute."""
    if pattern := level.get("target-pattern"):
        return bool(re.search(pattern, node))
    if name := level.get("target-attribute"):
        attributes = cluster.findall(f"node_attributes/node[@name='{node}']/attribute[@name='{name}']")
        return any(attribute.get("value") == level.get("target-value") for attribute in attributes)
    return level.get("target") == node
