"""Helpers for live mutants: short rehearsals, and ways to damage the replica."""

from dataclasses import replace

from lab.core.wait import wait_until
from lab.provision.hospital import SiteReplica
from lab.rehearsal.hospital import RehearsalBody
from lab.rehearsal.run.record import Rows
from lab.rehearsal.suites.marks import Rehearsal
from lab.rehearsal.suites.session import first_rehearsal_of_procedure
from lab.replica.docker.array import HEALTHY, read_controller_status
from tests.mutants.live_mutant import Harm

MIRROR = "/opt/array/lab/services/array/mirror.py"


def one_node(trigger: str = "power-loss") -> Rehearsal:
    """Return a short rehearsal of a node failure, without the lettered steps."""
    chosen = first_rehearsal_of_procedure("3.1-one-node", trigger, "active")
    return replace(chosen.without_optional_runbook(), settle_s=1.0)


def unrecoverable_node_failure(trigger: str = "power-loss") -> Rehearsal:
    """Return a node failure with short time-outs, for a replica that will not recover."""
    return replace(one_node(trigger), recovery_timeout_s=15.0, healthy_timeout_s=3.0)


def array_part(trigger: str, target: str) -> Rehearsal:
    """Return a short rehearsal in which a part of the disk array fails."""
    chosen = first_rehearsal_of_procedure("3.1.1-array", trigger, target)
    return replace(chosen.without_optional_runbook(), settle_s=1.0, recovery_timeout_s=60.0, healthy_timeout_s=3.0)


def app_server(trigger: str, settle_s: float = 1.0) -> Rehearsal:
    """Return a short rehearsal in which an application server fails."""
    chosen = first_rehearsal_of_procedure("3.1.2-appservers", trigger, "appserver-1")
    return replace(chosen, settle_s=settle_s, recovery_timeout_s=15.0, healthy_timeout_s=5.0)


def passive(lab: SiteReplica) -> str:
    """Return the name of the passive node."""
    active = lab.find_active_node()
    return next(host.name for host in lab.topology.group("dbservers") if host.name != active)


def without_fencing(lab: SiteReplica) -> None:
    """Disable fencing (STONITH) in the cluster."""
    lab.exec(passive(lab), ["crm_attribute", "--name", "stonith-enabled", "--update", "false"], timeout=20)


def without_mirroring(lab: SiteReplica) -> None:
    """Make the array write only its first disk, while it reports both as in sync."""
    for host in lab.topology.group("controllers"):
        lab.exec(host.name, ["sed", "-i", "s/writable = .*/writable = self.members[:1]/", MIRROR])
        lab.exec(host.name, ["systemctl", "restart", "disk-array"])
    wait_until(
        lambda: read_controller_status(lab.topology).health == HEALTHY, 30, "the array to say that it is healthy"
    )


def before_the_fault(harm: Harm) -> RehearsalBody:
    """Return a prelude that does the damage after the initial health check, which would reject it."""
    return lambda hospital: harm(hospital.replica)


def before_the_reads(harm: Harm) -> RehearsalBody:
    """Return a prelude that schedules the damage between the end of the workload and the final reads."""

    def read(lab: SiteReplica) -> Rows:
        harm(lab)
        return {}

    return lambda hospital: hospital.context.reads.insert(0, lambda: read(hospital.replica))
