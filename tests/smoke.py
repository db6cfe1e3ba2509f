"""The program behind `make test`: it runs what can run on this machine, shows progress, and ends with one total."""

import argparse
import os
import re
import signal
import subprocess
import sys
import time
from collections import Counter
from contextlib import suppress
from dataclasses import dataclass, field
from pathlib import Path
from tempfile import TemporaryDirectory
from xml.etree import ElementTree

from lab.cli.progress import progress
from lab.core.errors import LabError
from lab.core.installation import CashierPcsMissing, require_sample_extra
from lab.core.interruption import handle_termination_as_ctrl_c
from lab.core.privileges import require_privileges
from lab.replica.docker.cleanup import list_running_labs
from lab.replica.docker.engine import connect
from lab.replica.docker.pressure import measure_capacity
from tests.conftest import NAME, say

PROGRESS_EVERY_S = 20
SIDE_BY_SIDE = ("-n", "auto", "--maxprocesses", "8", "--dist", "loadfile")


@dataclass(frozen=True)
class Part:
    """One run of pytest. It computes for `work_s` seconds of one reference processor, and waits for `wait_s`."""

    title: str
    arguments: list[str]
    work_s: float = 0
    wait_s: float = 0
    needs_docker: bool = True
    preparation: str = "starting"


@dataclass
class Total:
    """The results so far. `skipped` counts tests by reason; `not_run` says which parts cannot run here, and why."""

    passed: int = 0
    failed: list[str] = field(default_factory=list)
    skipped: Counter[str] = field(default_factory=Counter)
    not_run: str = ""

    @property
    def is_complete(self) -> bool:
        """Whether every part has run, and with the cashier PCs."""
        try:
            require_sample_extra()
        except CashierPcsMissing:
            return False
        return not self.not_run

    def add(self, title: str, junit: Path, exit_status: int) -> None:
        """Add a run of pytest. One that broke off, or found no test, counts as a failure."""
        failed = []
        for case in ElementTree.parse(junit).iter("testcase") if junit.exists() else ():
            if {"failure", "error"} & {child.tag for child in case}:
                failed.append(f"{case.get('classname')}::{case.get('name')}")
            elif (skip := case.find("skipped")) is not None:
                self.skipped[skip.get("message", "")] += 1
            else:
                self.passed += 1
        self.failed += failed or ([title] if exit_status else [])

    @property
    def is_success(self) -> bool:
        """Whether nothing failed. In CI, the run must also be complete."""
        return not self.failed and (self.is_complete or not os.environ.get("CI"))

    def describe(self, seconds: float) -> str:
        """Return the last line."""
        word = "FAILED" if not self.is_success else "ok" if self.is_complete else "incomplete"
        texts = [f"make test: {word}: {self.passed} passed, {len(self.failed)} failed, in {seconds / 60:.1f} min"]
        texts += [f"{count} skipped ({reason})" for reason, count in self.skipped.items()]
        return "; ".join(filter(None, [*texts, self.not_run]))


def find_why_docker_is_unusable() -> str:
    """Start Docker if necessary, and name other running replicas. Return why no container can run here, or ""."""
    try:
        require_privileges()
        with progress() as show:
            client = connect(show)
        for name in sorted(list_running_labs(client) - {NAME}):
            say(f"The lab {name} is running. The tests leave it alone, but take longer beside it.")
    except LabError as error:
        return error.format_one_line()
    return ""


def run_part(part: Part, total: Total) -> None:
    """Run pytest with a line of progress every few seconds. Show its output only if it fails."""
    begin = time.monotonic()
    with TemporaryDirectory() as folder, Path(folder, "log").open("w") as output:
        log = Path(output.name)
        junit = Path(folder, "junit.xml")
        command = [sys.executable, "-m", "pytest", "-v", f"--junitxml={junit}", *part.arguments]
        # In a group of its own, pytest gets Ctrl-C only once. A second one would stop it from removing its replica.
        process = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=output, stderr=output, process_group=0)
        try:
            while not has_ended(process):
                shares = re.findall(r"\[ *(\d+%)\]", log.read_text(errors="replace"))
                say(f"  {time.monotonic() - begin:4.0f} s  {shares[-1] if shares else part.preparation}")
        finally:
            if process.poll() is None:
                os.killpg(process.pid, signal.SIGINT)
                process.wait()
        total.add(part.title, junit, process.returncode)
        if process.returncode:
            text = log.read_text(errors="replace")
            failures = re.search(r"^=+ (ERRORS|FAILURES) =", text, re.MULTILINE)
            say(text[failures.start() :] if failures else text)
    say(f"  {time.monotonic() - begin:4.0f} s  {'failed' if process.returncode else 'done'}")


def has_ended(process: subprocess.Popen[bytes]) -> bool:
    """Wait until the process ends, or the next line of progress is due."""
    with suppress(subprocess.TimeoutExpired):
        process.wait(PROGRESS_EVERY_S)
    return process.returncode is not None


def run_parts(parts: list[Part]) -> int:
    """Run the parts that can run here, and return the exit status."""
    begin = time.monotonic()
    total = Total()
    if reason := find_why_docker_is_unusable():
        titles = ", ".join(part.title for part in parts if part.needs_docker)
        total.not_run = f"not run: {titles}. {reason}"
        parts = [part for part in parts if not part.needs_docker]
    capacity = measure_capacity()
    minutes = sum(part.work_s / capacity + part.wait_s for part in parts) / 60
    say(f"This takes about {max(2, round(minutes))} minutes on this machine, and longer if `make start` has not run.")
    for number, part in enumerate(parts, 1):
        say(f"{number} of {len(parts)}: {part.title}")
        run_part(part, total)
    for name in total.failed:  # their output may be far above, and a CI service shows only the end
        say(f"failed: {name}")
    say(total.describe(time.monotonic() - begin))
    return 0 if total.is_success else 1


def read_parts() -> list[Part]:
    """Return the parts, with the paths that the Makefile gives on the command line."""
    parser = argparse.ArgumentParser(description=__doc__)
    for option in ("--quick", "--drivers", "--replica"):
        parser.add_argument(option, nargs="+", required=True, metavar="PATH")
    paths = parser.parse_args()
    return [
        Part(
            "the quick tests",
            [*SIDE_BY_SIDE, "-m", "not (slow or thorough or style)", *paths.quick],
            work_s=200,
            needs_docker=False,
        ),
        Part("real drivers against the stand-in", paths.drivers, work_s=20, wait_s=10),
        Part(
            "the roles and one failover on a replica",
            ["--timeout=1800", *paths.replica],
            work_s=240,
            wait_s=120,
            preparation="configuring and starting the tests' own replica",
        ),
    ]


if __name__ == "__main__":
    handle_termination_as_ctrl_c()
    try:
        sys.exit(run_parts(read_parts()))
    except KeyboardInterrupt:
        say("make test: interrupted. Run it again to start from the first test.")
        sys.exit(130)
