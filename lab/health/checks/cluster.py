"""Checks of Pacemaker and Corosync: is the service up, and could the other node take it over?"""

import re
from dataclasses import replace
from xml.etree.ElementTree import Element

from lab.core.problems import Code
from lab.core.terms import translate_status_word
from lab.core.text import labelled
from lab.health.check import ARRAY, ONE_NODE, PACEMAKER, PAIR, Check, HealthCheckAborted, Problems
from lab.health.needed import (
    SERVICE_CHECK,
    as_warning,
    describe_resources_apart,
    is_needed,
    list_fence_devices,
    list_service_resources,
    warn_unless_needed,
)
from lab.health.server import HealthCheckTarget

NODES = 2
VOTES = re.compile(r"^(Nodes|Expected votes|Total votes): +(\d+)", re.MULTILINE)
ACTION_SUFFIX = re.compile(r"_(migrate_)?[a-z-]+_\d+$")  # as in database_monitor_1000
RUNNING_ROLES = ("Started", "Promoted", "Unpromoted", "Master", "Slave")
# `crm_mon` hides these attributes. docs/how-to/real-servers.md allows exactly this command in sudoers.
HEALTH_SETTINGS = '//nvpair[contains(@name,"health")][not(ancestor::resources)]'
READ_HEALTH = f"cibadmin --query --no-children --xpath '//node|//node_state|{HEALTH_SETTINGS}'"
RED = ("red", "-infinity")
BANNING_HEALTH = {"migrate-on-red": RED, "only-green": (*RED, "yellow")}  # by node-health-strategy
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


@Check(PAIR, [ONE_NODE, ARRAY], cluster=PACEMAKER, name="service")
def check_quorum_and_db_resources(server: HealthCheckTarget) -> Problems:
    """Check that the cluster has quorum, and runs the database and its resources once, on the same node."""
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
    if apart := describe_resources_apart(server.cluster_status_xml, server.described.cluster_resources):
        yield Code.RESOURCES_APART(apart)


@Check(PAIR, [ONE_NODE], quick=True, cluster=PACEMAKER, name="nodes")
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


@Check(PAIR, [ONE_NODE], cluster=PACEMAKER, name="node_health")
def check_health_attributes(server: HealthCheckTarget) -> Problems:
    """Check that no health attribute, such as `#health-disk`, keeps resources off a node.

    A red one is a warning if the cluster's strategy does not ban its node. The simulation then shows its effect.
    """
    colours = {node.attrib["name"]: node.get("health") for node in server.cluster_status_xml.findall("nodes/node")}
    if set(colours.values()) == {"green"}:
        return
    try:
        strategy, attributes = _read_health_attributes(server)
    except HealthCheckAborted as stopped:
        for node, colour in colours.items():
            if colour in ("red", "yellow"):  # before Pacemaker 2.1.3, `crm_mon` shows no colour
                yield as_warning(Code.NODE_HEALTH("#health*", node, colour, host=node))
                yield stopped.problem
        return
    for (node, name), value in attributes.items():
        problem = Code.NODE_HEALTH(name, node, value, host=node)
        if value.lower() in BANNING_HEALTH.get(strategy, ()):
            yield as_warning(problem) if _is_third_node(server, node) else problem
        elif value.lower() in RED:
            yield as_warning(problem)


def _read_health_attributes(server: HealthCheckTarget) -> tuple[str, dict[tuple[str, str], str]]:
    """Return the cluster's `node-health-strategy`, and each health attribute's value by node and name."""
    strategy = "none"
    node = ""
    attributes = {}
    for element in server.ask_for_xml(READ_HEALTH).iter():  # each attribute follows its node
        node = element.get("uname", node)
        name = element.get("name", "")
        if name == "node-health-strategy":
            strategy = element.get("value", "").lower()
        elif name.startswith("#health"):
            attributes[node, name] = element.get("value", "")
    return strategy, attributes


@Check(PAIR, [ONE_NODE], quick=True, cluster=PACEMAKER, name="resources")
def check_pacemaker_resources(server: HealthCheckTarget) -> Problems:
    """Check that no needed resource is stopped, unmanaged, failed or banned from a node.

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
        if reason := failure.get("exitreason"):
            problem = replace(problem, text=labelled(problem.text, reason))
        yield warn_unless_needed(server, ACTION_SUFFIX.sub("", action), problem)


def _find_bans(server: HealthCheckTarget) -> Problems:
    """Report the bans that keep a needed resource off the pair. Where others run is the hospital's own choice."""
    cluster = server.cluster_status_xml
    for ban in cluster.iter("ban"):
        resource = ban.attrib["resource"]
        node = ban.attrib["node"]
        if resource in list_fence_devices(cluster) and not ban.attrib["id"].startswith("cli-ban-"):
            continue  # it is kept off the node that it fences
        if not _is_third_node(server, node) and is_needed(server, resource):
            yield Code.RESOURCE_BANNED(resource, node, host=node)


def _is_third_node(server: HealthCheckTarget, name: str) -> bool:
    """Tell whether a node of the cluster is known to be neither of the described pair."""
    nodes = {node.get("name") for node in server.cluster_status_xml.findall("nodes/node")}
    pair = {peer.name for peer in server.site if peer.described.group in PAIR and peer.name in nodes}
    return len(pair) >= NODES and name not in pair


@Check(PAIR, [ONE_NODE], cluster=PACEMAKER, name="agents")
def check_agent_scripts_exist(server: HealthCheckTarget) -> Problems:
    """Check that all resource agent and fence agent scripts that Pacemaker uses exist on this node."""
    folders = {"ocf": "/usr/lib/ocf/resource.d", "stonith": "/usr/sbin"}
    for resource in server.cluster_status_xml.iter("resource"):
        standard, *names = re.split(":+", resource.attrib["resource_agent"])  # such as ocf:heartbeat:IPaddr2
        if standard in folders and "/" not in names[-1]:  # external/ipmi and its kin are plug-ins
            path = "/".join([folders[standard], *names])
            if not server.run("find -L %s -perm /111 -size +0", path).stdout:
                yield warn_unless_needed(server, resource.attrib["id"], Code.AGENT_MISSING(path))


@Check(PAIR, [ONE_NODE], cluster=PACEMAKER, name="monitors")
def check_resources_are_monitored(server: HealthCheckTarget) -> Problems:
    """Check that each resource of the service has a monitor, so that its failure would be noticed."""
    cluster = server.cluster_status_xml
    for name in (*list_service_resources(server), *([SERVICE_CHECK] if server.replica else [])):
        # An unmanaged resource has no monitor either, and is reported as unmanaged.
        for node in cluster.findall(f"resources//resource[@id='{name}'][@role='Started'][@managed='true']/node"):
            if not server.list_monitor_intervals(name, node.attrib["name"]):
                yield Code.MONITOR_OFF(name)


@Check(PAIR, [ONE_NODE], cluster=PACEMAKER, name="quorum_device")
def check_quorum_device_votes(server: HealthCheckTarget) -> Problems:
    """Check that Corosync receives the vote of its quorum device, if it expects one."""
    nodes_configured = len(server.cluster_status_xml.findall("nodes/node"))
    # Its exit status differs between versions.
    output = server.run("corosync-quorumtool -s", root=True, end_of_answer="Flags:").stdout
    votes = {name: int(number) for name, number in VOTES.findall(output)}
    if votes["Expected votes"] > nodes_configured and votes["Total votes"] <= votes["Nodes"]:
        yield Code.QUORUM_DEVICE_LOST()


@Check(PAIR, [ONE_NODE], cluster=PACEMAKER, name="rings")
def check_corosync_links(server: HealthCheckTarget) -> Problems:
    """Check that every Corosync link reaches the other node."""
    if server.has_both_nodes_online:
        for link in server.read_command_output("corosync-cfgtool -s", root=True).split("LINK ID ")[1:]:
            if re.search("disconnected|link connected:0", link):
                yield Code.RING_DOWN(link.split()[0])


def _runs_on_every_online_node(cluster: Element, name: str | None) -> bool:
    """Return whether a cloned resource lacks only the instances of offline nodes, which another check reports."""
    instances = cluster.findall(f"resources/clone//resource[@id='{name}']")
    running = sum(instance.get("role") in RUNNING_ROLES for instance in instances)
    return running >= max(1, len(cluster.findall("nodes/node[@online='true']")))
