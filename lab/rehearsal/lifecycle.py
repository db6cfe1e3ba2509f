"""The life cycle of a run: steady state, workload, test body, healing, steady state, final reads.

Healing happens however the run ends. A run that was killed is healed when the next one begins.
"""

from __future__ import annotations

import sys
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import AbstractContextManager, ExitStack, contextmanager, nullcontext, suppress
from dataclasses import replace

import pytest

from lab.core.errors import LabError, TimedOut
from lab.core.text import SEMICOLON, _
from lab.core.wait import wait_until
from lab.rehearsal.hospital import StopTestBeforeRunbook
from lab.rehearsal.readings.cluster_state import store_cluster_state
from lab.rehearsal.readings.database_clients import read_database_clients
from lab.rehearsal.run.context import RunContext
from lab.rehearsal.run.sampler import postpone_full_garbage_collections
from lab.rehearsal.systems.application_recovery import ApplicationRecoveryRecorder
from lab.rehearsal.systems.standby.sampler import OpenModeAndLagSampler, wait_until_standby_has_earlier_work
from lab.replica.cluster_timing import apply_timing_profile, confirm_timing_profile, restore_default_timing
from lab.replica.docker.boot import wait_booted
from lab.replica.docker.containers import RUNNING
from lab.replica.docker.pressure import CpuWaitTimeMeter, ProcessorSampler, find_server_containers
from lab.replica.faults import registry
from lab.replica.health.versions import read_versions_and_timeouts_by_group
from lab.replica.site.application_servers import keep_application_logs
from lab.results.checkers.attempts import attempts_from_ledger
from lab.results.checkers.outage import MIN_P99_ANSWERS
from lab.results.details import SweepDetail, WorkloadDetail
from lab.results.history import LOCUST_USER, PROBE, READ, IncrementalLedgerReader
from lab.results.run_data import CpuHistory
from lab.results.timeline import Kind

PROMPT_S, BACKLOG_S = 0.5, 30.0  # the time of a prompt answer, and how long to wait for such answers


def run_all_rehearsal_phases(context: RunContext, test_body: Callable[[], object]) -> None:
    """Prepare the replica, start the clients, run the test, heal the faults, and read the final data.

    If the test function `test_body` fails, its error is raised after these phases.
    """
    __tracebackhide__ = True
    record, scenario, recovery = context.record, context.scenario, ApplicationRecoveryRecorder(context)
    with context.cleanups, recovery.recording(), _keep_application_logs(context), ExitStack() as stack:
        stack.callback(_call_test_cleanups, context, context.cleanups)  # if the run ends early
        stack.callback(_restore_replica_after_rehearsal, context)
        stack.enter_context(_record_processors(context))
        _prepare_replica(context)
        stack.enter_context(postpone_full_garbage_collections())
        stack.enter_context(context.sampler)
        stack.enter_context(_sample_open_modes_and_lag(context))
        stack.enter_context(context.workload)
        with _record_server_versions(context), _record_time_out(context):
            warm = context.start_clients()
            context.wait_for_service(settle=0 if warm else scenario.warm_up, timeout=scenario.opening)
            if warm:
                _wait_for_end_of_backlog(context)
            _wait_for_latency_baseline(context)
        begin, pressure = record.now(), CpuWaitTimeMeter()
        record.add_timeline_entry(Kind.WORKLOAD, begin, WorkloadDetail(), name="desks")
        problem = _run_test_and_return_error(context, test_body)
        if problem is not None:
            stack.callback(_raise_unless_interrupted, problem)  # also where the final reads fail because of it
        context.heal_faults()
        started = registry.start_stopped_servers(context.replica) if context.test_cleanups else []
        _call_test_cleanups(context, stack)
        recovery.restart_application_if_stuck()
        _power_off_spare_servers(context)
        context.power_on_and_wait_steady("after", started)
        if not isinstance(problem, LabError):
            context.wait_for_every_operation()
        _record_remaining_faults(context)
        context.begin_disturbance()
        context.clients.raise_if_exited()  # their silence would be judged as an outage
        detail = WorkloadDetail(cpu_pressure=pressure.cpu_wait_fraction)
        record.add_timeline_entry(Kind.WORKLOAD, begin, detail, name="desks", until=record.now())
        context.workload.pause_or_stop_clients(context.clients)
        _end_timing_profile(context)
        record.say(_("final reads"))
        record.folder.write_final_rows({name: rows for read in context.reads for name, rows in read().items()})


def _prepare_replica(context: RunContext) -> None:
    context.power_on_and_wait_steady("before")
    context.bursts.prepare_table()
    apply_timing_profile(context.replica, context.scenario.timing)
    context.emergency_server.pause_nightly_copies()
    if context.replica.settings.standby and context.scenario.standby:
        wait_until_standby_has_earlier_work(context.replica, context.record.now)
        context.new_primary.read_main_site_at_start()


@contextmanager
def _record_processors(context: RunContext) -> Iterator[None]:
    """Sample the machine's processors while the block runs, and store the samples however it ends."""
    servers = find_server_containers(context.replica.settings.name)
    record = context.record
    sampler = ProcessorSampler(servers, record.now, lambda: record.is_checking)
    with sampler.sampling() as samples:
        try:
            yield
        finally:
            context.record.folder.write_json("cpu.json", CpuHistory(samples=samples).to_json(), indent=None)


@contextmanager
def _record_time_out(context: RunContext) -> Iterator[None]:
    """Store when a wait in the block was given up, so that the judge can look at the machine's load at that time."""
    try:
        yield
    except TimedOut:
        context.record.folder.update_run_json(lambda run: replace(run, timed_out_s=round(context.record.now(), 1)))
        raise


def _record_remaining_faults(context: RunContext) -> None:
    record = context.record
    record.add_timeline_entry(
        Kind.SWEEP, record.now(), SweepDetail(left=registry.describe_detected_faults(context.replica)), name="sweep"
    )


def _wait_for_end_of_backlog(context: RunContext) -> None:
    """Wait until reused clients are answered promptly: patients may still queue after the last rehearsal's outage.

    A request that has waited in that queue would time out in a harmless fault. Locust's users form no queue.
    """
    ledger = IncrementalLedgerReader(context.record.folder.ledger_path)

    def is_prompt() -> bool:
        now, attempts = context.record.now(), attempts_from_ledger(ledger.records)
        recent = (attempt for attempt in attempts if attempt.ended > now - 1 and LOCUST_USER not in attempt.desk)
        return all(min(attempt.ended, now) - attempt.invoked < PROMPT_S for attempt in recent)

    with suppress(TimedOut):  # a service that stays slow is rehearsed as it is
        wait_until(is_prompt, BACKLOG_S, _("the steady state"), interval=0.3)


def _wait_for_latency_baseline(context: RunContext) -> None:
    """Wait until a rehearsal of the application servers has the answers that `added-latency` needs before the fault."""

    def has_enough() -> bool:
        names = (name for _server, name in context.clients.count_acknowledged().elements())
        return sum(name not in (PROBE, READ) for name in names) >= MIN_P99_ANSWERS

    if context.scenario.traits.application_fails:
        with suppress(TimedOut):  # the checker then says that answers are missing
            wait_until(has_enough, context.scenario.pace.stretch_wait(15), _("every kind of operation"), interval=0.3)


def _end_timing_profile(context: RunContext) -> None:
    """Confirm that a healthy cluster still has the timing profile, and remove it before the final snapshot."""
    if context.workload.settled:
        confirm_timing_profile(context.replica, context.scenario.timing)
    with suppress(LabError):  # the data must be read in any case, and the clean-up tries again
        restore_default_timing(context.replica)


def _keep_application_logs(context: RunContext) -> AbstractContextManager[None]:
    """Return a context manager that stores the log of the site's own application, if any, with the run."""
    replica, folder = context.replica, context.record.folder.path / "application"
    return (
        keep_application_logs(replica, folder) if replica.settings.site and replica.site.application else nullcontext()
    )


def _sample_open_modes_and_lag(context: RunContext) -> AbstractContextManager[None]:
    """Return a context manager that samples each database's open mode and the standby's lag, if any."""
    if not context.record.folder.run.standby:
        return nullcontext()
    sampler = OpenModeAndLagSampler(context.replica, context.record.now)
    context.reads.insert(0, sampler.stop_and_list_samples)
    return sampler.sampling()


@contextmanager
def _record_server_versions(context: RunContext) -> Iterator[None]:
    """Read the servers' versions and time-outs while the block runs, and store them in run.json."""
    with ThreadPoolExecutor(1) as pool:
        versions = pool.submit(read_versions_and_timeouts_by_group, context.replica)
        clients = pool.submit(read_database_clients, context.replica, context.scenario.pace)
        yield
    context.record.folder.update_run_json(
        lambda run: replace(run, facts=versions.result(), database_clients=clients.result())
    )


def _run_test_and_return_error(context: RunContext, test_body: Callable[[], object]) -> BaseException | None:
    """Run the test function, and return its error, or None if it succeeded.

    The error is not raised, so that the caller can still heal the faults and read the final data.
    """
    __tracebackhide__ = True
    try:
        with _record_time_out(context):
            with suppress(StopTestBeforeRunbook):
                test_body()
            for ending in context.after_test_actions:
                ending()
            if context.disturbed:
                if context.active_faults:
                    context.heal_faults_and_power_on()
                context.wait_for_service(settle_in_background=True)
    except (LabError, AssertionError, pytest.fail.Exception) as error:
        context.record.say(str(error).partition("\n")[0])
        reason = store_cluster_state(context.replica, context.record.folder.log_folder, "before-repair")
        if reason and isinstance(error, TimedOut):
            error.where = SEMICOLON.join(filter(None, (reason, error.where)))
        return error
    return None


def _call_test_cleanups(context: RunContext, ending: ExitStack) -> None:
    """Call the test's own clean-ups, when all servers have booted. An error is raised when `ending` closes."""
    if context.test_cleanups:
        with suppress(LabError):  # the health checks report a server that does not boot
            for host in context.replica.topology.hosts_without_cold_spares:
                wait_booted(host.container)
    while context.test_cleanups:
        try:
            context.test_cleanups.pop()()
        except Exception as error:
            ending.callback(_raise_unless_interrupted, error)


def _raise_unless_interrupted(error: BaseException) -> None:
    __tracebackhide__ = True
    if not isinstance(sys.exception(), KeyboardInterrupt):
        raise error


def _power_off_spare_servers(context: RunContext) -> None:
    for host in context.replica.topology.group("spares"):
        if (container := context.replica.container(host.name)).status == RUNNING:
            container.kill()


def _restore_replica_after_rehearsal(context: RunContext) -> None:
    registry.heal_all(context.replica)
    registry.start_stopped_servers(context.replica)
    _power_off_spare_servers(context)
    context.emergency_server.resume_nightly_copies()
    restore_default_timing(context.replica)
