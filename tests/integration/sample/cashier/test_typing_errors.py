"""A seeded day with typing errors and charges in the main system: the import books what fits, and nothing else."""

import random
from dataclasses import dataclass, field
from itertools import product

import pytest

from tests.integration.sample.cashier.patients import Visitor, booked_on, charge_in_main, examination_items, new_visitor

KINDS = ("prescription", "examination")
FORMS = ("printed", "printed without number", "paper", "paper without number")
UNIT = "U77"
ERRORS = {  # and the field that each is made in
    "unknown card": "card_no",
    "another's card": "card_no",
    "misspelt name": "patient_name",
    "another's name": "patient_name",
    "unknown insurance number": "insurance_no",
    "colleague's insurance number": "insurance_no",
    "wrong unit": "unit_no",
    "unknown order number": "prescription_no",
    "another's order number": "prescription_no",
}
BOOKED, CONFLICT, NEW_RECORD = "booked on its patient", "a conflict", "booked on a new record"


@dataclass
class Order:
    visitor: Visitor
    kind: str
    item: int
    form: str
    id: int = 0

    @property
    def is_paper(self):
        return self.form.startswith("paper")

    @property
    def number(self):
        return {"printed": str(self.id), "paper": f"TE{self.visitor.id}"}.get(self.form, "")

    def enter(self):
        key = f"PAPER-{self.number}" if self.form == "paper" else None
        if self.kind == "prescription":
            self.id = self.visitor.prescribe(self.item, key=key)
        else:
            self.id = self.visitor.request(self.item, key=key and f"{key}/{self.item}")

    def charge(self):
        return charge_in_main(self.visitor.day, **{f"{self.kind}_id": self.id})


@dataclass
class Case:
    """One sale. `other` is the same order of a colleague or a namesake, who buys nothing."""

    kind: str
    form: str
    story: str = "correct"
    charged_in_main: str = ""
    order: Order | None = field(default=None, repr=False)
    other: Order | None = field(default=None, repr=False)
    typed: dict = field(default_factory=dict)
    sale: dict = field(default_factory=dict, repr=False)

    def allowed_outcomes(self):
        if self.charged_in_main:
            return {CONFLICT}
        if self.story == "unknown order number":  # it names no patient, so it contradicts none
            return {BOOKED, CONFLICT}
        if self.story in ERRORS or self.story == "namesake by name alone":
            return {CONFLICT}
        return {NEW_RECORD if self.story == "new patient" else BOOKED}


def times_of_main_charge(form):
    return ("after",) if form.startswith("paper") else ("before", "after")


def plan_cases(chance):
    cases = []
    for kind, form in product(KINDS, FORMS):
        cases += [Case(kind, form, charged_in_main=when) for when in ("", *times_of_main_charge(form))]
    also_charged = chance.sample(list(ERRORS), 3)
    for error, mistyped in ERRORS.items():
        form = chance.choice(("printed", "paper") if mistyped == "prescription_no" else FORMS)
        when = chance.choice(times_of_main_charge(form)) if error in also_charged else ""
        cases.append(Case(chance.choice(KINDS), form, error, when))
    cases += [
        Case(chance.choice(KINDS), chance.choice(FORMS), "namesake with a card"),
        Case(chance.choice(KINDS), "printed without number", "namesake by name alone"),
        Case("examination", "paper without number", "new patient"),
    ]
    chance.shuffle(cases)
    return cases


def type_correctly(case, chance):
    """Return some true fields. One that names the patient survives the case's error, so the error can be noticed."""
    visitor, mistyped = case.order.visitor, ERRORS.get(case.story)
    if case.story == "namesake by name alone":
        return {"patient_name": visitor.name}
    fields = {name for name in ("card_no", "patient_name", "insurance_no") if chance.random() < 0.4}
    if case.story == "namesake with a card":
        fields.add("card_no")
    if mistyped:
        fields.add("insurance_no" if mistyped == "unit_no" else mistyped)
    if "insurance_no" not in fields:
        fields.add("patient_name")
    if fields == {mistyped} and not case.order.number:
        fields.add(chance.choice([name for name in ("card_no", "patient_name") if name != mistyped]))
    return {
        "card_no": visitor.card if "card_no" in fields else "",
        "patient_name": visitor.name if "patient_name" in fields else "",
        **(visitor.insure(UNIT) if "insurance_no" in fields else {}),
    }


def mistype(case):
    order, other = case.order, case.other
    return {
        "unknown card": lambda: f"{order.visitor.card[0]}9{order.visitor.card[2:]}",
        "another's card": lambda: other.visitor.card,
        "misspelt name": lambda: order.visitor.name.replace("Anna", "Anne"),
        "another's name": lambda: other.visitor.name,
        "unknown insurance number": lambda: f"V{order.visitor.id}",
        "colleague's insurance number": lambda: other.visitor.insure(UNIT)["insurance_no"],
        "wrong unit": lambda: "U71",
        "unknown order number": lambda: f"{order.number}99999",
        "another's order number": lambda: other.number,
    }[case.story]()


def place_orders(day, case, item):
    case.order = Order(new_visitor(day), case.kind, item, case.form)
    if case.story.startswith(("another's", "colleague's", "namesake")):
        name = case.order.visitor.name if case.story.startswith("namesake") else ""
        case.other = Order(new_visitor(day, name), case.kind, item, case.form)
    for order in (case.order, case.other):
        if order and not order.is_paper:
            order.enter()
    if case.charged_in_main == "before":
        assert case.order.charge() == ""


def sell(day, case, chance):
    drugs = [item.drug_id for item in day.parts.require_reference_data().items if item.drug_id]
    item = chance.choice((drugs if case.kind == "prescription" else examination_items(day))[:3])
    if case.story == "new patient":
        case.typed = {"prescription_no": "", "patient_name": f"Newcomer {day.parts.identity.source_column_value}"}
    else:
        place_orders(day, case, item)
        case.typed = {"prescription_no": case.order.number, **type_correctly(case, chance)}
    if case.story in ERRORS:
        case.typed[ERRORS[case.story]] = mistype(case)
    if case.kind == "prescription":
        kind = "handwritten" if case.order.is_paper else "printed"
        case.sale = day.sell("", item, prescription_kind=kind, **case.typed)
    else:
        case.sale = day.sell("", lines=((item, 1),), prescription_kind="request", **case.typed)


def recover(case):
    for order in (case.order, case.other):
        if order and order.is_paper:
            order.enter()
    if case.charged_in_main == "after":
        assert case.order.charge() == ""


def find_outcome(day, case, conflicts):
    patient, is_conflict = booked_on(day, case.sale), case.sale["op_key"] in conflicts
    if patient is None:
        return CONFLICT if is_conflict else "neither booked nor a conflict"
    if is_conflict:
        return f"a conflict, yet booked on {patient}"
    if patient == (f"T{case.sale['invoice_no']}", case.typed["patient_name"]):
        return NEW_RECORD
    return BOOKED if case.order and patient[0] == case.order.visitor.card else f"booked on {patient}"


def find_faults(day, case, conflicts):
    outcome = find_outcome(day, case, conflicts)
    if outcome not in case.allowed_outcomes():
        yield f"{outcome} {conflicts.get(case.sale['op_key'], '')}"
    if case.order and not case.charged_in_main:
        refusal = case.order.charge()
        if refusal != ("already_charged" if outcome == BOOKED else ""):
            yield f"{outcome}, but its order is {refusal or 'unpaid'}"
    if case.other and (refusal := case.other.charge()):
        yield f"{outcome}, and the other patient's order is {refusal}"


@pytest.mark.parametrize("seed", [0, *(pytest.param(seed, marks=pytest.mark.thorough) for seed in (1, 2))])
def test_the_import_books_only_what_fits_everything_that_was_typed(day, seed):
    chance = random.Random(seed)
    cases = plan_cases(chance)
    for case in cases:
        sell(day, case, chance)
    for case in chance.sample(cases, len(cases)):
        recover(case)
    conflicts = {conflict.op_key: conflict.why for conflict in day.imported().conflicts}

    correct, mistyped = ([case for case in cases if case.story in stories] for stories in (["correct"], ERRORS))
    assert {case.story for case in mistyped} == set(ERRORS)
    assert {bool(case.charged_in_main) for case in mistyped} == {False, True}
    assert {(case.kind, case.form, case.charged_in_main) for case in correct} == {
        (kind, form, when) for kind, form in product(KINDS, FORMS) for when in ("", *times_of_main_charge(form))
    }
    assert {name for case in correct for name, value in case.typed.items() if value} >= set(ERRORS.values())
    assert {find_outcome(day, case, conflicts) for case in cases} == {BOOKED, CONFLICT, NEW_RECORD}

    faults = [f"{case}: {fault}" for case in cases for fault in find_faults(day, case, conflicts)]
    assert not faults, "\n".join(faults)
