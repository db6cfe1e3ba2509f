"""A listener that is to listen on another server's address is not ready, and a switchover to it closes nothing."""

from collections.abc import Iterator
from contextlib import contextmanager
from threading import Event

import pytest

from lab.core.topology import LAN
from lab.health.check import FAILOVER, ONE_NODE, SWITCHOVER
from lab.health.readiness import ProcedureReadinessState, RecoveryReadinessReport
from lab.health.targets import make_replica_health_check_targets
from lab.provision import replicas
from lab.provision.connections import connect_as_schema_owner
from lab.provision.hospital import SiteReplica
from lab.rehearsal.run.health import wait_for_steady_state
from tests.conftest import say
from tests.mutants.replica import passive

from .conftest import reset_if_needed
from .test_standby_breakages import DATABASE, edit, switch_over
from .test_whole_state import plant

pytestmark = [pytest.mark.lab, pytest.mark.thorough]
FILE = "/opt/oracle/standin/etc/standin.toml"


@pytest.fixture(scope="module")
def lab(replica: SiteReplica, needs_reset: Event) -> Iterator[SiteReplica]:
    reset_if_needed(replica, needs_reset)
    replicas.add_second_site(replica, say)
    assert wait_for_steady_state(replica, 120) == []
    yield replica
    needs_reset.set()


@contextmanager
def listening_on(lab: SiteReplica, host: str, address: str) -> Iterator[None]:
    breakage, repair = edit(FILE, f's/^listen = .*/listen = "{address}"/')
    plant(lab, host, breakage)
    try:
        yield
    finally:
        plant(lab, host, repair)


def list_errors(lab: SiteReplica, *procedures: str) -> list[list[tuple[str, str, str]]]:
    """List for each procedure why `lab ready --replica` calls it not ready."""
    report = RecoveryReadinessReport.check_servers(make_replica_health_check_targets(lab, lab.status(ask_servers=True)))
    errors = [report.problems(ProcedureReadinessState.BLOCKED, procedure) for procedure in procedures]
    print(*(problem.text for problems in errors for problem in problems), sep="\n")
    return [sorted({(error.host, str(error.code), error.subject) for error in problems}) for problems in errors]


def test_a_passive_node_with_the_active_nodes_address_is_not_ready(lab: SiteReplica) -> None:
    host = passive(lab)
    address = lab.topology.host(str(lab.find_active_node())).addresses[LAN]
    with listening_on(lab, host, address):
        assert list_errors(lab, ONE_NODE) == [[(host, "listener-address", address)]]
    assert list_errors(lab, ONE_NODE) == [[]]


def test_a_standby_with_the_primarys_address_stops_the_switchover_until_it_is_repaired(lab: SiteReplica) -> None:
    address = lab.topology.service_addresses["db_vip"]
    with listening_on(lab, DATABASE, address), connect_as_schema_owner(lab) as session:
        assert list_errors(lab, SWITCHOVER, FAILOVER) == [[(DATABASE, "listener-address", address)]] * 2
        refusal = lab.exec(DATABASE, ["lab-standby", "switchover", "--to", "dr"], check=False, timeout=120)
        print(refusal.stderr)
        assert (refusal.status, refusal.stdout) == (2, "")
        assert f"Not ready for a switchover (dr: the listener's address {address} is not" in refusal.stderr
        session.ping()
        assert [(site["role"], site["open"]) for site in lab.status().sites.values()] == [
            ("primary", True),
            ("standby", False),
        ]
    assert list_errors(lab, SWITCHOVER) == [[]]
    switch_over(lab, "dr")
    assert [(site["role"], site["open"]) for site in lab.status().sites.values()] == [
        ("standby", False),
        ("primary", True),
    ]
