"""The service address does not move to the node that takes over."""

from __future__ import annotations

from lab.replica.provision import Lab
from tests.mutants.live_mutant import LiveMutant
from tests.mutants.replica import hopeless, passive

AGENTS = "/usr/lib/ocf/resource.d/heartbeat"


def fix_the_address(lab: Lab) -> None:
    lab.exec(passive(lab), ["cp", f"{AGENTS}/Dummy", f"{AGENTS}/IPaddr2"])


MUTANT = LiveMutant(("outage",), hopeless, fix_the_address)
