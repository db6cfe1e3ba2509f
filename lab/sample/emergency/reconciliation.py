"""The pharmacy's list of what was handed out by hand, against the main system (plan 3.2.1, Q): settled, then signed."""

from __future__ import annotations

import json
from collections import defaultdict
from collections.abc import Iterable
from dataclasses import asdict, dataclass, field
from pathlib import Path
from typing import Any

import oracledb

from lab.core.errors import BadInput
from lab.services.emergency.copies import utc_now, write_durable

FILE = "reconciliation.json"
STATUS = "SELECT status FROM prescriptions WHERE id = :id"
HANDED_OUT = """
SELECT l.drug_id, l.quantity FROM dispensings d JOIN dispensing_lines l ON l.dispensing_id = d.id
WHERE d.prescription_id = :id"""


@dataclass(frozen=True)
class KeptDrug:
    """One drug of one original that the pharmacy kept and marked."""

    prescription: int
    drug: int
    quantity: int


@dataclass(frozen=True)
class Reconciliation:
    """drugs: id -> pieces by hand, and in the main system; differences: what is left to settle; signed, at: by whom and
    when (ISO, UTC), empty until then."""

    prescriptions: int
    drugs: dict[str, dict[str, int]]
    differences: tuple[str, ...] = field(default_factory=tuple)
    signed: str = ""
    at: str = ""


def read_lines(text: str) -> list[KeptDrug]:
    """`prescription,drug,quantity`, one a line, as the originals say. Raises BadInput for what is none."""
    lines = []
    for number, line in enumerate(text.splitlines(), 1):
        words = line.split(",")
        if not line.strip():
            continue
        if len(words) != len(KeptDrug.__annotations__) or not all(word.strip().isdigit() for word in words):
            raise BadInput(
                "The list cannot be read", where=f"line {number}: {line[:60]}", todo="prescription,drug,pieces"
            )
        lines.append(KeptDrug(*(int(word) for word in words)))
    if not lines:
        raise BadInput("The list is empty", todo="Write one line per drug of each original: prescription,drug,pieces")
    return lines


def reconcile(main: oracledb.Connection, lines: Iterable[KeptDrug], state: Path, signed_by: str = "") -> Reconciliation:
    """The list against the main system. signed_by: who answers for it; nothing is signed while something differs.
    Raises oracledb.Error."""
    papers: dict[int, dict[int, int]] = defaultdict(lambda: defaultdict(int))
    for line in lines:
        papers[line.prescription][line.drug] += line.quantity
    drugs: dict[str, dict[str, int]] = defaultdict(lambda: {"by_hand": 0, "in_system": 0})
    differences = []
    for prescription, by_hand in sorted(papers.items()):
        status, in_system = _in_system(main, prescription)
        for name, pieces in (("by_hand", by_hand), ("in_system", in_system)):
            for drug, quantity in pieces.items():
                drugs[str(drug)][name] += quantity
        if dict(by_hand) != in_system:
            differences.append(_words(prescription, status, bool(in_system)))
    done = Reconciliation(len(papers), dict(drugs), tuple(differences))
    if signed_by.strip() and not differences:
        done = Reconciliation(len(papers), dict(drugs), (), signed_by, utc_now().isoformat())
        write_durable(state / FILE, json.dumps(asdict(done), ensure_ascii=False) + "\n")
    return done


def _in_system(main: oracledb.Connection, prescription: int) -> tuple[str, dict[int, int]]:
    sums: dict[int, int] = defaultdict(int)
    with main.cursor() as cursor:
        cursor.execute(STATUS, id=prescription)
        row: Any = cursor.fetchone()
        cursor.execute(HANDED_OUT, id=prescription)
        for drug, quantity in cursor:
            sums[int(drug)] += int(quantity)
    return (row[0] if row else ""), dict(sums)


def _words(prescription: int, status: str, handed_out: bool) -> str:
    if not status:
        return f"prescription {prescription} is not in the main system"
    if handed_out:
        return f"prescription {prescription}: drugs or quantities differ from the main system"
    return f"prescription {prescription} is {status.lower()} in the main system but not dispensed there"
