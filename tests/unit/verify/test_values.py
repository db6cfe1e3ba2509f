"""A change's playbooks get production's values, or the change is refused with all that would stay unread."""

from pathlib import Path

import pytest

from lab.core.errors import BadInput, StepFailed
from lab.core.settings import LabSettings
from lab.core.topology import read_topology
from lab.verify.change.planned import read_planned_change_file
from lab.verify.replica.deployment import validate_change

pytestmark = pytest.mark.slow
TOPOLOGY = read_topology(LabSettings())
VAULT = "$ANSIBLE_VAULT;1.1;AES256\n3031\n"
NAMED = "values: ../inventories/production\n"
PRODUCTION = "inventories/production"
PROJECT = {
    "ansible.cfg": "[defaults]\nroles_path = our_roles\n",
    "playbooks/play.yml": "- {hosts: web, roles: [checks]}",
    "our_roles/checks/defaults/main.yml": "check_ms: 600",
    "our_roles/checks/tasks/main.yml": "- debug: {msg: '{{ check_ms }}'}",
    "our_roles/checks/tests/group_vars/all.yml": "check_ms: 1",
    f"{PRODUCTION}/hosts": "[web]\nweb1 ansible_host=10.0.0.1\n[zone:children]\nweb\n",
    f"{PRODUCTION}/group_vars/web.yml": "check_ms: 20000",
}


def write_project(root: Path, lines: str = NAMED, files: dict[str, str] | None = None) -> Path:
    change = "playbook: ../playbooks/play.yml\nback: none\ngroups: {web: [appserver-1], zone: [appservers]}\n" + lines
    for name, text in (PROJECT | {"changes/it.yml": change} | (files or {})).items():
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        (root / name).write_text(text)
    return root / "changes/it.yml"


def read_applied_value(change: Path) -> str:
    (task,) = validate_change(read_planned_change_file(change), LabSettings())
    return str(task.arguments["msg"])


def require_read(path: Path) -> None:
    change = read_planned_change_file(path)
    assert change.project
    change.project.require_read_or_declined(change.make_inventory(TOPOLOGY).names)


def test_values_beside_the_inventory_are_refused_until_their_folder_is_named(tmp_path: Path) -> None:
    with pytest.raises(StepFailed, match="production/group_vars") as raised:
        read_applied_value(write_project(tmp_path, ""))
    assert read_applied_value(write_project(tmp_path, raised.value.todo.split("`")[1])) == "20000"


def test_an_inner_groups_value_wins_as_in_production(tmp_path: Path) -> None:
    change = write_project(tmp_path, files={f"{PRODUCTION}/group_vars/zone/checks.yml": "check_ms: 700"})
    assert read_applied_value(change) == "20000"


def test_a_lookup_in_the_values_is_refused(tmp_path: Path) -> None:
    lookup = f"other: \"{{{{ lookup('pipe', 'touch {tmp_path}/ran') }}}}\""
    with pytest.raises(StepFailed, match="lookup `pipe`"):
        read_applied_value(write_project(tmp_path, files={f"{PRODUCTION}/group_vars/all": lookup}))
    assert not (tmp_path / "ran").exists()


def test_a_missing_role_comes_with_advice(tmp_path: Path) -> None:
    with pytest.raises(StepFailed, match="roles_path"):
        read_applied_value(write_project(tmp_path, "unread_values: rest", {"ansible.cfg": ""}))


UNREAD = {
    "inventories/staging/group_vars/web.yml": "check_ms: 1",
    f"{PRODUCTION}/group_vars/db.yml": "sga: 1",
    f"{PRODUCTION}/host_vars/web1.example.org": "check_ms: 1",
    f"{PRODUCTION}/group_vars/all/vault.yml": VAULT,
    f"{PRODUCTION}/group_vars/zone.yml": "passwords:\n  - !vault |\n    $ANSIBLE_VAULT;1.1;AES256\n    3031\n",
    f"{PRODUCTION}/more": "[web]\nweb2 check_ms=1\n",
    "live.ini": "[web]\nweb1\n[web:vars]\ncheck_ms=1\n",
    "live.yml": "all: {children: {web: {hosts: {web1: {check_ms: 1}}}}}",
    "split/02-vars": "[web:vars]\ncheck_ms=1\n",
    "split/vars.yml": "all: {vars: {check_ms: 1}}",
    "windows.ini": "[web]\r\nweb1\tcheck_ms=1\r\n",
    "priority.ini": "[web:vars]\nansible_group_priority=10\n",
    "hosts.vault": VAULT,
    "playbooks/group_vars/db.yml": "sga: 1",
}


@pytest.mark.parametrize("name", UNREAD)
def test_what_would_stay_unread_is_named_until_it_is_declined(tmp_path: Path, name: str) -> None:
    with pytest.raises(StepFailed, match=name.removesuffix("/web.yml")) as raised:
        require_read(write_project(tmp_path, files={name: UNREAD[name]}))
    require_read(write_project(tmp_path, NAMED + raised.value.todo.split("`")[-4]))


def test_all_is_named_at_once_and_one_line_declines_it(tmp_path: Path) -> None:
    with pytest.raises(StepFailed) as raised:
        require_read(write_project(tmp_path, "", UNREAD))
    assert [name for name in UNREAD if name not in raised.value.what] == ["inventories/staging/group_vars/web.yml"]
    assert "`groups: {db: [GROUP]}`" in raised.value.todo
    assert "`hosts: {web1.example.org: SERVER}`" in raised.value.todo
    change = read_planned_change_file(write_project(tmp_path, NAMED + "unread_values: rest"))
    assert change.project
    assert "live.ini" in change.project.describe_declined(change.make_inventory(TOPOLOGY).names)[0]


@pytest.mark.parametrize("layout", ["roles_path is the root", "no ansible.cfg", "a link", "beside the rollback"])
def test_values_are_found_in_other_layouts(tmp_path: Path, layout: str) -> None:
    change = write_project(root := tmp_path / "project", "")
    if layout == "roles_path is the root":
        (root / "ansible.cfg").write_text("[defaults]\nroles_path = ./:our_roles")
    elif layout == "no ansible.cfg":
        (root / "ansible.cfg").unlink()
        (root / "inventories").rename(root / "playbooks/inventories")
    elif layout == "a link":
        (root / "inventories").symlink_to((root / "inventories").rename(tmp_path / "elsewhere"))
    else:
        (root / PRODUCTION / "undo.yml").touch()
        change.write_text(change.read_text().replace("none", f"{{playbook: ../{PRODUCTION}/undo.yml}}"))
    with pytest.raises(StepFailed, match="production/group_vars"):
        require_read(change)


def test_a_file_that_cannot_be_opened_is_unread(tmp_path: Path) -> None:
    change = write_project(tmp_path)
    (tmp_path / PRODUCTION / "group_vars/all.yml").symlink_to("not-checked-out.yml")
    with pytest.raises(StepFailed, match="all.yml .it cannot be opened"):
        require_read(change)


def test_other_files_are_not_taken_for_inventories(tmp_path: Path) -> None:
    files = {
        "tox.ini": "[tox]\nenvlist = py\ncommands = make A=b\n",
        "files/hosts": "127.0.0.1 localhost\n",
        f"{PRODUCTION}/README": "Ask the DBA before you edit this.\n",
        f"{PRODUCTION}/group_vars/README.md": "One file for each group.\n",
        f"{PRODUCTION}/group_vars/zone.yml": "---\n",
        f"{PRODUCTION}/group_vars/all.yml.example": "a: 1",
        "Makefile": "export A=b\n",
        "inventory/jump": "web1 ansible_ssh_common_args='-o ProxyJump=gate'\n",
        ".git/group_vars/all": "a: 1",
    }
    require_read(write_project(tmp_path, files=files))


def test_only_plain_variables_are_copied_and_only_for_a_while(tmp_path: Path) -> None:
    text = "base: &base {ansible_host: db.example.org}\n<<: *base\nlab_name: x\nmitogen_via: x\nraw: !unsafe '{{'\n"
    change = read_planned_change_file(write_project(tmp_path, files={f"{PRODUCTION}/group_vars/all.yml": text}))
    with change.make_inventory(TOPOLOGY).write() as inventory:
        lines = (inventory.parent / "group_vars/all.yml").read_text().splitlines()
    assert [line.partition(":")[0] for line in lines] == ["base", "raw"]
    assert "!unsafe" in lines[1]
    assert not inventory.parent.exists()


def test_values_that_are_no_yaml_are_not_quoted(tmp_path: Path) -> None:
    with pytest.raises(StepFailed, match="web.yml") as raised:
        require_read(write_project(tmp_path, files={f"{PRODUCTION}/group_vars/web.yml": "secret: [hunter2"}))
    assert "hunter2" not in raised.value.format_one_line()


def test_a_folder_without_values_is_bad_input(tmp_path: Path) -> None:
    with pytest.raises(BadInput, match="no group_vars/"):
        read_planned_change_file(write_project(tmp_path, "values: ../inventories"))
