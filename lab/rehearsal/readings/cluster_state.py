"""The cluster's state and logs for a run that does not pass, and the cluster's reason for a missing failover."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path
from xml.etree.ElementTree import Element, ParseError, fromstring

from lab.core.errors import LabError
from lab.core.ownership import replace_file
from lab.core.privacy import list_secret_values, mask_secrets
from lab.core.text import SEMICOLON, _
from lab.replica.faults.processes import is_running
from lab.replica.faults.switchover import GROUP
from lab.replica.site.hospital import SiteReplica

STATUS = "crm_mon -1 --include=all --inactive --output-as=xml"
CONSTRAINTS = "cibadmin --query --scope constraints"  # other sections hold passwords
SCORES = "crm_simulate --live-check --run --show-scores"
WHY = f"crm_resource --why --resource {GROUP}"
JOURNAL = "journalctl --no-pager --output=short-precise --lines=2000"
TIMEOUT_S = 10
MAX_REASONS = 4


def store_cluster_state(replica: SiteReplica, folder: Path, moment: str) -> str:
    """Store the state and the log of each running node as `cluster-NODE-MOMENT.log`, without secrets.

    Returns:
        What keeps the cluster from running the database, such as a failed action; "" if no node names anything.
    """
    reasons: list[str] = []
    has_answered = False
    for node in replica.topology.group("dbservers"):
        with suppress(LabError, OSError):  # the run's own error is the one to report
            answers = _ask_node(replica, node.name) if is_running(replica, node.name) else {}
            text = "".join(f"===== {command}\n{answer}\n" for command, answer in answers.items())
            replace_file(folder / f"cluster-{node.name}-{moment}.log", (text or "It is off or frozen.\n").encode())
            with suppress(ParseError, KeyError):  # its cluster does not run
                reasons += _list_reasons(fromstring(answers[STATUS]), fromstring(answers[CONSTRAINTS]), answers[WHY])
                has_answered = True
    if not has_answered:
        return _("no node's cluster answers")
    return SEMICOLON.join(list(dict.fromkeys(reasons))[:MAX_REASONS])


def _ask_node(replica: SiteReplica, node: str) -> dict[str, str]:
    secrets = list_secret_values(replica.secrets)
    answers = {}
    for command in (STATUS, CONSTRAINTS, SCORES, WHY, JOURNAL):
        result = replica.exec(node, command.split(), timeout=TIMEOUT_S, check=False)
        answers[command] = mask_secrets(result.stdout or result.stderr, secrets)
    return answers


def _list_reasons(status: Element, constraints: Element, why: str) -> Iterator[str]:
    """Yield the failed actions, and then the scheduler's reasons. The arguments answer STATUS, CONSTRAINTS and WHY."""
    unfenced = {node.get("name") for node in status.findall("nodes/node[@unclean='true']")}
    for event in status.findall("fence_history/fence_event[@status='failed']"):
        if event.get("target") in unfenced:
            yield _("the fencing of {} failed").format(event.get("target"))
    for failure in status.findall("failures/failure"):
        if failure.get("task") != "monitor" or failure.get("interval") == "0":  # a monitor only detects the fault
            cause = failure.get("exitreason") or f"{failure.get('exitstatus')}, {failure.get('status')}"
            yield _("the action {} failed on {}: {}").format(failure.get("op_key"), failure.get("node"), cause)
    if status.find("summary/current_dc[@with_quorum='false']") is not None:
        yield _("a node has no quorum")
    for state in ("unclean", "standby", "maintenance"):
        for node in status.findall(f"nodes/node[@{state}='true']"):
            yield _("{} is in the state {}").format(node.get("name"), state)
    yield from filter(None, map(str.strip, why.splitlines()[1:]))  # the first line says whether it runs
    members = status.findall(f"resources/group[@id='{GROUP}']/resource")
    for resource in members:
        if resource.get("blocked") == resource.get("failed") == "true":  # that is why the others find no node
            yield _("{} has failed and is blocked: check its on-fail").format(resource.get("id"))
            return
    for resource in members:
        if action := resource.get("pending"):
            yield _("the cluster still waits for {} ({})").format(resource.get("id"), action)
            return
    stopped = [resource.attrib["id"] for resource in members if resource.get("role") == "Stopped"]
    if stopped and not unfenced:
        yield _("the scheduler finds no node for {}").format(stopped[0])
        names = {GROUP, *(resource.attrib["id"] for resource in members)}
        if suspects := list(_list_constraints_on(names, status, constraints)):
            yield _("check the constraint {}").format(", ".join(suspects))


def _list_constraints_on(resources: set[str], status: Element, constraints: Element) -> Iterator[str]:
    online = {node.get("name") for node in status.findall("nodes/node[@online='true']")}
    for ban in status.iter("ban"):
        if ban.get("resource") in resources and ban.get("node") in online:
            yield ban.attrib["id"]
    for constraint in constraints:
        if constraint.tag != "rsc_location" and resources & {constraint.get("rsc"), constraint.get("then")}:
            yield constraint.attrib["id"]
