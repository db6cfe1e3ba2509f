"""The plugin of `make test-all`, on a small project of its own."""

import re
import subprocess
import sys
from pathlib import Path

import pytest

from tests.tiers import ALLOWED_SKIPS, VERSION, choose_case
from tests.unit.verify.test_pull_request import commit

pytestmark = pytest.mark.slow
CASES = """
def test_always(): pass
@pytest.mark.catalogue
@pytest.mark.parametrize("number", range(2))
def test_case(number): assert not os.environ.get("BROKEN")
"""
TABLE = """
@pytest.mark.table
@pytest.mark.catalogue
@pytest.mark.parametrize("name", ["gate", *(pytest.param(name, marks=pytest.mark.thorough) for name in "abcd")])
def test_row(name): pass
"""


def create_project(root: Path, tests: str) -> None:
    (root / "tests/replica").mkdir(parents=True)
    (root / "tests/replica/test_it.py").write_text("import os, pytest\n" + tests)
    commit(root, "git init -q; touch pytest.ini")


def run_tier(root: Path, **environment: str) -> tuple[int, set[str], str]:
    """Return pytest's exit status, the tests that ran, and its output."""
    command = [sys.executable, "-BPm", "pytest", "--disable-plugin-autoload", "-ptests.tiers", "-v"]
    result = subprocess.run(command, cwd=root, env=environment, capture_output=True, text=True)
    return result.returncode, set(re.findall(r"::(\S+) (?:PASSED|FAILED)", result.stdout)), result.stdout


@pytest.mark.parametrize(
    ("tests", "allowed"),
    [
        ("def test_it(): pytest.skip('no JDK is installed')", False),
        ("@pytest.mark.skipif(True, reason='no chromium')\ndef test_it(): pass", False),
        ("@pytest.mark.xfail\ndef test_it(): assert False", False),
        ("pytest.importorskip('not_installed')", False),
        (f"def test_it(): pytest.skip({ALLOWED_SKIPS[0]!r})", True),
    ],
)
def test_only_a_listed_skip_is_green_and_none_counts_as_a_pass(tmp_path: Path, tests: str, allowed: bool) -> None:
    create_project(tmp_path, tests)
    status, _ran, output = run_tier(tmp_path)
    assert (status == 0, "not listed" not in output) == (allowed, allowed), output
    assert "have passed" not in run_tier(tmp_path)[2]


def test_a_pass_counts_only_for_its_code_and_leaves_git_clean(tmp_path: Path) -> None:
    create_project(tmp_path, CASES)
    status, first, _output = run_tier(tmp_path)
    assert (status, len(first)) == (0, 3)
    assert run_tier(tmp_path)[:2] == (0, set())
    assert subprocess.check_output(["git", "status", "--porcelain"], cwd=tmp_path) == b""
    (tmp_path / "new.py").touch()
    assert run_tier(tmp_path)[1] == first


def test_a_failed_case_is_named_if_it_passes_without_a_change(tmp_path: Path) -> None:
    create_project(tmp_path, CASES)
    status, chosen, _output = run_tier(tmp_path, BROKEN="1")
    assert status == 1
    _status, repeated, output = run_tier(tmp_path)
    assert repeated == chosen
    assert output.count("failed earlier") == 2


def test_a_table_gets_one_thorough_case_unless_all_are_asked_for(tmp_path: Path) -> None:
    create_project(tmp_path, TABLE)
    cases = [f"test_row[{name}]" for name in "abcd"]
    chosen = choose_case((f"tests/replica/test_it.py::{case}" for case in cases), VERSION).partition("::")[2]
    _status, ran, output = run_tier(tmp_path)
    assert ran == {"test_row[gate]", chosen}
    assert "3 cases of long tables are not tried" in output
    assert run_tier(tmp_path)[1] == set(), "a second call must not move on to another case"
    assert run_tier(tmp_path, CASES="all")[1] == {*cases} - {chosen}
    assert run_tier(tmp_path, CASES="every")[0] == pytest.ExitCode.USAGE_ERROR


def test_later_versions_try_the_other_cases() -> None:
    assert {choose_case("abcd", f"2.{number}.0") for number in range(40)} == set("abcd")


def test_kept_passes_outlive_a_commit_but_not_a_later_failure(tmp_path: Path) -> None:
    create_project(tmp_path, CASES)
    _status, first, _output = run_tier(tmp_path)
    (tmp_path / "fix.py").touch()
    assert run_tier(tmp_path, KEEP_PASSES="yes")[:2] == (0, set())
    assert run_tier(tmp_path, BROKEN="1")[0] == 1
    (tmp_path / "another_fix.py").touch()
    assert run_tier(tmp_path, KEEP_PASSES="yes")[1] == first
