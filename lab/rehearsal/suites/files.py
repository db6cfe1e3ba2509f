"""The files of `lab rehearse` that a pipeline reads. They are red from its start until all of it has passed."""

import fcntl
import os
import socket
from collections.abc import Iterator, Sequence
from contextlib import ExitStack, contextmanager, suppress
from dataclasses import dataclass, field
from datetime import datetime
from pathlib import PurePosixPath
from xml.etree.ElementTree import Element, SubElement, indent, tostring

import pytest

from lab.core.errors import LabError, MachineNotReady
from lab.core.ownership import open_folder
from lab.core.privacy import mask_patient_data
from lab.core.text import _, escaped
from lab.results.store import ensure_private_runs_folder, write_suite_file

JUNIT = "junit.xml"
SUMMARY = "summary.txt"
PYTEST_LOG = "pytest.log"
OVERVIEW = "index.html"
WHOLE_SUITE = "lab::rehearse"  # the test case for an error that belongs to no rehearsal
UNFINISHED = _("The suite did not finish: {}")


@dataclass(eq=False)
class SuiteFiles:
    """A pytest plugin that keeps junit.xml and summary.txt true at every moment, because a kill gives no notice.

    While a suite is running, the files are its own: one that has not got the lab, or is refused, writes nothing.

    Attributes:
        summary: The text of summary.txt, once the rehearsals are over.
        errors: What keeps the suite from passing, besides the results of its tests.
        cause: Why the suite has not finished; empty once it has.
    """

    summary: str = ""
    errors: Sequence[str] = ()
    cause: str = _("it still runs, or was killed")
    _reports: dict[str, list[pytest.TestReport]] = field(default_factory=dict)  # by node id
    _started: datetime = field(default_factory=lambda: datetime.now().astimezone())
    _is_running: bool = False
    _locks: ExitStack = field(default_factory=ExitStack)

    def begin(self) -> None:
        """Replace the files of an earlier suite. They are removed first, which works even on a full disk."""
        with _explain_write_error(), _open_runs_folder() as folder:
            if self._lock_for_writing(folder):
                for name in (JUNIT, SUMMARY, PYTEST_LOG, OVERVIEW):
                    with suppress(FileNotFoundError):
                        os.unlink(name, dir_fd=folder)
        self._write()

    def claim(self) -> None:
        """Begin again, and keep other commands from writing the files. Call it in `recording`, with the lab's lock."""
        with _explain_write_error():
            fcntl.flock(self._locks.enter_context(_open_runs_folder()), fcntl.LOCK_SH)  # other labs may run too
        self._is_running = True
        self.begin()

    @contextmanager
    def recording(self) -> Iterator[None]:
        """Begin, and write the files for the last time when the block ends. Only a normal end can leave them green."""
        self.begin()
        with self._locks:
            try:
                yield
            except BaseException as error:
                self.cause = _describe_error(error)
                self._write_if_possible()
                raise
            self.cause = ""
            self._write()

    def pytest_collection_finish(self, session: pytest.Session) -> None:
        """List each rehearsal as an error, until it has a result."""
        self._reports = {item.nodeid: [] for item in session.items}
        self._write_if_possible()

    def pytest_runtest_logreport(self, report: pytest.TestReport) -> None:
        """Store the result of a test's set-up, call or teardown."""
        self._reports[report.nodeid].append(report)
        if report.when != "setup":
            self._write_if_possible()

    def _write_if_possible(self) -> None:
        with suppress(LabError):  # the files then stay as they are, which is red
            self._write()

    def _write(self) -> None:
        lines = [UNFINISHED.format(self.cause) if self.cause else "", self.summary]
        with _explain_write_error(), _open_runs_folder() as folder:
            if self._lock_for_writing(folder):
                write_suite_file(SUMMARY, "".join(f"{line}\n" for line in lines if line))
                write_suite_file(JUNIT, self._format_junit())

    def _lock_for_writing(self, folder: int) -> bool:
        """Tell whether this suite may write. If so, no other one starts to run until `folder` is closed."""
        try:
            if not self._is_running:
                fcntl.flock(folder, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            return False
        return True

    def _format_junit(self) -> str:
        errors = [UNFINISHED.format(self.cause)] if self.cause else self.errors
        reason = "; ".join(errors)
        cases = [_build_test_case(test, reports, reason) for test, reports in self._reports.items()]
        if errors and not _count(cases, "failure") + _count(cases, "error"):
            cases.append(_build_test_case(WHOLE_SUITE, [], reason))
        root = Element("testsuites")
        suite = SubElement(
            root,
            "testsuite",
            name="pytest",
            errors=str(_count(cases, "error")),
            failures=str(_count(cases, "failure")),
            skipped="0",
            tests=str(len(cases)),
            time=f"{(datetime.now().astimezone() - self._started).total_seconds():.3f}",
            timestamp=self._started.isoformat(),
            hostname=socket.gethostname(),
        )
        suite.extend(cases)
        indent(root)
        return tostring(root, encoding="utf-8", xml_declaration=True).decode()  # type: ignore[no-any-return]


@contextmanager
def _open_runs_folder() -> Iterator[int]:
    """Yield a file descriptor of the folder of the runs. The kernel releases its lock when the process dies."""
    with open_folder(ensure_private_runs_folder()) as folder:
        descriptor = os.open(folder, os.O_RDONLY | os.O_DIRECTORY)
    try:
        yield descriptor
    finally:
        os.close(descriptor)


@contextmanager
def _explain_write_error() -> Iterator[None]:
    try:
        yield
    except OSError as error:
        todo = _("Check the free disk space, and run the lab as root")
        raise MachineNotReady(_("The suite's results cannot be written"), where=str(error), todo=todo) from None


def _build_test_case(test: str, reports: Sequence[pytest.TestReport], reason: str) -> Element:
    """Build the element of the test with this node id. Without a result it is an error, for `reason`.

    A skipped test is an error too, because pipelines count a skip as a success.
    """
    file, _separator, name = escaped(test).partition("::")
    case = Element(
        "testcase",
        classname=".".join(PurePosixPath(file.removesuffix(".py")).parts),
        name=name,
        time=f"{sum(report.duration for report in reports):.3f}",
    )
    if reports and reports[-1].user_properties:
        properties = SubElement(case, "properties")
        for key, value in reports[-1].user_properties:
            SubElement(properties, "property", name=escaped(key), value=escaped(str(value)))
    for report in reports:
        if not report.passed:
            text = _escape_lines(report.longreprtext)
            crash = getattr(report.longrepr, "reprcrash", None)
            tag = "failure" if report.failed and report.when == "call" else "error"
            SubElement(case, tag, message=_escape_lines(crash.message) if crash else text).text = text
    if all(report.passed and report.when != "call" for report in reports):
        SubElement(case, "error", message=escaped(reason or _("Not rehearsed, or interrupted before its end")))
    return case


def _count(cases: Sequence[Element], tag: str) -> int:
    return sum(case.find(tag) is not None for case in cases)


def _escape_lines(text: str) -> str:
    """Make the control characters visible, which XML forbids."""
    return "\n".join(map(escaped, text.splitlines()))


def _describe_error(error: BaseException) -> str:
    if isinstance(error, KeyboardInterrupt):
        return _("interrupted", context="Ctrl-C")
    message = error.format_one_line() if isinstance(error, LabError) else f"{type(error).__name__}: {error}"
    return mask_patient_data(message)
