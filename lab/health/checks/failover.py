"""Checks that ask Pacemaker what it would do if the active node, or its database, failed now.

The scheduler's simulation assumes that fencing succeeds and that the quorum stays, so these are asked separately.
"""

import re
from collections.abc import Iterator
from xml.etree.ElementTree import Element

from lab.core.problems import Code, Severity
from lab.core.text import SEMICOLON, _
from lab.health.check import ONE_NODE, PACEMAKER, PAIR, Check, HealthCheckAborted, Problems
from lab.health.checks.cluster import check_both_nodes_online, check_health_attributes
from lab.health.needed import READ_RULES, describe_resources_apart, find_nodes_running, list_service_resources
from lab.health.server import HealthCheckTarget

# docs/how-to/real-servers.md allows exactly these commands in sudoers.
SIMULATE = "crm_simulate -L -S -s -U -c --output-as=xml --node-fail %s"  # with scores, utilization and fail counts
SIMULATE_CRASH = "crm_simulate -L -S --output-as=xml --op-inject %s"
READ_VOTES = "corosync-quorumtool -s"
NOT_RUNNING = 7  # a resource agent's exit status
NO_NODE = "node availability"  # the scheduler's reason whenever it finds no node, whatever the cause


@Check(PAIR, [ONE_NODE], cluster=PACEMAKER, name="failover")
def check_scheduler_would_fail_over(server: HealthCheckTarget) -> Problems:
    """Check that Pacemaker's scheduler would start the whole service on the other node, if the active one failed."""
    active = find_node_to_replace(server)
    if not active:
        return
    simulation, outcome = _simulate(server, SIMULATE, active)
    blocked = [name for name in _list_needed_resources(server) if not find_nodes_running(outcome, name) - {active}]
    if blocked:
        reason = _explain_blocked_resources(server, simulation, blocked, active)
        yield Code.FAILOVER_BLOCKED(", ".join(blocked), active, reason)
    elif apart := describe_resources_apart(outcome, server.described.cluster_resources):  # with a third node
        yield Code.WOULD_RUN_APART(apart)


@Check(PAIR, [ONE_NODE], cluster=PACEMAKER, name="failover_crash")
def check_scheduler_would_recover_database(server: HealthCheckTarget) -> Problems:
    """Check that Pacemaker's scheduler would bring the service back, on one node, if the database crashed.

    A restart on the same node is a recovery too. `check_resources_are_monitored` reports a missing monitor.
    """
    active = find_node_to_replace(server)
    if not active:
        return
    database = server.described.cluster_resources[0]
    is_ignored = []
    for interval_ms in server.list_monitor_intervals(database, active):
        monitor = f"{database}_monitor_{interval_ms}"
        try:
            _simulation, outcome = _simulate(server, SIMULATE_CRASH, f"{monitor}@{active}={NOT_RUNNING}")
        except HealthCheckAborted as aborted:  # each monitor needs a right of its own
            yield aborted.problem
            is_ignored.append(False)
            continue
        state = f"resources//resource[@id='{database}']"
        stopped = [name for name in _list_needed_resources(server) if not find_nodes_running(outcome, name)]
        if outcome.findall(f"{state}[@blocked='true']"):
            yield Code.CRASH_NOT_RECOVERED(database, _("it would stay blocked; check on-fail of {}").format(monitor))
        elif stopped:
            reason = _("{} would stay stopped; check on-fail and migration-threshold").format(", ".join(stopped))
            yield Code.CRASH_NOT_RECOVERED(database, reason)
        elif apart := describe_resources_apart(outcome, server.described.cluster_resources):
            yield Code.WOULD_RUN_APART(apart)
        is_ignored.append(bool(outcome.findall(f"{state}[@failure_ignored='true']")))
    if is_ignored and all(is_ignored):  # one monitor that acts is enough
        yield Code.CRASH_NOT_RECOVERED(database, _("its monitors have on-fail=ignore"))


@Check(PAIR, [ONE_NODE], cluster=PACEMAKER, name="failover_quorum")
def check_quorum_survives_active_node(server: HealthCheckTarget) -> Problems:
    """Check that enough votes for the quorum remain without the active node's vote."""
    active = find_node_to_replace(server)
    if not active:
        return
    # Its exit status differs between versions.
    output = server.ask("corosync-quorumtool", READ_VOTES, root=True, end_of_answer="Flags:")
    votes = re.search(r"^Total votes: +(\d+)\s+Quorum: +(\d+)", output, re.MULTILINE)
    if not votes:
        raise HealthCheckAborted(Code.ANSWER_NOT_UNDERSTOOD("corosync-quorumtool"))
    remaining = int(votes[1]) - 1
    needed = int(votes[2])
    if remaining < needed and "AutoTieBreaker" in output:
        yield Code.TIE_NOT_KNOWN()
    elif remaining < needed:
        yield Code.FAILOVER_WITHOUT_QUORUM(active, remaining, needed)


def find_node_to_replace(server: HealthCheckTarget) -> str:
    """Return the active node's name if `server` should be able to take over from it, or else an empty string.

    The result is also empty if a node's state or health, or an unmanaged resource, rules out a safe failover.
    The checks in `cluster.py` report those as errors, with their cause.
    """
    cluster = server.cluster_status_xml
    active = server.active_database_nodes
    unmanaged = {resource.get("id") for resource in cluster.findall("resources//resource[@managed='false']")}
    if len(active) != 1 or any(check_both_nodes_online(server)) or unmanaged & set(_list_needed_resources(server)):
        return ""
    if any(problem.severity is Severity.ERROR for problem in check_health_attributes(server)):
        return ""
    if server.name not in active:
        return active[0]
    if not any(peer.described.group in PAIR and peer is not server for peer in server.site):
        raise HealthCheckAborted(Code.NOT_DESCRIBED(_("the passive node")))
    return ""


def _simulate(server: HealthCheckTarget, command: str, event: str) -> tuple[Element, Element]:
    """Return the scheduler's whole answer to an event, and the cluster's status afterwards."""
    # If the simulated recovery gets stuck, the exit status is 1, and the answer shows how far it came.
    simulation = server.ask_for_xml(command, event, end_of_answer="</revised_cluster_status>")
    outcome = simulation.find("revised_cluster_status")
    if outcome is None:
        raise HealthCheckAborted(Code.ANSWER_NOT_UNDERSTOOD("crm_simulate"))
    return simulation, outcome


def _list_needed_resources(server: HealthCheckTarget) -> list[str]:
    """List the resources that run now and that clients need after a failover."""
    return [name for name in list_service_resources(server) if find_nodes_running(server.cluster_status_xml, name)]


def _explain_blocked_resources(server: HealthCheckTarget, simulation: Element, blocked: list[str], active: str) -> str:
    """Return the reasons that the simulation gives, and the constraints that may be the cause."""
    reasons = list(dict.fromkeys(_list_reasons_in_simulation(simulation, blocked, active)))
    try:
        constraints = list(dict.fromkeys(_list_suspect_constraints(server, blocked, active)))
    except HealthCheckAborted:  # the scheduler's answer stands without them
        constraints = []
    if constraints:
        reasons.append(_("check the constraint {}").format(", ".join(constraints)))
    return SEMICOLON.join(reasons) or _("see the scores in `crm_simulate -L -S -s --node-fail {}`").format(active)


def _list_reasons_in_simulation(simulation: Element, blocked: list[str], active: str) -> Iterator[str]:
    """Yield what the simulation shows about blocked resources: an unrunnable action, fail counts, and capacity."""
    for action in simulation.findall(f"actions/rsc_action[@resource='{blocked[0]}'][@reason]"):
        if action.attrib["reason"] != NO_NODE:
            yield action.attrib["reason"]
    for history in simulation.findall(f".//node_history/node[@name!='{active}']/resource_history[@fail-count]"):
        if history.get("id") in blocked:
            yield _("the fail count of {} is {}").format(history.get("id"), history.get("fail-count"))
    scores = simulation.findall(f".//node_weight[@id='{blocked[0]}'][@node!='{active}']")
    is_allowed = scores and not scores[-1].attrib["score"].startswith("-")
    is_placed = simulation.findall(f".//utilization[@resource='{blocked[0]}']")
    if is_allowed and not is_placed:
        yield _("the node lacks the capacity for the utilization of {}").format(blocked[0])


def _list_suspect_constraints(server: HealthCheckTarget, blocked: list[str], active: str) -> Iterator[str]:
    """Yield the ids of the constraints that ban blocked resources, or tie them to a ticket or to another resource."""
    cluster = server.cluster_status_xml
    with_groups = set(blocked)
    for name in blocked:
        with_groups |= {parent.attrib["id"] for parent in cluster.findall(f".//resource[@id='{name}']/..[@id]")}
    rules = server.ask_for_xml(READ_RULES)
    for ban in cluster.iter("ban"):
        if ban.get("resource") in with_groups and ban.get("node") != active:
            owner = rules.find(f".//rule[@id='{ban.get('id')}']/..")  # a ban by a rule has the rule's id
            yield (ban if owner is None else owner).attrib["id"]
    for constraint in rules.iter():
        if constraint.tag in ("rsc_colocation", "rsc_order", "rsc_ticket"):
            named = {constraint.get(key) for key in ("rsc", "with-rsc", "first", "then", "ticket")} - {None}
            named |= {member.get("id") for member in constraint.iter("resource_ref")}
            if named & with_groups and named - with_groups:
                yield constraint.attrib["id"]
