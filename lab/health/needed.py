"""Which of Pacemaker's resources the service needs. A problem of any other resource is only a warning."""

from collections import defaultdict
from collections.abc import Sequence
from dataclasses import replace
from fnmatch import fnmatchcase
from itertools import chain
from xml.etree.ElementTree import Element

from lab.core.problems import Problem, Severity
from lab.core.text import SEMICOLON, _
from lab.health.check import HealthCheckAborted
from lab.health.server import HealthCheckTarget

# docs/how-to/real-servers.md allows exactly this command in sudoers. The CIB's other sections hold passwords.
READ_RULES = "cibadmin --query --xpath '//constraints|//fencing-topology'"
INFINITY = ("INFINITY", "+INFINITY")
# What a replica's clients need besides the described resources.
REPLICA_RESOURCES = ("services", "scan-*", "vip-*")
SERVICE_CHECK = "service-check"  # without it, a replica's database would stay on a node that no client reaches


def list_service_resources(server: HealthCheckTarget) -> list[str]:
    """List the cluster's resources that clients use: the described ones, and a replica's services and addresses."""
    patterns = (*server.described.cluster_resources, *(REPLICA_RESOURCES if server.replica else ()))
    names = dict.fromkeys(resource.attrib["id"] for resource in server.cluster_status_xml.iter("resource"))
    return [name for name in names if any(fnmatchcase(name, pattern) for pattern in patterns)]


def list_fence_devices(cluster: Element) -> list[str]:
    """List the fence devices in the output of `crm_mon`."""
    resources = cluster.iter("resource")
    return [resource.attrib["id"] for resource in resources if resource.attrib["resource_agent"].startswith("stonith:")]


def find_nodes_running(status: Element, resource: str) -> set[str]:
    """Return the nodes that run a resource, in the output of `crm_mon` or in a simulation's."""
    nodes = status.findall(f"resources//resource[@id='{resource}'][@role='Started']/node")
    return {node.attrib["name"] for node in nodes}


def describe_resources_apart(status: Element, resources: Sequence[str]) -> str:
    """Say where the first resource runs, and which of the others run elsewhere. Return "" if none does."""
    places = {name: nodes for name in resources if (nodes := find_nodes_running(status, name))}
    home = places.get(resources[0], set())
    apart = [name for name, nodes in places.items() if home and nodes.isdisjoint(home)]
    parts = [_("{} on {}").format(name, ", ".join(sorted(places[name]))) for name in apart and [resources[0], *apart]]
    return SEMICOLON.join(parts)


def as_warning(problem: Problem) -> Problem:
    """Return the same problem, as one that stops no procedure."""
    return replace(problem, severity=Severity.WARNING)


def is_needed(server: HealthCheckTarget, resource: str) -> bool:
    """Tell whether the service needs a resource, group or clone."""
    try:
        return resource.partition(":")[0] in _find_needed(server)
    except HealthCheckAborted:  # without the constraints, it may be needed
        return True


def warn_unless_needed(server: HealthCheckTarget, resource: str, problem: Problem) -> Problem:
    """Return a resource's problem: as it is if the service needs that resource, and else as a warning."""
    return problem if is_needed(server, resource) else as_warning(problem)


def _find_needed(server: HealthCheckTarget) -> set[str]:
    """Return the service's resources and the fence devices, with all that these depend on."""
    cluster = server.cluster_status_xml
    depends_on = _map_dependencies(cluster, server.ask_for_xml(READ_RULES))
    waiting = [*list_service_resources(server), *list_fence_devices(cluster)]
    if server.replica:
        waiting.append(SERVICE_CHECK)
    needed = set()
    while waiting:
        name = waiting.pop()
        if name not in needed:
            needed.add(name)
            waiting += depends_on[name]
    return needed


def _map_dependencies(cluster: Element, rules: Element) -> dict[str, list[str]]:
    """Map each resource to its group or clone, to the members before it, and to what constraints require."""
    depends_on: dict[str, list[str]] = defaultdict(list)
    members = {}
    for parent in (*cluster.iter("group"), *cluster.iter("clone")):
        parent_id = parent.attrib["id"]
        members[parent_id] = [resource.attrib["id"] for resource in parent.iter("resource")]
        for position, member in enumerate(members[parent_id]):
            depends_on[member] += [parent_id, *members[parent_id][:position]]
    for constraint in (*rules.iter("rsc_order"), *rules.iter("rsc_colocation")):
        resources = _list_required_chain(constraint)
        for position, other in enumerate(resources):
            for dependant in resources[position + 1 :]:
                depends_on[dependant] += [other, *members.get(other, ())]
    return depends_on


def _list_required_chain(constraint: Element) -> list[str]:
    """List the resources of a mandatory order or colocation, so that each depends on those before it."""
    sets = [[member.attrib["id"] for member in each.iter("resource_ref")] for each in constraint.iter("resource_set")]
    if constraint.tag == "rsc_order":
        is_mandatory = constraint.get("kind", "Mandatory") == "Mandatory" and constraint.get("score") != "0"
        sets = sets or [[constraint.attrib["first"], constraint.attrib["then"]]]
    else:
        is_mandatory = any(element.get("score") in INFINITY for element in constraint.iter())
        sets = sets[::-1] or [[constraint.attrib["with-rsc"], constraint.attrib["rsc"]]]  # a set goes with the next one
    return list(chain.from_iterable(sets)) if is_mandatory else []
