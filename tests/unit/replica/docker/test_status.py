"""`lab status` says where everything is."""

import re
from dataclasses import replace
from types import SimpleNamespace
from typing import cast

import pytest
from rich.cells import cell_len
from rich.console import Console

from lab.cli import main
from lab.cli.commands.status import _build_server_table, _build_status_summary
from lab.core.problems import Code
from lab.core.settings import LabSettings
from lab.core.topology import read_topology
from lab.replica.docker.status import HostStatus, LabStatus
from lab.replica.faults.cables import VirtualNetworkCable, list_unplugged_networks
from lab.replica.handle import Replica
from tests.unit.replica.docker.test_array_status import WHOLE


def _print(*seen) -> None:
    Console(width=120).print(_build_server_table(*seen))
    print(*_build_status_summary(*seen).values())


def test_the_status_has_every_servers_address_and_the_desks_pages(capsys: pytest.CaptureFixture[str]) -> None:
    topology = read_topology(LabSettings())
    hosts = tuple(HostStatus(name, "running") for name in topology.hosts)
    _print(LabStatus("hospital", "standin", WHOLE, hosts, "dbserver-a", (), ()), None, topology)
    output = capsys.readouterr().out
    assert re.search(r"appserver-2 .* inpatient ", output)
    assert not re.search(r"emergency-server .* outpatient ", output)
    for address in ("10.213.1.11 ", "10.213.5.211 ", "http://10.213.1.101/ (appserver-1)", "10.213.1.10:1521/XEPDB1"):
        assert address in output


def test_problems_are_counted_beside_their_server(capsys: pytest.CaptureFixture[str]) -> None:
    topology = read_topology(LabSettings())
    hosts = tuple(HostStatus(name, "created" if name == "appserver-3" else "running") for name in topology.hosts)
    hosts = tuple(replace(host, cold=host.name == "appserver-3") for host in hosts)
    cluster = (Code.NODE_OFFLINE("dbserver-b", host="dbserver-b"),)
    _print(LabStatus("hospital", "standin", WHOLE, hosts, "dbserver-a", (), (), cluster), None, topology)
    output = capsys.readouterr().out
    assert re.search(r"dbserver-b .* running +1 ", output)
    assert re.search(r"appserver-3 .* cold spare", output)


def test_a_cable_that_is_missing_altogether_is_seen(monkeypatch: pytest.MonkeyPatch) -> None:
    topology = read_topology(LabSettings())
    there = [
        VirtualNetworkCable(address, "veth1", name != "lan")
        for name, address in topology.host("dbserver-a").addresses.items()
    ]
    remaining = [cable for cable in there if cable.address != topology.host("dbserver-a").addresses["interconnect"]]
    monkeypatch.setattr("lab.replica.faults.cables.get_container_init_pid", lambda *_: 7)
    monkeypatch.setattr("lab.replica.faults.cables.list_network_cables", lambda *_: remaining)
    lab = cast(Replica, SimpleNamespace(topology=topology))
    assert sorted(list_unplugged_networks(lab, "dbserver-a")) == ["interconnect", "lan"]


@pytest.mark.parametrize("language", ["en", "zh"])
def test_the_status_of_an_unhealthy_lab_with_a_standby_fits_80_columns(language: str, monkeypatch, capsys) -> None:
    settings = LabSettings(standby=True)
    topology = read_topology(settings)
    hosts = tuple(HostStatus(name, "running") for name in topology.hosts)
    problems = tuple(Code.NODE_OFFLINE("dbserver-b", host=name) for name in list(topology.hosts)[:5])
    serving = ("appserver-1", "appserver-2", "appserver-3", "standby-appserver")
    status = LabStatus("hospital", "standin", WHOLE, hosts, "dbserver-a", serving, (), problems)
    monkeypatch.setenv("COLUMNS", "80")
    monkeypatch.setattr(
        "lab.cli.commands.status.SiteReplica", lambda _: SimpleNamespace(settings=settings, topology=topology)
    )
    monkeypatch.setattr("lab.health.runner.run_replica_health_checks", lambda *_, **__: status)
    monkeypatch.setattr("lab.health.runner.read_emergency_server_status", lambda *_, verify: None)
    assert main(["status", "--lang", language]) == 1
    output = capsys.readouterr().out
    assert max(map(cell_len, output.splitlines())) <= 80
    assert "…" not in output
    assert "standby-server" in output
    assert "lab-emergency" in output, "a check of the copy without an answer is a problem"
