"""Whether and when the plan's steps were done, from the traces that they leave, whichever command did them."""

import re
from collections.abc import Mapping, Sequence
from datetime import datetime

from lab.core.text import _
from lab.replica.handle import Replica
from lab.training.drills.drill import GradedRunbookStep, require_known_name
from lab.training.drills.state import DrillTimelineEvent

ORDER_TOLERANCE_S = 2.0  # seconds between two steps that count as done together
# The journal has every time but may have been rotated; the unit has the last time only.
UNIT = """journalctl -q -o short-unix UNIT=haproxy.service JOB_TYPE={job} | cut -d' ' -f1
systemctl show --timestamp=unix --value -p {stamp} haproxy"""
TRACES = {
    "backed-up": r"find /opt/oracle/admin/dpdump/ -name '*.dmp' -printf '%T@\n'",
    "stopped": UNIT.format(job="stop", stamp="ActiveExitTimestamp"),
    "started": UNIT.format(job="start", stamp="ActiveEnterTimestamp"),
}
POWER = {"switched-on": "StartedAt", "switched-off": "FinishedAt"}
InjectedFaults = Sequence[Sequence[str]]  # (fault, host)


def build_host_aliases(injected_faults: InjectedFaults, replica: Replica) -> dict[str, str]:
    """Map the server aliases used in drill files to host names, given the injected (fault, host) pairs.

    The alias `injected_faults` is the server with the first fault, and `struck2` is the server with the last
    fault. The alias `other` is a database server that is not `struck2`.
    """
    first, last = injected_faults[0][1], injected_faults[-1][1]
    other = next(host.name for host in replica.topology.group("dbservers") if host.name != last)
    return {"struck": first, "struck2": last, "other": other}


def split_and_resolve_aliases(text: str, host_by_alias: Mapping[str, str]) -> list[str]:
    """Split a text into words, and replace aliases with host names."""
    return [host_by_alias.get(word, word) for word in text.split()]


def replace_host_aliases(command: str, host_by_alias: Mapping[str, str]) -> str:
    """Replace each `{alias}` in a command with its host name."""
    return re.sub(r"\{(\w+)\}", lambda match: host_by_alias.get(match[1], match[0]), command)


def resolve_host_names(text: str, host_by_alias: Mapping[str, str], replica: Replica) -> list[str]:
    """Convert space-separated server names and aliases to a list of host names.

    `host_by_alias` maps aliases to host names. The word `active` means the active database node. Raise BadInput
    for an unknown host.
    """
    hosts = [
        (replica.find_active_node() or "") if word == "active" else word
        for word in split_and_resolve_aliases(text, host_by_alias)
    ]
    for host in hosts:
        require_known_name(host, list(replica.topology.hosts), _("server"))
    return hosts


def find_times_step_was_performed(
    replica: Replica,
    step: GradedRunbookStep,
    hosts: Sequence[str],
    events: Sequence[DrillTimelineEvent],
    start_time: float,
) -> list[float] | None:
    """Return the Unix times at which the trainee performed a runbook step on the given hosts.

    Return an empty list if the step was done at an unknown time, and None if it was not done.
    """
    if step.there:
        results = [
            replica.exec(host, ["bash", "-c", f"SINCE={int(start_time)}; {step.there}"], check=False) for host in hosts
        ]
        return (
            None
            if any(result.status for result in results)
            else [at for result in results for at in _extract_unix_times(result.stdout)]
        )
    times_by_host = [
        [at for at in _find_step_times_on_host(replica, str(step.done), host, events) if at >= int(start_time)]
        for host in hosts
    ]
    enough = any if step.done == "backed-up" else all  # one backup does for the pair
    return sorted(at for times in times_by_host for at in times) if enough(times_by_host) else None


def _find_step_times_on_host(
    replica: Replica, event_kind: str, host: str, events: Sequence[DrillTimelineEvent]
) -> list[float]:
    if event_kind in POWER:
        return [datetime.fromisoformat(replica.container(host).attrs["State"][POWER[event_kind]]).timestamp()]
    if event_kind in TRACES:
        return _extract_unix_times(replica.exec(host, ["bash", "-c", TRACES[event_kind]], check=False).stdout)
    return [
        event.at
        for event in events
        if event.kind == event_kind and host == (event.what if event_kind == "told" else event.where)
    ]


def _extract_unix_times(text: str) -> list[float]:
    return [float(number) for number in re.findall(r"\d{10}(?:\.\d+)?", text)]


def find_steps_done_out_of_order(times_by_step: Mapping[str, Sequence[float]]) -> list[str]:
    """Return the ids of the runbook steps that the trainee did in the wrong order.

    `times_by_step` maps each step's id, in the required order, to the times at which the step was done. The
    result is the smallest set of steps without which the remaining steps are in the right order.
    """
    chains: list[tuple[float, list[str]]] = [(0.0, [])]  # the latest time in a chain, and its clauses
    for clause, times in times_by_step.items():
        before = list(chains)
        for at in times:
            last, longest = max(
                (chain for chain in before if chain[0] <= at + ORDER_TOLERANCE_S), key=lambda chain: len(chain[1])
            )
            chains.append((max(last, at), [*longest, clause]))
    in_turn = max((clauses for _, clauses in chains), key=len)
    return [clause for clause in times_by_step if clause not in in_turn]
