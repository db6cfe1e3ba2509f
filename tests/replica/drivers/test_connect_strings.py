"""Three drivers with good and bad connect strings, in a power loss and a switchover. `pytest -s` shows the figures."""

import os
import re
import time
from contextlib import suppress
from dataclasses import replace

import pytest

from lab import Hospital
from lab.core.connect_proposal import propose_connect_string
from lab.core.connect_review import Weakness, review_connect_string
from lab.core.connect_string import parse_connect_string
from lab.core.errors import TimedOut
from lab.core.timing import TimingProfile
from lab.core.wait import wait_until
from lab.plan.limits import Limits
from lab.provision.hospital import SiteReplica
from lab.rehearsal.hospital import RehearsalBody
from lab.rehearsal.run.scenario import Scenario
from lab.rehearsal.runner import rehearse
from lab.results.report.table import failure_reasons
from lab.results.verdict import Outcome
from tests.conftest import say

from .clients import Client, WriterCommands, build_writer_commands, running_clients, wait_for_commits

pytestmark = [
    pytest.mark.thorough,
    pytest.mark.timeout(1800),
    pytest.mark.skipif(os.geteuid() != 0, reason="only root can enter a server's network"),
]
ADDRESS = "(ADDRESS=(PROTOCOL=TCP)(HOST={})(PORT=1521))".format
SCAN = "db-scan:1521/HIS"
TNSNAMES = f"""HIS_TAF =
  (DESCRIPTION =
    {ADDRESS("db-scan")}
    (CONNECT_DATA = (SERVER = DEDICATED)(SERVICE_NAME = HIS)
      (FAILOVER_MODE = (TYPE = SELECT)(METHOD = BASIC)(RETRIES = 180)(DELAY = 5))))
"""
GOOD_STRINGS = {
    "SCAN": SCAN,
    "two VIPs": f"(DESCRIPTION=(ADDRESS_LIST=(FAILOVER=on){ADDRESS('dbserver-a-vip')}{ADDRESS('dbserver-b-vip')})"
    "(CONNECT_DATA=(SERVICE_NAME=HIS)))",
    "recommended": propose_connect_string(parse_connect_string(SCAN)),
    "TAF alias": "HIS_TAF",
}
# The string for the active node, and the drivers' errors after that node has lost power.
BAD_STRINGS = {
    Weakness.ONE_NODE: ("{}-vip:1521/HIS", "ORA-12541|ECONNREFUSED|Connection refused"),
    Weakness.NODE_ADDRESS: (
        "{}:1521/HIS?transport_connect_timeout=3",
        "ORA-12170|NJS-510|timed out|EHOSTUNREACH|No route to host",
    ),
    Weakness.SID: (f"(DESCRIPTION={ADDRESS('db-scan')}(CONNECT_DATA=(SID=XE)))", "ORA-12505|NJS-519"),
}


@pytest.fixture(scope="module")
def writers(tmp_path_factory: pytest.TempPathFactory) -> WriterCommands:
    folder = tmp_path_factory.mktemp("drivers")
    (folder / "tnsnames.ora").write_text(TNSNAMES)
    return build_writer_commands(folder)


def require_pass(lab: SiteReplica, scenario: Scenario, body: RehearsalBody) -> None:
    scenario = replace(scenario, limits=lab.site.limits_with_site_overrides(scenario.limits))
    result = rehearse(Hospital(lab), scenario.without_time_limits(), body, say)
    if result.error:
        raise result.error
    assert result.verdict.verdict is Outcome.PASS, failure_reasons(result.verdict)


def power_off_active_node(hospital: Hospital) -> None:
    failed = hospital.active
    failed.inject("power-loss")
    hospital.wait_for_failover(from_=failed)


def assert_interrupted_without_loss(clients: list[Client]) -> None:
    for client in clients:
        assert client.errors, client
        assert not client.list_rows_not_stored_once(), client


def wait_for_expected_error(client: Client) -> None:
    pattern, earlier = BAD_STRINGS[Weakness(client.string_name)][1], len(client.errors)
    wait_until(lambda: re.search(pattern, str(client.errors[earlier:])), 90, pattern, context=client.__repr__)


def test_a_lost_or_doubled_row_is_noticed() -> None:
    client = Client("Python", "SCAN", SCAN, acknowledged_at={1: 0, 2: 1, 4: 9}, stored_rows=[1, 3, 4, 4])
    assert (client.list_rows_not_stored_once(), client.outage_s) == ([2, 4], 8)
    client.stopped_at = 30
    assert client.outage_s == 21


@pytest.mark.catalogue
def test_after_a_power_loss_good_strings_serve_and_bad_ones_fail_as_reviewed(
    lab: SiteReplica, writers: WriterCommands
) -> None:
    def body(hospital: Hospital) -> None:
        node = hospital.active.name
        good = [Client(driver, name, dsn) for name, dsn in GOOD_STRINGS.items() for driver in writers]
        bad = [Client(driver, code, dsn.format(node)) for code, (dsn, _) in BAD_STRINGS.items() for driver in writers]
        for client in bad:
            assert client.string_name in review_connect_string(parse_connect_string(client.dsn))
        with running_clients(hospital, writers, good + bad):
            wait_for_commits([client for client in good + bad if client.string_name != Weakness.SID])
            power_off_active_node(hospital)
            failed_over_at = time.monotonic()
            wait_for_commits(good)
            for client in bad:
                wait_for_expected_error(client)
        assert_interrupted_without_loss(good + bad)
        assert not [client for client in bad if client.count_commits_since(failed_over_at)]

    require_pass(lab, Scenario("drivers", "power-loss", "active"), body)


@pytest.mark.catalogue
def test_under_rac_timing_a_client_without_timeouts_misses_the_limit(lab: SiteReplica, writers: WriterCommands) -> None:
    assert Weakness.NO_TIMEOUT in review_connect_string(parse_connect_string(SCAN))
    recommended = GOOD_STRINGS["recommended"]
    without = [Client(driver, "no time-out", SCAN, call_timeout_ms=0) for driver in writers]
    both = [Client(driver, "both time-outs", recommended) for driver in writers]
    clients = without + both + [Client(driver, "only a call time-out", SCAN) for driver in writers]
    clients += [Client(driver, "only a connect time-out", recommended, call_timeout_ms=0) for driver in writers]
    with_call_timeout = [client for client in clients if client.call_timeout_ms]

    def body(hospital: Hospital) -> None:
        with running_clients(hospital, writers, clients):
            wait_for_commits(clients)
            power_off_active_node(hospital)
            wait_for_commits(with_call_timeout)
            with suppress(TimedOut):  # a call that was waiting for its answer never ends
                wait_for_commits(clients, 45)
        assert_interrupted_without_loss(with_call_timeout)
        assert not [client for client in clients if client.list_rows_not_stored_once()]

    require_pass(lab, Scenario("drivers", "power-loss", "active", timing=TimingProfile.RAC), body)
    assert all(client.outage_s > Limits().rac_rto_s for client in without), without
    assert max(client.outage_s for client in both) < min(client.outage_s for client in without)


@pytest.mark.catalogue
def test_the_recommended_string_with_both_sites_follows_a_switchover(lab: SiteReplica, writers: WriterCommands) -> None:
    dsn = propose_connect_string(parse_connect_string(SCAN), has_standby=True)
    both_sites = [Client(driver, "both sites", dsn) for driver in writers]
    one_site = [Client(driver, "one site", SCAN) for driver in writers]

    def body(hospital: Hospital) -> None:
        with running_clients(hospital, writers, both_sites + one_site):
            wait_for_commits(both_sites + one_site)
            with hospital.disturbance("switchover"):
                hospital.standby.switch_over(to="dr")
                switched_at = time.monotonic()
                try:
                    wait_for_commits(both_sites)
                    assert not [client for client in one_site if client.count_commits_since(switched_at)]
                finally:
                    hospital.standby.switch_over(to="main")
            wait_for_commits(both_sites + one_site)
        assert_interrupted_without_loss(both_sites + one_site)

    require_pass(lab, Scenario("dr-switchover", "drivers", standby=True), body)
