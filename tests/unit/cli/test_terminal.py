"""Long commands on a pseudo-terminal of 80 columns. Run as a program, this file is `lab` without a replica."""

import os
import re
import sys
from collections.abc import Callable, Iterator
from contextlib import ExitStack
from io import StringIO
from pathlib import Path
from unittest.mock import patch

import pexpect
import pytest
from rich.cells import cell_len

from lab.cli import main
from lab.cli.output import wrap_prose
from lab.core.settings import PROJECT
from lab.provision.hospital import SiteReplica
from lab.rehearsal.runner import RunResult
from lab.results.verdict import Outcome, Verdict

STEP = "building [timing=rac]"  # rich would take the brackets for markup
ERASE_LINE = "\x1b[2K"
Start = Callable[..., pexpect.spawn]


@pytest.fixture
def start_rehearsals(tmp_path: Path) -> Iterator[Start]:
    """Provide a function that starts two rehearsals, and returns once their first step shows. Enter ends that step."""

    def start(arguments: str = "", term: str = "xterm") -> pexpect.spawn:
        environment = {
            "PATH": f"{Path(sys.executable).parent}:{os.defpath}",
            "TERM": term,
            "LAB_STATE": str(tmp_path),
            "LAB_RUNS": str(tmp_path / "runs"),
            "PYTEST_ADDOPTS": f"-o cache_dir={tmp_path}/cache",
        }
        # A background job inherits an ignored SIGINT.
        command = f"exec env --default-signal=INT python -m {__name__} rehearse 3.1-one-node --trigger freeze"
        terminal = pexpect.spawn(
            "sh", ["-c", f"{command} {arguments}"], cwd=PROJECT, env=environment, encoding="utf-8", timeout=60
        )
        terminals.enter_context(terminal)
        terminal.logfile_read = StringIO()
        terminal.expect_exact(STEP)
        return terminal

    with ExitStack() as terminals:
        yield start


def read_screen(terminal: pexpect.spawn) -> list[str]:
    """Wait until the command ends, and return the lines that it has not erased."""
    terminal.expect(pexpect.EOF)
    lines = terminal.logfile_read.getvalue().split("\r\n")
    return [re.sub(r"\x1b\[[\d;?]*\w|\r", "", line.rpartition(ERASE_LINE)[2]) for line in lines]


@pytest.mark.parametrize(("language", "passed"), [("en", "pass "), ("zh", "通过 ")])
def test_progress_shows_at_once_and_the_rows_fit(start_rehearsals: Start, language: str, passed: str) -> None:
    terminal = start_rehearsals(f"--lang {language}")
    terminal.sendline()
    screen = read_screen(terminal)
    assert screen.count("3.1-one-node") == 1
    for target in ("active", "passive"):
        (row,) = (line for line in screen if line.startswith(f"  freeze, {target} "))
        assert passed in row
        assert "6.52 / 10" in row
        assert cell_len(row) <= 80


def test_a_redirected_table_reaches_its_file(start_rehearsals: Start, tmp_path: Path) -> None:
    terminal = start_rehearsals(f">{tmp_path}/table")
    terminal.sendline()
    assert "6.52" not in "".join(read_screen(terminal))
    assert "6.52" in (tmp_path / "table").read_text()


def test_a_dumb_terminal_gets_progress_and_ctrl_c_says_how_to_go_on(start_rehearsals: Start) -> None:
    terminal = start_rehearsals("--lab second", term="dumb")
    terminal.sendintr()
    last = read_screen(terminal)[-2]
    assert last.startswith("lab: interrupted")
    assert "The same command" in last
    assert "`lab stop --lab second`" in last
    assert terminal.wait() == 130


def test_prose_breaks_between_words_but_not_in_a_command(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("COLUMNS", "20")
    with patch("sys.stdout"):
        lines = wrap_prose("  Run `lab shell -n appserver-1 reboot` and wait.").splitlines()
    assert lines == ["  Run", "  `lab shell -n appserver-1 reboot`", "  and wait."]


def start_replica(_lab: SiteReplica, say, **_options) -> None:
    say(STEP)
    sys.stdin.readline()


def pass_rehearsal(hospital, rehearsal, *_arguments) -> RunResult:
    figures = {"outage_s": 6.52, "outage_limit_s": 10, "outage_group": "outpatient"}
    verdict = Verdict(
        rehearsal.procedure, rehearsal.trigger, rehearsal.target, "standin", Outcome.PASS, (), figures, {}
    )
    folder = Path(os.environ["LAB_RUNS"])
    return RunResult(folder, verdict, folder / "report.html")


if __name__ == "__main__":
    with (
        patch("lab.provision.replicas.up", start_replica),
        patch.object(SiteReplica, "find_active_node", lambda _lab: "dbserver-a"),
        patch("lab.rehearsal.suites.suite.rehearse", pass_rehearsal),
    ):
        sys.exit(main())
