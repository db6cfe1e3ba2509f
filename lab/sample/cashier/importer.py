"""Step H: a PC's collected charges into the main database, exactly once, each in its own transaction, in the order in
which the PC made them.

A charge belongs to a prescription that is in the main system: a printed one by its id, a handwritten one by the number
on the paper, under which it was entered again after recovery (`paper_key`). What the PC cannot have done, what does not
fit, and what no paper proves is listed as a conflict. Importing again, or the same charge from two files, changes
nothing.
"""

from __future__ import annotations

import json
from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from decimal import Decimal

import oracledb

from lab.sample.cashier.audit import invoice_code, record_digest
from lab.sample.cashier.basedata import BaseData
from lab.sample.cashier.collection import Collected
from lab.sample.cashier.inspection import Inspection
from lab.sample.cashier.posting import ImportConflict, Record, post_charge, post_reversal
from lab.sample.cashier.records import BUSINESS
from lab.sample.cashier.shiftreport import ranges
from lab.sample.cashier.trail import trail_problems, unproved

PROGRAM = "IMPORT"  # the INSTANCE of its rows in OPERATIONS
SAMPLE = 3  # invoices whose copies are asked for, of a batch's insured patients and of its others
IMPORTED_AT = "SELECT op_key, created_at FROM operations WHERE source = :source"
THERE = "SELECT op_key, request_hash FROM operations WHERE source = :source"
OPERATION = """
INSERT INTO operations (op_key, kind, request_hash, answer, instance, source)
VALUES (:op_key, :kind, :hash, :answer, :instance, :source)"""
NUMBERS = "SELECT invoice_no FROM invoices WHERE roll_id = :roll AND invoice_no BETWEEN :first_no AND :last_no"
TAKINGS = """
SELECT cashier_id, SUM(taken) FROM (
  SELECT cashier_id, patient_share AS taken FROM invoices WHERE source = :source
  UNION ALL
  SELECT cashier_id, -patient_share FROM refunds WHERE source = :source)
GROUP BY cashier_id"""


@dataclass(frozen=True)
class Papers:
    """What the information centre has in hand of one PC. reports: the proof on each printed shift report. spoiled:
    numbers of invoice forms that were handed in without a sale. invoices: number -> the check code on its copy."""

    reports: tuple[str, ...] = ()
    spoiled: tuple[int, ...] = ()
    invoices: Mapping[int, str] = field(default_factory=dict)


@dataclass(frozen=True)
class UnsettledRecord:
    """What must be settled by hand, and why. op_key: of the record that was left alone; empty: nothing was."""

    op_key: str
    why: str


@dataclass(frozen=True)
class PcTakings:
    """A cashier's money from one PC, yuan. reported: by the shift reports; stored: in the main database."""

    cashier_id: int
    reported: Decimal
    stored: Decimal


@dataclass(frozen=True)
class Imported:
    """What one run of the import did. new: records put in now; already: those that were there."""

    pc: str
    digest: str
    new: int = 0
    already: int = 0
    conflicts: tuple[UnsettledRecord, ...] = ()
    takings: tuple[PcTakings, ...] = field(default_factory=tuple)

    @property
    def clean(self) -> bool:
        """Nothing to settle by hand, and every cashier's money is all there."""
        return not self.conflicts and all(one.reported == one.stored for one in self.takings)


def import_collected(
    connection: oracledb.Connection, collected: Collected, prices: Mapping[int, BaseData], papers: Papers
) -> Imported:
    """Import a file (`lab.sample.cashier.collection.read_collected`). prices: the versions of the base data that were
    approved for this PC. A killed import is simply run again. Raises oracledb.Error where the database fails; what was
    committed before stays."""
    with connection.cursor() as cursor:
        cursor.execute(THERE, source=collected.pc.mark)
        there = dict(cursor.fetchall())
    believed, conflicts = _believed(collected, prices, there, papers)
    fresh = [one for one in believed if one["op_key"] not in there]
    unfit = _post(connection, fresh)
    known = {*papers.spoiled, *(one["invoice_no"] for one in collected.records if one["record"] in BUSINESS)}
    doubts = [*trail_problems(collected), *unproved(collected, papers.reports)]
    doubts += _missing(connection, believed, prices, known)
    doubts += _sample(connection, collected, believed, papers)
    conflicts += [*unfit, *(UnsettledRecord("", doubt) for doubt in doubts)]
    counts = len(fresh) - len(unfit), len(believed) - len(fresh)
    return Imported(collected.pc.name, collected.digest, *counts, tuple(conflicts), _takings(connection, collected))


def _believed(
    collected: Collected, prices: Mapping[int, BaseData], there: Mapping[str, str], papers: Papers
) -> tuple[list[Record], list[UnsettledRecord]]:
    """What the PC can have done, in its own order; and the rest. there: key -> digest of what was imported."""
    inspection = Inspection(collected, prices)
    believed, refused = list[Record](), list[UnsettledRecord]()
    business = (one for one in collected.records if one["record"] in BUSINESS)
    for record in sorted(business, key=lambda one: int(one["id"])):
        why = inspection.refusal(record, there.get(record["op_key"])) or _not_as_printed(record, papers)
        if why:
            refused.append(_unsettled(record, why))
        else:
            believed.append(record)
    return believed, refused


def _not_as_printed(record: Record, papers: Papers) -> str:
    code = papers.invoices.get(record["invoice_no"]) if record["record"] == "charge" else None
    fits = code is None or "".join(code.split()).lower() == invoice_code(record)
    return "" if fits else "the check code on its copy does not fit: it was mistyped, or the sale was changed since"


def _sample(
    connection: oracledb.Connection, collected: Collected, believed: Sequence[Record], papers: Papers
) -> Iterator[str]:
    """The copies that are still to be compared. They are drawn by the microsecond at which each sale was imported,
    which a cashier cannot foresee and a second import does not change."""
    with connection.cursor() as cursor:
        imported = dict(cursor.execute(IMPORTED_AT, source=collected.pc.mark).fetchall())
    lots = defaultdict(list)
    for one in believed:
        if one["record"] == "charge" and one["op_key"] in imported:
            lot = record_digest({one["op_key"]: str(imported[one["op_key"]])})
            lots[str(one.get("batch")), bool(one["insurance_type"])].append((lot, one["invoice_no"]))
    drawn = {number for own in lots.values() for _, number in sorted(own)[:SAMPLE]}
    for number in sorted(drawn - papers.invoices.keys()):
        yield f"invoice {number}: read the check code from its copy, and import again with --invoice {number} CODE"


def _post(connection: oracledb.Connection, records: Sequence[Record]) -> list[UnsettledRecord]:
    """Each in a transaction of its own. What does not fit."""
    void = {one["of"] for one in records if one["record"] != "charge"}
    unfit = []
    for record in records:
        try:
            _post_one(connection, record, record["op_key"] in void)
            connection.commit()
        except (ImportConflict, oracledb.IntegrityError) as conflict:
            connection.rollback()
            unfit.append(_unsettled(record, str(conflict).splitlines()[0]))
        except oracledb.Error:
            connection.rollback()
            raise
    return unfit


def _unsettled(record: Record, why: str) -> UnsettledRecord:
    return UnsettledRecord(record["op_key"], f"{record['record']} of invoice {record['invoice_no']}: {why}")


def _post_one(connection: oracledb.Connection, record: Record, void: bool) -> None:
    with connection.cursor() as cursor:
        charge = record["record"] == "charge"
        answer = post_charge(cursor, record, void) if charge else post_reversal(cursor, record)
        operation = {
            "op_key": record["op_key"],
            "source": record["source"],
            "instance": PROGRAM,
            "hash": record_digest(record),
        }
        kind = "charge" if charge else "refund"
        cursor.execute(OPERATION, {**operation, "kind": kind, "answer": json.dumps(answer)})


def _missing(
    connection: oracledb.Connection, believed: Sequence[Record], prices: Mapping[int, BaseData], known: set[int]
) -> Iterator[str]:
    """Invoice forms before the last one that the PC used, with neither a sale nor a spoiled form."""
    first = {roll.id: roll.next_no for _, data in sorted(prices.items(), reverse=True) for roll in data.rolls}
    last: dict[int, int] = defaultdict(int)
    for record in believed:
        if record["record"] == "charge" and record["roll_id"] in first:
            last[record["roll_id"]] = max(last[record["roll_id"]], record["invoice_no"])
    with connection.cursor() as cursor:
        for roll, last_no in last.items():
            cursor.execute(NUMBERS, roll=roll, first_no=first[roll], last_no=last_no)
            there = known.union(int(number) for (number,) in cursor)
            for begin, end in ranges([one for one in range(first[roll], last_no) if one not in there]):
                yield f"invoice {begin if begin == end else f'{begin} to {end}'}: no sale has it; ask for the form"


def _takings(connection: oracledb.Connection, collected: Collected) -> tuple[PcTakings, ...]:
    reported: dict[int, Decimal] = defaultdict(Decimal)
    for record in collected.records:
        if record["record"] == "shift":
            reported[record["cashier_id"]] += Decimal(record["cash"])
    with connection.cursor() as cursor:
        cursor.execute(TAKINGS, source=collected.head["source"])
        stored = {int(cashier): Decimal(str(cash)) for cashier, cash in cursor}
    cashiers = sorted(reported.keys() | stored.keys())
    return tuple(PcTakings(one, reported[one], stored.get(one, Decimal(0))) for one in cashiers)
