"""The life cycle of a run: steady state, workload, test body, healing, steady state, final reads.

Healing happens however the run ends. A run that was killed is healed when the next one begins.
"""

import sys
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager, suppress
from dataclasses import replace
from typing import Any

import pytest

from lab.core.errors import LabError, TimedOut
from lab.core.text import SEMICOLON, _
from lab.rehearsal.hospital import RunbookSkipped
from lab.rehearsal.observers import Span, observe
from lab.rehearsal.readings.cluster import store_cluster_state
from lab.rehearsal.readings.snapshots import get_snapshots
from lab.rehearsal.run.context import RunContext
from lab.rehearsal.run.masking import describe_error
from lab.rehearsal.systems.application_recovery import get_recovery
from lab.rehearsal.systems.emergency.server import get_emergency_server
from lab.rehearsal.systems.standby.readings import get_new_primary
from lab.rehearsal.systems.standby.sampler import wait_for_standby
from lab.replica.cluster_timing import apply_timing_profile, confirm_timing_profile, restore_default_timing
from lab.replica.docker.boot import wait_booted
from lab.replica.docker.containers import RUNNING
from lab.replica.faults import registry


def run(context: RunContext, test_body: Callable[[], object]) -> None:
    """Lead a run through its phases. An error of the test body waits in `errors` until the last one is over."""
    __tracebackhide__ = True
    with context.cleanups, observe(context, Span.ALL), _restore_afterwards(context), observe(context, Span.PHASES):
        _reach_steady_state(context)
        with observe(context, Span.WORKLOAD), context.session.closing_on_error(), ExitStack() as errors:
            _start_workload(context)
            error = _run_test_body(context, test_body, errors)
            started = _heal(context, errors)
            _regain_steady_state(context, started, error)
            _read_final_data(context)


def _reach_steady_state(context: RunContext) -> None:
    """Wait until the replica is healthy, take the first snapshot, and prepare the systems for the scenario."""
    emergency_server = get_emergency_server(context)
    snapshots = get_snapshots(context)
    bursts = context.faults.bursts

    def forget_failed_copies() -> None:
        with suppress(LabError):  # it may still be starting
            emergency_server.reset_failed_units()

    if previous := context.session.pop_snapshot():
        context.health.assume_steady()
    else:
        context.health.wait_before(on_restored=forget_failed_copies)
    with context.record.own_checks():
        snapshots.begin(previous)
    bursts.prepare_table()
    context.reads += [snapshots.finish, bursts.look_for_rows]
    apply_timing_profile(context.replica, context.scenario.timing)
    emergency_server.pause_nightly_copies()
    if context.replica.settings.standby and context.scenario.standby:
        wait_for_standby(context.replica, context.record.now)
        get_new_primary(context).read_baseline()


def _start_workload(context: RunContext) -> None:
    with observe(context, Span.WARM_UP), _record_time_out(context):
        context.clients.warm_up()
    context.clients.begin_workload()


def _run_test_body(context: RunContext, test_body: Callable[[], object], errors: ExitStack) -> BaseException | None:
    """Run the test body, and wait until the clients are served. Return its error, which `errors` raises later."""
    __tracebackhide__ = True
    try:
        with _record_time_out(context):
            with suppress(RunbookSkipped):
                test_body()
            for action in context.after_test_actions:
                action()
            if context.clients.is_disturbed:
                if context.faults.active:
                    context.faults.heal(power_on=True)
                context.clients.wait_for_service(settle_in_background=True)
    except (LabError, AssertionError, pytest.fail.Exception) as error:
        context.record.say(describe_error(context.replica, error).partition("\n")[0])
        faulty = [host for _fault, host in context.faults.active]
        reason = store_cluster_state(context.replica, context.record.folder.log_folder, "before-repair", faulty)
        if reason and isinstance(error, TimedOut):
            error.where = SEMICOLON.join(filter(None, (reason, error.where)))
        errors.callback(_raise_unless_interrupted, error)  # also where the final reads fail because of it
        return error
    return None


def _heal(context: RunContext, errors: ExitStack) -> list[str]:
    """Undo all that the test has done. Return the servers that were powered on for its clean-ups."""
    context.faults.heal()
    started = registry.start_stopped_servers(context.replica) if context.test_cleanups else []
    _call_test_cleanups(context, errors)
    get_recovery(context).restart_if_stuck()
    _power_off_spare_servers(context)
    return started


def _regain_steady_state(context: RunContext, started: list[str], error: BaseException | None) -> None:
    """Wait until the replica is healthy and has served every operation, and end the workload."""
    context.health.wait_after(started)
    if not isinstance(error, LabError):
        context.clients.wait_for_every_operation()
    context.faults.record_leftovers()
    context.clients.end_workload()


def _read_final_data(context: RunContext) -> None:
    """Remove the timing profile, which the final snapshot would show, and store the rows for the checkers."""
    if context.health.is_steady:
        confirm_timing_profile(context.replica, context.scenario.timing)
    with suppress(LabError):  # the data must be read in any case, and the clean-up tries again
        restore_default_timing(context.replica)
    context.record.say(_("final reads"))
    tables: dict[str, Any] = {}
    for read in context.reads:
        tables.update(read())
    context.record.folder.write_final_rows(tables)
    if context.health.is_steady:
        context.session.keep_snapshot(get_snapshots(context).after)


@contextmanager
def _restore_afterwards(context: RunContext) -> Iterator[None]:
    """Leave the replica healed and running however the block ends, even after Ctrl-C."""
    __tracebackhide__ = True
    with ExitStack() as stack:
        stack.callback(_call_test_cleanups, context, context.cleanups)  # if the run ends early
        stack.callback(_restore_replica, context)
        yield


def _restore_replica(context: RunContext) -> None:
    registry.heal_all(context.replica)
    registry.start_stopped_servers(context.replica)
    _power_off_spare_servers(context)
    get_emergency_server(context).resume_nightly_copies()
    restore_default_timing(context.replica)


@contextmanager
def _record_time_out(context: RunContext) -> Iterator[None]:
    """Store when a wait in the block was given up, so that the judge can look at the machine's load at that time."""
    try:
        yield
    except TimedOut:
        context.record.folder.update_run_json(lambda run: replace(run, timed_out_s=round(context.record.now(), 1)))
        raise


def _call_test_cleanups(context: RunContext, errors: ExitStack) -> None:
    """Call the test's own clean-ups, when all servers have booted. An error is raised when `errors` closes."""
    if context.test_cleanups:
        with suppress(LabError):  # the health checks report a server that does not boot
            for host in context.replica.topology.hosts_without_cold_spares:
                wait_booted(host.container)
    while context.test_cleanups:
        try:
            context.test_cleanups.pop()()
        except Exception as error:
            errors.callback(_raise_unless_interrupted, error)


def _raise_unless_interrupted(error: BaseException) -> None:
    __tracebackhide__ = True
    if not isinstance(sys.exception(), KeyboardInterrupt):
        raise error


def _power_off_spare_servers(context: RunContext) -> None:
    for host in context.replica.topology.group("spares"):
        if (container := context.replica.container(host.name)).status == RUNNING:
            container.kill()
