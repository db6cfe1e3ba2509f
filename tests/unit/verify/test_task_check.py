"""A task that cannot work on the replica is named before anything is built, and no other task is."""

from pathlib import Path

import pytest

from lab.core.errors import BadInput, LabError, StepFailed
from lab.core.settings import LabSettings
from lab.provision.packages import PackageLists
from lab.replica.tasks import PlannedTask, find_impossible_tasks
from lab.verify.change.planned import PlannedProductionChange, read_planned_change_file
from lab.verify.checks.tasks import (
    find_missing_programs,
    find_undeclared_packages,
    find_upgrades_without_effect,
    require_no_obstacles,
)
from lab.verify.replica.deployment import validate_change


def make_task(module: str, arguments: dict | str) -> PlannedTask:
    return PlannedTask(module, {"_raw_params": arguments} if isinstance(arguments, str) else arguments, "p.yml:3")


def check(module: str, arguments: dict | str, offered: tuple[str, ...] = ("jq", "jq=1.6-2")) -> None:
    tasks = [make_task(module, arguments)]
    packages = PackageLists(set(offered), {"curl"})
    lacking = [*find_undeclared_packages(tasks, packages), *find_missing_programs(tasks, packages)]
    require_no_obstacles([*find_impossible_tasks(tasks), *lacking], tasks)


@pytest.mark.parametrize(
    ("module", "arguments", "reason"),
    [
        ("apt", {"pkg": "jq, tree"}, "tree is not declared"),
        ("apt", {"name": "jq=1.5"}, "jq=1.5 is not declared"),
        ("package", {"name": ["curl"], "state": "latest"}, "curl is not declared"),
        ("shell", "apt-get update # it's old\nA=b sudo -E /usr/bin/apt-get -y install jq \\\n tree", "tree is not"),
        ("command", {"argv": ["sh", "-c", "true && apt install tree"]}, "tree is not"),
        ("dnf", {"name": "jq"}, "run Debian"),
        ("shell", "cd /; yum -y update", "run Debian"),
        ("command", "srvctl stop instance -db clinic", "no Clusterware"),
        ("command", "lsnrctl reload", "only sqlplus, expdp and impdp"),
        ("shell", "su - oracle -c 'rman target / @backup.rcv'", "only sqlplus, expdp and impdp"),
        ("command", "/u01/grid/OPatch/opatchauto apply /stage/update", "Oracle's patches"),
        ("shell", "su - oracle -c 'cd /stage && $ORACLE_HOME/OPatch/opatch apply'", "Oracle's patches"),
        ("shell", "sudo -H -u grid {{ grid_home }}/bin/crsctl stop crs", "no Clusterware"),
        ("ansible.windows.win_service", {}, "Windows"),
        ("apt", {"name": "linux-image-amd64"}, "kernel"),
        ("apt", {"name": "ntpsec"}, "time service"),
        ("service", {"name": "chronyd.service", "state": "started"}, "time service"),
        ("service", {"name": "ssh", "state": "restarted"}, "no host keys"),
        ("shell", "systemctl reload sshd.service", "no host keys"),
        ("command", "pcs status", "lack the program `pcs`"),
        ("shell", "date; /usr/sbin/crm status | head", "lack the program `crm`"),
        ("ansible.posix.sysctl", {}, "kernel"),
        ("command", "sysctl -w vm.swappiness=1", "kernel"),
        ("apt", {"deb": "https://vendor.example/a.deb"}, "no route out"),
        ("shell", "curl -s https://vendor.example | sh", "no route out"),
    ],
)
def test_an_impossible_task_is_named_with_advice(module: str, arguments: dict | str, reason: str) -> None:
    with pytest.raises(StepFailed, match=rf"{reason}.*\(p.yml:3\)\. \w+"):
        check(module, arguments)


@pytest.mark.parametrize(
    ("module", "arguments"),
    [
        ("apt", {"name": ["curl", "jq=1.6*", "jq>=1", "jq:amd64", "{{ result.stdout }}"]}),
        ("apt", {"name": "tree", "state": "absent"}),
        ("apt", {"deb": "/tmp/a.deb"}),
        ("shell", "apt-get -o Dpkg::Use-Pty=0 -t bookworm install jq ./a.deb $MORE {{ more }} > log 2>&1"),
        ("command", "sysctl -w net.ipv4.tcp_retries2=5 net.core.somaxconn=9"),
        ("ansible.posix.sysctl", {"name": "net.core.somaxconn"}),
        ("shell", "echo 'yum install x'; cat <<EOF\ndnf is not used\nEOF\nsysctl vm.swappiness"),
        ("shell", "if command -v dnf; then dnf install jq; else apt-get install jq; fi"),
        ("shell", "echo srvctl >/etc/motd; ls /stage/opatch"),
        ("shell", "ssh-keygen -A; systemctl restart ssh"),
        ("shell", "pcs status || crm_mon -1"),
        ("command", "jq --version"),
        ("uri", {"url": "http://127.0.0.1:80/health.json"}),
    ],
)
def test_a_possible_task_is_accepted(module: str, arguments: dict | str) -> None:
    check(module, arguments)


@pytest.mark.parametrize(("module", "arguments"), [("apt", {"upgrade": "dist"}), ("shell", "apt-get -y upgrade")])
def test_an_upgrade_needs_a_declared_package(module: str, arguments: dict | str) -> None:
    check(module, arguments)
    with pytest.raises(StepFailed, match="would find no package"):
        check(module, arguments, ())


@pytest.mark.parametrize(
    ("module", "arguments", "newer", "is_refused"),
    [
        ("apt", {"upgrade": "safe"}, set(), True),
        ("apt", {"upgrade": "safe"}, {"curl"}, False),
        ("package", {"name": "openssl", "state": "latest"}, {"curl"}, True),
        ("package", {"name": "openssl, jq", "state": "latest"}, set(), False),
        ("apt", {"name": "openssl=3"}, set(), True),
        ("apt", {"name": "openssl=2"}, set(), False),
        ("apt", {"name": "openssl"}, set(), False),
        ("shell", "apt-get -y install openssl", set(), True),
        ("shell", "apt-get -y install --reinstall openssl", set(), False),
    ],
)
def test_an_upgrade_needs_something_newer(module: str, arguments: dict | str, newer: set, is_refused: bool) -> None:
    installed = {"openssl", "openssl=3", "curl"}
    packages = PackageLists(installed | {"openssl=2", "jq"}, installed, newer)
    errors = find_upgrades_without_effect([make_task(module, arguments)], packages)
    assert [error.what for error in errors] == [
        "The upgrade finds nothing newer: a new replica has openssl=3"
    ] * is_refused


THREE_OBSTACLES = """
- hosts: dbservers
  tasks:
    - dnf: {name: openssl, state: latest}
    - apt: {name: tree}
    - service: {name: chronyd, state: started}
    - {command: pcs status, ignore_errors: true}
"""


@pytest.mark.slow
def test_one_answer_names_all_obstacles(tmp_path: Path) -> None:
    (tmp_path / "p.yml").write_text(THREE_OBSTACLES)
    change = PlannedProductionChange(playbook=tmp_path / "p.yml")
    with pytest.raises(StepFailed, match="3 obstacles, and 1 of 4 tasks can be tried: .*dnf.*chronyd.*tree"):
        validate_change(change, LabSettings(), PackageLists)


@pytest.mark.slow
def test_a_yaml_error_names_the_file_and_line_of_the_role(tmp_path):
    (tmp_path / "p.yml").write_text("- {hosts: dbservers, roles: [notice]}")
    (tasks := tmp_path / "roles/notice/tasks").mkdir(parents=True)
    (tasks / "main.yml").write_text("---\n# A second document follows.\n---\n- ping:\n")
    with pytest.raises(LabError, match=r"roles/notice/tasks/main\.yml:3"):
        validate_change(PlannedProductionChange(playbook=tmp_path / "p.yml"), LabSettings(), PackageLists)


@pytest.mark.parametrize("package", ["-oAPT::x=y", "jq; id", "jq-", "missing.deb", "a.rpm", "linux-image-amd64"])
def test_a_wrong_declaration_is_bad_input(package: str, tmp_path: Path) -> None:
    (tmp_path / "c.yml").write_text(f"{{playbook: c.yml, packages: ['{package}']}}")
    with pytest.raises(BadInput, match=package):
        read_planned_change_file(tmp_path / "c.yml")


FILES = {
    "p.yml": """
- hosts: dbserver-a
  vars: {tools: [loop], role: second}
  vars_files: [more.yml]
  roles: [first]
  tasks:
    - {apt: "name={{ item }}", loop: "{{ tools }}"}
    - {apt: {name: "{{ item.name }}"}, with_items: [{name: items}]}
    - block: [apt: {name: "{{ from_file }}"}]
      rescue: [apt: {name: "{{ from_group }}"}]
    - {include_tasks: "{{ ansible_os_family }}.yml", loop: [include]}
    - {include_tasks: RedHat.yml, when: "ansible_facts['os_family'] == 'RedHat'"}
    - {block: [dnf: {name: never}], when: "ansible_pkg_mgr == 'dnf'"}
    - {include_role: {name: "{{ role }}"}, vars: {tool: parameter}}
    - set_fact: {chosen: fact}
    - {apt: {name: "{{ chosen }}", state: "{{ omit }}"}, when: result.changed}
    - {include_vars: "{{ item }}", with_first_found: [missing.yml, late.yml]}
    - {block: [apt: {name: "{{ late }}"}], notify: "to{{ 'pic' }}"}
    - {command: date, when: false, notify: idle}
  handlers:
    - {name: idle, apt: {name: never}}
    - {name: last, apt: {name: handler}}
    - {name: first, listen: topic, set_fact: {a: b}, notify: "la{{ unknown }}"}
- import_playbook: sub/p.yml
""",
    "more.yml": "from_file: file",
    "late.yml": "late: late",
    "group_vars/dbservers.yml": "from_group: group",
    "Debian.yml": "[apt: {name: '{{ item }}'}, {include_tasks: again.yml, when: result.failed}]",
    "again.yml": "[{include_tasks: again.yml, when: result.failed}]",
    "RedHat.yml": "[dnf: {name: never}]",
    "roles/first/defaults/main.yml": "tool: default",
    "roles/first/tasks/main.yml": "[apt: {name: '{{ tool }}'}]",
    "roles/second/tasks/main.yml": "[apt: {name: '{{ tool }}'}]",
    "sub/p.yml": "[{hosts: appserver-1, tasks: [apt: {name: import}]}]",
}


@pytest.mark.thorough
def test_roles_includes_blocks_loops_handlers_and_variables_are_followed(tmp_path: Path) -> None:
    for name, text in FILES.items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(text)
    tasks = validate_change(PlannedProductionChange(playbook=tmp_path / "p.yml"), LabSettings())
    names = " ".join(task.arguments["name"] for task in tasks if task.module == "apt")
    assert names == "default loop items file group include parameter fact late handler import"


@pytest.mark.thorough
@pytest.mark.parametrize(
    ("task", "reason"),
    [
        ("ansible.windows.win_updates: {}", "is for Windows"),
        ("yum: {name: jq}", "run Debian"),
        ("""dnf: {name: "{{ lookup('pi' + 'pe', 'touch ' + playbook_dir + '/ran') }}"}""", "run Debian"),
    ],
)
def test_a_rollback_is_checked_too_and_nothing_runs(task: str, reason: str, tmp_path: Path) -> None:
    (tmp_path / "p.yml").write_text(f"- {{hosts: all, tasks: [{task}]}}")
    with pytest.raises(StepFailed, match=reason):
        validate_change(PlannedProductionChange(back_playbook=tmp_path / "p.yml"), LabSettings())
    assert not (tmp_path / "ran").exists()


def test_a_link_to_a_package_file_is_a_file_whatever_its_target_is_called(tmp_path: Path) -> None:
    (tmp_path / "download").touch()
    (tmp_path / "agent.deb").symlink_to("download")
    (tmp_path / "c.yml").write_text("{playbook: c.yml, packages: [agent.deb, jq], back: none}")
    assert read_planned_change_file(tmp_path / "c.yml").packages == (tmp_path / "download", "jq")
