"""A release shows each patient the record of another one."""

from __future__ import annotations

from lab.replica.provision import Lab
from tests.mutants.live_mutant import LiveMutant
from tests.mutants.replica import one_node

ROUTES = "/opt/his/lib/lab/sample/his/clinic_api.py"
RIGHT, WRONG = "patient_id=patient_id)", "patient_id=patient_id % 100 + 1)"


def release(lab: Lab, old: str = RIGHT, new: str = WRONG) -> None:
    script = f"sed -i 's/{old}/{new}/' {ROUTES}; systemctl restart ce@00 ce@01"
    for host in lab.topology.group("appservers"):
        lab.exec(host.name, ["sh", "-ec", script], timeout=120)


MUTANT = LiveMutant(("right-answers",), one_node, release, lambda lab: release(lab, WRONG, RIGHT))
