"""Reconciliation of the drugs dispensed by hand with the main system (plan 3.2.1, Q)."""

from __future__ import annotations

import json
from collections import defaultdict
from collections.abc import Iterable
from dataclasses import asdict, dataclass, field
from pathlib import Path
from typing import Any

import oracledb

from lab.core.errors import BadInput
from lab.services.emergency.copies import utc_now, write_state_file

FILE = "reconciliation.json"
STATUS = "SELECT status FROM prescriptions WHERE id = :id"
HANDED_OUT = """
SELECT l.drug_id, l.quantity FROM dispensings d JOIN dispensing_lines l ON l.dispensing_id = d.id
WHERE d.prescription_id = :id"""


@dataclass(frozen=True)
class DrugDispensedOnPaper:
    """One drug on a paper prescription that the pharmacy gave to a patient without using the computer."""

    prescription: int
    drug: int
    quantity: int


@dataclass(frozen=True)
class DrugReconciliationResult:
    """The result of comparing manual dispensing with the main system.

    Attributes:
        drugs: Drug id -> quantities `by_hand` and `in_system`.
        signed: The signer's name; empty until signed.
        at: The time of signing (ISO, UTC).
    """

    prescriptions: int
    drugs: dict[str, dict[str, int]]
    differences: tuple[str, ...] = field(default_factory=tuple)
    signed: str = ""
    at: str = ""


def parse_manual_dispensings(text: str) -> list[DrugDispensedOnPaper]:
    """Parse lines of `prescription,drug,quantity`. Raises BadInput for a malformed or empty list."""
    lines = []
    for number, line in enumerate(text.splitlines(), 1):
        cells = line.split(",")
        if not line.strip():
            continue
        if len(cells) != len(DrugDispensedOnPaper.__annotations__) or not all(cell.strip().isdigit() for cell in cells):
            raise BadInput(
                "The list cannot be read", where=f"line {number}: {line[:60]}", todo="prescription,drug,pieces"
            )
        lines.append(DrugDispensedOnPaper(*(int(cell) for cell in cells)))
    if not lines:
        raise BadInput("The list is empty", todo="Write one line per drug of each original: prescription,drug,pieces")
    return lines


def reconcile_manual_dispensing(
    main_db: oracledb.Connection, lines: Iterable[DrugDispensedOnPaper], state_folder: Path, signed_by: str = ""
) -> DrugReconciliationResult:
    """Compare the pharmacy's paper records of dispensed drugs with the main database.

    If nothing differs and `signed_by` names a person, save the result with that name in the folder `state_folder`.
    Raises oracledb.Error if the database fails.
    """
    papers: dict[int, dict[int, int]] = defaultdict(lambda: defaultdict(int))
    for line in lines:
        papers[line.prescription][line.drug] += line.quantity
    drugs: dict[str, dict[str, int]] = defaultdict(lambda: {"by_hand": 0, "in_system": 0})
    differences = []
    for prescription, by_hand in sorted(papers.items()):
        status, in_system = _read_dispensing_from_main(main_db, prescription)
        for name, pieces in (("by_hand", by_hand), ("in_system", in_system)):
            for drug, quantity in pieces.items():
                drugs[str(drug)][name] += quantity
        if dict(by_hand) != in_system:
            differences.append(_describe_difference(prescription, status, bool(in_system)))
    result = DrugReconciliationResult(len(papers), dict(drugs), tuple(differences))
    if signed_by.strip() and not differences:
        result = DrugReconciliationResult(len(papers), dict(drugs), (), signed_by, utc_now().isoformat())
        write_state_file(state_folder / FILE, json.dumps(asdict(result), ensure_ascii=False) + "\n")
    return result


def _read_dispensing_from_main(main_db: oracledb.Connection, prescription_id: int) -> tuple[str, dict[int, int]]:
    sums: dict[int, int] = defaultdict(int)
    with main_db.cursor() as cursor:
        cursor.execute(STATUS, id=prescription_id)
        row: Any = cursor.fetchone()
        cursor.execute(HANDED_OUT, id=prescription_id)
        for drug, quantity in cursor:
            sums[int(drug)] += int(quantity)
    return (row[0] if row else ""), dict(sums)


def _describe_difference(prescription_id: int, status: str, was_dispensed: bool) -> str:
    if not status:
        return f"prescription {prescription_id} is not in the main system"
    if was_dispensed:
        return f"prescription {prescription_id}: drugs or quantities differ from the main system"
    return f"prescription {prescription_id} is {status.lower()} in the main system but not dispensed there"
