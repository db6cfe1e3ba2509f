"""Defects in a stored run with a failover to the other site."""

from dataclasses import replace
from typing import Any

from lab.results.checkers.new_primary import COUNTERS
from lab.results.failovers import (
    SITE_SAMPLES,
    idempotency_key_for_reentry,
    list_operations_lost_in_failovers,
    list_site_failovers,
)
from lab.results.history import LedgerRecord, first_success_per_operation
from lab.results.run_data import SCHEMA_WITH_NEW_PRIMARY, RunData
from lab.results.timeline import Kind
from lab.results.verdict import Outcome
from tests.mutants.mutant import mutant
from tests.mutants.mutations import (
    acknowledged_row,
    acknowledged_state_row,
    changed_data,
    changed_mark,
    changed_row,
    last,
    middle,
    with_answers,
    with_records,
    with_rows,
    without_mark,
    without_row,
)
from tests.stored_values import make_entry, with_metadata

PROCEDURE = "dr-failover"


def _last_lost(run: RunData, operation: str) -> LedgerRecord:
    """Return the last lost acknowledgement of a kind, other than for a patient who already had a card."""
    known = {record.key for record in run.history if record.request.get("patient_id")}
    return last(r for r in list_operations_lost_in_failovers(run) if r.operation == operation and r.key not in known)


def _with_number_repeated(run: RunData, operation: str, field: str) -> RunData:
    """Give a lost operation the number that the new primary handed out for its second entry."""
    old = _last_lost(run, operation)
    new = last(
        r.response or {}
        for r in first_success_per_operation(run.history)
        if r.key == idempotency_key_for_reentry(old.key)
    )
    repeated = replace(old, response={**(old.response or {}), field: new[field]})
    return with_records(run, (repeated if record is old else record for record in run.history))


@mutant("numbers-unique", PROCEDURE)
def sequences_not_raised(run: RunData) -> RunData:
    """The new primary hands out a card number that the old one had handed out."""
    return _with_number_repeated(run, "register", "card_no")


@mutant("numbers-unique", PROCEDURE)
def invoice_numbers_not_set(run: RunData) -> RunData:
    """The new primary hands out an invoice number that the old one had handed out."""
    return _with_number_repeated(run, "charge", "invoice_no")


@mutant("lost-operations", PROCEDURE)
def more_lost_than_the_rpo(run: RunData) -> RunData:
    """The failover lost twice as many seconds as its limit allows."""
    seconds = last(failover.lost_seconds for failover in list_site_failovers(run) if failover.lost)
    return replace(run, limits=replace(run.limits, rpo_s=seconds / 2))


@mutant("lost-operations", PROCEDURE)
def lost_after_the_failover(run: RunData) -> RunData:
    """An operation that the failover does not explain is lost too."""
    return without_row(run, "deposits", acknowledged_row(run, "deposits"))


@mutant("failover-losses", PROCEDURE)
def unlisted_loss(run: RunData) -> RunData:
    """The old primary has an operation that is neither on the standby nor listed as lost."""
    mark = last(run.timeline_entries(Kind.OLD_PRIMARY))
    return changed_mark(run, mark, extra=[*mark.detail.extra, "unlisted"])


@mutant("failover-losses", PROCEDURE)
def acknowledged_but_never_committed(run: RunData) -> RunData:
    """A charge that counts as lost in the failover is not on the old primary either."""
    mark = last(run.timeline_entries(Kind.OLD_PRIMARY))
    return changed_mark(run, mark, extra=sorted(set(mark.detail.extra) - {_last_lost(run, "charge").key}))


@mutant("failover-losses", PROCEDURE, says=Outcome.UNKNOWN)
def old_primary_not_read(run: RunData) -> RunData:
    """The list of lost operations was never compared with the old primary."""
    return without_mark(run, last(run.timeline_entries(Kind.OLD_PRIMARY)))


@mutant("right-data", PROCEDURE)
def entered_again_with_another_amount(run: RunData) -> RunData:
    """A lost deposit is stored with another amount after its second entry."""
    key = idempotency_key_for_reentry(_last_lost(run, "deposit").key)
    row = acknowledged_state_row(run, "deposits", lambda row: row["op_key"] == key)
    return changed_data(run, "deposits", row, amount="0.01")


@mutant("right-answers", PROCEDURE)
def new_primary_finds_no_patient(run: RunData) -> RunData:
    """After the failover, a search by card number finds no patient."""
    since = last(run.timeline_entries(Kind.SITE_FAILOVER)).time
    return with_answers(run, "search", lambda record: replace(record, response={"json": []}), since)


@mutant("one-primary", PROCEDURE)
def two_primaries(run: RunData) -> RunData:
    """Both sites accept writes, in one sample."""
    return changed_row(run, SITE_SAMPLES, middle(run.final_rows(SITE_SAMPLES)), writable=["main", "dr"], closed=[])


@mutant("one-primary", PROCEDURE, says=Outcome.UNKNOWN)
def old_primary_not_sampled(run: RunData) -> RunData:
    """While the standby is the primary, the pair never answers the sampler."""
    samples = ({**row, "closed": []} if "dr" in row["writable"] else row for row in run.final_rows(SITE_SAMPLES))
    return with_rows(run, SITE_SAMPLES, samples)


def with_reading(run: RunData, kind: str, name: str = "", **detail: Any) -> RunData:
    """Add a reading of the new primary to the timeline."""
    mark = make_entry(last(run.timeline_entries(Kind.SITE_FAILOVER)).time, kind, name, detail=detail)
    return replace(run, timeline=(*run.timeline, mark))


@mutant("new-primary", PROCEDURE)
def wards_not_served_at_the_second_site(run: RunData) -> RunData:
    """The wards' clients get no answer from the second site, only from the main site after the return."""
    unserved = ("appserver-2", "standby-appserver")
    return with_records(run, (record for record in run.history if (record.desk.split()[0], record.server) != unserved))


@mutant("new-primary", PROCEDURE)
def service_refuses_logons(run: RunData) -> RunData:
    """A named service that the simulated clients do not use is not started at the new primary."""
    return with_reading(run, Kind.NEW_PRIMARY, "main", services={"HIS": "", "LIS": "DPY-6001"})


@mutant("new-primary", PROCEDURE)
def second_schema_not_raised(run: RunData) -> RunData:
    """A second schema's sequence is higher only by its cached numbers."""
    return with_reading(run, Kind.RAISED_SEQUENCES, raised={"LIS.SAMPLES_SEQ": 32}, by_hand=[])


@mutant("new-primary", PROCEDURE, says=Outcome.UNKNOWN)
def sequence_left_to_a_dba(run: RunData) -> RunData:
    """ALTER SEQUENCE has failed, and the playbook has only asked a person to raise the sequence."""
    return with_reading(run, Kind.RAISED_SEQUENCES, raised={"LIS.SAMPLES_SEQ": 32}, by_hand=["LIS.SAMPLES_SEQ"])


@mutant("new-primary", PROCEDURE)
def counter_set_too_low(run: RunData) -> RunData:
    """A site's script leaves its invoice counter below the numbers of the lost work."""
    return with_rows(run, COUNTERS, [{"lost": 40, "new": 55, "repeated": 30}])


@mutant("new-primary", PROCEDURE, says=Outcome.UNKNOWN)
def counters_not_compared(run: RunData) -> RunData:
    """A site's script has run, but the old primary's numbers were never read."""
    return with_rows(run, COUNTERS, [{}])


@mutant("new-primary", PROCEDURE, says=Outcome.UNKNOWN)
def sequences_not_read(run: RunData) -> RunData:
    """The lab did not read the sequences after the failover."""
    run = with_metadata(run, schema=SCHEMA_WITH_NEW_PRIMARY)
    return replace(run, timeline=tuple(mark for mark in run.timeline if mark.kind != Kind.RAISED_SEQUENCES))
