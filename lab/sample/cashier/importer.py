"""Import of a PC's charges into the main database (step H): in order, exactly once, one transaction each.

Records that are invalid, contradict the main database or lack proof on paper are listed as conflicts.
"""

from __future__ import annotations

import json
from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from decimal import Decimal

import oracledb

from lab.core.errors import BadInput
from lab.sample.cashier.audit import hash_transaction_record, invoice_check_code
from lab.sample.cashier.collection import TransactionFile
from lab.sample.cashier.inspection import RecordValidator
from lab.sample.cashier.invoice_numbers import find_corrected_numbers, find_number_gaps
from lab.sample.cashier.matching import Record
from lab.sample.cashier.posting import insert_invoice, insert_refund
from lab.sample.cashier.records import TRANSACTION_KINDS
from lab.sample.cashier.reference_data import OfflineReferenceData
from lab.sample.cashier.settling import Decisions, ImportConflict
from lab.sample.cashier.trail import find_audit_trail_problems, find_printed_shift_report_mismatches
from lab.sample.cashier.typed_numbers import clean_check_code

PROGRAM = "IMPORT"  # the INSTANCE of its rows in OPERATIONS
SPOT_CHECKS = 3  # invoice copies to spot-check per batch, for insured and for uninsured patients each
IMPORTED_AT = "SELECT op_key, created_at FROM operations WHERE source = :source"
IMPORTED_DIGESTS = "SELECT op_key, request_hash FROM operations WHERE source = :source"
ANSWERS = "SELECT op_key, answer FROM operations WHERE source = :source"
OPERATION = """
INSERT INTO operations (op_key, kind, request_hash, answer, instance, source)
VALUES (:op_key, :kind, :hash, :answer, :instance, :source)"""
TAKINGS = """
SELECT op_key, cashier_id, patient_share FROM invoices WHERE source = :source
UNION ALL
SELECT op_key, cashier_id, -patient_share FROM refunds WHERE source = :source"""


@dataclass(frozen=True)
class ValuesFromPaperPrintouts:
    """Values read from a cashier PC's printouts, used to verify its transaction file.

    Attributes:
        reports: The check code of each printed shift report.
        spoiled: The numbers of the invoice forms that were discarded without a sale.
        invoices: Maps an invoice number to the check code on the paper copy of that invoice.
        decisions: Maps an invoice number to what the information centre has decided about its conflict.
    """

    reports: tuple[str, ...] = ()
    spoiled: tuple[int, ...] = ()
    invoices: Mapping[int, str] = field(default_factory=dict)
    decisions: Mapping[int, Decisions] = field(default_factory=dict)


@dataclass(frozen=True)
class UnresolvedImportConflict:
    """A problem in the import of a cashier PC's transactions that a person must resolve.

    `op_key` identifies the transaction that was not imported. It is empty for a general problem.
    """

    op_key: str
    why: str


@dataclass(frozen=True)
class CashierPaymentTotals:
    """The money that one cashier received on one PC, in yuan.

    `reported` is the sum in the shift reports. `stored` is the sum in the main database.
    """

    cashier_id: int
    reported: Decimal
    stored: Decimal


@dataclass(frozen=True)
class ImportResult:
    """The result of importing one cashier PC's offline transactions into the main database.

    `new` is the number of records added. `already` is the number of records that were imported before.
    """

    pc: str
    digest: str
    new: int = 0
    already: int = 0
    conflicts: tuple[UnresolvedImportConflict, ...] = ()
    takings: tuple[CashierPaymentTotals, ...] = field(default_factory=tuple)

    @property
    def totals_match_without_conflicts(self) -> bool:
        """Whether the import had no conflicts, and each cashier's imported total matches the shift reports."""
        return not self.conflicts and all(takings.reported == takings.stored for takings in self.takings)


def import_transactions(
    connection: oracledb.Connection,
    transaction_file: TransactionFile,
    reference_by_version: Mapping[int, OfflineReferenceData],
    printouts: ValuesFromPaperPrintouts,
) -> ImportResult:
    """Import a cashier PC's offline transactions into the main database. It is safe to repeat.

    `reference_by_version` maps each version number that was approved on the PC to its reference data.

    Raises:
        BadInput: A decision is about an invoice that the file lacks. Nothing was imported.
        oracledb.Error: The database failed. Records that were already committed stay imported.
    """
    numbers = {record["invoice_no"] for record in transaction_file.records if record["record"] in TRANSACTION_KINDS}
    for number in sorted(printouts.decisions.keys() - numbers):
        raise BadInput(f"{transaction_file.pc.name} has no invoice {number}", todo="Check the number after --settle")
    with connection.cursor() as cursor:
        cursor.execute(IMPORTED_DIGESTS, source=transaction_file.pc.source_column_value)
        digests = dict(cursor.fetchall())
    valid, conflicts = _split_valid_and_conflicts(transaction_file, reference_by_version, digests, printouts)
    fresh = [record for record in valid if record["op_key"] not in digests]
    rejected = _insert_records(connection, transaction_file, fresh, printouts.decisions)
    answers = _read_answers(connection, transaction_file)
    accounted_for = {*printouts.spoiled, *numbers}
    problems = [
        *find_audit_trail_problems(transaction_file),
        *find_printed_shift_report_mismatches(transaction_file, printouts.reports),
    ]
    problems += find_number_gaps(connection, transaction_file, valid, answers, reference_by_version, accounted_for)
    unknown = sorted(printouts.invoices.keys() - numbers)
    problems += [
        f"invoice {number}: you gave its check code, but the PC has recorded no such number" for number in unknown
    ]
    imported = [record for record in valid if record["op_key"] in digests]
    problems += _find_late_decisions(printouts.decisions, imported, fresh, answers)
    if not rejected:  # each further invoice could change the sample
        problems += _list_unverified_sampled_invoices(connection, transaction_file, printouts)
    conflicts += [*rejected, *(UnresolvedImportConflict("", problem) for problem in problems)]
    counts = len(fresh) - len(rejected), len(valid) - len(fresh)
    return ImportResult(
        transaction_file.pc.name,
        transaction_file.digest,
        *counts,
        tuple(conflicts),
        _sum_reported_and_imported_cash(connection, transaction_file, answers),
    )


def _read_answers(connection: oracledb.Connection, transaction_file: TransactionFile) -> dict[str, Record]:
    """Return what was noted at the import of each record, by its key; none of another installation of the PC."""
    keys = {record.get("op_key") for record in transaction_file.records}
    with connection.cursor() as cursor:
        cursor.execute(ANSWERS, source=transaction_file.pc.source_column_value)
        answers = {key: json.loads(answer) for key, answer in cursor}
    own = transaction_file.installation
    return {key: answer for key, answer in answers.items() if key in keys or answer.get("installation") == own}


def _split_valid_and_conflicts(
    transaction_file: TransactionFile,
    reference_by_version: Mapping[int, OfflineReferenceData],
    imported_hashes: Mapping[str, str],
    printouts: ValuesFromPaperPrintouts,
) -> tuple[list[Record], list[UnresolvedImportConflict]]:
    """Validate the file's transactions. Return the valid records, sorted by id, and the conflicts.

    `imported_hashes` maps the `op_key` of each record that was imported earlier to the hash of that record.
    """
    inspection = RecordValidator(transaction_file, reference_by_version)
    valid, refused = list[Record](), list[UnresolvedImportConflict]()
    business = (row for row in transaction_file.records if row["record"] in TRANSACTION_KINDS)
    for record in sorted(business, key=lambda row: int(row["id"])):
        why = inspection.rejection_reason(
            record, imported_hashes.get(record["op_key"])
        ) or _find_invoice_check_code_mismatch(record, printouts)
        if why:
            refused.append(_make_import_conflict(record, why))
        else:
            valid.append(record)
    return valid, refused


def _find_invoice_check_code_mismatch(record: Record, printouts: ValuesFromPaperPrintouts) -> str:
    code = printouts.invoices.get(record["invoice_no"]) if record["record"] == "charge" else None
    fits = code is None or clean_check_code(code) == clean_check_code(invoice_check_code(record))
    return "" if fits else "the check code on its copy does not fit: it was mistyped, or the sale was changed since"


def _list_unverified_sampled_invoices(
    connection: oracledb.Connection,
    transaction_file: TransactionFile,
    printouts: ValuesFromPaperPrintouts,
) -> Iterator[str]:
    """Choose a sample of invoices, and yield a message for each whose paper copy is not yet checked.

    The choice depends on the time at which each sale was imported. So cashiers cannot predict it, and
    a second import chooses the same invoices.
    """
    with connection.cursor() as cursor:
        imported = dict(cursor.execute(IMPORTED_AT, source=transaction_file.pc.source_column_value).fetchall())
    groups = defaultdict(list)
    for record in transaction_file.records:  # also one whose code does not fit: it must not drop out of the sample
        if record["record"] == "charge" and record["op_key"] in imported:
            rank = hash_transaction_record({record["op_key"]: str(imported[record["op_key"]])})
            groups[str(record.get("batch")), bool(record["insurance_type"])].append((rank, record["invoice_no"]))
    sampled = {number for group in groups.values() for _, number in sorted(group)[:SPOT_CHECKS]}
    for number in sorted(sampled - printouts.invoices.keys()):
        yield f"invoice {number}: read the check code from its copy, and import again with --invoice {number} CODE"


def _find_late_decisions(
    decisions: Mapping[int, Decisions],
    imported: Sequence[Record],
    fresh: Sequence[Record],
    settled: Mapping[str, Record],
) -> Iterator[str]:
    """Yield a message for each decision that has no effect, because its invoice was imported in another way."""
    applied = defaultdict[int, set[tuple[str, str]]](set)
    for record in imported:
        applied[record["invoice_no"]].update(settled.get(record["op_key"], {}).get("settled", {}).items())
    for number in sorted((decisions.keys() & applied.keys()) - {record["invoice_no"] for record in fresh}):
        if not applied[number].issuperset(decisions[number].items()):
            yield f"invoice {number}: it is imported already, so this --settle has no effect; refund it to correct it"


def _insert_records(
    connection: oracledb.Connection,
    transaction_file: TransactionFile,
    records: Sequence[Record],
    decisions: Mapping[int, Decisions],
) -> list[UnresolvedImportConflict]:
    """Insert a cashier PC's records into the main database, with one commit for each record.

    Returns a conflict for each record that was rejected.
    """
    void = {reversal["of"] for reversal in records if reversal["record"] != "charge"}
    corrections = find_corrected_numbers(transaction_file)
    conflicts = []
    for record in records:
        decided = decisions.get(record["invoice_no"], {})
        try:
            if record["op_key"] in corrections and "number" not in decided:
                why = f"the cashier then went back to {corrections[record['op_key']]}: read the number from its copy"
                raise ImportConflict(why, "number=NUMBER")
            _insert_record(connection, record, decided, record["op_key"] in void, transaction_file.installation)
            connection.commit()
        except (ImportConflict, oracledb.IntegrityError) as conflict:
            connection.rollback()
            choices = " or ".join(f"--settle {record['invoice_no']} {x}" for x in getattr(conflict, "choices", ()))
            why = str(conflict).splitlines()[0]
            conflicts.append(_make_import_conflict(record, f"{why}; see {choices}" if choices else why))
        except oracledb.Error:
            connection.rollback()
            raise
    return conflicts


def _make_import_conflict(record: Record, reason: str) -> UnresolvedImportConflict:
    return UnresolvedImportConflict(record["op_key"], f"{record['record']} of invoice {record['invoice_no']}: {reason}")


def _insert_record(
    connection: oracledb.Connection, record: Record, decisions: Decisions, is_voided: bool, installation: str
) -> None:
    with connection.cursor() as cursor:
        charge = record["record"] == "charge"
        answer = (
            insert_invoice(cursor, record, decisions, is_voided) if charge else insert_refund(cursor, record, decisions)
        )
        answer["installation"] = installation
        answer |= {"settled": dict(decisions)} if decisions else {}
        operation = {
            "op_key": record["op_key"],
            "source": record["source"],
            "instance": PROGRAM,
            "hash": hash_transaction_record(record),
        }
        kind = "charge" if charge else "refund"
        cursor.execute(OPERATION, {**operation, "kind": kind, "answer": json.dumps(answer)})


def _sum_reported_and_imported_cash(
    connection: oracledb.Connection, transaction_file: TransactionFile, answers: Mapping[str, Record]
) -> tuple[CashierPaymentTotals, ...]:
    reported: dict[int, Decimal] = defaultdict(Decimal)
    stored: dict[int, Decimal] = defaultdict(Decimal)
    for record in transaction_file.records:
        if record["record"] == "shift":
            reported[record["cashier_id"]] += Decimal(record["cash"])
    with connection.cursor() as cursor:
        for key, cashier, cash in cursor.execute(TAKINGS, source=transaction_file.head["source"]):
            if key in answers:
                stored[int(cashier)] += Decimal(str(cash))
    for answer in answers.values():
        if "paid_twice" in answer:  # REFUNDS takes one row for an invoice, so the second payment stands only here
            stored[answer["cashier_id"]] += Decimal(answer["paid_twice"])
    cashiers = sorted(reported.keys() | stored.keys())
    return tuple(CashierPaymentTotals(cashier, reported[cashier], stored[cashier]) for cashier in cashiers)
