"""What a change touches and the application does not reach."""

from lab.verify.checks.coverage import find_unused_objects
from lab.verify.leftovers import NEW, ItemId

APPLICATION = "insert into invoices (total) values (billing.price(:x)); select name from open_visits"
USED = {
    ItemId("TABLE", "INVOICES"): "",
    ItemId("COLUMN", "INVOICES.TOTAL"): "",
    ItemId("TRIGGER", "INVOICES.AUDITED"): "BEGIN note_it; END;",
    ItemId("PROCEDURE", "NOTE_IT"): "BEGIN NULL; END; -- not close_month",
    ItemId("PROCEDURE", "BILLING.PRICE"): "",
    ItemId("VIEW", "OPEN_VISITS"): "SELECT * FROM visits",
    ItemId("INDEX", "VISITS.BY_DAY"): "",
}
IDLE = {
    ItemId("COLUMN", "INVOICES.REMARK"): "",
    ItemId("PROCEDURE", "CLOSE_MONTH"): "DELETE FROM recalls;",
    ItemId("PROCEDURE", "BILLING.DISCOUNT"): "",
    ItemId("TRIGGER", "VISITS.ONLY_READ"): "",
    ItemId("TABLE", "RECALLS"): "",
}


def test_use_is_followed_through_views_triggers_and_programs() -> None:
    schema = {
        **USED,
        **IDLE,
        ItemId("COLUMN", "RECALLS.ID"): "",
        ItemId("dbserver-a", "/etc/motd"): "",
    }
    assert find_unused_objects(dict.fromkeys(schema, NEW), schema, APPLICATION) == list(IDLE)
