"""`lab measure` knows the replica only by connect strings, and agrees with a plain loop, a SELECT and the log.

Run it with -s to see the figures. tests/integration/measure/harness.py says how to use a wheel and another user.
"""

from collections.abc import Iterator
from contextlib import suppress
from threading import Event

import oracledb
import pytest

from lab.core.wait import deliberate_sleep
from lab.provision import replicas
from lab.provision.hospital import SiteReplica
from lab.rehearsal.run.health import SETTLING_SECONDS, clear_cluster_failures, wait_for_steady_state
from lab.rehearsal.run.targets import Target, resolve_target
from lab.replica.docker.standby import find_primary_site
from lab.replica.faults import registry
from tests.conftest import say
from tests.integration.measure.harness import (
    LOG_STATEMENTS,
    PASSWORD,
    TABLE,
    Command,
    assert_agreement,
    compared_with_plain_loops,
    find_undocumented_statements,
    new_command,
    read_guides_sql,
    run_sql,
)

from .conftest import reset_if_needed
from .test_standby_breakages import switch_over
from .test_whole_state import DBSQL, plant

pytestmark = [pytest.mark.lab, pytest.mark.thorough, pytest.mark.catalogue, pytest.mark.timeout(1800)]
STANDBY, OPTIONS = "standby-server", (*TABLE, "--rto=120")


@pytest.fixture(scope="module")
def lab(replica: SiteReplica, needs_reset: Event) -> Iterator[SiteReplica]:
    reset_if_needed(replica, needs_reset)
    needs_reset.set()
    replicas.add_second_site(replica, say)
    run_sql(replica.database.dsn, *read_guides_sql(0), user="system", password=replica.secrets["oracle_password"])
    plant(replica, "active", f'{DBSQL} "{LOG_STATEMENTS}"')
    yield replica


@pytest.fixture
def command(lab: SiteReplica) -> Iterator[Command]:
    """Repair what the test before has broken, as `lab faults heal --all` does."""
    if healed := registry.heal_all(lab, find_unrecorded=False):
        registry.start_stopped_servers(lab)
        clear_cluster_failures(lab)
    if find_primary_site(lab.topology) == "dr":
        switch_over(lab, "main")
    assert wait_for_steady_state(lab, 120, SETTLING_SECONDS if healed else 0, power_on=True) == []
    with new_command() as command:
        yield command


def connect_string(lab: SiteReplica, *sites: str) -> str:
    """Two clients can differ by one connect time-out for each silent address, so it is far below the 0.5 s."""
    hosts = {"main": lab.topology.service_addresses["db_vip"], "dr": lab.topology.host(STANDBY).addresses["lan"]}
    addresses = "".join(f"(ADDRESS=(PROTOCOL=tcp)(HOST={hosts[site]})(PORT=1521))" for site in sites or hosts)
    return f"(DESCRIPTION=(TRANSPORT_CONNECT_TIMEOUT=100ms){addresses}(CONNECT_DATA=(SERVICE_NAME=XEPDB1)))"


def run_broker(lab: SiteReplica, words: str) -> None:
    lab.exec(STANDBY, ["lab-standby", *words.split()], timeout=300)


def read_log(lab: SiteReplica, name: str) -> str:
    return lab.exec(str(lab.find_active_node()), ["cat", f"/var/log/standin/{name}.log"]).stdout


def test_the_log_has_only_the_guides_statements_and_one_wrong_logon(lab: SiteReplica, command: Command) -> None:
    dsn = connect_string(lab)
    with find_undocumented_statements(dsn, lambda: read_log(lab, "postgres")) as undocumented:
        statuses = [command.measure(dsn, *table, "--for=3", "--rto=120").wait() for table in ((), TABLE)]
    command.password_file.write_text("wrong")
    before = read_log(lab, "server").count("logon denied")
    statuses += [command.measure(dsn, lab.database.dsn, "--for=3").wait() for _again in range(2)]
    denied = read_log(lab, "server").count("logon denied") - before
    say(f"undocumented statements: {undocumented}; denied logons: {denied}")
    assert (statuses, undocumented, denied) == ([0, 0, 2, 2], set(), 1)


def test_a_stopped_and_continued_command_reports_no_outage(lab: SiteReplica, command: Command) -> None:
    command.start(connect_string(lab), *OPTIONS)
    command.pause(6)
    assert command.interrupt() == 0
    assert "no outage" in command.output
    assert "not measured for" in command.output


def test_ten_quiet_minutes_show_no_outage(lab: SiteReplica, command: Command) -> None:
    command.start(connect_string(lab, "main"), "or", connect_string(lab, "dr"), *OPTIONS, "--for=10m")
    deliberate_sleep(600)
    assert command.wait() == 2
    assert "no switch was measured" in command.finding("outage")["summary"]
    assert command.finding("outage")["figures"]["outage_s"] == 0


@pytest.mark.parametrize("fault", ["kill-database", "power-loss"])
def test_a_failure_in_the_pair_loses_nothing_but_a_client(lab: SiteReplica, command: Command, fault: str) -> None:
    dsn, active = connect_string(lab, "main"), str(lab.find_active_node())
    client = oracledb.connect(user="probe", password=PASSWORD, dsn=dsn, program="pharmacy.exe", machine="WARD-3")
    client.call_timeout = 1000
    with compared_with_plain_loops(command, dsn, *OPTIONS) as figures:
        registry.inject(lab, fault, active)
    with suppress(oracledb.Error, OSError):
        client.close()
    assert command.assert_loss_is_what_a_select_finds(dsn) == 0
    assert command.process.returncode == 0
    assert "pharmacy.exe (WARD-3)" in command.finding("clients")["details"]
    assert_agreement(figures)


def test_a_switchover_loses_nothing(lab: SiteReplica, command: Command) -> None:
    sites = connect_string(lab, "main"), "or", connect_string(lab, "dr")
    with compared_with_plain_loops(command, connect_string(lab), *sites, *OPTIONS) as figures:
        switch_over(lab, "dr")
    assert command.assert_loss_is_what_a_select_finds(connect_string(lab, "dr")) == 0
    assert command.process.returncode == 0
    assert_agreement(figures)


def test_a_failover_with_lag_loses_what_a_select_misses(lab: SiteReplica, command: Command) -> None:
    """This is the last test, because it is not undone."""
    room = resolve_target(lab.topology, Target.MAIN_ROOM)
    with compared_with_plain_loops(command, connect_string(lab), *OPTIONS) as figures:
        registry.inject(lab, "standby-transport-stopped", STANDBY)
        deliberate_sleep(5)
        registry.prepare_fault_on_hosts(lab, "power-loss", room)
        for host in room:
            registry.inject(lab, "power-loss", host)
        run_broker(lab, "failover --to dr --fenced")
        run_broker(lab, "open")
    assert command.assert_loss_is_what_a_select_finds(connect_string(lab, "dr")) > 0
    assert command.process.returncode == 1
    assert command.finding("outage")["verdict"] == "pass"
    assert_agreement(figures)
