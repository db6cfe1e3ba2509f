"""The application has no read time-out, and its connection waits for an answer when the database node loses power."""

from __future__ import annotations

from lab.core.wait import pace
from lab.rehearsal.hospital import Hospital
from lab.replica.faults import registry
from lab.replica.provision import Lab
from tests.mutants.live_mutant import LiveMutant
from tests.mutants.replica import hopeless

SETTINGS = "/etc/his/ce.env"
WAIT_FOR_EVER = r"s/^(HIS_(CALL|REQUEST)_TIMEOUT)=.*/\1=86400/; s/^(HIS_POOL_SIZE)=.*/\1=1/"


def remove_timeouts(lab: Lab) -> None:
    _on_every_server(lab, f"cp -p {SETTINGS} /run/ce.env; sed -Ei '{WAIT_FOR_EVER}' {SETTINGS}")


def restore_timeouts(lab: Lab) -> None:
    _on_every_server(lab, f"cp -p /run/ce.env {SETTINGS}")


def hold_the_answers(hospital: Hospital) -> None:
    """Make sure that statements are in flight at the power loss, as they always are in a busy hospital."""
    registry.inject(hospital.lab, "hang-database", hospital.active.name)
    pace(0.6)


def _on_every_server(lab: Lab, script: str) -> None:
    for host in lab.topology.group("appservers"):
        lab.exec(host.name, ["sh", "-ec", f"{script}; systemctl restart ce@00 ce@01"], timeout=120)


MUTANT = LiveMutant(("outage",), hopeless, remove_timeouts, restore_timeouts, hold_the_answers)
