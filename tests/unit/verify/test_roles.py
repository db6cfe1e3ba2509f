"""Ordinary roles and collections are accepted, and none of them can run code on the control machine."""

from pathlib import Path
from unittest.mock import MagicMock

import pytest

from lab.core.errors import StepFailed
from lab.core.problems import Code
from lab.core.settings import LabSettings
from lab.plan.production import EXAMPLE
from lab.replica.guard import REFUSAL_SUFFIX
from lab.replica.playbook import run_playbook
from lab.replica.tasks import PlannedTask
from lab.verify.change.planned import PlannedProductionChange
from lab.verify.replica.deployment import validate_change
from lab.verify.replica.reboots import ServerStateTracker

COLLECTION = "collections/ansible_collections/clinic/base"
ROLE = f"{COLLECTION}/roles/banner"
FILES = {
    "play.yml": """
- hosts: appserver-1
  roles: [clinic.base.banner]
  vars_files: [more.yml]
  tasks:
    - include_role: {name: banner}
    - include_tasks: install.yml
    - {include_tasks: optional.yml, when: result.changed}
    - {apt: {name: "{{ item }}"}, with_community.general.flattened: [[scans, letters], [labels]]}
    - {apt: {name: "{{ item | join }}"}, with_cartesian: [[a], [b]]}
    - {dnf: {name: jq}, when: is_red_hat}
- import_playbook: sub/play.yml
""",
    "install.yml": """
- {dnf: {name: jq}, when: ansible_facts.os_family == "RedHat"}
- {apt: {name: jq}, when: ansible_facts.os_family == "Debian"}
""",
    "more.yml": """is_red_hat: '{{ ansible_facts.os_family == "RedHat" }}'""",
    "optional.yml": "[include_role: {name: not.installed.firewall}]",
    "roles/banner/tasks/main.yml": """
- {include_vars: "{{ item }}", with_first_found: ["{{ ansible_facts.distribution_version }}.yml", Debian.yml]}
- apt: {name: "{{ package }}"}
""",
    "roles/banner/vars/Debian.yml": "package: included",
    f"{ROLE}/tasks/main.yml": "[apt: {name: collected}]",
    f"{ROLE}/files/script.py": "PYTHON",
    f"{COLLECTION}/meta/runtime.yml": "requires_ansible: '>=2.15'",
    f"{COLLECTION}/plugins/README.md": "",
    "sub/play.yml": "[{hosts: appserver-1, tasks: [include_role: {name: near}]}]",
    "sub/roles/near/tasks/main.yml": "[apt: {name: imported}]",
}
LOCAL_COMMAND = "[{command: touch TRACE, delegate_to: localhost}]"
HIDDEN_PIPE = """[debug: {msg: "{{ lookup('pi' ~ 'pe', 'touch TRACE') }}"}]"""


def write_playbook(folder: Path, files: dict[str, str]) -> Path:
    """Write FILES with these additions. TRACE stands for the file `trace`, and PYTHON for code that creates it."""
    for name, text in (FILES | files).items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(text.replace("PYTHON", "open('TRACE', 'w')").replace("TRACE", f"{folder}/trace"))
    return folder / "play.yml"


def review(playbook: Path) -> list[PlannedTask]:
    return validate_change(PlannedProductionChange(playbook=playbook), LabSettings())


def test_included_roles_collections_conditions_and_computing_lookups_are_accepted(tmp_path: Path) -> None:
    tasks = review(write_playbook(tmp_path, {}))
    names = [task.arguments["name"] for task in tasks if task.module == "apt"]
    assert " ".join(names) == "collected included jq scans letters labels ab imported"


def test_a_collections_python_is_not_imported_by_the_review(tmp_path: Path) -> None:
    with pytest.raises(StepFailed):
        review(write_playbook(tmp_path, {f"{ROLE}/__init__.py": "PYTHON"}))
    assert not (tmp_path / "trace").exists()


@pytest.mark.thorough
@pytest.mark.parametrize(
    ("name", "text"),
    [
        ("roles/banner/tasks/main.yml", LOCAL_COMMAND),
        ("roles/banner/filter_plugins/own.py", "PYTHON"),
        ("optional.yml", LOCAL_COMMAND),
        ("install.yml", "[{debug: {}, with_community.general.shelvefile: [file=a]}]"),
        (f"{ROLE}/tasks/main.yml", LOCAL_COMMAND),
        (f"{COLLECTION}/plugins/__init__.py", "PYTHON"),
        (f"{COLLECTION}/plugins/action/apt.py", "PYTHON"),
        (f"{COLLECTION}/plugins/modules/debug", "#!/bin/sh"),
        (f"{COLLECTION}/meta/runtime.yml", "plugin_routing: {action: {apt: {redirect: ansible.builtin.fetch}}}"),
        (f"{COLLECTION}/meta/runtime.yml", "import_redirection: {a: {redirect: b}}"),
        ("collections/ansible_collections/community/general/plugins/lookup/flattened.py", "PYTHON"),
    ],
)
def test_what_could_run_on_the_control_machine_is_refused(tmp_path: Path, name: str, text: str) -> None:
    with pytest.raises(StepFailed, match=REFUSAL_SUFFIX):
        review(write_playbook(tmp_path, {name: text}))
    assert not (tmp_path / "trace").exists()


@pytest.mark.thorough
@pytest.mark.parametrize(
    ("tasks", "is_allowed"),
    [
        ("[{debug: {var: item}, with_community.general.flattened: [[a], [b]]}]", True),
        (HIDDEN_PIPE, False),
        ("""[{debug: {}, with_community.general.dependent: [a: "q('pi' ~ 'pe', 'touch TRACE')"]}]""", False),
        ("""[include_role: {name: "{{ 'clinic.base.banner.files' }}.script"}]""", False),
    ],
)
def test_what_the_review_cannot_see_is_refused_when_it_runs(tmp_path: Path, monkeypatch, tasks, is_allowed) -> None:
    monkeypatch.setenv("LAB_STATE", str(tmp_path))
    files = {
        "play.yml": "[{hosts: localhost, roles: [clinic.base.banner]}]",
        f"{ROLE}/tasks/main.yml": "[include_tasks: more.yml]",
        f"{ROLE}/tasks/more.yml": tasks,
    }
    playbook = write_playbook(tmp_path, files)
    review(playbook)
    assert run_playbook(LabSettings(), playbook, inventory=EXAMPLE, check=False).ok == is_allowed
    assert not (tmp_path / "trace").exists()


@pytest.mark.thorough
def test_a_missing_role_without_a_condition_is_refused(tmp_path: Path) -> None:
    with pytest.raises(StepFailed, match="was not found"):
        review(write_playbook(tmp_path, {"install.yml": FILES["optional.yml"]}))


@pytest.mark.parametrize(("output", "count"), [("Conditions failed.", 1), ("", 0)])
def test_a_new_unit_that_excludes_containers_is_named(output: str, count: int) -> None:
    lab = MagicMock()
    lab.exec.return_value.stdout = output
    tracker = ServerStateTracker(lab)
    assert tracker.is_awaiting_boot(Code.UNIT_STOPPED("auditd.service", host="appserver-1"))
    assert len(list(tracker.describe_skipped_units())) == count
