"""The steady state, in which all servers, units and cluster resources are healthy, and a run's waits for it."""

import os
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Collection, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from functools import partial
from itertools import filterfalse
from pathlib import Path
from xml.etree import ElementTree

import oracledb

from lab.core.errors import BadInput, LabError, StepFailed
from lab.core.problems import Code, Problem, Severity, format_problem_lines
from lab.core.terms import translate_status_word
from lab.core.text import SEMICOLON, Say, _, labelled
from lab.core.wait import wait_until
from lab.health.runner import run_checks, run_replica_health_checks
from lab.health.targets import make_replica_health_check_targets
from lab.provision.connections import connect_as_schema_owner
from lab.provision.hospital import SiteReplica
from lab.rehearsal.run.masking import mask_test_message
from lab.rehearsal.run.record import RunRecord
from lab.rehearsal.run.scenario import Scenario
from lab.replica.cluster_timing import restore_default_timing
from lab.replica.docker.array import rebuild_failed_disks
from lab.replica.docker.standby import find_primary_site
from lab.replica.docker.status import LabStatus
from lab.replica.faults import registry
from lab.results.details import HealthDetail
from lab.results.timeline import Kind
from lab.services.standby.state import DR

CHECKS_TIMEOUT_S = 600  # for all of a site's testinfra checks
COLLECTED = (0, 1)  # pytest's exit statuses where tests ran
STEADY_SECONDS = 120.0
SETTLING_SECONDS = 5.0  # a lost token, a vote and a fencing together
RECHECK_S = 1.0  # seconds after the first good one
PERMANENT_ERRORS = {  # waiting does not help
    *(Code.FENCING_OFF, Code.QUORUM_IGNORED, Code.RESOURCE_PINNED, Code.AGENT_MISSING),
    *(Code.ENGINE_MISSING, Code.UNIT_DISABLED, Code.SERVERS_DIFFER, Code.HTTP_CONFIGURATION, Code.SEQUENCE_EXHAUSTED),
    *(Code.STANDBY_NEEDS_REINSTATEMENT, Code.STANDBY_RESTRICTED, Code.NAME_RESOLVES_WRONGLY),
    *(Code.MAINTENANCE_MODE, Code.RESOURCE_UNMANAGED, Code.OLD_PASSWORD, Code.WRONG_DATABASE),
    *(Code.ENGINE_FORBIDDEN, Code.HTTP_RELOAD_FAILED, Code.HTTP_NO_HEALTH_CHECK, Code.FILE_INVALID),
    *(Code.FENCES_SURVIVOR, Code.FENCES_OTHER_SERVER, Code.PATHS_ON_ONE_FABRIC, Code.PATHS_TO_ONE_CONTROLLER),
    *(Code.LISTENER_ADDRESS, Code.LISTENER_ELSEWHERE),
}
# Clients work during these checks, so their commands have a low priority (`ContainerShell`).
PARALLEL_CHECKS = 3
DIAGNOSIS_AFTER_S = 10.0
# Nor does it help with these, on a server that has booted and is not recovering from a fault.
NEED_REPAIR = {
    *(Code.UNIT_FAILED, Code.UNIT_STOPPED, Code.UNIT_HANGS, Code.DISK_FULL, Code.INODES_USED_UP, Code.EXPIRED),
    *(Code.MONITOR_OFF, Code.CRASH_NOT_RECOVERED, Code.WOULD_RUN_APART, Code.RESOURCES_APART),
    *(Code.ADDRESS_CANNOT_START, Code.SCAN_MISLEADS, Code.FILE_NOT_LOADED, Code.NODE_HEALTH),
}
UNANSWERED = {  # an overloaded machine can cause these
    *(Code.COMMIT_FAILS, Code.HTTP_SILENT, Code.LOGON_REFUSED, Code.CANNOT_SERVE, Code.UNIT_HANGS, Code.UNREACHABLE),
    *(Code.DATABASE_UNREACHABLE, Code.NODE_GETS_NO_ANSWER, Code.SCAN_LISTENER_UNREACHABLE, Code.VIP_UNREACHABLE),
    *(Code.STANDBY_LAG, Code.STANDBY_LAG_UNKNOWN, Code.STANDBY_UNREACHABLE, Code.STANDBY_NOT_EXAMINED),
    *(Code.STANDBY_SERVER_UNREACHABLE, Code.STORAGE_UNREACHABLE, Code.ARRAY_CONTROLLER, Code.ARRAY_PATH),
    *(Code.BMC_UNREACHABLE, Code.CHECK_FAILED, Code.RESOURCE_FAILED, Code.HTTP_PROGRAM_DOWN, Code.LISTENER_FILE),
}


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
                ignore = self.scenario.is_expected
                reasons = wait_unless_broken(self.replica, self.record.say, ignore, self._record_status)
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
        wait = partial(wait_for_steady_state, ignore=self.scenario.is_expected, on_status=self._record_status)
        return wait(self.replica, timeout_s, settling_s, power_on=True, quick=quick)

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


def run_testinfra_checks(replica: SiteReplica, files: Path) -> list[str]:
    """Run a testinfra file or folder, and return a line for each failed check.

    Checks run on all servers unless a file sets `testinfra_hosts`. Raises BadInput if there is no check, or they cannot
    run.
    """
    hosts = ",".join(f"ansible://{host.name}" for host in replica.topology.hosts_without_cold_spares)
    with tempfile.TemporaryDirectory(prefix="lab-checks-") as folder:
        result = Path(folder) / "result.xml"
        pytest = [sys.executable, "-m", "pytest", "-q", "-p", "no:cacheprovider", "-c", os.devnull]
        options = [f"--rootdir={folder}", f"--junitxml={result}"]
        options += [f"--ansible-inventory={replica.settings.inventory}", f"--hosts={hosts}"]
        # testinfra calls Ansible's programs by name, whether this environment is activated or not.
        environment = {
            **os.environ,
            "PATH": f"{Path(sys.executable).parent}{os.pathsep}{os.environ.get('PATH', os.defpath)}",
        }
        command = [*pytest, *options, str(files)]
        try:
            process = subprocess.run(command, env=environment, capture_output=True, text=True, timeout=CHECKS_TIMEOUT_S)
        except subprocess.TimeoutExpired:
            return [_("{} did not end within {} s").format(files, CHECKS_TIMEOUT_S)]
        if process.returncode not in COLLECTED:
            output = process.stdout.strip().splitlines() or process.stderr.strip().splitlines() or [_("no output")]
            reason = next((line for line in output if line.startswith("ERROR")), output[-1])
            raise BadInput(
                _("Your checks cannot run"),
                where=labelled(files, reason),
                todo=_("Try them with pytest (docs/how-to/rehearse.md)"),
            )
        sources, failures = [files, *files.rglob("*.py")], []
        for case in ElementTree.parse(result).iter("testcase"):
            for problem in (*case.iter("failure"), *case.iter("error")):
                message = mask_test_message(replica, " ".join((problem.get("message") or "").split()), sources)
                failures.append(f"{case.get('name')}: {message[:200]}")
        return failures


def _run_quick_health_checks(replica: SiteReplica) -> list[Problem]:
    """Run only the quick health checks, and return the problems found, apart from warnings.

    The full set of checks would take too much CPU time from a server that is booting.
    """
    status = replica.status(ask_servers=False)
    if status.errors:
        return status.errors
    results = run_checks(make_replica_health_check_targets(replica, status), lambda check: check.quick, PARALLEL_CHECKS)
    problems = (problem for result in results for problem in result.problems)
    return [problem for problem in problems if problem.severity is not Severity.WARNING]


@dataclass
class _SteadyStateProbe:
    replica: SiteReplica
    stay_healthy_s: float
    power_on: bool
    quick: bool
    ignore: Callable[[Problem], bool]
    on_status: Callable[[LabStatus], None]
    errors: list[Problem] = field(default_factory=list)
    healthy_since: float | None = None

    def is_settled(self) -> bool:
        if self.power_on and registry.start_stopped_servers(self.replica):
            clear_cluster_failures(self.replica)
            self.healthy_since = None
        # The full set includes the quick checks, so these need not run just before it.
        if (self.quick or not self._has_stayed_healthy()) and not self._passes_quick_checks():
            return False
        if not self._has_stayed_healthy():
            return False
        if not self.quick:
            self.on_status(status := run_replica_health_checks(self.replica, parallel=PARALLEL_CHECKS))
            self.errors = [*filterfalse(self.ignore, status.errors)]
        return self._judge_errors()

    def _has_stayed_healthy(self) -> bool:
        return self.healthy_since is not None and time.monotonic() - self.healthy_since >= self.stay_healthy_s

    def _judge_errors(self) -> bool:
        """Tell whether waiting is of no use. If it is, the replica must stay healthy anew."""
        if all(error.code in PERMANENT_ERRORS for error in self.errors):
            return True
        self.healthy_since = None
        self.stay_healthy_s = min(self.stay_healthy_s, RECHECK_S)
        return False

    def _passes_quick_checks(self) -> bool:
        self.errors = [*filterfalse(self.ignore, _run_quick_health_checks(self.replica))]
        if self.power_on and self.errors:
            registry.finish_healing(self.replica)
        if self.power_on and any(error.code is Code.ARRAY_DISK for error in self.errors):
            with suppress(StepFailed):  # the disk may still be starting
                rebuild_failed_disks(self.replica.topology)
        if self._judge_errors() and self.healthy_since is None:
            self.healthy_since = time.monotonic()
        return self.healthy_since is not None


def wait_for_steady_state(
    replica: SiteReplica,
    timeout_s: float = STEADY_SECONDS,
    stay_healthy_s: float = 0.0,
    *,
    power_on: bool = False,
    quick: bool = False,
    ignore: Callable[[Problem], bool] = lambda problem: False,
    on_status: Callable[[LabStatus], None] = lambda status: None,
) -> list[str]:
    """Wait until the health checks find no error, or only errors that a person must repair.

    Args:
        replica: The replica.
        timeout_s: The time-out.
        stay_healthy_s: How many seconds the replica must stay healthy, because a cluster notices faults late.
            After an error has appeared and gone, two good results in a row are enough.
        power_on: Whether to power on stopped servers, rebuild failed disks and finish healing while waiting.
        quick: Whether the quick health checks are enough.
        ignore: A function that selects errors which do not count.
        on_status: A function that receives the result whenever all health checks have run.

    Returns:
        One line of text for each remaining error.
    """
    probe = _SteadyStateProbe(replica, stay_healthy_s, power_on, quick, ignore, on_status)
    try:
        wait_until(probe.is_settled, timeout_s, _("the steady state"), interval=1)
    except LabError as error:
        with suppress(LabError):  # the quick checks show the effect, and the others may show the cause
            on_status(status := run_replica_health_checks(replica, parallel=PARALLEL_CHECKS))
            probe.errors = [*filterfalse(ignore, status.errors)] or probe.errors
        return format_problem_lines(probe.errors) or [error.format_one_line()]
    return format_problem_lines(probe.errors)


def wait_unless_broken(
    replica: SiteReplica, say: Say, ignore: Callable[[Problem], bool], on_status: Callable[[LabStatus], None]
) -> list[str]:
    """Wait like `wait_for_steady_state`, for a replica that should be healthy already.

    After DIAGNOSIS_AFTER_S, return the errors if a person must repair one. Otherwise `say` them, and wait on.
    """
    wait = partial(wait_for_steady_state, replica, power_on=True, ignore=ignore, on_status=on_status)
    if not (reasons := wait(DIAGNOSIS_AFTER_S)):
        return []
    say(_("not healthy yet: {}").format(SEMICOLON.join(reasons[:3])))
    with suppress(LabError):
        for host in replica.topology.hosts_without_cold_spares:
            registry.wait_for_boot(replica, host.name)
        errors = [*filterfalse(ignore, run_replica_health_checks(replica).errors)]
        if any(error.code in NEED_REPAIR for error in errors):
            return format_problem_lines(sorted(errors, key=lambda error: error.code not in NEED_REPAIR))
    return wait(STEADY_SECONDS - DIAGNOSIS_AFTER_S)


def restart_early_application(replica: SiteReplica, started: Collection[str]) -> list[str]:
    """Restart a site's application on the servers that the lab has powered on together with the database's nodes.

    An application that starts without its database may answer with errors for ever. Return the errors of the restart.
    """
    application, group = replica.site.application_settings, replica.topology.group
    if not (application and all(host.name in started for host in group("dbservers"))):
        return []
    servers = [host.name for host in group("appservers") if host.name in started]
    try:
        for server in servers if find_primary_site(replica.topology) != DR else ():
            replica.exec(server, ["/opt/his/programs", "restart"], timeout=application.start_timeout_s + 30)
    except LabError as error:
        return [error.format_one_line()]
    return []


def clear_cluster_failures(replica: SiteReplica) -> None:
    """Clear Pacemaker's failure and fencing history after a repair, on the first node that answers."""
    for host in replica.topology.group("dbservers"):
        try:
            replica.exec(host.name, ["crm_resource", "--cleanup"], timeout=20)
            replica.exec(host.name, ["stonith_admin", "--cleanup", "--history", "*"], timeout=20, check=False)
            return
        except LabError:
            continue


def wait_for_database(replica: SiteReplica) -> None:
    """Wait until the main database answers after its nodes were started. Raises TimedOut."""

    def answers() -> bool:
        try:
            with connect_as_schema_owner(replica) as connection:
                connection.ping()
            return True
        except oracledb.Error:
            clear_cluster_failures(replica)  # a node that could not open the database tries again
            return False

    wait_until(answers, STEADY_SECONDS, _("the main database to answer"), interval=1)
