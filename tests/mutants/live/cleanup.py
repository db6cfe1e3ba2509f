"""Defects in the running replica for the checkers under "clean-up"."""

from lab.provision.hospital import SiteReplica
from tests.mutants.live_mutant import LiveMutant
from tests.mutants.replica import before_the_fault, one_node

BALANCER = "/etc/haproxy/haproxy.cfg"
HELD = r"/default_backend/i timeout tarpit 5s\nhttp-request tarpit if { path /api/dispensings }"


def hold_the_pharmacy(lab: SiteReplica) -> None:
    lab.exec("appserver-1", ["sed", "-i.whole", HELD, BALANCER])
    lab.exec("appserver-1", ["systemctl", "reload", "haproxy"])


def answer_again(lab: SiteReplica) -> None:
    lab.exec("appserver-1", ["mv", f"{BALANCER}.whole", BALANCER], check=False)
    lab.exec("appserver-1", ["systemctl", "reload", "haproxy"])


PHARMACY_UNANSWERED = LiveMutant(
    ("speed-restored",),
    one_node,
    heal=answer_again,
    prelude=before_the_fault(hold_the_pharmacy),
    what="The pharmacy gets no answer any more, while every other desk is served.",
)
