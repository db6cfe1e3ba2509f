"""Defects in a stored run for the checkers under "outage (RTO)"."""

from dataclasses import replace

from lab.results.analysis.windows import list_periods_after_faults
from lab.results.checkers.outage import check_no_failures
from lab.results.history import ClientRequestState, first_success_per_operation
from lab.results.records import require
from lab.results.run_data import RunData
from lab.results.timeline import Kind
from tests.mutants.mutant import mutant
from tests.mutants.mutations import answers_lost, last, middle, with_answers, with_marks, with_records


@mutant("departments-served", "3.2.1-emergency-server", exercise=True)
def department_never_served(run: RunData) -> RunData:
    """In an exercise, one department serves no patient after the fault."""
    idle = require(run.run.exercise, "run.json: exercise").departments[-1]
    served = [mark for mark in run.timeline_entries(Kind.SERVED) if mark.detail.department == idle]
    return replace(run, timeline=tuple(mark for mark in run.timeline if mark not in served))


@mutant("desks-moved", "3.1.2-appservers")
def desk_told_nothing(run: RunData) -> RunData:
    """One client of the failed server is redirected too late."""
    notice = last(run.timeline_entries(Kind.ADDRESS_CHANGE))
    home = f"{notice.detail.desks_of} "
    client = last([r.desk for r in run.history if r.desk.startswith(home) and r.time > notice.time])
    until = notice.time + run.limits.move_s + 1
    keys = {r.key for r in run.history if r.desk == client and notice.time < r.time < until}
    old = next(server for server in run.limits.servers if server != notice.detail.to)
    return with_records(run, (replace(r, server=old) if r.key in keys else r for r in run.history))


@mutant("outage")
def endless_planned_stop(run: RunData) -> RunData:
    """The application servers were stopped on purpose, for too long."""
    seconds = run.limits.planned_stop_s + 1
    return with_marks(run, "planned_stop", lambda mark: replace(mark, until=mark.time + seconds))


@mutant("no-failures")
def one_request_failed(run: RunData) -> RunData:
    """After the fault, one more request fails than the limit allows."""
    window, allowed = list_periods_after_faults(run)[0], int(check_no_failures(run).figures["failed_attempts"])
    lost = middle([r for r in run.history if r.phase is ClientRequestState.OK and window.start < r.time < window.end])
    silence = replace(lost, phase=ClientRequestState.INFO, response=None, error="timeout")
    run = replace(run, limits=replace(run.limits, failed_attempts=allowed))
    return with_records(run, (silence if record is lost else record for record in run.history))


@mutant("outage")
def outage_after_the_last_step(run: RunData) -> RunData:
    """Every answer of one server is lost for seconds after the last planned stop."""
    start = last(run.timeline_entries(Kind.PLANNED_STOP)).end
    return answers_lost(run, start, start + run.limits.undisturbed_s + 2, run.limits.servers[0])


@mutant("patients-served")
def patients_turned_away(run: RunData) -> RunData:
    """Every second registration is refused: there is said to be no such patient."""
    keys = {
        record.key
        for record in [record for record in first_success_per_operation(run.history) if record.operation == "register"][
            ::2
        ]
    }
    refusals = (
        replace(record, phase=ClientRequestState.FAIL, response=None, error="404 not_found")
        if record.phase is ClientRequestState.OK
        else record
        for record in run.history
        if record.key in keys
    )
    return with_records(run, (*run.history, *(replace(record, key=f"{record.key}-2") for record in refusals)))


@mutant("reads-answered")
def records_not_found(run: RunData) -> RunData:
    """After the failover, no patient's record is found."""
    return with_answers(
        run,
        "record",
        lambda read: replace(read, phase=ClientRequestState.FAIL, response=None, error="404"),
        last(run.timeline_entries(Kind.FAULT)).end,
    )


@mutant("outage")
def server_never_came_back(run: RunData) -> RunData:
    """After the fault one application server answers no client any more."""
    return answers_lost(run, run.faults[0].time, float("inf"), run.limits.servers[-1])


@mutant("added-latency", "3.1.2-appservers")
def slower_answers(run: RunData) -> RunData:
    """After the fault, every tenth answer is much slower."""
    fault, more = run.faults[0].time, run.limits.added_latency_s + 1
    late = set([id(r) for r in run.history if r.phase is ClientRequestState.OK and fault < r.time < fault + 10][::10])
    return with_records(run, (replace(r, time=r.time + more) if id(r) in late else r for r in run.history))
