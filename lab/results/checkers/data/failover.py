"""Data (RPO): the checker for the list of operations that a failover to the other site lost."""

from collections.abc import Iterator

from lab.core.errors import RunDataIncomplete
from lab.core.text import _
from lab.results.analysis.attempts import attempts_from_ledger
from lab.results.checkers.checker import CheckerCategory, checker
from lab.results.checkers.unchecked import BeyondTheLab, beyond_the_lab
from lab.results.failovers import (
    SiteFailover,
    idempotency_key_for_reentry,
    is_site_failover_run,
    list_site_failovers,
    money_amount_of_operation,
)
from lab.results.history import LOCUST_USER, ClientRequestState, LedgerRecord, first_success_per_operation
from lab.results.run_data import RunData
from lab.results.verdict import Finding, Outcome


@checker(
    CheckerCategory.DATA,
    _("Is the list of lost operations right, and was each entered again?"),
    when=is_site_failover_run,
)
def check_failover_losses(run_data: RunData) -> Finding:
    """Check that the operations lost in a failover to the standby were listed correctly and entered again.

    The list must match the operations that exist only in the old primary database. Operations whose result the client
    never learned are reported, but do not fail the check. The result is "unknown" if no failover was recorded, or if
    the old primary was not read afterwards.
    """
    if not (failovers := list_site_failovers(run_data)):
        raise RunDataIncomplete(_("No failover to the other site was recorded"))
    answers = {answer.key: answer for answer in first_success_per_operation(run_data.history)}
    lost = [answer for failover in failovers for answer in failover.lost]
    in_doubt = {key for failover in failovers for key in _find_unanswered_commits(run_data, failover)}
    problems = [text for failover in failovers for text in _find_old_primary_mismatches(failover, in_doubt)]
    problems += [
        _("{} was not entered again").format(old.key)
        for old in lost
        if idempotency_key_for_reentry(old.key) not in answers and LOCUST_USER not in old.desk
    ]
    if not problems and not all(failover.old_primary for failover in failovers):
        raise RunDataIncomplete(_("The old primary was not read after the failover"))
    notes: list[str] = [
        _("{}: the old primary committed it, but could not answer").format(key) for key in sorted(in_doubt)
    ]
    notes += [_describe_lost_operation(run_data, answer) for answer in lost]
    summary = _("{} lost operations, {} more that the old primary did not answer, {} problems")
    summary = summary.format(len(lost), len(in_doubt), len(problems))
    figures = {"lost": len(lost), "in_doubt": len(in_doubt)}
    if problems:
        return Finding("failover-losses", Outcome.FAIL, summary, figures, tuple(problems[:50]))
    if run_data.run.locustfile is not None:
        note = _("lost requests of a locustfile are not entered again; those with a key are listed")
        return beyond_the_lab(BeyondTheLab.LOCUST_REENTRY, summary, figures, (note, *notes))
    return Finding("failover-losses", Outcome.PASS, summary, figures, tuple(notes))


def _find_unanswered_commits(run_data: RunData, failover: SiteFailover) -> set[str]:
    """Return the keys of the operations that the old primary database committed but never confirmed to the client.

    Only operations that had not reached the standby before the failover are included.
    """
    attempts = attempts_from_ledger(record for record in run_data.history if record.time <= failover.time)
    unknown = {attempt.key for attempt in attempts if attempt.phase is ClientRequestState.INFO}
    unknown -= {attempt.key for attempt in attempts if attempt.phase is ClientRequestState.OK}
    return unknown.intersection(failover.old_primary.detail.extra if failover.old_primary else ())


def _find_old_primary_mismatches(failover: SiteFailover, unanswered_keys: set[str]) -> Iterator[str]:
    if failover.old_primary:
        lost, extra = {answer.key for answer in failover.lost}, set(failover.old_primary.detail.extra)
        for keys, text in (
            (lost - extra, _("{} was acknowledged, but the old primary lacks it too")),
            (extra - lost - unanswered_keys, _("{} is only on the old primary, but is not listed as lost")),
            (failover.old_primary.detail.missing, _("{} was on the standby, but the old primary lacks it")),
        ):
            yield from map(text.format, sorted(keys))


def _describe_lost_operation(run_data: RunData, acknowledgement: LedgerRecord) -> str:
    text, amount = (
        _("lost: {} {} at {:.1f} s").format(acknowledgement.operation, acknowledgement.key, acknowledgement.time),
        money_amount_of_operation(run_data, acknowledgement),
    )
    return _("{}, {:.2f} yuan").format(text, amount) if amount else text
