"""The procedures' playbooks, as a person types them."""

import os
import re
import shlex
import shutil
import subprocess
import sys
from pathlib import Path

import pexpect
import pytest
import yaml

from lab.core.settings import ANSIBLE, PROJECT, LabSettings
from lab.core.topology import read_topology
from lab.plan.catalogue import read_emergency_plan
from tests.playbooks import outputs

pytestmark = pytest.mark.slow
PROCEDURES = sorted((ANSIBLE / "procedures").glob("*.yml"))
PLAYBOOKS = [*PROCEDURES, ANSIBLE / "restore.yml"]
COMMAND = str(Path(sys.executable).parent / "ansible-playbook")
ENVIRONMENT = {**os.environ, "ANSIBLE_CONFIG": str(PROJECT / "ansible.cfg"), "LC_ALL": "C.UTF-8"}
ASK = """
- name: A human step
  hosts: localhost
  gather_facts: false
  connection: local
  roles:
    - {role: human_step, human_step_clause: 3.1-one-E, human_step_who: vendor-engineer, human_step_what: repair it}
"""


def playbook(path: Path, *options: str) -> subprocess.CompletedProcess[str]:
    """Run ansible-playbook without a terminal."""
    command = [COMMAND, "-i", "localhost,", str(path), *options]
    return subprocess.run(command, input="", capture_output=True, text=True, env=ENVIRONMENT, timeout=120)


def commands_of(path: Path) -> list[str]:
    """Return the commands in a playbook's header, as they are written there."""
    return re.findall(r"^#   (ansible-playbook .*)$", path.read_text(encoding="utf-8"), re.MULTILINE)


@pytest.fixture(scope="module")
def checkout(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """Provide the repository's root as it is for a user with a replica that is up."""
    root = tmp_path_factory.mktemp("checkout")
    shutil.copytree(ANSIBLE, root / "ansible")
    shutil.copy(PROJECT / "ansible.cfg", root)
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("LAB_STATE", str(root / ".lab"))
        read_topology(LabSettings(standby=True)).write_inventory()
    return root


@pytest.fixture(scope="module")
def listed(checkout: Path) -> dict[str, str]:
    """Each command of a header -> what it would do, typed at the repository's root. Ansible is loaded once for all."""
    commands = [command for path in PLAYBOOKS for command in commands_of(path)]
    printed = outputs([[*shlex.split(command), "--list-hosts", "--list-tasks"] for command in commands], checkout)
    return dict(zip(commands, printed, strict=True))


@pytest.mark.parametrize("path", PLAYBOOKS, ids=lambda path: path.stem)
def test_the_commands_in_a_playbooks_header_work_as_they_are_written(path: Path, listed: dict[str, str]) -> None:
    commands = commands_of(path)
    assert commands
    assert all(f" {path.relative_to(PROJECT)}" in command for command in commands)
    for command in commands:
        assert listed[command].endswith("status 0\n"), listed[command]
        assert "hosts (0)" not in listed[command], listed[command]
        assert "Could not match" not in listed[command], listed[command]


@pytest.mark.parametrize("path", PROCEDURES, ids=lambda path: path.stem)
def test_every_lettered_step_has_tasks_and_its_letter_as_a_tag(path: Path, listed: dict[str, str]) -> None:
    plays = re.split(r"\n\s+play #\d+ ", listed[commands_of(path)[-1]])[1:]
    clauses = {clause.id for clause in read_emergency_plan().procedure(path.stem).steps}
    assert clauses
    for clause in clauses:
        (own,) = (play for play in plays if f": {clause} " in play)
        assert own.partition("tasks:")[2].strip(), f"{clause} has no tasks"
        letter = re.sub(r"^[\d.]+-((one|both)-)?|^dr-\w+-", "", clause)
        assert re.search(rf"TAGS: \[{letter}[],]", own), own


@pytest.mark.parametrize("path", PROCEDURES, ids=lambda path: path.stem)
def test_procedures_check_first_and_stop_on_failure(path: Path) -> None:
    plays = yaml.safe_load(path.read_text(encoding="utf-8"))
    if all(play["hosts"] == "localhost" for play in plays):
        return
    assert plays[0]["name"].startswith("Preflight")
    several = [play for play in plays if re.search(r"(servers|spares)\b(?!\[|:!)", play["hosts"])]
    several = [play["name"] for play in several if not play.get("any_errors_fatal")]
    assert [name for name in several if not name.startswith("3.1-both-G ")] == []  # that one only asks reachable hosts


@pytest.fixture
def human_step(tmp_path: Path) -> Path:
    path = tmp_path / "ask.yml"
    path.write_text(ASK)
    return path


@pytest.mark.parametrize(("typed", "status"), [("done", 0), ("", 2)])
def test_a_human_step_waits_at_the_terminal_for_done(human_step: Path, typed: str, status: int) -> None:
    child = pexpect.spawn(COMMAND, ["-i", "localhost,", str(human_step)], env=ENVIRONMENT, timeout=60, encoding="utf-8")
    child.expect("3.1-one-E, vendor-engineer: repair it. Type done and press Enter")
    with pytest.raises(pexpect.TIMEOUT):
        child.expect("PLAY RECAP", timeout=2)
    child.send(f"{typed}\r")
    child.expect("PLAY RECAP")
    child.expect(pexpect.EOF)
    child.close()
    assert child.exitstatus == status


def test_a_manual_step_without_a_terminal_is_not_done(human_step: Path) -> None:
    assert playbook(human_step).returncode == 2


@pytest.mark.parametrize("path", PROCEDURES, ids=lambda path: path.stem)
def test_a_step_can_be_performed_by_itself(path: Path) -> None:
    """A role's arguments are checked whatever step was asked for: what an earlier one registers may be missing."""
    for play in yaml.safe_load(path.read_text(encoding="utf-8")):
        tasks = [task for part in ("pre_tasks", "tasks", "post_tasks") for task in play.get(part) or ()]
        registered = {task.get("register") for task in tasks} | set(play.get("vars", {}))
        for task in tasks:
            condition = str(task.get("when", "")) if "ansible.builtin.import_role" in task else ""
            for name in set(re.findall(r"__\w+", condition)) - registered:
                assert f"{name} is defined" in condition, f"{play['name']}: {task['name']}"
