"""Procedure: the checker for the effects of a switchover or a failover to the other site."""

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import replace
from math import inf
from typing import Any

from lab.core.errors import RunDataIncomplete
from lab.core.terms import translate_status_word
from lab.core.text import _
from lab.results.checkers.checker import CheckerCategory, checker, has_procedure_or_step_with_prefix
from lab.results.checkers.plugin import load_run_hooks
from lab.results.checkers.procedure import SEQUENCE_OFFSET
from lab.results.checkers.unchecked import NOT_REHEARSED, could_not_check
from lab.results.details import NewPrimaryDetail, SequencesDetail
from lab.results.history import first_success_per_keyed_operation, first_success_per_operation
from lab.results.records import require
from lab.results.run_data import SCHEMA_WITH_NEW_PRIMARY, RunData
from lab.results.timeline import Kind, TimelineEntry
from lab.results.verdict import Finding, Outcome

REDIRECT_STEPS = ("dr-failover-G", "dr-switchover-C")
CLOSING_STEPS = ("dr-failover-B", "dr-switchover-B")
SEQUENCES_STEP = "dr-failover-D"
COUNTERS_STEP = "dr-failover-E"
NO_COUNTERS = NOT_REHEARSED.format(COUNTERS_STEP, "standby/counters.sql")
COUNTERS = "counters"  # in final.json, for each run of a site's script: the counts of numbers `lost`, `new`, `repeated`
NOT_RAISED = _(
    "step D left sequences to a DBA, so they may hand out the numbers of lost work again. "
    "Widen those that are near their end; for an identity column, use an ordinary sequence"
)


@checker(
    CheckerCategory.PROCEDURE,
    _("Did the new primary serve all clients and services, with raised sequences after a failover?"),
    when=lambda run: has_procedure_or_step_with_prefix(run, *REDIRECT_STEPS),
)
def check_new_primary(run_data: RunData) -> Finding:
    """Check that each new primary served every group of clients, and accepted a logon to every service.

    After a failover, each sequence must be SEQUENCE_OFFSET increments higher.
    One that the playbook left to a DBA, and that is not higher, could not be checked.
    If a site's script has set its counters, no number of the lost work may have been handed out again.
    The result is "unknown" if the clients were never redirected, or if a reading of the new primary is missing.
    """
    redirects = _list_steps(run_data, *REDIRECT_STEPS)
    logons, sequences = run_data.timeline_entries(Kind.NEW_PRIMARY), run_data.timeline_entries(Kind.RAISED_SEQUENCES)
    problems = [text for step in redirects for text in _describe_unserved_groups(run_data, step)]
    counters = (run_data.final or {}).get(COUNTERS, ())
    problems += _describe_refused_logons(logons)
    problems += _describe_repeated_numbers(sequences, counters)
    if not problems and not all(row.get("new") for row in counters):
        raise RunDataIncomplete(
            _("`numbers` in standby/counters.sql showed no new number, or the old primary was not read")
        )
    if not problems and not redirects:
        raise RunDataIncomplete(_("No client was redirected to another server"))
    unread = len(logons) < len(redirects) or len(sequences) < len(_list_steps(run_data, SEQUENCES_STEP))
    if not problems and unread and run_data.run.schema >= SCHEMA_WITH_NEW_PRIMARY:
        raise RunDataIncomplete(_("The services or sequences of a new primary were not read"))
    figures = {
        "role_changes": len(redirects),
        "logons": sum(len(mark.detail.services) for mark in logons),
        "sequences": sum(len(mark.detail.raised) for mark in sequences),
    }
    not_raised = {
        name
        for mark in sequences
        for name, increments in mark.detail.raised.items()
        if increments < SEQUENCE_OFFSET and name in mark.detail.by_hand
    }
    has_counters = counters or load_run_hooks(run_data).checks_counters
    mark = NO_COUNTERS if _list_steps(run_data, COUNTERS_STEP) and not has_counters else ""
    if not_raised and not problems:
        return replace(could_not_check("new-primary", NOT_RAISED, figures, tuple(sorted(not_raised)[:50])), mark=mark)
    summary = _("{} role changes, {} logons, {} sequences, {} problems").format(*figures.values(), len(problems))
    outcome = Outcome.FAIL if problems else Outcome.PASS
    return Finding("new-primary", outcome, summary, figures, tuple(problems[:50]), mark=mark)


def _list_steps(run_data: RunData, *clauses: str) -> list[TimelineEntry]:
    return [step for step in run_data.timeline_entries(Kind.STEP) if step.clause in clauses]


def _describe_refused_logons(logons: Iterable[TimelineEntry[NewPrimaryDetail]]) -> Iterator[str]:
    for mark in logons:
        for service, error in mark.detail.services.items():
            if error:
                yield _("the service {} refused a logon at the site {}: {}").format(service, mark.name, error)


def _describe_repeated_numbers(
    sequences: Iterable[TimelineEntry[SequencesDetail]], counters: Iterable[Mapping[str, Any]]
) -> Iterator[str]:
    """Describe each sequence that may hand out a number of the lost work again, and each counter that did."""
    for mark in sequences:
        for name, increments in mark.detail.raised.items():
            if increments < SEQUENCE_OFFSET and name not in mark.detail.by_hand:
                yield _("the sequence {} rose by {} in the failover, less than {}").format(
                    name, increments, SEQUENCE_OFFSET
                )
    for row in counters:
        if repeated := row.get("repeated"):
            yield _("{} numbers of the lost work were handed out again: correct standby/counters.sql").format(repeated)


def _describe_unserved_groups(run_data: RunData, step: TimelineEntry) -> Iterator[str]:
    """Describe each group of clients that was not served at its new address between `step` and the next role change."""
    end = min((later.time for later in _list_steps(run_data, *CLOSING_STEPS) if later.time > step.time), default=inf)
    moves = [move.detail for move in run_data.timeline_entries(Kind.ADDRESS_CHANGE) if step.time <= move.time < end]
    names = require(run_data.run.parameters, "run.json: parameters").groups or {}
    for home in dict.fromkeys([*names, *run_data.limits.servers, *(move.desks_of for move in moves)]):
        server = next((move.to for move in moves if move.desks_of == home), None)
        records = [record for record in run_data.history if record.desk.startswith(f"{home} ")]
        # A locustfile's request without a key may be a page that needs no database.
        answers = first_success_per_keyed_operation(records) or first_success_per_operation(records)
        if not any(answer.server == server and step.time < answer.time < end for answer in answers):
            text = _("{}: no operation was acknowledged at the new site after {} at {:.1f} s")
            yield text.format(translate_status_word(names.get(home, home)), step.clause, step.time)
