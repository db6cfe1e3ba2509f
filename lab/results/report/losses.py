"""The report's list of the operations that a failover to the other site lost."""

from dataclasses import dataclass
from decimal import Decimal

from lab.results.checkers.plugin import load_run_hooks
from lab.results.failovers import (
    idempotency_key_for_reentry,
    list_operations_lost_in_failovers,
    money_amount_of_operation,
)
from lab.results.history import LedgerRecord, first_success_per_operation
from lab.results.run_data import RunData


@dataclass(frozen=True)
class LostOperationRow:
    """A row of the report for one operation that was lost in a failover to the standby database.

    `amount` is in yuan, if known. `old_numbers` are the numbers that the operation got, such as its invoice number.
    `new_numbers` are those that it got when staff entered it again, or empty if they did not.
    """

    key: str
    time: float
    amount: Decimal | None
    old_numbers: str
    new_numbers: str


def build_lost_operation_rows(run_data: RunData) -> list[LostOperationRow]:
    """Return a row for each operation that a failover to the other site lost, oldest first."""
    answers, rows = {answer.key: answer for answer in first_success_per_operation(run_data.history)}, []
    for old in list_operations_lost_in_failovers(run_data):
        new, amount = answers.get(idempotency_key_for_reentry(old.key)), money_amount_of_operation(run_data, old)
        new_numbers = (_format_document_numbers(run_data, new) or new.key) if new else ""
        rows.append(LostOperationRow(old.key, old.time, amount, _format_document_numbers(run_data, old), new_numbers))
    return rows


def _format_document_numbers(run_data: RunData, acknowledgement: LedgerRecord) -> str:
    fields = acknowledgement.response or {}
    return ", ".join(f"{name} {fields[name]}" for name in load_run_hooks(run_data).identity if name in fields)
