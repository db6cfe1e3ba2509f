"""The roles and the lag of both sites, as problems, in `lab status`, and on the console."""

from dataclasses import asdict
from types import SimpleNamespace

import pytest

from lab.cli.commands.status import _build_status_summary, format_prometheus_metrics
from lab.core.settings import LabSettings
from lab.core.topology import read_topology
from lab.health.check import HealthCheckAborted
from lab.health.checks import client_side, other_site
from lab.replica.docker.standby import APPSERVER_GROUPS, choose_site_to_serve_clients
from lab.replica.docker.status import EmergencyServerStatus, HostStatus, LabStatus
from lab.services.standby.state import SiteState
from lab.training.console.screen import StatusScreenContent, group_server_states_by_tier
from tests.unit.training.drills.conftest import ARRAY

TOPOLOGY = read_topology(LabSettings(standby=True))
SILENT = {"role": "unreachable", "error": "timed out"}


def site(role: str, **changes: object) -> dict:
    facts = {"open": role == "primary", "error": "", "max_lag_s": 8, "gap": False}
    return asdict(SiteState(role)) | facts | {"lag_s": 0.4 if role == "standby" else None} | changes


def make_status(main: dict, dr: dict) -> LabStatus:
    sites = {"main": main | {"host": "dbserver-a"}, "dr": dr | {"host": "standby-server"}}
    hosts = tuple(HostStatus(host.name, "running") for host in TOPOLOGY.hosts_without_cold_spares)
    serving = tuple(host.name for host in TOPOLOGY.group(APPSERVER_GROUPS[choose_site_to_serve_clients(sites)]))
    return LabStatus("hospital", "standin", ARRAY, hosts, "dbserver-a", serving, serving, sites=sites)


def make_screen(status: LabStatus) -> StatusScreenContent:
    emergency = EmergencyServerStatus(1, (), False)
    path = group_server_states_by_tier(TOPOLOGY, status, ["dbserver-a"], emergency, is_checked=True)
    return StatusScreenContent(path=path, has_fault=bool(status.problems), doubt="")


@pytest.mark.parametrize(
    ("main", "dr", "primary", "expected"),
    [
        (site("primary"), site("standby"), "main", ""),
        (site("standby"), site("primary"), "dr", ""),
        (site("primary"), site("standby", lag_s=64, delay_s=60), "main", ""),
        (site("primary"), site("standby", lag_s=9, gap=True), "main", "gap lag"),
        (site("standby", transport=False, apply=False), site("primary"), "dr", "transport-off apply-off"),
        (site("primary", open=False), site("standby", lag_s=None), "main", "primary-closed lag-unknown"),
        (site("primary"), site("empty"), "main", "not-created"),
        (site("primary"), SILENT, "main", "unreachable"),
        (site("standby"), SILENT, "dr", "unreachable"),
        (site("closed"), site("activating"), "main", "interrupted interrupted"),
        (site("disabled"), site("primary", restricted=True), "dr", "needs-reinstatement restricted"),
        (site("primary"), site("primary"), "dr", "two-primaries"),
    ],
)
def test_status_and_console_agree_on_the_problems(main: dict, dr: dict, primary: str, expected: str) -> None:
    status = make_status(main, dr)
    assert " ".join(str(error.code).removeprefix("standby-") for error in status.errors) == expected
    assert choose_site_to_serve_clients(status.sites) == primary
    assert make_screen(status).overall_status[0] == ("warn" if expected else "well")


def test_role_and_lag_are_shown_after_a_switchover() -> None:
    status = make_status(site("standby"), site("primary"))
    summary = _build_status_summary(status, None, TOPOLOGY)
    shown = {node.host: node.state for tier in make_screen(status).path for node in tier.nodes}
    assert summary["site main"] == shown["dbserver-a"] == "standby, lag 0.4 s"
    assert summary["site dr"] == shown["standby-server"] == "primary"
    assert ".120:1521" in summary["database"]
    assert 'lab_standby_lag_seconds{lab="hospital",site="main"} 0.4' in format_prometheus_metrics(status, None)


@pytest.mark.parametrize(
    "check", [other_site.check_files_equal_across_sites, other_site.check_failover_has_current_password]
)
def test_a_comparison_without_the_other_site_is_not_a_pass(check) -> None:
    server = SimpleNamespace(described=SimpleNamespace(group="standby"), in_primary_site=False, site=[])
    with pytest.raises(HealthCheckAborted, match="not compared"):
        list(check(server, None))


@pytest.mark.parametrize(("service", "problems"), [("XEPDB1", 0), ("his", 0), ("TEST", 1)])
def test_the_second_sites_application_may_use_any_of_its_services(service: str, problems: int) -> None:
    lab = SimpleNamespace(topology=TOPOLOGY, settings=TOPOLOGY.settings)
    assert len(list(client_side._require_standby_server(f"standby-server:1521/{service}", lab))) == problems
