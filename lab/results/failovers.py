"""The failovers to the other site in a stored run, and the one rule by which their losses are judged.

A failover discards the end of the old primary's history. `lost-operations` and `failover-losses` judge that end.
The reference model gets the run without it, and is as strict as in any other run. All other checkers see the whole
ledger, because the clients were really served. An operation that staff enter again is a new one, with a new key.
"""

from dataclasses import dataclass, replace
from decimal import Decimal
from math import inf

from lab.results.checkers.checker import has_procedure_or_step_with_prefix
from lab.results.checkers.plugin import load_run_hooks
from lab.results.details import OldPrimaryDetail
from lab.results.history import ClientRequestState, LedgerRecord, first_success_per_keyed_operation
from lab.results.run_data import RunData
from lab.results.timeline import Kind, TimelineEntry

SECOND_SITE_COPY = "second-site"  # a kind of copy in a comparison
FAILOVER_STEPS = "dr-failover-"  # how the ids of the procedure's clauses begin
SITE_SAMPLES, LAG_SAMPLES = "site_samples", "lag_samples"  # in final.json


@dataclass(frozen=True)
class SiteFailover:
    """One failover to the other site. Times are in seconds since the run began.

    Attributes:
        time: When the new primary was read. No client had used it yet.
        lost: The acknowledgements of the operations that it lacked, oldest first.
        kept_until: When the last operation that it had was sent. The old primary's later history is discarded.
        old_primary: The comparison with the old primary's tables, or None if they were not read.
    """

    time: float
    lost: tuple[LedgerRecord, ...]
    kept_until: float
    old_primary: TimelineEntry[OldPrimaryDetail] | None

    @property
    def lost_seconds(self) -> float:
        """The period of lost data (RPO): the seconds from the first to the last operation that the failover lost."""
        return self.lost[-1].time - self.lost[0].time if self.lost else 0.0


def is_site_failover_run(run_data: RunData) -> bool:
    """Return whether the run included a failover to the standby database, or was required to include one."""
    return has_procedure_or_step_with_prefix(run_data, FAILOVER_STEPS) or bool(
        run_data.timeline_entries(Kind.SITE_FAILOVER)
    )


def list_site_failovers(run_data: RunData) -> list[SiteFailover]:
    """List the run's failovers to the other site, in order of time."""
    entries, failovers = run_data.timeline_entries(Kind.SITE_FAILOVER), []
    for entry in entries:
        ledger, keys = [record for record in run_data.history if record.time <= entry.time], set(entry.detail.lost)
        sent = {record.key: record.time for record in reversed(ledger) if record.phase is ClientRequestState.INVOKE}
        answers = sorted(first_success_per_keyed_operation(ledger), key=lambda answer: answer.time)
        kept_until = max((sent.get(answer.key, 0.0) for answer in answers if answer.key not in keys), default=0.0)
        end = min((later.time for later in entries if later.time > entry.time), default=inf)
        comparisons = (mark for mark in run_data.timeline_entries(Kind.OLD_PRIMARY) if entry.time < mark.time < end)
        lost = tuple(answer for answer in answers if answer.key in keys)
        failovers.append(SiteFailover(entry.time, lost, kept_until, next(comparisons, None)))
    return failovers


def list_operations_lost_in_failovers(run_data: RunData) -> list[LedgerRecord]:
    """List the operations that were confirmed to a client but lost in a failover to the standby, oldest first.

    Each item is the request log's record of the successful response.
    """
    return [answer for failover in list_site_failovers(run_data) for answer in failover.lost]


def without_discarded_history(run_data: RunData) -> RunData:
    """Return a copy of the run's data without the operations that were lost in a failover to the standby.

    Responses to read requests that could have shown the lost data are removed too.
    """
    for failover in list_site_failovers(run_data):
        lost = {answer.key for answer in failover.lost}
        discarded = lost.union(failover.old_primary.detail.extra if failover.old_primary else ())
        since = min([failover.kept_until, *(record.time for record in run_data.history if record.key in discarded)])
        run_data = replace(
            run_data,
            history=tuple(record for record in run_data.history if record.key not in lost),
            reads=tuple(
                record for record in run_data.reads if not (record.response and since < record.time < failover.time)
            ),
        )
    return run_data


def idempotency_key_for_reentry(key: str) -> str:
    """Return the idempotency key with which staff enter a lost operation again."""
    return key.replace("-", "-again-", 1)


def money_amount_of_operation(run_data: RunData, acknowledgement: LedgerRecord) -> Decimal | None:
    """Return the money, in yuan, that a successful operation paid or refunded.

    Return None if the site does not tell the lab how to read amounts.
    """
    money = load_run_hooks(run_data).money
    return money(acknowledgement.response or {}) if money else None
