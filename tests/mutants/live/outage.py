"""Defects in the running replica for the checkers under "outage (RTO)"."""

from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

from lab.core.wait import deliberate_sleep
from lab.provision.hospital import SiteReplica
from lab.rehearsal.hospital import Hospital
from lab.replica.faults import registry
from tests.mutants.live_mutant import LiveMutant
from tests.mutants.replica import app_server, before_the_fault, passive, unrecoverable_node_failure

AGENTS = "/usr/lib/ocf/resource.d/heartbeat"


def disable_address_agent(lab: SiteReplica) -> None:
    """Make the agent only pretend to start the service address. It still manages the VIPs and the SCAN addresses."""
    pretend = f'[ "$OCF_RESOURCE_INSTANCE" != vip ] || exec {AGENTS}/Dummy "$@"'
    lab.exec(passive(lab), ["sed", "-i", f"1a {pretend}", f"{AGENTS}/IPaddr2"])


ADDRESS_STAYS = LiveMutant(
    ("outage",),
    unrecoverable_node_failure,
    disable_address_agent,
    what="The service address does not move to the node that takes over.",
)


def disable_redirects(hospital: Hospital) -> None:
    hospital.context.clients.process.redirect = lambda message: None  # type: ignore[method-assign]


DESKS_NOT_TOLD = LiveMutant(
    ("desks-moved",),
    lambda: app_server("power-loss"),
    prelude=disable_redirects,
    what="The clients are not redirected to the remaining application server.",
)


SETTINGS = "/etc/his/ce.env"
WAIT_FOR_EVER = r"s/^(HIS_(CALL|REQUEST)_TIMEOUT)=.*/\1=86400/; s/^(HIS_POOL_SIZE)=.*/\1=1/"


def remove_timeouts(lab: SiteReplica) -> None:
    _on_every_server(lab, f"cp -p {SETTINGS} /run/ce.env; sed -Ei '{WAIT_FOR_EVER}' {SETTINGS}")


def restore_timeouts(lab: SiteReplica) -> None:
    _on_every_server(lab, f"cp -p /run/ce.env {SETTINGS}")


def hold_the_answers(hospital: Hospital) -> None:
    """Make sure that statements are in flight at the power loss, as they always are in a busy hospital.

    The database hangs only after the commit burst has begun. A burst waits for its first commit, and in that time
    the cluster would move a hung database away from the node that is to lose its power.
    """
    bursts = hospital.context.faults.bursts
    around_fault = bursts.around_fault
    active = hospital.active.name

    @contextmanager
    def hang_before_fault(*args: Any, **kwargs: Any) -> Iterator[None]:
        with around_fault(*args, **kwargs):
            registry.inject(hospital.replica, "hang-database", active)
            deliberate_sleep(0.6)
            yield

    bursts.around_fault = hang_before_fault  # type: ignore[method-assign]


def _on_every_server(lab: SiteReplica, script: str) -> None:
    for host in lab.topology.group("appservers"):
        lab.exec(host.name, ["sh", "-ec", f"{script}; systemctl restart ce@00 ce@01"], timeout=120)


NO_READ_TIMEOUT = LiveMutant(
    ("outage",),
    unrecoverable_node_failure,
    remove_timeouts,
    restore_timeouts,
    hold_the_answers,
    what="The application has no read time-out, and is waiting for an answer when the database node loses power.",
)


BALANCER = "/etc/haproxy/haproxy.cfg"
HUNG_PROGRAM_CHECKERS = (
    "no-failures",
    "outage",
    "added-latency",
)  # which one fails depends on how many clients used the hung program


def disable_health_checks(lab: SiteReplica) -> None:
    lab.exec("appserver-1", ["sed", "-i.whole", "s/default-server check/default-server/", BALANCER])
    lab.exec("appserver-1", ["systemctl", "reload", "haproxy"])


def restore_health_checks(lab: SiteReplica) -> None:
    lab.exec("appserver-1", ["mv", f"{BALANCER}.whole", BALANCER])
    lab.exec("appserver-1", ["systemctl", "reload", "haproxy"])


UNCHECKED_PROGRAMS = LiveMutant(
    HUNG_PROGRAM_CHECKERS,
    lambda: app_server("hang-ce01", settle_s=5.0),
    heal=restore_health_checks,
    prelude=before_the_fault(disable_health_checks),
    what="The HttpServer sends requests to a program that hangs, because it checks none.",
)
