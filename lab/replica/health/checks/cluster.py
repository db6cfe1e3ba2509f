"""Checks of Pacemaker and Corosync: is the service up, and could the other node take it over?"""

from __future__ import annotations

import re
from xml.etree.ElementTree import Element, fromstring

from lab.core.problems import Code
from lab.core.terms import translate_status_word
from lab.replica.health.check import ARRAY, ONE_NODE, PAIR, Check, Problems, require_inventory_value
from lab.replica.health.server import HealthCheckTarget

NODES = 2
VOTES = re.compile(r"^(Nodes|Expected votes|Total votes): +(\d+)", re.MULTILINE)
NO_MATCH, NOT_FOUND = 105, 127  # exit statuses of cibadmin, and of the shell
RUNNING_ROLES = ("Started", "Promoted", "Unpromoted", "Master", "Slave")
# XPath in crm_mon's output -> the problem.
SUMMARY = {
    "cluster_options[@stonith-enabled='false']": Code.FENCING_OFF,
    "cluster_options[@maintenance-mode='true']": Code.MAINTENANCE_MODE,
    "cluster_options[@no-quorum-policy='ignore']": Code.QUORUM_IGNORED,
    "cluster_options[@stop-all-resources='true']": Code.ALL_STOPPED,
}
OF_A_NODE = {
    "nodes/node[@online='false']": Code.NODE_OFFLINE,
    # The resource agent service_check sets these attributes.
    "node_attributes/node/attribute[@name='reach'][@value='0']/..": Code.LAN_UNREACHABLE,
    "node_attributes/node/attribute[@name='no_answer']/..": Code.NODE_GETS_NO_ANSWER,
    "node_attributes/node/attribute[@name='unserved']/..": Code.NODE_DID_NOT_SERVE,
}


@Check(PAIR, [ONE_NODE, ARRAY], name="service")
def check_quorum_and_db_resources(server: HealthCheckTarget) -> Problems:
    """Check that the cluster has quorum, and runs each resource of the database on exactly one node."""
    if not server.cluster_status_xml.findall("summary/current_dc[@with_quorum='true']"):
        yield Code.NO_QUORUM()
    for name in server.described.cluster_resources:
        resource = server.cluster_status_xml.find(f"resources//resource[@id='{name}']")
        if resource is None:
            yield Code.RESOURCE_MISSING(name)
        elif resource.get("role") != "Started":
            yield Code.RESOURCE_STOPPED(name)
        elif len(resource.findall("node")) > 1:
            yield Code.RESOURCE_TWICE(name)


@Check(PAIR, [ONE_NODE], quick=True, name="nodes")
def check_both_nodes_online(server: HealthCheckTarget) -> Problems:
    """Check that both Pacemaker nodes are online and able to run the database.

    Also report cluster options that prevent a safe failover, such as disabled fencing.
    """
    cluster = server.cluster_status_xml
    yield from (code() for path, code in SUMMARY.items() if cluster.findall(f"summary/{path}"))
    if len(cluster.findall("nodes/node")) < NODES:
        yield Code.CLUSTER_TOO_SMALL()
    for path, code in OF_A_NODE.items():
        if code is Code.NODE_GETS_NO_ANSWER and not server.in_primary_site:
            continue  # a standby refuses clients on purpose
        yield from (code(node.get("name"), host=node.attrib["name"]) for node in cluster.findall(path))
    for state in ("standby", "maintenance", "unclean", "pending"):
        for node in cluster.findall(f"nodes/node[@{state}='true']"):
            yield Code.NODE_STATE(translate_status_word(state), node.get("name"), host=node.attrib["name"])


@Check(PAIR, [ONE_NODE], quick=True, name="resources")
def check_pacemaker_resources(server: HealthCheckTarget) -> Problems:
    """Report Pacemaker resources that are stopped, unmanaged, failed or banned from a node.

    Also report a cluster that has no fence device, and a VIP that has not returned to its node.
    """
    cluster = server.cluster_status_xml
    in_maintenance = cluster.findall("summary/cluster_options[@maintenance-mode='true']")
    fence_devices = {name for name, agent in _map_resources_to_agents(cluster).items() if agent[0] == "stonith"}
    if not fence_devices:
        yield Code.NO_FENCE_DEVICE()
    for resource in cluster.findall("resources//resource"):
        if resource.get("managed") == "false" and not in_maintenance:
            yield Code.RESOURCE_UNMANAGED(resource.get("id"))
        if resource.get("role") not in RUNNING_ROLES and not _runs_on_every_online_node(cluster, resource.get("id")):
            yield Code.RESOURCE_STOPPED(resource.get("id"))
        if resource.get("failed") == "true":
            yield Code.RESOURCE_FAILED(resource.get("id"))
    for node in (item.attrib["name"] for item in cluster.findall("nodes/node[@online='true'][@standby='false']")):
        if cluster.findall(f"resources/resource[@id='vip-{node}']/node[@name!='{node}']"):
            yield Code.VIP_MOVED(node, host=node)
    for ban in cluster.iter("ban"):
        if ban.get("resource") not in fence_devices or ban.attrib["id"].startswith("cli-ban-"):
            yield Code.RESOURCE_BANNED(ban.get("resource"), ban.get("node"), host=ban.attrib["node"])
    for failure in cluster.iter("failure"):
        yield Code.RESOURCE_FAILED(failure.get("op_key"), host=failure.get("node", ""))


@Check(PAIR, [ONE_NODE], name="agents")
def check_agent_scripts_exist(server: HealthCheckTarget) -> Problems:
    """Check that all resource agent and fence agent scripts that Pacemaker uses exist on this node."""
    folders = {"ocf": "/usr/lib/ocf/resource.d", "stonith": "/usr/sbin"}
    for standard, *names in _map_resources_to_agents(server.cluster_status_xml).values():
        if standard in folders and "/" not in names[-1]:  # external/ipmi and its kin are plug-ins
            path = "/".join([folders[standard], *names])
            if not server.run("find -L %s -perm /111 -size +0", path).stdout:
                yield Code.AGENT_MISSING(path)


@Check(PAIR, [ONE_NODE], name="monitors")
def check_resource_monitors_enabled(server: HealthCheckTarget) -> Problems:
    """Report each Pacemaker resource operation, such as `monitor`, that is configured as disabled."""
    for operation in _read_pacemaker_config_elements(server, "op"):
        if operation.get("enabled", "").lower() in ("false", "no", "off", "n", "0"):
            yield Code.MONITOR_OFF(operation.get("id"))


@Check(PAIR, [ONE_NODE], name="constraints")
def check_no_resource_pinned_to_node(server: HealthCheckTarget) -> Problems:
    """Check that no location constraint pins a resource to a node, as happens after `crm_resource --move`."""
    for location in _read_pacemaker_config_elements(server, "rsc_location"):
        is_fence_device = (
            _map_resources_to_agents(server.cluster_status_xml).get(location.get("rsc", ""), [""])[0] == "stonith"
        )
        if location.get("score") in ("INFINITY", "+INFINITY") and not is_fence_device:
            yield Code.RESOURCE_PINNED(location.get("rsc"), location.get("node"), host=location.get("node", ""))


@Check(PAIR, [ONE_NODE], name="quorum_device")
def check_quorum_device_votes(server: HealthCheckTarget) -> Problems:
    """Report a problem if Corosync expects a vote from a quorum device but does not receive that vote."""
    nodes_configured = len(server.cluster_status_xml.findall("nodes/node"))
    output = server.run("corosync-quorumtool -s", root=True).stdout  # its exit status differs between versions
    votes = {name: int(number) for name, number in VOTES.findall(output)}
    if votes["Expected votes"] > nodes_configured and votes["Total votes"] <= votes["Nodes"]:
        yield Code.QUORUM_DEVICE_LOST()


@Check(PAIR, [ONE_NODE], name="rings")
def check_corosync_links(server: HealthCheckTarget) -> Problems:
    """Check that every Corosync link reaches the other node."""
    if _has_both_nodes_online(server):
        for link in server.read_command_output("corosync-cfgtool -s", root=True).split("LINK ID ")[1:]:
            if re.search("disconnected|link connected:0", link):
                yield Code.RING_DOWN(link.split()[0])


@Check(PAIR, [ONE_NODE], name="fencing")
def check_fence_agent_reads_power(server: HealthCheckTarget) -> Problems:
    """Check that this node's fence agent can read the other node's power state.

    `stonith_admin --query` cannot do this: it exits with 0 even if the agent fails (Pacemaker 2.1.5).
    """
    if _has_both_nodes_online(server) and (
        status := server.run(require_inventory_value(server.described.fence_test, "fence_test"), root=True).rc
    ):
        yield Code.NOT_DESCRIBED("fence_test") if status == NOT_FOUND else Code.CANNOT_FENCE()


def _has_both_nodes_online(server: HealthCheckTarget) -> bool:
    return len(server.cluster_status_xml.findall("nodes/node[@online='true']")) >= NODES


def _runs_on_every_online_node(cluster: Element, name: str | None) -> bool:
    """Return whether a cloned resource lacks only the instances of offline nodes, which another check reports."""
    instances = cluster.findall(f"resources/clone//resource[@id='{name}']")
    running = sum(instance.get("role") in RUNNING_ROLES for instance in instances)
    return running >= max(1, len(cluster.findall("nodes/node[@online='true']")))


def _map_resources_to_agents(cluster: Element) -> dict[str, list[str]]:
    """Map each Pacemaker resource id to the parts of its agent's name, such as [ocf, heartbeat, IPaddr2]."""
    return {item.attrib["id"]: re.split(":+", item.attrib["resource_agent"]) for item in cluster.iter("resource")}


def _read_pacemaker_config_elements(server: HealthCheckTarget, tag: str) -> list[Element]:
    """Return the XML elements named `tag` from Pacemaker's configuration (the CIB).

    Only these elements are queried, because the full configuration contains fencing passwords.
    """
    query = f"cibadmin --query --xpath //{tag}"
    if not _map_resources_to_agents(server.cluster_status_xml) or server.run(query, root=True).rc == NO_MATCH:
        return []
    return list(fromstring(server.read_command_output(query, root=True)).iter(tag))
