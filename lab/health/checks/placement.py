"""Checks of where Pacemaker puts the service: would it stay there, and could its address start on each node?"""

import re
from collections.abc import Iterator
from contextlib import suppress
from datetime import datetime
from xml.etree.ElementTree import Element

from lab.core.problems import Code
from lab.core.text import _
from lab.health.check import ONE_NODE, PACEMAKER, PAIR, Check, Problems
from lab.health.needed import INFINITY, READ_RULES, is_needed, list_fence_devices, warn_unless_needed
from lab.health.parameters import DEFAULTS, STICKINESS, read_parameters
from lab.health.server import HealthCheckTarget

ADDRESS_AGENTS = (":IPaddr2", ":IPaddr")


@Check(PAIR, [ONE_NODE], cluster=PACEMAKER, name="constraints")
def check_no_resource_pinned_to_node(server: HealthCheckTarget) -> Problems:
    """Check that no location constraint pins a needed resource to a node, as happens after `crm_resource --move`."""
    for resource, node, score in _list_preferences(server):
        is_device = resource in list_fence_devices(server.cluster_status_xml)
        if score in INFINITY and not is_device and is_needed(server, resource):
            yield Code.RESOURCE_PINNED(resource, node, host=node)


@Check(PAIR, [ONE_NODE], cluster=PACEMAKER, name="stickiness")
def check_database_would_stay(server: HealthCheckTarget) -> Problems:
    """Check that no preference for a node outweighs the stickiness, so that the database stays after a failover."""
    cluster, described = server.cluster_status_xml, server.described.cluster_resources
    groups = cluster.findall(f"resources/group/resource[@id='{described[0]}']/..")
    members = {*described, *(member.attrib["id"] for group in groups for member in group.iter("resource"))}
    names = members | {group.attrib["id"] for group in groups}
    scores = {node.attrib["name"]: 0.0 for node in cluster.findall("nodes/node")}
    pair = scores.keys() & {peer.name for peer in server.site if peer.described.group in PAIR}
    for resource, node, score in _list_preferences(server):
        if resource in names and node in scores and "INFINITY" not in score:  # a pin and a ban have their own checks
            scores[node] += float(score)
    home, *_others, away = sorted(pair if pair - {server.name} else [*scores, *scores], key=lambda node: -scores[node])
    if preference := scores[home] - scores[away]:
        parameters = read_parameters(server)
        own = [parameters[name][STICKINESS] for name in names if STICKINESS in parameters[name]]
        stickiness = len(members) * max(map(float, own or [parameters[DEFAULTS].get(STICKINESS, "0")]))
        if preference > stickiness:
            yield Code.MOVES_BACK(described[0], home, preference, stickiness, host=home)


@Check(PAIR, [ONE_NODE], cluster=PACEMAKER, name="network_card")
def check_addresses_could_start_here(server: HealthCheckTarget) -> Problems:
    """Check that this node has the network card, in the right subnet, for each address that the cluster moves."""
    resources = server.cluster_status_xml.iter("resource")
    for name in {
        item.attrib["id"]: None for item in resources if item.attrib["resource_agent"].endswith(ADDRESS_AGENTS)
    }:
        settings = read_parameters(server)[name]
        if not (address := settings.get("ip")):
            yield warn_unless_needed(server, name, Code.ANSWER_NOT_UNDERSTOOD("cibadmin"))
        elif reason := _explain_missing_card(server, address, settings.get("nic", "").partition(":")[0]):
            yield warn_unless_needed(server, name, Code.ADDRESS_CANNOT_START(name, reason))


def _explain_missing_card(server: HealthCheckTarget, address: str, card: str) -> str:
    """Return why the agent would find no card for an address, or "". Without `card`, it goes by the subnet."""
    routes = server.ask("ip", "ip %s -o route list match %s", "-6" if ":" in address else "-4", address).splitlines()
    direct = [route for route in routes if " via " not in route and not route.startswith("default")]
    cards = re.findall(r" dev (\S+)", "\n".join(direct))
    if not card:
        return "" if cards else _("no network card is in the subnet of {}").format(address)
    if not server.run("ip -o link show dev %s up", card).stdout:
        return _("the network card {} is missing or down").format(card)
    if cards and card not in cards:
        return _("the subnet of {} is on the network card {}, not on {}").format(address, cards[0], card)
    return ""


def _list_preferences(server: HealthCheckTarget) -> Iterator[tuple[str, str, str]]:
    """Yield the resource, node and score of each location constraint that names one node, also by a rule."""
    cluster = server.cluster_status_xml
    for location in server.ask_for_xml(READ_RULES).iter("rsc_location"):
        scores = [(location.attrib["node"], location.get("score", "0"))] if location.get("node") else []
        for rule in location.iterfind("rule[@score]"):
            nodes = rule.findall("expression[@attribute='#uname'][@operation='eq']")
            if len(nodes) == 1 and not any(map(_has_ended, rule.iterfind("date_expression[@end]"))):
                scores.append((nodes[0].attrib["value"], rule.attrib["score"]))
        for node, score in scores:
            yield from ((name, node, score) for name in _list_located_resources(cluster, location))


def _list_located_resources(cluster: Element, location: Element) -> list[str]:
    """List the resources that a location constraint names: by id, by a pattern, or in sets."""
    if pattern := location.get("rsc-pattern"):
        names = (item.attrib["id"] for item in cluster.findall("resources/*"))
        return [name for name in names if bool(re.search(pattern.removeprefix("!"), name)) != pattern.startswith("!")]
    return [member.attrib["id"] for member in location.iter("resource_ref")] or [location.attrib["rsc"]]


def _has_ended(period: Element) -> bool:
    """Tell whether a rule's `end` is past. Pacemaker keeps a move's constraint after its lifetime."""
    with suppress(ValueError):
        end = re.sub(r" (?=[-+Z])", "", period.attrib["end"])  # it writes a space before the time zone
        return datetime.fromisoformat(end).timestamp() < datetime.now().timestamp()
    return False
