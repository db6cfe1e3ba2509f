"""A procedure that stops half-way says what is done, what is not, and how to continue."""

import signal
import subprocess
from pathlib import Path

import pytest

from lab.core.wait import wait_until
from tests.unit.rehearsal.test_playbooks import COMMAND, ENVIRONMENT

pytestmark = pytest.mark.slow
PLAY = """
- name: {name}
  hosts: localhost
  connection: local
  gather_facts: false
  tags: [{tag}]
  tasks:
    - name: Work
      ansible.builtin.command: '{command}'
"""
UNGUARDED = {**ENVIRONMENT, "ANSIBLE_VARS_PLUGINS": "/nonexistent"}  # these steps run on this machine
STEPS = (("Preflight", "always"), ("9.9-A stop", "A"), ("9.9-B mend", "B"), ("9.9-C start", "C"))


def procedure(tmp_path: Path, *commands: str) -> list[str]:
    """Return the command for a playbook whose steps run these."""
    plays = (PLAY.format(name=name, tag=tag, command=c) for (name, tag), c in zip(STEPS, commands, strict=True))
    (tmp_path / "9.9.yml").write_text("".join(plays))
    return [COMMAND, "-i", "localhost,", str(tmp_path / "9.9.yml"), "-e", "who=me"]


def run(command: list[str]) -> str:
    """Run the procedure and return its output; a timeout means that it hangs."""
    return subprocess.run(command, env=UNGUARDED, capture_output=True, text=True, timeout=120).stdout


def test_a_step_that_fails_says_how_to_continue(tmp_path: Path) -> None:
    command = procedure(tmp_path, "true", "true", "false", "true")
    steps = run([*command, "--tags", "A,B,C"]).partition("stopped half-way.\n")[2].splitlines()
    assert [line.rsplit(maxsplit=2)[0].strip() for line in steps[:3]] == ["done", "unfinished", "to do"]
    assert steps[-1].split() == ["ansible-playbook", *command[1:], "--tags", "B,C"]


def test_a_procedure_that_is_stopped_before_its_first_step_says_that_nothing_was_changed(tmp_path: Path) -> None:
    command = procedure(tmp_path, "false", "true", "true", "true")
    output = run(command)
    assert "stopped before its first step; nothing was changed" in output
    assert output.splitlines()[-1].split() == ["ansible-playbook", *command[1:]]


def test_ctrl_c_says_how_to_continue(tmp_path: Path) -> None:
    command = procedure(tmp_path, "true", "true", f'sh -c "touch {tmp_path}/begun; sleep 600"', "true")
    process = subprocess.Popen(command, env=UNGUARDED, stdout=subprocess.PIPE, text=True)
    wait_until((tmp_path / "begun").exists, 60, "the procedure to begin")
    process.send_signal(signal.SIGINT)
    assert process.communicate(timeout=60)[0].endswith("--tags B,C\n")


def test_a_completed_procedure_prints_no_resume_hint(tmp_path: Path) -> None:
    output = run(procedure(tmp_path, "true", "true", "true", "true"))
    assert "failed=0" in output
    assert "continue with" not in output
