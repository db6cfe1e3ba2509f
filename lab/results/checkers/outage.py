"""Outage (RTO): checkers for how long clients had no service, errors or slow answers."""

from collections import Counter
from collections.abc import Iterator, Sequence
from math import inf
from statistics import quantiles
from typing import Any

from lab.core.errors import RunDataIncomplete
from lab.core.privacy import extract_error_codes
from lab.core.terms import translate_status_word
from lab.core.text import COMMA, Text, _, labelled
from lab.plan.areas import READ_ATTEMPTS
from lab.plan.catalogue import read_emergency_plan
from lab.plan.limits import FailoverExpectation
from lab.results.analysis.attempts import ClientRequestAttempt, attempts_from_ledger, pair_attempts_with_first_send_time
from lab.results.analysis.availability import (
    AvailabilityState,
    ClientGroupAvailability,
    TimeInterval,
    allowed_outage_seconds,
    compute_availability,
    has_waited_for_repair,
    successful_planned_stops,
)
from lab.results.analysis.exercise_timeline import TO_EMERGENCY, DepartmentOutageDuration, ExerciseTimeline
from lab.results.analysis.locked_out import without_lock_waits
from lab.results.analysis.user_outages import HANGING_S, find_user_outages
from lab.results.analysis.windows import list_periods_after_faults, workload_end_time
from lab.results.checkers.checker import (
    EXERCISE,
    CheckerCategory,
    checker,
    get_run_purpose,
    has_locustfile_without_keys,
    has_procedure_or_step_with_prefix,
)
from lab.results.checkers.headline import pick_outage
from lab.results.checkers.unchecked import does_not_apply
from lab.results.details import RedirectDetail
from lab.results.history import ClientRequestState, first_success_per_operation
from lab.results.records import require
from lab.results.run_data import Row, RunData
from lab.results.timeline import Kind, TimelineEntry
from lab.results.verdict import Finding, Miss, Outcome

DECISION_STEPS = {"dr-failover-A": "site_failover_s", "dr-switchover-A": "site_switchover_s"}  # clause -> figure
SCHEMA_WITH_FALLBACK_WAITS = 9  # run.json's `schema` since which each department must have worked on each fallback
SECONDS_TEXT = _("{:.2f} s")
NEVER_RECOVERED = _("never came back")
STALLED_OPERATION = _("{}: an operation waited {:.2f} s while the others were served, limit {:g} s")


@checker(
    CheckerCategory.OUTAGE, _("Did the service come back in time?"), timed=True, name="outage", headline=pick_outage
)
def check_outage_within_limits(run_data: RunData) -> Finding:
    """Check that outages and planned stops kept to their time limits, and that all clients recovered.

    The result is "unknown" if no fault was injected. It has these metrics for the worst affected clients:

    - `outage_s`: The longest unplanned outage in seconds, or None if some clients never recovered.
    - `outage_limit_s`, `outage_group`: The time limit for that outage, and the clients that had it.
    - `planned_s`, `planned_longest_s`, `planned_limit_s`: The seconds of all planned stops, the longest, its limit.
    - `simulated`: Whether runbook steps were performed during that outage.
    - `fallback_used`: Whether any clients worked on a fallback.
    - `waited_for_repair`: Whether any group's longest outage lasted until the test removed a fault.
    - `site_failover_s`, `site_switchover_s`: The longest time from such a decision to service at the other site.
    """
    first_fault, groups = run_data.faults[0], compute_availability(run_data)
    problems = [*_find_outage_limit_violations(run_data, groups), *_find_overlong_planned_stops(run_data)]
    group = max(groups, key=lambda each: (not each.recovered, each.longest_outage.seconds, each.longest_planned_stop_s))
    longest = group.longest_outage if group.longest_outage.seconds else TimeInterval(first_fault.time, first_fault.time)
    steps = run_data.performed_steps
    figures: dict[str, Any] = {
        "outage_s": round(longest.seconds, 3) if all(group.recovered for group in groups) else None,
        "outage_limit_s": allowed_outage_seconds(run_data, groups, group, longest),
        "outage_group": group.name,
        "planned_s": round(max(group.total_seconds_in(AvailabilityState.PLANNED) for group in groups), 3),
        "planned_longest_s": round(max(group.longest_planned_stop_s for group in groups), 3),
        "planned_limit_s": run_data.limits.planned_stop_s,
        "fallback_used": any(group.periods[AvailabilityState.FALLBACK] for group in groups),
        "waited_for_repair": any(has_waited_for_repair(run_data, group) for group in groups),
        "simulated": any(longest.start < edge < longest.end for step in steps for edge in (step.time, step.end)),
        **_measure_site_switch_times(run_data, groups),
    }
    summary = _("longest outage {}, limit {:g} s; longest planned stop {}").format(
        _("without end") if figures["outage_s"] is None else SECONDS_TEXT.format(longest.seconds),
        figures["outage_limit_s"],
        SECONDS_TEXT.format(figures["planned_longest_s"]),
    )
    if not problems:
        _require_locust_users_noticed_failover(run_data)
    details = (*(text for text, _miss in problems), *map(_describe_availability_totals, groups))
    misses = tuple(miss for _text, miss in problems)
    return Finding("outage", Outcome.FAIL if problems else Outcome.PASS, summary, figures, details, misses)


def _require_locust_users_noticed_failover(run_data: RunData) -> None:
    """Raise RunDataIncomplete if neither a key nor a delay shows that the locustfile's requests need the database."""
    unproved = has_locustfile_without_keys(run_data) and run_data.limits.takeover is FailoverExpectation.REQUIRED
    outages = find_user_outages(attempts_from_ledger(run_data.history)) if unproved else []
    if unproved and not any(end > run_data.faults[0].time for _start, end in outages):
        raise RunDataIncomplete(
            _("No request of the locustfile noticed the failover"),
            todo=_("Add a request that needs the database, and call failure() for errors inside HTTP 200"),
        )


def _measure_site_switch_times(run_data: RunData, groups: Sequence[ClientGroupAvailability]) -> dict[str, float]:
    """Measure the seconds from the decision to use the other site until all redirected clients were served there.

    Return the longest time for a failover and for a switchover, keyed by the name of the metric.
    """
    figures: dict[str, float] = {}
    redirects = [mark.time for mark in run_data.timeline_entries(Kind.ADDRESS_CHANGE)]
    for step in run_data.timeline_entries(Kind.STEP):
        if name := DECISION_STEPS.get(step.clause):
            redirected = min((time for time in redirects if time > step.end), default=inf)
            served = max(
                next((span.start for span in group.periods[AvailabilityState.SERVED] if span.end > redirected), inf)
                for group in groups
            )
            if step.end < served < inf:
                figures[name] = max(figures.get(name, 0.0), round(served - step.end, 2))
    return figures


def _find_outage_limit_violations(
    run_data: RunData, groups: Sequence[ClientGroupAvailability]
) -> Iterator[tuple[Text, Miss]]:
    late = _("{}: no service for {:.2f} s from second {:.1f}, limit {:g} s")
    for group in groups:
        name = translate_status_word(group.name)
        outages = group.periods[AvailabilityState.OUTAGE]
        if not group.recovered:
            yield labelled(name, NEVER_RECOVERED), Miss(*outages[-1]) if outages else Miss(0, run_data.end)
        if group.left_behind_s > run_data.limits.rto_s:
            text = STALLED_OPERATION.format(name, group.left_behind_s, run_data.limits.rto_s)
            yield text, Miss(*group.left_behind_period)
        for outage in outages:
            if outage.seconds > (limit := allowed_outage_seconds(run_data, groups, group, outage)):
                yield late.format(name, outage.seconds, outage.start, limit), Miss(*outage, limit)


def _find_overlong_planned_stops(run_data: RunData) -> Iterator[tuple[Text, Miss]]:
    limit = run_data.limits.planned_stop_s
    for mark in run_data.timeline_entries(Kind.PLANNED_STOP):
        if mark.until is None:
            yield _("the planned stop at {:.1f} s never ended").format(mark.time), Miss(mark.time, run_data.end)
    for stop in successful_planned_stops(run_data):
        if stop.seconds > limit:
            text = _("the planned stop at {:.1f} s took {:.1f} s, limit {:g} s").format(stop.start, stop.seconds, limit)
            yield text, Miss(*stop, limit)


def _describe_availability_totals(group: ClientGroupAvailability) -> Text:
    totals = (
        translate_status_word(service) + " " + SECONDS_TEXT.format(group.total_seconds_in(service))
        for service in AvailabilityState
    )
    return labelled(translate_status_word(group.name), COMMA.join(totals))


@checker(CheckerCategory.OUTAGE, _("Did no more requests fail than allowed?"), timed=True)
def check_no_failures(run_data: RunData) -> Finding:
    """Check that the number of failed client requests does not exceed the limit `failed_attempts`.

    The limit applies from each fault until the next planned downtime or the end of the workload. Later failures
    are reported too, as `later_failed_attempts`. The check does not apply if no limit is set.
    """
    run_data = without_lock_waits(run_data)
    limit, failures = run_data.limits.failed_attempts, _list_requests_failed_after_faults(run_data)
    total = _count_requests_failed_since_first_fault(run_data)
    figures = {"failed_attempts": len(failures), "later_failed_attempts": total - len(failures)}
    details = tuple(
        f"{a.invoked:.3f} s {a.server} {a.operation} {a.key}: {extract_error_codes(a.error) or 'no answer'}"
        for a in failures[:20]
    )
    summary = _("{} attempts failed after the fault").format(total)
    if total > len(failures):
        summary = _("{}; {} of them before a planned stop").format(summary, len(failures))
    if limit is None:
        return does_not_apply("no-failures", _("{}, no limit is set").format(summary), figures)
    outcome = Outcome.PASS if len(failures) <= limit else Outcome.FAIL
    misses = _list_timeouts(run_data, failures, limit)
    return Finding("no-failures", outcome, _("{}, limit {}").format(summary, limit), figures, details, misses)


def _count_requests_failed_since_first_fault(run_data: RunData) -> int:
    periods = list_periods_after_faults(run_data)
    end = max(periods[-1].end, workload_end_time(run_data))
    failures = (attempt for attempt in attempts_from_ledger(run_data.history) if attempt.is_service_failure)
    return sum(periods[0].start <= attempt.ended and attempt.invoked < end for attempt in failures)


def _list_timeouts(run_data: RunData, failures: Sequence[ClientRequestAttempt], limit: int) -> tuple[Miss, ...]:
    """List the wait of each request that timed out, until its retry was answered.

    Return nothing if more than `limit` requests got a prompt error while no other hung. Load does not explain those.
    """
    timeouts = [attempt for attempt in failures if attempt.seconds > HANGING_S]
    errors = 0
    for failure in failures:
        errors += not any(_requests_overlap_on_same_server(failure, timeout) for timeout in timeouts)
    if errors > limit:
        return ()
    served = {record.key: record.time for record in first_success_per_operation(run_data.history)}
    misses = []
    for attempt in timeouts:
        if attempt.key in served:
            misses.append(Miss(attempt.invoked, served[attempt.key], attempt.seconds))
        else:
            misses.append(Miss(attempt.invoked, min(attempt.ended, run_data.end)))
    return tuple(misses)


def _list_requests_failed_after_faults(run_data: RunData) -> list[ClientRequestAttempt]:
    spans = list_periods_after_faults(run_data)
    return [
        attempt
        for attempt in attempts_from_ledger(run_data.history)
        if attempt.is_service_failure
        and any(span.start <= attempt.ended and attempt.invoked < span.end for span in spans)
    ]


MIN_P99_ANSWERS = 20  # answers on either side; fewer have no 99th percentile
LATENCY_WINDOW_S = 10.0  # after the fault


@checker(
    CheckerCategory.OUTAGE,
    _("Did answers stay fast after the fault?"),
    "3.1.2-automatic",
    lambda run: has_procedure_or_step_with_prefix(run, "3.1.2-") and not run.required_steps.procedure,
    timed=True,
)
def check_added_latency(run_data: RunData) -> Finding:
    """Check that the 99th percentile of response times grew little in the 10 seconds after each fault.

    The allowed increase is the limit `added_latency_s`. Response times include retries, and waits that end in an error.
    The result is "unknown" if there are too few responses before or after the fault.
    """
    limit = run_data.limits.added_latency_s
    spans = list_periods_after_faults(run_data)
    answers = []
    unanswered = {}
    for begun, attempt in pair_attempts_with_first_send_time(without_lock_waits(run_data).history):
        if attempt.is_service_failure:
            unanswered[attempt.key] = TimeInterval(begun, min(attempt.ended, run_data.end))
        else:
            answers.append(TimeInterval(begun, attempt.ended))
            unanswered.pop(attempt.key, None)
    before = _compute_99th_percentile([wait.seconds for wait in answers if wait.end < spans[0].start])
    after = []
    for waits in (answers, [*answers, *unanswered.values()]):  # both, because quick errors would lower the percentile
        after += [_compute_99th_percentile(_list_seconds_after_fault(waits, span.start)) for span in spans]
    added = round(max(after) - before, 3)
    summary = _("99 % of answers within {:.2f} s after the fault, {:.2f} s before, limit {:g} s more").format(
        max(after), before, limit
    )
    figures = {"before_p99_s": round(before, 3), "after_p99_s": round(max(after), 3), "added_s": added}
    details = (
        (_("99 % waited up to {:.2f} s after the fault, {:.2f} s before").format(max(after), before),)
        if added > limit
        else ()
    )
    misses = []
    for wait in (*answers, *unanswered.values()):
        if wait.seconds > before + limit and any(_list_seconds_after_fault([wait], span.start) for span in spans):
            misses.append(Miss(*wait, before + limit))
    outcome = Outcome.FAIL if added > limit else Outcome.PASS
    return Finding("added-latency", outcome, summary, figures, details, tuple(misses))


def _list_seconds_after_fault(waits: Sequence[TimeInterval], fault_time: float) -> list[float]:
    return [wait.seconds for wait in waits if wait.end >= fault_time and wait.start < fault_time + LATENCY_WINDOW_S]


def _compute_99th_percentile(values: list[float]) -> float:
    """Return the 99th percentile, capped at the maximum because `quantiles` extrapolates."""
    if len(values) < MIN_P99_ANSWERS:
        raise RunDataIncomplete(
            _("{} answers are too few for a 99th percentile").format(len(values)),
            todo=_("At least {}").format(MIN_P99_ANSWERS),
        )
    return min(quantiles(values, n=100)[98], max(values))


REDIRECT_DELAY_S = 0.5  # until a redirect has reached the clients' process


@checker(
    CheckerCategory.OUTAGE,
    _("Were the clients soon served at their new address?"),
    "3.1.2",
    lambda run: has_procedure_or_step_with_prefix(run, "3.1.2-B", "3.1.2-C"),
    timed=True,
)
def check_desks_moved(run_data: RunData) -> Finding:
    """Check that each redirected client was served by its new server within the time limit `move_s`.

    Idle clients are ignored. The result is "unknown" if no client was redirected, or if a client that was
    still waiting was redirected again, or its new server got a fault, before the time limit ended.
    """
    notices = run_data.timeline_entries(Kind.ADDRESS_CHANGE)
    if not notices:
        raise RunDataIncomplete(_("No client was redirected to another server"))
    limit = run_data.limits.move_s
    moved = {
        (notice.name, desk): seconds
        for notice in notices
        for desk, seconds in _seconds_until_served_after_redirect(run_data, notice).items()
    }
    late = {move for move, seconds in moved.items() if seconds is None or seconds > limit}
    cut_short = {
        (notice.name, desk) for notice in notices for desk in _clients_whose_move_was_cut_short(run_data, notice)
    }
    durations = [seconds for seconds in moved.values() if seconds is not None]
    last = round(max(durations), 2) if durations else None
    return Finding(
        "desks-moved",
        Outcome.FAIL if late - cut_short else Outcome.UNKNOWN if late else Outcome.PASS,
        _("{} clients redirected, the last one was served after {}, limit {:g} s").format(
            len(moved), _format_duration(last), limit
        ),
        {"moves": len(moved), "last_desk_s": last},
        tuple(
            f"{desk} {name}: {_format_duration(seconds)}"
            for (name, desk), seconds in sorted(moved.items(), key=_slowest_first_sort_key)
        ),
        tuple(_find_late_moves(run_data, late - cut_short)),
    )


def _find_late_moves(run_data: RunData, late: set[tuple[str, str]]) -> Iterator[Miss]:
    """Yield the period of each late move. `late` holds pairs of a redirect's name and a client."""
    limit = run_data.limits.move_s
    for redirect in run_data.timeline_entries(Kind.ADDRESS_CHANGE):
        for client, seconds in _seconds_until_served_after_redirect(run_data, redirect).items():
            if (redirect.name, client) not in late:
                continue
            if seconds is None:
                yield Miss(redirect.time, min(_next_redirect_time(run_data, redirect), run_data.end))
            elif seconds > limit:
                start = _find_start_of_move(run_data, redirect, client)
                yield Miss(start, start + seconds, limit)


def _seconds_until_served_after_redirect(
    run_data: RunData, redirect: TimelineEntry[RedirectDetail]
) -> dict[str, float | None]:
    """Return how many seconds each redirected client needed to get a success from its new server.

    `redirect` is the redirect event. The value is None if the new server never served the client. Clients
    that were idle, or only finished a request on the old server, are omitted.
    """
    home, server = f"{redirect.detail.desks_of} ", redirect.detail.to
    until = _next_redirect_time(run_data, redirect)
    latest = {r.desk: r for r in run_data.history if r.desk.startswith(home) and r.time < until}
    clients = sorted(
        d for d, record in latest.items() if record.time > redirect.time or record.phase is ClientRequestState.INVOKE
    )
    if not clients:
        raise RunDataIncomplete(_("The ledger has no client of {}").format(home.strip()))
    successes = [
        record
        for record in run_data.history
        if record.phase is ClientRequestState.OK and record.server == server and record.time > redirect.time
    ]
    first = {record.desk: record.time for record in reversed(successes)}
    for client in first:
        first[client] -= _find_start_of_move(run_data, redirect, client)
    last_sent = {r.desk: r.time for r in run_data.history if r.phase is ClientRequestState.INVOKE and r.time < until}
    finished = {
        d
        for d in clients
        if latest[d].phase is ClientRequestState.OK and last_sent.get(d, 0.0) < redirect.time + REDIRECT_DELAY_S
    }
    return {client: first.get(client) for client in clients if client in first or client not in finished}


def _find_start_of_move(run_data: RunData, redirect: TimelineEntry[RedirectDetail], client: str) -> float:
    """Return when a client began to need its new server: at the redirect, or with its next patient if it was idle.

    The wait for a patient depends on the clients' rate, and says nothing about the server.
    But it counts if no client of the group was served there in time: then their silence proves nothing.
    """
    is_idle = True
    group_has_moved = False
    for record in run_data.history:
        if record.phase is ClientRequestState.OK and record.desk.startswith(f"{redirect.detail.desks_of} "):
            is_in_time = 0 < record.time - redirect.time <= run_data.limits.move_s
            group_has_moved |= is_in_time and record.server == redirect.detail.to
        if record.desk != client:
            continue
        if record.phase is ClientRequestState.INVOKE and record.time > redirect.time:
            if record.server == redirect.detail.to:
                return record.time if is_idle and group_has_moved else redirect.time
            if record.time > redirect.time + REDIRECT_DELAY_S:
                break
        is_idle = record.phase is ClientRequestState.OK
    return redirect.time


def _clients_whose_move_was_cut_short(run_data: RunData, redirect: TimelineEntry[RedirectDetail]) -> set[str]:
    """Return the clients that tried their new server, but did not get the whole time for a move (`move_s`).

    That time ends early with their next redirect, or with a fault of the new server.
    """
    until = _next_redirect_time(run_data, redirect)
    ends = [until]
    for fault in run_data.timeline_entries(Kind.FAULT, Kind.LOSS):
        if fault.time > redirect.time and redirect.detail.to in (fault.detail.host or "").split(", "):
            ends.append(fault.time)
    if min(ends) - redirect.time >= run_data.limits.move_s:
        return set()
    return {r.desk for r in run_data.history if r.server == redirect.detail.to and redirect.time < r.time < until}


def _next_redirect_time(run_data: RunData, redirect: TimelineEntry[RedirectDetail]) -> float:
    """Return the time of the next redirect of the clients that the event `redirect` sent to another server.

    Return infinity if there is no later redirect of those clients.
    """
    redirects = (
        mark
        for mark in run_data.timeline_entries(Kind.ADDRESS_CHANGE)
        if mark.detail.desks_of == redirect.detail.desks_of
    )
    return min((mark.time for mark in redirects if mark.time > redirect.time), default=float("inf"))


def _slowest_first_sort_key(move: tuple[tuple[str, str], float | None]) -> float:
    since = move[1]
    return float("-inf") if since is None else -since


def _format_duration(seconds: float | None) -> str:
    return _("never", context="recovery") if seconds is None else _("{:.2f} s").format(seconds)


@checker(
    CheckerCategory.OUTAGE,
    _("Did every department serve patients again in time?"),
    when=lambda run: get_run_purpose(run) == EXERCISE,
    drills=True,
    timed=True,
    headline=pick_outage,
)
def check_departments_served(run_data: RunData) -> Finding:
    """Check that each department in an exercise served a patient within the RTO after each fault.

    Departments that the emergency plan tells to wait are not checked. The result is "unknown" if the
    exercise ended before a fault was injected.
    """
    timeline = ExerciseTimeline(run_data.timeline, require(run_data.run.exercise, "run.json: exercise"))
    limit = run_data.limits.rto_s
    if not timeline.marks_of_kind(Kind.OUTAGE):
        raise RunDataIncomplete(_("The exercise was closed before its fault"))
    waits = [wait for wait in timeline.department_wait_times() if not wait.excused]
    if run_data.run.schema >= SCHEMA_WITH_FALLBACK_WAITS:
        waits = [wait._replace(seconds=None) if wait.skipped_fallback else wait for wait in waits]
    late = [wait for wait in waits if wait.seconds is None or wait.seconds > limit]
    measured = [round(wait.seconds, 1) for wait in waits if wait.seconds is not None]
    return Finding(
        "departments-served",
        Outcome.FAIL if late else Outcome.PASS,
        _("{} of {} departments served patients again in time").format(
            len({wait.department for wait in waits} - {wait.department for wait in late}),
            len({wait.department for wait in waits}),
        ),
        {"outage_s": max(measured) if measured and len(measured) == len(waits) else None, "late": len(late)},
        tuple(dict.fromkeys(_describe_late_department_recovery(wait, limit) for wait in late)),
    )


def _describe_late_department_recovery(outage: DepartmentOutageDuration, limit_s: float) -> Text:
    name = read_emergency_plan().roles.get(outage.department, outage.department)
    if outage.seconds is None and outage.skipped_fallback:
        system = _("{}: no patient was served on the emergency server")
        return (system if outage.change == TO_EMERGENCY else _("{}: no patient was served on paper")).format(name)
    if outage.seconds is None:
        return _("{}: no patient was served after the fault").format(name)
    late = _("{}: first patient after {:.0f} s, limit {:g} s")
    return late.format(name, outage.seconds, limit_s)


NOTHING_READ = _("the clients looked up no record, list or page")
OUTAGE_MARGIN_S = 1.0  # a write that fails this close to a lookup shows that the service was down
TEMPORARY_ERRORS = ("502", "503", "504", "timeout", "connection")


@checker(CheckerCategory.OUTAGE, _("Are lookups and pages answered?"), drills=True)
def check_reads_answered(run_data: RunData) -> Finding:
    """Check that read requests succeeded whenever write requests succeeded.

    The check fails if a read got HTTP 404, or failed while its server answered all writes. A temporary
    error counts only if it occurs READ_ATTEMPTS times in a row. If there are no reads to judge, the result
    is "unknown" when reads were required; otherwise the check does not apply.
    """
    reads = list_finished_read_attempts(run_data)
    failures = list(_find_reads_failed_outside_outage(run_data, reads))
    answered = sum(attempt.phase is ClientRequestState.OK for attempt, _ in reads)
    if not answered and not failures:
        if run_data.run.reads:
            raise RunDataIncomplete(NOTHING_READ)
        return does_not_apply("reads-answered", NOTHING_READ)
    only_unanswered = all(read.error.startswith(TEMPORARY_ERRORS) for read, _request in failures)
    return Finding(
        "reads-answered",
        Outcome.FAIL if failures else Outcome.PASS,
        _("{} lookups answered, {} failed outside an outage").format(answered, len(failures)),
        {"answered": answered, "failed": len(failures)},
        tuple(describe_read_request_problem(read, request, read.error) for read, request in failures[:50]),
        tuple(Miss(read.invoked, read.ended) for read, _request in failures if only_unanswered),
    )


def list_finished_read_attempts(run_data: RunData) -> list[tuple[ClientRequestAttempt, Row]]:
    """Return an (attempt, request details) pair for each read request that began and ended in this run."""
    requests = {record.key: record.request for record in run_data.reads if record.phase is ClientRequestState.INVOKE}
    return [
        (read, requests[read.key])
        for read in attempts_from_ledger(run_data.reads)
        if read.key in requests and read.ended < inf
    ]


def describe_read_request_problem(read: ClientRequestAttempt, request: Row, problem: str) -> Text:
    """Return an error message with a read request's URL path, server and time, followed by `problem`."""
    return _("{} on {} at {:.1f} s: {}").format(request["path"], read.server, read.invoked, problem)


def _find_reads_failed_outside_outage(
    run_data: RunData, reads: list[tuple[ClientRequestAttempt, Row]]
) -> Iterator[tuple[ClientRequestAttempt, Row]]:
    writes = attempts_from_ledger((*run_data.history, *run_data.probes))
    trouble = [write for write in writes if write.is_service_failure or write.seconds > HANGING_S]
    in_a_row = Counter[tuple[str, str]]()
    working = {request["view"] for read, request in reads if read.phase is ClientRequestState.OK}
    for read, request in reads:
        kind, temporary = (read.server, request["view"]), read.error.startswith(TEMPORARY_ERRORS)
        # An outage explains neither a 404 nor a lasting error of a lookup that never works.
        certain = read.error.startswith("404") or not (temporary or request["view"] in working)
        if read.phase is ClientRequestState.OK:
            in_a_row[kind] = 0
        elif certain or not any(_requests_overlap_on_same_server(read, write) for write in trouble):
            in_a_row[kind] += 1
            if in_a_row[kind] >= READ_ATTEMPTS or not temporary:
                yield read, request


def _requests_overlap_on_same_server(read: ClientRequestAttempt, write: ClientRequestAttempt) -> bool:
    return (
        read.server == write.server
        and write.invoked - OUTAGE_MARGIN_S < read.ended
        and read.invoked < write.ended + OUTAGE_MARGIN_S
    )
