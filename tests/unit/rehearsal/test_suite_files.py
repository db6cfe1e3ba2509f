"""However `lab rehearse` ends, its files are its own, and green only if it has finished and passed."""

import fcntl
import os
import pty
import signal
import subprocess
import sys
from collections.abc import Callable, Iterator
from pathlib import Path
from unittest.mock import Mock
from xml.etree import ElementTree

import pytest

from lab.cli import main
from lab.core.errors import StepFailed
from lab.core.settings import PROJECT, LabSettings
from lab.core.wait import wait_until
from lab.provision import replicas
from lab.rehearsal.suites.reporter import ResultTableReporter
from tests.unit.rehearsal.test_suites import TWO, apart, findings, site

__all__ = ["apart", "findings", "site"]
pytestmark = pytest.mark.slow
LONG = 60  # seconds
# The real command. Its first rehearsal passes; the second has a "fault" until the file `go` exists.
PROGRAM = """
import os, sys
from pathlib import Path
from lab.cli import main
from lab.core.wait import deliberate_sleep
from lab.rehearsal.runner import RunResult
from lab.rehearsal.suites import suite
from lab.results.verdict import Finding, Outcome, Verdict

folder = Path(os.environ["LAB_STATE"])

def rehearse(hospital, scenario, body, say, session):
    if scenario.target == "passive":
        try:
            (folder / "fault").touch()
            for number in range(2400):
                if (folder / "go").exists():
                    break
                say(f"waiting {number}")
                deliberate_sleep(0.05)
        finally:
            for number in range(10):
                say(f"healing {number}")
                deliberate_sleep(0.05)
            (folder / "fault").unlink()
    found = (Finding("outage", Outcome.PASS, "so"),)
    verdict = Verdict(scenario.procedure, scenario.trigger, scenario.target, "standin", Outcome.PASS, found, {}, {})
    return RunResult(folder, verdict, folder / "report.html")

suite.rehearse = rehearse
suite.SiteReplica.find_active_node = lambda _: "dbserver-a"
suite.replicas.up = lambda *_, **__: None
sys.exit(main())
"""
Start = Callable[..., subprocess.Popen]


@pytest.fixture
def runs(tmp_path: Path) -> Path:
    """The folder of runs, with the files of an earlier suite that passed."""
    folder = tmp_path / "runs"
    folder.mkdir()
    for name in ("summary.txt", "index.html", "pytest.log"):
        (folder / name).write_text("earlier: 1 of 1 passed")
    (folder / "junit.xml").write_text('<testsuites><testsuite><testcase name="earlier"/></testsuite></testsuites>')
    return folder


@pytest.fixture
def start(tmp_path: Path) -> Iterator[Start]:
    """Starts the suite with this output, and returns during the fault."""
    started = []

    def begin(output: int = subprocess.DEVNULL, sighup: str = "--default-signal=HUP") -> subprocess.Popen:
        words = ["env", sighup, "--default-signal=INT", "TERM=xterm", sys.executable, "-c", PROGRAM, *TWO]
        started.append(subprocess.Popen(words, stdout=output, stderr=output, cwd=PROJECT))
        wait_until(lambda: (tmp_path / "fault").exists() or started[0].poll() is not None, LONG, "the fault")
        return started[0]

    yield begin
    for process in started:
        process.kill()
        process.wait()


def results(runs: Path) -> list[str]:
    """Return "pass", "failure" or "error" for each test case, after checking that no file is the earlier suite's."""
    assert not [path for path in runs.iterdir() if path.is_file() and "earlier: " in path.read_text()]
    (suite,) = ElementTree.parse(runs / "junit.xml").getroot()
    words = [next((child.tag for child in case if child.tag != "properties"), "pass") for case in suite]
    counts = [int(suite.attrib[name]) for name in ("tests", "failures", "errors")]
    assert counts == [len(words), words.count("failure"), words.count("error")]
    return words


def assert_unfinished(runs: Path, cause: str, expected: list[str]) -> None:
    assert results(runs) == expected
    first_line = (runs / "summary.txt").read_text().splitlines()[0]
    assert first_line.startswith("The suite did not finish")
    assert cause in first_line
    assert cause in ElementTree.parse(runs / "junit.xml").findall(".//error")[-1].attrib["message"]


def test_a_refused_second_suite_leaves_the_files_of_the_running_one(runs: Path, start: Start, capsys) -> None:
    process = start()
    (runs / "index.html").write_text("its overview")
    files = {path: path.read_text() for path in runs.iterdir() if path.is_file()}
    for words in (TWO, ["rehearse", "nonsense"], ["rehearse", "--rate"], ["rehearse", "--lab", "other", "--rate"]):
        assert main(words) == 2
        assert {path: path.read_text() for path in files} == files
    assert "is in use" in capsys.readouterr().err
    process.kill()
    process.wait()
    assert main(["rehearse", "nonsense"]) == 2
    assert_unfinished(runs, "nonsense", ["error"])


def test_a_suite_that_another_command_keeps_from_the_lab_is_red(runs: Path) -> None:
    (state := LabSettings().state).mkdir(parents=True)
    with (state / "lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        assert main(TWO) == 2
    assert_unfinished(runs, "is in use", ["error", "error"])


def test_a_killed_suite_keeps_its_results_and_is_red(runs: Path, start: Start) -> None:
    process = start()
    process.kill()
    process.wait()
    assert_unfinished(runs, "was killed", ["pass", "error"])


@pytest.mark.thorough
@pytest.mark.parametrize("first", [signal.SIGHUP, signal.SIGTERM, signal.SIGINT])
def test_a_signal_heals_the_fault_although_more_follow(runs: Path, start: Start, first: signal.Signals) -> None:
    process = start(subprocess.PIPE)
    process.send_signal(first)
    next(line for line in process.stderr if b"healing" in line)
    process.send_signal(signal.SIGHUP)
    process.send_signal(signal.SIGTERM)
    process.communicate(timeout=LONG)
    assert process.returncode == 130
    assert not (runs.parent / "fault").exists()
    assert_unfinished(runs, "interrupted", ["pass", "error"])


@pytest.mark.thorough
@pytest.mark.parametrize("make_output", [os.pipe, pty.openpty])
def test_a_reader_that_goes_away_heals_the_fault(runs: Path, start: Start, make_output: Callable) -> None:
    reader, writer = make_output()
    process = start(writer)
    os.close(writer)
    os.close(reader)
    assert process.wait(LONG) == 130
    assert not (runs.parent / "fault").exists()
    assert_unfinished(runs, "interrupted", ["pass", "error"])


@pytest.mark.thorough
def test_a_suite_under_nohup_goes_on_and_is_green(runs: Path, start: Start) -> None:
    process = start(sighup="--ignore-signal=HUP")
    process.send_signal(signal.SIGHUP)
    (runs.parent / "go").touch()
    assert process.wait(LONG) == 0
    assert results(runs) == ["pass", "pass"]
    assert "did not finish" not in (runs / "summary.txt").read_text()


@pytest.mark.parametrize(
    ("words", "cause"),
    [
        ("rehearse nonsense", "nonsense"),
        ("rehearse --shard 5/4", "5/4"),
        ("rehearse --no-such-option", "--no-such-option"),
        ("rehearse --rate", "--rate"),
        ("--site /no/such/site rehearse", "/no/such/site"),
    ],
)
def test_bad_input_replaces_the_earlier_results(runs: Path, words: str, cause: str) -> None:
    assert main(words.split()) == 2
    assert_unfinished(runs, cause, ["error"])


def test_a_wrong_option_is_noted_in_the_folder_of_the_site(site: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.delenv("LAB_RUNS")
    assert main(["rehearse", "--rate", "0", "--site", str(site)]) == 2
    assert_unfinished(site / "runs", "--rate", ["error"])


@pytest.mark.parametrize("words", ["rehearse --list", "rehearse --list --rate 0", "rehearse -h", "report rehearse -x"])
def test_a_command_that_is_no_suite_leaves_the_results(runs: Path, words: str) -> None:
    main(words.split())
    assert (runs / "summary.txt").read_text() == "earlier: 1 of 1 passed"


def test_after_a_failed_build_each_rehearsal_is_an_error(runs: Path, findings, monkeypatch) -> None:
    monkeypatch.setattr(replicas, "up", Mock(side_effect=StepFailed("No image \x1b<&>")))
    assert main(TWO) == 2
    assert_unfinished(runs, "No image", ["error", "error"])


def test_an_error_outside_the_rehearsals_is_red(runs: Path, findings, monkeypatch) -> None:
    monkeypatch.setattr(ResultTableReporter, "list_errors", lambda _self: ["the standby was not removed"])
    assert main(TWO) == 2
    assert results(runs) == ["pass", "pass", "error"]


def test_a_skipped_rehearsal_is_an_error(runs: Path, site: Path, findings) -> None:
    test = "import pytest\n@pytest.mark.skip\n@pytest.mark.rehearses\ndef test_it(hospital): ...\n"
    (site / "rehearsals" / "test_mine.py").write_text(test)
    assert main(["--site", str(site), "rehearse", "-k", "mine or 5.1-standby"]) == 2
    assert sorted(results(runs)) == ["error", "pass"]
