"""Step H through the real driver: a PC's charges into the main database, once, and what does not fit listed."""

from dataclasses import replace
from decimal import Decimal

import pytest

from lab.sample.cashier.collection import export_transaction_file, verify_and_parse_transaction_file
from lab.sample.cashier.importer import ValuesFromPaperPrintouts, import_transactions
from lab.sample.cashier.signed import BadSignature
from tests.integration.connection_loss import Dying
from tests.integration.sample.cashier.day import BeginDay, Day


def test_repeated_import_adds_charges_once(day: Day) -> None:
    written = [day.entered("C1", 1, 2), day.entered("C2", 3)]
    kept = [day.sell("C1", 1, 2), day.sell("C2", 3)]
    first, again = day.imported(), day.imported()
    assert (first.new, first.already, first.conflicts) == (2, 0, ())
    assert first.totals_match_without_conflicts
    assert (again.new, again.already, again.totals_match_without_conflicts) == (0, 2, True)
    source = kept[0]["source"]
    rows = day.asked(f"SELECT invoice_no, patient_share FROM invoices WHERE source = '{source}' ORDER BY invoice_no")
    assert [(int(n), Decimal(str(m))) for n, m in rows] == [
        (record["invoice_no"], Decimal(record["patient_share"])) for record in kept
    ]
    assert day.asked(f"SELECT SUM(amount) FROM charges WHERE source = '{source}'")[0][0] == sum(
        float(record["total"]) for record in kept
    )
    states = day.asked(f"SELECT status FROM prescriptions WHERE id IN ({written[0]}, {written[1]})")
    assert states == [("CHARGED",), ("CHARGED",)]
    assert day.hospital.dispense(written[0]).status_code in (200, 201)
    used = day.asked(f"SELECT next_no FROM invoice_rolls WHERE id = {kept[1]['roll_id']}")
    assert used == [(kept[1]["invoice_no"] + 1,)]


def test_imported_charges_no_longer_need_their_price_list(day: Day) -> None:
    """A PC's file holds everything since it was set up, and price lists are not kept for ever."""
    day.entered("C0", 1)
    day.sell("C0", 1)
    collected, papers = day.collected(), day.papers()
    with day.hospital.connect() as connection:
        refused = import_transactions(connection, collected, {}, papers)
    assert refused.new == 0
    assert "none of those approved" in refused.conflicts[0].why
    assert day.imported(collected).totals_match_without_conflicts
    with day.hospital.connect() as connection:
        again = import_transactions(connection, collected, {}, papers)
    assert (again.new, again.already, again.totals_match_without_conflicts) == (0, 1, True)


def test_a_later_file_imports_only_new_records(day: Day) -> None:
    day.entered("C3", 1)
    day.sell("C3", 1)
    assert day.imported().new == 1
    day.entered("C4", 1)
    day.sell("C4", 1)
    later = day.imported()
    assert (later.new, later.already, later.totals_match_without_conflicts) == (1, 1, True)


def test_an_older_file_after_a_newer_one_changes_nothing(day: Day) -> None:
    day.entered("E1", 1)
    day.sell("E1", 1)
    older, papers = day.collected(), day.papers()
    day.entered("E2", 1)
    day.sell("E2", 1)
    assert day.imported().new == 2
    late = day.imported(older, papers)
    assert (late.new, late.already, late.conflicts) == (0, 1, ())


def test_an_import_killed_half_way_is_finished_by_the_next_run(day: Day) -> None:
    for number in ("F1", "F2", "F3"):
        day.entered(number, 1)
        day.sell(number, 1)
    prices = {day.parts.require_reference_data().version: day.parts.require_reference_data()}
    with day.hospital.connect() as connection, pytest.raises(RuntimeError, match="killed"):
        import_transactions(Dying(connection, 2), day.collected(), prices, ValuesFromPaperPrintouts())  # type: ignore[arg-type]
    rest = day.imported()
    assert (rest.new, rest.already, rest.conflicts) == (2, 1, ())
    assert rest.totals_match_without_conflicts


def test_conflicts_are_listed_and_the_rest_is_imported(day: Day) -> None:
    day.entered("C5", 1)
    day.entered("C6", 2)
    charged = day.entered("C7", 1)
    day.hospital.charge(charged, cashier=1)
    for number, drug in (("C5", 1), ("C6", 1), ("C7", 1), ("C8", 9)):
        day.sell(number, drug)
    done = day.imported()
    assert done.new == 1
    assert not done.totals_match_without_conflicts
    endings = ["other drugs or quantities than were charged", "is charged already", "is not in the main system"]
    assert len(done.conflicts) == 3
    assert all(ending in conflict.why for ending, conflict in zip(endings, done.conflicts, strict=True)), done.conflicts


def test_a_number_that_the_main_system_gave_meanwhile_is_a_conflict(day: Day) -> None:
    day.entered("C9", 1)
    day.sell("C9", 1)
    position = day.hospital.desks["cashiers"].index(day.cashier.employee_id)
    taken = day.hospital.charge(day.hospital.prescribed()["id"], cashier=position).json()
    (conflict,) = day.imported().conflicts
    assert f"invoice {taken['invoice_no']} is already in the main system" in conflict.why


def test_a_refund_on_the_pc_takes_the_imported_charge_back(day: Day) -> None:
    day.entered("D1", 1)
    kept = day.sell("D1", 1)
    day.take_back(kept)
    done = day.imported()
    assert (done.new, done.conflicts, done.totals_match_without_conflicts) == (2, (), True)
    assert day.asked(f"SELECT status FROM invoices WHERE op_key = '{kept['op_key']}'") == [("REFUNDED",)]


def test_a_refund_in_the_main_system_leaves_the_pcs_takings_as_they_were(day: Day) -> None:
    day.entered("G1", 1)
    kept = day.sell("G1", 1)
    assert day.imported().totals_match_without_conflicts
    body = {"invoice_no": kept["invoice_no"], "cashier_id": day.cashier.employee_id}
    assert day.hospital.post("/api/refunds", body).status_code == 201
    assert day.hospital.post("/api/refunds", body, key="again").status_code == 409
    again = day.imported()
    assert (again.new, again.already, again.conflicts, again.totals_match_without_conflicts) == (0, 1, (), True)


def test_a_charge_that_the_main_system_refunded_is_not_taken_back_once_more(day: Day) -> None:
    day.entered("G2", 1)
    kept = day.sell("G2", 1)
    assert day.imported().totals_match_without_conflicts
    body = {"invoice_no": kept["invoice_no"], "cashier_id": day.cashier.employee_id}
    assert day.hospital.post("/api/refunds", body).status_code == 201
    day.take_back(kept, "refund")
    (conflict,) = day.imported().conflicts
    assert "was taken back there" in conflict.why
    assert day.settled((kept["invoice_no"], "refund=twice")).totals_match_without_conflicts
    assert day.imported().totals_match_without_conflicts
    assert day.asked(f"SELECT COUNT(*) FROM refunds WHERE invoice_id = {kept['id']}") == [(1,)]


def test_two_pcs_on_one_roll_are_distinguished_by_the_import(day: Day, begin_day: BeginDay) -> None:
    """One cashier, one roll, two PCs without a network: the second file's number is a conflict, its money is not lost
    sight of."""
    first_no = day.shift().next_no
    other = begin_day(first_no)
    for pc_day, number in ((day, "H1"), (other, "H2")):
        pc_day.entered(number, 1)
        assert pc_day.sell(number, 1)["invoice_no"] == first_no
    assert day.imported().totals_match_without_conflicts
    late = other.imported()
    (conflict,) = late.conflicts
    assert f"invoice {first_no} is already in the main system" in conflict.why
    assert not late.totals_match_without_conflicts
    assert other.settled((first_no, f"number={first_no + 1}")).totals_match_without_conflicts
    assert other.imported().totals_match_without_conflicts


def test_a_tampered_file_is_refused_whole(day: Day) -> None:
    day.sell("D2", 1)
    content = export_transaction_file(day.parts.store, day.parts.identity, day.parts.audit, "centre")
    with pytest.raises(BadSignature):
        verify_and_parse_transaction_file(content[:-9] + b"x" + content[-8:], day.world.public)


def test_takings_that_differ_are_not_clean(day: Day) -> None:
    day.entered("D3", 1)
    day.sell("D3", 1)
    collected = day.collected()
    shifts = [{**record, "cash": "0.01"} if record["record"] == "shift" else record for record in collected.records]
    done = day.imported(replace(collected, records=shifts))
    assert not done.conflicts
    assert not done.totals_match_without_conflicts
