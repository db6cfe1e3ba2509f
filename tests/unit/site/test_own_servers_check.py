"""`lab site check` accepts the inventories and playbooks that teams have, and names the place of each mistake."""

import re
import shutil

import pytest

from lab.cli import main
from tests.own_servers_site import write_site

pytestmark = pytest.mark.slow

BALANCERS = """\
[balancers]
lb1 ansible_host=192.0.2.51
lb2 ansible_host=192.0.2.52
"""
BALANCER_VALUES = """\
balancer_servers: "{{ groups['appservers'] }}"
floating_address: 192.0.2.100
floating_address_unit: haproxy
"""
VAULT = "$ANSIBLE_VAULT;1.1;AES256\n" + ("3631" * 20 + "\n") * 4
DEBUG_TASK = "- name: Show the host\n  ansible.builtin.debug: {var: inventory_hostname}\n"
UNREAD_FILES = ["inventory/group_vars/all/vault.yml", "inventory/cmdb.sh", "inventory/by_room.yml"]


@pytest.fixture
def site(tmp_path):
    return write_site(tmp_path / "city")


def write_files(site, files, *, encoding="utf-8", newline="\n"):
    for name, text in files.items():
        (site / name).parent.mkdir(parents=True, exist_ok=True)
        (site / name).write_text(text, encoding=encoding, newline=newline)


def replace_inventory(site, files, **options):
    shutil.rmtree(site / "inventory")
    write_files(site / "inventory", files, **options)


def replace_text(path, old, new):
    text = path.read_text(encoding="utf-8")
    assert old in text
    path.write_text(text.replace(old, new), encoding="utf-8")


def append_text(path, text):
    path.write_text(path.read_text(encoding="utf-8") + text, encoding="utf-8")


def find_lines(site, file, *texts):
    """Return the numbers of the lines of a file that contain one of the texts, and are no comments."""
    lines = enumerate((site / file).read_text(encoding="utf-8").splitlines(), start=1)
    numbers = [number for number, line in lines if not line.startswith("#") and any(text in line for text in texts)]
    assert numbers
    return numbers


def run_check(site, capsys, *, status):
    """Check the site, assert the exit status, and return all output."""
    capsys.readouterr()
    actual = main(["site", "check", str(site)])
    output = "\n".join(capsys.readouterr())
    assert actual == status, output
    return output


def assert_named(output, file, lines, name=""):
    """Assert that a line of the output has the name, and FILE:LINE with one of the given line numbers."""
    place = re.compile(rf"(?<![\w/.-]){re.escape(file)}:({'|'.join(map(str, lines))})(?!\d)")
    assert any(place.search(line) and name in line for line in output.splitlines()), output


def write_unread_files(site):
    """Add a vault, an inventory script and a plug-in's file, and return the file that the script would create."""
    vault, script, plugin = UNREAD_FILES
    marker = site.parent / "script-ran"
    files = {
        vault: VAULT,
        script: f"#!/bin/sh\ntouch '{marker}'\necho '{{}}'\n",
        plugin: "plugin: ansible.builtin.constructed\nkeyed_groups:\n  - {key: room, prefix: room}\n",
    }
    write_files(site, files)
    (site / script).chmod(0o755)
    return marker


def test_six_application_servers_in_several_files_with_ranges_and_children_pass(site, capsys):
    hosts = """\
# The main building
[web_east]
app[1:3]

[web_west]
app[4:5].city.example.org
APP6.City.Example.ORG ansible_host=198.51.100.106

[web:children]
web_east
web_west

[appservers:children]
web

[oracle_rac]
RAC1 ansible_host=192.0.2.11
RAC2 ansible_host=192.0.2.12

[dbservers:children]
oracle_rac

[all:vars]
ansible_user=deploy
ansible_port=2222
"""
    network = """\
network:
  children:
    balancers:
      hosts:
        lb1: {ansible_host: 192.0.2.51}
        lb2.city.example.org: {ansible_host: 192.0.2.52}
    dns:
      hosts:
        ns1:
"""
    files = {
        "hosts": hosts,
        "network.yml": network,
        "group_vars/balancers/main.yml": BALANCER_VALUES,
        "group_vars/balancers/connection.yml": "ansible_python_interpreter: /usr/libexec/platform-python\n",
        "group_vars/oracle_rac/main.yml": "db_vip: 192.0.2.10\n",
        "host_vars/app4.city.example.org.yml": "ansible_host: 198.51.100.104\n",
        "host_vars/app5.city.example.org/main.yml": "ansible_host: 198.51.100.105\n",
        "host_vars/ns1": "ansible_host: 203.0.113.53\n",
    }
    files |= {f"host_vars/app{number}.yml": f"ansible_host: 192.0.2.10{number}\n" for number in (1, 2, 3)}
    replace_inventory(site, files)
    run_check(site, capsys, status=0)


@pytest.mark.parametrize("encoding", ["utf-8-sig", "utf-16"])
def test_one_application_server_in_files_saved_on_windows_passes(site, capsys, encoding):
    files = {
        "hosts.ini": "[appservers]\napp1 ansible_host=192.0.2.101\n",
        "network.yml": "balancers:\n  hosts:\n    lb1: {ansible_host: 192.0.2.51}\n",
        "group_vars/balancers.yml": BALANCER_VALUES,
        "host_vars/app1.yml": "room: Gebäude Süd\n",
    }
    replace_inventory(site, files, encoding=encoding, newline="\r\n")
    write_files(site, {"ansible.cfg": "[defaults]\nroles_path = shared\n"}, encoding=encoding, newline="\r\n")
    (site / "shared").mkdir()
    (site / "roles/balancer").rename(site / "shared/balancer")
    run_check(site, capsys, status=0)


def test_hosts_with_the_labs_own_names_and_a_client_port_pass(site, capsys):
    hosts = """\
[dbservers]
dbserver-a ansible_host=192.0.2.11
dbserver-b ansible_host=192.0.2.12

[appservers]
appserver-1 ansible_host=192.0.2.101
appserver-2 ansible_host=192.0.2.102
appserver-3 ansible_host=192.0.2.103

"""
    write_files(site, {"inventory/hosts.ini": hosts + BALANCERS})
    replace_text(site / "site.yml", "client_address: 192.0.2.100\n", "client_address: 192.0.2.100:8080\n")
    run_check(site, capsys, status=0)


def test_too_many_servers_and_a_duplicate_address_are_each_named(site, capsys):
    hosts = "[dbservers]\n"
    hosts += "".join(f"rac{number} ansible_host=192.0.2.1{number}\n" for number in range(1, 4))
    hosts += "\n[appservers]\n"
    hosts += "".join(f"app{number} ansible_host=192.0.2.10{number}\n" for number in range(1, 8))
    hosts += "\n" + BALANCERS.replace("192.0.2.52", "192.0.2.51")
    file = "inventory/hosts.ini"
    write_files(site, {file: hosts})
    output = run_check(site, capsys, status=2)
    assert_named(output, file, find_lines(site, file, "[dbservers]", "rac3"), "dbservers")
    assert_named(output, file, find_lines(site, file, "[appservers]", "app7"), "appservers")
    assert_named(output, file, find_lines(site, file, "lb1", "lb2"), "192.0.2.51")


def test_a_syntax_error_in_an_ini_inventory_with_crlf_is_named(site, capsys):
    hosts = "[appservers]\napp1 ansible_host=192.0.2.101\napp2 192.0.2.102\n\n" + BALANCERS
    write_files(site, {"inventory/hosts.ini": hosts}, newline="\r\n")
    assert_named(run_check(site, capsys, status=2), "inventory/hosts.ini", [3])


def test_a_syntax_error_in_group_vars_is_named(site, capsys):
    file = "inventory/group_vars/appservers/main.yml"
    write_files(site, {file: "---\nworkers: 4\nbanner: Warning: staff only\nroom: east\n"})
    assert f"{file}: Invalid YAML in line 3" in run_check(site, capsys, status=2)


def test_a_vault_a_script_and_a_plugin_are_named_and_the_script_is_not_run(site, capsys):
    marker = write_unread_files(site)
    output = run_check(site, capsys, status=2)
    assert not marker.exists()
    for file in UNREAD_FILES:
        assert_named(output, file, [1])


def test_a_vault_a_script_and_a_plugin_under_unread_values_pass_and_the_script_is_not_run(site, capsys):
    marker = write_unread_files(site)
    write_files(site, {"inventory/group_vars/all/test_values.yml": "vault_stats_password: only-for-tests\n"})
    append_text(site / "site.yml", f"unread_values: [{', '.join(UNREAD_FILES)}]\n")
    run_check(site, capsys, status=0)
    assert not marker.exists()


def test_a_missing_playbook_and_a_client_address_outside_the_inventory_are_each_named(site, capsys):
    replace_text(site / "site.yml", "playbook: playbooks/site.yml\n", "playbook: playbooks/production.yml\n")
    replace_text(site / "site.yml", "client_address: 192.0.2.100\n", "client_address: 203.0.113.77\n")
    output = run_check(site, capsys, status=2)
    for name in ("playbooks/production.yml", "203.0.113.77"):
        assert_named(output, "site.yml", find_lines(site, "site.yml", name), name)


def test_a_missing_role_is_named(site, capsys):
    file = "playbooks/site.yml"
    append_text(site / file, "    - log_shipping\n")
    assert_named(run_check(site, capsys, status=2), file, find_lines(site, file, "log_shipping"), "log_shipping")


def test_a_package_that_a_role_installs_and_the_site_does_not_list_is_named(site, capsys):
    replace_text(site / "site.yml", "packages: [haproxy, keepalived]\n", "packages: [haproxy]\n")
    file = "roles/floating_address/tasks/main.yml"
    lines = find_lines(site, file, "Install keepalived", "ansible.builtin.apt", "name: keepalived")
    assert_named(run_check(site, capsys, status=2), file, lines, "keepalived")


def test_a_local_command_in_an_imported_file_of_a_role_is_named_and_not_run(site, capsys):
    marker = site.parent / "command-ran"
    file = "roles/balancer/tasks/record.yml"
    task = f"- name: Record the rollout\n  ansible.builtin.command: touch {marker}\n  delegate_to: localhost\n"
    write_files(site, {file: DEBUG_TASK + task})
    append_text(site / "roles/balancer/tasks/main.yml", "\n- ansible.builtin.import_tasks: record.yml\n")
    output = run_check(site, capsys, status=2)
    assert not marker.exists()
    assert_named(output, file, [3, 4, 5], "command")


def test_local_checks_pass_and_kernel_settings_and_a_time_service_are_named_as_not_tried(site, capsys):
    plays = """
- name: Tune the balancers
  hosts: balancers
  become: true
  tasks:
    - name: Detect dead clients sooner
      ansible.posix.sysctl: {name: net.ipv4.tcp_keepalive_time, value: "120"}
    - name: Set vm.swappiness
      ansible.posix.sysctl: {name: vm.swappiness, value: "59"}
    - name: Install the time service
      ansible.builtin.apt: {name: chrony}
    - name: Start chrony
      ansible.builtin.service: {name: chrony, state: started, enabled: true}
    - name: Wait for the balancer
      ansible.builtin.wait_for: {host: "{{ ansible_host }}", port: 80, timeout: 30}
      delegate_to: localhost
      become: false

- name: Check the clients' address
  hosts: localhost
  connection: local
  gather_facts: false
  tasks:
    - name: Ask for the health page
      ansible.builtin.uri:
        url: "http://{{ hostvars['lb1'].floating_address }}/health"
"""
    append_text(site / "playbooks/site.yml", plays)
    replace_text(site / "site.yml", "packages: [haproxy, keepalived]\n", "packages: [haproxy, keepalived, chrony]\n")
    output = run_check(site, capsys, status=0)
    assert "vm.swappiness" in output
    assert "chrony" in output
    assert "tcp_keepalive_time" not in output


def test_a_procedure_and_the_playbook_with_roles_in_roles_and_by_roles_path_pass(site, capsys):
    clauses = """\
section: "6.1"
procedure: 6.1-patch
level: 3
clauses:
  - {id: 6.1-patch-trigger, kind: trigger, who: automatic, en: The monthly patch is due.}
  - {id: 6.1-patch-A, kind: step, who: system-administrator, en: Patch one node at a time.}
"""
    procedure = """\
id: 6.1-patch
order: 20
title: {en: Patch one node at a time}
limits: {rto_s: 15}
checks:
  6.1-patch-trigger: [workload-ran]
  6.1-patch-A: [steps-in-order, steady-state, lost-operations]
"""
    runbook = """\
- name: 6.1-patch-A patch one node at a time
  hosts: dbservers
  serial: 1
  gather_facts: false
  tags: [A]
  roles: [node_patch, patch_report]
"""
    rehearsal = """\
from lab import rehearses


@rehearses("6.1-patch", label="monthly patch")
def test_both_nodes_are_patched_in_turn(hospital):
    with hospital.disturbance("monthly patch"):
        hospital.run_runbook("6.1-patch")
    hospital.wait_for_service()
"""
    files = {
        "ansible.cfg": "[defaults]\ninventory = inventories/production\nroles_path = ./galaxy:shared/roles\n",
        "plan/clauses/6.1-patch.yml": clauses,
        "plan/procedures/6.1-patch.yml": procedure,
        "plan/playbooks/6.1-patch.yml": runbook,
        "rehearsals/test_6_1_patch.py": rehearsal,
        "roles/node_patch/tasks/main.yml": DEBUG_TASK,
        "shared/roles/patch_report/tasks/main.yml": DEBUG_TASK,
    }
    write_files(site, files)
    (site / "galaxy").mkdir()
    (site / "roles/floating_address").rename(site / "galaxy/floating_address")
    run_check(site, capsys, status=0)
