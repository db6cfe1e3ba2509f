"""Run the checks of `lab status` in the background, at a slow pace, and know how long their result holds."""

import threading
from collections.abc import Hashable
from dataclasses import dataclass
from time import monotonic

from lab.core.errors import LabError
from lab.core.problems import Problem
from lab.health.runner import check_replica_and_copy
from lab.provision.hospital import SiteReplica
from lab.rehearsal.run.health import PARALLEL_CHECKS

PAUSE_S = 15.0  # between two checks
PAUSE_FACTOR = 3  # on a slow machine, the pause is this many times as long as the check
PAUSE_AFTER_CHANGE_S = 3.0
MAX_AGE_S = 60.0  # an older check does not show that a server is healthy


@dataclass(frozen=True)
class HealthReport:
    """The result of one run of the checks.

    Attributes:
        lab_state: What was known about the lab when the run began. The result holds only while that stays the same.
        began: The start on the monotonic clock; `ended` is the end.
        findings: The problems, and the checks that could not be made.
        has_failed: Whether the run ended without a result.
    """

    lab_state: Hashable
    began: float
    ended: float
    findings: tuple[Problem, ...]
    has_failed: bool

    @property
    def is_recent(self) -> bool:
        """Whether the result is recent enough to call a server healthy."""
        return monotonic() - self.began <= MAX_AGE_S


class HealthMonitor:
    """One lab's newest health report. The checks run only while a page asks for it, and one run at a time."""

    def __init__(self, replica: SiteReplica) -> None:
        self._replica = replica
        self._report: HealthReport | None = None
        self.thread: threading.Thread | None = None

    def get_report(self, lab_state: Hashable) -> HealthReport | None:
        """Return the newest report without waiting, and start the next run if it is due.

        Return None if there is no report yet, or if `lab_state` has changed since its run began.
        """
        is_running = self.thread is not None and self.thread.is_alive()
        report = self._report
        if not is_running and (report is None or _is_next_run_due(report, lab_state)):
            self.thread = threading.Thread(target=self._run_checks, args=(lab_state,), daemon=True, name="checks")
            self.thread.start()
        return report if report and report.lab_state == lab_state else None

    def _run_checks(self, lab_state: Hashable) -> None:
        began = monotonic()
        findings: tuple[Problem, ...] = ()
        has_failed = True
        try:
            status, _emergency = check_replica_and_copy(self._replica, parallel=PARALLEL_CHECKS, save_times=False)
            findings = (*status.problems, *status.not_checked)
            has_failed = False
        except LabError:
            pass  # the screen says that the state is not known
        finally:
            self._report = HealthReport(lab_state, began, monotonic(), findings, has_failed)


def _is_next_run_due(report: HealthReport, lab_state: Hashable) -> bool:
    pause_s = max(PAUSE_S, PAUSE_FACTOR * (report.ended - report.began))
    if report.lab_state != lab_state:
        pause_s = PAUSE_AFTER_CHANGE_S
    return monotonic() - report.ended >= pause_s
