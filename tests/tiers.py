"""The pytest plugin behind `make test-all` and `make test-catalogue`: `pytest -p tests.tiers -m ""`.

It fails a skip that is not listed here, omits what has passed on this very code, and records each live test's last
pass. With --rotate, only those cases of the catalogue run that have waited longest.
"""

from __future__ import annotations

import json
import math
import zlib
from collections import defaultdict
from collections.abc import Generator
from datetime import UTC, datetime
from pathlib import Path
from subprocess import check_output

import pytest

from lab.core.digest import short_hash
from lab.core.topology import NO_ENCRYPTION
from lab.results.store import write_atomically

# What installing a Debian package cannot change.
ALLOWED_SKIPS = (NO_ENCRYPTION.en, "needs actionlint, which conda-forge has")
ROTATION = defaultdict(lambda: 12, rehearsal=8, change=14)  # so many runs of `make test-all` try every case of a kind
# The default suite leaves out this procedure, and several mutants need a run of it.
ALWAYS_REHEARSED = ("test_emergency_server_serves_outpatients_when_the_main_system_is_lost",)
LIVE = ("tests/hosts/", "tests/machine/", "tests/rehearsals/", "tests/replica/")
PASSES = "tests/passes.json"
WITHOUT_RECORDS = (".", f":!{PASSES}", ":!*/durations.json", ":!tests/unit/verify/recorded")
CACHE_KEY, RESUMED_KEY = "tiers/outcomes", "tiers/resumed"
Report = pytest.TestReport | pytest.CollectReport


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addoption("--rotate", action="store_true", help="Of the catalogue, run only what has waited longest.")


@pytest.hookimpl(trylast=True)
def pytest_configure(config: pytest.Config) -> None:
    config.pluginmanager.register(PassRecord(config))


@pytest.hookimpl(wrapper=True, tryfirst=True)
def pytest_runtest_makereport() -> Generator[None, Report, Report]:
    """Turn a skip that is not allowed into a failure."""
    report = yield
    if report.skipped:
        reason = report.longrepr[2].removeprefix("Skipped: ") if isinstance(report.longrepr, tuple) else "xfail"
        if reason not in ALLOWED_SKIPS:
            report.outcome, report.longrepr = "failed", f"This skip is not listed in tests/tiers.py: {reason}"
            vars(report).pop("wasxfail", None)  # or pytest would not count the failure
    return report


pytest_make_collect_report = pytest_runtest_makereport


def identify_code(root: Path) -> str:
    """Return the commit, followed by `+` and a hash if there are uncommitted changes."""

    def git(*arguments: str) -> bytes:
        return check_output(["git", *arguments], cwd=root)

    new = git("ls-files", "-oz", "--exclude-standard", "--", *WITHOUT_RECORDS).split(b"\0")
    changes = [git("diff", "--binary", "HEAD", "--", *WITHOUT_RECORDS)]
    changes += [name + (root / name.decode()).read_bytes() for name in new if (root / name.decode()).is_file()]
    return git("rev-parse", "--short=8", "HEAD").decode().strip() + (f"+{short_hash(*changes)}" if any(changes) else "")


def find_kind(item: pytest.Item) -> str:
    """Return the kind of promise that a case of the catalogue tests, or "" for a test that always runs."""
    if item.get_closest_marker("rehearses"):
        return "" if item.get_closest_marker("daily") or item.name in ALWAYS_REHEARSED else "rehearsal"
    mark = item.get_closest_marker("catalogue")
    return (mark.args[0] if mark.args else item.nodeid.partition("[")[0]) if mark else ""


class PassRecord:
    """What has passed, and when.

    Attributes:
        outcomes: For each test, whether it passed in each run on this very code. They are kept in pytest's cache.
        passes: For each live test, the time and commit of its last pass. They are kept in git, and only order the work.
    """

    def __init__(self, config: pytest.Config) -> None:
        self.config, self.code, self.path = config, identify_code(config.rootpath), config.rootpath / PASSES
        self.outcomes: dict[str, list[bool]] = config.cache.get(CACHE_KEY, {}).get(self.code, {})
        self.passes: dict[str, str] = json.loads(self.path.read_text()) if self.path.exists() else {}
        self._reports: dict[str, dict[str, pytest.TestReport]] = defaultdict(dict)

    @pytest.hookimpl(wrapper=True, tryfirst=True)
    def pytest_collection_modifyitems(self, items: list[pytest.Item]) -> Generator[None, None, None]:
        """Deselect the cases that must wait, and what has passed. Other tests than cases are repeated by the file."""
        yield
        waiting = self._list_waiting_cases(items) if self.config.getoption("rotate") else set()
        passed = {item for item in items if self.outcomes.get(item.nodeid, [False])[-1]}
        unfinished = {item.path for item in {*items} - waiting - passed}
        omitted = waiting | {item for item in passed if find_kind(item) or item.path not in unfinished}
        self.config.hook.pytest_deselected(items=list(omitted))
        items[:] = [item for item in items if item not in omitted]
        self.config.cache.set(RESUMED_KEY, len(omitted - waiting))  # with pytest-xdist, only the workers collect

    def _list_waiting_cases(self, items: list[pytest.Item]) -> set[pytest.Item]:
        """Return all but the oldest share of each kind. A run that is continued keeps its choice."""

        def rank(item: pytest.Item) -> tuple[bool, str, int]:
            name = item.nodeid
            return name not in self.outcomes, self.passes.get(name, ""), zlib.crc32(name.encode())

        kinds = defaultdict(list)
        for item in sorted(filter(find_kind, items), key=rank):
            kinds[find_kind(item)].append(item)
        later = (item for kind, cases in kinds.items() for item in cases[math.ceil(len(cases) / ROTATION[kind]) :])
        return {item for item in later if item.nodeid not in self.outcomes}

    def pytest_runtest_logreport(self, report: pytest.TestReport) -> None:
        """Record a test's outcome after its teardown."""
        name, phases = report.nodeid, self._reports[report.nodeid]
        phases[report.when] = report
        if report.when != "teardown" or any(phase.outcome in ("skipped", "rerun") for phase in phases.values()):
            return
        self.outcomes.setdefault(name, []).append(passed := all(phase.passed for phase in phases.values()))
        if name.startswith(LIVE):
            if passed:
                self.passes[name] = f"{datetime.now(UTC):%Y-%m-%dT%H:%MZ} {self.code}"
            self._save()  # these tests are long, and the run may be killed

    def pytest_sessionfinish(self, session: pytest.Session) -> None:
        """Save the record. It is no error if all selected tests have passed already."""
        self._save()
        if session.exitstatus == pytest.ExitCode.NO_TESTS_COLLECTED and self.config.cache.get(RESUMED_KEY, 0):
            session.exitstatus = pytest.ExitCode.OK

    def _save(self) -> None:
        """Save the record. A worker of pytest-xdist leaves that to its controller."""
        if not hasattr(self.config, "workerinput"):
            self.config.cache.set(CACHE_KEY, {self.code: self.outcomes})
            write_atomically(self.path, json.dumps(self.passes, indent=1, sort_keys=True) + "\n")

    def pytest_terminal_summary(self, terminalreporter: pytest.TerminalReporter) -> None:
        """Count the omitted tests, and name those that passed only when they were repeated."""
        if resumed := self.config.cache.get(RESUMED_KEY, 0):
            terminalreporter.line(f"{resumed} tests have passed on {self.code} already; --cache-clear repeats them")
        for name, outcomes in self.outcomes.items():
            if outcomes[-1] and not all(outcomes):
                terminalreporter.line(f"{name} has passed, but failed earlier on {self.code}. Find out why", red=True)
