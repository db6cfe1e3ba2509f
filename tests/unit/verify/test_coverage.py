"""What a change touches and the application does not reach."""

from lab.verify.coverage import unused
from lab.verify.leftovers import CHANGED, NEW, Thing, differences

APPLICATION = "insert into invoices (total) values (billing.price(:x)); select name from open_visits"
USED = {
    Thing("TABLE", "INVOICES"): "",
    Thing("COLUMN", "INVOICES.TOTAL"): "",
    Thing("TRIGGER", "INVOICES.AUDITED"): "BEGIN note_it; END;",
    Thing("PROCEDURE", "NOTE_IT"): "BEGIN NULL; END; -- not close_month",
    Thing("PROCEDURE", "BILLING.PRICE"): "",
    Thing("VIEW", "OPEN_VISITS"): "SELECT * FROM visits",
    Thing("INDEX", "VISITS.BY_DAY"): "",
}
IDLE = {
    Thing("COLUMN", "INVOICES.REMARK"): "",
    Thing("PROCEDURE", "CLOSE_MONTH"): "DELETE FROM recalls;",
    Thing("PROCEDURE", "BILLING.DISCOUNT"): "",
    Thing("TRIGGER", "VISITS.ONLY_READ"): "",
    Thing("TABLE", "RECALLS"): "",
}


def test_use_is_followed_through_views_triggers_and_programs() -> None:
    schema = {**USED, **IDLE, Thing("COLUMN", "RECALLS.ID"): "", Thing("dbserver-a", "/etc/motd"): ""}
    assert unused(dict.fromkeys(schema, NEW), schema, APPLICATION) == list(IDLE)


def test_workload_changes_on_both_sides_are_not_blamed() -> None:
    patients, prices = Thing("ROWS", "PATIENTS"), Thing("ROWS", "PRICES")
    earlier = {patients: "1", prices: "1"}
    later = [{patients: "2", prices: "1"}, {patients: "3", prices: "2"}]
    assert differences([earlier, earlier], later) == {prices: CHANGED}
