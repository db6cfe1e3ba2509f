"""Checks of Pacemaker and Corosync: is the service up, and could the other node take it over?"""

from __future__ import annotations

import re
from contextlib import suppress
from datetime import datetime
from xml.etree.ElementTree import Element

from lab.core.problems import Code
from lab.core.terms import translate_status_word
from lab.replica.health.check import ARRAY, ONE_NODE, PAIR, Check, Problems, require_inventory_value
from lab.replica.health.needed import (
    INFINITY,
    READ_RULES,
    SERVICE_CHECK,
    is_needed,
    list_fence_devices,
    list_service_resources,
    warn_unless_needed,
)
from lab.replica.health.server import HealthCheckTarget

NODES = 2
VOTES = re.compile(r"^(Nodes|Expected votes|Total votes): +(\d+)", re.MULTILINE)
NOT_FOUND = 127  # the shell's exit status
ACTION_SUFFIX = re.compile(r"_(migrate_)?[a-z-]+_\d+$")  # as in database_monitor_1000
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
    if not list_fence_devices(cluster):
        yield Code.NO_FENCE_DEVICE()
    for resource in cluster.findall("resources//resource"):
        name = resource.attrib["id"]
        if resource.get("managed") == "false" and not in_maintenance:
            yield warn_unless_needed(server, name, Code.RESOURCE_UNMANAGED(name))
        if resource.get("role") not in RUNNING_ROLES and not _runs_on_every_online_node(cluster, name):
            yield warn_unless_needed(server, name, Code.RESOURCE_STOPPED(name))
        if resource.get("failed") == "true":
            yield warn_unless_needed(server, name, Code.RESOURCE_FAILED(name))
    for node in (item.attrib["name"] for item in cluster.findall("nodes/node[@online='true'][@standby='false']")):
        if cluster.findall(f"resources/resource[@id='vip-{node}']/node[@name!='{node}']"):
            yield Code.VIP_MOVED(node, host=node)
    yield from _find_bans(server)
    for failure in cluster.iter("failure"):
        action = failure.attrib["op_key"]
        problem = Code.RESOURCE_FAILED(action, host=failure.get("node", ""))
        yield warn_unless_needed(server, ACTION_SUFFIX.sub("", action), problem)


def _find_bans(server: HealthCheckTarget) -> Problems:
    """Report the bans that keep a needed resource off the pair. Where others run is the hospital's own choice."""
    cluster = server.cluster_status_xml
    nodes = {node.get("name") for node in cluster.findall("nodes/node")}
    pair = {peer.name for peer in server.site if peer.described.group in PAIR and peer.name in nodes}
    for ban in cluster.iter("ban"):
        resource = ban.attrib["resource"]
        node = ban.attrib["node"]
        if resource in list_fence_devices(cluster) and not ban.attrib["id"].startswith("cli-ban-"):
            continue  # it is kept off the node that it fences
        is_third_node = len(pair) >= NODES and node not in pair
        if not is_third_node and is_needed(server, resource):
            yield Code.RESOURCE_BANNED(resource, node, host=node)


@Check(PAIR, [ONE_NODE], name="agents")
def check_agent_scripts_exist(server: HealthCheckTarget) -> Problems:
    """Check that all resource agent and fence agent scripts that Pacemaker uses exist on this node."""
    folders = {"ocf": "/usr/lib/ocf/resource.d", "stonith": "/usr/sbin"}
    for resource in server.cluster_status_xml.iter("resource"):
        standard, *names = re.split(":+", resource.attrib["resource_agent"])  # such as ocf:heartbeat:IPaddr2
        if standard in folders and "/" not in names[-1]:  # external/ipmi and its kin are plug-ins
            path = "/".join([folders[standard], *names])
            if not server.run("find -L %s -perm /111 -size +0", path).stdout:
                yield warn_unless_needed(server, resource.attrib["id"], Code.AGENT_MISSING(path))


@Check(PAIR, [ONE_NODE], name="monitors")
def check_resources_are_monitored(server: HealthCheckTarget) -> Problems:
    """Report each resource of the service that runs without a monitor, so that its failure would go unnoticed."""
    cluster = server.cluster_status_xml
    for name in (*list_service_resources(server), *([SERVICE_CHECK] if server.replica else [])):
        # An unmanaged resource has no monitor either, and is reported as unmanaged.
        for node in cluster.findall(f"resources//resource[@id='{name}'][@role='Started'][@managed='true']/node"):
            if not server.list_monitor_intervals(name, node.attrib["name"]):
                yield Code.MONITOR_OFF(name)


@Check(PAIR, [ONE_NODE], name="constraints")
def check_no_resource_pinned_to_node(server: HealthCheckTarget) -> Problems:
    """Check that no location constraint pins a needed resource to a node, as happens after `crm_resource --move`."""
    cluster = server.cluster_status_xml
    for location in server.ask_for_xml(READ_RULES).iter("rsc_location"):
        node = _find_pinned_node(location)
        for resource in _list_located_resources(cluster, location) if node else ():
            if resource not in list_fence_devices(cluster) and is_needed(server, resource):
                yield Code.RESOURCE_PINNED(resource, node, host=node)


def _list_located_resources(cluster: Element, location: Element) -> list[str]:
    """List the resources that a location constraint names: by id, by a pattern, or in sets."""
    if pattern := location.get("rsc-pattern"):
        names = (item.attrib["id"] for item in cluster.findall("resources/*"))
        return [name for name in names if bool(re.search(pattern.removeprefix("!"), name)) != pattern.startswith("!")]
    return [member.attrib["id"] for member in location.iter("resource_ref")] or [location.attrib["rsc"]]


def _find_pinned_node(location: Element) -> str:
    """Return the node to which a location constraint gives the score INFINITY, also by a rule; or else ""."""
    if location.get("score") in INFINITY:
        return location.get("node", "")
    for rule in location.iterfind("rule"):
        nodes = rule.findall("expression[@attribute='#uname'][@operation='eq']")
        has_expired = any(map(_has_ended, rule.iterfind("date_expression[@end]")))
        if rule.get("score") in INFINITY and len(nodes) == 1 and not has_expired:
            return nodes[0].attrib["value"]
    return ""


def _has_ended(period: Element) -> bool:
    """Tell whether a rule's `end` is past. Pacemaker keeps a move's constraint after its lifetime."""
    with suppress(ValueError):
        end = re.sub(r" (?=[-+Z])", "", period.attrib["end"])  # it writes a space before the time zone
        return datetime.fromisoformat(end).timestamp() < datetime.now().timestamp()
    return False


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
        if status != NOT_FOUND:
            yield Code.CANNOT_FENCE()
        elif "fence_test" in server.described.model_fields_set:
            yield Code.NOT_ASKED("fence_test", Code.PATH_MISSING(server.described.fence_test).text)
        else:
            yield Code.NOT_DESCRIBED("fence_test")


def _has_both_nodes_online(server: HealthCheckTarget) -> bool:
    return len(server.cluster_status_xml.findall("nodes/node[@online='true']")) >= NODES


def _runs_on_every_online_node(cluster: Element, name: str | None) -> bool:
    """Return whether a cloned resource lacks only the instances of offline nodes, which another check reports."""
    instances = cluster.findall(f"resources/clone//resource[@id='{name}']")
    running = sum(instance.get("role") in RUNNING_ROLES for instance in instances)
    return running >= max(1, len(cluster.findall("nodes/node[@online='true']")))
