"""Clean-up: checkers that the replica ends as healthy and fast as it began, with the same configuration."""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from itertools import pairwise
from math import inf
from statistics import median
from textwrap import shorten

from lab.core.errors import RunDataIncomplete
from lab.core.terms import translate_status_word
from lab.core.text import SEMICOLON, Text, _, labelled
from lab.results.analysis.attempts import ClientRequestAttempt, attempts_from_ledger
from lab.results.checkers.checker import (
    CHANGE,
    CheckerCategory,
    Scope,
    checker,
    get_run_purpose,
    should_have_before_after_snapshots,
)
from lab.results.checkers.overload import LAST_WAIT_S
from lab.results.checkers.unchecked import could_not_check, does_not_apply
from lab.results.history import ClientRequestState
from lab.results.records import require
from lab.results.run_data import RunData
from lab.results.state_diff import COUNTER, DELETED, UP, Facts, SnapshotDifference, diff_replica_snapshots
from lab.results.timeline import Kind
from lab.results.verdict import Finding, Miss, Outcome


@checker(CheckerCategory.CLEANUP, _("Was every fault removed?"))
def check_forgotten_faults(run_data: RunData) -> Finding:
    """Check that no injected fault was still active at the end of the run.

    The result is "unknown" if the run did not search for active faults after the last injection.
    """
    sweeps = run_data.timeline_entries(Kind.SWEEP)
    if not sweeps:
        raise RunDataIncomplete(_("The run did not look for leftover faults"))
    last = sweeps[-1]
    leftovers = last.detail.left
    if last.time < run_data.faults[-1].time:
        raise RunDataIncomplete(_("The search for leftover faults came before the last fault"))
    return Finding(
        "forgotten-faults",
        Outcome.FAIL if leftovers else Outcome.PASS,
        _("{} injected, {} left behind").format(len(run_data.faults), len(leftovers)),
        {"injected": len(run_data.faults), "left": len(leftovers)},
        tuple(leftovers),
    )


@checker(CheckerCategory.CLEANUP, _("Was everything in service before and after?"), scope=Scope.START)
def check_steady_state(run_data: RunData) -> Finding:
    """Check that the replica was healthy before and after the rehearsal.

    The result is "unknown" if a health check was not recorded and no problem was found.
    """
    health_checks = {mark.detail.when: mark for mark in run_data.timeline_entries(Kind.STEADY)}
    missing = [when for when in ("before", "after") if when not in health_checks]
    problems = [
        _("{}: {}").format(translate_status_word(when), reason)
        for when, mark in health_checks.items()
        if mark.detail.healthy is not True
        for reason in mark.detail.reasons or [_("not healthy, no reason given")]
    ]
    if missing and not problems:
        raise RunDataIncomplete(
            _("The replica's health was not checked {}").format(_(" and ").join(map(translate_status_word, missing)))
        )
    summary = _("not healthy", context="checkers") if problems else _("healthy before and after")
    unhealthy = [mark for mark in health_checks.values() if mark.detail.healthy is not True]
    only_unanswered = all(mark.detail.only_unanswered for mark in unhealthy)
    misses = tuple(Miss(mark.time - LAST_WAIT_S, mark.time) for mark in unhealthy if only_unanswered)
    return Finding("steady-state", Outcome.FAIL if problems else Outcome.PASS, summary, {}, tuple(problems), misses)


LONGEST_VALUE = 200  # characters shown of a new setting
DIFFERENCES_PER_LINE = 4  # differences of one kind; state.json has all of them


@checker(
    CheckerCategory.CLEANUP,
    _("Are the servers and the database set up as before?"),
    when=lambda run: should_have_before_after_snapshots(run) and get_run_purpose(run) != CHANGE,
)
def check_as_before(run_data: RunData) -> Finding:
    """Check that files, settings and the data dictionary are the same before and after the rehearsal.

    Harmless differences are listed but do not fail the check. The check also fails if clients were
    redirected to a server that runs a different release of the application.
    The result is "unknown" if the state of a component was not read, and the other components are unchanged.
    """
    state = require(run_data.states_before_and_after.servers, "state.json: servers")
    before = state.before
    after = state.after
    changes = list(diff_replica_snapshots(before, after))
    serious = [change for change in changes if not change.harmless]
    problems = [*_describe_changes_by_kind(serious), *_find_redirects_to_other_release(run_data, after)]
    unread = sorted({*state.parts, *before, *after} - (before.keys() & after.keys()))
    missing = _("These parts did not report their state: {}").format(", ".join(unread))
    if not problems and (unread or not before):
        raise RunDataIncomplete(missing)
    notes = [labelled(_("harmless"), line) for line in _describe_changes_by_kind(c for c in changes if c.harmless)]
    facts = sum(map(len, before.values())) if state.compared is None else state.compared
    summary = _("all files and {} settings and definitions compared: {} differences, and {} harmless ones").format(
        facts, len(serious), len(changes) - len(serious)
    )
    details = (
        *problems,
        *([missing] if unread else []),
        *notes,
        *describe_files_modified_before_run(state.modified or {}),
    )
    return Finding("as-before", Outcome.FAIL if problems else Outcome.PASS, summary, {"facts": facts}, details)


def _describe_changes_by_kind(changes: Iterable[SnapshotDifference]) -> Iterator[str]:
    """Yield one line of text for each group of changes with the same object type or folder.

    Grouping prevents a hundred dropped indexes from hiding one changed file in the report.
    """
    groups = defaultdict(list)
    for change in changes:
        kind = change.name.rpartition("/")[0] if change.name.startswith("/") else change.name.split()[0]
        groups[change.part, kind, change.before is None, change.after is None].append(_describe_change(change))
    for (part, *_kind), texts in groups.items():
        yield labelled(part, join_first(texts))


def join_first(texts: Sequence[str]) -> str:
    """Join the first few texts, and count the rest, as in `a; b; c; d (+3)`."""
    return SEMICOLON.join(texts[:DIFFERENCES_PER_LINE]) + (
        f" (+{len(texts) - DIFFERENCES_PER_LINE})" if texts[DIFFERENCES_PER_LINE:] else ""
    )


def _describe_change(change: SnapshotDifference) -> str:
    name, before, after = change.name, change.before, change.after
    if name.startswith(COUNTER):
        positions = (str(value).split()[0] for value in (before, after))
        return _("SEQUENCE {} fell from {} to {}").format(name.removeprefix(COUNTER), *positions)
    if (name.startswith("/") or change.harmless) and after != DELETED:
        return _("{} was added or changed").format(name)
    if after in (None, DELETED):
        return (_("{} is down") if before == UP else _("{} is gone")).format(name)
    if change.is_listing:
        return labelled(name, SEMICOLON.join(_describe_changed_lines(change)))
    if before is None:
        return _("{} is new ({})").format(name, shorten(after or "-", LONGEST_VALUE))
    return _("{} was {}, is {}").format(name, before or "-", after or "-")


def _describe_changed_lines(change: SnapshotDifference) -> Iterator[Text]:
    """Yield the removed and the added lines of a listing, without a heading that the next line repeats."""
    for message, lines in zip((_("removed {}"), _("added {}")), change.list_changed_lines(), strict=True):
        texts = [
            f"`{' '.join(line.split())}`"
            for line, following in pairwise([*lines, ""])
            if not following.startswith(f"{line}: ")
        ]
        if texts:
            yield message.format(join_first(texts))


def describe_files_modified_before_run(files_by_host: Mapping[str, Sequence[str]]) -> Iterator[str]:
    """Yield a line for each server that had files which differed from its image when the run began."""
    for server, paths in files_by_host.items():
        text = _("{} differed from its image before the rehearsal: {}")
        yield text.format(server, join_first(paths))


def _find_redirects_to_other_release(run_data: RunData, snapshot: Facts) -> Iterator[str]:
    for move in run_data.timeline_entries(Kind.ADDRESS_CHANGE):
        usual = snapshot.get(move.detail.desks_of, {}).get("release")
        used = snapshot.get(move.detail.to, {}).get("release")
        if usual and used != usual:
            yield _("{} runs release {}, {} runs {}").format(move.detail.to, used, move.detail.desks_of, usual)


FINAL_ANSWERS = 30  # the last ones of each server; the fastest tenth of them counts, since a backlog slows the others
MIN_SLOW_ANSWERS = 10  # a backlog does not explain this many slow answers
MIN_REQUESTS_PER_OPERATION = 3  # requests; fewer say nothing about an operation


@checker(CheckerCategory.CLEANUP, _("Are answers as fast again as before?"), timed=True)
def check_speed_restored(run_data: RunData) -> Finding:
    """Check that the servers respond as fast at the end of the run as before the first fault.

    A response is slow if its time grew by more than the limit `added_latency_s`. The check fails if a
    third of a server's last responses are slow, or if one type of operation is always slow or still
    fails. The result is "unknown" if no fault was injected, or if a server's answers cannot be compared.
    The check does not apply to a server whose clients had moved to another one.
    """
    fault, limit = run_data.faults[0].time, run_data.limits.added_latency_s
    all_attempts = attempts_from_ledger(run_data.history)
    problems, uncompared = list[str](), list[str]()
    misses = []
    for server in run_data.limits.servers:
        requests = [attempt for attempt in all_attempts if attempt.server == server]
        successes = [attempt for attempt in requests if attempt.phase is ClientRequestState.OK]
        before = [attempt for attempt in successes if attempt.ended < fault]
        after = [attempt for attempt in successes[-FINAL_ANSWERS:] if attempt.invoked > fault]
        if before and after:
            slowdowns = [
                *_describe_slowdown_after_fault(server, before, after, limit),
                *_describe_still_failing_operations(server, requests, after),
            ]
            if slowdowns:
                problems += slowdowns
                misses.append(Miss(after[0].invoked, after[-1].ended))
        else:
            uncompared.append(server)
    if uncompared and not problems:
        if silent := [server for server in uncompared if not _have_clients_moved(server, all_attempts)]:
            reason = _("not compared: {} gave no answers before or after the fault")
            return could_not_check("speed-restored", reason.format(", ".join(silent)))
        reason = _("not compared: the clients of {} had moved to another server")
        return does_not_apply("speed-restored", reason.format(", ".join(uncompared)))
    summary = (
        _("some requests go unanswered, or take over {:g} s longer than before").format(limit)
        if problems
        else _("answers are within {:g} s of their time before").format(limit)
    )
    outcome = Outcome.FAIL if problems else Outcome.PASS
    return Finding("speed-restored", outcome, summary, {}, tuple(problems), tuple(misses))


def _have_clients_moved(server: str, attempts: Sequence[ClientRequestAttempt]) -> bool:
    """Return whether a server's clients were answered elsewhere, after their last request to it."""
    last = max((attempt.invoked for attempt in attempts if attempt.server == server), default=inf)
    own = (attempt for attempt in attempts if attempt.desk.partition(" ")[0] == server)
    return any(attempt.phase is ClientRequestState.OK and attempt.invoked > last for attempt in own)


def _describe_slowdown_after_fault(
    server: str, before: Sequence[ClientRequestAttempt], after: Sequence[ClientRequestAttempt], limit_s: float
) -> Iterator[Text]:
    """Yield messages if a server responds over `limit_s` seconds slower than it did before the fault.

    If only some responses are slow, they must also be that much slower than the fastest responses in
    `after`. This avoids false alarms on a busy machine, which slows all responses equally.
    """
    usual, now = (
        median(attempt.seconds for attempt in before),
        sorted(attempt.seconds for attempt in after)[len(after) // 10],
    )
    if now > usual + limit_s:
        yield _("{} answers after {:.2f} s or more at the end, {:.2f} s before the fault").format(server, now, usual)
        return
    earlier, late = _group_by_operation(before), 0
    for operation, answers in _group_by_operation(after).items():
        usual = median(attempt.seconds for attempt in earlier.get(operation, answers))
        slow = [attempt.seconds for attempt in answers if attempt.seconds > max(usual, now) + limit_s]
        late += len(slow)
        if len(slow) == len(answers) >= MIN_REQUESTS_PER_OPERATION:
            yield _("{} answers {} after {:.2f} s or more at the end, {:.2f} s before").format(
                server, operation, min(slow), usual
            )
    if late >= MIN_SLOW_ANSWERS:
        yield _("{0} of the last {1} answers of {2} took more than {3:g} s longer than before").format(
            late, len(after), server, limit_s
        )


def _describe_still_failing_operations(
    server: str, requests: Sequence[ClientRequestAttempt], served_requests: Sequence[ClientRequestAttempt]
) -> Iterator[Text]:
    """Yield a message for each operation type whose last requests to `server` all failed.

    Failures count only if the server answered another request (from `served_requests`) during the same time.
    Failures during a complete outage of the server are therefore ignored.
    """
    for operation, tries in _group_by_operation(requests).items():
        last = sorted(tries, key=lambda attempt: attempt.invoked)[-MIN_REQUESTS_PER_OPERATION:]
        meanwhile = any(
            last[0].invoked < attempt.invoked and attempt.ended < last[-1].ended for attempt in served_requests
        )
        if sum(attempt.is_service_failure for attempt in last) == MIN_REQUESTS_PER_OPERATION and meanwhile:
            yield _("{} still does not answer {} at the end, though it serves other requests").format(server, operation)


def _group_by_operation(requests: Sequence[ClientRequestAttempt]) -> dict[str, list[ClientRequestAttempt]]:
    kinds: dict[str, list[ClientRequestAttempt]] = {}
    for attempt in requests:
        kinds.setdefault(attempt.operation, []).append(attempt)
    return kinds
