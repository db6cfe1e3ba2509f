"""Applying or rolling back while clients work, and what counts against the change if that goes wrong."""

from collections.abc import Callable, Mapping
from contextlib import suppress
from dataclasses import replace
from functools import partial

import oracledb

from lab.core.errors import StepFailed
from lab.core.text import COLON
from lab.provision.connections import connect_as_schema_owner, stop_on_denied_logon
from lab.rehearsal.hospital import Hospital
from lab.replica.docker.pressure import is_machine_busy
from lab.verify.comparison.measurement import measure
from lab.verify.comparison.rule import CAUSE_AND_PLACE, OVERLOADED
from lab.verify.comparison.trial_runs import Modification
from lab.verify.findings import Finding
from lab.verify.replica.maintenance import measure_time_without_redundancy, simulate_staff
from lab.verify.replica.trial_replica import make_scenario_without_fault, move_database, run_at_low_priority
from lab.verify.steps.trial import Trial, catch_failure


def modify_under_load(trial: Trial, name: str, action: Callable[[Mapping[str, str]], None]) -> str:
    """Call `action` with its playbook's variables while clients work, and store the run. Return its error or ""."""
    error, replica, seconds = "", trial.replica, dict[str, float]()

    def body(hospital: Hospital) -> None:
        nonlocal error
        # Until the run ends, because a playbook may end before its servers have rejoined.
        hospital.context.cleanups.enter_context(measure_time_without_redundancy(replica, seconds))
        with simulate_staff(hospital.context, trial.report.change.hosts) as variables, hospital.disturbance(name):
            error = catch_failure(partial(run_at_low_priority, partial(action, variables)))
        _abort_if_hopeless(hospital, error)

    trial.say("== " + name)
    scenario = replace(make_scenario_without_fault(replica.site, name), is_expected=trial.tracker.is_awaiting_boot)
    run = measure(partial(replica.run_body, body, scenario))
    trial.report.runs.modifications[name] = Modification(run, bool(error), seconds)
    return error


def activate_first_node(trial: Trial) -> None:
    """Move the database to the first node for a playbook. With RAC any node is open, so scripts often use that one."""
    replica = trial.replica
    if trial.report.change.playbook or trial.report.change.back_playbook:
        move_database(replica, replica.topology.group("dbservers")[0].name, replica.session, trial.say)


def blame_unless_overloaded(trial: Trial, problem: str, place: str) -> Finding:
    """Return a harm, or only a doubt if other work keeps the machine so busy that it may explain the problem."""
    if not trial.report.runs.added_load and is_machine_busy(trial.replica.settings.name):
        return Finding.doubt(CAUSE_AND_PLACE.format(COLON.join((OVERLOADED, problem)), place))
    return Finding.harm(CAUSE_AND_PLACE.format(problem, place))


def _abort_if_hopeless(hospital: Hospital, action_error: str) -> None:
    """Raise StepFailed, and skip the wait for the steady state, after a failed action or a denied logon."""

    def log_on() -> None:
        with suppress(oracledb.Error, OSError), stop_on_denied_logon():
            connect_as_schema_owner(hospital.replica).close()

    if error := action_error or catch_failure(log_on):
        hospital.context.health.skip_final_wait()
        raise StepFailed(error)
