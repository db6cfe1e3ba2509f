"""Whether everything is in service: servers, units, both nodes, every resource, commits through every server."""

from __future__ import annotations

import time
from contextlib import suppress
from itertools import islice

from lab.errors import LabError, StepFailed
from lab.faults import registry
from lab.machine.array import replace_failed
from lab.machine.cluster import NO_FENCING, cluster_concerns
from lab.provision import Lab
from lab.text import Text
from lab.waiting import wait_until

STEADY_SECONDS = 120.0
SETTLING_SECONDS = 5.0  # a lost token, a vote and a fencing together
SECOND_LOOK = 1.0  # seconds after the first good one


def reasons(lab: Lab) -> list[str]:
    """Why the replica is not in its steady state; nothing where it is."""
    return _seen(lab, ask_servers=True)


def _first_signs(lab: Lab) -> list[str]:
    """Some of the `reasons`, by at most one command on each node of the pair. All of them take a machine of two cores
    more than a second, which a server that boots on it lacks then."""
    return _seen(lab, ask_servers=False)


def _seen(lab: Lab, *, ask_servers: bool) -> list[str]:
    concerns = lab.status(ask_servers=ask_servers).concerns
    if ask_servers or concerns:
        return concerns
    return list(
        islice((text for host in lab.topology.group("dbservers") for text in cluster_concerns(host, brief=True)), 1)
    )


def wait_steady(lab: Lab, seconds: float = STEADY_SECONDS, hold: float = 0.0, *, power: bool = False) -> list[str]:
    """Wait until the replica is steady and has been for `hold` seconds; the reasons why it still is not, or nothing.
    A cluster that a fault has just left needs a moment to see what happened: until then all looks well, and `hold` is
    for this; where something was seen to be wrong, a second good look is enough. It may also fence a server that is
    sound again: with `power`, whatever is found off is switched on, and a disk that was left out is taken in again, as
    its operator would. It does not wait for what only a person changes."""
    last: list[str] = [Text("it was not checked", "未检查")]
    since: list[float] = []
    noticed: list[str] = []

    def look() -> bool:
        if power and registry.switch_on(lab):
            forget_failures(lab)
        last[:] = _first_signs(lab)
        if power and any(reason.startswith("array: disk") for reason in last):
            with suppress(StepFailed):  # the disk may still be starting
                replace_failed(lab.topology)
        since[:] = (since or [time.monotonic()]) if not last else []
        noticed.extend(last)
        if _settings_only(last):
            last[:] = reasons(lab)
            return _settings_only(last)
        if last or time.monotonic() - since[0] < (min(hold, SECOND_LOOK) if noticed else hold):
            return False
        last[:] = reasons(lab)
        since[:] = since if not last else []
        return not last

    try:
        wait_until(look, seconds, Text("the steady state", "达到稳态"), interval=1)
    except LabError:
        return last or [Text("it was steady for too short a time", "稳定的时间太短")]
    return last


def _settings_only(reasons: list[str]) -> bool:
    return bool(reasons) and all(reason.endswith(NO_FENCING) for reason in reasons)


def forget_failures(lab: Lab) -> None:
    """Have the cluster forget past failures, the last act after a repair; a silent node is passed over."""
    for host in lab.topology.group("dbservers"):
        try:
            lab.exec(host.name, ["crm_resource", "--cleanup"], timeout=20)
            lab.exec(host.name, ["stonith_admin", "--cleanup", "--history", "*"], timeout=20, check=False)
            return
        except LabError:
            continue
