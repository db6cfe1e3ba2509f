"""A site's servers and addresses in the replica's topology."""

from ipaddress import IPv4Address, IPv4Network

import pytest

from lab.core.errors import BadInput
from lab.core.settings import LabSettings, load_lab_settings, save_lab_settings
from lab.core.site_servers import replace_addresses
from lab.core.topology import read_topology
from lab.rehearsal.run.targets import resolve_target


def describe(*appservers, **others):
    hosts = {name: {"groups": ["appservers"], "address": "", "image": ""} for name in appservers}
    hosts |= {name: {"groups": groups, "address": address, "image": ""} for name, (groups, address) in others.items()}
    return {"hosts": hosts, "addresses": {}}


CITY = describe(
    "app1",
    "app2",
    "app3",
    rac1=(["dbservers", "oracle"], "192.0.2.11"),
    rac2=(["dbservers", "oracle"], "rac2.example.org"),
    lb1=(["plain_servers", "balancers"], "192.0.2.51"),
    lb2=(["plain_servers", "balancers"], "192.0.2.52"),
) | {"addresses": {"192.0.2.1": "", "192.0.2.10": "db-vip", "192.0.2.100": ""}}
CITY |= {"client_address": "192.0.2.100", "client_port": 8080}


def names(topology, group):
    return [host.name for host in topology.group(group)]


def test_the_labs_own_names_give_the_labs_own_replica():
    usual, same = (read_topology(LabSettings(servers=own)) for own in ({}, describe("appserver-1", "appserver-2")))
    assert same.all_hosts == usual.all_hosts
    assert same.addresses_by_name == usual.addresses_by_name
    assert not usual.aliases
    assert not usual.client_address


@pytest.mark.parametrize("count", range(1, 7))
def test_each_application_server_has_its_name_a_bmc_and_a_part_of_the_hospital(count):
    own = [f"app{number}" for number in range(count)]
    topology = read_topology(LabSettings(servers=describe(*own), addresses={"dbserver-a": 104}))
    assert names(topology, "appservers") == own
    assert names(topology, "spares") == ["appserver-3"]
    assert [topology.host(topology.host(name).vars["bmc"]).vars["powers"] for name in own] == own
    assert [host.vars["serves"] for host in topology.group("appservers")] == (["outpatient", "inpatient"] * 3)[:count]


def test_the_spare_gives_way_to_a_third_server_with_its_name():
    topology = read_topology(LabSettings(servers=describe("appserver-1", "appserver-2", "appserver-3")))
    assert not topology.host("appserver-3").is_cold_spare
    assert resolve_target(topology, "spares") == ["spare-appserver"]


@pytest.mark.parametrize(
    ("target", "hosts"),
    [
        ("rac2", ["dbserver-b"]),
        ("appserver-1", ["app1"]),
        ("appservers", ["app1", "app2", "app3"]),
        ("balancers", ["lb1", "lb2"]),
        ("oracle", ["dbserver-a", "dbserver-b"]),
    ],
)
def test_the_sites_names_and_the_labs_are_targets(target, hosts):
    assert resolve_target(read_topology(LabSettings(servers=CITY)), target) == hosts


def test_a_second_application_server_that_the_site_lacks_is_refused():
    with pytest.raises(BadInput, match="appserver-2"):
        resolve_target(read_topology(LabSettings(servers=describe("app1"))), "appserver-2")


def test_each_address_of_production_gets_its_own_on_the_lan():
    topology = read_topology(LabSettings(servers=CITY, addresses={"dbserver-b": 130, "db_vip": 133}))
    mapped, lan = topology.production_addresses, IPv4Network(topology.networks["lan"].subnet)
    assert mapped["192.0.2.11"] == topology.host("dbserver-a").addresses["lan"]
    assert mapped["192.0.2.10"] == topology.service_addresses["db_vip"]
    assert all(IPv4Address(address) in lan for address in mapped.values())
    used = [*mapped.values(), topology.host("rac2").addresses["lan"], *topology.list_unused_addresses(), str(lan[1])]
    assert len(set(used)) == len(used), "the first address is this machine's"
    assert topology.url_of("client-address") == f"http://{mapped['192.0.2.100']}:8080"
    assert topology.addresses_by_name["rac2.example.org"] == topology.addresses_by_name["dbserver-b"]


def test_the_servers_outlast_the_command(tmp_path, monkeypatch):
    monkeypatch.setenv("LAB_STATE", str(tmp_path))
    save_lab_settings(LabSettings("city", servers=CITY))
    assert load_lab_settings("city").servers == CITY


@pytest.mark.parametrize(
    ("text", "replaced"),
    [
        ("server a 192.0.2.10:80 b 192.0.2.101", "server a 10.1.1.7:80 b 192.0.2.101"),
        ("at 192.0.2.10.", "at 10.1.1.7."),
        ("192.0.2.10/24 192.0.2.10/32", "10.1.1.7/24 10.1.1.7/32"),
        ("allow 192.0.2.0/24 192.0.0.0/16", "allow 10.1.1.0/24 10.1.1.0/24"),
        ("http://192.0.2.10/1 http://192.0.2.10/health", "http://10.1.1.7/1 http://10.1.1.7/health"),
        ("0.0.0.0/0 198.51.100.0/24 1.192.0.2.10 192.0.2.10.5 999.0.2.10", None),
    ],
)
def test_only_productions_addresses_and_networks_are_replaced(text, replaced):
    assert replace_addresses(text, {"192.0.2.10": "10.1.1.7"}, "10.1.1.0/24") == (replaced or text)
