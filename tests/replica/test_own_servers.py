"""A site with its own inventory, playbook and client address, on a replica."""

import pytest

from lab.cli import main
from lab.core.errors import StepFailed
from lab.core.problems import Code
from lab.core.settings import make_settings
from lab.health.runner import run_replica_health_checks
from lab.provision import replicas
from lab.provision.converge import converge
from lab.provision.hospital import SiteReplica
from lab.rehearsal.run.health import wait_for_steady_state
from lab.replica.docker.status import find_server_with_client_address
from lab.replica.faults import registry
from lab.site.loader import read_site
from tests.conftest import NAME, say
from tests.own_servers_site import write_site

from .conftest import perform
from .test_own_site import rehearsed

pytestmark = [pytest.mark.thorough, pytest.mark.catalogue, pytest.mark.timeout(1800)]
FURTHER_PLAY = """
- hosts: appservers
  remote_user: deploy
  tasks:
    - ansible.builtin.copy:
        content: "192.0.2.100 {{ ansible_default_ipv4.address }}"
        dest: /etc/default/city
    - ansible.posix.sysctl: {name: "{{ item }}", value: 7, sysctl_set: true}
      loop: [vm.swappiness, net.ipv4.tcp_retries2]
    - ansible.builtin.wait_for: {host: db-scan, port: 1521, timeout: 10}
      delegate_to: localhost
"""


def make_replica(folder):
    return SiteReplica(read_site(folder).apply_to_settings(make_settings(f"{NAME[:15]}-city", size="tiny")))


@pytest.fixture(scope="module")
def lab(tmp_path_factory):
    folder = write_site(tmp_path_factory.mktemp("servers") / "city")
    with (folder / "playbooks" / "site.yml").open("a") as file:
        file.write(FURTHER_PLAY)
    own = make_replica(folder)
    try:
        replicas.up(own, say, new_data=True)
        yield own
    finally:
        replicas.down(own)


@pytest.fixture(autouse=True)
def chosen(lab, runs, monkeypatch):
    monkeypatch.setenv("LAB_SITE", lab.settings.site)


@pytest.mark.parametrize("name", ["app3", "appserver-3"])
def test_the_playbooks_result_outlasts_a_power_loss_and_reaches_the_spare(lab, name):
    registry.inject(lab, "power-loss", name)
    registry.heal_all(lab)
    lab.container(name).start()
    registry.wait_for_boot(lab, name)
    addresses = f"{lab.topology.client_address} {lab.topology.host(name).addresses['lan']}"
    assert lab.exec(name, ["cat", "/etc/default/city"]).stdout == addresses
    assert lab.exec(name, ["sysctl", "-n", "net.ipv4.tcp_retries2"]).stdout == "7\n"
    assert replicas.up(lab, say).started == []


def test_the_other_balancer_takes_over_and_the_verdict_names_what_was_not_tried(lab):
    run = rehearsed(lab, "balancers", "power-loss", "client-address")
    assert 1 < run.verdict.figures["outage_s"] < 10
    assert [note for note in run.verdict.caveats if "vm.swappiness" in note]


@pytest.mark.parametrize(("device", "owners"), [("eth0", {"lb1", "lb2"}), ("lo", set())])
def test_a_second_owner_of_the_client_address_is_a_problem_unless_it_has_it_on_lo(lab, device, owners):
    assert run_replica_health_checks(lab).errors == []
    other = "lb2" if find_server_with_client_address(lab.client, lab.topology) == "lb1" else "lb1"
    address = [f"{lab.topology.client_address}/32", "dev", device]
    lab.exec(other, ["ip", "address", "add", *address])
    found = run_replica_health_checks(lab).errors
    lab.exec(other, ["ip", "address", "delete", *address])
    assert {problem.host for problem in found if problem.code == Code.ADDRESS_CONFLICT} == owners


@pytest.mark.parametrize(
    ("fault", "code"),
    [("stop:keepalived", Code.UNIT_STOPPED), ("kill:keepalived", Code.UNIT_FAILED), ("hang:haproxy", Code.UNIT_HANGS)],
)
def test_a_units_fault_is_a_problem_until_it_is_healed(lab, fault, code):
    registry.inject(lab, fault, "lb2")
    assert (code, "lb2") in [(problem.code, problem.host) for problem in run_replica_health_checks(lab).errors]
    registry.heal_all(lab)
    assert wait_for_steady_state(lab) == []


def test_converge_applies_an_edit_and_names_the_line_of_a_failure(lab):
    tasks = lab.site.folder / "roles" / "balancer" / "tasks" / "main.yml"
    original, container = tasks.read_text(), lab.container("lb1").id
    tasks.write_text(original + "- command: /bin/false\n")
    with pytest.raises(StepFailed, match=f"balancer/tasks/main.yml:{original.count('\n') + 1}"):
        converge(lab, (), say)
    tasks.write_text(original + "- copy: {content: new, dest: /etc/city}\n")
    assert sorted(converge(lab, (), say).changed) == ["lb1: copy", "lb2: copy"]
    assert replicas.up(lab, say).started == []
    assert lab.container("lb1").id == container


def test_idempotence_without_an_edit_tries_only_the_sites_playbook(lab):
    report = converge(lab, (), say, idempotence=True)
    assert (report.roles, report.playbook, report.changed_again) == ({}, "site.yml", [])


def test_status_shows_the_balancer_that_has_the_client_address(lab, capsys):
    assert main(["status", "--lab", lab.settings.name]) == 0
    (row,) = [line for line in capsys.readouterr().out.splitlines() if line.split()[-1:] == ["client-address"]][:1]
    assert lab.topology.client_address in lab.exec(row.split()[0], ["ip", "address"]).stdout


def test_with_one_balancer_its_power_loss_fails(lab):
    hosts = lab.site.folder / "inventory" / "hosts.ini"
    hosts.write_text(hosts.read_text().replace("lb2 ", "# lb2 "))
    replicas.up(alone := make_replica(lab.site.folder), say)
    (run,) = perform(alone, "balancers: power-loss, client-address", adjust=lambda with_its_limits: with_its_limits)
    assert (run.verdict.verdict, run.verdict.finding_of_checker("outage").verdict) == ("fail", "fail")
