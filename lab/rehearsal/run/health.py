"""The replica's health before, between and after a run's faults, with the entries on the timeline."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass, field

from lab.core.errors import StepFailed
from lab.core.problems import Code
from lab.core.terms import translate_status_word
from lab.core.text import SEMICOLON, _
from lab.rehearsal.run.host_checks import run_testinfra_checks
from lab.rehearsal.run.record import RunRecord
from lab.rehearsal.run.scenario import Scenario
from lab.rehearsal.run.steady_state import (
    SETTLING_SECONDS,
    STEADY_SECONDS,
    UNANSWERED,
    clear_cluster_failures,
    restart_early_application,
    wait_for_steady_state,
    wait_unless_broken,
)
from lab.replica.cluster_timing import restore_default_timing
from lab.replica.docker.status import LabStatus
from lab.replica.faults import registry
from lab.replica.site.hospital import SiteReplica
from lab.results.details import HealthDetail
from lab.results.timeline import Kind


@dataclass
class Health:
    """The waits for the steady state in one run.

    Attributes:
        is_steady: Whether the last wait ended without a problem.
    """

    replica: SiteReplica
    scenario: Scenario
    record: RunRecord
    is_steady: bool = False
    _skips_final_wait: bool = False
    _errors: set[Code] = field(default_factory=set)  # at the last run of all health checks

    def assume_steady(self) -> None:
        """Begin without a check, because the last run has just left the replica healthy."""
        self._record_health("before", [])

    def wait_before(self, on_restored: Callable[[], None]) -> None:
        """Undo what an earlier run has left, call `on_restored`, and wait until the replica is healthy.

        Raises:
            StepFailed: It does not become healthy, and the scenario does not allow that.
        """
        self._announce("before")
        healed = registry.heal_all(self.replica)
        started = registry.start_stopped_servers(self.replica)
        restore_default_timing(self.replica)
        clear_cluster_failures(self.replica)
        on_restored()
        with self.record.own_checks():
            if healed or started:
                reasons = self._wait(STEADY_SECONDS, SETTLING_SECONDS)
            else:
                reasons = wait_unless_broken(
                    self.replica, self.record.say, self.scenario.is_expected, self._record_status
                )
            reasons = self._conclude("before", reasons, started)
        if reasons and not self.scenario.may_start_unhealthy:
            what = _("The replica does not reach its steady state")
            raise StepFailed(what, where=SEMICOLON.join(reasons[:3]), todo=_("Repair that, or run `lab reset`"))

    def wait_between(self) -> None:
        """Power on all servers, and wait until the replica is healthy before a further fault."""
        self._power_on_and_wait("between", STEADY_SECONDS)

    def wait_after(self, just_started: Sequence[str] = ()) -> None:
        """Power on all servers, and wait until the replica is healthy. The caller has powered on `just_started`."""
        timeout_s = 0 if self._skips_final_wait else self.scenario.healthy_timeout_s
        quick = self.scenario.quick_final_check and not self.scenario.may_start_unhealthy
        self._power_on_and_wait("after", timeout_s, just_started, quick=quick)

    def skip_final_wait(self) -> None:
        """Let `wait_after` check only once, because waiting cannot help."""
        self._skips_final_wait = True

    def _announce(self, phase: str) -> None:
        self.record.say(_("steady state {}").format(translate_status_word(phase)))

    def _power_on_and_wait(
        self, phase: str, timeout_s: float, just_started: Sequence[str] = (), *, quick: bool = False
    ) -> None:
        self._announce(phase)
        started = [*just_started, *registry.start_stopped_servers(self.replica)]
        clear_cluster_failures(self.replica)
        with self.record.own_checks():
            reasons = self._wait(timeout_s, SETTLING_SECONDS if started else 0.0, quick=quick)
            self._conclude(phase, reasons, started)

    def _wait(self, timeout_s: float, settling_s: float, *, quick: bool = False) -> list[str]:
        return wait_for_steady_state(
            self.replica,
            timeout_s,
            settling_s,
            power_on=True,
            quick=quick,
            ignore=self.scenario.is_expected,
            on_status=self._record_status,
        )

    def _conclude(self, phase: str, reasons: list[str], started: list[str]) -> list[str]:
        """Add the results of the site's own checks to the health problems (`reasons`). Record and return them."""
        only_unanswered = bool(reasons and self._errors) and self._errors <= UNANSWERED
        if phase != "between" and not reasons:
            reasons = restart_early_application(self.replica, started)
        if phase != "between" and (checks := self.scenario.checks or self.replica.site.testinfra_folder):
            self.record.say(_("your own checks {}").format(translate_status_word(phase)))
            reasons += run_testinfra_checks(self.replica, checks)
        self._record_health(phase, reasons, only_unanswered)
        return reasons

    def _record_status(self, status: LabStatus) -> None:
        self._errors = {error.code for error in status.errors if not self.scenario.is_expected(error)}
        if Code.RESOURCE_FAILED in self._errors:
            # These follow from a start that timed out.
            self._errors -= {Code.FAILOVER_BLOCKED, Code.CRASH_NOT_RECOVERED}
        errors = (problem.subject for problem in status.checked if problem.code is Code.QUERY_REJECTED)
        self.record.store_failed_queries("steady-state", errors)

    def _record_health(self, phase: str, problems: list[str], only_unanswered: bool = False) -> None:
        self.is_steady = not problems
        active = self.replica.find_active_node()
        detail = HealthDetail(
            when=phase, healthy=not problems, active=active, reasons=problems, only_unanswered=only_unanswered
        )
        self.record.add_timeline_entry(Kind.STEADY, self.record.now(), detail, name=phase)
