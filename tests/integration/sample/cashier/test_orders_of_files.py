"""Void, refund and double charge, however the files come in: money, prescription and stock agree."""

from itertools import permutations

import pytest

from lab.sample.cashier.collection import TransactionFile
from lab.sample.cashier.importer import ValuesFromPaperPrintouts
from tests.integration.sample.cashier.day import BeginDay, Day

ORDERS = [
    pytest.param(order, marks=[pytest.mark.thorough] if place % 5 else [])
    for place, order in enumerate(permutations(range(4)))
]
File = tuple[Day, TransactionFile, ValuesFromPaperPrintouts]


def file_of(day: Day) -> File:
    """Return what the PC hands over now, with the reports printed until now."""
    return day, day.collected(), day.papers()


def stock_of(day: Day, drug: int) -> int:
    return int(day.asked(f"SELECT SUM(on_hand) FROM stock WHERE drug_id = {drug}")[0][0])


def agree(day: Day, prescription: int, drug: int) -> None:
    """Assert that at most one invoice pays the prescription, and that paid drugs are dispensed once."""
    ((status,),) = day.asked(f"SELECT status FROM prescriptions WHERE id = {prescription}")
    paid = day.asked(
        "SELECT DISTINCT i.invoice_no FROM charges c JOIN invoices i ON i.id = c.invoice_id "
        f"WHERE c.prescription_id = {prescription} AND i.status = 'PAID'"
    )
    assert (status, len(paid)) in {("CHARGED", 1), ("WRITTEN", 0)}
    before = stock_of(day, drug)
    answers = [day.hospital.dispense(prescription).status_code for _ in range(2)]
    assert answers == ([201, 409] if paid else [409, 409])
    assert stock_of(day, drug) == before - (2 if paid else 0)


def books(day: Day) -> None:
    """Assert that exactly the reversed invoices have a full refund."""
    odd = day.asked(
        "SELECT i.invoice_no, i.status, r.id FROM invoices i LEFT JOIN refunds r ON r.invoice_id = i.id "
        "AND r.total = i.total AND r.patient_share = i.patient_share "
        "WHERE (i.status = 'REFUNDED' AND r.id IS NULL) OR (i.status = 'PAID' AND r.id IS NOT NULL)"
    )
    assert odd == []


@pytest.mark.parametrize("order", ORDERS, ids=lambda order: "".join(map(str, order)))
def test_in_every_order_money_prescription_and_stock_agree(begin_day: BeginDay, order: tuple[int, ...]) -> None:
    """One PC charges, voids, charges again, refunds; another one has charged the same prescription too. Three files of
    the first, each with more in it, and one of the second."""
    first, second = begin_day(), begin_day(cashier_no=1)
    name = f"O{first.parts.identity.pc_no}"
    prescription = first.entered(name, 3)
    kept = first.sell(name, 3)
    files = [file_of(first)]
    first.take_back(kept, "refund")
    again = first.sell(name, 3)
    files.append(file_of(first))
    second.sell(name, 3)
    files.append(file_of(second))
    first.take_back(again, "refund")
    files.append(file_of(first))
    for position in order:
        day, collected, papers = files[position]
        day.imported(collected, papers)
        books(first)
    for position in (2, 3):  # what was a conflict is tried again
        day, collected, papers = files[position]
        done = day.imported(collected, papers)
        assert done.totals_match_without_conflicts, done
    agree(first, prescription, 3)


def test_a_voided_charge_hands_out_nothing(day: Day) -> None:
    prescription = day.entered("V1", 1)
    day.take_back(day.sell("V1", 1))
    assert day.imported().totals_match_without_conflicts
    agree(day, prescription, 1)
    assert day.hospital.charge(prescription, cashier=3).status_code == 201


def test_charge_void_charge_again_is_no_conflict(day: Day) -> None:
    prescription = day.entered("V2", 1)
    day.take_back(day.sell("V2", 1))
    day.sell("V2", 1)
    done = day.imported()
    assert (done.new, done.totals_match_without_conflicts) == (3, True), done
    books(day)
    agree(day, prescription, 1)


def test_an_imported_charge_can_be_reversed_and_charged_again(day: Day) -> None:
    """The import keeps the PC's order: the prescription is free again before the next charge comes."""
    prescription = day.entered("V4", 1)
    kept = day.sell("V4", 1)
    assert day.imported().totals_match_without_conflicts
    day.take_back(kept, "refund")
    day.sell("V4", 1)
    done = day.imported()
    assert (done.new, done.totals_match_without_conflicts) == (2, True), done
    agree(day, prescription, 1)


def test_dispensed_drugs_must_be_returned_before_a_refund(day: Day) -> None:
    prescription = day.entered("V3", 1)
    kept = day.sell("V3", 1)
    assert day.imported().totals_match_without_conflicts
    shelf = stock_of(day, 1)
    assert day.hospital.dispense(prescription).status_code == 201
    day.take_back(kept, "refund")
    (conflict,) = day.imported().conflicts
    assert f"prescription {prescription} is handed out: take the drugs back" in conflict.why
    body = {"prescription_id": prescription, "pharmacist_id": day.hospital.desks["pharmacists"][0]}
    assert day.hospital.post("/api/drug-returns", body).status_code == 201
    assert day.imported().totals_match_without_conflicts
    assert stock_of(day, 1) == shelf
    books(day)
    assert day.asked(f"SELECT status FROM prescriptions WHERE id = {prescription}") == [("CANCELLED",)]
