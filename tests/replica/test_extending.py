"""The examples of docs/how-to/extending.md pass as written, and fail for the right reason when broken."""

import re
import subprocess
import sys
import textwrap
from pathlib import Path

import pytest

from lab.core.settings import PROJECT
from lab.health.check import CHECKS
from lab.health.runner import run_replica_health_checks
from lab.provision.hospital import SiteReplica
from lab.replica.docker.changes import find_files_differing_from_image
from lab.replica.faults import registry

pytestmark = [pytest.mark.lab, pytest.mark.thorough]
STORY, LOSS, FAULT, HEALTH_CHECK, *_ = re.findall(
    r"```python\n(.*?)```", (PROJECT / "docs/how-to/extending.md").read_text(), re.DOTALL
)


@pytest.mark.parametrize(
    ("ending", "expected_text"),
    [
        ("", "1 passed"),
        ("    assert successor == active\n", r"E +assert <dbserver-.> == <dbserver-.>"),
        (LOSS, r"lost-operations: .*triage"),
    ],
    ids=["as it stands", "a wrong assertion", "a planted loss"],
)
@pytest.mark.catalogue
def test_the_example_is_judged_and_the_replica_healed(
    lab: SiteReplica, tmp_path: Path, ending: str, expected_text: str
) -> None:
    body = textwrap.indent(textwrap.dedent(ending), "    ")
    (tmp_path / "test_cables.py").write_text(STORY.replace("rto=10", "rto=600") + body)
    command = [sys.executable, "-m", "pytest", "--lab", lab.settings.name]
    done = subprocess.run(command, cwd=tmp_path, capture_output=True, text=True)
    assert done.returncode == bool(ending), done.stdout
    assert re.search(expected_text, done.stdout), done.stdout
    assert registry.describe_detected_faults(lab) == []
    assert not run_replica_health_checks(lab).errors


def test_the_example_check_finds_the_example_fault(lab: SiteReplica) -> None:
    example = {}
    exec(FAULT + HEALTH_CHECK, example)
    try:
        assert not run_replica_health_checks(lab).errors
        example["FAULT"].inject(lab, "appserver-1")
        problems = run_replica_health_checks(lab).problems
    finally:
        example["FAULT"].heal(lab, "appserver-1")
        del CHECKS[example["check_journal_is_written"]]
    assert any(problem.matches("unit-hangs:systemd-journald.*") for problem in problems)


def test_trying_a_command_in_a_shell_changes_no_server(lab: SiteReplica) -> None:
    before = find_files_differing_from_image(lab.container("appserver-2"))
    command = [sys.executable, "-m", "lab.cli", "shell", "--lab", lab.settings.name, "appserver-2", "true"]
    subprocess.run(command, stdin=subprocess.DEVNULL, check=True)
    assert find_files_differing_from_image(lab.container("appserver-2")) == before
