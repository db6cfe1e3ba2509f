"""Checks of a transaction file against its audit trail, and of the trail against the printed shift reports.

A user with a shell on the PC can rewrite the file and the trail, but not the signed paper.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from lab.sample.cashier.audit import (
    AuditTrailEntry,
    find_hash_chain_problems,
    hash_transaction_record,
    shift_report_check_code,
)
from lab.sample.cashier.collection import TransactionFile
from lab.sample.cashier.records import TRANSACTION_KINDS
from lab.sample.cashier.typed_numbers import clean_check_code


def find_audit_trail_problems(transaction_file: TransactionFile) -> Iterator[str]:
    """Yield a message for each sign that a cashier PC's transaction file was tampered with.

    The signs are changed or missing audit entries, and transactions that appear only in the audit trail.
    """
    yield from transaction_file.head["audit_problems"]
    yield from (f"audit trail: {problem}" for problem in find_hash_chain_problems(transaction_file.trail))
    digests = {hash_transaction_record(record) for record in transaction_file.records}
    for entry in transaction_file.trail:
        if entry.action in TRANSACTION_KINDS and (details := entry.details)["record"] not in digests:
            yield f"invoice {details['invoice_no']}: the audit trail has its {entry.action}, the file has not"


def find_printed_shift_report_mismatches(
    transaction_file: TransactionFile, printed_check_codes: Sequence[str]
) -> Iterator[str]:
    """Yield the differences between a PC's transaction file and its printed shift reports.

    `printed_check_codes` lists the check codes that are printed on those reports.
    """
    codes = {shift_report_check_code(entry.seq, entry.hash): entry for entry in transaction_file.trail}
    known = {clean_check_code(code): code for code in codes}
    given = {known.get(clean_check_code(paper), paper) for paper in printed_check_codes}
    for paper in sorted(given - codes.keys()):
        yield f"the shift report {paper} is not this file's: sales were changed or deleted since it was printed"
    open_sales: list[AuditTrailEntry] = []
    for code, entry in codes.items():
        if entry.action == "close-shift":
            open_sales = []
            if code not in given:
                yield f"the shift that {entry.who} closed at {entry.at}: its printed report was not compared"
        elif entry.action in TRANSACTION_KINDS:
            open_sales.append(entry)
    for entry in open_sales:
        yield f"invoice {entry.details['invoice_no']}: no shift was closed, and no report printed, after it"
