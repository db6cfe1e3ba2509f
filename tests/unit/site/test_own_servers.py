"""What a site with its own servers gives its playbook, its clients, its drills and its runbooks."""

import asyncio
import json
import socket
import subprocess
import sys
from dataclasses import replace
from ipaddress import IPv4Address, IPv4Network
from unittest.mock import AsyncMock, Mock

import httpx
import pytest

from lab.cli import main
from lab.core.errors import BadInput
from lab.core.settings import LabSettings
from lab.core.topology import read_topology
from lab.plan.limits import Limits
from lab.provision import replicas
from lab.provision.desks import AppserverTransport, route_through_appservers
from lab.provision.hospital import SiteReplica
from lab.replica.faults.catalogue import find_fault
from lab.replica.tasks import PlannedTask, list_settings_beyond_container
from lab.site.loader import read_site
from lab.training.drills.course import explain_missing
from lab.training.drills.drill import get_drill_by_name
from lab.workload.locust_users import LocustConfig, LocustUsers
from tests.own_servers_site import write_site

pytestmark = pytest.mark.slow
HOSTS = """
[all:vars]
level=inline
ansible_user=deploy
[web:children]
appservers
[web:vars]
tier=web
"""
VALUES = {
    "group_vars/all.yml": "level: all\nansible_connection: ssh\n",
    "group_vars/web.yml": "depth: parent\n",
    "group_vars/appservers/main.yml": "depth: child\n",
    "host_vars/app1.yml": "number: 1\n",
}


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    folder = write_site(tmp_path_factory.mktemp("own") / "city", with_application=True)
    with (folder / "inventory" / "hosts.ini").open("a") as file:
        file.write(HOSTS)
    for name, text in VALUES.items():
        (folder / "inventory" / name).parent.mkdir(exist_ok=True)
        (folder / "inventory" / name).write_text(text)
    return read_site(folder)


def list_with_ansible(inventory):
    with inventory.write() as file:
        command = [sys.executable, "-m", "ansible.cli.inventory", "--list", "-i", str(file)]
        return json.loads(subprocess.run(command, input="", capture_output=True, text=True, check=True).stdout)


def test_the_playbook_sees_the_sites_servers_with_their_values_and_the_replicas_addresses(site):
    listing = list_with_ansible(site.playbook.make_inventories(site.topology)[0])
    hosts = listing["_meta"]["hostvars"]
    assert sorted(hosts) == ["app1", "app2", "app3", "lb1", "lb2", "rac1", "rac2"]
    assert listing["appservers"]["hosts"] == ["app1", "app2", "app3"]
    assert [hosts["app1"][name] for name in ("level", "tier", "depth", "number")] == ["all", "web", "child", 1]
    assert [hosts["rac1"][f"ansible_{name}"] for name in ("user", "connection")] == ["root", "docker"]
    assert hosts["rac1"]["ansible_host"] == site.topology.host("dbserver-a").addresses["lan"]
    assert "server_class" not in hosts["app1"]


def test_the_spare_is_configured_apart_and_like_the_first_application_server(site):
    inventory = site.playbook.make_inventories(site.topology)[1]
    spare = list_with_ansible(inventory)["_meta"]["hostvars"]["appserver-3"]
    assert inventory.like_appservers == ["appserver-3"]
    assert [spare[name] for name in ("tier", "depth", "number")] == ["web", "child", 1]
    assert spare["ansible_host"] == site.topology.host("appserver-3").addresses["lan"]


@pytest.mark.parametrize(
    ("name", "counts"),
    [
        ("roles/balancer/templates/haproxy.cfg.j2", True),
        ("inventory/host_vars/app1.yml", True),
        ("common/tasks.yml", True),
        ("rehearsals/test_balancers.py", False),
        ("runs/index.html", False),
    ],
)
def test_the_playbook_runs_again_after_an_edit_of_what_it_may_read(site, name, counts):
    before, file = site.playbook.hash_inputs(), site.folder / name
    file.parent.mkdir(exist_ok=True)
    with file.open("a") as stream:
        stream.write("# edited\n")
    assert (site.playbook.hash_inputs() != before) == counts


@pytest.fixture
def contacted(monkeypatch):
    """List the addresses that this process connects to. Each connection is refused, and no name can be resolved."""
    addresses = []

    def refuse(_socket, address):
        addresses.append(address)
        raise ConnectionRefusedError

    monkeypatch.setattr(socket.socket, "connect", refuse)
    monkeypatch.setattr(socket, "getaddrinfo", lambda host, *_, **__: pytest.fail(f"{host} was resolved"))
    return addresses


@pytest.mark.parametrize(("host", "count"), [("192.0.2.100", 1), ("staff.example.org", 1), ("192.0.2.101", 0)])
def test_a_locustfile_reaches_only_the_replicas_client_address(site, contacted, host, count):
    homes = {name: site.topology.url_of(name) for name in site.client_homes}
    users = LocustUsers(LocustConfig("", "", "", {}, homes, 1, site.workload_hosts, False), Mock(), "run")
    request = json.dumps({"kind": "connect", "user": 0, "host": host})
    asyncio.run(users._serve(Mock(readline=AsyncMock(return_value=request)), Mock()))
    assert contacted == [(site.topology.client_address, 80)] * count
    assert IPv4Address(site.topology.client_address) in IPv4Network(site.topology.settings.subnet)


def test_sql_clients_reach_only_the_replicas_client_address_and_fail_without_it(site, contacted):
    options = {"own": {"operations": {}, "lookups": {}}, "servers": {"database": "dsn"}}
    (url,) = route_through_appservers(options, site, site.topology, site.client_homes)["servers"].values()
    transport = AppserverTransport(database := AsyncMock(), httpx.AsyncClient(trust_env=False), "/health", {})
    assert asyncio.run(transport.handle_async_request(httpx.Request("POST", f"{url}/hire"))).status_code == 503
    assert contacted == [(site.topology.client_address, 80)]
    database.handle_async_request.assert_not_called()


def test_a_subnet_that_holds_productions_addresses_is_refused(site):
    settings = LabSettings(subnet="192.0.0.0/20", servers=site.servers)
    assert read_topology(settings).client_address
    with pytest.raises(BadInput, match=r"holds 192\.0\.2\."):
        replicas._require_subnet_apart_from_production(SiteReplica(settings))


@pytest.mark.parametrize(
    ("changes", "servers"),
    [
        ({}, ("database", "client-address")),
        ({"client_address": ""}, ("database", "app1", "app2", "app3")),
        ({"operations": ()}, ("client-address",)),
    ],
)
def test_the_outage_is_judged_where_the_clients_come_in(site, changes, servers):
    assert replace(site, **changes).limits_with_site_overrides(Limits()).servers == servers


def test_a_drill_names_the_sites_servers_or_says_why_it_does_not_fit(site, monkeypatch):
    monkeypatch.setenv("LAB_SITE", str(site.folder))
    by_the_book, wrong_address = map(get_drill_by_name, ("by-the-book", "wrong-address"))
    assert "app1 app2 app3" in [action.at for action in by_the_book.solution]
    assert not explain_missing(by_the_book, site)
    assert wrong_address.trouble == "power-loss on app2"
    assert "client_address" in explain_missing(wrong_address, site)
    assert "two groups" in explain_missing(wrong_address, replace(site, client_address=""))


@pytest.mark.parametrize(("on", "expected"), [("servers", "# app3"), ("replica", "-app3 ")])
def test_a_runbook_names_the_sites_servers(site, capsys, monkeypatch, on, expected):
    monkeypatch.setenv("LAB_SITE", str(site.folder))
    assert main(["plan", "runbook", "3.1-one-node", "--on", on]) == 0
    text = capsys.readouterr().out
    assert expected in text
    assert "appserver-1" not in text


@pytest.mark.parametrize(
    ("module", "arguments", "names"),
    [
        ("ansible.posix.sysctl", {"name": "vm.swappiness"}, ["vm.swappiness"]),
        ("ansible.posix.sysctl", {"name": "net.core.rmem_max"}, ["net.core.rmem_max"]),
        ("ansible.posix.sysctl", {"name": "net.core.somaxconn"}, []),
        ("ansible.posix.sysctl", {"name": "net.ipv4.ip_nonlocal_bind"}, []),
        ("command", {"cmd": "modprobe ip_vs"}, ["modprobe"]),
        ("service", {"name": "chrony", "state": "started"}, ["chrony"]),
        ("apt", {"name": ["chrony", "curl"]}, []),
    ],
)
def test_only_what_a_container_cannot_have_is_skipped(module, arguments, names):
    assert list_settings_beyond_container(PlannedTask(module, arguments, "")) == names


@pytest.mark.parametrize("name", ["stop:keepalived", "kill:ce@00.service", "hang:dnsmasq"])
def test_any_unit_has_three_faults_and_a_mistyped_one_is_refused(site, name):
    replica = Mock(exec=Mock(return_value=Mock(status=3)))
    with pytest.raises(BadInput, match="does not run on lb1"):
        find_fault(name).inject(replica, "lb1")
    assert replica.exec.call_count == 1
    assert find_fault(name).applies_to(site.topology.host("lb1"))
    assert not find_fault(f"{name}; reboot")
