"""The HttpServer sends requests to a program that hangs, because it checks none."""

from __future__ import annotations

from lab.replica.provision import Lab
from tests.mutants.live_mutant import LiveMutant
from tests.mutants.replica import app_server

BALANCER = "/etc/haproxy/haproxy.cfg"
STUCK = ("no-failures", "outage", "added-latency")  # by how many desks were with the hung program


def check_nothing(lab: Lab) -> None:
    lab.exec("appserver-1", ["sed", "-i.whole", "s/default-server check/default-server/", BALANCER])
    lab.exec("appserver-1", ["systemctl", "reload", "haproxy"])


def check_again(lab: Lab) -> None:
    lab.exec("appserver-1", ["mv", f"{BALANCER}.whole", BALANCER])
    lab.exec("appserver-1", ["systemctl", "reload", "haproxy"])


MUTANT = LiveMutant(STUCK, lambda: app_server("hang-ce01", settle=5.0), check_nothing, check_again)
