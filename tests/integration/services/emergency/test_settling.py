"""What people settle after the merge: the takings kept apart, the pharmacy's list, and a day that went on after it was
closed."""

from collections.abc import Iterator
from datetime import timedelta
from pathlib import Path

import pytest

from lab.core.errors import BadInput
from lab.sample.emergency.activation import activate_emergency_system
from lab.sample.emergency.invoices import set_invoice_number
from lab.sample.emergency.reconciliation import (
    FILE,
    DrugDispensedOnPaper,
    parse_manual_dispensings,
    reconcile_manual_dispensing,
)
from lab.sample.emergency.takings import sum_emergency_day_payments
from lab.services.emergency.business import SEQUENCE_GAP
from lab.services.emergency.copies import utc_now
from tests.integration.sample.his.hospital import Hospital, hospital_of_its_own
from tests.integration.services.emergency.test_bad_merges import (
    asked,
    changed,
    handed_out,
    invoice_of,
    merged,
    opened,
    refunded,
    registered,
)


@pytest.fixture(scope="module")
def main(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Hospital]:
    with hospital_of_its_own(tmp_path_factory.mktemp("main") / "password") as hospital:
        yield hospital


@pytest.fixture(scope="module")
def emergency(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Hospital]:
    with hospital_of_its_own(tmp_path_factory.mktemp("copy") / "password") as hospital:
        yield opened(hospital)


@pytest.mark.thorough
def test_takings_before_during_and_after_are_kept_apart_and_sum_up(main: Hospital, emergency: Hospital) -> None:
    cashier = main.desks["cashiers"][0]
    before = [invoice_of(main) for _ in range(2)]
    declared = utc_now().isoformat()
    with emergency.connect() as connection:
        set_invoice_number(connection, cashier, before[-1]["invoice_no"] + 1)
    during = [invoice_of(emergency) for _ in range(2)]
    assert refunded(emergency, during[0]["invoice_no"]).status_code == 201
    with emergency.connect() as theirs, main.connect() as ours:
        early = sum_emergency_day_payments(theirs, ours, declared)
    assert early.differences, "nothing is merged yet"
    assert "0 of it arrived" in early.differences[0], "nothing is merged yet"
    assert merged(emergency, main, "T1").conflicts == ()
    after = invoice_of(main)
    with emergency.connect() as theirs, main.connect() as ours:
        done = sum_emergency_day_payments(theirs, ours, declared)
    own = {name: float(yuan) for name, yuan in done.cashiers[str(cashier)].items()}
    assert done.differences == ()
    assert own["before"] == pytest.approx(sum(float(entry["patient_share"]) for entry in before))
    assert own["during"] == pytest.approx(float(during[1]["patient_share"])), "less what was given back"
    assert own["after"] == pytest.approx(float(after["patient_share"]))
    assert own["total"] == pytest.approx(own["before"] + own["during"] + own["after"])


@pytest.mark.thorough
def test_a_charge_whose_mark_is_lost_is_missing_in_the_takings(main: Hospital, emergency: Hospital) -> None:
    declared = (utc_now() - timedelta(minutes=10)).isoformat()
    with emergency.connect() as theirs, main.connect() as ours:
        whole = sum_emergency_day_payments(theirs, ours, declared)
    (key,) = asked(main, "SELECT MAX(op_key) FROM invoices WHERE source = 'EMERGENCY' AND status = 'PAID'")[0]
    changed(main, f"UPDATE invoices SET source = 'MAIN' WHERE op_key = '{key}'")
    with emergency.connect() as theirs, main.connect() as ours:
        lacking = sum_emergency_day_payments(theirs, ours, declared)
    changed(main, f"UPDATE invoices SET source = 'EMERGENCY' WHERE op_key = '{key}'")
    assert whole.differences == ()
    assert len(lacking.differences) == 1


@pytest.mark.thorough
def test_the_pharmacys_list_is_signed_when_nothing_is_left_to_settle(main: Hospital, tmp_path: Path) -> None:
    script = main.prescribed(3, quantity=2)
    assert main.charge(script["id"]).status_code == 201
    with main.connect() as connection:
        open_one = reconcile_manual_dispensing(connection, [DrugDispensedOnPaper(script["id"], 3, 2)], tmp_path, "Qian")
        assert "charged in the main system but not dispensed" in open_one.differences[0]
        assert not open_one.signed
        assert not (tmp_path / FILE).exists()
        main.dispense(script["id"])
        wrong = reconcile_manual_dispensing(connection, [DrugDispensedOnPaper(script["id"], 3, 1)], tmp_path, "Qian")
        assert "drugs or quantities differ" in wrong.differences[0]
        assert not wrong.signed
        unknown = reconcile_manual_dispensing(connection, [DrugDispensedOnPaper(999, 3, 1)], tmp_path, "Qian")
        assert "not in the main system" in unknown.differences[0]
        unsigned = reconcile_manual_dispensing(connection, [DrugDispensedOnPaper(script["id"], 3, 2)], tmp_path)
        assert unsigned.differences == ()
        assert not (tmp_path / FILE).exists()
        done = reconcile_manual_dispensing(
            connection,
            [DrugDispensedOnPaper(script["id"], 3, 1), DrugDispensedOnPaper(script["id"], 3, 1)],
            tmp_path,
            "Qian",
        )
    assert (done.signed, done.drugs) == ("Qian", {"3": {"by_hand": 2, "in_system": 2}})
    assert "Qian" in (tmp_path / FILE).read_text()


@pytest.mark.parametrize("text", ["", "\n", "1,2", "1,2,x", "1,2,3,4"])
def test_an_invalid_list_gives_a_one_line_error(text: str) -> None:
    with pytest.raises(BadInput):
        parse_manual_dispensings(text)
    assert parse_manual_dispensings("8, 1, 2\n\n9,1,1\n") == [
        DrugDispensedOnPaper(8, 1, 2),
        DrugDispensedOnPaper(9, 1, 1),
    ]


@pytest.mark.thorough
def test_a_reopened_day_merges_its_status_changes(main: Hospital, emergency: Hospital) -> None:
    """Closed, merged in part, and opened again: what was written then is charged and handed out now."""
    script, place = emergency.prescribed(7), registered(emergency, patient_id=emergency.desks["patients"][2])
    merged(emergency, main, "G1")
    state = f"SELECT status FROM prescriptions WHERE id = {script['id']}"
    assert asked(main, state) == [("WRITTEN",)]
    emergency.charge(script["id"], cashier=3)
    emergency.dispense(script["id"])
    changed(main, f"UPDATE registrations SET status = 'CANCELLED' WHERE id = {place['id']}")
    handed_out(emergency, 7, cashier=3)
    done = merged(emergency, main, "G2")
    assert (done.new, done.conflicts) == (6, ())
    assert asked(main, state) == [("DISPENSED",)]
    assert asked(main, f"SELECT status FROM registrations WHERE id = {place['id']}") == [("CANCELLED",)], "further on"


@pytest.mark.thorough
def test_the_same_copy_serves_a_second_day(main: Hospital, emergency: Hospital) -> None:
    """The main system fails again before there is another copy: its numbers since the merge are not given again."""
    merged(emergency, main, "D1")
    given = main.prescribed(1)["registration_id"]
    with emergency.connect() as connection:
        with pytest.raises(BadInput, match="has been open since"):
            activate_emergency_system(connection, "Zhao")
        done = activate_emergency_system(connection, "Zhao", times_activated=1)
        with pytest.raises(BadInput, match="has been open since"):
            activate_emergency_system(connection, "Zhao", times_activated=1)
    assert done.emptied["REGISTRATIONS"] > 0
    assert done.sequences > 8
    again = emergency.prescribed(1)
    assert again["registration_id"] > given + SEQUENCE_GAP // 2
    second = merged(emergency, main, "D2")
    assert (second.new, second.conflicts) == (2, ())
    assert main.prescribed(1)["registration_id"] > again["registration_id"]
