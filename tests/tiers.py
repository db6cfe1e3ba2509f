"""The pytest plugin behind `make test-all` and `make test-setups`: `pytest -p tests.tiers -m ""`.

It fails a skip that is not listed here, takes one case of each long table, and omits what has passed on this very code.
`CASES=all` takes every case. With `KEEP_PASSES=yes`, passes on earlier commits of this version count too.
"""

import os
from collections import defaultdict
from collections.abc import Generator, Iterable
from importlib.metadata import version
from pathlib import Path
from subprocess import check_output

import pytest

from lab.core.digest import short_hash
from lab.core.settings import DISTRIBUTION
from lab.core.topology import NO_ENCRYPTION

# What installing a Debian package cannot change.
ALLOWED_SKIPS = (NO_ENCRYPTION.en, "needs actionlint, which conda-forge has")
LIVE = ("tests/hosts/", "tests/machine/", "tests/rehearsals/", "tests/replica/", "tests/setups.py")
WITHOUT_RECORDS = (".", ":!tests/rehearsals/durations.json", ":!tests/unit/verify/recorded")
VERSION = version(DISTRIBUTION)
CACHE_KEY = f"tiers/outcomes-{VERSION}"
RESUMED_KEY = "tiers/resumed"
OPTIONS = {"CASES": "all", "KEEP_PASSES": "yes"}  # environment variables, with the only value that each takes
Report = pytest.TestReport | pytest.CollectReport


@pytest.hookimpl(trylast=True)
def pytest_configure(config: pytest.Config) -> None:
    for name, value in OPTIONS.items():
        if os.environ.get(name, "") not in ("", value):
            raise pytest.UsageError(f"{name}={os.environ[name]} is unknown. Write {name}={value}, or leave it out")
    config.pluginmanager.register(PassRecord(config))
    if not os.environ.get("CASES"):
        config.pluginmanager.register(OneCase())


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


def is_independent(item: pytest.Item) -> bool:
    """Tell whether a test is a long case on which no other test of its file depends."""
    return bool(item.get_closest_marker("rehearses") or item.get_closest_marker("catalogue"))


def choose_case(cases: Iterable[str], release: str) -> str:
    """Return the case of a table that a release tries. A case that is added or removed rarely changes the choice."""
    return min(cases, key=lambda case: short_hash(release.encode(), case.encode()))


class OneCase:
    """A plugin that keeps one thorough case of each test marked `table`. The cases of the gate all stay."""

    omitted = 0

    @pytest.hookimpl(tryfirst=True)
    def pytest_collection_modifyitems(self, config: pytest.Config, items: list[pytest.Function]) -> None:
        """Deselect the other cases, before the tests are dealt into shards."""
        tables = defaultdict(list)
        for item in items:
            if item.get_closest_marker("table") and item.get_closest_marker("thorough"):
                tables[item.path, item.originalname].append(item)
        others = set()
        for cases in tables.values():
            chosen = choose_case((case.nodeid for case in cases), VERSION)
            others.update(case for case in cases if case.nodeid != chosen)
        config.hook.pytest_deselected(items=list(others))
        items[:] = [item for item in items if item not in others]
        self.omitted = len(others)

    def pytest_terminal_summary(self, terminalreporter: pytest.TerminalReporter) -> None:
        """Say that not every case has run."""
        if self.omitted:
            terminalreporter.line(
                f"{self.omitted} cases of long tables are not tried in {VERSION}; CASES=all runs them"
            )


class PassRecord:
    """What has passed on this version, by the code that it ran on. It is kept in pytest's cache.

    Attributes:
        outcomes: For each test, whether it passed in each run on this very code.
    """

    def __init__(self, config: pytest.Config) -> None:
        self.config = config
        self.code = identify_code(config.rootpath)
        # Pairs, from the oldest code to the newest, because the cache sorts the keys of a dict.
        self._earlier: dict[str, dict[str, list[bool]]] = dict(config.cache.get(CACHE_KEY, []))
        self.outcomes = self._earlier.pop(self.code, {})
        self._keeps_passes = bool(os.environ.get("KEEP_PASSES"))
        self._reports: dict[str, dict[str, pytest.TestReport]] = defaultdict(dict)

    @pytest.hookimpl(wrapper=True, tryfirst=True)
    def pytest_collection_modifyitems(self, items: list[pytest.Item]) -> Generator[None]:
        """Deselect what has passed. Tests that are not independent are repeated with their whole file."""
        yield
        newest: dict[str, list[bool]] = {}
        for outcomes in self._earlier.values() if self._keeps_passes else ():
            newest.update(outcomes)
        newest.update(self.outcomes)
        passed = {item for item in items if newest.get(item.nodeid, [False])[-1]}
        unfinished = {item.path for item in {*items} - passed}
        omitted = {item for item in passed if is_independent(item) or item.path not in unfinished}
        self.config.hook.pytest_deselected(items=list(omitted))
        items[:] = [item for item in items if item not in omitted]
        self.config.cache.set(RESUMED_KEY, len(omitted))  # with pytest-xdist, only the workers collect

    def pytest_runtest_logreport(self, report: pytest.TestReport) -> None:
        """Record a test's outcome after its teardown."""
        name, phases = report.nodeid, self._reports[report.nodeid]
        phases[report.when] = report
        if report.when != "teardown" or any(phase.skipped for phase in phases.values()):
            return
        self.outcomes.setdefault(name, []).append(all(phase.passed for phase in phases.values()))
        if name.startswith(LIVE):
            self._save()  # these tests are long, and the run may be killed

    def pytest_sessionfinish(self, session: pytest.Session) -> None:
        """Save the record. It is no error if all selected tests have passed already."""
        self._save()
        if session.exitstatus == pytest.ExitCode.NO_TESTS_COLLECTED and self.config.cache.get(RESUMED_KEY, 0):
            session.exitstatus = pytest.ExitCode.OK

    def _save(self) -> None:
        """Save the record. A worker of pytest-xdist leaves that to its controller."""
        if not hasattr(self.config, "workerinput"):
            self.config.cache.set(CACHE_KEY, [*self._earlier.items(), (self.code, self.outcomes)])

    def pytest_terminal_summary(self, terminalreporter: pytest.TerminalReporter) -> None:
        """Count the omitted tests, and name those that passed only when they were repeated."""
        if resumed := self.config.cache.get(RESUMED_KEY, 0):
            codes = " or ".join([*self._earlier, self.code]) if self._keeps_passes else self.code
            terminalreporter.line(f"{resumed} tests have passed on {codes} already; --cache-clear repeats them")
        for name, outcomes in self.outcomes.items():
            if outcomes[-1] and not all(outcomes):
                terminalreporter.line(f"{name} has passed, but failed earlier on {self.code}. Find out why", red=True)
