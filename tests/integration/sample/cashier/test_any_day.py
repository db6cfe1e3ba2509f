"""A seeded day of the least and the oddest sales, through the page's API: the cash and the books agree to the fen."""

import random
import re
from decimal import Decimal

import pytest
from starlette.testclient import TestClient

from lab.sample.cashier.app import make_app
from lab.sample.cashier.audit import invoice_check_code
from tests.integration.sample.cashier.patients import booked_on, examination_items, new_visitor
from tests.unit.sample.cashier.world import PASSWORD

STEPS = 40
ODD_TEXTS = ["", " ", "0", "'; --", "%", "\x00\t", "９９", "𠮷", "<b>", "x" * 60]


class Till:
    """A cashier who keeps count of the drawer, and of whom each invoice was for."""

    def __init__(self, day, seed):
        self.day, self.random, self.drawer, self.owners, self.paid = day, random.Random(seed), Decimal(0), {}, []
        self.data = day.parts.require_reference_data()
        self.pharmacist = next(one.staff_no for one in self.data.employees if one.duty == "PHARMACIST").lstrip("0")
        self.visitors = [new_visitor(day) for _ in range(3)]
        self.visitors.append(new_visitor(day, self.visitors[0].name))
        self.insurances = {visitor.id: visitor.insure() for visitor in self.visitors[:2]}
        self.page = TestClient(make_app(day.desk), base_url="http://127.0.0.1/api")
        self.page.post("logon", json={"user": "main", "password": PASSWORD}).raise_for_status()

    def sell(self, step):
        visitor = self.random.choice(self.visitors)
        body = self.type_sale(visitor) | {"key": f"key-{step:08d}", "invoice_no": self.day.shift().next_no}
        answer = self.page.post("charge", json=body)
        if self.random.random() < 0.3:  # the answer is lost
            changed = self.page.post("charge", json=body | {"tendered": "9,999,999"})
            assert changed.is_error
            answer = self.page.post("charge", json=body)
        assert answer.status_code < 500
        if record := answer.json().get("record"):
            self.drawer += Decimal(record["patient_share"])
            self.day.copies[record["invoice_no"]] = invoice_check_code(record)
            self.owners[record["invoice_no"]] = visitor
            self.paid.append(record)

    def type_sale(self, visitor):
        pick, items = self.random.choice, examination_items(self.day)[:3]
        drug = pick([item for item in self.data.items if item.drug_id][:3])
        quantity, item = pick([1, 2, 999]), pick(items)
        lines = pick([[[drug.id, quantity]], [[item, 1]], [[item, 2], [drug.id, quantity], [pick(items), 1]]])
        order = pick([lambda: visitor.prescribe(drug.drug_id, quantity=quantity), lambda: visitor.request(item), str])()
        insurance = pick([{}, {}, self.insurances.get(visitor.id, {}), *self.insurances.values()])
        return {
            "lines": lines, "pharmacist": self.pharmacist, "tendered": "１０,000,000", "confirmed": True, **insurance,
            "prescription_kind": pick(["printed", "handwritten", "request"]),
            "prescription_no": pick([str(order), str(order), pick(ODD_TEXTS)]),
            "card_no": pick(["", visitor.card.lower(), pick(self.visitors[1:3]).card, pick(ODD_TEXTS)]),
            "patient_name": pick([visitor.name, visitor.name, visitor.name.upper() + "\x00"]),
        }  # fmt: skip

    def take_back(self, kind):
        record = self.paid[position := self.random.randrange(len(self.paid))]
        body = {"kind": kind, "reason": "wrong", "witness": self.pharmacist, "confirmed": True}
        self.day.shift()
        if self.page.post(f"invoices/{record['invoice_no']}/reverse", json=body).is_success:
            self.drawer -= Decimal(self.paid.pop(position)["patient_share"])

    def settle(self):
        """Import, and decide each conflict as its message offers, knowing whose the invoice is."""
        decisions = []
        for _ in range(5):
            for conflict in (result := self.day.settled(*decisions)).conflicts:
                number, offer = re.findall(r"--settle (\d+) (\S+)", conflict.why)[-1]
                decision = f"card={self.owners[int(number)].card}" if offer.startswith("card") else offer
                decisions.append((int(number), decision))
            if not result.conflicts:
                return decisions
        pytest.fail(f"not settled: {result.conflicts}")


@pytest.mark.parametrize("seed", [0, *(pytest.param(seed, marks=pytest.mark.thorough) for seed in range(1, 6))])
def test_the_cash_and_the_books_agree_after_any_day(day, seed):
    till = Till(day, seed)
    for step in range(STEPS):
        day.world.printer.broken = till.random.random() < 0.3
        if till.paid and till.random.random() < 0.2:
            till.take_back(till.random.choice(["void", "refund"]))
        else:
            till.sell(step)
        if step == STEPS // 2:
            day.imported()
    assert till.settle()
    again = day.imported()
    assert (again.new, again.totals_match_without_conflicts) == (0, True)
    paid = f"FROM invoices WHERE source = '{day.parts.identity.source_column_value}' AND status = 'PAID'"
    ((count, fen),) = day.asked(f"SELECT COUNT(*), SUM(patient_share) * 100 {paid}")
    assert (count, fen) == (len(till.paid), till.drawer * 100)
    assert count > STEPS // 4
    for sale in till.paid:  # a namesake's own card or insurance cannot be told from the patient's
        assert booked_on(day, sale)[1].upper() == till.owners[sale["invoice_no"]].name.upper()
