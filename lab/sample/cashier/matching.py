"""Whose a PC's sale is, and which of the main system's orders it pays for.

The PC knows no patients, so it takes whatever is typed. Here the card, the insurance's numbers, the paper's number
and the name must all agree. What is doubtful is a conflict; no sale is booked on a guess.
"""

from __future__ import annotations

import unicodedata
from collections import Counter
from collections.abc import Mapping
from contextlib import suppress
from dataclasses import dataclass, field
from datetime import datetime, timedelta
from itertools import chain
from typing import Any, NamedTuple
from urllib.parse import quote

import oracledb

from lab.sample.cashier.audit import utc_now
from lab.sample.cashier.settling import NONE, Decisions, ImportConflict
from lab.sample.cashier.typed_numbers import clean_identifier, is_same_identifier

Record = Mapping[str, Any]
PATIENT = "SELECT c.id, c.card_no, c.name FROM patients c WHERE {}"
BY_CARD = "c.card_no IN (:1, :2)"
BY_INSURANCE = "c.id IN (SELECT patient_id FROM insured_persons WHERE insurance_no IN (:1, :2))"
UNIT = "SELECT unit_no FROM insured_persons WHERE patient_id = :1 AND unit_no IS NOT NULL"
COLLEAGUES = "c.id <> :{} AND c.id IN (SELECT patient_id FROM insured_persons WHERE unit_no = :{})"
NAMESAKES = "SELECT card_no FROM patients WHERE name = :1 AND sex <> 'U' ORDER BY card_no"
INSURANCE = """
SELECT i.insurance_no FROM insured_persons i JOIN insurance_types t ON t.id = i.insurance_type_id
WHERE i.patient_id = :1 AND t.code = :2 AND (i.valid_to IS NULL OR i.valid_to >= TO_DATE(:3, 'YYYY-MM-DD'))"""
PRESCRIPTIONS = """
SELECT c.id, c.card_no, c.name, o.id, o.status FROM prescriptions o JOIN patients c ON c.id = o.patient_id
WHERE {} ORDER BY o.id"""
WITH_DRUG = "o.id IN (SELECT prescription_id FROM prescription_lines WHERE drug_id = :1)"
UNPAID_WITH_DRUG = f"o.status = 'WRITTEN' AND {WITH_DRUG}"
PAID_WITH_DRUG = f"o.status IN ('CHARGED', 'DISPENSED') AND {WITH_DRUG}"
LINES = "SELECT drug_id, quantity FROM prescription_lines WHERE prescription_id = :1"
EXAMINATIONS = """
SELECT c.id, c.card_no, c.name, o.id, NVL2(p.id, 'CHARGED', o.status), o.item_id, o.created_at
FROM examinations o JOIN patients c ON c.id = o.patient_id LEFT JOIN exam_charges p ON p.examination_id = o.id
WHERE {} ORDER BY o.id DESC"""
UNPAID_OR_PAID_SINCE = (
    "o.item_id = :1 AND o.status <> 'CANCELLED' AND (p.id IS NULL OR (p.created_at > :2 AND p.source <> :3))"
)
SAME_VISIT = timedelta(days=1)  # without a number, a sale may be for a request that was paid this long before
DATABASE_TIME = "SELECT CAST(SYSTIMESTAMP AS TIMESTAMP) FROM dual"
PAID_TWICE = (
    "if that is this paper, the patient has paid twice: settle it with {}=none, and refund it in the main system"
)
URI_SIGNS = ";,/?:@&=+$!*'()#"  # that the doctor's page leaves as they are in a key


class Patient(NamedTuple):
    """A patient of the main system."""

    id: int
    card_no: str
    name: str


class Order(NamedTuple):
    """A prescription, or an examination with its item and the time when it was requested."""

    patient: Patient
    id: int
    status: str
    item_id: int = 0
    created_at: datetime = datetime.min


@dataclass(frozen=True)
class Match:
    """Where a sale belongs in the main system. Without a `patient_id`, it gets a new record without a card."""

    patient_id: int | None
    prescription_id: int | None = None
    examination_ids: list[int] = field(default_factory=list)


def op_key_for_paper_form(form_number: str) -> str:
    """Return the idempotency key that is used when this paper form is typed in after the outage."""
    return quote(f"PAPER-{form_number}", URI_SIGNS)


def to_database_time(cursor: oracledb.Cursor, moment: str) -> datetime:
    """Convert a record's time to the database's clock, whose time zone may differ. It is never in the future."""
    age = utc_now() - datetime.fromisoformat(moment).astimezone()
    now: datetime = cursor.execute(DATABASE_TIME).fetchone()[0]
    return now - max(age, timedelta())


def match_sale(
    cursor: oracledb.Cursor, record: Record, sold_at: datetime, decisions: Decisions, is_voided: bool
) -> Match:
    """Find the patient and the orders of a sale. `sold_at` is by the database's clock. Raises ImportConflict.

    A voided sale pays for nothing and moves no money. It is often void because it was mistyped, so it has no conflict.
    """
    search = _Search(cursor, record, sold_at, decisions)
    patient = None
    if is_voided:
        with suppress(ImportConflict):
            patient = search.find_patient()
        return Match(patient.id if patient else None)
    patient = search.find_patient()
    search.require_insurance(patient)
    return Match(patient.id if patient else None, search.find_prescription(patient), search.find_examinations(patient))


def _spellings(number: str) -> tuple[str, str]:
    return clean_identifier(number), clean_identifier(number).upper()


def _is_same_name(first: str, second: str) -> bool:
    return (
        len({"".join(filter(str.isalnum, unicodedata.normalize("NFKC", x))).casefold() for x in (first, second)}) == 1
    )


def _closed(subject: str, order: Order, *choices: str) -> ImportConflict:
    """The advice must not be to enter the paper again: the main system would then hand it out twice."""
    advice = "" if order.status == "CANCELLED" else f"; {PAID_TWICE.format(subject)}"
    return ImportConflict(f"{subject} {order.id} is {order.status.lower()} already{advice}", *choices)


class _Search:
    def __init__(self, cursor: oracledb.Cursor, record: Record, sold_at: datetime, decisions: Decisions) -> None:
        self._cursor, self._record, self._sold_at, self._decisions = cursor, record, sold_at, decisions
        self._drugs = Counter((line["drug_id"], line["quantity"]) for line in record["lines"] if line["drug_id"])
        self._services = Counter[int]()
        for line in record["lines"]:
            if not line["drug_id"]:
                self._services[line["item_id"]] += line["quantity"]
        self._prescriptions = self._find_named("prescription", PRESCRIPTIONS) if self._drugs else []
        self._examinations = self._find_named("examination", EXAMINATIONS) if self._services else []
        if "examination" not in decisions:  # another item's request only happens to have this number
            self._examinations = [order for order in self._examinations if order.item_id in self._services]

    def find_patient(self) -> Patient | None:
        """Return the patient on whom all that was typed agrees, or None for one whom the main system does not know."""
        record = self._record
        if card := self._decisions.get("card"):
            return None if card == NONE else self._require_patient("card", BY_CARD, card)
        clues = {}
        if record["card_no"]:
            clues[f"card {record['card_no']}"] = self._require_patient("card", BY_CARD, record["card_no"])
        number = record["insurance_no"]
        if record["insurance_type"] or (number and self._rows(PATIENT.format(BY_INSURANCE), *_spellings(number))):
            clues[f"insurance card {number}"] = self._require_patient("insurance card", BY_INSURANCE, number)
        clues |= {f"prescription {order.id}": order.patient for order in self._prescriptions}
        clues |= {f"examination {order.id}": order.patient for order in self._examinations}
        if len(set(clues.values())) > 1:
            owners = ", ".join(f"{clue} is of card {patient.card_no}" for clue, patient in clues.items())
            raise ImportConflict(f"it names different patients: {owners}", "card=CARD")
        patient: Patient | None
        for clue, patient in clues.items():
            if record["patient_name"] and not _is_same_name(record["patient_name"], patient.name):
                raise ImportConflict(f"the patient of {clue} has another name than the invoice", "card=CARD")
            self._require_unit(clue, patient)
            if record["insurance_type"] and len(clues) == 1 and not record["patient_name"]:
                self._require_no_likelier_colleague(clue, patient)
            return patient
        patient = self._find_by_name_and_order()
        if patient:
            self._require_unit("this name", patient)
        return patient

    def require_insurance(self, patient: Patient | None) -> None:
        """Raise ImportConflict if the patient lacks the insurance that was charged."""
        kind, day = self._record["insurance_type"], self._record["at"][:10]
        if (
            kind
            and "insurance" not in self._decisions
            and not (patient and self._rows(INSURANCE, patient.id, kind, day))
        ):
            raise ImportConflict(f"the patient has no insurance {kind}", "insurance=unchecked")

    def find_prescription(self, patient: Patient | None) -> int | None:
        """Return the patient's unpaid prescription that has exactly the drugs of the sale."""
        if not self._drugs or self._decisions.get("prescription") == NONE:
            return None
        choices = "prescription=ID", "prescription=none"
        orders = self._require_own("prescription", self._prescriptions, patient)
        for order in orders or self._list_fitting_prescriptions(patient, UNPAID_WITH_DRUG) if patient else ():
            if order.status != "WRITTEN":
                raise _closed("prescription", order, *choices)
            if not self._has_the_drugs(order):
                why = f"prescription {order.id} has other drugs or quantities than were charged"
                raise ImportConflict(why, *choices)
            return order.id
        if patient and (paid := self._list_fitting_prescriptions(patient, PAID_WITH_DRUG)):
            raise _closed("prescription", paid[-1], *choices)
        number = self._record["prescription_no"]
        name = f"prescription {number!r}" if number else "its prescription"
        raise ImportConflict(f"{name} is not in the main system: enter it on the doctor's page", *choices)

    def find_examinations(self, patient: Patient | None) -> list[int]:
        """Return the patient's unpaid examinations that the sale pays for. One that exists only on paper has none."""
        choices = "examination=ID", "examination=none"
        named, paid = self._require_own("examination", self._examinations, patient), list[Order]()
        for item_id, quantity in self._services.items():
            orders = [order for order in named if order.item_id == item_id]
            if patient and "examination" not in self._decisions:
                others = [order for order in self._list_open_examinations(item_id, patient) if order not in orders]
                orders += sorted(
                    others, key=lambda order: (order.status == "CHARGED", order.created_at > self._sold_at)
                )
            paid += orders[:quantity]
        for order in (*named, *paid):
            if order.status in ("CHARGED", "CANCELLED"):
                raise _closed("examination", order, *choices)
            if order not in paid:
                raise ImportConflict(f"examination {order.id} is not on the invoice", *choices)
        return [order.id for order in paid]

    def _find_named(self, subject: str, query: str) -> list[Order]:
        """Return the orders that the centre has named, or else the one with the number on the paper."""
        if decided := self._decisions.get(subject):
            ids = sorted({int(text) for text in decided.split(",") if text != NONE})
            orders = [order for each in ids for order in self._orders(query, "o.id = :1", each)]
            if len(orders) < len(ids):
                raise ImportConflict(f"there is no {subject} {decided}", f"{subject}=ID", f"{subject}=none")
            return orders
        typed, clean = _spellings(self._record["prescription_no"])
        parts = ["", *(f"/{item_id}" for item_id in self._services if subject == "examination")]
        keys = {op_key_for_paper_form(number) + part for number in (typed, clean) for part in parts}
        places = ", ".join(f":{place + 1}" for place in range(len(keys)))
        entered = self._orders(query, f"o.op_key IN ({places})", *keys) if clean else []
        is_id = self._record["prescription_kind"] != "handwritten" and clean.isdecimal() and len(clean) <= 12
        return entered or (self._orders(query, "o.id = :1", int(clean)) if is_id else [])

    def _require_own(self, subject: str, orders: list[Order], patient: Patient | None) -> list[Order]:
        """Leave out another patient's order whose number was mistyped. One that the centre has named is a conflict."""
        own = [order for order in orders if order.patient == patient]
        if own != orders and subject in self._decisions:
            raise ImportConflict(f"{subject} {self._decisions[subject]} is of another patient", f"{subject}=ID")
        return own

    def _require_unit(self, clue: str, patient: Patient) -> None:
        typed = self._record["unit_no"]
        if typed and any(not is_same_identifier(unit, typed) for (unit,) in self._rows(UNIT, patient.id)):
            raise ImportConflict(f"the patient of {clue} has another unit than the invoice", "card=CARD")

    def _require_no_likelier_colleague(self, clue: str, patient: Patient) -> None:
        """A mistyped insurance number may be that of a colleague, who has the same unit. Only the orders can tell."""
        for (unit,) in () if self._list_open_orders(patient) else self._rows(UNIT, patient.id):
            for order in self._list_open_orders(patient, unit):
                if order.status != "CHARGED":
                    why = f"the patient of {clue} has no such order, but {order.patient.card_no} of the same unit has"
                    raise ImportConflict(why, "card=CARD")

    def _find_by_name_and_order(self) -> Patient | None:
        """Return the only patient of this name, if an order shows that the sale is theirs."""
        orders = self._list_open_orders() or self._list_fitting_prescriptions(None, PAID_WITH_DRUG)
        patients = {order.patient for order in orders}
        cards = {patient.card_no for patient in patients}
        for patient in patients:
            cards |= {card for (card,) in self._rows(NAMESAKES, patient.name)}
        if len(cards) > 1:
            why = f"several patients have this name, and {orders[0].patient.card_no} has such an order"
            raise ImportConflict(why, "card=CARD", "card=none")
        return next(iter(patients), None)

    def _list_open_orders(self, patient: Patient | None = None, unit: str = "") -> list[Order]:
        examinations = (self._list_open_examinations(item_id, patient, unit) for item_id in self._services)
        return [*self._list_fitting_prescriptions(patient, UNPAID_WITH_DRUG, unit), *chain(*examinations)]

    def _list_fitting_prescriptions(self, patient: Patient | None, condition: str, unit: str = "") -> list[Order]:
        if not self._drugs:
            return []
        drug_id, _quantity = next(iter(self._drugs))
        return list(filter(self._has_the_drugs, self._orders_of(patient, unit, PRESCRIPTIONS, condition, drug_id)))

    def _list_open_examinations(self, item_id: int, patient: Patient | None, unit: str = "") -> list[Order]:
        """Return the unpaid requests for an item, and the paid ones that this sale may have charged once more."""
        if self._record["prescription_no"]:
            since, other_than = self._sold_at, self._record["source"]
        else:
            since, other_than = self._sold_at - SAME_VISIT, "-"
        return self._orders_of(patient, unit, EXAMINATIONS, UNPAID_OR_PAID_SINCE, item_id, since, other_than)

    def _orders_of(self, patient: Patient | None, unit: str, query: str, condition: str, *binds: object) -> list[Order]:
        """Return a patient's orders, or those of the others in `unit`. Without a patient, go by the invoice's name."""
        if patient and unit:
            colleagues = COLLEAGUES.format(len(binds) + 1, len(binds) + 2)
            return self._orders(query, f"{condition} AND {colleagues}", *binds, patient.id, unit)
        if patient:
            return self._orders(query, f"{condition} AND c.id = :{len(binds) + 1}", *binds, patient.id)
        orders = self._orders(query, condition, *binds)
        return [order for order in orders if _is_same_name(order.patient.name, self._record["patient_name"])]

    def _has_the_drugs(self, prescription: Order) -> bool:
        return Counter(self._rows(LINES, prescription.id)) == self._drugs

    def _require_patient(self, what: str, condition: str, number: str) -> Patient:
        for identity, card_no, name in self._rows(PATIENT.format(condition), *_spellings(number)):
            return Patient(int(identity), card_no, name)
        raise ImportConflict(f"there is no patient with {what} {number!r}", "card=CARD", "card=none")

    def _orders(self, query: str, condition: str, *binds: object) -> list[Order]:
        rows = self._rows(query.format(condition), *binds)
        return [Order(Patient(int(row[0]), *row[1:3]), int(row[3]), *row[4:]) for row in rows]

    def _rows(self, query: str, *binds: object) -> list[Any]:
        if any(isinstance(bind, datetime) for bind in binds):  # as a DATE, it would lose its fraction of a second
            self._cursor.setinputsizes(
                *(oracledb.DB_TYPE_TIMESTAMP if isinstance(x, datetime) else None for x in binds)
            )
        return list(self._cursor.execute(query, binds))
