"""Run the tests that python-oracledb ships, against the stand-in, and compare with what is expected to pass.

Example: python -m standin.tests.wire.driver_suite
         python -m standin.tests.wire.driver_suite --update
         python -m standin.tests.wire.driver_suite cursor/test_1000_execute.py -k 1003
"""

from __future__ import annotations

import argparse
import subprocess
import sys
import tempfile
from collections.abc import Sequence
from pathlib import Path

from .database import create_accounts, running_standin
from .ledger import EXPECTED, SERVERLESS, judge, passed, read, write
from .running import NO_SERVER, Outcome, run
from .source import LOCK, driver_tests, pinned
from .table import PAGE, page

# More than so many failures are no chance.
AGAIN = 20


def run_suite(only: Sequence[str], logs: Path) -> list[Outcome]:
    """All outcomes on a stand-in; chosen tests that fail are tried a second time."""
    tests = driver_tests()
    with running_standin(logs / "standin.log") as dsn:
        create_accounts(dsn)
        outcomes = run(tests, dsn, logs / "tests.log", only)
        failed = [one.test for one in outcomes if one.state == "failed"]
        if not only or not failed or len(failed) > AGAIN:
            return outcomes
        again = run(tests, dsn, logs / "again.log", failed)
    better = {one.test: one for one in again if one.state == "passed"}
    return [better.get(one.test, one) for one in outcomes]


def tell(outcomes: Sequence[Outcome], serverless: frozenset[str]) -> None:
    """The run in one line."""
    counted = [one for one in outcomes if one.test not in serverless]
    numbers = {state: sum(one.state == state for one in counted) for state in ("passed", "failed", "skipped")}
    line = ", ".join(f"{number} {state}" for state, number in numbers.items())
    print(f"{line}, of those that need a server")


def _options(argv: Sequence[str]) -> tuple[argparse.Namespace, list[str]]:
    parser = argparse.ArgumentParser(prog="python -m standin.tests.wire.driver_suite", description=__doc__)
    parser.formatter_class = argparse.RawDescriptionHelpFormatter
    parser.add_argument("--update", action="store_true", help="run all tests, write the lists and the page anew")
    parser.add_argument("--logs", type=Path, help="folder for the logs of the tests and the server")
    parser.epilog = "Anything else goes to pytest and chooses tests: nothing is compared then."
    return parser.parse_known_args(argv)


def main(argv: Sequence[str]) -> int:
    """Exit status: 0 as expected, 1 a test that was expected to pass did not, 2 it could not be run."""
    options, only = _options(argv)
    with tempfile.TemporaryDirectory() as folder:
        logs = options.logs or Path(folder)
        logs.mkdir(parents=True, exist_ok=True)
        try:
            outcomes = run_suite(_chosen(options.update, only), logs)
            if options.update:
                write(SERVERLESS, passed(run(driver_tests(), NO_SERVER, logs / "serverless.log")))
        except (RuntimeError, LookupError, subprocess.SubprocessError, OSError) as error:
            print(f"driver suite: {error}", file=sys.stderr)
            return 2
    if only:
        return _show(outcomes)
    if options.update:
        return _update(outcomes)
    return _compare(outcomes)


def _chosen(everything: bool, only: list[str]) -> list[str]:
    """pytest's arguments: what is asked for, or all, or what is expected to pass."""
    return only or ([] if everything else sorted(read(EXPECTED)))


def _show(outcomes: Sequence[Outcome]) -> int:
    for one in outcomes:
        print(f"{one.state:8}{one.test}  {one.reason}")
    return int(any(one.state == "failed" for one in outcomes))


def _update(outcomes: Sequence[Outcome]) -> int:
    serverless = read(SERVERLESS)
    write(EXPECTED, passed(outcomes) - serverless)
    tell(outcomes, serverless)
    version, _ = pinned(LOCK.read_text())
    PAGE.write_text(page(version, outcomes, serverless))
    return 0


def _compare(outcomes: Sequence[Outcome]) -> int:
    tell(outcomes, read(SERVERLESS))
    judgement = judge(read(EXPECTED), outcomes)
    reasons = {one.test: f"{one.state} {one.reason}" for one in outcomes}
    for test in sorted(judgement.lost):
        print(f"  was expected to pass: {test}  {reasons.get(test, 'not run')}")
    return int(judgement.red)


if __name__ == "__main__":
    raise SystemExit(main(sys.argv[1:]))
